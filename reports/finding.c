/* Judges give their evidence as a sentence, in which "record N" is always a position and "entry N"
 * an index. Reading it from there also serves the results of earlier versions. */
#include "reports/finding.h"

#include "reports/figures.h"

#include <stdlib.h>
#include <string.h>

#define UNLISTED " further violations"

static int64_t number_behind(const char *message, const char *word) {
    int64_t number = 0;
    for (const char *at = strstr(message, word); at != NULL && number <= 0; at = strstr(at, word)) {
        at += strlen(word);
        number = strtoll(at, NULL, 10);
    }
    return number > 0 ? number : 0;
}

static int64_t position_in(const char *message) {
    static const char *const words[] = {"while record ", "has position ", "record ", "position "};
    int64_t position = 0;
    for (size_t i = 0; i < sizeof words / sizeof *words && position == 0; i++) {
        position = number_behind(message, words[i]);
    }
    return position;
}

static const struct wg_result_export *loss_of(const struct wg_run_result *run,
                                              const struct wg_result_violation *violation) {
    if (strcmp(violation->invariant, "export-at-least-once") != 0) {
        return NULL;
    }
    for (uint32_t i = 0; i < run->export_count; i++) {
        const struct wg_result_export *export = &run->exports[i];
        if (export->lost.count > 0 && export->partition == violation->partition &&
            export->lost.first == position_in(violation->message) &&
            (violation->exporter == NULL || strcmp(violation->exporter, export->exporter) == 0)) {
            return export;
        }
    }
    return NULL;
}

struct wg_finding wg_finding_of(const struct wg_run_result *run) {
    struct wg_finding finding = {0};
    for (uint32_t i = 0; i < run->violation_count && finding.loss == NULL; i++) {
        const struct wg_result_violation *violation = &run->violations[i];
        if (!wg_violation_counts(violation) || violation->message == NULL) {
            continue;
        }
        const struct wg_result_export *loss = loss_of(run, violation);
        if (finding.violation == NULL || loss != NULL) {
            finding = (struct wg_finding){violation, loss, position_in(violation->message),
                                          number_behind(violation->message, "entry ")};
        }
    }
    return finding;
}

const char *wg_finding_loser(const struct wg_run_result *run, const struct wg_finding *finding) {
    const struct wg_result_violation *violation = finding->violation;
    if (finding->loss != NULL) {
        return finding->loss->exporter;
    }
    bool about_losses = violation != NULL && violation->exporter != NULL &&
                        (strcmp(violation->invariant, "ack-soundness") == 0 ||
                         strcmp(violation->invariant, "sink-loss") == 0);
    return about_losses && wg_run_figures(run, violation->exporter).of[WG_FIGURE_LOST].value > 0
               ? violation->exporter
               : NULL;
}

uint64_t wg_violation_times(const struct wg_result_violation *violation) {
    char *rest;
    uint64_t times = strtoull(violation->message == NULL ? "" : violation->message, &rest, 10);
    return strncmp(rest, UNLISTED, sizeof UNLISTED - 1) == 0 ? times : 1;
}

bool wg_run_is_red(const struct wg_run_result *run) {
    return run->verdict == WG_FAILED || run->verdict == WG_ERROR;
}
