/* Checker exporter-controller: the timers, retries and position that a director gives an exporter.
 *
 * A director handles a return at once unless its broker is slow, so a timer's due time is known.
 * Timers and retries come before other work. One is late only if the director is seen idle, or
 * exporting past it, several times in a row without another call in between.
 * Evidence: the calls and their actions (controller.h), and facts PLUGIN_RETURN.
 * Memory: 32 bytes per timer. */
#include "sim/judges/controller.h"

#include "sim/judges/rule.h"

#define OVERDUE WG_SECOND
#define LOOK_EVERY (900 * WG_MS)
#define MOST_LOOKS 3u

struct timer {
    uint32_t exporter, number;
    bool serves_requests; /* it also fires when an HTTP request ends */
    wg_time set_at;
    wg_time due; /* by the broker's own clock; WG_TIME_NEVER = it is not set */
};

struct retry {
    uint32_t exporter;
    uint32_t failures; /* of any exporter with this record */
    wg_position position;
    wg_time failed_at;
    wg_time due; /* by the broker's own clock; 0 = none is needed */
};

struct director {
    struct judge_deque timers; /* of open instances */
    struct retry retry;
    uint32_t looks; /* that found something overdue */
    wg_time next_look;
};

static void release(void *state) { judge_deque_free(&((struct director *)state)->timers); }

static struct director *director_of(const struct sim_judges *b, wg_node_id node,
                                    wg_partition_id p) {
    return judge_state(b, RULE_EXPORTER_CONTROLLER, judge_replica_number(b, node, p));
}

static struct timer *timer_of(struct director *director, uint32_t exporter, uint32_t number) {
    for (uint32_t i = 0; i < director->timers.count; i++) {
        struct timer *timer = judge_deque_at(&director->timers, i);
        if (timer->exporter == exporter && timer->number == number) {
            return timer;
        }
    }
    director->timers.elem = sizeof(struct timer);
    struct timer *timer = judge_deque_push(&director->timers);
    *timer = (struct timer){.exporter = exporter, .number = number, .due = WG_TIME_NEVER};
    return timer;
}

static void remove_timer(struct director *director, struct timer *timer) {
    *timer = *(struct timer *)judge_deque_at(&director->timers, director->timers.count - 1);
    judge_deque_pop_back(&director->timers, 1);
}

static void unset(struct director *director, struct timer *timer) {
    timer->due = WG_TIME_NEVER;
    if (!timer->serves_requests) {
        remove_timer(director, timer);
    }
}

/* The end of a request may still reach an instance that was closed and opened again. */
static void forget_exporter(struct director *director, uint32_t exporter, bool is_destroyed) {
    for (uint32_t i = director->timers.count; i > 0; i--) {
        struct timer *timer = judge_deque_at(&director->timers, i - 1);
        if (timer->exporter == exporter && (is_destroyed || !timer->serves_requests)) {
            remove_timer(director, timer);
        }
    }
    director->retry.due = 0;
}

/* --- calls ------------------------------------------------------------------------------------ */

static void check_fired(struct sim_judges *b, wg_node_id node, const struct wg_plugin_call *call) {
    struct director *director = director_of(b, node, call->partition);
    struct timer *timer = timer_of(director, call->exporter, call->timer);
    wg_time early = timer->due - judge_own_time(b, node);
    judge_weigh(b, RULE_EXPORTER_CONTROLLER);
    if (!timer->serves_requests && timer->due == WG_TIME_NEVER) {
        judge_violate(b, RULE_EXPORTER_CONTROLLER, sim_reason("timer-not-set"), SIM_BLAME_ENGINE,
                      call->partition, (int32_t)call->exporter,
                      "broker %u fired timer %u of exporter %s, which has not been scheduled since "
                      "the instance was opened, or has fired or been cancelled since",
                      node, call->timer, judge_exporter_id(b, call->exporter));
    } else if (!timer->serves_requests && early > WG_MS) {
        judge_violate(b, RULE_EXPORTER_CONTROLLER, sim_reason("timer-early"), SIM_BLAME_ENGINE,
                      call->partition, (int32_t)call->exporter,
                      "broker %u fired timer %u of exporter %s %lld ms early", node, call->timer,
                      judge_exporter_id(b, call->exporter), (long long)(early / WG_MS));
    }
    unset(director, timer);
}

