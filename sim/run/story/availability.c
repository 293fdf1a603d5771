/* Collects faults and the periods in which exporters were late. At the end, it matches each fault
 * with these, with the periods without a leader and with the clients' disruptions. */
#include "sim/run/story/availability.h"

#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"
#include "sim/run/story/backlogs.h"
#include "sim/run/story/disruptions.h"
#include "sim/run/story/lost_leaders.h"

#include <stdlib.h>

#define RANDOM_FAULTS_LISTED 20u
#define MOMENT WG_SECOND /* in which a fault without a duration takes effect */
#define SETTLING (100 * WG_MS) /* in which work that was under way can still succeed */
#define AFTERMATH (30 * WG_SECOND) /* of a fault, in which delays are not the usual ones */
#define LONGEST_USUAL_DELAY ((SIM_LATE_SECONDS + SIM_BACKLOG_SECONDS) * WG_SECOND)

struct sim_availability {
    const struct sim_cluster *c;
    struct sim_leaders *leaders;
    struct sim_disruptions *disruptions;
    struct judge_deque faults; /* by number - 1 */
    uint32_t lasting_faults;
    wg_time calm_from;          /* unless there are any */
    struct sim_periods *delays; /* by exporter, then by partition; only those near faults stay */
    uint32_t stream_count;
    wg_time *usual_delays; /* by exporter: its longest without a fault, such as that of a bulk */
    bool has_converged;
};

struct sim_availability *sim_availability_new(const struct sim_cluster *c) {
    struct sim_availability *all = sim_must_zeros(sizeof *all);
    all->c = c;
    all->leaders = sim_leaders_new(c);
    all->disruptions = sim_disruptions_new(c->partition_count);
    all->faults.elem = sizeof(struct sim_timed_fault);
    all->stream_count = c->scenario->exporter_count * c->partition_count;
    all->delays = sim_must_zeros((all->stream_count + 1) * sizeof *all->delays);
    all->usual_delays = sim_must_zeros((c->scenario->exporter_count + 1) * sizeof(wg_time));
    return all;
}

void sim_availability_free(struct sim_availability *all) {
    for (uint32_t i = 0; i < all->stream_count; i++) {
        judge_deque_free(&all->delays[i].list);
    }
    sim_leaders_free(all->leaders);
    sim_disruptions_free(all->disruptions);
    judge_deque_free(&all->faults);
    free(all->delays);
    free(all->usual_delays);
    free(all);
}

/* --- during the run --------------------------------------------------------------------------- */

static void end_fault(struct sim_availability *all, uint32_t number) {
    struct sim_timed_fault *fault = judge_deque_at(&all->faults, number - 1);
    if (fault->span.until == WG_TIME_NEVER) {
        fault->span.until = all->c->now;
        all->calm_from = all->c->now + AFTERMATH;
        all->lasting_faults--;
    }
}

static const char *target_of(const struct sim_cluster *c, const struct sim_fault_action *action) {
    return action->exporter >= 0  ? c->exporters[action->exporter].id
           : action->service != 0 ? c->scenario->services[action->service - 1].id
                                  : NULL;
}

static wg_partition_id led_partition(const struct sim_cluster *c,
                                     const struct sim_fault_action *action) {
    if (action->entry == 0 || action->entry > c->scenario->fault_count) {
        return 0;
    }
    const struct sim_fault_options *fault = &c->scenario->faults[action->entry - 1];
    return fault->target_kind == SIM_TARGET_LEADER_OF ? fault->target : 0;
}

void sim_availability_fault(struct sim_availability *all, const struct sim_fault_action *action) {
    if (action->number > all->faults.count) {
        SIM_ASSERT(action->number == all->faults.count + 1);
        *(struct sim_timed_fault *)judge_deque_push_blank(&all->faults) =
            (struct sim_timed_fault){{.from = action->begin, .until = WG_TIME_NEVER},
                                     action->kind,
                                     action->line,
                                     action->entry,
                                     action->node,
                                     target_of(all->c, action),
                                     led_partition(all->c, action)};
        all->lasting_faults++;
    }
    if (sim_fault_row(action->kind)->is_momentary) {
        end_fault(all, action->number);
    }
    sim_leaders_review(all->leaders);
}

void sim_availability_fact(struct sim_availability *all, const struct sim_fact *fact) {
    if (fact->kind == SIM_FACT_FAULT_END) {
        end_fault(all, (uint32_t)fact->a);
    } else if (fact->kind == SIM_FACT_BROKER_END) {
        sim_leaders_broker_ended(all->leaders, fact->node);
    } else if (all->c->scenario_end == NULL) {
        sim_disruptions_fact(all->disruptions, fact);
    }
}

void sim_availability_claim(struct sim_availability *all, wg_node_id node,
                            const struct wg_claim *claim) {
    sim_leaders_claim(all->leaders, node, claim);
}

