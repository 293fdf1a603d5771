/* Deployments and polls per partition, and what an answer, or none, means for each request. Who
 * wants instances is in workload_clients.c.
 *
 * Invariants: a timer that was superseded is known by its time and does nothing; idle is said only
 * after every poll for longer than a job's timeout was answered and found nothing. */
#include "sim/base/memory.h"
#include "sim/run/workload/workload_internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DEPLOY_AGAIN (500 * WG_MS)
#define OFFERED_POLL_DELAY (50 * WG_MS)

void *workload_more_slots(void *slots, size_t each, size_t next_free, uint32_t *count,
                          uint32_t *ret_free) {
    uint32_t more = *count == 0 ? FIRST_SLOTS : *count;
    uint8_t *all = sim_must_realloc(slots, (*count + (size_t)more) * each);
    memset(all + *count * each, 0, more * each);
    *ret_free = *count;
    for (uint32_t i = *count; i < *count + more; i++) {
        uint32_t next = i + 1 < *count + more ? i + 1 : NO_SLOT;
        memcpy(all + i * each + next_free, &next, sizeof next);
    }
    *count += more;
    return all;
}

static uint32_t largest_variable(const struct sim_workload_options *options, uint32_t count) {
    uint32_t largest = 0;
    for (uint32_t i = 0; i < count; i++) {
        largest = options[i].variable_bytes > largest ? options[i].variable_bytes : largest;
    }
    return largest;
}

/* Those that all workloads have in common. */
static void make_pollers(struct sim_workload *w) {
    w->worker_count = 1;
    for (uint32_t i = 0; i < w->generator_count; i++) {
        const struct sim_worker_options *o = &w->generators[i].options->workers;
        w->worker_count = o->count > w->worker_count ? o->count : w->worker_count;
        w->longest_timeout = o->timeout > w->longest_timeout ? o->timeout : w->longest_timeout;
    }
    size_t count = (size_t)w->worker_count * (w->cluster->partitions + 1);
    w->pollers = sim_must_zeros(count * sizeof *w->pollers);
    for (size_t i = 0; i < count; i++) {
        w->pollers[i].delay = 200 * WG_MS;
        w->pollers[i].at = WG_TIME_NEVER;
    }
}

struct sim_workload *sim_workload_new(const struct sim_workload_options *options, uint32_t count,
                                      const struct sim_process *processes, uint32_t process_count,
                                      const struct sim_cluster_options *cluster,
                                      struct sim_choices *choices,
                                      const struct sim_workload_ports *ports) {
    struct sim_workload *w = sim_must_zeros(sizeof *w);
    uint32_t variable = largest_variable(options, count);
    w->cluster = cluster;
    w->partitions = cluster->partitions - cluster->spare_partitions;
    w->ports = *ports;
    workload_clients_init(w, options, count);
    make_pollers(w);
    w->clients = sim_must_zeros((cluster->partitions + 1) * sizeof *w->clients);
    w->free_request = w->free_job = NO_SLOT;
    workload_use_processes(w, processes, process_count, choices);
    variable += w->guide != NULL ? GUIDE_DOCUMENT_MAX : 0;
    w->scratch_size = 4096 + (size_t)variable + w->longest_resource;
    /* Behind it: the variable's text and its document, see workload_send_create, or a process. */
    w->scratch = sim_must_zeros(w->scratch_size + 2 * (size_t)variable + DOCUMENT_ROOM +
                                w->longest_resource);
    for (wg_partition_id p = 1; p <= cluster->partitions; p++) {
        w->clients[p].guess = (p - 1) % (cluster->brokers - cluster->spare_brokers); /* primary */
        w->clients[p].deploy_at = WG_TIME_NEVER;
    }
    sim_stream_init(&w->arrivals, choices, SIM_CONCERN_WORKLOAD, 1);
    sim_stream_init(&w->work, choices, SIM_CONCERN_WORKLOAD, 2);
    workload_messages_init(w, choices);
    workload_mistakes_init(w, choices);
    sim_stream_init(&w->payloads, choices, SIM_CONCERN_WORKLOAD, 64);
    return w;
}

void sim_workload_use_uniform_payloads(struct sim_workload *w) { w->has_uniform_payloads = true; }

