/* What clients attach to a process or an instance, and what its records then repeat: the tenant of
 * a process, and the tags and the business ID of an instance. Handlers know none of them. */
#ifndef WG_PROCESSING_LABELS_H
#define WG_PROCESSING_LABELS_H

#include "processing/step.h"
#include "waggle/codec/value_layout.h"

bool wg_labels_exist(const struct wg_state *state);
/* Call it before the event's applier. */
void wg_labels_apply(struct wg_state *state, uint8_t value_type, uint8_t intent, wg_key key,
                     const void *value);

/* The tenant of a process definition, in the results' memory. */
struct wg_bytes wg_tenant_of(struct wg_step *step, wg_key definition);
/* A copy of a typed value with the tenant of its process, or the value itself. */
const void *wg_copy_with_tenant(struct wg_step *step, uint8_t value_type, const void *value);
static inline const void *wg_with_tenant(struct wg_step *step, uint8_t value_type,
                                         const void *value) {
    return step->results->has_labels ? wg_copy_with_tenant(step, value_type, value) : value;
}
/* Sets the labels that later versions added, such as the tags of the value's instance. */
void wg_labels_of_instance(struct wg_step *step, uint8_t value_type, struct wg_draft *draft);

#endif
