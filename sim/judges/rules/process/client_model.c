/* Judge client-model, in detail: a sequential model of process instances, fed by what clients were
 * told and by what was committed. A reply with a record answers a command that is committed, and
 * the committed outcome of that command (or of a copy of it, if the network doubled the request) is
 * the same kind of record, or a rejection of the same type; each process instance is created once
 * and completed or terminated at most once, when none of its jobs, user tasks and timers is open
 * (and, in the one-task process, its job is completed); each job is completed once and each timer
 * triggered once; whenever no follow-up command waits, every open instance has an open job, user
 * task or timer, or, in the one-task process, a job that is not completed; and there are as many
 * created instances as answered creations in the log.
 *
 * What a cancelled instance had open is cancelled before it is terminated. A banned instance (E
 * ERROR CREATED with its key) is stuck by intention: it need not wait for anything.
 *
 * Scope: requests and replies of all runs; instances when there is a workload. Processes of
 * scenarios are made of steps that always lead on, so an instance waits for a
 * job or a timer or is completed. A request without an answer, or with an error code, is maybe.
 * Keys and values are compared if command, outcome and reply are of one term. A reply leaves before
 * its follow-ups are committed, and an earlier or later leader may execute the command with other
 * keys. An answered command without an outcome at the end is a violation only if a later command
 * has one: else it was still to come.
 * Sound: a command is committed before it is processed, and what it does depends on the committed
 * log before it, so every leader that executes it decides alike. Commands are executed in order, so
 * none is left out when a later one has its outcome.
 * Evidence: facts REQUEST, REPLY (b=client is the stream id of the record), REQUEST_TIMEOUT;
 * committed records (request id, source, key, processInstanceKey of the value).
 * Memory: about 80 bytes per request under way and 40 per open instance and job. */
#include "sim/judges/rules/process/client_model.h"

#include "sim/judges/gauges.h"
#include "sim/judges/models/jobs.h"
#include "sim/judges/rule.h"
#include "sim/judges/rules/process/creations.h"
#include "waggle/intents.h"

#define COPIES 4u

struct content {
    wg_key key;
    uint32_t value_hash;
};

struct tracked { /* one request */
    uint64_t key;
    wg_position commands[COPIES]; /* its committed commands, 0 = none */
    uint32_t outcomes[COPIES];    /* rejection type<<24|record type<<16|value type<<8|intent, + 1;
                                   * 0 = none yet */
    uint32_t reply;               /* same; 0 = none yet */
    struct content told, written; /* of the reply, and of the first copy's outcome */
    wg_term term;                 /* of the first copy */
    bool has_other_sender;        /* a reply came from the leader of another term */
    bool is_same_term;            /* the outcome is of that term too */
    uint8_t value_type;
    bool used;
    uint32_t next_free;
};

/* What is kept of an open instance: whether a job of it was completed, and how many of its jobs and
 * timers are open. */
#define INSTANCE_JOB_DONE 1u
#define ONE_OPEN 2u

struct client_model {
    struct judge_deque tracked; /* struct tracked */
    uint32_t free;              /* list of unused ones, number + 1; 0 = none */
    struct judge_map by_request, by_command;
    struct judge_map instances; /* open ones -> INSTANCE_JOB_DONE + ONE_OPEN * jobs and timers */
    struct judge_map jobs;      /* open ones, timers too -> instance */
    struct judge_map banned;    /* instances */
    struct judge_map available; /* jobs that wait for a worker -> since when */
    struct judge_creations requested; /* if clients retry */
    wg_time polled_at;          /* when a worker's poll was last committed */
    uint64_t creations, created, jobs_completed;
    struct sim_instance_tally tally;
    uint64_t stuck;             /* open instances that wait for nothing */
    wg_position last_followed; /* highest command with a committed outcome */
    wg_position last_follow_up; /* highest command that the engine left for a later batch */
    wg_term term;               /* of the last entry */
    wg_position half_way;       /* its first record, if that is not the outcome of a command */
    wg_time next_check;         /* of the open instances */
    bool has_reported_stuck;
    judge_instance_fn *watch;
    void *watch_ctx;
};

static void release(void *state) {
    struct client_model *model = state;
    judge_deque_free(&model->tracked);
    judge_map_free(&model->by_request);
    judge_map_free(&model->by_command);
    judge_map_free(&model->instances);
    judge_map_free(&model->jobs);
    judge_map_free(&model->banned);
    judge_creations_free(&model->requested);
    judge_map_free(&model->available);
}

