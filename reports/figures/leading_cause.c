/* Finds the leading cause of a figure in the causes that a run has recorded. */
#include "reports/figures/leading_cause.h"

#include "reports/figures/availability.h"
#include "reports/figures/figures.h"
#include "reports/figures/summary.h"
#include "reports/figures/usage.h"

#include <string.h>

struct query {
    const struct wg_run_result *run;
    const char *exporter;
    enum wg_activity activity;
    bool from_end;
};

/* `count` if all are 0. */
static uint32_t index_of_largest(const uint64_t *values, uint32_t count) {
    uint32_t largest = count;
    for (uint32_t i = 0; i < count; i++) {
        if (values[i] > (largest == count ? 0 : values[largest])) {
            largest = i;
        }
    }
    return largest;
}

static const char *of_duplicates(const struct query *query) {
    uint64_t causes[WG_CAUSE_COUNT] = {0};
    for (uint32_t i = 0; i < query->run->export_count; i++) {
        const struct wg_result_export *export = &query->run->exports[i];
        bool is_meant = query->exporter == NULL || strcmp(export->exporter, query->exporter) == 0;
        for (uint32_t cause = 0; is_meant && cause < WG_CAUSE_COUNT; cause++) {
            causes[cause] += export->causes[cause];
        }
    }
    return wg_cause_name(index_of_largest(causes, WG_CAUSE_COUNT));
}

/* Failed calls can store a record twice too, and their causes are not recorded. */
static const char *of_copies(const struct query *query) {
    struct wg_figures figures = wg_run_figures(query->run, query->exporter);
    uint64_t again = figures.of[WG_FIGURE_DELIVERED_AGAIN].value;
    return again >= figures.of[WG_FIGURE_STORED_TWICE].value ? of_duplicates(query) : NULL;
}

static const char *of_recovery(const struct query *query) {
    const struct wg_availability *all = query->run->availability;
    const char *fault = NULL;
    uint64_t longest = 0;
    for (uint32_t i = 0; all != NULL && i < all->recovery_count; i++) {
        const struct wg_recovery *own = &all->recoveries[i];
        uint64_t ns = wg_recovery_time(own, query->activity, query->from_end).value;
        if (ns > longest) {
            longest = ns;
            fault = own->fault;
        }
    }
    return fault;
}

static const char *of_backlog(const struct query *query) {
    const struct wg_usage *usage = query->run->usage;
    for (uint32_t i = 0; i < usage->backlog_count; i++) {
        if (strcmp(usage->backlogs[i].exporter, query->exporter) == 0) {
            return usage->backlogs[i].waited_for != NULL ? "another_exporter" : NULL;
        }
    }
    return NULL;
}

static const char *of_rejections(const struct query *query) {
    const struct wg_usage *usage = query->run->usage;
    uint32_t kind = usage == NULL ? WG_REJECTION_KINDS
                                  : index_of_largest(usage->requests.rejected, WG_REJECTION_KINDS);
    return kind == WG_REJECTION_KINDS ? NULL : wg_rejection_name(kind);
}

static const char *of_failed_requests(const struct query *query) {
    const struct wg_usage *usage = query->run->usage;
    return usage != NULL && usage->requests.timed_out > wg_rejected_total(&usage->requests)
               ? "timeout"
               : of_rejections(query);
}

const char *wg_leading_cause_of_peak(const struct wg_result_peak *peak) {
    if (!peak->known) {
        return NULL;
    }
    if (!wg_peak_is_held(peak)) {
        return peak->backup ? "backup" : "snapshot_period";
    }
    return peak->unsaved_bytes > 0 ? "continuous_backup"
           : peak->held_by == NULL ? "outdated_positions"
           : peak->paused          ? "exporting_pause"
                                   : "exporter";
}

static const char *of_largest_log(const struct query *query) {
    const struct wg_result_retention *largest = NULL;
    for (uint32_t i = 0; i < query->run->retention_count; i++) {
        const struct wg_result_retention *log = &query->run->retention[i];
        largest = largest == NULL || log->log_bytes_peak > largest->log_bytes_peak ? log : largest;
    }
    return largest == NULL ? NULL : wg_leading_cause_of_peak(&largest->peak);
}

/* The log need not be what filled a disk that a fault has filled too. */
static const char *of_full_disk(const struct query *query) {
    const struct wg_availability *all = query->run->availability;
    for (uint32_t i = 0; i < all->recovery_count; i++) {
        if (strcmp(all->recoveries[i].fault, "disk.full") == 0) {
            return NULL;
        }
    }
    return of_largest_log(query);
}

static const struct {
    const char *figure;
    const char *(*find)(const struct query *query);
    enum wg_activity activity;
    bool from_end;
} finders[] = {
    {.figure = "deliveredAgain", .find = of_duplicates},
    {.figure = "storedTwice", .find = of_copies},
    {"processingRecovery", of_recovery, WG_OF_PROCESSING, false},
    {"processingRecoveryAfterEnd", of_recovery, WG_OF_PROCESSING, true},
    {"exportingRecovery", of_recovery, WG_OF_EXPORTING, false},
    {"exportingRecoveryAfterEnd", of_recovery, WG_OF_EXPORTING, true},
    {.figure = "catchUp", .find = of_backlog},
    {.figure = "backlog", .find = of_backlog},
    {.figure = "rejectedRequests", .find = of_rejections},
    {.figure = "rejectedCreations", .find = of_rejections},
    {.figure = "failedRequests", .find = of_failed_requests},
    {.figure = "failedRequestShare", .find = of_failed_requests},
    {.figure = "logPeak", .find = of_largest_log},
    {.figure = "brokerLogPeak", .find = of_largest_log},
    {.figure = "diskPeak", .find = of_largest_log},
    {.figure = "diskFullTime", .find = of_full_disk},
};

bool wg_figure_needs_leader(const char *figure) {
    static const char *const names[] = {"longestDisruption",  "processingRecovery",
                                        "exportingRecovery",  "failedRequests",
                                        "failedRequestShare", "timedOutRequests",
                                        "requestLatencyP99",  "instanceDurationP99"};
    bool found = false;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        found |= strcmp(names[i], figure) == 0;
    }
    return found;
}

const char *wg_leading_cause(const char *figure, const struct wg_run_result *run,
                             const char *exporter) {
    for (size_t i = 0; i < sizeof finders / sizeof *finders; i++) {
        if (strcmp(finders[i].figure, figure) == 0) {
            struct query query = {run, exporter, finders[i].activity, finders[i].from_end};
            return finders[i].find(&query);
        }
    }
    return NULL;
}

struct wg_phrase wg_leading_cause_phrase(const char *cause) {
    static const char *const of_peaks[][2] = {
        {"backup", "a backup that held the log"},
        {"continuous_backup", "records that no backup had saved"},
        {"exporter", "an exporter that fell behind"},
        {"exporting_pause", "paused exporting"},
        {"outdated_positions", "a follower's outdated exporter positions"},
        {"snapshot_period", "the time between snapshots"},
    };
    for (size_t i = 0; i < sizeof of_peaks / sizeof *of_peaks; i++) {
        if (strcmp(of_peaks[i][0], cause) == 0) {
            return wg_phrase("%s", of_peaks[i][1]);
        }
    }
    return wg_spaced(cause);
}
