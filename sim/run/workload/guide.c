/* Who answers what in general processes, and when. Each answer is a job slot: sent until the broker
 * has replied, or its thing is gone. */
#include "sim/run/workload/guide.h"

#include "sim/base/memory.h"
#include "waggle/feel/feel.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define REPAIRS_MOST 2u /* of one element instance */
#define AGAIN (10 * WG_SECOND)
#define UNHEARD_PAUSE (100 * WG_MS)
#define UNHEARD_MOST 100u
#define REJECTED_ERRORS_MOST 3u /* then the worker completes the job: its catcher may be banned */
/* Per million: how often a message or signal is sent that the instance could do without. */
#define SIDE_MESSAGES 250000u
#define SIDE_SIGNALS 30000u
#define BEFORE_THE_TIMER 700000u
#define USUAL_SHARE 50000u /* the default of `shared`, with which every start has its own key */

enum { SITE_SENT = 1, SITE_DELAY, SITE_CANCEL, SITE_START, SITE_SHARED };

static bool has_ad_hoc(const struct wg_model *model) {
    uint32_t i = 0;
    while (i < model->count && wg_model_at(model, i).kind != WG_MODEL_AD_HOC) {
        i++;
    }
    return i < model->count;
}

void workload_guide_init(struct sim_workload *w, struct sim_choices *choices) {
    struct guide *g = w->guide = sim_must_zeros(sizeof *g);
    g->partitions = sim_must_zeros((w->cluster->partitions + 1) * sizeof *g->partitions);
    g->feel_memory = sim_must_alloc(GUIDE_FEEL_MEMORY);
    g->document = sim_must_alloc(GUIDE_DOCUMENT_MAX);
    g->activations = sim_must_alloc(GUIDE_DOCUMENT_MAX);
    g->result = sim_must_alloc(GUIDE_DOCUMENT_MAX);
    sim_stream_init(&g->stream, choices, SIM_CONCERN_WORKLOAD, 9);
    guide_changes_init(w, choices);
    TAILQ_INIT(&g->all);
    for (wg_partition_id p = 1; p <= w->cluster->partitions; p++) {
        TAILQ_INIT(&g->partitions[p].ready);
    }
    for (uint32_t i = 0; i < w->process_count; i++) {
        if (w->processes[i].source != NULL) {
            g->models[i] = wg_model_on(w->processes[i].form);
            g->has_ad_hoc[i] = has_ad_hoc(&g->models[i]);
            g->any_has_ad_hoc |= g->has_ad_hoc[i];
            g->any_is_scripted |= guide_is_scripted(w, i);
            g->has_changes |= g->any_is_scripted;
            guide_note_fixed(g, w->processes[i].source);
        }
    }
}

void workload_guide_done(struct sim_workload *w) {
    if (w->guide == NULL) {
        return;
    }
    for (wg_partition_id p = 1; p <= w->cluster->partitions; p++) {
        guide_forget(w->guide, p);
    }
    for (uint32_t i = 0; i <= ERROR_CODES_MAX; i++) {
        free(w->guide->errors[i].error);
    }
    judge_map_free(&w->guide->by_key);
    judge_map_free(&w->guide->matches);
    judge_map_free(&w->guide->late);
    judge_map_free(&w->guide->definitions);
    free(w->guide->partitions);
    free(w->guide->feel_memory);
    free(w->guide->document);
    free(w->guide->activations);
    free(w->guide->result);
    free(w->guide);
}

/* --- when ------------------------------------------------------------------------------------- */

bool guide_cancel(struct sim_workload *w, wg_key root, wg_time at) {
    struct thing *instance = guide_find(w->guide, root);
    if (instance == NULL || instance->ending) {
        return false;
    }
    instance->ending = true;
    w->counters.cancellations++;
    workload_job_add(w, PURPOSE_CANCEL, wg_key_partition(root), root, at);
    return true;
}

