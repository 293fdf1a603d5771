/* Judge flow-control: the rule at the end says what it demands.
 *
 * In detail: commands that wait are counted for the moment when the leader took the next one, by
 * its timestamp; some may have been processed in the same millisecond, and do not count. `aimd`
 * moves its limit; it is held to `maxLimit`. Batches are counted when the next one reaches the
 * disk, a little later than it was let in. So neither count is ever too high.
 *
 * Sound: commands are let in one at a time, by one leader, in the order of the log. A leader looks
 * at the same clock that dates the records.
 * Evidence: entries as leaders store them, claims PROCESSED and COMMIT of the same broker.
 * Memory: 16 bytes per client command that waits to be processed. */
#include "sim/judges/rule.h"

#define AFTER_CLOCK (30 * WG_SECOND)
#define ROUNDING_MS 2 /* timestamps are whole milliseconds */

struct waiting {
    wg_position position;
    wg_time processed_at; /* WG_TIME_NEVER = not yet */
};

struct flow {
    wg_term term;
    wg_index first;              /* application entry of the term */
    struct judge_deque requests; /* struct waiting: client commands of this term */
    uint32_t processed;          /* of them, from the first on */
    int64_t excess;              /* thousandths of records written beyond the write limit */
    int64_t written_ms;          /* timestamp of the last batch */
    wg_time clock_since;         /* of the broker at that batch */
    bool is_timed;               /* that timestamp can be compared with the next one */
};

static void release(void *state) { judge_deque_free(&((struct flow *)state)->requests); }

static struct flow *flow_in(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                            const struct judge_entry *entry) {
    struct flow *flow = judge_state(b, RULE_FLOW_CONTROL, judge_replica_number(b, node, p));
    if (flow->term != entry->term) {
        judge_deque_pop_front(&flow->requests, flow->requests.count);
        flow->requests.elem = sizeof(struct waiting);
        flow->processed = 0;
        flow->is_timed = false;
        flow->term = entry->term;
        flow->first = entry->index;
    }
    return flow;
}

/* --- batches that are not committed ------------------------------------------------------------
 */

static void check_appends(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                          const struct flow *flow, const struct judge_entry *entry) {
    const struct judge_replica *replica = judge_replica(b, node, p);
    wg_index commit = replica->commit > replica->waiting ? replica->commit : replica->waiting;
    wg_index open = commit + 1 > flow->first ? commit + 1 : flow->first;
    wg_index ahead = entry->index > open ? entry->index - open : 0;
    if (ahead >= b->setup->append_limit) {
        judge_violate(b, RULE_FLOW_CONTROL, sim_reason_entry("append-limit-exceeded", entry->index),
                      SIM_BLAME_ENGINE, p, -1,
                      "broker %u wrote entry %llu while %llu earlier entries were uncommitted; "
                      "flowControl.append allows %u",
                      node, (unsigned long long)entry->index, (unsigned long long)ahead,
                      b->setup->append_limit);
    }
}

/* --- commands that are not processed ------------------------------------------------------------
 */

static bool is_clock_unsure(const struct sim_judges *b, wg_node_id node) {
    wg_time set = b->calm.brokers[node].clock_since;
    return b->calm.brokers[node].drift_ppm != 0 || (set > 0 && b->now < set + AFTER_CLOCK);
}

/* The leader took that record no later than this. */
static wg_time taken_before(const struct sim_judges *b, wg_node_id node,
                            const struct judge_record *record) {
    int64_t age_ms = judge_wall_ms(b, node) - record->timestamp_ms;
    return is_clock_unsure(b, node) || age_ms < 2 ? b->now : b->now - (age_ms - 2) * WG_MS;
}

static void check_request(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                          struct flow *flow, const struct judge_record *record) {
    const struct wg_limit_options *options = &b->setup->request_limit;
    uint32_t limit = options->algorithm == WG_LIMIT_FIXED ? options->fixed : options->most;
    wg_time taken = taken_before(b, node, record);
    while (flow->processed > 0 &&
           ((const struct waiting *)judge_deque_at(&flow->requests, 0))->processed_at <= taken) {
        judge_deque_pop_front(&flow->requests, 1);
        flow->processed--;
    }
    if (options->enabled != 0 && flow->requests.count >= limit &&
        !judge_frees_resources(record->value_type, record->intent)) {
        judge_violate(b, RULE_FLOW_CONTROL, judge_reason("request-limit-exceeded", record),
                      SIM_BLAME_ENGINE, p, -1,
                      "broker %u accepted command %lld while %u client commands were waiting to be "
                      "processed; flowControl.request allows %u",
                      node, (long long)record->position, flow->requests.count, limit);
    }
    *(struct waiting *)judge_deque_push(&flow->requests) =
        (struct waiting){record->position, WG_TIME_NEVER};
}

