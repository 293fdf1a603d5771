/* Experiments with a log that differs from that of the run in one respect. */
#ifndef SIM_STORAGE_CHECKS_INTERVENTIONS_H
#define SIM_STORAGE_CHECKS_INTERVENTIONS_H

#include "sim/storage_checks/checks/checks.h"
#include "sim/sinks/model/prediction.h"

#define SIM_PROBE_STEP 11 /* by which SIM_WITH_PROBED_NUMBER raises the expected number */

struct sim_change {
    const struct sim_study *study;
    const struct sim_prediction *prediction; /* its log has the records of the study */
    const struct sim_miss *miss;
    size_t twin; /* for SIM_WITH_VALUES_OF_TWIN: an event of the other instance */
    /* Results. */
    struct sim_offered records;
    struct sim_feed feed;
    struct text words; /* such as "with ordinary values" */
    char field[SIM_PLACE_BYTES]; /* as in `selectsBy`, if only this one became ordinary */
};

/* NULL if there is nothing to change. A failure of the exporter in this run is never blamed. */
const struct sim_reference *sim_intervene(struct sim_change *change,
                                          enum sim_experiment experiment);
void sim_change_done(struct sim_change *change);
/* Takes `is_omitted` over, which has an entry for each record of the study. */
const struct sim_reference *sim_run_without(const struct sim_study *study,
                                            enum sim_experiment experiment, bool *is_omitted);
/* Such an array for the instances that neither are, call, nor are called by that of this record. */
bool *sim_other_instances(struct sim_log *log, size_t index);

/* The generated entry of `records`, from 1, that this record of partition 1 is; or 0. */
uint32_t sim_generated_entry(const struct sim_scenario *scenario, const struct wg_record *record);

struct sim_log sim_log_of_feed(const struct sim_feed *feed);
/* The rows of that table. They point into the state. */
struct sim_table_rows sim_rows_of_table(const struct sim_rowset *state,
                                        const struct sim_table_model *table);
/* An array with the values of all rows (values.h), for a table that has few. */
json_t *sim_table_values(const struct sim_rowset *state, const char *table);

/* --- lost_values.c and shared_rows.c: silent losses in the rows of one source (rules.h) --- */

struct sim_source_rows {
    const struct sim_study *study;
    const char *table;
    struct sim_prediction prediction;
    const struct sim_rules *source;
};
enum sim_outcome sim_check_lost_values(const struct sim_source_rows *rows);
enum sim_outcome sim_check_shared_rows(const struct sim_source_rows *rows);

#endif
