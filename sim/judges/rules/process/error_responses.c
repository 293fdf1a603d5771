/* Checker error-responses: the rule at the end says what it demands.
 *
 * Sound: a processor takes requests one at a time, and responds in the step in which it releases a
 * command's place. So the requests that it has taken since its replay and not answered are at least
 * those that count against its limit. Batches on their way to Raft cannot be seen, so the append
 * limit is known to have room only when the log has been idle.
 * Evidence: requests as processors take them, responses as brokers send them; claim REPLAY_DONE.
 * Memory: a map entry per request in progress. */
#include "sim/judges/rule.h"

#include "sim/judges/rules/management/flow_control.h"
#include "sim/judges/rules/process/client_model.h"

#include <stdio.h>
#include <string.h>

#define SETTLED (15 * WG_SECOND)
#define IDLE (5 * WG_SECOND)
#define SETUP_RECORDS 1000    /* a longer log is past the identity setup */
#define RECORD_OVERHEAD 4096u /* a command needs room for its metadata and its rejection */

struct error_responses {
    struct judge_map unanswered; /* request -> copies */
    uint32_t count;              /* of these copies */
    wg_time replayed_at;         /* when it last replayed a command, or finished replay */
    struct {
        uint8_t value_type, intent;
        uint32_t bytes;
    } last; /* request taken */
};

static void release(void *state) { judge_map_free(&((struct error_responses *)state)->unanswered); }

static struct error_responses *own_of(const struct sim_judges *b, wg_node_id node,
                                      wg_partition_id p) {
    return judge_state(b, RULE_ERROR_RESPONSES, judge_replica_number(b, node, p));
}

void __attribute__((noinline)) sim_judges_request_taken(struct sim_judges *judges, wg_node_id node,
                                                        const struct wg_request *request) {
    struct error_responses *own = own_of(judges, node, request->partition);
    uint64_t copies = 0;
    judge_map_get(&own->unanswered, request->request_id, &copies);
    judge_map_put(&own->unanswered, request->request_id, copies + 1);
    own->count++;
    own->last.value_type = request->value_type;
    own->last.intent = request->intent;
    own->last.bytes = request->value.len;
}

/* False if the processor has not taken that request. */
static bool note_answered(struct error_responses *own, uint64_t request) {
    uint64_t copies;
    if (!judge_map_get(&own->unanswered, request, &copies)) {
        return false;
    }
    if (copies > 1) {
        judge_map_put(&own->unanswered, request, copies - 1);
    } else {
        judge_map_remove(&own->unanswered, request);
    }
    own->count--;
    return true;
}

static void on_replay_done(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct error_responses *own = own_of(b, node, claim->partition);
    release(own);
    *own = (struct error_responses){.replayed_at = b->now};
}

static void on_processed(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    if (claim->c != 0) {
        own_of(b, node, claim->partition)->replayed_at = b->now;
    }
}

/* --- causes ---------------------------------------------------------------------------------- */

struct rejected {
    struct sim_judges *b;
    wg_node_id node;
    wg_partition_id p;
    const struct error_responses *own;
};

static void violate(const struct rejected *r, const char *reason, const char *error,
                    const char *although) {
    char kind[JUDGE_KIND_TEXT];
    uint32_t type = (uint32_t)r->own->last.value_type << 8 | r->own->last.intent;
    /* A pause and a full disk each have their own error. */
    uint64_t except =
        (strcmp(reason, "disk-not-full") == 0 ? SIM_BY(PAUSE) : 0) |
        (strcmp(reason, "internal-error") == 0 ? SIM_BY(PAUSE) | SIM_BY(WATERMARK) : 0);
    judge_violate(r->b, RULE_ERROR_RESPONSES,
                  JUDGE_WHERE(sim_reason(reason), judge_at_majority(r->node, r->p, 0),
                              r->b->now - SETTLED, .except = except),
                  SIM_BLAME_ENGINE, r->p, -1, "broker %u rejected %s with %s, although %s", r->node,
                  judge_kind_name(r->b, WG_COMMAND << 16 | type, kind), error, although);
}

static void check_requests(const struct rejected *r) {
    if (r->b->setup->request_limit.enabled == 0 ||
        r->own->count < judge_lowest_request_limit(r->b, r->node, r->p)) {
        char although[96];
        snprintf(although, sizeof although,
                 "only %u requests were in progress, which flowControl.request allows",
                 r->own->count);
        violate(r, "request-limit-not-reached", "RESOURCE_EXHAUSTED", although);
    }
}