static void on_processed(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct flow *flow = judge_state(b, RULE_FLOW_CONTROL,
                                    judge_replica_number(b, node, claim->partition));
    while (flow->processed < flow->requests.count) {
        struct waiting *next = judge_deque_at(&flow->requests, flow->processed);
        if (next->position > (wg_position)claim->a) {
            return;
        }
        next->processed_at = b->now;
        flow->processed++;
    }
}

/* --- records per second ----------------------------------------------------------------------- */

static void on_write_limit(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_broker *broker = &b->brokers[fact->node];
    broker->write_limit.incarnation = broker->incarnation;
    broker->write_limit.rate = (uint32_t)fact->a;
    broker->write_limit.since_ms = (int64_t)fact->b;
}

/* The limit under which the broker admitted that batch; 0 = none, or one that was replaced since.
 */
static uint32_t write_limit_of(const struct sim_judges *b, wg_node_id node,
                               const struct judge_entry *entry) {
    const struct judge_broker *broker = &b->brokers[node];
    if (broker->write_limit.since_ms == 0 ||
        broker->write_limit.incarnation != broker->incarnation) {
        return b->setup->write_limit.enabled != 0 ? b->setup->write_limit.limit : 0;
    }
    bool is_later = entry->records[0].timestamp_ms > broker->write_limit.since_ms;
    return is_later ? broker->write_limit.rate : 0;
}

/* From 8.8 a fresh partition begins with a batch of commands that the limit does not cover. */
static bool is_initial_batch(const struct judge_entry *entry) {
    const struct judge_record *first = &entry->records[0];
    return first->position == 1 &&
           (first->value_type == WG_VT_IDENTITY_SETUP || first->value_type == WG_VT_USAGE_METRIC);
}

/* A leaky bucket on the records' own timestamps: a slow disk may receive batches in bunches. */
static void check_write_rate(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                             struct flow *flow, const struct judge_entry *entry) {
    int64_t limit = write_limit_of(b, node, entry), now_ms = entry->records[0].timestamp_ms;
    bool is_sure = !is_clock_unsure(b, node);
    wg_time clock_since = b->calm.brokers[node].clock_since;
    bool is_same_limit = flow->written_ms > b->brokers[node].write_limit.since_ms;
    int64_t excess = is_sure && flow->is_timed && flow->clock_since == clock_since && is_same_limit
                         ? flow->excess - (now_ms - flow->written_ms) * limit
                         : 0;
    if (excess > limit * (1000 + ROUNDING_MS)) {
        judge_violate(b, RULE_FLOW_CONTROL,
                      judge_reason("write-limit-exceeded", &entry->records[0]), SIM_BLAME_ENGINE, p,
                      -1,
                      "broker %u wrote record %lld although it was %lld records ahead of "
                      "flowControl.write, which allows %lld per second",
                      node, (long long)entry->records[0].position, (long long)(excess / 1000),
                      (long long)limit);
        excess = 0;
    }
    flow->excess = (excess > 0 ? excess : 0) + 1000 * (int64_t)entry->count;
    flow->written_ms = now_ms;
    flow->clock_since = clock_since;
    flow->is_timed = is_sure;
}

static void __attribute__((noinline)) check_batch(struct sim_judges *b, wg_node_id node,
                                                  wg_partition_id p,
                                                  const struct judge_entry *entry) {
    struct flow *flow = flow_in(b, node, p, entry);
    judge_weigh(b, RULE_FLOW_CONTROL);
    check_appends(b, node, p, flow, entry);
    if (write_limit_of(b, node, entry) != 0 && !is_initial_batch(entry)) {
        check_write_rate(b, node, p, flow, entry);
    }
    if (entry->records[0].record_type == WG_COMMAND && entry->records[0].request_id != UINT64_MAX &&
        entry->records[0].source <= 0 && entry->records[0].value_type != WG_VT_CHECKPOINT) {
        check_request(b, node, p, flow, &entry->records[0]);
    }
}

static void on_written(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                       const struct judge_entry *entry) {
    if (entry->count > 0 && entry->kind == JUDGE_APPLICATION &&
        judge_replica(b, node, p)->role == WG_ROLE_LEADER) {
        check_batch(b, node, p, entry);
    }
}

const struct judge_rule judge_flow_control_rule = {
    .id = "flow-control",
    .demand = "A leader respects `flowControl`. It accepts no client command while `request` "
              "commands are waiting to be processed, and writes no batch while `append` batches "
              "are waiting to be committed. In any period it writes no more records than "
              "`write.limit` allows, plus one second's worth and one batch.",
    .scope = "Every leader. Commands that free resources, such as completing a job, bypass the "
             "request limit but count as waiting. The write rate is not checked while a clock "
             "drifts or for 30 s after it jumps, nor against the lower rates of `rampUp` and "
             "`throttling`.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct flow),
    .release = release,
    .on = {.fact[SIM_FACT_WRITE_LIMIT] = on_write_limit,
           .claim[WG_CLAIM_PROCESSED] = on_processed, .written = on_written},
};
