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

static int64_t round_after(const struct sim_judge_timer *timer, int64_t ms) {
    return ms - (timer->is_aligned ? ms % timer->duration_ms : 0) + timer->duration_ms;
}

struct round {
    int64_t due_ms, rounds;
};

static struct round expected_round(const struct sim_judge_timer *timer,
                                   const struct judge_record *first,
                                   const struct judge_record *created) {
    int64_t from_now = round_after(timer, created->timestamp_ms);
    if (timer->rounds == 1 || !is_next_round(first, created)) {
        return (struct round){timer->date_ms >= 0 ? timer->date_ms : from_now, timer->rounds};
    }
    int64_t next = round_after(timer, judge_key_in(first->value, "dueDate"));
    return (struct round){next > created->timestamp_ms ? next : from_now,
                          timer->rounds < 0 ? -1 : judge_key_in(first->value, "repetitions") - 1};
}

static void report(struct sim_judges *b, wg_partition_id p, const struct sim_judge_timer *timer,
                   const struct judge_record *created, struct round expected) {
    if (created->deadline != expected.due_ms) {
        judge_violate(b, RULE_TIMER_DATES, judge_reason("wrong-due-date", created),
                      SIM_BLAME_ENGINE, p, -1,
                      "record %lld makes timer `%.*s` due in %lld ms instead of %lld ms",
                      (long long)created->position, (int)timer->id.len, (const char *)timer->id.ptr,
                      (long long)(created->deadline - created->timestamp_ms),
                      (long long)(expected.due_ms - created->timestamp_ms));
        return;
    }
    judge_violate(b, RULE_TIMER_DATES, judge_reason("wrong-repetitions", created), SIM_BLAME_ENGINE,
                  p, -1, "record %lld gives timer `%.*s` %lld repetitions instead of %lld",
                  (long long)created->position, (int)timer->id.len, (const char *)timer->id.ptr,
                  (long long)judge_key_in(created->value, "repetitions"),
                  (long long)expected.rounds);
}

/* Processes may share an element ID; then any of their timers is accepted. */
static void __attribute__((noinline)) check_created(struct sim_judges *b, wg_partition_id p,
                                                    const struct judge_entry *entry,
                                                    const struct judge_record *created) {
    const struct sim_judge_timer *wrong = NULL;
    struct round expected = {0};
    bool is_computed = false;
    for (uint32_t i = 0; i < b->setup->timer_count; i++) {
        const struct sim_judge_timer *timer = &b->setup->timers[i];
        if (name_of(b, i) != created->name) {
            continue;
        }
        if (timer->is_computed) {
            is_computed = true;
            continue;
        }
        expected = expected_round(timer, entry->records, created);
        if (created->deadline == expected.due_ms &&
            (entry->values == NULL ||
             judge_key_in(created->value, "repetitions") == expected.rounds)) {
            judge_weigh(b, RULE_TIMER_DATES);
            return;
        }
        wrong = timer;
    }
    if (is_computed || wrong == NULL) {
        judge_weigh(b, RULE_TIMER_DATES);
        judge_excuse(b, RULE_TIMER_DATES, "the timer depends on an expression or a calendar");
    } else {
        report(b, p, wrong, created, expected);
    }
}

static bool may_be_computed(const struct sim_judges *b, const struct judge_record *record) {
    for (uint32_t i = 0; i < b->setup->timer_count; i++) {
        if (b->setup->timers[i].is_computed && name_of(b, i) == record->name) {
            return true;
        }
    }
    return false;
}

static bool is_timer_event(const struct judge_record *record, uint8_t intent) {
    return record->record_type == WG_EVENT && record->value_type == WG_VT_TIMER &&
           record->intent == intent;
}

/* The entry begins with the trigger. */
static void __attribute__((noinline)) check_cycle(struct sim_judges *b, wg_partition_id p,
                                                  const struct judge_entry *entry) {
    const struct judge_record *first = entry->records;
    int64_t rounds = judge_key_in(first->value, "repetitions");
    bool continues = false;
    for (uint32_t i = 1; i < entry->count; i++) {
        const struct judge_record *each = &entry->records[i];
        continues |= is_timer_event(each, WG_TIMER_CREATED) && is_next_round(first, each);
    }
    if (continues != (rounds != 1) && !may_be_computed(b, first)) {
        judge_violate(b, RULE_TIMER_DATES, judge_reason("wrong-end-of-cycle", first),
                      SIM_BLAME_ENGINE, p, -1,
                      "record %lld triggers a timer with %lld repetitions, and %s round follows",
                      (long long)first->position, (long long)rounds, continues ? "another" : "no");
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    for (uint32_t i = 0; b->setup->timer_count > 0 && i < entry->count; i++) {
        if (is_timer_event(&entry->records[i], WG_TIMER_CREATED)) {
            check_created(b, p, entry, &entry->records[i]);
        }
    }
    if (entry->values != NULL && entry->count > 0 &&
        is_timer_event(entry->records, WG_TIMER_TRIGGERED)) {
        check_cycle(b, p, entry);
    }
}

const struct judge_rule judge_timer_dates_rule = {
    .id = "timer-dates",
    .demand = "A timer is first due at the date or after the duration that its process gives it. "
              "The next round of a cycle counts from the due date of the last one, unless that "
              "would be in the past. A cycle has as many rounds as it specifies.",
    .scope = "Committed timers without expressions, weeks, months, years or named time zones. Of "
             "cron expressions, only those of the form `*/N * * * * *` are checked.",
    .copies = JUDGE_PER_RUN,
    .bytes = sizeof(struct timer_dates),
    .release = release,
    .on = {.entry = on_entry},
};
