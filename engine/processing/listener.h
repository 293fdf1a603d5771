/* Subscriptions that have a name and no correlation key: SIGNAL_SUBSCRIPTION and
 * MESSAGE_START_EVENT_SUBSCRIPTION. Their owner is an element instance, or else a process. */
#ifndef WG_PROCESSING_LISTENER_H
#define WG_PROCESSING_LISTENER_H

#include "processing/element.h"

/* Texts are in the results' memory. */
struct wg_listener {
    wg_key key;
    uint8_t value_type;
    union {
        struct wg_value_signal_subscription signal;
        struct wg_value_message_start_event_subscription message;
    } value;
};

/* E CREATED for the event at `site`, whose scope is none if it starts a process. */
WG_MUST_USE wg_status wg_listen(struct wg_step *step, const struct wg_site *site,
                                uint8_t value_type, struct wg_bytes name);
/* E DELETED for all of the owner, or only for its start events. */
WG_MUST_USE wg_status wg_listeners_close(struct wg_step *step, wg_key owner,
                                         const struct wg_model *model, bool starts_only);
/* The one after listener->key (0 = the first) of that type and name, or of that owner. */
bool wg_listener_next(struct wg_step *step, uint8_t value_type, struct wg_bytes name,
                      struct wg_listener *listener);
bool wg_listener_next_of(struct wg_step *step, wg_key owner, struct wg_listener *listener);
WG_MUST_USE wg_status wg_apply_listener(struct wg_env *env, struct wg_state *state,
                                        uint8_t value_type, bool created, wg_key key,
                                        const void *value);

/* signal.c */
wg_status wg_handle_signal_broadcast(struct wg_step *step);

#endif
