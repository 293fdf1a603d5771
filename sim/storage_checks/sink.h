/* One interface for every sink, however the scenario names it (docs/reference/sinks.md). */
#ifndef SIM_STORAGE_CHECKS_SINK_H
#define SIM_STORAGE_CHECKS_SINK_H

#include "sim/exporter_host/sink_access/sink_reading.h"
#include "sim/storage_checks/difference.h"
#include "sim/sinks/database/driver.h"
#include "sim/world/spec/scenario.h"

struct sim_services;
struct sim_subject;

/* What tells the sink of a run or a reference run from those of others. */
struct sim_run_names {
    const char *folder, *id;
    const struct sim_services *services; /* of the run itself; NULL for a reference run, ... */
    text_view documents;                 /* ... which passes on sim_services_list instead */
    bool is_empty;                       /* the sink has just been emptied */
};

struct sim_sink {
    enum sim_sink_source {
        SIM_SOURCE_NONE,     /* its state is not visible */
        SIM_SOURCE_DATABASE, /* `database` or `rows` */
        SIM_SOURCE_COMMAND,
        SIM_SOURCE_SERVICE /* a simulated search engine (search_sink.h) */
    } source;              /* selects a row of the table of operations in sink.c */
    const char *command;
    enum sim_match match;
};
struct sim_sink sim_sink_of(const struct sim_scenario *scenario, uint32_t exporter);

/* Whether its rows have named tables and columns, so that the model applies to every run. */
static inline bool sim_sink_has_tables(const struct sim_sink *sink) {
    return sink->source == SIM_SOURCE_DATABASE || sink->source == SIM_SOURCE_SERVICE;
}

/* The operations. Unless one succeeds, `message` says what has failed. */

/* Before the run: empties the sink, and makes sure that it is empty. */
bool sim_sink_open(const struct sim_subject *subject, char *message, size_t size);
/* The same before a reference run. `after_run` is the state at the end of the run, or NULL. Sets
 * *ret_state to what the empty sink shows; the caller frees that in any case. */
bool sim_sink_empty(const struct sim_subject *subject, struct sim_run_names names,
                    const struct sim_rowset *after_run, struct sim_rowset *ret_state, char *message,
                    size_t size);

/* The rows that the exporter has written, without what the model and `stateIgnore` leave out. The
 * run's folder and id are replaced by their references. */
enum sim_read_status sim_sink_read(const struct sim_subject *subject, struct sim_run_names names,
                                   struct sim_rowset *ret_rows, char *message, size_t size);
/* The same. `observer` also gets the rows of a database, unchanged and in their order. */
enum sim_read_status sim_sink_read_observed(const struct sim_subject *subject,
                                            struct sim_run_names names,
                                            const struct sim_db_reader *observer,
                                            struct sim_rowset *ret_rows, char *message,
                                            size_t size);
/* For the model: every row of the tables, or a command's lines in tables by their length. */
bool sim_sink_scan(const struct sim_subject *subject, struct sim_run_names names,
                   const struct sim_db_reader *reader, char *message, size_t size);

/* What the rows of the latest reading do not show. */
struct sim_sink_description {
    const char *emptiness;      /* the reason to give if a reference run leaves no rows */
    bool lists_capped_records;  /* so capped queues are checked without their rows */
    struct sim_db_names unread; /* tables */
    struct sim_db_names stale;  /* tables that may hold an earlier export */
};
struct sim_sink_description sim_sink_describe(const struct sim_subject *subject);
void sim_sink_description_done(struct sim_sink_description *description);

#endif
