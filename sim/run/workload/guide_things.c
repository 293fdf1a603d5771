/* What is open in instances of general processes, and in those that they call, by the committed
 * log. */
#include "sim/base/memory.h"
#include "sim/base/safe_text.h"
#include "sim/base/text.h"
#include "sim/run/workload/guide.h"
#include "waggle/codec/msgpack.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* An instance that takes more flows in one scope runs in circles, perhaps as fast as it can.
 * In a large process, it may also take each flow several times. */
#define FLOWS_MOST 1000u
#define FLOWS_PER_ELEMENT 4u
#define CAUSE_ID_BYTES 80u
#define SHARED_FROM 256u /* bytes of a value */

struct thing *guide_find(const struct guide *g, wg_key key) {
    uint64_t address;
    return judge_map_get(&g->by_key, (uint64_t)key, &address) ? (struct thing *)(uintptr_t)address
                                                              : NULL;
}

static struct thing *add(struct guide *g, wg_key key, uint8_t value_type) {
    struct thing *thing = guide_find(g, key);
    if (thing == NULL) {
        thing = sim_must_zeros(sizeof *thing);
        thing->key = key;
        thing->value_type = value_type;
        judge_map_put(&g->by_key, (uint64_t)key, (uintptr_t)thing);
        TAILQ_INSERT_TAIL(&g->all, thing, in_order);
    }
    return thing;
}

static void set_ready(struct guide *g, struct thing *job, bool ready) {
    if (job == NULL || job->ready == ready || (job->answer != NULL && job->answer->never) ||
        guide_still_waits(job)) {
        return;
    }
    struct things *queue = &g->partitions[wg_key_partition(job->key)].ready;
    if (ready) {
        TAILQ_INSERT_TAIL(queue, job, in_ready);
    } else {
        TAILQ_REMOVE(queue, job, in_ready);
    }
    job->ready = ready;
}

static void free_variable(struct guide *g, struct variable *variable) {
    if (variable->shared != NULL && --variable->shared->refs == 0) {
        g->last_shared = g->last_shared == variable->shared ? NULL : g->last_shared;
        free(variable->shared);
    }
    free(variable);
}

static void drop(struct guide *g, wg_key key) {
    struct thing *thing = guide_find(g, key);
    if (thing == NULL) {
        return;
    }
    set_ready(g, thing, false);
    judge_map_remove(&g->by_key, (uint64_t)key);
    TAILQ_REMOVE(&g->all, thing, in_order);
    for (struct variable *next; thing->variables != NULL; thing->variables = next) {
        next = thing->variables->next;
        free_variable(g, thing->variables);
    }
    free(thing->cause);
    free(thing->changes);
    free(thing);
}

void guide_forget(struct guide *g, wg_partition_id partition) {
    for (struct thing *thing = TAILQ_FIRST(&g->all), *next; thing != NULL; thing = next) {
        next = TAILQ_NEXT(thing, in_order);
        if (wg_key_partition(thing->key) == partition) {
            drop(g, thing->key);
        }
    }
    g->partitions[partition].newest_job = 0;
    g->partitions[partition].completed = g->partitions[partition].terminated = 0;
}

static struct shared_value *share(struct guide *g, struct wg_bytes value) {
    struct shared_value *shared = g->last_shared;
    if (shared == NULL || !wg_bytes_equal(wg_bytes_of(shared->bytes, shared->len), value)) {
        shared = g->last_shared = sim_must_alloc(sizeof *shared + value.len);
        *shared = (struct shared_value){.len = value.len};
        memcpy(shared->bytes, value.ptr, value.len);
    }
    shared->refs++;
    return shared;
}

/* The last byte tells most names of one length apart without a call. */
static bool is_named(const struct variable *variable, struct wg_bytes name) {
    return variable->name.len == name.len &&
           (name.len == 0 || (variable->name.ptr[name.len - 1] == name.ptr[name.len - 1] &&
                              wg_bytes_equal(variable->name, name)));
}

