/* See baselines.h. */
#include "sim/kit/cases/baselines/baselines.h"

#include "sim/kit/cases/baselines/history.h"
#include "sim/scenario/paths.h"
#include "sim/world/spec/storage.h"

#include <stdlib.h>

static void set_path(char **path, const char *given) {
    char *here = sim_path_folder_of("");
    free(*path);
    *path = sim_path_join(here, given);
    free(here);
}

void kit_warn_of_production_data(const char *folder) {
    fprintf(stderr,
            "waggle: warning: %s gets production data from --history, such as variables and "
            "user names; review its files before you commit or publish them\n",
            folder);
}

json_t *kit_setup_with_history(const struct cli_bench *bench, const char *approved,
                               const char *history) {
    struct sim_exporter_options exporter = *bench->target.exporter;
    if (exporter.sink.has_state) { /* it would only repeat the result of `steady` */
        exporter.assertion = NULL;
    }
    if (exporter.database != NULL && exporter.state == NULL && exporter.contents == NULL &&
        exporter.clear == NULL) {
        exporter.place = NULL;
    }
    if (approved != NULL) {
        set_path(&exporter.approved, approved);
    } else {
        set_path(&exporter.history, history);
    }
    json_t *setup = kit_target_setup(&bench->target, &exporter, bench->folder);
    free(exporter.approved);
    free(exporter.history);
    return setup;
}

static int check_sink(const struct cli_bench *bench, bool has_history) {
    const struct sim_exporter_options *exporter = bench->target.exporter;
    if (bench->target.approved != NULL && !exporter->sink.has_state) {
        return cli_usage_error("--approved needs --database URL or --state COMMAND");
    }
    if (has_history && exporter->service != 0 && !exporter->sink.has_indices) {
        return cli_usage_error("--history needs a search engine that only this exporter uses, or "
                               "a sink that is not simulated");
    }
    if ((bench->target.approved != NULL || has_history) && !kit_target_can_repeat(&bench->target)) {
        return cli_usage_error("--approved and --history need an empty sink for each run: give "
                               "--clear COMMAND, or name the storage after %s or %s",
                               SIM_RUN_ID, SIM_RUN_FOLDER);
    }
    return CLI_OK;
}

int kit_baselines_load(struct cli_bench *bench) {
    struct kit_target *target = &bench->target;
    struct sim_exporter_options *exporter =
        &target->source->exporters[target->exporter - target->source->exporters];
    bool imports = bench->history != NULL && bench->history[0] != NULL;
    target->approved = exporter->approved;
    target->history = exporter->history;
    exporter->approved = exporter->history = NULL;
    if (bench->approved != NULL) {
        set_path(&target->approved, bench->approved);
    }
    int status = check_sink(bench, imports || target->history != NULL);
    if (status == CLI_OK && imports) {
        char path[PATH_MAX];
        cli_bench_path(bench, "imported-history.ndjson", path);
        set_path(&target->history, path);
        kit_warn_of_production_data(bench->folder);
        status = kit_import_history(bench->history, path);
    }
    if (target->approved != NULL) {
        target->with_approved = kit_setup_with_history(bench, target->approved, NULL);
    }
    if (target->history != NULL) {
        target->with_history = kit_setup_with_history(bench, NULL, target->history);
    }
    bool has_previous =
        bench->previous != NULL || bench->previous_args != NULL || bench->previous_class != NULL;
    return status == CLI_OK && has_previous ? kit_previous_load(bench) : status;
}
