/* The records with which a fresh partition begins since 8.8. */
#ifndef WG_PROCESSING_IDENTITY_H
#define WG_PROCESSING_IDENTITY_H

#include "processing/step.h"
#include "waggle/intents.h"

wg_status wg_handle_identity_setup(struct wg_step *step);
/* ROLE CREATE, TENANT CREATE, TENANT ADD_ENTITY and AUTHORIZATION CREATE. */
wg_status wg_handle_identity_entity(struct wg_step *step);
wg_status wg_handle_usage_export(struct wg_step *step);
/* Whether it is one of their events. They do not change the state. */
bool wg_is_identity_event(const struct wg_record *event);

#endif