static void set_variable(struct guide *g, struct thing *thing, struct wg_bytes name,
                         struct wg_bytes value) {
    struct variable **at = &thing->variables;
    while (*at != NULL && !is_named(*at, name)) {
        at = &(*at)->next;
    }
    struct shared_value *shared = value.len >= SHARED_FROM ? share(g, value) : NULL;
    uint32_t own_len = shared == NULL ? value.len : 0;
    struct variable *new = sim_must_zeros(sizeof *new + name.len + own_len);
    struct wg_writer out = wg_writer_on(new + 1, (size_t)name.len + own_len);
    *new = (struct variable){
        .name = {out.at, name.len},
        .value = {shared == NULL ? out.at + name.len : shared->bytes, value.len},
        .shared = shared};
    wg_write_bytes(&out, name.ptr, name.len);
    wg_write_bytes(&out, value.ptr, own_len);
    if (*at != NULL) {
        new->next = (*at)->next;
        free_variable(g, *at);
    }
    *at = new;
}

bool guide_variable(void *owner, struct wg_bytes name, struct wg_bytes *ret_value) {
    const struct guide_view *view = owner;
    for (const struct thing *scope = guide_find(view->guide, view->scope); scope != NULL;
         scope = guide_find(view->guide, scope->holder)) {
        for (const struct variable *each = scope->variables; each != NULL; each = each->next) {
            if (is_named(each, name)) {
                *ret_value = each->value;
                return true;
            }
        }
    }
    return false;
}

/* --- records ---------------------------------------------------------------------------------- */

struct heard {
    struct sim_workload *w;
    struct guide *g;
    wg_key key;
    uint8_t value_type, intent;
    union wg_any_typed_value value;
    wg_time now;
};

uint32_t guide_process_named(const struct sim_workload *w, struct wg_bytes id) {
    uint32_t i = 0;
    while (i + 1 < w->process_count && !wg_bytes_equal(wg_bytes_str(w->processes[i].id), id)) {
        i++;
    }
    return i;
}

static void element_begins(const struct heard *h) {
    const struct wg_value_process_instance *value = &h->value.process_instance;
    uint32_t process = guide_process_named(h->w, value->bpmn_process_id);
    const struct wg_model *model = &h->g->models[process];
    const struct thing *caller = guide_find(h->g, value->parent_element_instance_key);
    if (model->count == 0 || (caller == NULL && !wg_model_is_general(model))) {
        drop(h->g, h->key); /* it has clients of its own */
        return;
    }
    struct thing *thing = add(h->g, h->key, h->value_type);
    thing->holder = value->flow_scope_key;
    thing->caller = value->parent_element_instance_key;
    thing->root = caller != NULL ? caller->root : value->process_instance_key;
    thing->process = process;
    thing->element = wg_model_find_instance(model, value) % model->count;
    struct thing *scope = h->g->any_has_ad_hoc ? guide_find(h->g, thing->holder) : NULL;
    if (scope != NULL) {
        scope->children++;
    }
    if (thing->key == thing->root) {
        h->g->roots++;
        guide_choose_changes(h->w, thing, h->now);
    }
    guide_attend(h->w, thing, h->now);
}

/* After its ACTIVATING. */
static void follow_ad_hoc(struct sim_workload *w, const struct wg_record *event, wg_time now) {
    struct thing *thing = guide_find(w->guide, event->key);
    if (thing == NULL || thing->root == 0) {
        return;
    }
    struct thing *scope = guide_find(w->guide, thing->holder);
    thing->is_active_ad_hoc =
        event->intent == WG_PI_ELEMENT_ACTIVATED &&
        wg_model_at(&w->guide->models[thing->process], thing->element).kind == WG_MODEL_AD_HOC;
    guide_attend_ad_hoc(w, thing, now);
    if (scope != NULL && scope->is_active_ad_hoc && event->intent == WG_PI_ELEMENT_ACTIVATED) {
        guide_plan_interruption(w, scope, now);
    }
    if (scope != NULL &&
        (event->intent == WG_PI_ELEMENT_COMPLETED || event->intent == WG_PI_ELEMENT_TERMINATED)) {
        scope->children--;
        guide_attend_ad_hoc(w, scope, now);
    }
}