static bool is_sent(struct guide *g, const struct thing *event) {
    const struct wg_model *model = &g->models[event->process];
    const struct thing *holder = guide_find(g, event->holder);
    if (event->answer != NULL || holder == NULL || holder->element == event->element) {
        return true;
    }
    if (wg_model_at(model, holder->element).kind != WG_MODEL_EVENT_GATEWAY) {
        bool signal = event->value_type == WG_VT_SIGNAL_SUBSCRIPTION; /* it reaches all instances */
        return sim_chance(&g->stream, SITE_SENT, signal ? SIDE_SIGNALS : SIDE_MESSAGES);
    }
    for (uint32_t i = 0; (i = wg_model_next_attached(model, holder->element, i)) != 0;) {
        if (wg_model_at(model, i).event == WG_ON_TIMER) {
            return sim_chance(&g->stream, SITE_SENT, BEFORE_THE_TIMER);
        }
    }
    return true;
}

/* A late answer is delayed only once. */
static wg_time delay_of(const struct sim_answer *answer) {
    return answer == NULL || guide_is_late(answer) ? 0 : answer->after;
}

static void plan(struct sim_workload *w, struct thing *thing, enum request_purpose purpose,
                 wg_partition_id partition, wg_time now) {
    wg_time delay = sim_between(&w->guide->stream, SITE_DELAY, 10 * WG_MS, 2 * WG_SECOND);
    if (guide_still_waits(thing)) {
        guide_plan_late(w, thing, now);
    } else if (thing->answer == NULL || !thing->answer->never) {
        delay = delay_of(thing->answer) > 0 ? delay_of(thing->answer) : delay;
        workload_job_add(w, purpose, partition, thing->key, now + delay);
    }
}

void guide_attend_ad_hoc(struct sim_workload *w, struct thing *ad_hoc, wg_time now) {
    if (!ad_hoc->planned && guide_can_activate(w, ad_hoc)) {
        ad_hoc->planned = true;
        plan(w, ad_hoc, PURPOSE_GUIDED, wg_key_partition(ad_hoc->key), now);
    }
}

void guide_attend(struct sim_workload *w, struct thing *thing, wg_time now) {
    struct guide *g = w->guide;
    struct thing *holder = guide_find(g, thing->holder);
    wg_partition_id partition = wg_key_partition(thing->key);
    switch (thing->value_type) {
    case WG_VT_PROCESS_INSTANCE:
        if (thing->key != thing->root && thing->holder < 0) { /* it must not be cancelled */
            workload_keep_key(w, PURPOSE_CANCEL, partition, thing->key);
        }
        if (thing->key == thing->root &&
            sim_chance(&g->stream, SITE_CANCEL, workload_options_now(w, now)->cancel_per_million)) {
            guide_cancel(w, thing->key,
                         now + sim_between(&g->stream, SITE_DELAY, 1, 6 * WG_SECOND));
        }
        guide_attend_ad_hoc(w, thing, now);
        break;
    case WG_VT_JOB:
        if (guide_still_waits(thing)) {
            guide_plan_late(w, thing, now);
        }
        break;
    case WG_VT_USER_TASK:
        if (!thing->planned) {
            thing->planned = true;
            plan(w, thing, PURPOSE_USER_TASK, partition, now);
        }
        break;
    case WG_VT_INCIDENT:
        if (holder != NULL && !guide_is_scripted(w, thing->process) &&
            holder->incidents++ < REPAIRS_MOST) {
            plan(w, thing, PURPOSE_GUIDED, partition, now);
        }
        break;
    case WG_VT_SIGNAL_SUBSCRIPTION:
    case WG_VT_PROCESS_MESSAGE_SUBSCRIPTION:
        if (is_sent(g, thing)) {
            plan(w, thing, PURPOSE_GUIDED, partition, now);
        }
        break;
    default:
        break;
    }
}

void workload_guide_change_rejected(struct sim_workload *w, wg_key key, wg_time now) {
    struct thing *task = guide_find(w->guide, key);
    if (task != NULL) {
        guide_attend(w, task, now);
    }
}

