/* What the comparison of states needs to know about the tables of a database. */
#ifndef SIM_STORAGE_CHECKS_STATE_TABLES_H
#define SIM_STORAGE_CHECKS_STATE_TABLES_H

#include "sim/base/unchecked.h"
#include "sim/exporter_host/storage_checks/subject.h"
#include "sim/sinks/database/database.h"

/* As in struct sim_db_state, which the next reference run replaces. */
struct sim_state_tables {
    struct sim_db_names queues, capped;
    json_t *keys;
};

/* Of the state that was just read, which has `lines` lines. Reports the tables that cannot be
 * checked. */
struct sim_state_tables sim_state_tables_of(const struct sim_subject *subject, size_t lines);
void sim_state_tables_done(struct sim_state_tables *tables);

/* Reports these tables or columns as not checked, if there are any. */
void sim_report_names(const struct sim_subject *subject, enum sim_unchecked code,
                      const char *reason, const struct sim_db_names *names);

#endif
