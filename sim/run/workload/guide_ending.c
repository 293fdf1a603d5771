/* The end of a run with general processes, once no client asks for new instances. Whenever nothing
 * moves, the clocks of all brokers leap to the next timer, so a week costs as much as a second.
 * What would go on for ever is ended: a process that a timer starts is deleted, and instances that
 * still wait for somebody or something after many leaps or two minutes are cancelled. One that
 * waits for nothing is left for the judges.
 *
 * A few timers of one element fire together, after a leap to the last. A crowd would then cause a
 * backlog that no real cluster has, so the leap goes to the first, and the others keep their pace.
 * Such a round counts as one leap, and the two minutes begin again while it advances. */
#include "sim/base/epoch.h"
#include "sim/run/workload/guide.h"

#define LOOK_EVERY WG_SECOND
#define STILL_FOR (3 * WG_SECOND)
#define PATIENCE (2 * WG_MINUTE)
#define LEAPS_MOST 24u
#define CROWD 64u
#define LONG_INSTANCE 250u /* elements */
#define TRICKLE_PER_ELEMENT (100 * WG_MS)
#define FARTHEST_MS                                                                                \
    (INT64_C(100) * 365 * 24 * 3600 * 1000) /* clocks count nanoseconds in 64 bits */

static bool will_trigger(const struct guide *g, const struct thing *thing) {
    const struct thing *root = guide_find(g, thing->root);
    bool is_timed =
        thing->value_type == WG_VT_TIMER || (guide_still_waits(thing) && thing->due_ms != 0);
    return is_timed && !thing->ending && (root == NULL || !root->banned) &&
           thing->due_ms < SIM_EPOCH_MS + FARTHEST_MS;
}

/* The earliest timer or late answer, and those of the same element in other instances. */
struct group {
    const struct thing *first; /* NULL = there is none */
    int64_t last_ms;
    uint32_t size;
};

static struct group next_group(const struct guide *g) {
    const struct thing *first = NULL, *each;
    TAILQ_FOREACH(each, &g->all, in_order) {
        first =
            will_trigger(g, each) && (first == NULL || each->due_ms < first->due_ms) ? each : first;
    }
    struct group group = {.first = first};
    TAILQ_FOREACH(each, &g->all, in_order) {
        if (first != NULL && will_trigger(g, each) && each->process == first->process &&
            each->element == first->element) {
            group.last_ms = each->due_ms > group.last_ms ? each->due_ms : group.last_ms;
            group.size++;
        }
    }
    return group;
}

static void note_crowd(struct guide *g, struct group group) {
    g->is_crowded |= g->may_pace && group.size > CROWD;
}

/* Counts a leap, unless the group's round has begun. False if none is left. */
static bool enter_round(struct guide *g, struct group group) {
    note_crowd(g, group);
    if (g->is_crowded && group.first != NULL && group.first->due_ms <= g->round_until_ms) {
        return true;
    }
    if (g->leaps == LEAPS_MOST) {
        return false;
    }
    g->leaps += group.first != NULL;
    g->round_until_ms = group.last_ms;
    return true;
}

/* A crowd advances if instances end, or if timers fire that are older than the two minutes. */
static bool renews_patience(struct guide *g, wg_time now) {
    if (!g->is_crowded) {
        return false;
    }
    struct group group = next_group(g);
    bool advances = group.first != NULL && (group.first->since <= g->quiesced ||
                                            g->root_ended > g->quiesced + PATIENCE / 2);
    if (!advances || !enter_round(g, group)) {
        return false;
    }
    g->quiesced = now;
    return true;
}

/* False if there is nothing to leap to, or no leap is left. */
static bool leap(struct sim_workload *w, wg_time now) {
    struct guide *g = w->guide;
    struct group group = next_group(g);
    g->giving_up = !enter_round(g, group);
    if (g->giving_up || group.first == NULL) {
        return false;
    }
    int64_t stop = g->is_crowded ? group.first->due_ms : group.last_ms;
    w->ports.advance_clocks(w->ports.ctx, stop);
    guide_advance_late(w, stop, now);
    g->moved = w->last_work = now;
    return true;
}

/* Nobody is going to activate anything in them. */
static void end_idle_ad_hocs(struct sim_workload *w, wg_time now) {
    struct thing *each;
    TAILQ_FOREACH(each, &w->guide->all, in_order) {
        if (guide_is_idle_ad_hoc(w, each) && (w->guide->giving_up || !each->planned)) {
            w->guide->waiting += guide_cancel(w, each->root, now + 1);
        }
    }
}

static void end_the_endless(struct sim_workload *w, wg_time now) {
    struct guide *g = w->guide;
    struct thing *each;
    TAILQ_FOREACH(each, &g->all, in_order) {
        if (each->definition != 0 && !each->ending &&
            (g->timer_starts[each->process] > 0 || g->giving_up)) {
            each->ending = true;
            workload_job_add(w, PURPOSE_GUIDED, wg_key_partition(each->key), each->key, now + 1);
        } else if (g->giving_up && each->value_type != WG_VT_PROCESS_INSTANCE &&
                   each->value_type != WG_VT_INCIDENT) {
            g->waiting += guide_cancel(w, each->root, now + 1);
        }
    }
}

/* Somebody is about to answer, which a leap must not overtake. */
static bool is_busy(const struct sim_workload *w) {
    for (uint32_t i = 0; w->jobs_used > 0 && i < w->job_slots; i++) {
        if (w->jobs[i].used && w->jobs[i].attempts == 0 && guide_find(w->guide, w->jobs[i].job)) {
            return true;
        }
    }
    return false;
}

void workload_guide_ending(struct sim_workload *w, wg_time now) {
    struct guide *g = w->guide;
    if (g == NULL || w->stopped || !w->quiesced) {
        return;
    }
    if (g->quiesced == 0) {
        g->quiesced = now;
        note_crowd(g, next_group(g));
    }
    bool still = now - g->moved >= STILL_FOR && !is_busy(w);
    g->giving_up = g->giving_up || (now - g->quiesced >= PATIENCE && !renews_patience(g, now));
    if (g->has_start_timers && !g->giving_up) {
        end_the_endless(w, now);
    }
    bool has_leapt = still && !g->giving_up && leap(w, now);
    if (g->giving_up) {
        end_the_endless(w, now);
    }
    if (!has_leapt && g->any_has_ad_hoc && (still || g->giving_up)) {
        end_idle_ad_hocs(w, now);
    }
    w->ports.set_timer(w->ports.ctx, TIMER_ID(TIMER_ENDING, 0), now + LOOK_EVERY);
}

void workload_guide_resume(struct sim_workload *w) {
    if (w->guide != NULL) {
        w->guide->quiesced = 0;
        w->guide->leaps = 0;
        w->guide->giving_up = w->guide->is_crowded = false;
    }
}

void sim_workload_pace_ending(struct sim_workload *w) {
    if (w->guide != NULL) {
        w->guide->may_pace = true;
    }
}

bool workload_guide_is_pacing(const struct sim_workload *w) {
    return w->guide != NULL && w->quiesced && !w->stopped && w->guide->is_crowded &&
           !w->guide->giving_up;
}

wg_time workload_guide_trickle_pause(const struct sim_workload *w) {
    const struct guide *g = w->guide;
    bool is_known = g != NULL && g->may_pace && g->roots > 0;
    uint64_t elements = is_known ? g->ended_elements / g->roots : 0;
    return elements > LONG_INSTANCE ? (wg_time)elements * TRICKLE_PER_ELEMENT : 0;
}
