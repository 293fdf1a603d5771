/* Checks the order of the records in streams, lists and partitions of topics
 * (docs/reference/sink-checks.md). */
#ifndef SIM_STORAGE_CHECKS_QUEUES_H
#define SIM_STORAGE_CHECKS_QUEUES_H

#include "sim/storage_checks/subject.h"

struct sim_queues;
struct sim_services;

struct sim_queues *sim_queues_new(const struct sim_subject *subject);
void sim_queues_free(struct sim_queues *all);
/* For one reading of the exporter's database, at the end of the run. */
struct sim_db_reader sim_queues_reader(struct sim_queues *all);
/* Adds the figures and violations of what was read to the subject's findings. */
void sim_queues_check(struct sim_queues *all, const struct sim_judges *judges);

/* All of that for a simulated topic, if the exporter has one. `services` may be NULL. */
void sim_check_simulated_topic(const struct sim_subject *subject,
                               const struct sim_services *services,
                               const struct sim_judges *judges);

#endif
