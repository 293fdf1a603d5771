/* See evidence.h. */
#include "sim/run/evidence.h"

#include "reports/findings/damaged_record.h"
#include "reports/findings/evidence.h"
#include "reports/findings/failure.h"
#include "reports/findings/traits.h"
#include "sim/exporter_host/clock/waiter.h"
#include "sim/exporter_host/error_leaks.h"
#include "sim/exporter_host/evidence/native_report.h"
#include "sim/exporter_host/evidence/observer.h"
#include "sim/exporter_host/evidence/printed.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/sink_access/crash_contents.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/os/files.h"
#include "sim/storage_checks/storage_checks.h"
#include "sim/judges/committed_record.h"
#include "sim/judges/stored.h"
#include "sim/os/real_time.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/run/convergence.h"

#include <stdlib.h>

/* Real time. */
#define PUBLISH_EVERY (250 * WG_MS)
#define THREADS_AFTER (10 * WG_SECOND)
/* Virtual time for which a probe waits. The broker retries a record at least every 10 s. */
#define PROBE_WITH_ERRORS (3 * WG_SECOND)
#define PROBE_PATIENCE (30 * WG_SECOND)
#define PROBE_WITH_WRITES (3 * WG_MINUTE) /* a slow thread may be about to succeed or fail */

enum { PROBE_GRANTS = 7 }; /* of real time, which add up to about half a second */

void sim_evidence_note_threads(const struct sim_cluster *c, uint32_t exporter) {
    struct sim_observer *observer = c->plugins.exporters[exporter].observer;
    struct sim_standstill standstill = sim_observer_standstill(observer);
    if (standstill.duration > 0) {
        sim_observe_growth(observer, sim_leaks_describe_growth(c->port, exporter));
    }
    if (standstill.duration > 0 && standstill.errors + standstill.rejections == 0) {
        char *stacks, *waiting = sim_waiting_threads(c->port, exporter, &stacks);
        sim_observe_threads(observer, waiting, stacks);
    }
}

void sim_evidence_publish(struct sim_cluster *c) {
    struct sim_black_box *box = c->run->black_box;
    struct sim_stall_watch *watch = &c->plugins.stall;
    int64_t now = cli_monotonic_ns();
    if (watch->mark != box->stall_mark) {
        *watch = (struct sim_stall_watch){.mark = box->stall_mark, .began = now, .published = now};
        box->evidence[0] = '\0';
    }
    if (watch->mark == 0 || now - watch->published < PUBLISH_EVERY) {
        return;
    }
    if (now - watch->began >= THREADS_AFTER && watch->published - watch->began < THREADS_AFTER) {
        sim_evidence_note_threads(c, 0);
    }
    watch->published = now;
    struct wg_evidence *evidence = sim_observer_evidence(c->plugins.exporters->observer, NULL);
    if (evidence->stacks != NULL && strlen(evidence->stacks) > sizeof box->evidence / 2) {
        evidence->stacks[sizeof box->evidence / 2] = '\0';
    }
    char *json = wg_evidence_to_text(evidence);
    snprintf(box->evidence, sizeof box->evidence, "%s", json);
    free(json);
    wg_evidence_free(evidence);
}

bool sim_probe_keeps_failing(const struct sim_cluster *c) {
    struct sim_standstill standstill = sim_observer_standstill(c->plugins.exporters->observer);
    return standstill.errors + standstill.rejections > 0 && !standstill.had_fault &&
           standstill.duration >= PROBE_WITH_ERRORS;
}

bool sim_probe_is_stuck(struct sim_cluster *c) {
    if (!c->run->is_probe) {
        return false;
    }
    struct sim_standstill standstill = sim_observer_standstill(c->plugins.exporters->observer);
    bool has_errors = standstill.errors + standstill.rejections > 0;
    if (has_errors && !standstill.had_fault) {
        return sim_probe_keeps_failing(c);
    }
    wg_time patience = standstill.is_sending && !has_errors ? PROBE_WITH_WRITES : PROBE_PATIENCE;
    return standstill.duration >= patience + 2 * standstill.longest_delay &&
           (c->plugins.stall.grants++ >= PROBE_GRANTS || !sim_proxies_grant_time(c->port));
}

/* A replay has neither a server nor threads to observe. */
static struct wg_evidence *take_recorded(struct sim_plugin_tape *tape) {
    text_view json = sim_observe(tape, SIM_TAPE_EVIDENCE, nullptr, nullptr);
    return sim_is_present(json) ? wg_evidence_from_text(json.ptr, json.len) : NULL;
}

