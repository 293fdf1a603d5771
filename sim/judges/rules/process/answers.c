/* Judge answers: the rule at the end says what it demands.
 *
 * In detail: nothing has disturbed the partition since 5 s before the request was made
 * (quiet_time.h), its leader processes, the disks of all members have room, no message was lost
 * anywhere, and commits keep up (commit_lag.h).
 * Sound: a leader handles commands in the order of its log. Where more are asked for than it can
 * handle it still commits results, and answers none that came later.
 * Evidence: facts REQUEST, REPLY, REQUEST_TIMEOUT, MESSAGE_LOST; lost requests and answers;
 * committed records. Memory: 34 to 68 bytes per request under way. */
#include "sim/judges/rule.h"

#include "sim/judges/models/write_room.h"

#define SHORTEST (5 * WG_SECOND)
#define SETTLED (5 * WG_SECOND) /* after the last disturbance */
#define APART WG_SECOND         /* requests that close may overtake each other */

struct answers {
    struct judge_map under_way; /* request -> when it was made */
    wg_time latest;             /* of the requests that were answered: when the last one was made */
    wg_time last_answer;
    wg_time last_loss; /* in the first partition's copy: of the run */
};

static void release(void *state) {
    struct answers *answers = state;
    judge_map_free(&answers->under_way);
}

static struct answers *answers_of(const struct sim_judges *b, wg_partition_id p) {
    return p < 1 || p > b->setup->partition_count ? NULL : judge_state(b, RULE_ANSWERS, p - 1);
}

static uint64_t key_of(const struct sim_fact *fact) {
    return fact->a ^ ((fact->b & 0xFFFFFFFF) * UINT64_C(0x9E3779B97F4A7C15));
}

static void on_request(struct sim_judges *b, const struct sim_fact *fact) {
    struct answers *answers = answers_of(b, fact->partition);
    if (answers != NULL) {
        judge_map_put(&answers->under_way, key_of(fact), (uint64_t)b->now);
    }
}

static void on_reply(struct sim_judges *b, const struct sim_fact *fact) {
    struct answers *answers = answers_of(b, fact->partition);
    uint64_t made;
    if (answers == NULL || !judge_map_get(&answers->under_way, key_of(fact), &made)) {
        return;
    }
    judge_map_remove(&answers->under_way, key_of(fact));
    judge_weigh(b, RULE_ANSWERS);
    if ((fact->c & SIM_REPLY_ERROR) == 0) { /* a refusal is given before anything is handled */
        answers->latest = (wg_time)made > answers->latest ? (wg_time)made : answers->latest;
        answers->last_answer = b->now;
    }
}

/* A new leader takes nothing before the exporters of its former role are closed, and their last
 * call may last. */
static bool waits_for_exporter(const struct sim_judges *b, wg_node_id leader, wg_partition_id p,
                               wg_time made) {
    const struct judge_replica *replica = judge_replica(b, leader, p);
    return replica->processing_term != replica->term && replica->exporter_works >= made;
}

/* A former leader answers nothing until the last call of its exporters has ended. */
static bool is_still_closing(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                             wg_time made) {
    return judge_replica(b, node, p)->exporter_works >= made;
}

/* A replica stores no entries after it has failed, or while it receives a snapshot. */
static bool is_working(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                       wg_time made) {
    const struct judge_replica_life *life = judge_life(b, node, p);
    return !judge_replica(b, node, p)->given_up && !life->receiving && life->received_at < made;
}

/* Nor does it while the leader searches its log for the last entry that they share. */
static bool is_storing(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                       wg_time made) {
    return is_working(b, node, p, made) && judge_life(b, node, p)->backtracked_at < made;
}

typedef bool replica_test(const struct sim_judges *, wg_node_id, wg_partition_id, wg_time);

static bool has_majority(const struct sim_judges *b, wg_partition_id p, wg_time made,
                         replica_test *test) {
    const struct wg_partition_options *members = judge_members(b, p);
    uint32_t count = 0;
    for (uint32_t i = 0; i < members->member_count; i++) {
        count += test(b, members->members[i], p, made);
    }
    return count > members->member_count / 2;
}

