/* A comparison fails if something got worse, and is incomplete if it cannot rule that out. */
#include "reports/compare/comparison.h"

#include "reports/findings/finding.h"

struct changes {
    uint32_t new_failures; /* runs that fail, and did not fail before */
    uint32_t gone;         /* runs that only the first sweep has */
};

static struct changes changes_of(const struct wg_scenario_pair *pair) {
    const struct wg_report *before = &pair->sides[0], *after = &pair->sides[1];
    struct changes changes = {0};
    bool has_unlisted = false;
    for (uint32_t i = 0, j = 0; i < before->run_count || j < after->run_count;) {
        const struct wg_run_result *a = i < before->run_count ? &before->runs[i] : NULL;
        const struct wg_run_result *b = j < after->run_count ? &after->runs[j] : NULL;
        bool is_in_first = a != NULL && (b == NULL || a->seed <= b->seed);
        bool is_in_second = b != NULL && (a == NULL || b->seed <= a->seed);
        changes.new_failures +=
            is_in_second && wg_run_is_red(b) && !(is_in_first && wg_run_is_red(a));
        changes.gone += is_in_first && !is_in_second && a->verdict != WG_SKIPPED;
        has_unlisted |= is_in_second && b->more_skipped > 0;
        i += is_in_first;
        j += is_in_second;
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
    return changes.gone > 0 ? wg_phrase("the second sweep lacks %s of the first",
                                        wg_counted(changes.gone, "run").text)
                            : (struct wg_phrase){""};
}

enum wg_overview_verdict wg_comparison_verdict(const struct wg_comparison *comparison) {
    bool has_failed =
        comparison->gates.verdict == WG_OVERVIEW_FAILED || wg_is_any_unmet(comparison->unmet);
    bool has_gap = comparison->has_undecided_gate || comparison->pair_count == 0;
    for (uint32_t i = 0; i < comparison->pair_count; i++) {
        const struct wg_scenario_pair *pair = &comparison->pairs[i];
        has_failed |= wg_pair_failure(pair).text[0] != '\0';
        has_gap |= wg_notices_first_gap(&pair->notices[1]) != NULL ||
                   wg_notices_count(&pair->notices[1], WG_NOTICE_ERROR) > 0;
    }
    return has_failed ? WG_OVERVIEW_FAILED : has_gap ? WG_OVERVIEW_INCOMPLETE : WG_OVERVIEW_PASSED;
}