void sim_workload_look_far_ahead(struct sim_workload *w) { w->looks_far_ahead = true; }

void sim_workload_free(struct sim_workload *w) {
    if (w == NULL) {
        return;
    }
    workload_guide_done(w);
    workload_done_processes(w);
    workload_clients_done(w);
    workload_messages_done(w);
    judge_deque_free(&w->retries);
    free(w->types);
    free(w->pollers);
    free(w->clients);
    free(w->requests);
    free(w->jobs);
    free(w->scratch);
    free(w);
}

/* --- deploying and polling ------------------------------------------------------------------- */

static void deploy_at(struct sim_workload *w, wg_partition_id p, wg_time at) {
    w->clients[p].deploy_at = at;
    w->ports.set_timer(w->ports.ctx, TIMER_ID(TIMER_DEPLOY, p), at);
}

static void poll_at(struct sim_workload *w, uint32_t worker, wg_partition_id p, wg_time at) {
    struct poller *poller = workload_poller(w, worker, p);
    poller->at = at < poller->down_until ? poller->down_until : at;
    w->ports.set_timer(w->ports.ctx, TIMER_ID(TIMER_POLL, (uint32_t)(poller - w->pollers)),
                       poller->at);
}

static void on_deploy_timer(struct sim_workload *w, wg_partition_id p, wg_time now) {
    struct partition_client *c = &w->clients[p];
    if (c->deployed || c->deploy_at != now || w->stopped) {
        return;
    }
    if (!workload_send_deploy(w, p, now)) {
        deploy_at(w, p, now + DEPLOY_AGAIN);
    }
}

/* The first partition that has not told a worker that it has no job of any type, after the last
 * timeout, timer and back-off was due; 0 = none. A rejected poll does not tell that, and a worker
 * that is rejected must get through once. It need not do so again: with a low request limit, some
 * worker is being rejected at almost any time. */
static wg_partition_id partition_with_jobs(const struct sim_workload *w) {
    wg_time last_due = w->last_work + w->longest_timeout + w->longest_wait + w->longest_backoff;
    for (wg_partition_id p = 1; p <= w->partitions; p++) {
        bool is_empty = false;
        for (uint32_t i = 0; i < w->worker_count; i++) {
            const struct poller *poller = workload_poller(w, i, p);
            bool found_none = poller->empty_since >= last_due + 2 * WG_SECOND;
            if (poller->refused && !found_none) {
                return p;
            }
            is_empty = is_empty || found_none;
        }
        if (!is_empty) {
            return p;
        }
    }
    return 0;
}

static bool have_workers_left(const struct sim_workload *w, wg_time now) {
    wg_time until = w->generators[0].options->workers.until;
    return until != 0 && now >= w->t0 + until;
}

static bool is_quiet_period(const struct sim_workload *w, wg_time now) {
    bool is_quiet = true;
    for (uint32_t i = 0; i < w->generator_count && is_quiet; i++) {
        is_quiet = workload_is_quiet(w, i, now);
    }
    return is_quiet;
}

/* Nothing came for longer than a job's timeout: nothing can come any more. */
static bool all_quiet(const struct sim_workload *w, wg_time now) {
    return w->quiesced && w->jobs_used == 0 && w->messages_used == 0 &&
           !workload_distributes(w, now) &&
           now - w->last_work >= QUIET_FOR(w) + w->longest_wait + w->longest_backoff &&
           (have_workers_left(w, now) ||
            partition_with_jobs(w) == 0); /* last: it looks at every worker */
}

static void on_poll_timer(struct sim_workload *w, uint32_t slot, wg_time now) {
    struct poller *poller = &w->pollers[slot];
    uint32_t worker = slot / (w->cluster->partitions + 1);
    wg_partition_id p = slot % (w->cluster->partitions + 1);
    if (poller->at != now || poller->polling || w->stopped || p > w->partitions) {
        return;
    }
    if (all_quiet(w, now)) {
        w->stopped = true;
        return;
    }
    poller->polling = !have_workers_left(w, now) && !is_quiet_period(w, now) &&
                      workload_send_poll(w, worker, p, now);
    if (!poller->polling) {
        poll_at(w, worker, p, now + WG_SECOND);
    }
}

