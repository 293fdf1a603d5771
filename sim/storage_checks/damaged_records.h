/* Traces the rows in which two states differ to their records, so that a finding can follow one. */
#ifndef SIM_STORAGE_CHECKS_DAMAGED_RECORDS_H
#define SIM_STORAGE_CHECKS_DAMAGED_RECORDS_H

#include "sim/exporter_host/evidence/observer.h"
#include "sim/storage_checks/subject.h"

void sim_report_damage(const struct sim_subject *subject, struct sim_damage damage);
/* Reports the records and entities of the difference. `expected` is the whole reference state. */
void sim_report_damaged_rows(const struct sim_subject *subject,
                             const struct sim_difference *difference,
                             const struct sim_rowset *expected);
/* Passes what was reported about that exporter on to its observer. */
void sim_forward_damage(const struct sim_findings *findings, uint32_t exporter,
                        struct sim_observer *observer);

#endif