/* An instance that is reopened may have acknowledged more, which may not be stored yet. */
static void check_position(struct sim_judges *b, wg_node_id node,
                           const struct wg_plugin_call *call) {
    const struct judge_slot *slot = &judge_ledger(b, call->partition, call->exporter)->slots[node];
    if (!slot->has_start || slot->instance != call->instance) {
        return;
    }
    judge_weigh(b, RULE_EXPORTER_CONTROLLER);
    wg_position most = slot->max_ack > slot->stored ? slot->max_ack : slot->stored;
    if (call->last_position < slot->stored || (!slot->opened && call->last_position > most)) {
        judge_violate(b, RULE_EXPORTER_CONTROLLER,
                      sim_reason_position("wrong-last-position", call->last_position),
                      SIM_BLAME_ENGINE, call->partition, (int32_t)call->exporter,
                      "broker %u opened exporter %s with the position %lld, but has stored %lld",
                      node, judge_exporter_id(b, call->exporter), (long long)call->last_position,
                      (long long)slot->stored);
    }
}

void sim_judges_exporter_called(struct sim_judges *b, wg_time at, wg_node_id node,
                                const struct wg_plugin_call *call) {
    if (b->finished) {
        return;
    }
    b->now = at;
    struct director *director = director_of(b, node, call->partition);
    director->looks = 0;
    if (call->kind == WG_PLUGIN_TIMER) {
        check_fired(b, node, call);
    } else if (call->kind == WG_PLUGIN_OPEN) {
        check_position(b, node, call);
    } else if (call->kind != WG_PLUGIN_CONFIGURE) {
        forget_exporter(director, call->exporter, call->kind == WG_PLUGIN_DESTROY);
    }
}

void sim_judges_exporter_acts(struct sim_judges *b, wg_time at, wg_node_id node, wg_partition_id p,
                              uint32_t exporter, const struct wg_plugin_action *action) {
    if (b->finished) {
        return;
    }
    b->now = at;
    struct director *director = director_of(b, node, p);
    struct timer *timer = timer_of(director, exporter, action->timer);
    if (action->kind == WG_PLUGIN_CANCEL_TIMER) {
        unset(director, timer);
        return;
    }
    wg_time now = judge_own_time(b, node);
    timer->set_at = at;
    timer->due = action->delay < WG_TIME_NEVER - 1 - now ? now + action->delay : WG_TIME_NEVER - 1;
}

void sim_judges_exporter_woken(struct sim_judges *b, wg_node_id node,
                               const struct wg_plugin_call *call, uint32_t timer) {
    timer_of(director_of(b, node, call->partition), call->exporter, timer)->serves_requests = true;
}

__attribute__((cold, noinline))
static void note_failure(const struct sim_fact *fact, struct retry *retry) {
    uint32_t before = retry->position == (wg_position)fact->d ? retry->failures : 0;
    *retry = (struct retry){
        .exporter = (uint32_t)fact->b, .failures = before + 1, .position = (wg_position)fact->d};
}

/* The back-off begins when the call ends. */
void sim_judges_export_failed(struct sim_judges *b, wg_time at, wg_node_id node,
                              wg_partition_id p) {
    static const wg_time seconds[] = {0, 2, 4, 8, 10};
    if (b->finished) {
        return;
    }
    b->now = at;
    struct retry *retry = &director_of(b, node, p)->retry;
    retry->failed_at = at;
    retry->due =
        judge_own_time(b, node) + seconds[retry->failures < 4 ? retry->failures : 4] * WG_SECOND;
}

/* A record that has been tried again shows in the exporter's slot. */
static void on_return(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c == (WG_PLUGIN_EXPORT << 8 | WG_PLUGIN_FAILED)) {
        note_failure(fact, &director_of(b, fact->node, fact->partition)->retry);
    }
}

static void on_start(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; judge_knows(b, fact->node, p); p++) {
        struct director *director = director_of(b, fact->node, p);
        release(director);
        *director = (struct director){0};
    }
}

/* --- what is overdue -------------------------------------------------------------------------- */

static const struct judge_slot *slot_of(const struct sim_judges *b, wg_node_id node,
                                        wg_partition_id p, uint32_t exporter) {
    return &judge_ledger(b, p, exporter)->slots[node];
}

