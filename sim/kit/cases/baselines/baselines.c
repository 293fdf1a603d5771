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

json_t *kit_setup_with_history(const struct kit_command *command, const char *approved,
                               const char *history) {
    struct sim_exporter_options exporter = *command->target.exporter;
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
    json_t *setup = kit_target_setup(&command->target, &exporter, command->folder);
    free(exporter.approved);
    free(exporter.history);
    return setup;
}

static int check_sink(const struct kit_command *command, bool has_history) {
    const struct sim_exporter_options *exporter = command->target.exporter;
    if (command->target.approved != NULL && !exporter->sink.has_state) {
        return cli_usage_error("--approved needs --database URL or --state COMMAND");
    }
    if (has_history && exporter->service != 0 && !exporter->sink.has_indices) {
        return cli_usage_error("--history needs a search engine that only this exporter uses, or "
                               "a sink that is not simulated");
    }
    if ((command->target.approved != NULL || has_history) &&
        !kit_target_can_repeat(&command->target)) {
        return cli_usage_error("--approved and --history need an empty sink for each run: give "
                               "--clear COMMAND, or name the storage after %s or %s",
                               SIM_RUN_ID, SIM_RUN_FOLDER);
    }
    return CLI_OK;
}

int kit_baselines_load(struct kit_command *command) {
    struct kit_target *target = &command->target;
    struct sim_exporter_options *exporter =
        &target->source->exporters[target->exporter - target->source->exporters];
    bool imports = command->history != NULL && command->history[0] != NULL;
    target->approved = exporter->approved;
    target->history = exporter->history;
    exporter->approved = exporter->history = NULL;
    if (command->approved != NULL) {
        set_path(&target->approved, command->approved);
    }
    int status = check_sink(command, imports || target->history != NULL);
    if (status == CLI_OK && imports) {
        char path[PATH_MAX];
        kit_command_path(command, "imported-history.ndjson", path);
        set_path(&target->history, path);
        kit_warn_of_production_data(command->folder);
        status = kit_import_history(command->history, path);
    }
    if (target->approved != NULL) {
        target->with_approved = kit_setup_with_history(command, target->approved, NULL);
    }
    if (target->history != NULL) {
        target->with_history = kit_setup_with_history(command, NULL, target->history);
    }
    bool has_previous = command->previous != NULL || command->previous_args != NULL ||
                        command->previous_class != NULL;
    return status == CLI_OK && has_previous ? kit_previous_load(command) : status;
}
