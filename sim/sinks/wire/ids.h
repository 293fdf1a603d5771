/* A bounded set of IDs that a server has assigned, which forgets the oldest first, and a hash. */
#ifndef SIM_WIRE_IDS_H
#define SIM_WIRE_IDS_H

#include "sim/base/text.h"

#include <stdint.h>

enum { SIM_WIRE_IDS_MAX = 1024, SIM_WIRE_ID_BYTES = 16 };

/* All-zero is empty. */
struct sim_wire_ids {
    struct sim_wire_id {
        uint8_t len;
        char bytes[SIM_WIRE_ID_BYTES];
    } items[SIM_WIRE_IDS_MAX];
    size_t added;
};

bool sim_wire_ids_have(const struct sim_wire_ids *ids, text_view id);
/* `id` has 1 to SIM_WIRE_ID_BYTES bytes. */
void sim_wire_ids_add(struct sim_wire_ids *ids, text_view id);

#endif
