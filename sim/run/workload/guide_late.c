/* Workers, users and senders of messages that take hours or days to respond. A job is completed
 * without being activated, as a task list does, so it does not time out in the meantime. */
#include "sim/run/workload/guide.h"

static void wake_at(struct sim_workload *w, const struct thing *thing, wg_time at) {
    uint64_t taken;
    while (judge_map_get(&w->guide->late, (uint64_t)at, &taken)) {
        at++;
    }
    judge_map_put(&w->guide->late, (uint64_t)at, (uint64_t)thing->key);
    w->ports.set_timer(w->ports.ctx, TIMER_ID(TIMER_LATE_ANSWER, 0), at);
}

void guide_plan_late(struct sim_workload *w, struct thing *thing, wg_time now) {
    if (thing->due_ms == 0) {
        thing->due_ms = w->guide->log_ms + (thing->answer->after / WG_MS);
        thing->since = now;
        wake_at(w, thing, now + thing->answer->after);
    }
}

static void respond(struct sim_workload *w, struct thing *thing, wg_time now) {
    enum request_purpose purpose = PURPOSE_GUIDED;
    if (thing->value_type == WG_VT_JOB) {
        purpose = PURPOSE_COMPLETE;
    } else if (thing->value_type == WG_VT_USER_TASK) {
        purpose = PURPOSE_USER_TASK;
    }
    thing->has_waited = true;
    w->last_work = now;
    workload_job_add(w, purpose, wg_key_partition(thing->key), thing->key, now + 1);
}

void workload_guide_late_answer(struct sim_workload *w, wg_time now) {
    uint64_t key;
    if (!judge_map_get(&w->guide->late, (uint64_t)now, &key)) {
        return;
    }
    judge_map_remove(&w->guide->late, (uint64_t)now);
    struct thing *thing = guide_find(w->guide, (wg_key)key);
    if (thing != nullptr && guide_still_waits(thing) && !w->stopped) {
        respond(w, thing, now);
    }
}

void guide_advance_late(struct sim_workload *w, int64_t wall_ms, wg_time now) {
    struct thing *each;
    judge_map_free(&w->guide->late);
    w->guide->late = (struct judge_map){};
    TAILQ_FOREACH(each, &w->guide->all, in_order) {
        if (!guide_still_waits(each) || each->due_ms == 0) {
            continue;
        }
        if (each->due_ms <= wall_ms) {
            respond(w, each, now);
        } else {
            wake_at(w, each, now + ((each->due_ms - wall_ms) * WG_MS));
        }
    }
}