/* The workers that wait are told of a new job. */
static void wake_pollers(struct sim_workload *w, wg_partition_id p, wg_time now) {
    for (uint32_t i = 0; i < w->worker_count; i++) {
        struct poller *poller = workload_poller(w, i, p);
        if (poller->delay > POLL_DELAY_MOST && !poller->polling) {
            poller->delay = POLL_DELAY_MOST;
            poll_at(w, i, p, now + WG_MS);
        }
    }
}

void workload_job_offered(struct sim_workload *w, wg_partition_id partition, wg_time now) {
    for (uint32_t i = 0; i < w->worker_count && workload_guide_has_job(w, partition); i++) {
        const struct poller *poller = workload_poller(w, i, partition);
        if (!poller->polling && !poller->refused && poller->at > now + OFFERED_POLL_DELAY) {
            poll_at(w, i, partition, now + OFFERED_POLL_DELAY);
        }
    }
}

/* --- answers --------------------------------------------------------------------------------- */

static void free_request(struct sim_workload *w, uint32_t slot) {
    w->requests[slot].used = false;
    w->requests[slot].next_free = w->free_request;
    w->free_request = slot;
    w->requests_used--;
}

/* `reply` NULL = none that can be used. Where few requests may be on their way at a time, workers refuse
 * each other for ever, so that a refusal alone does not count as work. */
static void poll_answered(struct sim_workload *w, const struct request_slot *r,
                          const struct wg_reply *reply, bool refused, wg_time wait, wg_time now) {
    struct poller *poller = workload_poller(w, r->job, r->partition);
    poller->polling = false;
    poller->refused = refused;
    if (reply != NULL) {
        bool has_jobs = reply->record_type == WG_EVENT && reply->value != NULL;
        workload_jobs_activated(w, r->job, r->partition,
                                has_jobs ? (struct wg_bytes){reply->value->bytes, reply->value->len}
                                         : wg_bytes_str(""),
                                now);
    }
    if (reply == NULL && !refused) {
        w->last_work = now; /* nobody said that there is none */
        w->silent_partition = r->partition;
    } else if (reply != NULL && r->partition == w->silent_partition) {
        w->silent_partition = 0;
    }
    wg_time delay = poller->empty_polls > 0 ? NEXT_TYPE_DELAY : poller->delay;
    poll_at(w, r->job, r->partition, now + (reply != NULL ? delay : wait));
    if (w->guide != NULL && reply != NULL) {
        workload_job_offered(w, r->partition, now);
    }
}

/* The engine hands on what partition 1 was told; until it has, instances are refused there. */
static void all_deployed(struct sim_workload *w) {
    for (wg_partition_id p = 1; p <= w->cluster->partitions; p++) {
        w->clients[p].deployed = true;
    }
}

/* `reply` NULL = none came in time. */
static void answered(struct sim_workload *w, struct request_slot r, const struct wg_reply *reply,
                     wg_time now) {
    struct partition_client *c = &w->clients[r.partition];
    bool usable = reply != NULL && reply->error == WG_ERR_NONE;
    bool job = r.purpose >= PURPOSE_COMPLETE; /* waits on its own */
    wg_time wait = job ? 0 : workload_backoff(w, r.partition, reply);
    /* A lost message says nothing about a broker that has answered others since. */
    bool silent = reply == NULL && c->heard <= r.sent;
    if (silent || (reply != NULL && reply->error == WG_ERR_PARTITION_LEADER_MISMATCH)) {
        workload_try_next_broker(w, r.partition, r.node);
    }
    c->heard = usable ? now : c->heard;
    switch ((enum request_purpose)r.purpose) {
    case PURPOSE_DEPLOY:
        c->deploy_next += usable && !c->deployed;
        c->deployed = c->deploy_next == w->process_count + w->copy_count;
        if (c->deployed && w->cluster->distribute_deployments) {
            all_deployed(w);
        }
        if (!c->deployed) {
            deploy_at(w, r.partition, now + wait);
        }
        break;
    case PURPOSE_CREATE:
        if (usable && reply->record_type == WG_EVENT) {
            w->counters.instances_created++;
            workload_created(w, r.partition, reply, now);
            w->last_work = now;
            wake_pollers(w, r.partition, now);
        }
        if (r.job != NO_SLOT) {
            workload_order_answered(w, r.job, reply, now);
        }
        break;
    case PURPOSE_UNKNOWN_KEY:
        break;
    case PURPOSE_POLL:
        c->newest_key = usable && reply->key > 0 ? reply->key : c->newest_key;
        poll_answered(w, &r, usable ? reply : NULL,
                      reply != NULL && reply->error == WG_ERR_RESOURCE_EXHAUSTED, wait, now);
        break;
    case PURPOSE_PUBLISH:
        workload_message_answered(w, r.job, reply, now);
        break;
    case PURPOSE_VERSION:
        workload_version_answered(w, r.job, reply, now);
        break;
    default:
        workload_job_answer(w, r.job, reply, now);
        break;
    }
}