static void hear_element(const struct heard *h) {
    h->g->moved = h->w->last_work = h->now;
    if (h->intent == WG_PI_ELEMENT_ACTIVATING) {
        element_begins(h);
        return;
    }
    struct thing *scope = guide_find(h->g, h->value.process_instance.flow_scope_key);
    if (scope == NULL) {
        return;
    }
    const struct wg_model *model = &h->g->models[scope->process];
    uint32_t most = model->is_large ? FLOWS_MOST + FLOWS_PER_ELEMENT * model->count : FLOWS_MOST;
    if (++scope->flows > most && guide_cancel(h->w, scope->root, h->now + 1) &&
        h->g->looping++ == 0) {
        struct wg_bytes process = h->value.process_instance.bpmn_process_id;
        uint32_t flow = wg_model_find_instance(model, &h->value.process_instance) % model->count;
        struct wg_bytes name = wg_model_id(model, wg_model_at(model, flow).target);
        snprintf(h->g->loop, sizeof h->g->loop,
                 "an instance of %.*s did not end, and Waggle cancelled it after %u,%03u flows, in "
                 "the loop through %.*s",
                 (int)process.len, (const char *)process.ptr, most / 1000, most % 1000,
                 (int)name.len, (const char *)name.ptr);
    }
}

const char *sim_workload_endless_loop(const struct sim_workload *w) {
    return w->guide != NULL && w->guide->looping > 0 ? w->guide->loop : NULL;
}

/* Those of a process instance come before it does. */
static void hear_variable(const struct heard *h) {
    const struct wg_value_variable *value = &h->value.variable;
    struct thing *scope = value->scope_key == value->process_instance_key
                              ? add(h->g, value->scope_key, WG_VT_PROCESS_INSTANCE)
                              : guide_find(h->g, value->scope_key);
    if (scope != NULL && value->value.len < GUIDE_DOCUMENT_MAX / 2) {
        set_variable(h->g, scope, value->name, value->value);
    }
}

/* NULL: its element instance is not followed. The job of a stand-in answers for the call. */
static struct thing *opens(const struct heard *h, wg_key holder_key, struct wg_bytes element_id) {
    const struct thing *holder = guide_find(h->g, holder_key);
    if (holder == NULL || holder->root == 0) {
        return NULL;
    }
    const struct wg_model *model = &h->g->models[holder->process];
    const struct thing *call = guide_find(h->g, holder->caller);
    bool stands_in = call != NULL && h->w->processes[holder->process].source->stand_in;
    holder = stands_in ? call : holder;
    struct thing *thing = add(h->g, h->key, h->value_type);
    thing->holder = holder->key;
    thing->root = holder->root;
    thing->process = holder->process;
    thing->element =
        element_id.len == 0 ? holder->element : wg_model_find(model, element_id) % model->count;
    if (h->value_type == WG_VT_JOB) {
        thing->listener = (uint8_t)wg_listener_event_named(h->value.job.job_listener_event_type);
        guide_find(h->g, thing->holder)->jobs++;
    }
    if (thing->listener != WG_AT_NOTHING) {
        thing->answer = guide_draw_listener_response(h->w, thing->process, h->value.job.type);
    } else if (h->value_type == WG_VT_JOB || h->value_type == WG_VT_USER_TASK) {
        thing->answer = guide_draw_task_response(h->w, thing);
    } else if (h->value_type != WG_VT_INCIDENT) {
        thing->answer = guide_draw_answer(h->w, thing->process, thing->element);
    }
    guide_attend(h->w, thing, h->now);
    guide_plan_changes(h->w, holder, h->now);
    return thing;
}

static const struct wg_bytes own = {NULL, 0};

