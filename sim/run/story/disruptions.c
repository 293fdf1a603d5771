/* A timeout is known long after later requests have succeeded, so requests wait in a queue until
 * all earlier ones have ended. */
#include "sim/run/story/disruptions.h"

#include "reports/figures/latency.h"
#include "sim/base/memory.h"
#include "sim/run/workload/workload.h"

#include <stdlib.h>

#define SLOW_RESPONSE WG_SECOND
#define SHORTEST_RECOVERY (3 * WG_SECOND) /* after less, the same disruption continues */

struct request {
    wg_time sent, ended; /* `ended` is 0 until then */
    wg_partition_id partition;
    bool has_failed, is_timed;
};

struct partition {
    struct sim_periods disruptions; /* each from when the last successful request before was sent */
    wg_time worked_at;              /* when the last successful request was sent */
};

struct sim_disruptions {
    struct judge_deque queue;
    uint64_t last_number; /* of the request at its end */
    wg_time longest;
    struct wg_latency latencies; /* of the timed requests that succeeded */
    uint64_t timed_failures;
    uint32_t partition_count;
    struct partition partitions[];
};

struct sim_disruptions *sim_disruptions_new(uint32_t partitions) {
    struct sim_disruptions *all =
        sim_must_zeros(sizeof *all + partitions * sizeof(struct partition));
    all->queue.elem = sizeof(struct request);
    all->partition_count = partitions;
    return all;
}

void sim_disruptions_free(struct sim_disruptions *all) {
    for (uint32_t i = 0; i < all->partition_count; i++) {
        judge_deque_free(&all->partitions[i].disruptions.list);
    }
    judge_deque_free(&all->queue);
    free(all);
}

static void disrupt(struct partition *partition, wg_time at) {
    struct sim_period *last = sim_last_period(&partition->disruptions);
    if (last != NULL && at - SHORTEST_RECOVERY < last->until) {
        last->until = WG_TIME_NEVER;
    } else {
        sim_period_open(&partition->disruptions, partition->worked_at, at);
    }
}

static void count_request(struct sim_disruptions *all, const struct request *request) {
    struct partition *partition = &all->partitions[request->partition - 1];
    if (request->has_failed || request->ended - request->sent > SLOW_RESPONSE) {
        disrupt(partition, request->sent);
    }
    if (request->has_failed) {
        return;
    }
    partition->worked_at = request->sent;
    if (sim_period_is_open(&partition->disruptions)) {
        struct sim_period *last = sim_last_period(&partition->disruptions);
        wg_time length = request->ended - last->noticed;
        last->until = request->ended;
        all->longest = length > all->longest ? length : all->longest;
    }
}

static struct request *queued(const struct sim_disruptions *all, uint32_t i) {
    return judge_deque_at(&all->queue, i);
}

/* A healthy cluster rejects a malformed request too. */
static bool shows_outage(const struct sim_fact *end) {
    return end->kind == SIM_FACT_REQUEST_TIMEOUT ||
           ((end->c & SIM_REPLY_ERROR) != 0 && (uint32_t)end->c != WG_ERR_MALFORMED_REQUEST);
}

/* Workers poll whether or not there is work, and clients deploy only to begin. */
static bool is_timed(const struct sim_fact *request) {
    uint8_t value_type = (uint8_t)(request->c >> 8);
    return value_type != WG_VT_JOB_BATCH && value_type != WG_VT_DEPLOYMENT;
}

static void note_latency(struct sim_disruptions *all, const struct request *request) {
    if (request->has_failed) {
        all->timed_failures++;
    } else {
        wg_latency_add(&all->latencies, request->ended - request->sent, 1);
    }
}

void sim_disruptions_fact(struct sim_disruptions *all, const struct sim_fact *fact) {
    uint64_t number = sim_request_number(fact->a);
    if (fact->kind == SIM_FACT_REQUEST) {
        *(struct request *)judge_deque_push_blank(&all->queue) = (struct request){
            .sent = fact->at, .partition = fact->partition, .is_timed = is_timed(fact)};
        all->last_number = number;
        return;
    }
    struct request *own = queued(all, all->queue.count - 1 - (uint32_t)(all->last_number - number));
    own->ended = fact->at;
    own->has_failed = shows_outage(fact);
    if (own->is_timed) {
        note_latency(all, own);
    }
    uint32_t done = 0;
    while (done < all->queue.count && queued(all, done)->ended != 0) {
        count_request(all, queued(all, done++));
    }
    judge_deque_pop_front(&all->queue, done);
}

struct wg_percentiles sim_request_latencies(const struct sim_disruptions *all, wg_time now) {
    uint64_t unfinished = all->timed_failures;
    for (uint32_t i = 0; i < all->queue.count; i++) {
        const struct request *own = queued(all, i);
        unfinished += own->is_timed && own->ended == 0 && now - own->sent > SLOW_RESPONSE;
    }
    return wg_percentiles_of(&all->latencies, unfinished);
}

wg_time sim_disruptions_finish(struct sim_disruptions *all) {
    bool is_known = all->last_number > 0;
    for (uint32_t i = 0; i < all->queue.count; i++) {
        if (queued(all, i)->ended != 0) {
            count_request(all, queued(all, i));
        }
    }
    for (uint32_t i = 0; i < all->partition_count; i++) {
        is_known = is_known && !sim_period_is_open(&all->partitions[i].disruptions);
    }
    return is_known ? all->longest : WG_TIME_NEVER;
}

const struct sim_periods *sim_disruptions_of(const struct sim_disruptions *all, wg_partition_id p) {
    return &all->partitions[p - 1].disruptions;
}

bool sim_has_worked_since(const struct sim_disruptions *all, wg_partition_id p, wg_time time) {
    return all->partitions[p - 1].worked_at >= time;
}
