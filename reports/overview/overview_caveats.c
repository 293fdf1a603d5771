/* The rows of a summary about violations and losses that a scenario accepts. */
#include "reports/overview/overview_parts.h"

#include "reports/figures/figures.h"
#include "reports/findings/traits.h"
#include "reports/result_parts.h"
#include "reports/verdict/limits.h"
#include "reports/wording.h"

#include <inttypes.h>
#include <string.h>

#define SCENARIOS_NAMED 2u

/* Runs of a scenario mostly repeat each other's caveats. */
static void add_once(struct wg_overview *overview, enum wg_row_kind kind, const char *label,
                     struct wg_phrase text) {
    for (uint32_t i = 0; i < overview->row_count; i++) {
        if (strcmp(overview->rows[i].text, text.text) == 0) {
            return;
        }
    }
    wg_overview_add(overview, kind, label, "%s", text.text);
}

/* An accepted violation of an exporter that lost records; preferably one that reports a loss. */
static const struct wg_result_violation *excuse_for_loss(const struct wg_run_result *run) {
    const struct wg_result_violation *found = NULL;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        const struct wg_result_violation *each = &run->violations[i];
        if (wg_violation_counts(each) ||
            wg_run_figures(run, each->exporter).of[WG_FIGURE_LOST].value == 0) {
            continue;
        }
        if (wg_is_loss(each)) {
            return each;
        }
        found = found == NULL ? each : found;
    }
    return found;
}

/* A result of 0.9.0 or earlier needs none. */
static bool has_limit_on_loss(const struct wg_run_result *run) {
    static const char *const names[] = {"lost", "alertsLost", "overwrittenUnread", NULL};
    bool found = false;
    for (uint32_t i = 0; i < run->limit_count; i++) {
        found |= wg_limit_is_one_of(&run->limits[i], names);
    }
    return found;
}

/* Returns the violation that the row quotes, or NULL. */
static const struct wg_result_violation *add_loss(struct wg_overview *overview,
                                                  const struct wg_report *part) {
    struct wg_range lost = {0};
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        if (run->verdict == WG_PASSED) {
            wg_range_add(&lost, run, wg_run_figures(run, NULL).of[WG_FIGURE_LOST]);
        }
    }
    if (lost.most == 0) {
        return NULL;
    }
    const struct wg_result_violation *excuse = excuse_for_loss(lost.worst);
    struct wg_phrase text =
        lost.runs == 1 ? wg_phrase("the run passes although it lost records,")
                       : wg_phrase("%s of the runs that passed lost records, %s at worst (seed "
                                   "%" PRIu64 "); that run passes",
                                   wg_count(lost.nonzero_runs).text, wg_count(lost.most).text,
                                   lost.worst->seed);
    if (excuse == NULL) {
        wg_phrase_add(&text, " because %s", has_limit_on_loss(lost.worst)
                                                ? "a limit allows this loss"
                                                : "no invariant forbids this loss");
    } else if (excuse->expected) {
        wg_phrase_add(&text, " because its scenario expects a violation of %s", excuse->invariant);
    } else {
        wg_phrase_add(&text, " because its scenario tolerates the loss: %s", excuse->tolerated);
    }
    wg_overview_add(overview, WG_ROW_NOT_CHECKED, "lost", "%s", text.text);
    return excuse;
}

/* Drawn scenarios tolerate too many different things for a row each. */
static void add_tolerating_runs(struct wg_overview *overview, const struct wg_report *part) {
    uint32_t runs = 0;
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        bool tolerates = false;
        for (uint32_t i = 0; i < run->violation_count; i++) {
            tolerates = tolerates || run->violations[i].tolerated != NULL;
        }
        runs += tolerates;
    }
    if (runs > 0) {
        wg_overview_add(overview, WG_ROW_NOT_CHECKED, "tolerated",
                        "violations in %s; --list-limits lists them", wg_counted(runs, "run").text);
    }
}

void wg_add_accepted(struct wg_overview *overview, const struct wg_report *part) {
    const struct wg_result_violation *quoted = add_loss(overview, part);
    if (wg_scenarios_vary(part)) {
        add_tolerating_runs(overview, part);
        return;
    }
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        for (uint32_t i = 0; i < run->violation_count; i++) {
            const struct wg_result_violation *each = &run->violations[i];
            bool is_quoted = quoted != NULL && quoted->tolerated != NULL &&
                             each->tolerated != NULL &&
                             strcmp(quoted->tolerated, each->tolerated) == 0;
            if (each->expected) {
                add_once(overview, WG_ROW_LIMIT_HELD, "expected",
                         wg_phrase("%s (%s)", wg_rule_phrase(each->invariant).text,
                                   each->invariant));
            } else if (each->tolerated != NULL && !is_quoted) {
                add_once(overview, WG_ROW_NOT_CHECKED, "tolerated",
                         wg_phrase("%s: %s", each->invariant, each->tolerated));
            }
        }
    }
}

/* --- many scenarios --------------------------------------------------------------------------- */

static bool accepts_violation(const struct wg_run_result *run) {
    return run->verdict == WG_PASSED &&
           (run->violation_count > 0 || wg_run_figures(run, NULL).of[WG_FIGURE_LOST].value > 0);
}

/* "a and 11 other scenarios"; empty if there is none. */
static struct wg_phrase accepting_scenarios(const struct wg_report *report) {
    const char *names[SCENARIOS_NAMED], *last = NULL;
    uint32_t count = 0;
    WG_FOR_RUNS(run, report->runs, report->run_count) {
        if ((last == NULL || strcmp(last, run->scenario) != 0) && accepts_violation(run)) {
            last = run->scenario;
            if (count++ < SCENARIOS_NAMED) {
                names[count - 1] = last;
            }
        }
    }
    return count == 0   ? (struct wg_phrase){""}
           : count == 1 ? wg_phrase("%s", names[0])
           : count == 2 ? wg_phrase("%s and %s", names[0], names[1])
                        : wg_phrase("%s and %s other scenarios", names[0],
                                    wg_count(count - 1).text);
}

void wg_add_accepting_scenarios(struct wg_overview *overview, const struct wg_report *report) {
    struct wg_phrase accepting = accepting_scenarios(report);
    if (accepting.text[0] != '\0') {
        wg_overview_add(overview, WG_ROW_NOT_CHECKED, "accepted",
                        "violations or losses that are allowed in %s", accepting.text);
    }
}