static void inherit(void *state, void *earlier) {
    struct client_model *model = state;
    const struct client_model *old = earlier;
    model->watch = old->watch;
    model->watch_ctx = old->watch_ctx;
}

static struct client_model *model_of(const struct sim_judges *b, wg_partition_id p) {
    struct client_model *model = judge_state(b, RULE_CLIENT_MODEL, p - 1);
    model->tracked.elem = sizeof(struct tracked);
    return model;
}

/* --- requests -------------------------------------------------------------------------------- */

static uint64_t request_key(uint64_t client, uint64_t id) {
    return id ^ ((client & 0xFFFFFFFF) * UINT64_C(0x9E3779B97F4A7C15));
}

static struct tracked *find(const struct client_model *model, const struct judge_map *map,
                            uint64_t key) {
    uint64_t at;
    return judge_map_get(map, key, &at) ? judge_deque_at(&model->tracked, (uint32_t)at) : NULL;
}

static uint32_t number_of(const struct client_model *model, const struct tracked *tracked) {
    const struct tracked *first = judge_deque_at(&model->tracked, 0);
    return (uint32_t)(tracked - first);
}

static void forget(struct client_model *model, struct tracked *tracked) {
    judge_map_remove(&model->by_request, tracked->key);
    for (uint32_t i = 0; i < COPIES && tracked->commands[i] != 0; i++) {
        judge_map_remove(&model->by_command, (uint64_t)tracked->commands[i]);
    }
    *tracked = (struct tracked){.next_free = model->free};
    model->free = number_of(model, tracked) + 1;
}

static bool knows_partition(const struct sim_judges *b, wg_partition_id p) {
    return p >= 1 && p <= b->setup->partition_count;
}

static void on_request(struct sim_judges *b, const struct sim_fact *fact) {
    if (!knows_partition(b, fact->partition)) {
        return;
    }
    struct client_model *model = model_of(b, fact->partition);
    uint64_t key = request_key(fact->b, fact->a);
    struct tracked *tracked = find(model, &model->by_request, key);
    if (tracked != NULL) {
        forget(model, tracked); /* the id is used again: the old request is over */
    }
    uint32_t at = model->free;
    if (at != 0) {
        tracked = judge_deque_at(&model->tracked, at - 1);
        model->free = tracked->next_free;
    } else {
        tracked = judge_deque_push(&model->tracked);
    }
    *tracked = (struct tracked){.key = key, .used = true, .value_type = (uint8_t)(fact->c >> 8)};
    judge_map_put(&model->by_request, key, number_of(model, tracked));
}

/* The request is settled once one of its copies came out as the client was told. */
static bool agrees(const struct tracked *tracked) {
    for (uint32_t i = 0; i < COPIES && tracked->commands[i] != 0; i++) {
        if (tracked->outcomes[i] == tracked->reply) {
            return true;
        }
    }
    return false;
}

/* The outcome of some copy behind `passed` is still to come. */
static bool may_agree(const struct tracked *tracked, wg_position passed) {
    for (uint32_t i = 0; i < COPIES && tracked->commands[i] != 0; i++) {
        if (tracked->outcomes[i] == 0 && tracked->commands[i] > passed) {
            return true;
        }
    }
    return false;
}

static void complain(struct sim_judges *b, wg_partition_id p, const struct tracked *tracked,
                     const char *reason, const char *what) {
    char told[JUDGE_KIND_TEXT], got[JUDGE_KIND_TEXT] = "none";
    if (tracked->outcomes[0] != 0) {
        judge_kind_name(b, tracked->outcomes[0] - 1, got);
    }
    judge_violate(b, RULE_CLIENT_MODEL, sim_reason_position(reason, tracked->commands[0]),
                  SIM_BLAME_ENGINE, p, -1,
                  "a client received the response %s for command %lld, %s (first outcome: %s)",
                  judge_kind_name(b, tracked->reply - 1, told), (long long)tracked->commands[0],
                  what, got);
}

