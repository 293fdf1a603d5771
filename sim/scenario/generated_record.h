/* Completes an entry of `records:` that has `generated: true`, so that it is an entity of its own
 * with ordinary values wherever the entry gives none. */
#ifndef SIM_SCENARIO_GENERATED_RECORD_H
#define SIM_SCENARIO_GENERATED_RECORD_H

#include "waggle/codec/value_tables.h"
#include "waggle/record.h"

#include <jansson.h>

#define SIM_NEW_KEY 1 /* in a field of the value, it requests a key that nothing else has */

struct sim_record_place {
    uint32_t index; /* in the list */
    wg_partition_id partition;
};

/* An odd key that the engine does not reach. The keys after it are reserved for the same record. */
wg_key sim_generated_key(struct sim_record_place place);
/* The value type of the objects in a property, or WG_VT_NULL if they have none. */
uint8_t sim_element_value_type(const struct wg_property *property);
/* `head` has the types, the intent and the broker version of `record`. */
void sim_complete_generated(json_t *record, const struct wg_record *head,
                            struct sim_record_place place);

#endif
