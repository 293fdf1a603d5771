/* See native_worker.h. */
#include "sim/sweep/native_worker.h"

#include "exporters/loader/debugger.h"
#include "exporters/loader/gdb_request.h"
#include "exporters/process/crash_report.h"
#include "sim/exporter_host/evidence/native_report.h"
#include "sim/exporter_host/evidence/printed.h"
#include "sim/os/files.h"
#include "sim/run/faults/fault.h"
#include "sim/sinks/database/private/private_servers.h"
#include "sim/world/spec/trigger_table.h"
#include "sim/world/spec/upgrades.h"

#include <stdlib.h>
#include <string.h>

/* The tracer injects faults into files, and keeps an exporter away from the user's database. */
static bool needs_tracer(const struct sim_scenario *scenario) {
    bool is_needed = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const char *name = sim_fault_row(scenario->faults[i].kind)->name;
        is_needed |= strncmp(name, "file.", strlen("file.")) == 0 ||
                     strstr(name, ".powerLoss") != NULL ||
                     sim_trigger_is_of_files(scenario->faults[i].event);
    }
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *exporter = &scenario->exporters[i];
        is_needed |=
            exporter->sink.has_server && sim_private_server_recipe(exporter->database) == NULL;
    }
    return is_needed;
}

static void make_room_for_gdb(struct sim_scenario *scenario) {
    static bool has_warned;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        struct sim_exporter_options *exporter = &scenario->exporters[i];
        if (exporter->isolated == 0 || exporter->program_json != NULL || exporter->untraced != 0) {
            continue;
        }
        exporter->untraced = !needs_tracer(scenario);
        if (exporter->untraced == 0 && !has_warned) {
            has_warned = true;
            fprintf(stderr,
                    "waggle: %s: while Waggle traces the files and connections of exporter %s, gdb "
                    "can attach only when it crashes\n",
                    scenario->name, exporter->id);
        }
    }
}

void cli_native_prepare_worker(struct sim_scenario *scenario) {
    static bool is_prepared;
    const struct sim_exporter_options *build;
    for (uint32_t i = 0; !is_prepared && (build = sim_build_at(scenario, i)) != NULL; i++) {
        if (build->path != NULL && build->isolated == 0) {
            is_prepared = true;
            wg_crash_reports_enable();
        }
    }
    if (wg_debugger_is_enabled() && wg_gdb_is_offered()) {
        wg_gdb_requests_enable(NULL);
        make_room_for_gdb(scenario);
    }
}

void cli_native_pass_on_report(const char *folder) {
    char *path = cli_text("%s/exporters.txt", folder), *output = sim_read_tail(path);
    const char *report = sim_native_report_in(output);
    fputs(report != NULL ? report : "", stderr);
    free(output);
    free(path);
}