static void check_content(struct sim_judges *b, wg_partition_id p, const struct tracked *tracked) {
    if (!tracked->is_same_term || tracked->has_other_sender || tracked->commands[1] != 0) {
        judge_excuse(b, RULE_CLIENT_MODEL, "the command may have been processed twice");
    } else if (tracked->told.key != tracked->written.key) {
        complain(b, p, tracked, "response-key-differs", "but the committed record has another key");
    } else if (judge_response_has_value(tracked->value_type) &&
               tracked->told.value_hash != tracked->written.value_hash) {
        complain(b, p, tracked, "response-value-differs",
                 "but the committed record has another value");
    }
}

static void settle(struct sim_judges *b, wg_partition_id p, struct tracked *tracked) {
    if (tracked->reply == 0 || (!agrees(tracked) && may_agree(tracked, 0))) {
        return;
    }
    judge_weigh(b, RULE_CLIENT_MODEL);
    if (!agrees(tracked)) {
        complain(b, p, tracked, "outcome-differs", "but the committed outcome is different");
    } else if (tracked->told.key != 0 || tracked->told.value_hash != 0) {
        check_content(b, p, tracked);
    }
    forget(model_of(b, p), tracked);
}

void judge_client_model_response_sent(struct sim_judges *b, wg_node_id node,
                                      const struct wg_reply *reply) {
    struct client_model *model = model_of(b, reply->partition);
    struct tracked *tracked =
        find(model, &model->by_request, request_key((uint64_t)reply->stream_id, reply->request_id));
    if (tracked != NULL && reply->error == WG_ERR_NONE &&
        judge_replica(b, node, reply->partition)->processing_term != tracked->term) {
        tracked->has_other_sender = true;
    }
}

static void on_reply(struct sim_judges *b, const struct sim_fact *fact) {
    if (!knows_partition(b, fact->partition)) {
        return;
    }
    struct client_model *model = model_of(b, fact->partition);
    struct tracked *tracked = find(model, &model->by_request, request_key(fact->b, fact->a));
    if (tracked == NULL) {
        return;
    }
    if ((fact->c & SIM_REPLY_ERROR) != 0) {
        forget(model, tracked);
        return;
    }
    tracked->reply = ((uint32_t)fact->more << 24 | (uint32_t)(fact->c & 0xffffff)) + 1;
    tracked->told = (struct content){(wg_key)fact->d, judge_crc32c(fact->ptr, fact->len)};
    if (tracked->commands[0] == 0) {
        complain(b, fact->partition, tracked, "command-not-committed",
                 "but no command of that request is committed");
        forget(model, tracked);
        return;
    }
    settle(b, fact->partition, tracked);
}

static void on_timeout(struct sim_judges *b, const struct sim_fact *fact) {
    if (!knows_partition(b, fact->partition)) {
        return;
    }
    struct client_model *model = model_of(b, fact->partition);
    struct tracked *tracked = find(model, &model->by_request, request_key(fact->b, fact->a));
    if (tracked != NULL) {
        forget(model, tracked);
    }
}

/* --- committed records: what became of requests ---------------------------------------------- */

static void note_command(struct client_model *model, const struct judge_record *record) {
    uint64_t key = request_key((uint32_t)record->stream_id, record->request_id);
    struct tracked *tracked = find(model, &model->by_request, key);
    for (uint32_t i = 0; tracked != NULL && i < COPIES; i++) {
        if (tracked->commands[i] == 0) {
            tracked->commands[i] = record->position;
            tracked->term = i == 0 ? model->term : tracked->term;
            judge_map_put(&model->by_command, (uint64_t)record->position,
                          number_of(model, tracked));
            return;
        }
    }
}

/* What a client is told of a rejection: of one to resolve an incident always that there is none. */
static uint32_t told_rejection(const struct judge_record *record) {
    bool resolves =
        record->value_type == WG_VT_INCIDENT && record->rejection == WG_REJECT_INVALID_STATE;
    return record->record_type != WG_REJECTION ? 0
           : resolves                          ? WG_REJECT_NOT_FOUND
                                               : record->rejection;
}

/* The first event or rejection of the command's own value type among its follow-ups answers it. */
static void note_outcome(struct sim_judges *b, wg_partition_id p, struct client_model *model,
                         const struct judge_record *record) {
    struct tracked *tracked = find(model, &model->by_command, (uint64_t)record->source);
    if (tracked == NULL || record->value_type != tracked->value_type ||
        record->position == model->half_way) {
        return;
    }
    for (uint32_t i = 0; i < COPIES; i++) {
        if (tracked->commands[i] == record->source && tracked->outcomes[i] == 0) {
            tracked->outcomes[i] = (told_rejection(record) << 24 |
                                    (uint32_t)record->record_type << 16 |
                                    (uint32_t)record->value_type << 8 | record->intent) + 1;
            tracked->written = (struct content){record->key, record->value_hash};
            tracked->is_same_term = tracked->term == model->term;
            settle(b, p, tracked);
            return;
        }
    }
}

