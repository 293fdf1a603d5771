/* See accept_known.h. Results are changed, not scenarios: `repeat` still shows the failure. */
#include "sim/kit/cases/accept_known.h"

#include "reports/findings/evidence.h"
#include "reports/findings/failure.h"
#include "reports/result_json.h"
#include "sim/base/memory.h"
#include "sim/kit/cases/case_names.h"
#include "sim/kit/cases/first_pass.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/target/known_failures.h"
#include "sim/os/files.h"

#include <stdlib.h>
#include <string.h>

/* A run is named after its case, perhaps with a suffix such as `-3` or `-3-shrunk`. */
static char *case_of(const char *scenario) {
    bool is_log = strncmp(scenario, "log-", strlen("log-")) == 0;
    char *name = sim_must_copy(scenario);
    for (char *dash; !kit_is_case(name) && (dash = strrchr(name, '-')) != NULL;) {
        *dash = '\0';
        if (!is_log && dash[1] >= '0' && dash[1] <= '9') {
            break;
        }
    }
    if (is_log && !kit_is_case(name)) {
        free(name);
        name = sim_must_copy(KIT_LOGS_CASE);
    }
    return name;
}

static bool matches(const struct kit_known_failure *entry,
                    const struct wg_result_violation *violation) {
    char *name = cli_text("%s/%s", violation->invariant, violation->reason);
    bool is_named =
        kit_has_item(entry->failures, violation->invariant) || kit_has_item(entry->failures, name);
    free(name);
    return is_named && strstr(violation->message, entry->text) != NULL;
}

/* Violations beyond the listed ones have no message, so a text cannot select them. */
static bool matches_unlisted(const struct kit_known_failure *entry, const struct wg_run_result *run,
                             const struct wg_result_violation *summary) {
    bool is_found = false;
    for (uint32_t i = 0; kit_is_unlisted(summary) && i < run->violation_count; i++) {
        is_found |= strcmp(run->violations[i].invariant, summary->invariant) == 0 &&
                    matches(entry, &run->violations[i]);
    }
    return is_found && entry->text[0] == '\0';
}

static bool applies_to(const struct kit_known_failure *entry, const char *case_name) {
    return kit_known_covers(entry, case_name) || kit_mixes_any(case_name, entry->cases);
}

static char *case_of_run(const struct kit_known_failures *known, const char *scenario) {
    return case_of(known->only_case != NULL ? known->only_case : scenario);
}

bool kit_is_known(const struct kit_known_failures *known, const char *scenario,
                  const struct wg_result_violation *violation) {
    char *name = case_of_run(known, scenario);
    bool is_known = false;
    for (size_t i = 0; i < known->count; i++) {
        is_known |= applies_to(&known->items[i], name) && matches(&known->items[i], violation);
    }
    free(name);
    return is_known;
}

/* Two entries may match the same violation, and it has then occurred for both. A mixed case
 * accepts the entries of its parts, and then replaces none of them. */
static void accept(const struct kit_known_failures *known, const char *name,
                   const struct wg_run_result *run, struct wg_result_violation *violation) {
    for (size_t i = 0; i < known->count; i++) {
        const struct kit_known_failure *entry = &known->items[i];
        if (applies_to(entry, name) &&
            (matches(entry, violation) || matches_unlisted(entry, run, violation))) {
            free(violation->tolerated);
            violation->tolerated = sim_must_copy(entry->reason);
            json_object_update_missing_new(
                entry->messages, json_pack("{so}", name, wg_json_text(violation->message)));
        }
    }
}

static void pass_if_all_are_accepted(struct wg_run_result *run) {
    bool fails = false;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        fails |= wg_violation_counts(&run->violations[i]);
    }
    run->verdict = run->verdict == WG_FAILED && !fails ? WG_PASSED : run->verdict;
}

void kit_known_accept(const void *known_failures, struct wg_run_result *run) {
    const struct kit_known_failures *known = known_failures;
    if (known->count == 0 || run->violation_count == 0) {
        return;
    }
    char *name = case_of_run(known, run->scenario);
    const struct wg_result_violation *cause = wg_failure_cause(run);
    for (uint32_t i = 0; i < run->violation_count; i++) {
        if (wg_violation_counts(&run->violations[i])) {
            accept(known, name, run, &run->violations[i]);
        }
    }
    if (cause != wg_failure_cause(run)) { /* the evidence is about the accepted failure */
        wg_evidence_free(run->evidence);
        run->evidence = NULL;
    }
    pass_if_all_are_accepted(run);
    free(name);
}

/* The same for the violations that `baseline` has too. */
static void accept_like(const struct wg_run_result *baseline, struct wg_run_result *run) {
    for (uint32_t i = 0; i < run->violation_count; i++) {
        struct wg_result_violation *own = &run->violations[i];
        for (uint32_t k = 0; k < baseline->violation_count && wg_violation_counts(own); k++) {
            const struct wg_result_violation *old = &baseline->violations[k];
            if (wg_violations_alike(own, old) ||
                (kit_is_unlisted(own) && strcmp(own->invariant, old->invariant) == 0)) {
                own->tolerated = sim_must_copy("it also occurs without faults");
            }
        }
    }
    pass_if_all_are_accepted(run);
}

/* The violation that the card reports moves to the front, where it is the run's cause for
 * wg_fail_alike and for the shrinker too. */
void kit_revise_result(const void *known_failures, struct cli_job *job) {
    struct wg_run_result *run = &job->result;
    kit_known_accept(known_failures, run);
    if (job->baseline != NULL) {
        accept_like(job->baseline, run);
    }
    const struct wg_result_violation *cause = kit_main_violation(run);
    if (cause != NULL) {
        struct wg_result_violation moved = *cause;
        memmove(run->violations + 1, run->violations,
                (size_t)(cause - run->violations) * sizeof moved);
        run->violations[0] = moved;
    }
}
