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
/* The values of the keys that `sink.database` stands for, unless they are given. */
#define SIM_IMPLIED_PROXY "the server of sink.database"
#define SIM_IMPLIED_CONTENTS "the records in sink.database"
#define SIM_IMPLIED_STATE "the state of sink.database"
/* The value of `database` with `sink.rows`. */
#define SIM_IMPLIED_DATABASE "the sink of sink.rows"

/* Begins a message of both a run and the report card. */
#define SIM_FILES_NOT_TESTED "file faults not tested: "

/* How a run gets an empty sink. */
enum sim_storage_kind {
    SIM_STORAGE_SHARED,  /* it does not: there can be no reference run and no second attempt */
    SIM_STORAGE_PER_RUN, /* it is named after ${run.folder} or ${run.id} */
    SIM_STORAGE_CLEARED  /* all runs use the same sink, and `sink.clear` empties it */
};
enum sim_storage_kind sim_exporter_storage(const struct sim_exporter_options *exporter);

/* Whether a model of its sink is learned before the run. */
bool sim_exporter_has_model(const struct sim_scenario *scenario,
                            const struct sim_exporter_options *exporter);
/* Of the settings that decide what it stores, and how that is read. */
uint64_t sim_storage_hash(const struct sim_exporter_options *exporter);

/* Whether all runs may have to use the database that `sink.database` names. */
bool sim_shares_database(const struct sim_exporter_options *exporter);
/* Whether `value`, which may be NULL, is one of SIM_IMPLIED_*. */
bool sim_is_implied(const char *value);

/* Whether `text`, which may be NULL, uses the folder, the id or the database of the run. */
bool sim_names_run(const char *text);
/* Whether it refers to the folder. */
bool sim_names_run_folder(const char *text);

/* As regcomp, for an entry of struct sim_patterns. `\d` is accepted for a digit. */
int sim_pattern_compile(const char *pattern, regex_t *ret_compiled);

/* Every exporter may select by this field, so declaring it only allows storing nothing. */
#define SIM_ALWAYS_SELECTABLE "recordType"

#endif