static void name_it(struct guide *g, struct thing *thing, struct wg_bytes name,
                    struct wg_bytes key) {
    if (thing != NULL) {
        set_variable(g, thing, name, key);
    }
}

static void offer(const struct heard *h, wg_key job) {
    set_ready(h->g, guide_find(h->g, job), true);
    workload_job_offered(h->w, wg_key_partition(job), h->now);
}

static void job_ends(const struct heard *h) {
    const struct thing *job = guide_find(h->g, h->key);
    struct thing *holder = job == NULL ? NULL : guide_find(h->g, job->holder);
    drop(h->g, h->key);
    if (holder != NULL) {
        holder->jobs--;
        guide_attend_ad_hoc(h->w, holder, h->now);
    }
}

static void hear_job(const struct heard *h) {
    const struct wg_value_job *job = &h->value.job;
    if (h->intent == WG_JOB_CREATED) {
        h->g->partitions[wg_key_partition(h->key)].newest_job = h->key;
        name_it(h->g, opens(h, job->element_instance_key, own), job->type, own);
    }
    if (h->intent == WG_JOB_CREATED || h->intent == WG_JOB_TIMED_OUT ||
        h->intent == WG_JOB_RECURRED_AFTER_BACKOFF ||
        (h->intent == WG_JOB_FAILED && job->retries > 0 && job->retry_backoff <= 0)) {
        offer(h, h->key);
    } else if (h->intent == WG_JOB_FAILED ||
               wg_bytes_equal(job->element_id, wg_bytes_str("NO_CATCH_EVENT_FOUND"))) {
        set_ready(h->g, guide_find(h->g, h->key), false);
    } else if (h->intent != WG_JOB_RETRIES_UPDATED) {
        job_ends(h);
    }
}

static void hear_job_batch(const struct heard *h) {
    struct wg_reader in = wg_reader_on(h->value.job_batch.job_keys);
    for (struct wg_mp_token token; wg_mp_read(&in, &token);) {
        set_ready(h->g, token.kind == WG_MP_INT ? guide_find(h->g, token.number) : NULL, false);
    }
}

/* Each kind of job has an error type of its own for that. */
static bool lacks_retries(struct wg_bytes error_type) {
    struct wg_bytes ending = wg_bytes_str("_NO_RETRIES");
    return error_type.len > ending.len &&
           memcmp(error_type.ptr + error_type.len - ending.len, ending.ptr, ending.len) == 0;
}

static void set_cause(struct thing *thing, const struct wg_value_incident *value) {
    struct text cause = {0};
    const char *id = (const char *)value->element_id.ptr;
    if (thing == NULL) {
        return;
    }
    text_put(&cause, (text_view){(const char *)value->error_type.ptr, value->error_type.len});
    text_add(&cause, ".");
    text_put(&cause, (text_view){id, wg_utf8_cut(id, value->element_id.len, CAUSE_ID_BYTES)});
    free(thing->cause);
    thing->cause = text_terminate(&cause);
}

static void hear_incident(const struct heard *h) {
    const struct wg_value_incident *value = &h->value.incident;
    struct thing *job = guide_find(h->g, value->job_key);
    if (job != NULL && h->intent == WG_INCIDENT_CREATED) {
        job->incidents++;
        job->incident = h->key;
        set_cause(job, value);
        guide_plan_changes(h->w, guide_find(h->g, job->holder), h->now);
        if (h->w->mistaken && lacks_retries(value->error_type)) {
            workload_resolve_early(h->w, h->key, h->now);
        }
    } else if (job != NULL) {
        job->incident = 0;
        offer(h, job->key);
    } else if (h->intent == WG_INCIDENT_CREATED) {
        set_cause(opens(h, value->element_instance_key, own), value);
    } else {
        drop(h->g, h->key);
    }
}

