/* The checks of a sink's state. Each is a function of logs and rows: it gets further rows only from
 * sim_experiment, and its only effect is to add findings. */
#ifndef SIM_STORAGE_CHECKS_CHECKS_H
#define SIM_STORAGE_CHECKS_CHECKS_H

#include "sim/storage_checks/mask.h"
#include "sim/storage_checks/subject.h"

struct sim_log;

/* The comparison of one run. */
struct sim_study {
    struct sim_subject *subject;
    const struct sim_feed *feed;    /* the acknowledged records */
    const struct sim_feed *offered; /* all records */
    struct sim_mask mask;
    struct sim_rowset state; /* after the run */
    const char *absence;     /* how `state` failed on missing or damaged data, or NULL */
    /* Results. */
    const struct sim_reference *plain;
    struct sim_difference difference; /* from that run, if it is a violation */
    const char *error;                /* in the scenario, or NULL */
    bool has_whole_history;           /* an input: the exporter has missed no record */
    struct sim_ageing ageing; /* until the end of the run; that of `mask` covers all references */
    struct sim_run_table *tables;     /* see roles.h */
    size_t table_count;
    json_t *dead_keys; /* the set of the keys of the records in the dead letters */
};

typedef enum sim_outcome sim_check(struct sim_study *study);

/* Returns from the calling check unless the outcome is SIM_HELD. */
#define SIM_REQUIRE(outcome)                                                                       \
    do {                                                                                           \
        enum sim_outcome required = (outcome);                                                     \
        if (required != SIM_HELD) {                                                                \
            return required;                                                                       \
        }                                                                                          \
    } while (0)

/* --- comparison.c --- */

/* Makes the plain reference run, and then all checks below that take a study. */
sim_check sim_compare_state;
void sim_study_done(struct sim_study *study);
const struct sim_reference *sim_study_run(struct sim_study *study, enum sim_experiment experiment);
/* SIM_HELD if the run has a result. Otherwise reports its problem. */
enum sim_outcome sim_check_result(const struct sim_subject *subject,
                                  const struct sim_reference *run);
struct sim_difference sim_study_compare(struct sim_study *study);
bool sim_study_matches(struct sim_study *study);
bool sim_study_agrees(struct sim_study *study, const struct sim_rowset *one,
                      const struct sim_rowset *other);
/* The words after a value that the plain run has stored. */
const char *sim_expectation(const struct sim_study *study);
/* Whether the scenario has faults, steps or a nemesis. */
bool sim_is_disturbed(const struct sim_study *study);
/* Takes the set `names` over, and reports them as not checked if there are any. */
void sim_report_names(const struct sim_subject *subject, enum sim_unchecked code,
                      const char *reason, json_t *names);

/* --- ageing.c --- */

enum sim_horizon { SIM_END_OF_RUN, SIM_END_OF_REFERENCES };

bool sim_has_clean_up(const struct sim_study *study);
/* Adds a pair of runs. false: there is no further one, or the exporter has no clean-up.
 * `most_rows`: of the states that are being compared. */
bool sim_learn_ageing(const struct sim_subject *subject, const struct sim_feed *feed,
                      enum sim_horizon horizon, size_t most_rows, struct sim_ageing *ageing);
/* As sim_compare_data, without the rows that a clean-up removes by then. */
struct sim_difference sim_compare_at(struct sim_study *study, enum sim_horizon horizon,
                                     const struct sim_rowset *expected,
                                     const struct sim_rowset *actual, enum sim_match match);
/* The state if the exporter's clock is behind all records, so that a clean-up removes none. NULL if
 * it has no clean-up, or the run has failed. */
const struct sim_rowset *sim_state_without_ageing(const struct sim_study *study, size_t most_rows);
bool sim_has_aged_out(const struct sim_ageing *ageing, const struct sim_offered_record *record);

/* --- roles.c --- */