/* --- committed records: instances and jobs --------------------------------------------------- */

static void misfits(struct sim_judges *b, wg_partition_id p, const struct judge_record *record,
                    const char *reason, const char *what) {
    judge_violate(b, RULE_CLIENT_MODEL, judge_reason(reason, record), SIM_BLAME_ENGINE, p, -1,
                  "record %lld %s (key %lld)", (long long)record->position, what,
                  (long long)record->key);
}

static bool is_banned(const struct client_model *model, uint64_t instance) {
    uint64_t ignored;
    return judge_map_get(&model->banned, instance, &ignored);
}

/* It may stand still from now on, or be cancelled. */
static void bans(struct client_model *model, uint64_t instance) {
    uint64_t done = 0;
    judge_map_put(&model->banned, instance, 1);
    if (judge_map_get(&model->instances, instance, &done)) {
        model->stuck -= done < ONE_OPEN ? 1 : 0;
        judge_map_remove(&model->instances, instance);
    }
}

/* An instance whose first command fails never begins. */
static void note_failed_start(struct client_model *model, const struct judge_record *rejection) {
    model->created += rejection->value_type == WG_VT_PROCESS_INSTANCE &&
                      rejection->intent == WG_PI_ACTIVATE_ELEMENT &&
                      rejection->key == rejection->instance &&
                      (rejection->rejection == WG_REJECT_PROCESSING_ERROR ||
                       rejection->rejection == WG_REJECT_EXCEEDED_BATCH_RECORD_SIZE);
}

static void instance_event(struct sim_judges *b, wg_partition_id p, struct client_model *model,
                           const struct judge_record *record) {
    uint64_t done = 0;
    uint64_t key = (uint64_t)record->key;
    bool open = judge_map_get(&model->instances, key, &done);
    if (record->intent == WG_PI_ELEMENT_ACTIVATING) {
        if (open) {
            misfits(b, p, record, "instance-created-twice",
                    "creates a process instance that already exists");
        }
        judge_map_put(&model->instances, key, 0);
        model->created++;
        model->tally.started++;
        model->stuck++;
    } else if (record->intent == WG_PI_ELEMENT_COMPLETED) {
        model->tally.completed++;
        if (!open) {
            misfits(b, p, record, "completed-instance-not-open",
                    "completes a process instance that is not open");
        } else if (done >= ONE_OPEN) {
            misfits(b, p, record, "completed-with-open-work",
                    "completes a process instance with open jobs or timers");
        } else if (done == 0 && b->setup->only_one_task) {
            misfits(b, p, record, "completed-before-job",
                    "completes a process instance whose job is not completed");
        }
        model->stuck -= open && done < ONE_OPEN ? 1 : 0;
        judge_map_remove(&model->instances, key);
    } else if (record->intent == WG_PI_ELEMENT_TERMINATED) {
        model->tally.terminated++;
        if (!open && !is_banned(model, key)) {
            misfits(b, p, record, "terminated-instance-not-open",
                    "terminates a process instance that is not open");
        } else if (open && done >= ONE_OPEN) {
            misfits(b, p, record, "terminated-with-open-work",
                    "terminates a process instance with open jobs or timers");
        }
        model->stuck -= open && done < ONE_OPEN ? 1 : 0;
        judge_map_remove(&model->instances, key);
    }
}

/* A job or timer of the instance is there. */
static void opens(struct client_model *model, uint64_t key, uint64_t instance) {
    uint64_t done = 0;
    judge_map_put(&model->jobs, key, instance);
    if (judge_map_get(&model->instances, instance, &done)) {
        model->stuck -= done < ONE_OPEN ? 1 : 0;
        judge_map_put(&model->instances, instance, done + ONE_OPEN);
    }
}