void sim_availability_late(struct sim_availability *all, uint32_t exporter, wg_partition_id p,
                           bool is_late, wg_time idle_before) {
    struct sim_periods *delays = &all->delays[exporter * all->c->partition_count + p - 1];
    if (all->c->scenario_end != NULL) {
        return;
    }
    if (is_late) {
        wg_time committed_by = all->c->now - SIM_LATE_SECONDS * WG_SECOND;
        sim_period_open(delays, committed_by - WG_SECOND, committed_by);
        sim_last_period(delays)->idle_before = idle_before;
        return;
    }
    struct sim_period *last = sim_last_period(delays);
    last->until = all->c->now;
    if (all->lasting_faults == 0 &&
        (all->calm_from == 0 || last->from - last->idle_before >= all->calm_from)) {
        wg_time delay = last->until - last->from, *usual = &all->usual_delays[exporter];
        *usual = delay > *usual && delay <= LONGEST_USUAL_DELAY ? delay : *usual;
        judge_deque_pop_back(&delays->list, 1);
    }
}

/* --- at its end ------------------------------------------------------------------------------- */

/* Sampling can make the same delay look a second longer. The cause of a long one may lie in the
 * idle time before it. */
static void drop_usual_delays(struct sim_periods *delays, wg_time usual) {
    uint32_t kept = 0;
    for (uint32_t i = 0; i < delays->list.count; i++) {
        struct sim_period delay = *sim_period_at(delays, i);
        if (delay.until > delay.from + usual + WG_SECOND) {
            wg_time idle = delay.until - delay.from > LONGEST_USUAL_DELAY ? delay.idle_before : 0;
            delay.from -= idle;
            delay.idle_before -= idle;
            *sim_period_at(delays, kept++) = delay;
        }
    }
    judge_deque_pop_back(&delays->list, delays->list.count - kept);
}

static wg_time later(wg_time a, wg_time b) { return a > b ? a : b; }

static int64_t time_until(wg_time from, wg_time end) {
    return end == WG_TIME_NEVER ? WG_UNKNOWN_TIME : end - from;
}

/* The outages of one activity that count for a fault. */
struct outages {
    wg_time longest, end; /* `end` is WG_TIME_NEVER if the recovery is unknown */
};

static bool fault_starts_within(const struct sim_availability *all, wg_time from, wg_time until) {
    uint32_t low = 0, high = all->faults.count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (((const struct sim_timed_fault *)judge_deque_at(&all->faults, middle))->span.from <
            from) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low < all->faults.count &&
           ((const struct sim_timed_fault *)judge_deque_at(&all->faults, low))->span.from <= until;
}

/* An outage counts from the start of the fault, unless the cluster still worked under that fault.
 * It then counts from its own start; or not at all, if it began with another fault and ended while
 * this one lasted. */
static void add_outages(const struct sim_availability *all, const struct sim_periods *periods,
                        struct sim_period fault, struct outages *sum) {
    for (uint32_t i = sim_periods_after(periods, fault.from);
         i < periods->list.count && sim_period_at(periods, i)->from < fault.until; i++) {
        const struct sim_period *outage = sim_period_at(periods, i);
        wg_time worked_at = outage->from - outage->idle_before;
        bool began_later = worked_at > fault.from + SETTLING;
        if (began_later && outage->until <= fault.until &&
            fault_starts_within(all, worked_at - SETTLING, outage->noticed + MOMENT)) {
            continue;
        }
        wg_time start = began_later ? outage->noticed : fault.from;
        sum->longest = later(sum->longest, outage->until - start);
        sum->end = later(sum->end, outage->until);
    }
}

static void set_times(struct wg_recovery *recovery, enum wg_activity activity, struct outages sum,
                      wg_time fault_end) {
    bool is_known = sum.end != WG_TIME_NEVER;
    recovery->after_ns[activity] = is_known ? sum.longest : WG_UNKNOWN_TIME;
    recovery->after_end_ns[activity] = time_until(fault_end, later(sum.end, fault_end));
}

static struct wg_recovery recovery_from(const struct sim_availability *all,
                                        struct sim_timed_fault fault) {
    const struct sim_cluster *c = all->c;
    struct sim_period span = fault.span;
    wg_time lasted = (span.until < c->now ? span.until : c->now) - span.from;
    span.until = lasted == 0 ? span.from + MOMENT : span.until;
    struct outages leading = {0};
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        add_outages(all, sim_leaderless(all->leaders, p), span, &leading);
    }
    struct outages processing = leading, exporting = leading;
    uint32_t idle = 0;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        add_outages(all, sim_disruptions_of(all->disruptions, p), span, &processing);
        idle += !sim_has_worked_since(all->disruptions, p, span.from);
    }
    for (uint32_t i = 0; i < all->stream_count; i++) {
        add_outages(all, &all->delays[i], span, &exporting);
    }
    struct wg_recovery recovery = {.line = fault.line,
                                   .entry = fault.entry,
                                   .broker = fault.node == WG_NODE_NONE ? -1 : (int32_t)fault.node,
                                   .at_ns = span.from - c->t0,
                                   .for_ns = lasted};
    if (idle > 0 && processing.end != WG_TIME_NEVER) {
        processing.end = WG_TIME_NEVER;
        recovery.absence[WG_OF_PROCESSING] =
            idle == c->partition_count ? WG_NOTHING_TO_MEASURE : WG_NOT_MEASURED;
    } else if (all->has_converged && leading.end != WG_TIME_NEVER) {
        recovery.absence[WG_OF_PROCESSING] = WG_NOT_MEASURED;
    }
    bool has_no_stream = all->stream_count == 0 || c->scenario->workload_count == 0;
    if (has_no_stream || (exporting.end == 0 && processing.end == WG_TIME_NEVER)) {
        exporting.end = WG_TIME_NEVER; /* no record put it to the test */
        recovery.absence[WG_OF_EXPORTING] =
            has_no_stream ? WG_NOTHING_TO_MEASURE : recovery.absence[WG_OF_PROCESSING];
    }
    set_times(&recovery, WG_OF_PROCESSING, processing, span.from + lasted);
    set_times(&recovery, WG_OF_EXPORTING, exporting, span.from + lasted);
    return recovery;
}

