/* What a scenario says about an exporter's own storage. */
#ifndef SIM_SPEC_STORAGE_H
#define SIM_SPEC_STORAGE_H

#include "sim/world/spec/scenario.h"

#include <regex.h>

#define SIM_RUN_FOLDER "${run.folder}"
#define SIM_RUN_ID "${run.id}"
#define SIM_RUN_ID_VARIABLE "WAGGLE_RUN_ID"
/* For runs in which the id could only reach simulated services, and through them the run hash. */
#define SIM_FIXED_RUN_ID "w000000000000000"

/* References to `sink.database`, besides the proxy's host and port. */
#define SIM_SINK_DATABASE "${sink.database}"
#define SIM_DATABASE_URL "${sink.url}"
#define SIM_JDBC_URL "${sink.jdbcUrl}"
#define SIM_SINK_USER "${sink.user}"
#define SIM_SINK_PASSWORD "${sink.password}"

/* Begins a message of both a run and the report card. */
#define SIM_FILES_NOT_TESTED "file faults not tested: "

/* Called by the loader, which stores the result in `exporter->sink`. */
struct sim_sink_capabilities sim_sink_resolve(const struct sim_exporter_options *exporter);
/* Completes that, once all exporters are loaded. */
void sim_sink_resolve_service(const struct sim_scenario *scenario,
                              struct sim_exporter_options *exporter);

/* Replaces the references to an embedded database with paths in ${run.folder}. To be freed. */
char *sim_expand_embedded(const struct sim_exporter_options *exporter, const char *text);

/* Whether a model of its sink is learned before the run. */
bool sim_exporter_has_model(const struct sim_scenario *scenario,
                            const struct sim_exporter_options *exporter);
/* Of the settings that decide what it stores, and how that is read. */
uint64_t sim_storage_hash(const struct sim_exporter_options *exporter);

/* Whether `text`, which may be NULL, uses the folder, the id or the database of the run. */
bool sim_names_run(const char *text);
/* Whether it refers to the folder. */
bool sim_names_run_folder(const char *text);
/* Whether a command has a path below the folder. The folder alone may be a key in another sink. */
bool sim_names_file_in_run(const char *command);

/* As regcomp, for an entry of struct sim_patterns. `\d` is accepted for a digit. */
int sim_pattern_compile(const char *pattern, regex_t *ret_compiled);

/* Every exporter may select by this field, so declaring it only allows storing nothing. */
#define SIM_ALWAYS_SELECTABLE "recordType"

#endif
