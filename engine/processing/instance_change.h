/* Migration and modification of a running process instance. Both check as they go: a problem is
 * returned as trouble (expression.h), which undoes everything and rejects the command. */
#ifndef WG_PROCESSING_INSTANCE_CHANGE_H
#define WG_PROCESSING_INSTANCE_CHANGE_H

#include "processing/element.h"

wg_status wg_handle_migrate(struct wg_step *step);
wg_status wg_handle_modify(struct wg_step *step);
wg_status wg_handle_message_subscription_migrate(struct wg_step *step);
/* The appliers of SEQUENCE_FLOW_DELETED, ELEMENT_MIGRATED and MODIFIED. */
WG_MUST_USE wg_status wg_apply_flow_deleted(struct wg_state *state,
                                            const struct wg_value_process_instance *value);
WG_MUST_USE wg_status wg_apply_element_migrated(struct wg_state *state, wg_key key,
                                                const struct wg_value_process_instance *value);
WG_MUST_USE wg_status wg_apply_modified(struct wg_state *state,
                                        const struct wg_value_process_instance_modification *value);

/* --- instance_change.c ------------------------------------------------------------------------ */

/* Trouble that becomes a rejection of that type. `format` has at most one "%", for `text`. */
WG_MUST_USE wg_status wg_change_problem(struct wg_step *step, enum wg_rejection_type type,
                                        const char *format, struct wg_bytes text);
/* `status`, unless it is trouble: that rejects the command. `verb` is what was asked for. Only for
 * a client's command, which is the first of its transaction. */
WG_MUST_USE wg_status wg_change_finish(struct wg_step *step, wg_status status, const char *verb,
                                       wg_key instance);
/* Trouble unless it is a running instance of a general process. */
WG_MUST_USE wg_status wg_change_load_instance(struct wg_step *step, wg_key key,
                                              struct wg_element *ret_process);
/* How many of the flows that were taken in the scope wait at a gateway that joins. */
uint32_t wg_flows_at_joins(const struct wg_state *state, const struct wg_model *model,
                           wg_key scope);

/* Whether any other flow was taken in it, whose target is still to be activated. */
bool wg_has_flows_under_way(const struct wg_state *state, const struct wg_element *scope);

/* The items of an encoded array, such as the instructions of a command. */
struct wg_items {
    struct wg_reader in;
    uint32_t left;
};
struct wg_items wg_items_of(struct wg_bytes array);
bool wg_items_next(struct wg_items *items, struct wg_bytes *ret_item);
/* The encoded property of a map; empty if it has none. */
struct wg_bytes wg_item_property(struct wg_bytes map, const char *name);
/* Of an encoded string or binary, and of an integer; else empty, and WG_KEY_NONE. */
struct wg_bytes wg_item_text(struct wg_bytes item);
wg_key wg_item_key(struct wg_bytes item);

/* --- migration -------------------------------------------------------------------------------- */

struct wg_migration {
    struct wg_step *step;
    struct wg_model source, target;
    struct wg_process_row process; /* of the target */
    uint16_t *targets;             /* by source element; 0 = not mapped */
    bool *is_target;
};

/* migration_events.c. Before an element is migrated: checks the mappings of its catch events, and
 * closes the timers and subscriptions of those without one. */
WG_MUST_USE wg_status wg_migration_close_events(const struct wg_migration *m,
                                                const struct wg_element *holder, uint32_t target);
/* Afterwards: migrates the others, and subscribes to the events that nothing is mapped to. */
WG_MUST_USE wg_status wg_migration_move_events(const struct wg_migration *m,
                                               const struct wg_element *holder);

/* In the files that own the rows. `element` and `holder` are migrated already. */
WG_MUST_USE wg_status wg_incident_migrate(struct wg_step *step, uint8_t index, wg_key owner,
                                          const struct wg_element *element);
WG_MUST_USE wg_status wg_user_task_migrate(struct wg_step *step, const struct wg_element *element);
WG_MUST_USE wg_status wg_apply_user_task_migrated(struct wg_env *env, struct wg_state *state,
                                                  wg_key key,
                                                  const struct wg_value_user_task *value);
WG_MUST_USE wg_status wg_compensation_migrate(const struct wg_migration *m, wg_key instance);
/* `skipped` is indexed by element. May return trouble. */
WG_MUST_USE wg_status wg_events_subscribe_except(struct wg_step *step,
                                                 const struct wg_element *holder,
                                                 const bool *skipped);

#endif
