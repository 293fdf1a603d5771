/* The compact forms of deployed processes, as rows of the state. The built-in process has none. */
#ifndef WG_PROCESSING_MODELS_H
#define WG_PROCESSING_MODELS_H

#include "processing/one_task.h"
#include "processing/results.h"
#include "seams/state_store.h"

/* The model of that process; `modelled` false = the built-in one. Borrowed from the state, whose
 * rows do not move; a model's row is neither changed nor removed. CORRUPT: there is no such row. */
WG_MUST_USE wg_status wg_model_get(const struct wg_state *state, wg_key process_key, bool modelled,
                                   struct wg_model *ret_model);
bool wg_model_is_stored(const struct wg_state *state, wg_key process_key);
void wg_model_put(struct wg_state *state, wg_key process_key, struct wg_bytes model);

static inline bool wg_model_is_start(const struct wg_model *model, struct wg_bytes id) {
    uint32_t element = wg_model_find(model, id);
    return element < model->count && wg_model_at(model, element).kind == WG_MODEL_START;
}

/* Flows that were taken into a gateway that joins and not used up by its activation; in a process
 * with inclusive joins, all flows and links. */
uint64_t wg_taken_get(const struct wg_state *state, wg_key scope, uint32_t flow);
void wg_taken_set(struct wg_state *state, wg_key scope, uint32_t flow, uint64_t count);
/* The first such flow with a number above `after`; 0 = none. */
uint32_t wg_taken_next(const struct wg_state *state, wg_key scope, uint32_t after);
/* How many flows may be pending in one scope. */
static inline uint32_t wg_pending_flows_max(const struct wg_model *model) {
    return model->is_large ? UINT16_MAX : UINT8_MAX;
}

/* An element's number in a key or row: one byte below 255, else 255 and a big-endian u16, so that
 * keys sort by it. Returns the length. */
#define WG_ELEMENT_NUMBER_BYTES 3u
uint32_t wg_element_number_put(uint8_t *out, uint32_t element);
/* Removes it from the front of `bytes`; false if they are too short. */
bool wg_element_number_take(struct wg_bytes *bytes, uint32_t *ret_element);

#endif