static struct timer *overdue_timer(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct judge_deque *timers = &director_of(b, node, p)->timers;
    for (uint32_t i = 0; i < timers->count; i++) {
        struct timer *timer = judge_deque_at(timers, i);
        if (!timer->serves_requests && timer->due < judge_own_time(b, node) - OVERDUE &&
            timer->set_at != 0) {
            return timer;
        }
    }
    return NULL;
}

static bool retry_is_overdue(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct retry *retry = &director_of(b, node, p)->retry;
    if (retry->due == 0 || retry->due >= judge_own_time(b, node) - OVERDUE) {
        return false;
    }
    const struct judge_slot *slot = slot_of(b, node, p, retry->exporter);
    uint32_t phase = judge_exporting_phase(b, node, p);
    return slot->called <= retry->failed_at && slot->max_ack < retry->position &&
           (phase == WG_EXPORTING || phase == WG_EXPORTING_SOFT_PAUSED);
}

static bool has_just_exported(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    for (uint32_t e = 0; e < b->exporter_count; e++) {
        if (slot_of(b, node, p, e)->called > b->now - LOOK_EVERY / 2) {
            return true;
        }
    }
    return false;
}

static void report_late(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                        struct timer *timer) {
    struct director *director = director_of(b, node, p);
    struct retry *retry = &director->retry;
    struct judge_place place = judge_at_replica(node, p);
    if (timer != NULL) {
        judge_violate(b, RULE_EXPORTER_CONTROLLER,
                      JUDGE_WHERE(sim_reason("timer-late"), place, timer->set_at), SIM_BLAME_ENGINE,
                      p, (int32_t)timer->exporter,
                      "broker %u has not fired timer %u of exporter %s, which was due %lld ms ago",
                      node, timer->number, judge_exporter_id(b, timer->exporter),
                      (long long)((judge_own_time(b, node) - timer->due) / WG_MS));
        timer->set_at = 0;
        return;
    }
    struct sim_reason reason = sim_reason_position("retry-late", retry->position);
    judge_violate(b, RULE_EXPORTER_CONTROLLER, JUDGE_WHERE(reason, place, retry->failed_at),
                  SIM_BLAME_ENGINE, p, (int32_t)retry->exporter,
                  "broker %u has not retried record %lld with exporter %s, %lld s after attempt %u "
                  "failed",
                  node, (long long)retry->position, judge_exporter_id(b, retry->exporter),
                  (long long)((b->now - retry->failed_at) / WG_SECOND), retry->failures);
    retry->due = 0;
}

static void look_at(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    struct director *director = director_of(b, node, p);
    if (b->now < director->next_look) {
        return;
    }
    struct timer *timer = overdue_timer(b, node, p);
    if ((timer == NULL && !retry_is_overdue(b, node, p)) || judge_leader(b, p) != node ||
        judge_replica(b, node, p)->given_up) {
        director->looks = 0;
        return;
    }
    director->next_look = b->now + LOOK_EVERY;
    bool had_time = !b->setup->probe.waits_for_exporter(b->setup->probe.ctx, node, p) ||
                    (timer != NULL && has_just_exported(b, node, p));
    director->looks = had_time ? director->looks + 1 : 0;
    if (director->looks == MOST_LOOKS) {
        report_late(b, node, p, timer);
        director->looks = 0;
    }
}

static void on_tick(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        const struct wg_partition_options *members = judge_members(b, p);
        for (uint32_t i = 0; i < members->member_count; i++) {
            look_at(b, members->members[i], p);
        }
    }
}

const struct judge_rule judge_exporter_controller_rule = {
    .id = "exporter-controller",
    .demand = "An exporter is opened with its stored position. Its timers fire once, when they "
              "are due, and not after they were cancelled or the instance was closed. A failed "
              "export is retried when its back-off has elapsed.",
    .scope = "Every instance. Timers and retries may be 4 s late, and more while other exporter "
             "calls keep the director busy or if the broker was slow. A timer that has signalled "
             "the end of an HTTP request is not checked.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct director),
    .release = release,
    .on = {.fact[SIM_FACT_PLUGIN_RETURN] = on_return,
           .fact[SIM_FACT_BROKER_START] = on_start,
           .tick = on_tick}};
