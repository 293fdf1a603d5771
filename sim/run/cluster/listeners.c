/* Who hears of what happens: the run's hash, the trace, the judges, the stories, the triggers.
 *
 * Invariant: facts and claims reach the judges in the order in which they happened. */
#include "sim/run/cluster/listeners.h"

#include "sim/run/cluster/cluster.h"
#include "sim/run/cluster/second_process.h"
#include "sim/run/cluster/service_line.h"
#include "sim/run/cluster/triggers.h"
#include "sim/run/observers/named_trace.h"
#include "sim/run/observers/trace_text.h"
#include "sim/world/fact_hash.h"
#include "sim/world/shortcuts.h"
#include "reports/moment.h"

/* Whether the old disks come back is not known yet: judges hear of the new ones when they stay. */
static bool is_of_new_disk(const struct sim_fact *fact) {
    return (fact->kind >= SIM_FACT_DISK_OPEN && fact->kind <= SIM_FACT_DISK_DAMAGED) ||
           fact->kind == SIM_FACT_DISK_ERROR || fact->kind == SIM_FACT_DISK_REFUSED ||
           fact->kind == SIM_FACT_DISK_WIPED;
}

#define POSITION_DISTRIBUTED 3 /* the cause in WG_CLAIM_EXPORTER_POSITION */

/* Frequent kinds, of which timeline and story tell only when a red run is repeated. */
#define EVERYDAY_FACTS                                                                             \
    (1ULL << SIM_FACT_MESSAGE_SENT | 1ULL << SIM_FACT_MESSAGE_DELIVERED |                          \
     1ULL << SIM_FACT_DISK_WRITE | 1ULL << SIM_FACT_DISK_SYNCED | 1ULL << SIM_FACT_PLUGIN_CALL |   \
     1ULL << SIM_FACT_PLUGIN_ACK | 1ULL << SIM_FACT_SINK_PUT | 1ULL << SIM_FACT_SINK_DURABLE)
#define EVERYDAY_CLAIMS                                                                            \
    (1ULL << WG_CLAIM_APPEND | 1ULL << WG_CLAIM_COMMIT | 1ULL << WG_CLAIM_PROCESSED |              \
     1ULL << WG_CLAIM_EXPORTER_POSITION)

_Static_assert(((EVERYDAY_FACTS | 1ULL << SIM_FACT_PLUGIN_RETURN) & SIM_BOXED_FACTS) == 0 &&
                   (EVERYDAY_CLAIMS & SIM_BOXED_CLAIMS) == 0,
               "the black box wants one of these");

void sim_listeners_init(struct sim_cluster *c) {
    bool watched = c->run->trace != NULL || c->run->earlier != NULL || c->history != NULL ||
                   c->exposure != NULL;
    c->ordinary = !watched && (c->run->env_flags & SIM_NO_DIRECT_FACTS) == 0;
}

void sim_listeners_hear_all(struct sim_cluster *c) { c->ordinary = false; }

void sim_listeners_resume(struct sim_cluster *c) {
    bool can_resume = !c->ordinary && !c->restoring;
    for (wg_node_id id = 0; can_resume && id < c->broker_count; id++) {
        can_resume = c->brokers[id]->twin == NULL;
    }
    if (can_resume) {
        sim_listeners_init(c);
    }
}

static inline bool is_told(const struct sim_cluster *c, uint64_t everyday, uint32_t kind) {
    return c->timeline != NULL && ((everyday >> kind & 1) == 0 || c->run->earlier != NULL);
}

static void keep_for_reports(struct sim_cluster *c, const struct sim_fact *fact) {
    if ((SIM_BOXED_FACTS >> fact->kind & 1) != 0) {
        c->hooks->box_fact(c, fact);
    } else {
        c->hooks->delays_fact(c->delays, fact);
    }
}

#define MEASURED_FACTS (SIM_USAGE_FACTS | SIM_AVAILABILITY_FACTS | 1ULL << SIM_FACT_OBJECT)

static void measure(struct sim_cluster *c, const struct sim_fact *fact) {
    if ((SIM_USAGE_FACTS >> fact->kind & 1) != 0) {
        c->hooks->usage_fact(c->usage, fact);
    }
    if ((SIM_AVAILABILITY_FACTS >> fact->kind & 1) != 0) {
        c->hooks->availability_fact(c->availability, fact);
    }
    if (fact->kind == SIM_FACT_OBJECT) {
        c->hooks->store_fact(c, fact);
    }
}

