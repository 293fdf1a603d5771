/* Decides the verdict of a test case. A case passes only if its claim was checked. */
#include "sim/kit/marks.h"

#include "reports/assertion.h"
#include "reports/figures.h"
#include "sim/base/memory.h"
#include "sim/kit/advice.h"
#include "sim/kit/generator/variants.h"
#include "sim/os/files.h"

#include <inttypes.h>

const struct wg_result_violation *kit_mark_violation(const struct kit_mark *mark) {
    return mark->verdict == WG_FAILED ? kit_main_violation(&mark->job.result) : NULL;
}

bool kit_has_history(const struct sim_scenario *scenario) {
    return scenario->exporters->approved != NULL || scenario->exporters->history != NULL;
}

bool kit_mark_fails_as_steady(const struct kit_mark *mark, const struct kit_mark *first) {
    const struct wg_result_violation *own = kit_mark_violation(mark);
    const struct wg_result_violation *steady = kit_mark_violation(first);
    return mark != first && first->name == kit_case_at(0)->name && own != NULL && steady != NULL &&
           strcmp(own->invariant, steady->invariant) == 0 && !kit_has_history(mark->job.scenario) &&
           !wg_assertions_differ(own, steady);
}

static void set_verdict(struct kit_mark *mark, enum wg_verdict verdict, char *happened) {
    free(mark->happened);
    mark->verdict = verdict;
    mark->happened = happened;
    mark->option = NULL;
}

void kit_mark_not_tested(struct kit_mark *mark, const char *reason, const char *option) {
    set_verdict(mark, WG_SKIPPED, sim_must_copy(reason));
    mark->option = option;
}

void kit_mark_passed(struct kit_mark *mark, char *happened) {
    set_verdict(mark, WG_PASSED, happened);
}

void kit_mark_not_applicable(struct kit_mark *mark, const char *reason) {
    kit_mark_not_tested(mark, reason, NULL);
    mark->does_not_apply = true;
}

bool kit_mark_failure(struct kit_mark *mark) {
    const struct wg_run_result *run = &mark->job.result;
    const struct wg_result_violation *violation = kit_main_violation(run);
    if (violation != NULL) {
        char place[32] = "";
        if (violation->partition != 0 && run->export_count > 1 &&
            strstr(violation->message, "partition") == NULL) {
            snprintf(place, sizeof place, ", in partition %u", violation->partition);
        }
        set_verdict(mark, WG_FAILED,
                    cli_text("%s (blame: %s): %s%s", violation->invariant, violation->blame,
                             violation->message, place));
    } else if (run->verdict == WG_ERROR) {
        set_verdict(mark, WG_ERROR, sim_must_copy(run->error == NULL ? "error" : run->error));
    }
    bool has_failed = violation != NULL || run->verdict == WG_ERROR;
    if (has_failed && mark->variant != NULL) {
        char *args = kit_variant_text(mark->variant);
        set_verdict(mark, mark->verdict, cli_text("with %s: %s", args, mark->happened));
        free(args);
    }
    return has_failed;
}

struct kit_totals kit_totals_of(const struct wg_run_result *run, const struct kit_target *target) {
    struct kit_totals totals = {.is_external = target->exporter->url != NULL};
    for (uint32_t i = 0; i < run->export_count; i++) {
        const struct wg_result_export *row = &run->exports[i];
        if (strcmp(row->exporter, target->exporter->id) == 0) {
            totals.delivered += row->delivered;
            totals.duplicates += row->duplicates;
            totals.listed += row->stored;
            totals.is_external = totals.is_external || row->sink != WG_SINK_SIMULATED;
            totals.is_listed = totals.is_listed || row->sink == WG_SINK_TOLD;
        }
    }
    totals.stored_twice =
        wg_run_figures(run, target->exporter->id).of[WG_FIGURE_STORED_TWICE].value;
    return totals;
}

bool kit_mark_got_records(struct kit_mark *mark, const struct kit_target *target) {
    bool got_records = kit_totals_of(&mark->job.result, target).delivered > 0;
    if (!got_records) {
        kit_mark_not_tested(mark, KIT_NO_RECORDS, "a scenario as the target, and --workload own");
    }
    return got_records;
}

void kit_mark_add_to_pass(struct kit_mark *mark, char *more) {
    if (mark->verdict == WG_PASSED) {
        kit_mark_passed(mark, cli_text("%s%s", mark->happened, more));
    }
    free(more);
}

static char *count_records(const struct kit_case *test, const struct wg_run_result *run,
                           struct kit_totals totals) {
    if (test->records != NULL) {
        return cli_text("%" PRIu64 " generated records among %" PRIu64,
                        kit_counter(run, KIT_GENERATED_RECORDS), totals.delivered);
    }
    return cli_text("%" PRIu64 " records, %" PRIu64 " delivered again",
                    totals.delivered - totals.duplicates, totals.duplicates);
}

void kit_mark_conclude(struct kit_mark *mark, const struct kit_case *test,
                       const struct kit_target *target, const char *summary) {
    const struct wg_run_result *run = &mark->job.result;
    struct kit_totals totals = kit_totals_of(run, target);
    const char *unasserted = kit_excuse(run, SIM_UNCHECKED_ASSERTION);
    if (!kit_mark_can_check(mark, test->claim, target, run)) {
        return;
    }
    if (unasserted != NULL && test->name == kit_case_at(0)->name) {
        set_verdict(mark, WG_SKIPPED, cli_text("the assertions did not run: %s", unasserted));
        return;
    }
    kit_mark_passed(mark,
                    summary != NULL ? sim_must_copy(summary) : count_records(test, run, totals));
    if (totals.stored_twice > 0) {
        kit_mark_add_to_pass(mark, cli_text(", %" PRIu64 " stored twice", totals.stored_twice));
    }
    if (unasserted != NULL) {
        kit_mark_add_to_pass(mark, sim_must_copy(", without assertions"));
    }
}

void kit_decide(struct kit_mark *mark, const struct kit_case *test,
                const struct kit_target *target) {
    if (kit_mark_got_records(mark, target) && kit_mark_meets_conditions(mark, test, target)) {
        kit_mark_conclude(mark, test, target, NULL);
    }
}

void kit_mark_case(struct kit_mark *mark, const struct kit_case *test,
                   const struct kit_target *target) {
    const struct wg_run_result *run = &mark->job.result;
    const char *unknown_sender = kit_excuse(run, SIM_UNCHECKED_SENDER_UNKNOWN);
    mark->claims_no_storage = test->claim == KIT_CLAIM_CALLS || test->claim == KIT_CLAIM_RESOURCES;
    if (unknown_sender != NULL) { /* the service's own checks are then void too */
        kit_mark_not_tested(mark, unknown_sender, NULL);
    } else if (kit_mark_failure(mark)) {
        return;
    } else if (run->verdict == WG_SKIPPED) {
        kit_mark_not_tested(mark, "not run", NULL);
    } else {
        (test->decide != NULL ? test->decide : kit_decide)(mark, test, target);
    }
}
