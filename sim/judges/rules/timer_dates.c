/* Checker timer-dates: the rule at the end says what it demands.
 *
 * Sound: a leader processes a command and dates its results in one step.
 * Evidence: committed records (timestamp, targetElementId, dueDate); the scenario's processes.
 * Memory: 4 bytes per timer event of the processes. */
#include "sim/judges/models/scopes.h"
#include "sim/judges/rule.h"

struct timer_dates {
    struct judge_deque names; /* uint32_t: hashes of the IDs in the setup */
};

static void release(void *state) { judge_deque_free(&((struct timer_dates *)state)->names); }

static uint32_t name_of(const struct sim_judges *b, uint32_t timer) {
    struct timer_dates *own = judge_state(b, RULE_TIMER_DATES, 0);
    own->names.elem = sizeof(uint32_t);
    for (uint32_t i = own->names.count; i <= timer; i++) {
        *(uint32_t *)judge_deque_push(&own->names) = judge_name_hash(b->setup->timers[i].id);
    }
    return *(const uint32_t *)judge_deque_at(&own->names, timer);
}

/* Only general processes have cycles, and their records keep their values. */
static bool is_next_round(const struct judge_record *first, const struct judge_record *created) {
    return first->value_type == WG_VT_TIMER && first->intent == WG_TIMER_TRIGGERED &&
           first->name == created->name &&
           judge_key_in(first->value, "elementInstanceKey") ==
               judge_key_in(created->value, "elementInstanceKey");
}

static int64_t due_date(const struct sim_judge_timer *timer, const struct judge_record *first,
                        const struct judge_record *created) {
    if (timer->is_cycle && is_next_round(first, created)) {
        int64_t next = judge_key_in(first->value, "dueDate") + timer->duration_ms;
        if (next > created->timestamp_ms) {
            return next;
        }
    }
    return created->timestamp_ms + timer->duration_ms;
}

/* Processes may share an element ID; then any of their durations is accepted. */
static void __attribute__((noinline)) check_date(struct sim_judges *b, wg_partition_id p,
                                                 const struct judge_record *first,
                                                 const struct judge_record *created) {
    const struct sim_judge_timer *wrong = NULL;
    bool is_computed = false;
    for (uint32_t i = 0; i < b->setup->timer_count; i++) {
        const struct sim_judge_timer *timer = &b->setup->timers[i];
        if (name_of(b, i) != created->name) {
            continue;
        }
        if (timer->duration_ms >= 0 && created->deadline == due_date(timer, first, created)) {
            judge_weigh(b, RULE_TIMER_DATES);
            return;
        }
        is_computed = is_computed || timer->duration_ms < 0;
        wrong = timer;
    }
    if (is_computed || wrong == NULL) {
        judge_excuse(b, RULE_TIMER_DATES, "the timer has no constant duration");
        return;
    }
    judge_violate(b, RULE_TIMER_DATES, judge_reason("wrong-due-date", created), SIM_BLAME_ENGINE, p,
                  -1, "record %lld makes timer `%.*s` due in %lld ms instead of %lld ms",
                  (long long)created->position, (int)wrong->id.len, (const char *)wrong->id.ptr,
                  (long long)(created->deadline - created->timestamp_ms),
                  (long long)(due_date(wrong, first, created) - created->timestamp_ms));
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    for (uint32_t i = 0; b->setup->timer_count > 0 && i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        if (record->record_type == WG_EVENT && record->value_type == WG_VT_TIMER &&
            record->intent == WG_TIMER_CREATED) {
            check_date(b, p, &entry->records[0], record);
        }
    }
}

const struct judge_rule judge_timer_dates_rule = {
    .id = "timer-dates",
    .demand = "A timer is due after the duration that its process gives it. The next round of a "
              "cycle counts from the due date of the last one, unless that would be in the past.",
    .scope = "Committed timers with a constant duration or interval. In general BPMN processes, it "
             "must consist of whole days, hours, minutes and seconds.",
    .copies = JUDGE_PER_RUN,
    .bytes = sizeof(struct timer_dates),
    .release = release,
    .on = {.entry = on_entry},
};