static void on_request_timer(struct sim_workload *w, uint32_t slot, wg_time now) {
    struct request_slot r = w->requests[slot];
    if (!r.used || r.deadline != now) {
        return;
    }
    struct sim_fact fact = {.kind = SIM_FACT_REQUEST_TIMEOUT,
                            .node = WG_NODE_NONE,
                            .partition = r.partition,
                            .a = r.id,
                            .b = r.partition};
    w->counters.timeouts++;
    w->ports.fact(w->ports.ctx, &fact);
    free_request(w, slot);
    answered(w, r, NULL, now);
}

/* Where the request is that was sent under that id; NO_SLOT = it is over. */
static uint32_t slot_of(const struct sim_workload *w, uint64_t id) {
    const uint32_t step = 1u << REQUEST_SLOT_BITS;
    for (uint32_t slot = (uint32_t)id % step; slot < w->request_slots; slot += step) {
        if (w->requests[slot].used && w->requests[slot].id == id) {
            return slot;
        }
    }
    return NO_SLOT;
}

void sim_workload_on_reply(struct sim_workload *w, const struct wg_reply *reply, wg_time now) {
    uint32_t slot = slot_of(w, reply->request_id);
    if (slot == NO_SLOT) {
        return; /* too late, or a second copy */
    }
    struct request_slot r = w->requests[slot];
    bool failed = reply->error != WG_ERR_NONE;
    struct sim_fact fact = {.kind = SIM_FACT_REPLY,
                            .node = WG_NODE_NONE,
                            .partition = r.partition,
                            .a = r.id,
                            .b = r.partition,
                            .c = failed ? SIM_REPLY_ERROR | (uint32_t)reply->error
                                        : (uint64_t)reply->record_type << 16 |
                                              (uint64_t)reply->value_type << 8 | reply->intent,
                            .d = (uint64_t)reply->key};
    fact.c |= failed && reply->exhausted == WG_EXHAUSTED_REQUESTS ? SIM_REPLY_OVER_LIMIT : 0;
    if (failed) {
        w->counters.over_limit += reply->exhausted == WG_EXHAUSTED_REQUESTS;
        w->counters.errors[reply->exhausted]++;
        w->counters.not_leader += reply->error == WG_ERR_PARTITION_LEADER_MISMATCH;
        w->counters.rejected_creations += r.purpose == PURPOSE_CREATE;
    }
    fact.more = failed || reply->record_type != WG_REJECTION ? 0 : reply->rejection_type;
    if (reply->value != NULL && !failed) {
        fact.ptr = reply->value->bytes;
        fact.len = reply->value->len;
    }
    w->counters.replies++;
    w->ports.fact(w->ports.ctx, &fact);
    free_request(w, slot);
    /* As the gateway does, clients take an unexpected failure for an internal error, and retry. */
    struct wg_reply seen = *reply;
    seen.error = fact.more == WG_REJECT_PROCESSING_ERROR ? WG_ERR_INTERNAL : seen.error;
    answered(w, r, &seen, now);
}

/* --- after a restore -------------------------------------------------------------------------- */

