/* Element instances while a command moves them: what the files that know the kinds of elements
 * share (element.c, terminate.c, boundary.c, multi.c, user_task.c). */
#ifndef WG_PROCESSING_ELEMENT_H
#define WG_PROCESSING_ELEMENT_H

#include "processing/expression.h"

/* A stored element instance with its model and value. Borrows the model, which lives as long as the
 * results. */
struct wg_element {
    wg_key key;
    struct wg_element_row row;
    struct wg_model model;
    struct wg_value_process_instance value;
};

/* NOT_FOUND: there is no such instance. */
WG_MUST_USE wg_status wg_element_load(struct wg_step *step, wg_key key,
                                      struct wg_element *ret_element);
struct wg_model_element wg_element_of(const struct wg_element *element);
/* Whose variables the element sees and sets. */
struct wg_scope wg_element_scope(wg_key key, const struct wg_value_process_instance *value);

static inline struct wg_site wg_element_site(const struct wg_element *element) {
    return (struct wg_site){.model = &element->model,
                            .element = element->row.element,
                            .scope = wg_element_scope(element->key, &element->value)};
}
/* Whether that element may move in the scope: it runs, and nothing else has interrupted it. */
bool wg_scope_allows(const struct wg_state *state, wg_key scope, uint32_t element);

/* E PROCESS_INSTANCE. */
WG_MUST_USE wg_status wg_element_event(struct wg_step *step, wg_key key, uint8_t intent,
                                       const struct wg_value_process_instance *value);
/* C PROCESS_INSTANCE. */
WG_MUST_USE wg_status wg_element_command(struct wg_step *step, wg_key key, uint8_t intent,
                                         const struct wg_value_process_instance *value);
/* The row that the value speaks of, for values of other elements in the same scope. */
struct wg_element_row wg_element_row_of(const struct wg_value_process_instance *value);
/* Goes on with an element whose ACTIVATING event is written: what it waits for, E ELEMENT_ACTIVATED,
 * and what follows that. */
WG_MUST_USE wg_status wg_element_go_on(struct wg_step *step, const struct wg_model *model,
                                       uint32_t element, wg_key key,
                                       const struct wg_value_process_instance *value);
/* A completing element of a general process: its next end listener, or E ELEMENT_COMPLETED and what
 * follows that. */
WG_MUST_USE wg_status wg_element_finish(struct wg_step *step, const struct wg_element *element);
/* Goes on from where an incident stopped it. */
WG_MUST_USE wg_status wg_element_resume(struct wg_step *step, const struct wg_element *element);
/* { E PROCESS_EVENT TRIGGERING }: `target`, the element itself or an event that stands at it, was
 * reached. */
WG_MUST_USE wg_status wg_element_triggering(struct wg_step *step, const struct wg_element *element,
                                            uint32_t target, struct wg_bytes variables);
/* { E PROCESS_EVENT TRIGGERED } of the same. */
WG_MUST_USE wg_status wg_element_triggered(struct wg_step *step, const struct wg_element *element,
                                           uint32_t target, wg_key event_key);
/* The next child instance of a scope with a key >= `from`. */
bool wg_element_child(const struct wg_state *state, const struct wg_element *scope, wg_key from,
                      wg_key *ret_key);

/* terminate.c: gives up the timers that the element and its boundary events wait for. */
WG_MUST_USE wg_status wg_element_unsubscribe(struct wg_step *step,
                                             const struct wg_element *element);

/* Asks the children of a scope to end; wg_scope_emptied follows. */
WG_MUST_USE wg_status wg_scope_clear(struct wg_step *step, const struct wg_element *scope);
/* The last child of a scope or call has ended early: it ends too, or goes on. */
WG_MUST_USE wg_status wg_scope_emptied(struct wg_step *step, const struct wg_element *scope);

/* sequence_flow.c */
/* Completes an exclusive, inclusive or parallel gateway, and takes its flows. */
WG_MUST_USE wg_status wg_gateway_complete(struct wg_step *step, const struct wg_model *model,
                                          uint32_t element, wg_key key,
                                          const struct wg_value_process_instance *value);
/* What follows E ELEMENT_COMPLETED: the flows out of the element, or the end of its path. */
WG_MUST_USE wg_status wg_flows_follow(struct wg_step *step, const struct wg_model *model,
                                      uint32_t element,
                                      const struct wg_value_process_instance *value);
/* Trouble: the conditions of a gateway fail, or leave no way. */
WG_MUST_USE wg_status wg_flows_check(struct wg_step *step, const struct wg_element *gateway);
/* Whether a gateway that joins has all that it waits for. */
bool wg_join_is_ready(struct wg_step *step, const struct wg_model *model, uint32_t gateway,
                      wg_key scope);