void workload_guide_restored(struct sim_workload *w, wg_time now) {
    struct thing *thing;
    TAILQ_FOREACH(thing, &w->guide->all, in_order) {
        thing->ending = thing->planned = false;
        if (thing->has_waited) { /* the restore has discarded its answer */
            thing->has_waited = false;
            thing->due_ms = 0;
        }
        if (thing->incident != 0) {
            workload_job_add(w, PURPOSE_RETRIES, wg_key_partition(thing->key), thing->key, now + 1);
        }
        guide_attend(w, thing, now);
    }
}

/* A worker is given a job before the event that made it is committed. */
wg_time workload_guide_before(struct sim_workload *w, struct job_slot *j, wg_time now) {
    struct guide *g = w->guide;
    struct thing *thing = guide_find(g, j->job);
    if (j->purpose == PURPOSE_MIGRATE || j->purpose == PURPOSE_MODIFY) {
        return guide_before_change(w, j, now);
    }
    if (j->purpose == PURPOSE_GUIDED && thing != NULL &&
        thing->value_type == WG_VT_PROCESS_INSTANCE) {
        thing->planned &= j->interrupts;
        bool is_due = j->interrupts ? thing->is_active_ad_hoc : guide_can_activate(w, thing);
        return is_due && !g->giving_up ? now : WG_TIME_NEVER;
    }
    if (j->purpose == PURPOSE_GUIDED) {
        return thing == NULL || (g->giving_up && thing->definition == 0) ? WG_TIME_NEVER : now;
    }
    if (j->purpose == PURPOSE_RESOLVE && j->incident == WG_KEY_NONE && !j->mistaken) {
        j->incident = thing != NULL && thing->incident != 0 ? thing->incident : WG_KEY_NONE;
        return j->guided && thing == NULL ? WG_TIME_NEVER : now;
    }
    bool by_worker = j->purpose <= PURPOSE_FAIL || j->purpose == PURPOSE_THROW;
    if (!by_worker || j->guided || j->mistaken) {
        return now;
    }
    if (j->job > g->partitions[j->partition].newest_job) {
        return j->asks++ < UNHEARD_MOST ? now + UNHEARD_PAUSE : WG_TIME_NEVER;
    }
    j->guided = thing != NULL;
    if (j->guided && thing->listener != WG_AT_NOTHING && j->purpose == PURPOSE_THROW &&
        !workload_is_erratic(w)) {
        j->purpose = PURPOSE_COMPLETE; /* a listener cannot throw an error */
    }
    const struct sim_answer *answer = thing == NULL ? NULL : thing->answer;
    if (answer == NULL) {
        return now;
    }
    if (guide_still_waits(thing)) {
        return WG_TIME_NEVER;
    }
    if (answer->incident && thing->incidents == 0) {
        j->purpose = PURPOSE_FAIL;
        j->backoff = 0;
    } else if (answer->error != NULL && thing->incidents == answer->incident &&
               thing->listener == WG_AT_NOTHING && thing->rejected_errors < REJECTED_ERRORS_MOST) {
        j->purpose = PURPOSE_THROW;
        j->code = answer->error;
    }
    return answer->never ? WG_TIME_NEVER : now + delay_of(answer);
}

void workload_guide_error_rejected(struct sim_workload *w, wg_key key) {
    struct thing *job = w->guide == NULL ? NULL : guide_find(w->guide, key);
    if (job != NULL) {
        job->rejected_errors++;
    }
}

/* A message may expire, or go to another instance, before the subscription is open. */
wg_time workload_guide_after(struct sim_workload *w, struct job_slot *j, wg_time now) {
    struct thing *thing = guide_find(w->guide, j->job);
    if (thing != NULL && thing->value_type == WG_VT_PROCESS_INSTANCE) {
        guide_attend_ad_hoc(w, thing, now); /* it is still idle after a rejection */
        return WG_TIME_NEVER;
    }
    if (thing != NULL && thing->value_type == WG_VT_INCIDENT && j->incident == WG_KEY_NONE) {
        j->incident = j->job;
        return now + WG_MS;
    }
    return thing != NULL && thing->value_type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION ? now + AGAIN
                                                                                    : WG_TIME_NEVER;
}

