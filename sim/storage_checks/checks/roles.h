/* The roles of the tables that only a run shows: dead letters, and housekeeping that the sample log
 * was too short for. sim/sinks/model/roles.c decides the others. */
#ifndef SIM_STORAGE_CHECKS_ROLES_H
#define SIM_STORAGE_CHECKS_ROLES_H

#include "sim/storage_checks/checks/checks.h"

/* What is known about one table of a run. */
struct sim_run_table {
    char *name;
    enum sim_role role;
    bool is_known, is_declared;
    /* The records that its rows name, without repetitions: after the run and the plain one. */
    struct sim_feed named, expected;
    bool is_suspect; /* housekeeping, but dead letters if the other tables lack something */
};

/* --- roles.c --- */

/* Sets the study's `tables` and `dead_keys`, and adapts its mask. `plain` may be NULL. */
void sim_find_roles(struct sim_study *study);
/* Adds findings for what the run has shown beyond the model, and excuses its dead letters. */
void sim_report_roles(const struct sim_study *study, const struct sim_judges *judges);
void sim_run_tables_done(struct sim_study *study);
/* Sets the `role` of `place` if other roles would explain the whole difference. */
void sim_suggest_role(const struct sim_study *study, const struct sim_difference *difference,
                      struct sim_place *place);
/* The table that lists such records, or NULL. */
const char *sim_archive_of(const struct sim_model *model, const struct wg_record *record);
/* Reports where the lost records belong. */
void sim_place_losses(const struct sim_study *study, const struct sim_judges *judges);

/* --- dead_letters.c --- */

/* Sets `named` and `expected`. Returns whether it holds dead letters, or sets `is_suspect`. */
bool sim_find_dead_letters(struct sim_study *study, struct sim_run_table *table);
/* A record that the plain run exports must not be in the dead letters. With `has_damage`, the other
 * tables differ from those of that run. */
enum sim_outcome sim_check_dead_letters(struct sim_study *study, bool has_damage);
/* Each record has its own letter, even if an earlier one of its entity was set aside. */
sim_check sim_check_own_letters;
/* Adds findings for letters that cannot be replayed, and for examples of what is set aside. */
void sim_report_letters(const struct sim_study *study, const struct sim_run_table *table);

/* --- housekeeping.c --- */

/* The name under which the row gets a role: its table, or its own key in a known family. */
const char *sim_role_bearer(const struct sim_subject *subject, const struct sim_row *row);
/* Whether the table may be housekeeping: nothing ties its rows to records. */
bool sim_is_detached(const struct sim_subject *subject, const struct sim_rowset *rows,
                     const char *table);
/* Adds the tables with other numbers of rows to the mask's `skipped`, if a clock explains them.
 * Returns whether there were any. */
bool sim_skip_housekeeping(struct sim_study *study, const struct sim_difference *difference);

#endif
