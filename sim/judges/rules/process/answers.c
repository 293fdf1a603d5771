/* Judge answers: the rule at the end says what it demands.
 *
 * Sound: a leader handles commands in the order of its log. Where more are asked for than it can
 * handle it still commits results, and answers none that came later.
 * Evidence: facts REQUEST, REPLY, REQUEST_TIMEOUT; the marks of each request;
 * committed records. Memory: 34 to 68 bytes per request under way. */
#include "sim/judges/rule.h"

#define SHORTEST (5 * WG_SECOND)
#define SETTLED (5 * WG_SECOND) /* after the last disturbance */
#define APART WG_SECOND         /* requests that close may overtake each other */

/* A request is one word: when it was made in microseconds, the broker + 1, and its mark. */
enum { IS_HIT = 1, NODE_SHIFT = 1, TIME_SHIFT = 16, MICROSECOND = 1000 };

static wg_time made_at(uint64_t request) {
    return (wg_time)(request >> TIME_SHIFT) * MICROSECOND;
}

struct answers {
    struct judge_map under_way; /* by request ID */
    wg_time latest;             /* of the requests that were answered: when the last one was made */
    wg_time last_answer;
};

static void release(void *state) {
    struct answers *answers = state;
    judge_map_free(&answers->under_way);
}

static struct answers *answers_of(const struct sim_judges *b, wg_partition_id p) {
    return p < 1 || p > b->setup->partition_count ? NULL : judge_state(b, RULE_ANSWERS, p - 1);
}

static void on_request(struct sim_judges *b, const struct sim_fact *fact) {
    struct answers *answers = answers_of(b, fact->partition);
    if (answers != NULL) {
        judge_map_put(&answers->under_way, fact->a, (uint64_t)(b->now / MICROSECOND) << TIME_SHIFT);
    }
}

static void on_reply(struct sim_judges *b, const struct sim_fact *fact) {
    struct answers *answers = answers_of(b, fact->partition);
    uint64_t made;
    if (answers == NULL || !judge_map_get(&answers->under_way, fact->a, &made)) {
        return;
    }
    judge_map_remove(&answers->under_way, fact->a);
    judge_weigh(b, RULE_ANSWERS);
    if ((fact->c & SIM_REPLY_ERROR) == 0) { /* a refusal is given before anything is handled */
        answers->latest = judge_later(answers->latest, made_at(made));
        answers->last_answer = b->now;
    }
}

static void on_timeout(struct sim_judges *b, const struct sim_fact *fact) {
    struct answers *answers = answers_of(b, fact->partition);
    uint64_t found;
    if (answers == NULL || !judge_map_get(&answers->under_way, fact->a, &found)) {
        return;
    }
    judge_map_remove(&answers->under_way, fact->a);
    judge_weigh(b, RULE_ANSWERS);
    wg_time made = made_at(found);
    wg_node_id node = (wg_node_id)((uint16_t)found >> NODE_SHIFT) - 1;
    bool overtaken = answers->latest > made + APART;
    bool silent = answers->last_answer < made && b->paces[fact->partition - 1].last_followup < made;
    bool is_short = b->now - made < SHORTEST;
    if ((found & IS_HIT) == 0 && (is_short || (!overtaken && !silent))) {
        judge_excuse(b, RULE_ANSWERS,
                     is_short ? "the client waited for less than 5 s"
                              : "the leader was busy with earlier commands");
        return;
    }
    judge_violate(
        b, RULE_ANSWERS,
        JUDGE_WHERE(sim_reason(overtaken ? "request-overtaken" : "request-unanswered"),
                    judge_at_partition(fact->partition, node), made - SETTLED,
                    .marks = (found & IS_HIT) != 0 ? SIM_BY(CLIENT_MESSAGE) : 0,
                    .except = overtaken ? SIM_BY(CONFLICT) : 0),
        SIM_BLAME_ENGINE, fact->partition, -1,
        "request %llu got no response for %lld s, although no fault affected the partition and %s",
        (unsigned long long)fact->a, (long long)((b->now - made) / WG_SECOND),
        overtaken ? "later requests got responses" : "its leader was idle");
}

void sim_judges_request_routed(struct sim_judges *judges, wg_node_id node,
                               wg_partition_id partition, uint64_t request, bool is_hit) {
    struct answers *answers = answers_of(judges, partition);
    uint64_t found;
    if (answers != NULL && judge_map_get(&answers->under_way, request, &found)) {
        judge_map_put(&answers->under_way, request, found | (node + 1) << NODE_SHIFT | is_hit);
    }
}

const struct judge_rule judge_answers_rule = {
    .id = "answers",
    .demand =
        "In a healthy cluster no request times out, unless the leader is still busy with earlier "
        "requests.",
    .scope =
        "Requests with a timeout of 5 s or more, unless the network lost or delayed that request "
        "or its response. From 5 s before it, nothing may have disturbed the broker that was "
        "asked, the leader, or the followers that it needs for a majority. Here and in the other "
        "invariants about processing, faults of exporters and their sinks count only if writes "
        "are limited.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct answers),
    .release = release,
    .on = {.fact[SIM_FACT_REQUEST] = on_request,
           .fact[SIM_FACT_REPLY] = on_reply,
           .fact[SIM_FACT_REQUEST_TIMEOUT] = on_timeout},
};