static bool is_lost(const struct sim_cluster *c, uint32_t exporter, struct sim_damage damage) {
    return sim_judges_is_lost(c->judges, exporter, damage.partition, damage.position) ||
           (c->phase == SIM_PHASE_END &&
            sim_record_is_lost(c->judges, exporter, damage.partition, damage.position));
}

/* A checker of records names the first damaged one, and knows the other lost ones. */
static void report_damage(const struct sim_cluster *c, uint32_t exporter,
                          const struct wg_run_result *result) {
    enum { FOLLOWING = 20000 };
    struct sim_observer *observer = c->plugins.exporters[exporter].observer;
    const struct wg_result_violation *cause = wg_failure_cause(result);
    struct wg_damaged_record first = wg_damaged_record(result, cause);
    struct sim_damage damage = {SIM_MISSING, first.partition, first.position, 0};
    if (wg_violates(cause, INVARIANT_SINK_STATE)) {
        sim_storage_checks_damage(c->plugins.storage_checks, exporter, observer);
    } else if (wg_violates(cause, INVARIANT_SINK_DUPLICATES)) {
        damage.kind = SIM_STORED_TWICE;
        sim_observe_damage(observer, damage);
    } else if (wg_violates(cause, INVARIANT_EXPORT_COMMITTED)) {
        damage.kind = SIM_CHANGED;
        sim_observe_damage(observer, damage);
    } else if (wg_is_loss(cause) && first.position > 0) {
        for (; damage.position < first.position + FOLLOWING; damage.position++) {
            if (damage.position == first.position || is_lost(c, exporter, damage)) {
                sim_observe_damage(observer, damage);
            }
        }
    }
}

/* The records behind the damage are missing too, so their way explains nothing. */
static void quote_broken_listing(struct wg_evidence *evidence, const char *failure) {
    free(evidence->observed);
    evidence->observed =
        cli_text("the listing breaks off, although it works for earlier files: %s", failure);
    evidence->fate = WG_FATE_UNKNOWN;
}

void sim_evidence_fill(const struct sim_cluster *c, struct wg_run_result *result) {
    const struct wg_result_violation *cause = wg_failure_cause(result);
    const struct sim_run_folder *folder = c->run->folder;
    struct sim_observer *observer = NULL;
    const char *of_reference = "", *path = NULL;
    uint32_t exporter = 0;
    for (uint32_t i = 0; cause != NULL && i < c->scenario->exporter_count; i++) {
        if (cause->exporter != NULL && strcmp(cause->exporter, c->plugins.exporters[i].id) == 0) {
            observer = c->plugins.exporters[i].observer;
            path = c->plugins.exporters[i].path;
            exporter = i;
            if (observer != NULL) {
                report_damage(c, i, result);
            }
            of_reference = sim_storage_checks_evidence(c->plugins.storage_checks, i);
        }
    }
    if (observer == NULL || (result->evidence = take_recorded(folder->tape)) != NULL) {
        return;
    }
    if (wg_has_reason(cause, REASON_FAILS_WITHOUT_FAULTS)) { /* recorded with the findings */
        result->evidence = wg_evidence_from_text(of_reference, strlen(of_reference));
        return;
    }
    result->evidence = sim_observer_evidence(observer, cause);
    if (wg_is_loss(cause) && sim_crash_contents_failure(c->port, exporter) != NULL) {
        quote_broken_listing(result->evidence, sim_crash_contents_failure(c->port, exporter));
    }
    if (wg_violates(cause, INVARIANT_SINK_STATE)) {
        sim_storage_checks_history(c->plugins.storage_checks, exporter, result->evidence);
    }
    if (folder->printed >= 0) {
        sim_masked_pipe_flush(folder->masked);
        sim_evidence_add_printed(result, c->run->output_dir);
    }
    if (folder->printed >= 0 && wg_has_reason(cause, REASON_LEAK)) { /* for the recording */
        char *output = sim_read_printed(folder->printed);
        sim_evidence_add_native(result->evidence, output, path);
        free(output);
    }
    char *json = wg_evidence_to_text(result->evidence);
    sim_plugin_tape_put(folder->tape, SIM_TAPE_EVIDENCE, json, strlen(json));
    free(json);
}
