/* Finds the exporters that have storage of their own. Runs of a scenario stand together, so only
 * the first of them with that exporter tells of it. */
#include "reports/verdict/sinks.h"

#include "reports/figures/figures.h"
#include "reports/result_parts.h"

#include <string.h>

static bool is_unseen(const struct wg_run_result *run, const char *exporter) {
    for (uint32_t i = 0; i < run->export_count; i++) {
        const struct wg_result_export *export = &run->exports[i];
        if (export->sink == WG_SINK_UNSEEN && strcmp(export->exporter, exporter) == 0) {
            return true;
        }
    }
    return false;
}

/* Whether an earlier run of the scenario has told of it. */
static bool is_told(const struct wg_report *report, uint32_t run, const char *exporter) {
    for (uint32_t i = run; i > 0; i--) {
        const struct wg_run_result *earlier = &report->runs[i - 1];
        if (earlier->scenario == NULL || report->runs[run].scenario == NULL ||
            strcmp(earlier->scenario, report->runs[run].scenario) != 0) {
            return false;
        }
        if (is_unseen(earlier, exporter)) {
            return true;
        }
    }
    return false;
}

void wg_add_unseen_sink_details(struct wg_overview *overview, const struct wg_report *report) {
    wg_overview_set_section(overview, "Sinks that were not seen");
    for (uint32_t i = 0; i < report->run_count; i++) {
        const struct wg_run_result *run = wg_run_read(&report->runs[i]);
        const char *last = "";
        for (uint32_t k = 0; k < run->export_count; k++) {
            const struct wg_result_export *export = &run->exports[k];
            if (export->sink == WG_SINK_UNSEEN && strcmp(last, export->exporter) != 0 &&
                !is_told(report, i, export->exporter)) {
                wg_overview_add_detail(overview, "%s, exporter %s: " WG_SINK_NOT_SEEN,
                                       run->scenario, export->exporter);
                last = export->exporter;
            }
        }
    }
}

bool wg_states_stand_for_records(const struct wg_report *part) {
    bool is_so = true;
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        is_so &= run->verdict != WG_ERROR && run->violation_count == 0 && run->stopped == NULL;
        for (uint32_t i = 0; i < run->export_count; i++) {
            const struct wg_result_export *own = &run->exports[i];
            is_so &= own->sink == WG_SINK_COMPARED || own->delivered == 0 ||
                     wg_export_figures(run, i).of[WG_FIGURE_LOST].known;
        }
    }
    return is_so;
}
