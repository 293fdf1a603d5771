/* Compares the causes of failed runs by their structured fields. */
#include "reports/findings/failure.h"

#include "reports/findings/assertion.h"
#include "reports/findings/evidence.h"
#include "reports/findings/traits.h"

#include <string.h>

static bool is_same(const char *a, const char *b) {
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

bool wg_is_side_issue(const struct wg_result_violation *violation) {
    return wg_has_trait(violation, TRAIT_SIDE_ISSUE);
}

bool wg_is_plain_damage(const struct wg_result_violation *violation) {
    return wg_has_trait(violation, TRAIT_PLAIN_DAMAGE);
}

bool wg_may_follow_from(const struct wg_result_violation *other,
                        const struct wg_result_violation *cause) {
    bool is_symptom = wg_has_trait(other, TRAIT_PLAIN_DAMAGE | TRAIT_SYMPTOM);
    bool is_isolated = wg_has_trait(cause, TRAIT_SIDE_ISSUE | TRAIT_ISOLATED);
    return (is_symptom && !is_isolated) || wg_has_reason(other, REASON_UNLISTED) ||
           (is_same(other->invariant, cause->invariant) && is_same(other->reason, cause->reason));
}

const struct wg_result_violation *wg_failure_cause(const struct wg_run_result *run) {
    const struct wg_result_violation *first = NULL;
    for (uint32_t i = 0; run->verdict == WG_FAILED && i < run->violation_count; i++) {
        const struct wg_result_violation *each = &run->violations[i];
        if (!wg_violation_counts(each)) {
            continue;
        }
        /* A stuck exporter is noticed later than the faults that have waited for it in vain. */
        if (first == NULL || (wg_blames(each, WG_BLAME_PLUGIN) &&
                              (wg_violates(first, INVARIANT_FAULT_TARGET) ||
                               (wg_is_side_issue(first) && !wg_is_side_issue(each))))) {
            first = each;
        }
    }
    return first;
}

static bool break_same_limit(const struct wg_result_bound *a, const struct wg_result_bound *b) {
    return is_same(a->subject, b->subject) && (a->value > a->limit) == (b->value > b->limit) &&
           is_same(a->leading_cause, b->leading_cause);
}

bool wg_violations_alike(const struct wg_result_violation *a, const struct wg_result_violation *b) {
    return a != NULL && b != NULL && is_same(a->invariant, b->invariant) &&
           is_same(a->reason, b->reason) && is_same(a->location, b->location) &&
           is_same(a->blame, b->blame) && !wg_assertions_differ(a, b) &&
           (a->table == NULL || b->table == NULL || is_same(a->table, b->table)) &&
           break_same_limit(&a->bound, &b->bound) &&
           (wg_blames(a, WG_BLAME_ENGINE) || is_same(a->exporter, b->exporter));
}

static const char *after_character_or_path(const char *text) {
    return text + (*text == '/' ? strcspn(text, " \t\n\"'`,:;") : 1);
}

/* Ignores paths, because each run can have another folder. */
static bool is_same_error(const char *a, const char *b) {
    while (a != NULL && b != NULL && *a == *b && *a != '\0') {
        a = after_character_or_path(a);
        b = after_character_or_path(b);
    }
    return a == NULL || b == NULL ? a == b : *a == *b;
}

bool wg_fail_alike(const struct wg_run_result *a, const struct wg_run_result *b) {
    if (a->verdict == WG_ERROR && b->verdict == WG_ERROR) {
        return is_same_error(a->error, b->error);
    }
    return wg_violations_alike(wg_failure_cause(a), wg_failure_cause(b));
}

bool wg_is_flaky(const struct wg_run_result *run) { return run->retries_alike < run->retries; }

struct wg_phrase wg_flaky_phrase(uint32_t failed, uint32_t runs) {
    return wg_phrase("flaky: failed %u of %u runs", failed, runs);
}

bool wg_shrunk_has_no_faults(const char *yaml) {
    return yaml != NULL && strstr(yaml, "\napiVersion:") != NULL &&
           strstr(yaml, "\nfaults:") == NULL && strstr(yaml, "\nnemesis:") == NULL;
}
