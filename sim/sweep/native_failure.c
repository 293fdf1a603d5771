/* See native_failure.h. */
#include "sim/sweep/native_failure.h"

#include "reports/findings/evidence.h"
#include "reports/findings/failure.h"
#include "reports/overview/overview.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/evidence/native_report.h"
#include "sim/exporter_host/evidence/printed.h"
#include "sim/os/files.h"
#include "sim/os/secrets/masked_pipe.h"
#include "sim/world/spec/upgrades.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const struct sim_exporter_options *shared_object_of(const struct sim_scenario *scenario,
                                                           const char *suspect) {
    const struct sim_exporter_options *first = NULL, *each;
    for (uint32_t i = 0; (each = sim_build_at(scenario, i)) != NULL; i++) {
        bool is_suspect = suspect != NULL && strcmp(each->id, suspect) == 0;
        if (each->path != NULL && is_suspect) {
            return each->program_json == NULL ? each : NULL;
        }
        first = first == NULL && each->path != NULL && each->program_json == NULL ? each : first;
    }
    return first;
}

struct wg_evidence *cli_native_report(const struct cli_job *job,
                                      const struct cli_worker_process *worker, const char *run_dir,
                                      const char *suspect) {
    const struct sim_exporter_options *exporter = shared_object_of(job->scenario, suspect);
    if (exporter == NULL) {
        return NULL;
    }
    struct wg_evidence *report = sim_must_zeros(sizeof *report);
    report->exporter = sim_must_copy(exporter->id);
    const char *printed = worker->printed.len > 0 ? worker->printed.ptr : "";
    bool is_found = sim_evidence_add_native(report, printed, exporter->path);
    if (!is_found && run_dir != NULL && exporter->isolated != 0 && !job->validate) {
        char *path = cli_text("%s/runs/%s/%" PRIu64 "/exporters.txt", run_dir, job->scenario->name,
                              job->seed);
        char *output = sim_read_tail(path);
        is_found = sim_evidence_add_native(report, output, exporter->path);
        free(output);
        free(path);
    }
    if (!is_found) {
        wg_evidence_free(report);
    }
    return is_found ? report : NULL;
}

static bool is_leak(const struct wg_evidence *report) {
    return strstr(report->stacks, "ERROR: LeakSanitizer: detected memory leaks") != NULL;
}

/* An assertion without a backtrace is that of a program that the plugin has started. */
bool cli_native_report_is_crash(const struct wg_evidence *report) {
    return report != NULL && !is_leak(report) && report->place != NULL &&
           strstr(report->stacks, " #0 ") != NULL;
}

/* Programs that the plugin starts inherit AddressSanitizer, and usually fail in their first thread.
 * In the plugin's own process, that thread runs its code only during calls. */
static bool is_of_first_thread(const char *report) {
    return strstr(report, " T0)") != NULL || strstr(report, " thread T0\n") != NULL;
}

/* A sanitizer may have been killed between its heading and its stack trace. */
bool cli_native_report_is_unnoticed_crash(const struct wg_evidence *report) {
    if (report == NULL || is_leak(report)) {
        return false;
    }
    bool has_heading = strstr(report->stacks, "==ERROR: Waggle: ") != NULL ||
                       strstr(report->stacks, "Sanitizer: ") != NULL;
    return cli_native_report_is_crash(report) ||
           (has_heading && !is_of_first_thread(report->stacks));
}

void cli_native_explain(struct cli_job *job, struct wg_evidence *report) {
    struct wg_run_result *result = &job->result;
    const struct wg_result_violation *cause = wg_failure_cause(result);
    bool is_of_violation =
        report != NULL && cause != NULL && cause->exporter != NULL &&
        strcmp(cause->exporter, report->exporter) == 0 &&
        strcmp(cause->invariant, is_leak(report) ? "plugin-memory" : "plugin-crash") == 0;
    if (is_of_violation || (report != NULL && job->validate && result->verdict == WG_ERROR)) {
        struct wg_evidence *earlier = result->evidence;
        result->evidence = report;
        report = earlier;
    }
    wg_evidence_free(report);
}

void cli_native_print_startup_crash(const struct cli_job *job, FILE *out) {
    const struct wg_evidence *report = job->result.evidence;
    struct wg_overview rows = {0};
    if (report == NULL || !report->is_native) {
        return;
    }
    wg_add_evidence(&rows, report, WG_ROW_PRIORITY(WG_ROW_FINDING));
    wg_overview_add(&rows, WG_ROW_ADVICE, "debug", "add --debug to `waggle test` or `waggle run`");
    wg_overview_print_rows(&rows, out);
    wg_overview_done(&rows);
}
