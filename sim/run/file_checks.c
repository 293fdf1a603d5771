/* See file_checks.h. File faults are there to test that acknowledged records are stored, so the
 * entries belong to ack-soundness. */
#include "sim/run/file_checks.h"

#include "sim/exporter_host/sink_access/traced_files.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/plan.h"
#include "sim/world/spec/storage.h"

#define NOT_TESTED SIM_FILES_NOT_TESTED

/* An exporter that never syncs would pass a power loss that this reason has spoilt. */
static void note(struct sim_cluster *c, bool spoils, const char *reason, uint64_t count) {
    sim_judges_not_checked_because(
        c->judges, spoils ? SIM_UNCHECKED_UNSYNCED_KEPT : SIM_UNCHECKED_FILE_FAULTS, -1, reason,
        count);
}

static bool is_untraced(const struct sim_files_report *report) {
    return report != NULL && (report->is_refused || report->is_switched_off);
}

static uint32_t waiting_for_files(const struct sim_scenario *scenario) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct sim_fault_options *fault = &scenario->faults[i];
        count += fault->trigger == SIM_AFTER_EVENT && sim_trigger_is_of_files(fault->event);
    }
    return count;
}

uint32_t sim_file_checks_untraceable(struct sim_cluster *c) {
    uint32_t waiting = waiting_for_files(c->scenario);
    return waiting > 0 && is_untraced(sim_plugin_port_files(c->port)) ? waiting : 0;
}

static void note_missed(struct sim_cluster *c) {
    static const struct {
        uint32_t kind;
        const char *reason;
    } faults[] = {{SIM_FAULT_FILE_ERROR, NOT_TESTED "file.error hit no operation"},
                  {SIM_FAULT_FILE_SHORT_WRITE, NOT_TESTED "file.shortWrite hit no write"},
                  {SIM_FAULT_FILE_SYNC_ERROR, NOT_TESTED "file.syncError hit no sync"},
                  {SIM_FAULT_FILE_LOCKED, NOT_TESTED "file.locked hit no lock of SQLite"}};
    const struct sim_fault_counters *counters = sim_fault_plan_counters(c->faults);
    for (size_t i = 0; i < sizeof faults / sizeof faults[0]; i++) {
        uint32_t kind = faults[i].kind;
        sim_judges_not_checked_because(c->judges, SIM_UNCHECKED_FILE_FAULT_MISSED, -1,
                                       faults[i].reason,
                                       counters->effect[kind] == 0 ? counters->fired[kind] : 0);
    }
}

static bool has_proxy(const struct sim_scenario *scenario) {
    bool any = false;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        any = any || scenario->exporters[i].sink.has_proxy;
    }
    return any;
}

/* Whether Waggle reads a sink that is neither simulated nor known to be on a server. */
static bool has_local_sink(const struct sim_scenario *scenario) {
    bool any = false;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *own = &scenario->exporters[i];
        any = any || (own->sink.is_readable && !own->sink.is_remote && own->service == 0);
    }
    return any;
}

static void note_power_losses(struct sim_cluster *c, const struct sim_files_report *report) {
    note(c, report->power_losses == 0 && !has_proxy(c->scenario),
         NOT_TESTED "a power loss dropped nothing, because the exporter of another broker "
                    "was still running (use cluster.powerLoss)",
         report->under_living);
    sim_judges_not_checked_because(
        c->judges, SIM_UNCHECKED_CRASH_NOT_READ, -1,
        "sink.contents failed after a crash, although the exporter had been opened again",
        report->unread);
    if (report->operations == 0 && !has_proxy(c->scenario)) {
        note(c, has_local_sink(c->scenario),
             NOT_TESTED "a power loss dropped nothing, because no file was written under "
                        "${run.folder}",
             report->power_failures);
    }
}

void sim_file_checks_finish(struct sim_cluster *c) {
    const struct sim_files_report *report = sim_plugin_port_files(c->port);
    const uint64_t *fired = sim_fault_plan_counters(c->faults)->fired;
    uint64_t errors = fired[SIM_FAULT_FILE_ERROR] + fired[SIM_FAULT_FILE_SHORT_WRITE] +
                      fired[SIM_FAULT_FILE_SYNC_ERROR] + fired[SIM_FAULT_FILE_LOCKED];
    if (!is_untraced(report)) {
        note_missed(c);
    }
    if (report == NULL) {
        return;
    }
    c->plugins.files = *report;
    bool is_wanted = errors + report->power_failures + waiting_for_files(c->scenario) > 0;
    bool has_lost_power = report->power_failures > 0 && !has_proxy(c->scenario);
    if (is_untraced(report)) {
        note(c, has_lost_power,
             report->is_refused ? NOT_TESTED "ptrace was not permitted"
                                : NOT_TESTED "sink.fileTracing is off",
             is_wanted);
        return;
    }
    note_power_losses(c, report);
    note(c, false, NOT_TESTED "writes to a memory-mapped file cannot be failed or interrupted",
         is_wanted && report->has_mapping);
    note(c, has_lost_power, NOT_TESTED "the exporter uses asynchronous I/O",
         is_wanted && report->has_async_io);
    note(c, has_lost_power,
         NOT_TESTED "a RENAME_EXCHANGE with a path outside ${run.folder} cannot be undone",
         report->power_failures > 0 && report->swaps_outside);
}