/* It is over; false = it was not open. */
static bool closes(struct client_model *model, uint64_t key, uint64_t flags) {
    uint64_t instance = 0, done = 0;
    if (!judge_map_get(&model->jobs, key, &instance)) {
        return false;
    }
    judge_map_remove(&model->jobs, key);
    if (judge_map_get(&model->instances, instance, &done)) {
        done = (done - ONE_OPEN) | flags;
        model->stuck += done < ONE_OPEN ? 1 : 0;
        judge_map_put(&model->instances, instance, done);
    }
    return true;
}

static void job_event(struct sim_judges *b, wg_partition_id p, struct client_model *model,
                      const struct judge_record *record) {
    uint64_t key = (uint64_t)record->key;
    if (record->intent == WG_JOB_CREATED) {
        opens(model, key, (uint64_t)record->instance);
    } else if (record->intent == WG_JOB_COMPLETED) {
        if (!closes(model, key, INSTANCE_JOB_DONE)) {
            misfits(b, p, record, "completed-job-not-open", "completes a job that is not open");
        }
    } else if (record->intent == WG_JOB_CANCELED ||
               (record->intent == WG_JOB_ERROR_THROWN && record->caught)) {
        if (!closes(model, key, 0)) {
            misfits(b, p, record, "canceled-job-not-open",
                    "cancels, or throws an error for, a job that is not open");
        }
    }
}

static void user_task_event(struct sim_judges *b, wg_partition_id p, struct client_model *model,
                            const struct judge_record *record) {
    uint64_t key = (uint64_t)record->key;
    if (record->intent == WG_USER_TASK_CREATING) {
        opens(model, key, (uint64_t)record->instance);
    } else if ((record->intent == WG_USER_TASK_COMPLETED ||
                record->intent == WG_USER_TASK_CANCELED) &&
               !closes(model, key, INSTANCE_JOB_DONE)) {
        misfits(b, p, record, "user-task-not-open", "ends a user task that is not open");
    }
}

static void timer_event(struct sim_judges *b, wg_partition_id p, struct client_model *model,
                        const struct judge_record *record) {
    if (record->intent == WG_TIMER_CREATED) {
        opens(model, (uint64_t)record->key, (uint64_t)record->instance);
    } else if ((record->intent == WG_TIMER_TRIGGERED || record->intent == WG_TIMER_CANCELED) &&
               !closes(model, (uint64_t)record->key, 0)) {
        misfits(b, p, record, "timer-not-open", "triggers or cancels a timer that is not open");
    }
}

/* A wait for a message is over when one is taken that ends it, or when it is given up. */
static void message_event(struct sim_judges *b, wg_partition_id p, struct client_model *model,
                          const struct judge_record *record) {
    uint64_t key = (uint64_t)record->key;
    bool taken = record->intent == WG_PROCESS_SUBSCRIPTION_CORRELATED && record->caught;
    if (record->intent == WG_PROCESS_SUBSCRIPTION_CREATING) {
        opens(model, key, (uint64_t)record->instance);
    } else if ((taken || record->intent == WG_PROCESS_SUBSCRIPTION_DELETING) &&
               !closes(model, key, 0)) {
        misfits(b, p, record, "subscription-not-open",
                "ends a message subscription that has already ended");
    }
}

static void process_event(struct sim_judges *b, wg_partition_id p, struct client_model *model,
                          const struct judge_record *record) {
    if (record->value_type == WG_VT_PROCESS_INSTANCE && record->key == record->instance) {
        instance_event(b, p, model, record);
        if (model->watch != nullptr) {
            model->watch(model->watch_ctx, record);
        }
    } else if (record->value_type == WG_VT_JOB) {
        job_event(b, p, model, record);
    } else if (record->value_type == WG_VT_TIMER) {
        timer_event(b, p, model, record);
    } else if (record->value_type == WG_VT_USER_TASK) {
        user_task_event(b, p, model, record);
    } else if (record->value_type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION) {
        message_event(b, p, model, record);
    } else if (record->value_type == WG_VT_INCIDENT) {
        model->tally.incidents += record->intent == WG_INCIDENT_CREATED;
        model->tally.resolved += record->intent == WG_INCIDENT_RESOLVED;
    } else if (record->value_type == WG_VT_ERROR && record->intent == WG_ERROR_CREATED &&
               record->instance > 0) {
        bans(model, (uint64_t)record->instance);
    } else if (record->value_type == WG_VT_PROCESS_INSTANCE_CREATION &&
               record->intent == WG_PIC_CREATED) {
        model->creations++;
    }
}

