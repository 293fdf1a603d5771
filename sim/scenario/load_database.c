/* See load_database.h. A URL with a reference is checked when a run starts. */
#include "sim/scenario/load_database.h"

#include "sim/os/files.h"
#include "sim/os/secrets/environment.h"
#include "sim/scenario/scenario_errors.h"
#include "sim/sinks/database/driver.h"
#include "sim/sinks/database/private/private_servers.h"
#include "sim/world/spec/storage.h"

#include <stdlib.h>

SIM_READER(sim_read_database) {
    struct sim_exporter_options *exporter = target;
    const char *text = sim_scalar_text(loader, node);
    struct sim_db_url url;
    (void)field;
    if (text == NULL) {
        return;
    }
    exporter->isolated = 1;
    exporter->database = sim_env_expand(text, SIM_ENV_PLAIN);
    if (sim_db_embedded_named(exporter->database) != NULL) { /* this decides which faults exist */
        return;
    }
    free(exporter->database);
    const char *problem = sim_db_url_parse(text, &url);
    if (problem != NULL && strstr(text, "${") == NULL && sim_recipe_named(text) == NULL) {
        struct sim_diagnostic *entry = sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE,
                                                      "the URL is not valid: %s", problem);
        sim_diagnostic_help(entry, "as in postgresql://USER@localhost/NAME or \"${env.NAME}\"");
    }
    sim_db_url_free(&url);
    exporter->database = sim_must_copy(text);
}

static void reject_references(struct sim_loader *loader, const struct sim_yaml_node *node,
                              const struct sim_exporter_options *exporter) {
    static const char *const names[] = {SIM_SINK_DATABASE, SIM_SINK_USER, SIM_SINK_PASSWORD,
                                        SIM_JDBC_URL};
    const char *const texts[] = {exporter->args_json, exporter->program_json, exporter->contents,
                                 exporter->state, exporter->clear, exporter->assertion,
                                 exporter->rows};
    for (size_t i = 0; i < SIM_COUNT_OF(names); i++) {
        for (size_t k = 0; k < SIM_COUNT_OF(texts); k++) {
            if (texts[k] != NULL && strstr(texts[k], names[i]) != NULL) {
                sim_load_error(loader, node, SIM_WG_MISSING, "`%s` needs `database` under `sink`",
                               names[i]);
                return;
            }
        }
    }
}

static void check_command(struct sim_loader *loader, const struct sim_yaml_node *node,
                          const char *command) {
    if (command != NULL && !sim_names_run(command)) {
        struct sim_diagnostic *entry = sim_load_error(
            loader, node, SIM_WG_REFERENCE,
            "each run has its own database, but this command does not refer to it");
        sim_diagnostic_help(entry, "its name is `" SIM_SINK_DATABASE "`");
        sim_diagnostics_only_warn(loader->diagnostics, entry);
    }
}

static bool only_appends(const char *database) {
    struct sim_db_url url;
    sim_db_url_parse(database, &url);
    const struct sim_db_driver *driver = url.server == NULL ? NULL : url.server->driver;
    sim_db_url_free(&url);
    return driver != NULL && driver->only_appends;
}

static void check_rows(struct sim_loader *loader, const struct sim_yaml_node *sink,
                       const struct sim_exporter_options *exporter) {
    if (exporter->database != NULL) {
        sim_load_error(loader, sink, SIM_WG_CONFLICT,
                       "`database` and `rows` are mutually exclusive");
    } else if (exporter->clear == NULL && !sim_names_run(exporter->rows)) {
        sim_load_error(loader, sink, SIM_WG_MISSING, "`rows` needs `clear`, or " SIM_RUN_FOLDER);
    } else if (exporter->sink.has_proxy && sim_names_run(exporter->rows)) {
        sim_load_error(loader, sim_find_key(sink, "rows"), SIM_WG_REFERENCE,
                       "`rows` cannot refer to the run, because all runs share this server");
    }
}

static void check_schema(struct sim_loader *loader, const struct sim_yaml_node *sink,
                         const char *database) {
    const struct sim_recipe *recipe = sim_recipe_named(database);
    if (strstr(database, "${") == NULL && (recipe == NULL || recipe->dialect == NULL)) {
        sim_load_error(loader, sim_find_key(sink, "schema"), SIM_WG_CONFLICT, SIM_SCHEMA_NEEDS);
    }
}

static void complete_embedded(struct sim_loader *loader, const struct sim_yaml_node *sink,
                              struct sim_exporter_options *exporter) {
    exporter->database_file = cli_text("%s.db", exporter->id != NULL ? exporter->id : "");
    if (exporter->proxy != NULL || exporter->disposable != 0) {
        sim_load_error(loader, sink, SIM_WG_CONFLICT,
                       "remove `%s`: with %s, each run has its own file, and there is no server",
                       exporter->proxy != NULL ? "proxy" : "disposable", exporter->database);
    }
}

void sim_complete_database(struct sim_loader *loader, const struct sim_yaml_node *node,
                           struct sim_exporter_options *exporter) {
    const struct sim_yaml_node *sink = sim_find_key(node, "sink");
    if (exporter->database != NULL && sim_db_embedded_named(exporter->database) != NULL) {
        complete_embedded(loader, sink, exporter);
    }
    exporter->sink = sim_sink_resolve(exporter);
    if (exporter->keep_tables.count + exporter->empty_tables.count > 0 &&
        (exporter->database == NULL || exporter->disposable != 0)) {
        sim_load_error(loader, sink, SIM_WG_CONFLICT,
                       "`keepTables` and `emptyTables` need `database` without `disposable`");
    }
    if (exporter->schema != NULL && exporter->database_file == NULL) {
        check_schema(loader, sink, exporter->database != NULL ? exporter->database : "");
    }
    if (exporter->rows != NULL) {
        check_rows(loader, sink, exporter);
    }
    if (exporter->database == NULL) {
        reject_references(loader, node, exporter);
    } else if (exporter->sink.storage == SIM_STORAGE_PER_RUN) {
        check_command(loader, sim_find_key(sink, "contents"), exporter->contents);
        check_command(loader, sim_find_key(sink, "state"), exporter->state);
    }
    if (!exporter->sink.has_rows && exporter->disposable != 0) {
        sim_load_error(loader, sink, SIM_WG_MISSING, "`disposable` needs `database`");
    } else if (exporter->sink.has_rows && (exporter->service != 0 || exporter->url != NULL)) {
        sim_load_error(loader, sink, SIM_WG_CONFLICT, "`%s` and `%s` are mutually exclusive",
                       exporter->rows != NULL ? "rows" : "database",
                       exporter->url != NULL ? "url" : "service");
    }
    exporter->finds_queues = exporter->sink.has_rows && sim_find_key(sink, "stateMatch") == NULL;
    if (exporter->finds_queues && exporter->database != NULL && only_appends(exporter->database)) {
        exporter->state_match = SIM_STATE_AT_LEAST;
    }
}