/* Whether that event's entity, or its process instance, has a record in the dead letters. */
bool sim_is_set_aside(const struct sim_study *study, struct sim_log *log, size_t event);
/* Adds findings for the roles in the subject's model. */
void sim_report_learned_roles(const struct sim_subject *subject);

/* --- framework_columns.c --- */

/* As sim_mask_compare, but IDs, foreign keys and versions join the mask if the states differ. */
struct sim_difference sim_compare_data(struct sim_study *study, const struct sim_rowset *expected,
                                       const struct sim_rowset *actual, enum sim_match match);
void sim_warn_of_masked_counts(const struct sim_study *study);
void sim_warn_of_count(const struct sim_study *study, const char *table, const char *column);
bool sim_counts_writes(const struct sim_subject *subject, const char *table, const char *column);

/* --- variants.c --- */

/* Extends the mask for as long as the run differs from the plain one. */
sim_check sim_check_variations;
/* Whether the state matches without the columns that vary on a fixed log. It reports nothing. */
bool sim_is_explained_by_profile(struct sim_study *study);
sim_check sim_check_other_clock, sim_check_expiry;
/* Two fault-free runs may differ only in cells that the mask can leave out. */
enum sim_outcome sim_check_pair(struct sim_study *study, const struct sim_rowset *one,
                                const struct sim_rowset *other, enum sim_variation variation);

/* --- contracts.c --- */

sim_check sim_check_contract, sim_check_collisions;
/* The run that the scenario's `contract` compares with the plain one; PLAIN = none. */
enum sim_experiment sim_requested_variant(const struct sim_subject *subject);
/* For an exporter whose state is not visible: compares what `contents` lists after those runs. */
enum sim_outcome sim_compare_listings(struct sim_subject *subject, const struct sim_feed *feed);

/* --- The files that are named after these checks --- */

sim_check sim_check_timestamp_order, sim_check_empty_messages, sim_check_entities;
sim_check sim_check_early_acks, sim_check_orphans, sim_check_parents, sim_check_predictions;
/* Includes sim_compare_state if both builds store the same. */
enum sim_outcome sim_check_upgrade(struct sim_study *study, struct sim_subject *old_build);
/* As sim_check_result, for the run with rising timestamps. */
enum sim_outcome sim_check_rising_result(const struct sim_subject *subject,
                                         const struct sim_reference *run);
/* For each table that should hold all entities of its kinds, the set of their keys.
 * With `may_omit`, tables that have only some entities of a kind count too. */
json_t *sim_entity_keys(const struct sim_model *model, const struct sim_rowset *state,
                        bool may_omit);

/* The sink during the run, for sim_check_early_acks. */
struct sim_sink_moment {
    json_t *words;
    struct sim_feed acknowledged, offered;
    bool is_kill;
};
/* Sets `words`, and takes the feeds over. */
void sim_add_moment(struct sim_subject *subject, struct sim_sink_moment moment,
                    const struct sim_rowset *rows);
void sim_sink_moments_done(struct sim_subject *subject);

/* --- selection.c --- */

bool sim_reference_holds(const struct sim_reference *run, const struct sim_offered_record *record);
/* Adds findings for the records of `feed` that the exporter omits by design. Returns the last
 * reference run that it has used. */
const struct sim_reference *sim_find_omissions(struct sim_subject *subject,
                                               const struct sim_feed *feed);
/* A new set of the groups of which two runs on that log store no record. */
json_t *sim_omitted_groups(struct sim_subject *subject, const struct sim_feed *log);
bool sim_is_in_groups(const struct sim_subject *subject, const struct sim_offered_record *record,
                      const json_t *groups);
/* If that run has failed, `own` lists what the run itself has stored. */
void sim_doubt_losses(struct sim_subject *subject, const struct sim_feed *feed,
                      const struct sim_reference *own, const char *problem);
/* Equal for records that no rule or declared filter tells apart. Also gives the key of the record's
 * process instance, or 0. */
uint64_t sim_selection_hash(const struct sim_subject *subject,
                            const struct sim_offered_record *offered, wg_key *ret_instance);

#endif