/* activation.c: wg_element_go_on for a general process. */
WG_MUST_USE wg_status wg_element_activate(struct wg_step *step, const struct wg_element *element);
/* The same after the input mappings: its next start listener, or the rest. May return trouble. */
WG_MUST_USE wg_status wg_element_start(struct wg_step *step, const struct wg_element *element);
/* element.c: E ELEMENT_ACTIVATED, and what the kind of element asks for next. */
WG_MUST_USE wg_status wg_element_activated(struct wg_step *step, const struct wg_model *model,
                                           uint32_t element, wg_key key,
                                           const struct wg_value_process_instance *value);

/* mapping.c */
WG_MUST_USE wg_status wg_map_inputs(struct wg_step *step, const struct wg_element *element);
/* { E PROCESS_EVENT TRIGGERED ; E VARIABLE ... }: what the element got reaches the instance. */
WG_MUST_USE wg_status wg_map_outputs(struct wg_step *step, const struct wg_element *element);
/* The same for the variables of an execution listener's job. */
WG_MUST_USE wg_status wg_map_listener_variables(struct wg_step *step,
                                                const struct wg_element *element);

/* task_details.c: what the properties of a task put into the value of its job or user task. */
WG_MUST_USE wg_status wg_job_details(struct wg_step *step, const struct wg_site *site,
                                     struct wg_value_job *job);
WG_MUST_USE wg_status wg_user_task_details(struct wg_step *step, const struct wg_site *site,
                                           struct wg_value_user_task *task);
/* job.c: the value of a new job. */
void wg_job_new(const struct wg_model *model, uint32_t element, wg_key key,
                const struct wg_value_process_instance *value, struct wg_value_job *ret_job);

/* call.c */
WG_MUST_USE wg_status wg_call_activate(struct wg_step *step, const struct wg_element *call);
/* An instance that was called has completed or is terminated. */
WG_MUST_USE wg_status wg_call_returned(struct wg_step *step, wg_key call);
/* Applies E ELEMENT_ACTIVATING, COMPLETED or TERMINATED of such an instance to its call. */
WG_MUST_USE wg_status wg_apply_called(struct wg_env *env, struct wg_state *state, uint8_t intent,
                                      const struct wg_value_process_instance *child);

/* throw_event.c: end events and intermediate ones. */
WG_MUST_USE wg_status wg_throw_activate(struct wg_step *step, const struct wg_element *event);
/* The event that catches the error or escalation thrown by `*at`: looked for from the inside
 * outwards, through calls. *at becomes what waits for it. NOT_FOUND. */
WG_MUST_USE wg_status wg_throw_find_catcher(struct wg_step *step, enum wg_model_event thrown,
                                            struct wg_bytes code, struct wg_element *at,
                                            uint32_t *ret_event);

/* catch_event.c: what elements of general processes wait for. With `starts`, that is the start
 * events of a scope's event sub-processes, else all others, the element itself among them. An
 * ad-hoc sub-process subscribes to both at once. Trouble leaves nothing subscribed. */
WG_MUST_USE wg_status wg_events_subscribe(struct wg_step *step, const struct wg_element *holder,
                                          bool starts);
/* Whether `event`, the holder itself or one attached to it, may still be reached. */
bool wg_event_is_awaited(const struct wg_state *state, const struct wg_element *holder,
                         uint32_t event);
WG_MUST_USE wg_status wg_event_reached(struct wg_step *step, const struct wg_element *holder,
                                       uint32_t event, struct wg_bytes variables);
/* C ACTIVATE_ELEMENT of an event sub-process. */
WG_MUST_USE wg_status wg_event_sub_process_start(struct wg_step *step,
                                                 const struct wg_element *scope, uint32_t element);

/* boundary.c: what stands at an activity. */
/* E TIMER CREATED for each timer. */
WG_MUST_USE wg_status wg_boundary_subscribe(struct wg_step *step, wg_key key,
                                            const struct wg_model *model, uint32_t element,
                                            const struct wg_value_process_instance *value);
/* The event at `activity` was reached: { E PROCESS_EVENT TRIGGERING }, and the activity is
 * terminated, or the event goes on beside it. */
WG_MUST_USE wg_status wg_boundary_reached(struct wg_step *step, const struct wg_element *activity,
                                          uint32_t event, struct wg_bytes variables);
/* Whether events at the activity may still be reached. */
bool wg_boundary_may_trigger(const struct wg_state *state, const struct wg_element *activity);
/* An event that has interrupted the activity and waits for its end. */
struct wg_boundary_trigger {
    wg_key event_key;
    uint32_t event;
    struct wg_bytes variables;
};
bool wg_boundary_read_trigger(struct wg_step *step, wg_key holder,
                              struct wg_boundary_trigger *ret_trigger);
/* Kept in the results' memory; false = none, or the scope around is no longer active. */
bool wg_boundary_triggered(struct wg_step *step, const struct wg_element *activity,
                           struct wg_boundary_trigger *ret_trigger);
/* { E PROCESS_EVENT TRIGGERED ; E ELEMENT_ACTIVATING ; E ELEMENT_ACTIVATED ; C COMPLETE_ELEMENT }
 * of the event. */