static void __attribute__((noinline)) tell_all(struct sim_cluster *c, const struct sim_fact *fact) {
    if (c->named_trace != NULL) {
        sim_named_trace_fact(c->named_trace, fact);
    } else if (c->run->trace != NULL) {
        sim_trace_fact(c->run->trace, fact);
    }
    if (!sim_duplicate_hides_fact(c, fact) && !(c->restoring && is_of_new_disk(fact))) {
        if (((SIM_DELAYS_FACTS | SIM_BOXED_FACTS) >> fact->kind & 1) != 0) {
            keep_for_reports(c, fact);
        }
        if ((SIM_LOG_SIZES_FACTS >> fact->kind & 1) != 0) {
            c->hooks->log_sizes_fact(c->log_sizes, fact);
        }
        if ((MEASURED_FACTS >> fact->kind & 1) != 0) {
            measure(c, fact);
        }
        sim_judges_fact(c->judges, fact);
    }
    if (is_told(c, EVERYDAY_FACTS, fact->kind)) {
        c->hooks->timeline_fact(c, fact);
    }
    if (c->history != NULL) {
        sim_history_fact(c->history, fact);
    }
    if (c->exposure != NULL) {
        if (fact->kind == SIM_FACT_FAULT_END && c->port != NULL) {
            sim_exposure_refusals(c->exposure, sim_plugin_port_counters(c->port).first_refusals);
        }
        sim_exposure_fact(c->exposure, fact);
    }
    sim_triggers_fact(c, fact);
    sim_situations_fact(c->situations, fact);
    if (c->services != NULL) {
        c->hooks->incident_marks_fact(c->incident_marks, fact);
        sim_service_line_fact(c, fact);
    }
}

__attribute__((noinline)) void sim_cluster_fact(void *ctx, const struct sim_fact *fact) {
    struct sim_cluster *c = ctx;
    struct sim_fact dated;
    if (fact->at != c->now) {
        dated = *fact;
        dated.at = c->now;
        fact = &dated;
    }
    SIM_ASSERT_ON(fact->node, fact->partition <= c->partition_count);
    sim_run_hash_fact(&c->hash, fact);
    tell_all(c, fact);
}

/* The assertions let the compiler drop from each listener what it does with other kinds. */
static inline void tell_of_export(struct sim_cluster *c, const struct sim_fact *fact,
                                  uint32_t kind) {
    if ((SIM_DELAYS_FACTS >> kind & 1) != 0) {
        c->hooks->delays_fact(c->delays, fact);
    }
    SIM_ASSERT(fact->kind == kind);
    sim_judges_fact(c->judges, fact);
    SIM_ASSERT(fact->kind == kind);
    sim_triggers_fact(c, fact);
    SIM_ASSERT(fact->kind == kind);
    sim_situations_fact(c->situations, fact);
}

static inline bool is_wanted_by_more(const struct sim_cluster *c, uint32_t kind) {
    return (kind == SIM_FACT_PLUGIN_RETURN && (c->timeline != NULL || c->services != NULL)) ||
           ((kind == SIM_FACT_PLUGIN_CALL || kind == SIM_FACT_PLUGIN_ACK) && c->services != NULL);
}

void sim_cluster_everyday_fact(struct sim_cluster *c, const struct sim_fact *fact, uint32_t kind) {
    if (!c->ordinary || fact->kind != kind || fact->at != c->now || sim_fact_lacks_digest(fact) ||
        fact->partition > c->partition_count) {
        sim_cluster_fact(c, fact);
        return;
    }
    sim_run_hash_fact(&c->hash, fact);
    if (is_wanted_by_more(c, kind)) {
        tell_all(c, fact);
    } else if ((SIM_DELAYS_FACTS >> kind & 1) != 0 || kind == SIM_FACT_PLUGIN_RETURN) {
        tell_of_export(c, fact, kind);
    } else {
        sim_judges_fact(c->judges, fact);
    }
}

/* Marks the actor step that made the call, if there is one. */
static void __attribute__((noinline))
report_failed_call(struct sim_cluster *c, const struct sim_fact *fact) {
    struct sim_actor *actor = c->brokers[fact->node]->running;
    if (actor != NULL) {
        actor->marks |= fact->kind == SIM_FACT_DISK_ERROR ? SIM_BY(DISK_ERROR) : SIM_BY(DISK_FULL);
        sim_judges_marked_step(c->judges, c->now, fact->node, actor->partition, actor->marks);
    }
    sim_cluster_fact(c, fact);
    sim_judges_marked_step(c->judges, c->now, fact->node, 0, 0);
}

__attribute__((flatten)) void sim_cluster_disk_fact(void *ctx,
                                                    const struct sim_fact *restrict fact) {
    if (fact->kind == SIM_FACT_DISK_WRITE) {
        sim_cluster_everyday_fact(ctx, fact, SIM_FACT_DISK_WRITE);
    } else if (fact->kind == SIM_FACT_DISK_ERROR || fact->kind == SIM_FACT_DISK_REFUSED) {
        report_failed_call(ctx, fact);
    } else {
        sim_cluster_everyday_fact(ctx, fact, SIM_FACT_DISK_SYNCED);
    }
}