/* A cancellation is answered at once, although the termination may wait for a later batch. */
static void note_deferred_cancel(struct sim_judges *b, wg_partition_id p,
                                 struct client_model *model, const struct judge_record *command) {
    if (command->value_type == WG_VT_PROCESS_INSTANCE &&
        command->intent == WG_PI_TERMINATE_ELEMENT) {
        struct judge_record promised = *command;
        promised.record_type = WG_EVENT;
        promised.intent = WG_PI_ELEMENT_TERMINATING;
        note_outcome(b, p, model, &promised);
    }
}

static void on_record(struct sim_judges *b, wg_partition_id p,
                             const struct judge_record *record) {
    struct client_model *model = model_of(b, p);
    if (record->value_type == WG_VT_PROCESS_INSTANCE_CREATION && b->setup->clients_retry) {
        judge_creations_note(&model->requested, record);
    }
    if (record->record_type == WG_COMMAND) {
        if (record->request_id != UINT64_MAX) {
            note_command(model, record);
        } else if (record->source > 0 && !record->skip) {
            model->last_follow_up = record->position;
            note_deferred_cancel(b, p, model, record);
        }
        return;
    }
    if (record->source > 0) {
        model->last_followed = record->source > model->last_followed ? record->source
                                                                     : model->last_followed;
        note_outcome(b, p, model, record);
    }
    if (b->setup->has_process_model && record->record_type == WG_EVENT) {
        process_event(b, p, model, record);
    } else if (record->record_type == WG_REJECTION) {
        note_failed_start(model, record);
    }
}

/* --- jobs that wait for a worker ------------------------------------------------------------- */

#define ABANDONED_AFTER (30 * WG_SECOND)

static bool makes_available(const struct judge_record *job) {
    return job->intent == WG_JOB_CREATED || job->intent == WG_JOB_TIMED_OUT ||
           job->intent == WG_JOB_RECURRED_AFTER_BACKOFF ||
           (job->intent == WG_JOB_FAILED && job->has_retries && job->deadline <= 0);
}

static void follow_jobs(const struct sim_judges *b, struct client_model *model,
                        const struct judge_entry *entry, const struct judge_record *record) {
    if (record->value_type == WG_VT_JOB_BATCH) {
        model->polled_at = b->now;
        for (uint32_t j = 0; j < record->jobs; j++) {
            judge_map_remove(&model->available, (uint64_t)entry->jobs[record->first_job + j]);
        }
    } else if (record->value_type == WG_VT_INCIDENT) { /* the job is too large to activate */
        judge_map_remove(&model->available, (uint64_t)record->job);
    } else if (record->value_type != WG_VT_JOB || record->intent == WG_JOB_RETRIES_UPDATED ||
               record->intent == WG_JOB_MIGRATED) {
        return;
    } else if (makes_available(record)) {
        judge_map_put(&model->available, (uint64_t)record->key, (uint64_t)b->now);
    } else {
        judge_map_remove(&model->available, (uint64_t)record->key);
        model->jobs_completed += record->intent == WG_JOB_COMPLETED;
    }
}

/* General processes have more ways to start and to wait, which process-flow knows. */
static void check_instances(struct sim_judges *b, wg_partition_id p, const char *when) {
    struct client_model *model = model_of(b, p);
    if ((model->stuck == 0 && model->creations == model->created) || model->has_reported_stuck ||
        b->setup->element_count > 0 || !b->setup->has_process_model) {
        return;
    }
    model->has_reported_stuck = true;
    if (model->stuck > 0) {
        judge_violate(b, RULE_CLIENT_MODEL, sim_reason("instances-stuck"), SIM_BLAME_ENGINE, p, -1,
                      "%s, %llu process instances are open without an open job or timer", when,
                      (unsigned long long)model->stuck);
    }
    if (model->creations != model->created) {
        judge_violate(b, RULE_CLIENT_MODEL, sim_reason("creations-missing"), SIM_BLAME_ENGINE, p,
                      -1,
                      "%llu create requests were confirmed, but %llu process instances were "
                      "created",
                      (unsigned long long)model->creations, (unsigned long long)model->created);
    }
}

