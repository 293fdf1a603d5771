/* See lost_leaders.h. */
#include "sim/run/story/lost_leaders.h"

#include "reports/scenario_line.h"
#include "reports/wording.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"

#define FAULTS_NAMED 3u

struct outage {
    wg_partition_id partition;
    struct sim_period period; /* closed at the present time */
};

static wg_time length_until(const struct sim_period *period, wg_time now) {
    return (period->until < now ? period->until : now) - period->from;
}

/* The longest period of the partition that had no leader for longest. */
static struct outage worst_outage(const struct sim_cluster *c, const struct sim_leaders *leaders) {
    struct outage worst = {0};
    wg_time most = 0;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        const struct sim_periods *periods = sim_leaderless(leaders, p);
        struct sim_period longest = {0};
        wg_time total = 0;
        for (uint32_t i = 0; i < periods->list.count; i++) {
            const struct sim_period *own = sim_period_at(periods, i);
            wg_time length = length_until(own, c->now);
            total += length;
            if (length > longest.until - longest.from) {
                longest = (struct sim_period){.from = own->from, .until = own->from + length};
            }
        }
        if (total > most) {
            most = total;
            worst = (struct outage){p, longest};
        }
    }
    return worst;
}

/* Whether the fault can have taken a replica of the partition away at that time. */
static bool is_involved(const struct sim_cluster *c, const struct sim_timed_fault *fault,
                        wg_partition_id p, wg_time at) {
    static const char *const families[] = {"broker.", "network.", "disk.", "cluster."};
    const struct wg_partition_options *partition = &c->partitions[p - 1];
    bool hits_member = fault->node == WG_NODE_NONE, hits_raft = false;
    for (uint32_t m = 0; m < partition->member_count; m++) {
        hits_member |= partition->members[m] == fault->node;
    }
    for (size_t i = 0; i < sizeof families / sizeof *families; i++) {
        hits_raft |=
            strncmp(sim_fault_row(fault->kind)->name, families[i], strlen(families[i])) == 0;
    }
    return hits_member && hits_raft && fault->span.from <= at && at - WG_SECOND < fault->span.until;
}

static bool lacks_end(const struct sim_scenario *scenario, const struct sim_timed_fault *fault) {
    bool found = false, has_end = sim_fault_row(fault->kind)->is_momentary;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct sim_fault_options *own = &scenario->faults[i];
        if (own->line == fault->line && own->kind == fault->kind) {
            found = true;
            has_end |= own->duration > 0;
        }
    }
    return found && !has_end;
}

static struct wg_phrase fault_phrase(const struct sim_cluster *c,
                                     const struct sim_timed_fault *fault) {
    struct wg_phrase text =
        wg_fault_phrase(sim_fault_row(fault->kind)->name,
                        fault->node == WG_NODE_NONE ? -1 : (int64_t)fault->node, NULL);
    wg_phrase_add(&text, " at %s", wg_clock(fault->span.from - c->t0).text);
    if (fault->line > 0) {
        wg_phrase_add(&text, " (%s%s)", wg_line_phrase(fault->line).text,
                      lacks_end(c->scenario, fault) ? ", without `for`" : "");
    }
    return text;
}

static struct wg_phrase faults_at(const struct sim_cluster *c, const struct judge_deque *faults,
                                  wg_partition_id p, wg_time at) {
    struct wg_phrase text = {""};
    uint32_t count = 0, named = 0;
    for (uint32_t i = 0; i < faults->count; i++) {
        count += is_involved(c, judge_deque_at(faults, i), p, at);
    }
    for (uint32_t i = 0; i < faults->count && named < FAULTS_NAMED; i++) {
        const struct sim_timed_fault *fault = judge_deque_at(faults, i);
        if (is_involved(c, fault, p, at)) {
            wg_phrase_add(&text, "%s%s", named == 0 ? ", with " : wg_joint(named, count),
                          fault_phrase(c, fault).text);
            named++;
        }
    }
    if (count > named) {
        wg_phrase_add(&text, " and %u more", count - named);
    }
    return text;
}

struct sim_leader_loss sim_longest_leader_loss(const struct sim_cluster *c,
                                               const struct sim_leaders *leaders,
                                               const struct judge_deque *faults) {
    struct outage outage = worst_outage(c, leaders);
    if (outage.partition == 0) {
        return (struct sim_leader_loss){.lacked_majority = false};
    }
    const struct sim_periods *losses = sim_without_majority(leaders, outage.partition);
    uint32_t first = sim_periods_after(losses, outage.period.from);
    const struct sim_period *loss =
        first < losses->list.count ? sim_period_at(losses, first) : NULL;
    bool lacked_majority = loss != NULL && loss->from < outage.period.until;
    const struct sim_period *period = lacked_majority ? loss : &outage.period;
    struct wg_phrase text =
        wg_phrase("Partition %u %s for %s from %s%s.", outage.partition,
                  lacked_majority ? "had no majority of its replicas" : "waited for a new leader",
                  wg_span(length_until(period, c->now)).text, wg_clock(period->from - c->t0).text,
                  faults_at(c, faults, outage.partition, period->from).text);
    return (struct sim_leader_loss){text, lacked_majority};
}
