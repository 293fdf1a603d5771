/* Processes that are started by timers, messages and signals. */
#ifndef WG_PROCESSING_START_EVENT_H
#define WG_PROCESSING_START_EVENT_H

#include "processing/element.h"

/* The key of the latest version of a process, or none. */
wg_key wg_process_latest(const struct wg_state *state, struct wg_bytes id);
/* If `before` is no longer the latest version, its start events give way to those of that one. */
WG_MUST_USE wg_status wg_start_events_renew(struct wg_step *step, struct wg_bytes id,
                                            wg_key before);
/* { E PROCESS_EVENT TRIGGERING ; C ACTIVATE_ELEMENT(process) } */
WG_MUST_USE wg_status wg_process_start(struct wg_step *step, wg_key process, wg_key instance,
                                       struct wg_bytes start_event, struct wg_bytes variables);
/* E ELEMENT_COMPLETED or TERMINATED of an instance, and what waited for that: its call, or the next
 * message with the correlation key that started it. */
WG_MUST_USE wg_status wg_process_end(struct wg_step *step, const struct wg_element *process,
                                     uint8_t intent);
/* Starts the processes that wait for a message which was just published. */
WG_MUST_USE wg_status wg_start_by_message(struct wg_step *step, wg_key key,
                                          const struct wg_value_message *message);
void wg_apply_started_by_message(struct wg_state *state,
                                 const struct wg_value_message_start_event_subscription *value);
void wg_apply_process_ended(struct wg_state *state, const struct wg_value_process_instance *value);

#endif