WG_MUST_USE wg_status wg_boundary_activate(struct wg_step *step, const struct wg_element *activity,
                                           const struct wg_boundary_trigger *trigger);

/* multi.c: multi-instance bodies. */
/* Whether the collection is one; if not, an incident is raised. */
WG_MUST_USE wg_status wg_multi_check(struct wg_step *step, const struct wg_model *model,
                                     uint32_t element, wg_key key,
                                     const struct wg_value_process_instance *value, bool *ret_good);
/* Commands for the first instances. */
WG_MUST_USE wg_status wg_multi_start(struct wg_step *step, const struct wg_model *model,
                                     uint32_t element, wg_key key,
                                     const struct wg_value_process_instance *value);
/* { E VARIABLE CREATED item ; E VARIABLE CREATED loopCounter } in the new instance. */
WG_MUST_USE wg_status wg_multi_enter(struct wg_step *step, const struct wg_model *model,
                                     wg_key key, const struct wg_value_process_instance *value);
/* Between COMPLETING and COMPLETED of an instance: its result goes into the output collection, if there
 * is one. What somebody else has made of the collection is left as it is. */
WG_MUST_USE wg_status wg_multi_collect(struct wg_step *step, const struct wg_element *instance);
/* The same of the body: the output collection goes to the scope around it. */
WG_MUST_USE wg_status wg_multi_hand_over(struct wg_step *step, const struct wg_element *body);
/* Whether the body's completion condition holds with this instance, which is completing. */
WG_MUST_USE wg_status wg_multi_is_enough(struct wg_step *step, const struct wg_element *instance,
                                         bool *ret_enough);
/* Whether the body has items for which no instance has been activated yet. */
bool wg_multi_has_more(struct wg_step *step, const struct wg_element *body);
/* An instance has completed: the next one, or the body's end. */
WG_MUST_USE wg_status wg_multi_left(struct wg_step *step, struct wg_element *body);

/* compensation.c */
/* Creates or deletes subscriptions, just before E ELEMENT_COMPLETED or E ELEMENT_TERMINATED. */
WG_MUST_USE wg_status wg_compensation_leave(struct wg_step *step, const struct wg_element *element,
                                            bool completed);
/* E ELEMENT_ACTIVATED of a throw or end event, and the handlers that it invokes. */
WG_MUST_USE wg_status wg_compensation_throw(struct wg_step *step, const struct wg_element *thrower);
/* False if the throw event that invoked this instance of a handler has been terminated. */
bool wg_compensation_awaits(struct wg_step *step, wg_key instance, wg_key handler);
/* What follows E ELEMENT_COMPLETED of a handler. */
WG_MUST_USE wg_status wg_compensation_handled(struct wg_step *step,
                                              const struct wg_element *handler);
WG_MUST_USE wg_status wg_apply_compensation(struct wg_env *env, struct wg_state *state,
                                            uint8_t intent, wg_key key,
                                            const struct wg_value_compensation_subscription *value);

/* user_task.c */
WG_MUST_USE wg_status wg_user_task_create(struct wg_step *step, wg_key element_key);
/* Whether the element's task still exists; after wg_user_task_cancel, listeners keep it. */
bool wg_user_task_remains(const struct wg_state *state, const struct wg_element *element);
WG_MUST_USE wg_status wg_user_task_cancel(struct wg_step *step, const struct wg_element *element);
WG_MUST_USE wg_status wg_apply_user_task(struct wg_env *env, struct wg_state *state, uint8_t intent,
                                         wg_key key, const struct wg_value_user_task *value);

/* incident.c */
/* An element's own trouble: an incident without a job. */
WG_MUST_USE wg_status wg_incident_raise(struct wg_step *step, const char *type,
                                        struct wg_bytes message, wg_key job_key, wg_key element_key,
                                        const struct wg_value_process_instance *value);
/* `status`, unless it stands for trouble (expression.h): that becomes the element's incident. */
WG_MUST_USE wg_status wg_incident_if_troubled(struct wg_step *step, wg_status status,
                                              const struct wg_element *element);
/* E INCIDENT RESOLVED for what is open of the job, or of the element itself if `job_key` is none. */
WG_MUST_USE wg_status wg_incident_close(struct wg_step *step, wg_key job_key, wg_key element_key);
WG_MUST_USE wg_status wg_apply_incident(struct wg_state *state, uint8_t intent, wg_key key,
                                        const struct wg_value_incident *value);

/* apply_element.c */
WG_MUST_USE wg_status wg_apply_element(struct wg_env *env, struct wg_state *state, uint8_t intent,
                                       wg_key key, const struct wg_value_process_instance *value);
WG_MUST_USE wg_status wg_apply_process_event(struct wg_env *env, struct wg_state *state,
                                             uint8_t intent, wg_key key,
                                             const struct wg_value_process_event *value);

#endif