/* A fault on several brokers has an action for each. Advances *next past them. */
static struct sim_timed_fault take_fault(const struct sim_availability *all, uint32_t *next) {
    struct sim_timed_fault fault =
        *(struct sim_timed_fault *)judge_deque_at(&all->faults, (*next)++);
    for (; *next < all->faults.count; ++*next) {
        const struct sim_timed_fault *other = judge_deque_at(&all->faults, *next);
        if (other->kind != fault.kind || other->entry != fault.entry ||
            other->span.from != fault.span.from || other->span.until != fault.span.until) {
            break;
        }
        fault.node = WG_NODE_NONE;
        fault.target = other->target == fault.target ? fault.target : NULL;
        fault.leader_of = 0;
    }
    return fault;
}

/* Of the faults so far. */
struct slowest {
    uint64_t times[2 * WG_ACTIVITIES]; /* from the start, and from the end of a fault */
    bool has_absence[WG_ACTIVITIES][WG_ABSENCES];
};

/* Whether it changes the slowest recovery, or adds a reason why that is unknown. */
static bool raise_slowest(struct slowest *slowest, const struct wg_recovery *recovery) {
    bool raised = false;
    for (uint32_t i = 0; i < 2 * WG_ACTIVITIES; i++) {
        struct wg_figure own = wg_recovery_time(recovery, i / 2, i % 2 == 1);
        bool *has_absence = &slowest->has_absence[i / 2][recovery->absence[i / 2]];
        raised = raised || (own.known ? own.value > slowest->times[i] : !*has_absence);
        slowest->times[i] = own.value > slowest->times[i] ? own.value : slowest->times[i];
        *has_absence |= !own.known;
    }
    return raised;
}

static void fill_recoveries(const struct sim_availability *all, struct wg_availability *result) {
    struct slowest slowest = {};
    result->recoveries = sim_must_alloc((all->faults.count + 1) * sizeof *result->recoveries);
    for (uint32_t next = 0, random = 0; next < all->faults.count;) {
        struct sim_timed_fault fault = take_fault(all, &next);
        struct wg_recovery recovery = recovery_from(all, fault);
        bool is_listed = fault.line != 0 || random++ < RANDOM_FAULTS_LISTED;
        if (raise_slowest(&slowest, &recovery) || is_listed) {
            recovery.fault = sim_must_copy(sim_fault_row(fault.kind)->name);
            recovery.target = fault.target == NULL ? NULL : sim_must_copy(fault.target);
            recovery.leader_of = fault.leader_of;
            result->recoveries[result->recovery_count++] = recovery;
        } else {
            result->unlisted++;
        }
    }
}

void sim_availability_converged(struct sim_availability *all) { all->has_converged = true; }

struct wg_percentiles sim_availability_latencies(const struct sim_availability *all) {
    return sim_request_latencies(all->disruptions, all->c->now);
}

wg_time sim_time_without_leader(const struct sim_availability *all, wg_partition_id p) {
    const struct sim_periods *periods = sim_leaderless(all->leaders, p);
    wg_time total = 0, now = all->c->now;
    for (uint32_t i = 0; i < periods->list.count; i++) {
        const struct sim_period *period = sim_period_at(periods, i);
        total += (period->until < now ? period->until : now) - period->from;
    }
    return total;
}

struct wg_availability *sim_availability_finish(struct sim_availability *all) {
    const struct sim_cluster *c = all->c;
    struct wg_availability *result = sim_must_zeros(sizeof *result);
    result->has_converged = all->has_converged;
    result->partition_count = c->partition_count;
    result->leaderless_ns = sim_must_alloc(c->partition_count * sizeof *result->leaderless_ns);
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        result->leaderless_ns[p - 1] = sim_time_without_leader(all, p);
        for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
            drop_usual_delays(&all->delays[e * c->partition_count + p - 1], all->usual_delays[e]);
        }
    }
    result->longest_disruption_ns = time_until(0, sim_disruptions_finish(all->disruptions));
    fill_recoveries(all, result);
    struct sim_leader_loss loss = sim_longest_leader_loss(c, all->leaders, &all->faults);
    result->leader_loss = loss.sentence.text[0] == '\0' ? NULL : sim_must_copy(loss.sentence.text);
    result->lacked_majority = loss.lacked_majority;
    return result;
}