static void hear_timer(const struct heard *h) {
    const struct wg_value_timer *value = &h->value.timer;
    const struct thing *definition = guide_find(h->g, value->process_definition_key);
    bool starts = value->element_instance_key < 0 && definition != NULL;
    if (h->intent != WG_TIMER_CREATED) {
        if (starts && h->intent == WG_TIMER_TRIGGERED) {
            h->g->timer_starts[definition->process]++;
        }
        drop(h->g, h->key);
        return;
    }
    struct thing *timer = starts ? add(h->g, h->key, h->value_type)
                                 : opens(h, value->element_instance_key, value->target_element_id);
    if (timer != NULL) {
        h->g->has_start_timers |= starts;
        timer->due_ms = value->due_date;
        timer->since = h->now;
        timer->definition = starts ? definition->key : 0;
        timer->process = starts ? definition->process : timer->process;
    }
}

static void hear_subscription(const struct heard *h) {
    const struct wg_value_process_message_subscription *value =
        &h->value.process_message_subscription;
    if (h->intent == WG_PROCESS_SUBSCRIPTION_CREATING) {
        name_it(h->g, opens(h, value->element_instance_key, value->element_id), value->message_name,
                value->correlation_key);
    } else if (h->intent != WG_PROCESS_SUBSCRIPTION_CREATED) {
        drop(h->g, h->key); /* one that does not interrupt has had its message too */
    }
}

static void hear_signal_subscription(const struct heard *h) {
    const struct wg_value_signal_subscription *value = &h->value.signal_subscription;
    if (h->intent == WG_SIGNAL_SUBSCRIPTION_CREATED) {
        name_it(h->g, opens(h, value->catch_event_instance_key, value->catch_event_id),
                value->signal_name, own);
    } else {
        drop(h->g, h->key);
    }
}

static void hear_user_task(const struct heard *h) {
    struct thing *task = guide_find(h->g, h->key);
    switch (h->intent) {
    case WG_USER_TASK_CREATED:
        opens(h, h->value.user_task.element_instance_key, own);
        break;
    case WG_USER_TASK_ASSIGNED:
    case WG_USER_TASK_UPDATED:
    case WG_USER_TASK_ASSIGNMENT_DENIED:
    case WG_USER_TASK_UPDATE_DENIED:
    case WG_USER_TASK_COMPLETION_DENIED:
        if (task != NULL) {
            guide_attend(h->w, task, h->now);
        }
        break;
    case WG_USER_TASK_COMPLETED: /* after listeners, the response did not say so */
        h->w->counters.user_tasks_completed +=
            task != NULL && guide_has_listener(h->g, task, WG_AT_COMPLETING);
        drop(h->g, h->key);
        break;
    case WG_USER_TASK_CANCELING:
        drop(h->g, h->key);
        break;
    default:
        break;
    }
}

static void hear_process(const struct heard *h) {
    add(h->g, h->key, h->value_type)->process =
        guide_process_named(h->w, h->value.process.bpmn_process_id);
}

static void hear_error(const struct heard *h) {
    const struct thing *instance = guide_find(h->g, h->value.error.process_instance_key);
    struct thing *root = instance == NULL ? NULL : guide_find(h->g, instance->root);
    if (root != NULL) {
        root->banned = true;
    }
}

static void (*const hearers[UINT8_MAX + 1])(const struct heard *h) = {
    [WG_VT_PROCESS_INSTANCE] = hear_element,
    [WG_VT_VARIABLE] = hear_variable,
    [WG_VT_JOB] = hear_job,
    [WG_VT_JOB_BATCH] = hear_job_batch,
    [WG_VT_INCIDENT] = hear_incident,
    [WG_VT_TIMER] = hear_timer,
    [WG_VT_PROCESS_MESSAGE_SUBSCRIPTION] = hear_subscription,
    [WG_VT_SIGNAL_SUBSCRIPTION] = hear_signal_subscription,
    [WG_VT_USER_TASK] = hear_user_task,
    [WG_VT_PROCESS] = hear_process,
    [WG_VT_ERROR] = hear_error,
};