static void check_appends(const struct rejected *r) {
    struct sim_judges *b = r->b;
    if (r->own->last.bytes + RECORD_OVERHEAD > b->setup->max_message_bytes) {
        return;
    }
    if (b->paces[r->p - 1].last_commit > b->now - IDLE ||
        judge_canon(b, r->p)->candidates.count > 0) {
        judge_excuse(b, RULE_ERROR_RESPONSES, "the log was busy and may have been at its limit");
    } else {
        violate(r, "append-limit-not-reached", "RESOURCE_EXHAUSTED",
                "no entry was waiting to be committed");
    }
}

static void check_exhausted(const struct rejected *r, uint8_t what) {
    const struct sim_judges *b = r->b;
    if (what == WG_EXHAUSTED_REQUESTS) {
        check_requests(r);
    } else if (what == WG_EXHAUSTED_WRITES) {
        if (!judge_limits_writes(b, r->node)) {
            violate(r, "write-limit-not-set", "RESOURCE_EXHAUSTED", "it has no write limit");
        } else if (!judge_note_write_rejection(r->b, r->node, r->p)) {
            judge_excuse(r->b, RULE_ERROR_RESPONSES, "the write rate may have been at its limit");
        }
    } else if (what != WG_EXHAUSTED_DISK) {
        check_appends(r);
    } else if ((b->brokers[r->node].space & SIM_SPACE_NO_PROCESSING) == 0) {
        violate(r, "disk-not-full", "RESOURCE_EXHAUSTED", "its disk had enough free space");
    }
}

/* A new leader first waits for its exporters to close, replays, and writes the identity setup. */
static void check_leader_mismatch(const struct rejected *r) {
    const struct sim_judges *b = r->b;
    wg_time since = b->now - SETTLED;
    if (judge_leader(b, r->p) != r->node) {
        return;
    }
    bool slows_setup = judge_limits_writes(b, r->node) || b->setup->append_limit < SETUP_RECORDS;
    bool may_be_starting = r->own->replayed_at > since ||
                           (slows_setup && judge_canon(b, r->p)->last_position < SETUP_RECORDS);
    if (may_be_starting) {
        judge_excuse(r->b, RULE_ERROR_RESPONSES, "the leader had not started processing yet");
    } else {
        violate(r, "leader-rejects", "PARTITION_LEADER_MISMATCH",
                "it had led the partition undisturbed for 15 s");
    }
}

void __attribute__((noinline)) sim_judges_response_sent(struct sim_judges *judges, wg_time at,
                                                        wg_node_id node,
                                                        const struct wg_reply *reply) {
    struct error_responses *own = own_of(judges, node, reply->partition);
    judge_client_model_response_sent(judges, node, reply);
    if (!note_answered(own, reply->request_id) || reply->error == WG_ERR_NONE) {
        return;
    }
    judges->now = at;
    judge_weigh(judges, RULE_ERROR_RESPONSES);
    struct rejected r = {judges, node, reply->partition, own};
    if (reply->error == WG_ERR_RESOURCE_EXHAUSTED) {
        check_exhausted(&r, reply->exhausted);
    } else if (reply->error == WG_ERR_PARTITION_LEADER_MISMATCH) {
        check_leader_mismatch(&r);
    } else if (reply->error != WG_ERR_MALFORMED_REQUEST) {
        violate(&r, "internal-error", "INTERNAL_ERROR", "nothing had disrupted the partition");
    } else if (own->last.bytes > 0 &&
               (own->last.value_type != WG_VT_JOB || own->last.intent != WG_JOB_TIME_OUT)) {
        violate(&r, "request-not-malformed", "MALFORMED_REQUEST", "the request was valid");
    }
}

const struct judge_rule judge_error_responses_rule = {
    .id = "error-responses",
    .demand = "A broker rejects a request only for a cause: RESOURCE_EXHAUSTED if a limit of "
              "`flowControl` or the disk watermark is reached, PARTITION_LEADER_MISMATCH if it is "
              "not processing as the leader, MALFORMED_REQUEST if the request is invalid, and "
              "INTERNAL_ERROR after a disruption.",
    .scope =
        "Every error response. The request limit is compared with the requests in progress, "
        "using the lowest value that `aimd` can have reached with the observed latencies. The "
        "append limit is accepted as a cause unless the log is idle; the write limit is checked by "
        "flow-control. Leadership, disk space and internal "
        "errors are checked from 15 s after the last disruption.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct error_responses),
    .release = release,
    .on = {.claim[WG_CLAIM_REPLAY_DONE] = on_replay_done,
           .claim[WG_CLAIM_PROCESSED] = on_processed},
};