/* The outcome of a user task's command is the end of its transition, unless listeners delay it. */
static bool begins_half_way(const struct judge_entry *entry) {
    const struct judge_record *first = entry->records;
    return entry->count > 1 && first->value_type == WG_VT_USER_TASK &&
           first->record_type == WG_EVENT && judge_task_event(first->intent).step == JUDGE_BEGINS &&
           first[1].value_type == WG_VT_USER_TASK;
}

/* Called before the entry's records are taken in. */
static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    struct client_model *model = model_of(b, p);
    model->term = entry->term;
    model->half_way = begins_half_way(entry) ? entry->records[0].position : 0;
    if (model->last_follow_up <= model->last_followed && b->now >= model->next_check) {
        model->next_check = b->now + WG_SECOND;
        check_instances(b, p, "with no command left to process");
    }
    for (uint32_t i = 0; i < entry->count; i++) {
        if (entry->records[i].record_type == WG_EVENT) {
            follow_jobs(b, model, entry, &entry->records[i]);
        }
    }
}

void sim_judges_watch_instances(struct sim_judges *b, judge_instance_fn *watch, void *ctx) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        model_of(b, p)->watch = watch;
        model_of(b, p)->watch_ctx = ctx;
    }
}

uint64_t sim_gauge_jobs_completed(const struct sim_judges *b, wg_partition_id p) {
    return model_of(b, p)->jobs_completed;
}

uint64_t sim_gauge_open_instances(const struct sim_judges *b, wg_partition_id p) {
    return model_of(b, p)->instances.count;
}

uint64_t sim_gauge_banned_instances(const struct sim_judges *b, wg_partition_id p) {
    return model_of(b, p)->banned.count;
}

struct sim_instance_tally sim_gauge_instance_tally(const struct sim_judges *b, wg_partition_id p) {
    return model_of(b, p)->tally;
}

bool sim_gauge_has_created(const struct sim_judges *b, wg_partition_id p, uint64_t request_id) {
    return judge_creations_have(&model_of(b, p)->requested, request_id);
}

uint64_t sim_judges_abandoned_jobs(const struct sim_judges *judges, wg_partition_id partition) {
    const struct client_model *model = model_of(judges, partition);
    uint64_t count = 0, job, since, instance;
    for (uint32_t at = 0; judge_map_next(&model->available, &at, &job, &since);) {
        count += (wg_time)since + ABANDONED_AFTER <= model->polled_at &&
                 judge_map_get(&model->jobs, job, &instance) && !is_banned(model, instance);
    }
    return count;
}

/* --- the end --------------------------------------------------------------------------------- */

static void finish_partition(struct sim_judges *b, wg_partition_id p) {
    struct client_model *model = model_of(b, p);
    for (uint32_t i = 0; i < model->tracked.count; i++) {
        const struct tracked *tracked = judge_deque_at(&model->tracked, i);
        if (tracked->used && tracked->reply != 0 && !may_agree(tracked, model->last_followed)) {
            complain(b, p, tracked, "outcome-missing",
                     "but that command has no committed outcome although later commands do");
        }
    }
    if (model->last_follow_up <= model->last_followed) {
        check_instances(b, p, "at the end of the run");
    } else {
        judge_excuse(b, RULE_CLIENT_MODEL, "the engine had commands left at the end of the run");
    }
}

static void on_finish(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        finish_partition(b, p);
    }
}

const struct judge_rule judge_client_model_rule = {
    .id = "client-model",
    .demand =
        "Responses to clients match the log, and process instances follow their model. A command "
        "that got a response is committed with the outcome, key and value in that response. An "
        "instance is created once and ends at most once, leaving nothing open. Each job completes "
        "once and each timer triggers once. Whenever the engine has processed its own commands, "
        "every open instance is waiting for a job, a user task, a timer or a message.",
    .scope =
        "All requests and responses, and process instances if the scenario has a workload. A "
        "request that got an error or no response may or may not have been executed. Keys and "
        "values are not compared if a command may have been processed twice. Banned "
        "instances need not be waiting. For general BPMN processes, `process-flow` checks starts "
        "and wait states.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct client_model),
    .release = release,
    .inherit = inherit,
    .on = {.fact[SIM_FACT_REQUEST] = on_request,
           .fact[SIM_FACT_REPLY] = on_reply,
           .fact[SIM_FACT_REQUEST_TIMEOUT] = on_timeout,
           .record = on_record,
           .entry = on_entry,
           .finish = on_finish},
};
