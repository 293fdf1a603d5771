/* The lines of a state as tables, rows and cells. `of_database`: they are those of state.h.
 * Otherwise a line's table is the number of its cells. */
#ifndef SIM_STORAGE_CHECKS_STATE_CELLS_H
#define SIM_STORAGE_CHECKS_STATE_CELLS_H

#include "sim/exporter_host/storage_checks/state_lines.h"
#include "sim/sinks/database/driver.h"

void sim_lines_as_rows(const struct sim_lines *lines, bool of_database,
                       const struct sim_db_reader *reader);
/* Whether a database's line belongs to one of these tables. */
bool sim_line_is_in(const char *line, const struct sim_db_names *tables);

/* What two fault-free runs disagree about. */
struct sim_state_mask {
    bool of_database;
    struct sim_db_names columns; /* as `table.column` */
    struct sim_db_names tables;  /* that differ even without those columns */
};
struct sim_state_mask sim_state_mask_of(const struct sim_lines *one, const struct sim_lines *other,
                                        bool of_database);
struct sim_lines sim_state_mask_apply(const struct sim_state_mask *mask,
                                      const struct sim_lines *lines);
void sim_state_mask_done(struct sim_state_mask *mask);

#endif
