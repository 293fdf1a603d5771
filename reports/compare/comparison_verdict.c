/* A comparison fails if something got worse, and is incomplete if it cannot rule that out. */
#include "reports/compare/comparison.h"

#include "reports/findings/finding.h"
#include "reports/findings/traits.h"
#include "reports/result_parts.h"
#include "reports/verdict/doubts.h"
#include "reports/verdict/limits.h"
#include "reports/verdict/verdict.h"

#include <string.h>

struct changes {
    uint32_t new_failures; /* runs that fail, and did not fail before */
    uint32_t gone;         /* runs that only the first sweep has */
};

/* Exporters, causes and lines may change in a branch, so wg_violations_alike is too strict. */
static bool violates(const struct wg_report *side, const struct wg_result_violation *violation) {
    bool is_expectation = wg_violates(violation, INVARIANT_EXPECTATION);
    WG_FOR_RUNS(run, side->runs, side->run_count) {
        for (uint32_t i = 0; i < run->violation_count; i++) {
            const struct wg_result_violation *own = &run->violations[i];
            if (wg_violation_counts(own) && strcmp(own->invariant, violation->invariant) == 0 &&
                (!is_expectation || own->reason == NULL || violation->reason == NULL ||
                 strcmp(own->reason, violation->reason) == 0)) {
                return true;
            }
        }
    }
    return false;
}

static bool misses(const struct wg_report *side, const char *limit) {
    WG_FOR_RUNS(run, side->runs, side->run_count) {
        for (uint32_t i = 0; i < run->limit_count; i++) {
            if (wg_limit_is_missed(&run->limits[i]) && strcmp(run->limits[i].name, limit) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* An earlier failure must not hide one of another kind. Empty if the run has none. */
static struct wg_phrase further_failure(const struct wg_report *before,
                                        const struct wg_run_result *run) {
    for (uint32_t i = 0; run->verdict == WG_FAILED && i < run->limit_count; i++) {
        const struct wg_limit *own = &run->limits[i];
        if (!own->in_some_seed && wg_limit_is_missed(own) && !misses(before, own->name)) {
            return wg_phrase("only the second sweep misses the limit on %s", own->name);
        }
    }
    for (uint32_t i = 0; i < run->violation_count; i++) {
        const struct wg_result_violation *own = &run->violations[i];
        if (wg_violation_counts(own) && !violates(before, own)) {
            return wg_phrase("only the second sweep violates %s", own->invariant);
        }
    }
    return (struct wg_phrase){""};
}

static struct changes changes_of(const struct wg_scenario_pair *pair) {
    const struct wg_report *before = &pair->sides[0], *after = &pair->sides[1];
    struct changes changes = {0};
    bool has_unlisted = false;
    for (uint32_t i = 0, j = 0; i < before->run_count || j < after->run_count;) {
        const struct wg_run_result *a =
            i < before->run_count ? wg_run_read(&before->runs[i]) : NULL;
        const struct wg_run_result *b = j < after->run_count ? wg_run_read(&after->runs[j]) : NULL;
        bool is_in_first = a != NULL && (b == NULL || a->seed <= b->seed);
        bool is_in_second = b != NULL && (a == NULL || b->seed <= a->seed);
        changes.new_failures +=
            is_in_second && wg_run_is_red(b) && !(is_in_first && wg_run_is_red(a));
        changes.gone += is_in_first && !is_in_second && a->verdict != WG_SKIPPED;
        has_unlisted |= is_in_second && b->more_skipped > 0;
        i += is_in_first;
        j += is_in_second;
    }
    if (pair->is_renamed) {
        uint32_t earlier = wg_group_completed(before);
        changes.gone = earlier > after->run_count ? earlier - after->run_count : 0;
    }
    changes.gone = has_unlisted ? 0 : changes.gone; /* they are among the skipped runs */
    return changes;
}

struct wg_phrase wg_pair_failure(const struct wg_scenario_pair *pair) {
    struct changes changes = changes_of(pair);
    if (changes.new_failures > 0) {
        return wg_phrase("%s failed only in the second sweep",
                         wg_counted(changes.new_failures, "run").text);
    }
    WG_FOR_RUNS(run, pair->sides[1].runs, pair->sides[1].run_count) {
        struct wg_phrase further = further_failure(&pair->sides[0], run);
        if (further.text[0] != '\0') {
            return further;
        }
    }
    return changes.gone > 0 ? wg_phrase("the second sweep lacks %s of the first",
                                        wg_counted(changes.gone, "run").text)
                            : (struct wg_phrase){""};
}

static bool is_same_file(const struct wg_run_result *a, const struct wg_run_result *b) {
    return a->scenario_path != NULL && b->scenario_path != NULL &&
           strcmp(a->scenario_path, b->scenario_path) == 0;
}

/* A new scenario in the same file is the best guess. */
const char *wg_pair_likely_name(const struct wg_comparison *comparison,
                                const struct wg_scenario_pair *pair) {
    const struct wg_run_result *former = pair->sides[0].runs;
    if (pair->sides[0].run_count == 0 || pair->is_renamed || changes_of(pair).gone == 0) {
        return NULL;
    }
    if (pair->sides[1].run_count > 0) {
        return strcmp(former->scenario, pair->name) != 0 ? pair->name : NULL;
    }
    const char *name = NULL;
    for (uint32_t i = 0; i < comparison->pair_count; i++) {
        const struct wg_scenario_pair *other = &comparison->pairs[i];
        if (other->sides[0].run_count == 0 &&
            (name == NULL || is_same_file(former, other->sides[1].runs))) {
            name = other->name;
        }
    }
    return name;
}

static bool has_common_scenario(const struct wg_comparison *comparison) {
    bool has_any = false;
    for (uint32_t i = 0; i < comparison->pair_count; i++) {
        const struct wg_report *sides = comparison->pairs[i].sides;
        has_any |= sides[0].run_count > 0 && sides[1].run_count > 0;
    }
    return has_any;
}

enum wg_overview_verdict wg_comparison_verdict(const struct wg_comparison *comparison) {
    bool has_failed =
        comparison->gates.verdict == WG_OVERVIEW_FAILED || wg_is_any_unmet(comparison->unmet);
    enum wg_doubt doubt = !has_common_scenario(comparison) ? DOUBT_NOTHING_COMPARED
                          : comparison->has_undecided_gate ? DOUBT_UNDECIDED_GATE
                                                           : DOUBT_NONE;
    for (uint32_t i = 0; i < comparison->pair_count; i++) {
        const struct wg_scenario_pair *pair = &comparison->pairs[i];
        const struct wg_notice *gap = wg_notices_first_gap(&pair->notices[1]);
        has_failed |= wg_pair_failure(pair).text[0] != '\0';
        doubt = gap != NULL                                                ? gap->doubt
                : wg_notices_count(&pair->notices[1], WG_NOTICE_ERROR) > 0 ? DOUBT_ERROR_IN_SWEEP
                                                                           : doubt;
    }
    return wg_verdict_of_doubt(has_failed ? DOUBT_FAILURE : doubt);
}
