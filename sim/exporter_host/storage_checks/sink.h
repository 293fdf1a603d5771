/* One way to read a sink, however the scenario names it (docs/reference/sinks.md). */
#ifndef SIM_STORAGE_CHECKS_SINK_H
#define SIM_STORAGE_CHECKS_SINK_H

#include "sim/exporter_host/storage_checks/difference.h"
#include "sim/sinks/database/driver.h"
#include "sim/world/spec/scenario.h"

struct sim_subject;

/* What tells the sink of a run or a reference run from those of others. */
struct sim_run_names {
    const char *folder, *id;
    text_view documents; /* what its simulated service holds now, as from sim_services_list */
};

struct sim_sink {
    enum sim_sink_source {
        SIM_SOURCE_NONE,     /* its state is not visible */
        SIM_SOURCE_DATABASE, /* `database` or `rows` */
        SIM_SOURCE_COMMAND,
        SIM_SOURCE_SERVICE /* the documents of a simulated search engine that are no records */
    } source;
    const char *command;
    enum sim_match match;
};
struct sim_sink sim_sink_of(const struct sim_scenario *scenario, uint32_t exporter);

/* The rows that the exporter has written, without what the model and `stateIgnore` leave out. The
 * run's folder and id are replaced by their references. false: `message` says what has failed. */
bool sim_sink_read(const struct sim_subject *subject, struct sim_run_names names,
                   struct sim_rowset *ret_rows, char *message, size_t size);
/* The same. `observer` also gets the rows of a database, unchanged and in their order. */
bool sim_sink_read_observed(const struct sim_subject *subject, struct sim_run_names names,
                            const struct sim_db_reader *observer, struct sim_rowset *ret_rows,
                            char *message, size_t size);
/* For the model: every row of a database, or a command's lines in tables by their length. */
bool sim_sink_scan(const struct sim_subject *subject, struct sim_run_names names,
                   const struct sim_db_reader *reader, char *message, size_t size);

#endif