__attribute__((flatten)) void sim_cluster_net_fact(void *ctx,
                                                   const struct sim_fact *restrict fact) {
    sim_cluster_everyday_fact(ctx, fact, SIM_FACT_MESSAGE_SENT);
}

void sim_cluster_writes(void *ctx, const struct sim_writes *writes) {
    struct sim_cluster *c = ctx;
    struct sim_writes dated = *writes;
    dated.at = c->now;
    if (c->ordinary) {
        sim_run_hash_writes(&c->hash, dated);
        sim_judges_writes(c->judges, &dated);
        return;
    }
    while (dated.next < dated.end) {
        struct sim_fact fact = sim_writes_take(&dated);
        sim_cluster_fact(c, &fact);
    }
}

static void note_commit(struct sim_cluster *c, wg_node_id node, const struct wg_claim *claim) {
    SIM_ASSERT(claim->partition > 0);
    wg_index *committed = &c->committed[claim->partition - 1];
    *committed = claim->a > *committed ? claim->a : *committed;
    c->hooks->delays_commit(c->delays, claim->partition);
    sim_triggers_commit(c, node, claim->partition);
}

static void __attribute__((noinline))
tell_all_of_claim(struct sim_cluster *c, const struct sim_broker *from,
                  const struct wg_claim *claim) {
    wg_node_id node = from->id;
    if (c->run->trace != NULL && c->named_trace == NULL) {
        sim_trace_claim(c->run->trace, c->now, node, claim);
    }
    c->assertions += claim->kind == WG_CLAIM_ASSERTION;
    if (c->brokers[node] == from) {
        sim_judges_claim(c->judges, c->now, node, claim);
        sim_situations_claim(c->situations, c->now, node, claim);
        if (claim->kind == WG_CLAIM_SNAPSHOT || claim->kind == WG_CLAIM_SNAPSHOT_RECEIVED) {
            c->hooks->log_sizes_snapshot(c->log_sizes, node, claim);
            c->hooks->usage_snapshot(c->usage, node);
        } else if (claim->kind == WG_CLAIM_ROLE) {
            c->hooks->availability_claim(c->availability, node, claim);
        }
    } else {
        sim_judges_old_claim(c->judges, c->now, node, claim);
    }
    if (c->named_trace != NULL) {
        sim_named_trace_claim(c->named_trace, c->judges, c->now, node, claim);
    }
    if (claim->kind == WG_CLAIM_COMMIT) {
        note_commit(c, node, claim);
    } else if ((SIM_BOXED_CLAIMS >> claim->kind & 1) != 0) {
        c->hooks->box_claim(c, node, claim);
    }
    if (is_told(c, EVERYDAY_CLAIMS, claim->kind)) {
        c->hooks->timeline_claim(c, node, claim);
    }
    sim_triggers_claim(c, node, claim);
}

/* Whether it is of that kind, and was told. */
static inline bool tell_everyday_claim(struct sim_cluster *c, wg_node_id node,
                                       const struct wg_claim *claim, uint32_t kind) {
    if (claim->kind != kind) {
        return false;
    }
    sim_judges_claim(c->judges, c->now, node, claim);
    if (kind == WG_CLAIM_APPEND || kind == WG_CLAIM_COMMIT) {
        SIM_ASSERT(claim->kind == kind);
        sim_situations_claim(c->situations, c->now, node, claim);
    }
    if (kind == WG_CLAIM_COMMIT) {
        note_commit(c, node, claim);
    }
    return true;
}

static void note_distribution(const struct sim_cluster *c) {
    struct wg_moment *moment = c->run->first_moment;
    if (moment != NULL && c->t0 > 0 && c->now - c->t0 < moment->at_ns) {
        moment->distance_ns[WG_TIMER_DISTRIBUTION] = moment->at_ns - (c->now - c->t0);
    }
}

__attribute__((flatten)) void sim_cluster_claim(struct sim_cluster *c,
                                                const struct sim_broker *from,
                                                const struct wg_claim *claim) {
    wg_node_id node = from->id;
    SIM_ASSERT_ON(node, claim->partition <= c->partition_count);
    sim_run_hash_claim(&c->claim_hash, c->now, node, claim);
    if (claim->kind == WG_CLAIM_EXPORTER_POSITION && claim->c == POSITION_DISTRIBUTED) {
        note_distribution(c);
    }
    bool told = c->ordinary && (tell_everyday_claim(c, node, claim, WG_CLAIM_EXPORTER_POSITION) ||
                                tell_everyday_claim(c, node, claim, WG_CLAIM_APPEND) ||
                                tell_everyday_claim(c, node, claim, WG_CLAIM_COMMIT) ||
                                tell_everyday_claim(c, node, claim, WG_CLAIM_PROCESSED));
    if (!told) {
        tell_all_of_claim(c, from, claim);
    }
}
