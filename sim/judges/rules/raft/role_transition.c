/* Checker role-transition: a replica that hangs while it starts, changes its role or stops is
 * reported before the next election or restart can hide it.
 *
 * Why a correct engine passes: each of these takes a few actor steps. They wait only for a slow
 * broker, for an exporter call that keeps the director from closing, and for a snapshot that is
 * being received. A leader installs its services once an entry of its term is committed.
 * Evidence: claims ROLE, TRANSITION, DIRECTOR and PARTITION_FAILED; the probe.
 * Memory: 16 bytes per replica. */
#include "sim/judges/rule.h"

#define LIMIT (10 * WG_SECOND)

struct transition {
    wg_time waited; /* without an explanation */
    bool excused, reported;
    bool director_opened; /* since services were last installed */
};

struct unfinished {
    const char *id, *text; /* NULL = the replica is where it should be */
};

static struct transition *transition_of(const struct sim_judges *b, wg_node_id node,
                                        wg_partition_id p) {
    return judge_state(b, RULE_ROLE_TRANSITION, judge_replica_number(b, node, p));
}

static bool has_committed_own_entry(const struct sim_judges *b, wg_node_id node,
                                    wg_partition_id p) {
    const struct judge_replica *replica = judge_replica(b, node, p);
    const struct judge_canon_entry *entry = judge_canon_at(judge_canon(b, p), replica->commit);
    return entry != NULL && entry->term == replica->term;
}

static struct unfinished find_unfinished(const struct sim_judges *b, wg_node_id node,
                                         wg_partition_id p) {
    const struct judge_replica *replica = judge_replica(b, node, p);
    const struct unfinished none = {NULL, NULL};
    bool leads = replica->role == WG_ROLE_LEADER;
    if (judge_is_stopping(b, node)) {
        bool stopped = replica->role == WG_ROLE_INACTIVE;
        return stopped
                   ? none
                   : (struct unfinished){"not-stopped", "was asked to stop, but is still running"};
    }
    if (replica->role == WG_ROLE_INACTIVE) {
        return replica->given_up ? none
                                 : (struct unfinished){"not-running",
                                                       "neither runs nor has reported a failure"};
    }
    if (replica->given_up) {
        return (struct unfinished){
            "failed-but-active", "has reported a failure, but has neither recovered nor left Raft"};
    }
    if (leads ? !has_committed_own_entry(b, node, p) : judge_life(b, node, p)->receiving) {
        return none;
    }
    if (!judge_services_fit(b, node, p)) {
        return (struct unfinished){
            "services-not-installed",
            leads ? "is the leader, but has not installed a leader's services"
                  : "is a follower, but has not installed a follower's services"};
    }
    return transition_of(b, node, p)->director_opened
               ? none
               : (struct unfinished){"director-not-opened", "has not opened its exporter director"};
}

/* Whether the broker's disk has a topology that lists the replica. */
static bool has_stored_topology(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct judge_replica_membership *replica = judge_replica_membership(b, node, p);
    return replica->opened_at != 0 && !replica->is_removed && !b->brokers[node].has_lost_own_files;
}

/* A broker opens no replica before it has read the topology, or received it from the others. */
static struct judge_disturbance find_disturbance(const struct sim_judges *b, wg_node_id node,
                                                 wg_partition_id p) {
    struct judge_place place = judge_at_replica(node, p);
    uint64_t causes = JUDGE_SLOWNESS;
    if (judge_members_change(b) && !judge_replica_membership(b, node, p)->is_open) {
        bool is_local = has_stored_topology(b, node, p);
        place = is_local ? judge_at_broker(node) : judge_at_cluster();
        causes |= JUDGE_DISK_CALLS | (is_local ? 0 : SIM_BY(SETTINGS_MESSAGE) | SIM_BY(DOWN));
    }
    return judge_disturbed(b, place, causes);
}

/* NULL = nothing delays it now. */
static const char *find_delay(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    struct judge_disturbance slow = find_disturbance(b, node, p);
    if (slow.until >= b->now - WG_SECOND) {
        return judge_cause_text(slow.cause);
    }
    bool waits = b->setup->probe.waits_for_exporter(b->setup->probe.ctx, node, p);
    return waits ? "an exporter call delayed a change of role" : NULL;
}

static void look_at(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    struct transition *t = transition_of(b, node, p);
    struct unfinished unfinished = find_unfinished(b, node, p);
    judge_weigh(b, RULE_ROLE_TRANSITION);
    if (unfinished.id == NULL) {
        *t = (struct transition){.director_opened = t->director_opened};
        return;
    }
    const char *delay = find_delay(b, node, p);
    if (delay != NULL) {
        if (!t->excused && b->now - judge_life(b, node, p)->role_since > LIMIT) {
            t->excused = true;
            judge_excuse(b, RULE_ROLE_TRANSITION, delay);
        }
        return;
    }
    t->waited += b->now - b->tick_at;
    if (t->waited > LIMIT && !t->reported) {
        t->reported = true;
        judge_violate(b, RULE_ROLE_TRANSITION, sim_reason(unfinished.id), SIM_BLAME_ENGINE, p, -1,
                      "the replica on broker %u %s after %lld s in which nothing delayed it", node,
                      unfinished.text, (long long)(t->waited / WG_SECOND));
    }
}

static void on_tick(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->partition_count && !b->shares_directory; p++) {
        const struct wg_partition_options *members = judge_members(b, p);
        for (uint32_t i = 0; i < members->member_count; i++) {
            if (b->brokers[members->members[i]].up) {
                look_at(b, members->members[i], p);
            }
        }
    }
}

static void on_start(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; judge_knows(b, fact->node, p); p++) {
        *transition_of(b, fact->node, p) = (struct transition){0};
    }
}

static void on_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct transition *t = transition_of(b, node, claim->partition);
    if (claim->kind == WG_CLAIM_TRANSITION) {
        t->director_opened = false;
    } else if (claim->kind == WG_CLAIM_DIRECTOR) {
        t->director_opened = t->director_opened || claim->a != 0;
    } else if (claim->kind == WG_CLAIM_SNAPSHOT_RECEIVED || claim->a == WG_ROLE_LEADER) {
        t->waited = 0; /* a new transition begins */
    }
}

const struct judge_rule judge_role_transition_rule = {
    .id = "role-transition",
    .demand =
        "Within 10 s, a replica on a broker that has started joins Raft or reports a failure, "
        "runs the services of its role, leaves Raft or recovers after a failure, and stops when "
        "asked to.",
    .scope =
        "Every replica, even while there are faults elsewhere. Time does not count while the "
        "broker is slow or frozen, an exporter call blocks the director, a snapshot is being "
        "received, a new leader has not committed an entry, or a fault keeps the topology from a "
        "broker that has started.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct transition),
    .on = {.fact[SIM_FACT_BROKER_START] = on_start,
           .claim[WG_CLAIM_ROLE] = on_claim,
           .claim[WG_CLAIM_TRANSITION] = on_claim,
           .claim[WG_CLAIM_DIRECTOR] = on_claim,
           .claim[WG_CLAIM_SNAPSHOT_RECEIVED] = on_claim,
           .tick = on_tick},
};