/* As if it had timed out; of a job, forgotten with that. */
static void abandon(struct sim_workload *w, uint32_t slot, wg_time now) {
    struct request_slot r = w->requests[slot];
    struct sim_fact fact = {.kind = SIM_FACT_REQUEST_TIMEOUT,
                            .node = WG_NODE_NONE,
                            .partition = r.partition,
                            .a = r.id,
                            .b = r.partition};
    w->counters.timeouts++;
    w->ports.fact(w->ports.ctx, &fact);
    free_request(w, slot);
    if (!workload_is_of_job((enum request_purpose)r.purpose)) {
        answered(w, r, NULL, now);
    }
}

void sim_workload_restored(struct sim_workload *w, wg_time now) {
    if (w->generator_count == 0) {
        return;
    }
    for (uint32_t slot = 0; slot < w->request_slots; slot++) {
        if (w->requests[slot].used) {
            abandon(w, slot, now);
        }
    }
    workload_jobs_forget(w);
    if (w->guide != NULL) {
        workload_guide_restored(w, now);
    }
    w->kept_count = w->seen_count = 0;
    w->last_work = now;
    for (wg_partition_id p = 1; p <= w->cluster->partitions; p++) {
        w->clients[p].deployed = false;
        w->clients[p].deploy_next = 0;
        if (p == 1 || !w->cluster->distribute_deployments) {
            deploy_at(w, p, now + DEPLOY_AGAIN);
        }
    }
}

/* --- the driver's side ----------------------------------------------------------------------- */

void sim_workload_start(struct sim_workload *w, wg_time now) {
    w->last_work = w->t0 = now;
    if (w->generator_count == 0) {
        w->stopped = true;
        return;
    }
    for (wg_partition_id p = 1; p <= w->partitions; p++) {
        if (p == 1 || !w->cluster->distribute_deployments) {
            deploy_at(w, p, now + 1 + sim_between(&w->arrivals, 1000, 0, 50 * WG_MS));
        }
        poll_at(w, 0, p, now + 1 + sim_between(&w->arrivals, 1001, 0, 500 * WG_MS));
    }
    workload_clients_start(w, now);
    workload_versions_start(w, now);
    for (uint32_t i = 1; i < w->worker_count; i++) {
        for (wg_partition_id p = 1; p <= w->partitions; p++) {
            poll_at(w, i, p, now + 1 + sim_between(&w->arrivals, 1002, 0, 500 * WG_MS));
        }
    }
    workload_user_tasks(w, now);
}

void sim_workload_on_timer(struct sim_workload *w, uint32_t id, wg_time now) {
    uint32_t slot = id & 0xFFFFFF;
    switch ((enum timer_sort)(id >> 24)) {
    case TIMER_GENERATOR:
        workload_generator_timer(w, slot, now);
        break;
    case TIMER_REQUEST:
        on_request_timer(w, slot, now);
        break;
    case TIMER_POLL:
        on_poll_timer(w, slot, now);
        break;
    case TIMER_JOB:
        workload_job_timer(w, slot, now);
        break;
    case TIMER_DEPLOY:
        on_deploy_timer(w, slot, now);
        break;
    case TIMER_USER_TASKS:
        workload_user_tasks(w, now);
        break;
    case TIMER_ENDING:
        workload_guide_ending(w, now);
        break;
    case TIMER_LATE_ANSWER:
        workload_guide_late_answer(w, now);
        break;
    case TIMER_BURST:
        workload_burst_timer(w, slot, now);
        break;
    case TIMER_CLIENT:
        workload_client_timer(w, slot, now);
        break;
    case TIMER_ORDER:
        workload_order_timer(w, slot, now);
        break;
    case TIMER_MESSAGE:
        workload_message_timer(w, slot, now);
        break;
    case TIMER_VERSION:
        workload_version_timer(w, slot, now);
        break;
    }
}

void sim_workload_stop_chaos(struct sim_workload *w, wg_time now) {
    if (w->generator_count == 0) {
        return;
    }
    w->chaos_over = now;
    workload_clients_trickle(w, now);
}

void sim_workload_set_leader(struct sim_workload *w, wg_partition_id partition, wg_node_id leader) {
    w->clients[partition].guess = leader;
}

void sim_workload_set_brokers(struct sim_workload *w, uint64_t brokers) {
    w->outsiders = ~brokers;
    for (wg_partition_id p = 1; p <= w->cluster->partitions; p++) {
        if (wg_brokers_have(w->outsiders, w->clients[p].guess)) {
            workload_try_next_broker(w, p, w->clients[p].guess);
        }
    }
}

