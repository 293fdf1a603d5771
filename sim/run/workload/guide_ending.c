/* The end of a run with general processes, once no client asks for new instances. Whenever nothing
 * moves, the clocks of all brokers leap to the next timer, so a week costs as much as a second.
 * What would go on for ever is ended: a process that a timer starts is deleted, and instances that
 * still wait for somebody or something after many leaps or two minutes are cancelled. One that
 * waits for nothing is left for the judges. */
#include "sim/base/epoch.h"
#include "sim/run/workload/guide.h"

#define LOOK_EVERY WG_SECOND
#define STILL_FOR (3 * WG_SECOND)
#define PATIENCE (2 * WG_MINUTE)
#define LEAPS_MOST 24u
#define FARTHEST_MS                                                                                \
    (INT64_C(100) * 365 * 24 * 3600 * 1000) /* clocks count nanoseconds in 64 bits */

static bool will_trigger(const struct guide *g, const struct thing *thing) {
    const struct thing *root = guide_find(g, thing->root);
    return thing->value_type == WG_VT_TIMER && !thing->ending && (root == NULL || !root->banned) &&
           thing->due_ms < SIM_EPOCH_MS + FARTHEST_MS;
}

/* When the earliest timer is due in all instances that wait for it; 0 = there is none. */
static int64_t next_stop(const struct guide *g) {
    const struct thing *first = NULL, *each;
    int64_t stop = 0;
    TAILQ_FOREACH(each, &g->all, in_order) {
        first =
            will_trigger(g, each) && (first == NULL || each->due_ms < first->due_ms) ? each : first;
    }
    TAILQ_FOREACH(each, &g->all, in_order) {
        if (first != NULL && will_trigger(g, each) && each->process == first->process &&
            each->element == first->element && each->due_ms > stop) {
            stop = each->due_ms;
        }
    }
    return stop;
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
    g->quiesced = g->quiesced == 0 ? now : g->quiesced;
    bool still = now - g->moved >= STILL_FOR && !is_busy(w);
    g->giving_up |= now - g->quiesced >= PATIENCE || (still && g->leaps == LEAPS_MOST);
    if (g->giving_up || g->has_start_timers) {
        end_the_endless(w, now);
    }
    int64_t stop = still && !g->giving_up ? next_stop(g) : 0;
    if (stop != 0) {
        w->ports.advance_clocks(w->ports.ctx, stop);
        g->leaps++;
        g->moved = w->last_work = now;
    } else if (g->any_has_ad_hoc && (still || g->giving_up)) {
        end_idle_ad_hocs(w, now);
    }
    w->ports.set_timer(w->ports.ctx, TIMER_ID(TIMER_ENDING, 0), now + LOOK_EVERY);
}

void workload_guide_resume(struct sim_workload *w) {
    if (w->guide != NULL) {
        w->guide->quiesced = 0;
        w->guide->leaps = 0;
        w->guide->giving_up = false;
    }
}
