/* Timers of catch events and boundary events (reference: engine 11.4). */
#ifndef WG_PROCESSING_TIMER_H
#define WG_PROCESSING_TIMER_H

#include "processing/element.h"

#define WG_POISON_VARIABLE "waggle:poison"

struct wg_timer_row {
    int64_t due, element_instance_key, process_instance_key, process_key;
    uint16_t element; /* number in the model: of the event; the instance may be an activity's */
    uint8_t unused[2];
    int32_t further; /* repetitions - 1 */
};

/* E TIMER CREATED, due that many ms after now. */
WG_MUST_USE wg_status wg_timer_create(struct wg_step *step, wg_key element_key,
                                      const struct wg_model *model, uint32_t element,
                                      const struct wg_value_process_instance *value);
/* When the timer at `site` of a general process is due. May be trouble. */
WG_MUST_USE wg_status wg_timer_evaluate(struct wg_step *step, const struct wg_site *site,
                                        struct wg_feel_timer *ret_due);
/* E TIMER CREATED; the site's scope is none if it starts a process. */
WG_MUST_USE wg_status wg_timer_set(struct wg_step *step, const struct wg_site *site,
                                   const struct wg_feel_timer *due);
/* E TIMER CANCELED for each timer of an element instance or process, or for its start events. */
WG_MUST_USE wg_status wg_timers_cancel(struct wg_step *step, wg_key owner,
                                       const struct wg_model *model, bool starts_only);
/* The owner's timer after *key (0 = the first). */
bool wg_timer_next(const struct wg_step *step, wg_key owner, const struct wg_model *model,
                   wg_key *key, struct wg_value_timer *ret_value);
/* The timers inside that element instance stay but are due no more: its instance is banned, and nothing is
 * to be done about them. */
void wg_timers_stop(struct wg_state *state, wg_key element);
WG_MUST_USE wg_status wg_apply_timer(struct wg_state *state, uint8_t intent, wg_key key,
                                     const struct wg_value_timer *value);
/* Writes TIMER TRIGGER for what is due, as wg_processing_due does. */
int64_t wg_timers_due(struct wg_step *step, uint32_t limit);
wg_status wg_handle_timer_trigger(struct wg_step *step);

#endif
