/* See load_database.h. A URL with a reference is checked when a run starts. */
#include "sim/scenario/load_database.h"

#include "sim/scenario/scenario_errors.h"
#include "sim/sinks/database/driver.h"
#include "sim/sinks/database/private/private_servers.h"
#include "sim/world/spec/storage.h"

SIM_READER(sim_read_database) {
    struct sim_exporter_options *exporter = target;
    const char *text = sim_scalar_text(loader, node);
    struct sim_db_url url;
    (void)field;
    if (text == NULL) {
        return;
    }
    const char *problem = sim_db_url_parse(text, &url);
    if (problem != NULL && strstr(text, "${") == NULL && sim_recipe_named(text) == NULL) {
        struct sim_diagnostic *entry = sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE,
                                                      "the URL is not valid: %s", problem);
        sim_diagnostic_help(entry, "as in postgresql://USER@localhost/NAME or \"${env.NAME}\"");
    }
    sim_db_url_free(&url);
    exporter->database = sim_must_copy(text);
    exporter->isolated = 1;
}

static void reject_references(struct sim_loader *loader, const struct sim_yaml_node *node,
                              const struct sim_exporter_options *exporter) {
    static const char *const names[] = {SIM_SINK_DATABASE, SIM_SINK_USER, SIM_SINK_PASSWORD,
                                        SIM_JDBC_URL};
    const char *const texts[] = {exporter->args_json, exporter->program_json, exporter->contents,
                                 exporter->state, exporter->clear, exporter->assertion};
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

static void complete_command(struct sim_loader *loader, const struct sim_yaml_node *node,
                             bool is_shared, char **command, const char *implied) {
    if (*command == NULL) {
        *command = sim_must_copy(implied);
    } else if (!is_shared && !sim_names_run(*command)) {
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

/* Such a sink is read like a database that all runs share. */
static void complete_rows(struct sim_loader *loader, const struct sim_yaml_node *node,
                          struct sim_exporter_options *exporter) {
    const struct sim_yaml_node *sink = sim_find_key(node, "sink");
    if (exporter->database != NULL) {
        sim_load_error(loader, sink, SIM_WG_CONFLICT,
                       "`database` and `rows` are mutually exclusive");
    } else if (exporter->proxy == NULL || exporter->clear == NULL) {
        sim_load_error(loader, sink, SIM_WG_MISSING, "`rows` needs `proxy` and `clear`");
    } else if (sim_names_run(exporter->rows)) {
        sim_load_error(loader, sim_find_key(sink, "rows"), SIM_WG_REFERENCE,
                       "`rows` cannot refer to the run, because all runs share this sink");
    } else {
        reject_references(loader, node, exporter);
        exporter->database = sim_must_copy(SIM_IMPLIED_DATABASE);
    }
}

static void check_schema(struct sim_loader *loader, const struct sim_yaml_node *sink,
                         const char *database) {
    const struct sim_recipe *recipe = sim_recipe_named(database);
    if (strstr(database, "${") == NULL && (recipe == NULL || recipe->apply_schema == NULL)) {
        sim_load_error(loader, sim_find_key(sink, "schema"), SIM_WG_CONFLICT, SIM_SCHEMA_NEEDS);
    }
}

void sim_complete_database(struct sim_loader *loader, const struct sim_yaml_node *node,
                           struct sim_exporter_options *exporter) {
    const struct sim_yaml_node *sink = sim_find_key(node, "sink");
    if (exporter->keep_tables.count + exporter->empty_tables.count > 0 &&
        (exporter->database == NULL || exporter->disposable != 0)) {
        sim_load_error(loader, sink, SIM_WG_CONFLICT,
                       "`keepTables` and `emptyTables` need `database` without `disposable`");
    }
    if (exporter->schema != NULL) {
        check_schema(loader, sink, exporter->database != NULL ? exporter->database : "");
    }
    if (exporter->rows != NULL) {
        complete_rows(loader, node, exporter);
    }
    if (exporter->database == NULL) {
        reject_references(loader, node, exporter);
        if (exporter->disposable != 0) {
            sim_load_error(loader, sink, SIM_WG_MISSING, "`disposable` needs `database`");
        }
        return;
    }
    if (exporter->service != 0 || exporter->url != NULL) {
        sim_load_error(loader, sink, SIM_WG_CONFLICT, "`database` and `%s` are mutually exclusive",
                       exporter->url != NULL ? "url" : "service");
        return;
    }
    bool is_shared = sim_shares_database(exporter);
    complete_command(loader, sim_find_key(sink, "contents"), is_shared, &exporter->contents,
                     SIM_IMPLIED_CONTENTS);
    complete_command(loader, sim_find_key(sink, "state"), is_shared, &exporter->state,
                     SIM_IMPLIED_STATE);
    exporter->finds_queues = sim_find_key(sink, "stateMatch") == NULL;
    if (exporter->finds_queues && only_appends(exporter->database)) {
        exporter->state_match = SIM_STATE_AT_LEAST;
    }
    if (exporter->proxy == NULL) {
        exporter->proxy = sim_must_copy(SIM_IMPLIED_PROXY);
    }
}