/* Whether the partition could have answered everything that was asked since `made`. */
static bool is_able(const struct sim_judges *b, wg_partition_id p, wg_time made) {
    wg_node_id leader = judge_leader(b, p);
    wg_time calm = judge_processing_calm_since(b, p);
    const struct wg_partition_options *members = judge_members(b, p);
    for (uint32_t i = 0; i < members->member_count; i++) {
        wg_node_id node = members->members[i];
        if (node >= b->setup->brokers || b->calm.brokers[node].space != 0 ||
            judge_role_waits_for_exporter(b, node, p) ||
            (node != leader && is_still_closing(b, node, p, made))) {
            return false;
        }
    }
    return leader != WG_NODE_NONE && calm != WG_TIME_NEVER && calm + SETTLED <= made &&
           !b->calm.processing_paused[judge_replica_number(b, leader, p)] &&
           !waits_for_exporter(b, leader, p, made) && judge_pace_late(b, p) < made &&
           answers_of(b, 1)->last_loss < made && has_majority(b, p, made, is_working);
}

static void on_timeout(struct sim_judges *b, const struct sim_fact *fact) {
    struct answers *answers = answers_of(b, fact->partition);
    uint64_t found;
    if (answers == NULL || !judge_map_get(&answers->under_way, key_of(fact), &found)) {
        return;
    }
    judge_map_remove(&answers->under_way, key_of(fact));
    wg_time made = (wg_time)found;
    bool overtaken = answers->latest > made + APART;
    bool silent = answers->last_answer < made && b->paces[fact->partition - 1].last_followup < made;
    const char *cause = b->now - made < SHORTEST ? "the client waited for less than 5 s"
                        : !is_able(b, fact->partition, made) ? "the partition was disrupted"
                        : !overtaken && !silent ? "the leader was busy with earlier commands"
                                                : NULL;
    if (cause == NULL && !overtaken && !has_majority(b, fact->partition, made, is_storing)) {
        cause = "commits waited for a follower with conflicting entries";
    }
    if (cause != NULL) {
        judge_excuse(b, RULE_ANSWERS, cause);
        return;
    }
    judge_violate(
        b, RULE_ANSWERS, sim_reason(overtaken ? "request-overtaken" : "request-unanswered"),
        SIM_BLAME_ENGINE, fact->partition, -1,
        "request %llu got no response for %lld s, although no fault affected the partition and %s",
        (unsigned long long)fact->a, (long long)((b->now - made) / WG_SECOND),
        overtaken ? "later requests got responses" : "its leader was idle");
}

void sim_judges_request_lost(struct sim_judges *judges) {
    answers_of(judges, 1)->last_loss = judges->now;
}

static void on_loss(struct sim_judges *b, const struct sim_fact *fact) {
    (void)fact;
    answers_of(b, 1)->last_loss = b->now;
}

const struct judge_rule judge_answers_rule = {
    .id = "answers",
    .demand =
        "In a healthy cluster no request times out, unless the leader is still busy with earlier "
        "requests.",
    .scope =
        "Requests with a timeout of 5 s or more, made at least 5 s after the last disruption: a "
        "fault, an election, an operator action or a full disk. A majority of the replicas must "
        "be working: not failed, and not receiving a snapshot at any time since the request. "
        "A follower also does not count while the leader steps back through its conflicting "
        "entries. Here and in the other invariants about processing, faults of exporters, services "
        "and the backup store count only if writes are limited.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct answers),
    .release = release,
    .on = {.fact[SIM_FACT_REQUEST] = on_request,
           .fact[SIM_FACT_REPLY] = on_reply,
           .fact[SIM_FACT_REQUEST_TIMEOUT] = on_timeout,
           .fact[SIM_FACT_MESSAGE_LOST] = on_loss},
};