bool workload_guide_has_job(const struct sim_workload *w, wg_partition_id partition) {
    return w->guide != NULL && !TAILQ_EMPTY(&w->guide->partitions[partition].ready);
}

struct wg_bytes workload_guide_job_type(struct sim_workload *w, wg_partition_id partition) {
    struct things *ready = &w->guide->partitions[partition].ready;
    struct thing *job = TAILQ_FIRST(ready);
    TAILQ_REMOVE(ready, job, in_ready); /* one that is too large to activate holds up no other */
    TAILQ_INSERT_TAIL(ready, job, in_ready);
    return job->variables->name;
}

/* --- what ------------------------------------------------------------------------------------- */

struct wg_bytes workload_guide_answer(struct sim_workload *w, wg_key key,
                                      struct wg_bytes otherwise) {
    const struct thing *thing = w->guide == NULL ? NULL : guide_find(w->guide, key);
    return thing == NULL || thing->root == 0 ||
                   !wg_model_is_general(&w->guide->models[thing->process])
               ? otherwise
               : guide_variables(w, thing, GUESS_RESPONSE);
}

void workload_guide_complete(struct sim_workload *w, wg_key key, struct wg_value_job *command) {
    const struct thing *job = guide_find(w->guide, key);
    if (job == NULL || job->value_type != WG_VT_JOB) {
        return;
    }
    if (wg_is_task_listener_event(job->listener)) {
        guide_task_listener_result(w, job, command);
    } else if (job->listener == WG_AT_START || job->listener == WG_AT_BEFORE_ALL) {
        command->variables = guide_variables(w, job, GUESS_START_LISTENER);
    } else if (job->listener != WG_AT_NOTHING) {
        command->variables = guide_variables(w, job, GUESS_END_LISTENER);
    } else if (wg_model_at(&w->guide->models[job->process], job->element).kind == WG_MODEL_AD_HOC) {
        guide_ad_hoc_result(w, job, command);
    } else {
        command->variables = workload_guide_answer(w, key, command->variables);
    }
}

struct command {
    uint8_t value_type, intent;
    wg_key key;
    union wg_any_typed_value value;
};

static void begin(struct command *command, uint8_t value_type, uint8_t intent) {
    command->value_type = value_type;
    command->intent = intent;
    command->key = WG_KEY_NONE;
    if (wg_value_init(value_type, &command->value) != WG_OK) {
        abort();
    }
}

static void make_event(const struct sim_workload *w, const struct thing *thing, bool signal,
                       struct wg_bytes variables, struct command *ret_command) {
    if (signal) {
        begin(ret_command, WG_VT_SIGNAL, WG_SIGNAL_BROADCAST);
        ret_command->value.signal.signal_name = thing->variables->name;
        ret_command->value.signal.variables = variables;
        ret_command->value.signal.tenant_id = workload_tenant(&w->processes[thing->process]);
        return;
    }
    begin(ret_command, WG_VT_MESSAGE, WG_MESSAGE_PUBLISH);
    ret_command->value.message.name = thing->variables->name;
    ret_command->value.message.correlation_key = thing->variables->value;
    ret_command->value.message.variables = variables;
    ret_command->value.message.tenant_id = workload_tenant(&w->processes[thing->process]);
    ret_command->value.message.time_to_live =
        w->processes[thing->process].options->messages.ttl / WG_MS;
}

static bool send_command(struct sim_workload *w, enum request_purpose purpose,
                         wg_partition_id partition, uint32_t slot, const struct command *command,
                         wg_time now) {
    if (command->value_type == WG_VT_MESSAGE) {
        partition = workload_partition_of(w, command->value.message.correlation_key);
    }
    return workload_send(w, now, purpose, partition, slot, command->value_type, command->intent,
                         command->key, workload_encoded(w, command->value_type, &command->value));
}

