/* Counts the checks that were left out and the failures that were excused, so that a pass does not
 * claim them. */
#include "sim/judges/rule.h"

#include <assert.h>
#include <string.h>

static bool is_same(const char *one, const char *other) {
    return one == other || (*one == *other && strcmp(one, other) == 0);
}

__attribute__((noinline)) static void add(struct sim_judges *judges, struct sim_not_checked new) {
    if (new.count == 0 || judges->goes_back) { /* a log that is replayed was counted before */
        return;
    }
    for (uint32_t i = 0; i < judges->not_checked.count; i++) {
        struct sim_not_checked *entry = judge_deque_at(&judges->not_checked, i);
        if (entry->exporter == new.exporter && entry->code == new.code &&
            entry->excused == new.excused && is_same(entry->check, new.check) &&
            is_same(entry->reason, new.reason)) {
            entry->count += new.count;
            return;
        }
    }
    judges->not_checked.elem = sizeof new;
    *(struct sim_not_checked *)judge_deque_push(&judges->not_checked) = new;
}

void sim_judges_not_checked(struct sim_judges *judges, enum sim_unchecked code, const char *check,
                            int32_t exporter, const char *reason, uint64_t count) {
    assert(code != SIM_UNCHECKED_OTHER && check != NULL);
    assert(exporter >= -1 && exporter < (int32_t)judges->exporter_count);
    add(judges, (struct sim_not_checked){check, exporter, reason, count, false, code});
}

void sim_judges_not_checked_because(struct sim_judges *judges, enum sim_unchecked code,
                                    int32_t exporter, const char *reason, uint64_t count) {
    sim_judges_not_checked(judges, code, sim_unchecked_check(code), exporter, reason, count);
}

void sim_judges_excused(struct sim_judges *judges, const char *check, const char *reason,
                        uint64_t count) {
    add(judges, (struct sim_not_checked){check, -1, reason, count, true, SIM_UNCHECKED_OTHER});
}

const struct sim_not_checked *sim_judges_not_checked_at(const struct sim_judges *judges,
                                                        uint32_t i) {
    return i < judges->not_checked.count ? judge_deque_at(&judges->not_checked, i) : NULL;
}

uint64_t sim_judges_evaluations(const struct sim_judges *judges, const char *check) {
    enum judge_rule_number rule = judge_rule_named(check);
    return rule == RULE_COUNT ? 0 : judges->judged[rule];
}

static bool names_cause(const char *reason) {
    for (enum sim_cause cause = 0; cause < SIM_CAUSE_COUNT; cause++) {
        if (is_same(reason, judge_cause_text(cause))) {
            return true;
        }
    }
    return false;
}

/* Tracing a deviation to a recorded cause is a check. Any other exemption has skipped one. */
uint64_t sim_judges_judged(const struct sim_judges *judges, uint32_t judge) {
    assert(judge < RULE_COUNT);
    uint64_t skipped = 0;
    for (uint32_t i = 0; i < judges->not_checked.count; i++) {
        const struct sim_not_checked *entry = judge_deque_at(&judges->not_checked, i);
        if (entry->excused && is_same(entry->check, judge_rules[judge]->id) &&
            !names_cause(entry->reason)) {
            skipped += entry->count;
        }
    }
    return judges->judged[judge] > skipped ? judges->judged[judge] - skipped : 0;
}
