/* What an exporter may reach: the servers and existing files that its entry names
 * (docs/reference/sinks.md). These functions decide for every kind of exporter, in runs
 * (reach_guard.h) and under libFuzzer. They protect against mistakes, and are no sandbox. */
#ifndef SIM_EXPORTER_HOST_REACH_H
#define SIM_EXPORTER_HOST_REACH_H

#include "sim/exporter_host/plugin_port.h"
#include "sim/sinks/database/driver.h"
#include "sim/sinks/file_faults/file_access.h"

/* Of one exporter. The user sets `exporter`, and the rest starts as zero. */
struct sim_reach {
    const struct sim_plugin_exporter *exporter;
    struct text listed;   /* `connectsTo` */
    struct text named;    /* the entry's other text */
    struct text database; /* the addresses of the server that has the run's database */
    struct text accepted; /* addresses that were found to be allowed, one in each line */
    struct sim_db_names paths; /* words of the entry that may name a file or a folder */
    struct sim_db_names words; /* its other words, which may name only a file */
    char *place;               /* a program's working directory, or NULL */
    _Atomic bool was_denied;   /* a file; the user clears it */
    /* The user sets these before each decision about a connection. */
    uint16_t proxy_port;    /* for that process; 0 as long as the exporter has not used the proxy */
    const char *advertised; /* by the server behind the proxy; may be NULL */
};

/* Adds what the exporter's present args and program name. */
void sim_reach_update(struct sim_reach *reach);
/* All text in which its addresses may occur. To be freed. */
char *sim_reach_names(const struct sim_reach *reach);
/* Whether the entry allows a TCP server that Waggle has not started. True for nullptr, which is
 * not guarded. */
bool sim_reach_has_outside_server(const struct sim_exporter_options *entry);
void sim_reach_done(struct sim_reach *reach);

/* The exporters in one process, whose calls cannot be told apart. */
struct sim_reach_group {
    struct sim_reach **members;
    size_t count; /* at least 1 */
};

/* Returns 0, or the error with which the connection must fail; it may have changed the address to
 * that of the proxy. If the run must end, *ret_objection says why, and the caller frees it. */
int sim_reach_connect(struct sim_reach_group group, struct sim_connection *connection,
                      char **ret_objection);
/* Whether the access must fail. That ends no run, but is noted (sink_use.h). */
bool sim_reach_denies(struct sim_reach_group group, const struct sim_file_access *access);

#endif