bool workload_guide_send(struct sim_workload *w, uint32_t slot, wg_time now) {
    const struct job_slot *j = &w->jobs[slot];
    const struct thing *thing = guide_find(w->guide, j->job);
    struct command command;
    if (thing->value_type == WG_VT_PROCESS_INSTANCE) {
        return guide_send_activation(w, slot, now);
    }
    if (thing->value_type == WG_VT_TIMER) {
        begin(&command, WG_VT_RESOURCE_DELETION, WG_RESOURCE_DELETE);
        command.value.resource_deletion.resource_key = thing->definition;
    } else if (thing->value_type == WG_VT_INCIDENT && j->incident != WG_KEY_NONE) {
        begin(&command, WG_VT_INCIDENT, WG_INCIDENT_RESOLVE);
        command.key = thing->key;
    } else if (thing->value_type == WG_VT_INCIDENT) {
        begin(&command, WG_VT_VARIABLE_DOCUMENT, WG_VARIABLE_DOCUMENT_UPDATE);
        command.value.variable_document.scope_key = thing->holder;
        command.value.variable_document.update_semantics =
            wg_bytes_str(workload_is_erratic(w) && thing->key % 2 == 0 ? "LOCAL" : "PROPAGATE");
        command.value.variable_document.variables = guide_variables(w, thing, GUESS_ACTIVATION);
    } else {
        make_event(w, thing, thing->value_type == WG_VT_SIGNAL_SUBSCRIPTION,
                   guide_variables(w, thing, GUESS_RESPONSE), &command);
    }
    return send_command(w, PURPOSE_GUIDED, j->partition, slot, &command, now);
}

/* --- new instances ---------------------------------------------------------------------------- */

uint32_t workload_guide_start(struct sim_workload *w, uint32_t process,
                              struct wg_bytes *ret_variables) {
    const struct wg_model *model = &w->guide->models[process];
    struct thing start = {.process = process};
    for (uint32_t i = 1, seen = 0; i < model->count; i++) {
        struct wg_model_element e = wg_model_at(model, i);
        if (e.kind == WG_MODEL_START && e.scope == 0 && e.event != WG_ON_TIMER) {
            start.element =
                sim_choose(&w->guide->stream, SITE_START, seen + 1) == seen ? i : start.element;
            seen++;
        }
    }
    if (start.element != 0) {
        start.answer = guide_draw_answer(w, process, start.element);
        bool has_none = start.answer == NULL || guide_is_scripted(w, process);
        start.answer = has_none ? guide_draw_answer(w, process, 0) : start.answer;
        *ret_variables = guide_variables(w, &start, GUESS_ACTIVATION);
    }
    return start.element;
}

bool workload_guide_send_start(struct sim_workload *w, wg_partition_id partition, uint32_t process,
                               uint32_t start, struct wg_bytes variables, uint32_t order,
                               wg_time now) {
    struct guide *g = w->guide;
    const struct wg_feel_scope nothing = {.now_ms = g->log_ms};
    struct wg_feel_result name;
    struct wg_feel feel;
    struct command command;
    char key[32];
    uint32_t share = w->processes[process].options->messages.share_per_million;
    bool is_shared = share > USUAL_SHARE && sim_chance(&g->stream, SITE_SHARED, share);
    snprintf(key, sizeof key, "start-%" PRIu64, is_shared ? 0 : ++g->serial);
    wg_feel_open(&feel, NULL, g->feel_memory, GUIDE_FEEL_MEMORY);
    bool sent = wg_feel_attribute(&feel, wg_model_text(&g->models[process], start), WG_FEEL_TEXT,
                                  &nothing, &name);
    if (sent) {
        struct variable names = {NULL, name.text, wg_bytes_str(key), NULL};
        make_event(w, &(struct thing){.process = process, .variables = &names},
                   wg_model_at(&g->models[process], start).event == WG_ON_SIGNAL, variables,
                   &command);
        /* An added partition does not inherit the subscriptions of start events. */
        partition = (partition - 1) % (w->cluster->partitions - w->cluster->spare_partitions) + 1;
        sent = send_command(w, PURPOSE_CREATE, partition, order, &command, now);
    }
    wg_feel_close(&feel);
    return sent;
}
