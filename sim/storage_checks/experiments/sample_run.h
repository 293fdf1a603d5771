/* Runs of the sample log. */
#ifndef SIM_STORAGE_CHECKS_SAMPLE_RUN_H
#define SIM_STORAGE_CHECKS_SAMPLE_RUN_H

#include "sim/storage_checks/subject.h"
#include "sim/sinks/model/observation.h"

/* The caller sets the first two members and `seen.sample`, and zeroes the rest. */
struct sim_sample_run {
    const struct sim_subject *subject;
    bool is_varied; /* another clock and order of the partitions, and advanced sequences */
    struct sim_observation seen;
    bool is_impatient, has_stalled; /* as in struct sim_feed_steps */
    struct sim_reference outcome; /* only its problem */
    struct sim_value_types accepted;
    struct sim_db_names *tables; /* as in struct sim_db_reader */
};

/* Empties the sink first, and replaces the results of an earlier call. false: there is a problem.
 */
bool sim_run_sample(struct sim_sample_run *experiment);

/* --- empty_tables.c --- */

/* After a run with `tables`: the set of those without any row that are named after a value type
 * which the exporter's filter accepts. NULL is an empty set. */
json_t *sim_empty_tables(const struct sim_sample_run *run);

/* --- written_tables.c --- */

/* Runs it until the copy of the database lacks the rows of just those tables that the exporter
 * writes and can do without, and of large ones. The results are those of the last run. */
bool sim_find_written_tables(struct sim_sample_run *experiment);
/* false: a table that keeps its rows has a position, and `error` says so. */
bool sim_has_no_earlier_export(const struct sim_subject *subject, const struct sim_model *model,
                               struct text *error);

#endif