static void element_ends(struct guide *g, wg_partition_id partition,
                         const struct wg_record *event, wg_time now) {
    const struct thing *thing = guide_find(g, event->key);
    g->ended_elements += thing != NULL;
    if (thing != NULL && thing->key == thing->root) {
        g->root_ended = now;
        g->partitions[partition].completed += event->intent == WG_PI_ELEMENT_COMPLETED;
        g->partitions[partition].terminated += event->intent == WG_PI_ELEMENT_TERMINATED;
    }
    drop(g, event->key);
}

static bool starts_general_process(const struct sim_workload *w) {
    for (uint32_t i = 0; i < w->generator_count; i++) {
        for (uint32_t p = 0; p < w->process_count; p++) {
            if (w->processes[p].number == w->generators[i].options->process &&
                workload_is_general(&w->processes[p])) {
                return true;
            }
        }
    }
    return false;
}

bool sim_workload_instances(const struct sim_workload *w, struct sim_instance_counts *ret_counts) {
    const struct thing *each;
    *ret_counts = (struct sim_instance_counts){0};
    if (w->guide == NULL) {
        return false;
    }
    for (wg_partition_id p = 1; p <= w->cluster->partitions; p++) {
        ret_counts->completed += w->guide->partitions[p].completed;
        ret_counts->terminated += w->guide->partitions[p].terminated;
    }
    ret_counts->looping = w->guide->looping;
    ret_counts->waiting = w->guide->waiting;
    TAILQ_FOREACH(each, &w->guide->all, in_order) {
        ret_counts->open += each->key == each->root;
        ret_counts->open_incidents += each->value_type == WG_VT_INCIDENT || each->incident != 0;
    }
    /* A call activity or a start event can also start a general process. */
    uint64_t seen = ret_counts->completed + ret_counts->terminated + ret_counts->open +
                    ret_counts->open_incidents;
    return seen > 0 || starts_general_process(w);
}

uint64_t sim_workload_open_percent(const struct sim_workload *w) {
    const struct guide *g = w != NULL ? w->guide : NULL;
    uint64_t ended = 0;
    for (wg_partition_id p = 1; g != NULL && p <= w->cluster->partitions; p++) {
        ended += g->partitions[p].completed + g->partitions[p].terminated;
    }
    return g != NULL && g->roots > ended ? 100 * (g->roots - ended) / g->roots : 0;
}

void sim_workload_open_incidents(const struct sim_workload *w,
                                 void (*visit)(void *ctx, const char *cause), void *ctx) {
    const struct thing *each;
    TAILQ_FOREACH(each, &w->guide->all, in_order) {
        if (each->value_type == WG_VT_INCIDENT || each->incident != 0) {
            visit(ctx, each->cause);
        }
    }
}

void sim_workload_committed(struct sim_workload *w, wg_partition_id partition,
                            const struct wg_record *event, wg_time now) {
    struct guide *g = w->guide;
    struct heard h;
    if (g == NULL) {
        return;
    }
    if (event->position <= g->partitions[partition].position) {
        guide_forget(g, partition); /* a restored log is told from its beginning */
    }
    g->partitions[partition].position = event->position;
    g->log_ms = event->timestamp_ms;
    if (g->any_is_scripted) {
        guide_follow_script(w, partition, event, now);
    }
    if (g->has_changes && guide_hear_change(w, partition, event)) {
        return;
    }
    if (event->value_type == WG_VT_PROCESS_INSTANCE && event->intent > WG_PI_ELEMENT_ACTIVATING) {
        if (g->any_has_ad_hoc) {
            follow_ad_hoc(w, event, now);
        }
        if (event->intent == WG_PI_ELEMENT_COMPLETED || event->intent == WG_PI_ELEMENT_TERMINATED) {
            element_ends(g, partition, event, now);
        }
    } else if (hearers[event->value_type] != NULL && wg_key_partition(event->key) == partition) {
        h = (struct heard){w, g, event->key, event->value_type, event->intent, .now = now};
        if (wg_value_decode(event->value_type, event->value, &h.value) == WG_OK) {
            hearers[event->value_type](&h);
        }
    }
}
