/* What dead letters say about their records. */
#ifndef SIM_STORAGE_CHECKS_LETTER_REASONS_H
#define SIM_STORAGE_CHECKS_LETTER_REASONS_H

#include "reports/phrase.h"
#include "sim/storage_checks/checks/checks.h"

/* The reason in the row of that table which names the record; empty if there is none. */
struct wg_phrase sim_letter_reason(const struct sim_subject *subject, const struct sim_rowset *rows,
                                   const char *table, const struct sim_offered_record *record);
/* Adds a finding for each distinct reason in the run's dead letters. */
void sim_report_letter_reasons(const struct sim_study *study);
/* One side of a difference may not set a record aside whose rows only the other side has. */
enum sim_outcome sim_check_exported_letters(struct sim_study *study,
                                            const struct sim_difference *difference);

#endif
