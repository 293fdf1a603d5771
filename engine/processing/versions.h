/* Records of the versions after 8.6. Handlers and the state know only the properties of 8.6; the
 * later ones are added when a record is written. */
#ifndef WG_PROCESSING_VERSIONS_H
#define WG_PROCESSING_VERSIONS_H

#include "processing/step.h"
#include "waggle/codec/value_layout.h"
#include "waggle/intents.h"

static inline bool wg_writes_later_records(const struct wg_results *results) {
    return results->cluster.later != NULL;
}
static inline bool wg_event_has_paths(uint8_t value_type, uint8_t intent) {
    return value_type == WG_VT_PROCESS_INSTANCE &&
           (intent == WG_PI_ELEMENT_ACTIVATING || intent == WG_PI_ELEMENT_MIGRATED ||
            intent == WG_PI_ANCESTOR_MIGRATED);
}

/* Gives a record of this step the metadata and the properties of the broker's version. The
 * element that an event activates must be in the state already. */
void wg_version_record(struct wg_step *step, struct wg_record *record);
/* The same for a value that is no record of this step: it is sent, or part of another one. */
struct wg_bytes wg_version_value(struct wg_step *step, uint8_t value_type, struct wg_bytes value);
/* The encoded value, in the results' memory. */
struct wg_bytes wg_results_draft(struct wg_results *results, const struct wg_draft *draft);

/* A message subscription keeps the later properties of its events, because they cannot be derived
 * on the message's partition or after the instance has ended. Call it after the event's applier. */
void wg_subscription_keep_later(struct wg_state *state, uint8_t value_type, wg_key element,
                                struct wg_bytes name, struct wg_bytes properties);

#endif