void sim_workload_set_partitions(struct sim_workload *w, uint32_t count, wg_time now) {
    for (wg_partition_id p = w->partitions + 1; p <= count && w->generator_count > 0; p++) {
        for (uint32_t i = 0; i < w->worker_count; i++) {
            poll_at(w, i, p, now + OFFERED_POLL_DELAY);
        }
    }
    w->partitions = count;
}

void sim_workload_quiesce(struct sim_workload *w, wg_time now) {
    w->quiesced = true;
    w->last_work = now;
    workload_messages_quiesce(w, now);
    workload_guide_ending(w, now);
}

static void restart_workers(struct sim_workload *w, wg_time now) {
    for (wg_partition_id p = 1; p <= w->partitions; p++) {
        for (uint32_t i = 0; i < w->worker_count; i++) {
            poll_at(w, i, p, now + OFFERED_POLL_DELAY);
        }
        if (!w->clients[p].deployed && (p == 1 || !w->cluster->distribute_deployments)) {
            deploy_at(w, p, now + DEPLOY_AGAIN);
        }
    }
    workload_user_tasks(w, now);
}

void sim_workload_resume(struct sim_workload *w, wg_time now) {
    if (w->generator_count == 0) {
        return;
    }
    w->quiesced = false;
    w->last_work = now;
    workload_guide_resume(w);
    if (w->stopped) {
        w->stopped = false;
        restart_workers(w, now);
    }
    workload_clients_trickle(w, now);
}

bool sim_workload_idle(const struct sim_workload *w) {
    return w->stopped && w->requests_used == 0 && w->jobs_used == 0;
}

static const struct job_slot *first_job(const struct sim_workload *w) {
    const struct job_slot *job = w->jobs;
    while (!job->used) {
        job++;
    }
    return job;
}

void sim_workload_describe_pending(const struct sim_workload *w, wg_time now, char *text,
                                   size_t size) {
    wg_time quiet = now - w->last_work;
    if (w->jobs_used > 0) {
        snprintf(text, size,
                 "clients and workers have not finished %u job(s) or other task(s), such as key "
                 "%lld of partition %u",
                 w->jobs_used, (long long)first_job(w)->job, first_job(w)->partition);
    } else if (w->stopped) {
        snprintf(text, size, "clients are waiting for %u response(s)", w->requests_used);
    } else if (w->messages_used > 0) {
        snprintf(text, size, "clients have not finished publishing %u message(s)",
                 w->messages_used);
    } else if (!w->quiesced || quiet < QUIET_FOR(w) + w->longest_wait + w->longest_backoff) {
        snprintf(text, size,
                 "clients and workers last had work %lld s ago, and a timeout, timer or back-off "
                 "may bring more",
                 (long long)(quiet / WG_SECOND));
    } else if (partition_with_jobs(w) != 0) {
        snprintf(text, size, "partition %u has not confirmed to its workers that no job is left",
                 partition_with_jobs(w));
    } else {
        snprintf(text, size, "clients are waiting for a deployment to reach all partitions");
    }
}

bool sim_workload_lingers(const struct sim_workload *w, wg_time now) {
    wg_time beyond = now - w->last_work - QUIET_FOR(w);
    if (workload_guide_is_pacing(w)) {
        return true;
    }
    if (w->silent_partition != 0 && w->silent_partition <= w->partitions &&
        !have_workers_left(w, now)) {
        beyond = -1; /* each poll without a response would begin the wait again */
    }
    return w->quiesced && !w->stopped && w->jobs_used == 0 && w->messages_used == 0 &&
           (workload_distributes(w, now - 2 * LONG_POLL_DELAY) ||
            (beyond >= 0 && beyond <= w->longest_wait + w->longest_backoff + 2 * LONG_POLL_DELAY) ||
            (w->restarted_at > 0 && now < w->restarted_at + QUIET_FOR(w) + 2 * LONG_POLL_DELAY));
}

struct sim_workload_counters sim_workload_counters(const struct sim_workload *w) {
    return w->counters;
}
