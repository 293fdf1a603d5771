/* Measures how one exporter's sink grows (reports/figures/growth.h). Sinks report what they store,
 * with the position of the record that caused it. Only the records that were committed under the
 * load count, whenever they arrive, so neither flush intervals nor outages distort the rates.
 *
 * The functions for sinks accept NULL, which is the meter of a reference run. */
#ifndef SIM_SERVICES_METER_H
#define SIM_SERVICES_METER_H

#include "reports/figures/growth.h"
#include "sim/base/facts.h"

struct sim_meter;
struct sim_service;
struct sim_service_request;
struct sim_services;

/* --- for sinks -------------------------------------------------------------------------------- */

/* NULL while the service is being created. */
struct sim_meter *sim_service_meter(const struct sim_service *service, uint32_t exporter);
/* The position to report for a document of that request which names no record. */
wg_position sim_request_position(const struct sim_service_request *request);

/* `documents` is 0 for an update, whose `bytes` is the difference. Deletions are not reported. */
void sim_meter_add(struct sim_meter *meter, wg_partition_id partition, wg_position position,
                   uint32_t documents, int64_t bytes);
/* Whether that record was committed under the load. */
bool sim_meter_counts(const struct sim_meter *meter, wg_partition_id partition,
                      wg_position position);
/* Retention is unknown until this is called. */
void sim_meter_set_retention(struct sim_meter *meter, enum wg_steady retention, int64_t kept_ms);
/* Each index is written for `period_ms`, and deleted `minimum_age_ms` after its creation. */
void sim_meter_set_indices(struct sim_meter *meter, int64_t period_ms, int64_t minimum_age_ms);
/* Retention has deleted a document, `kept` after it was written. */
void sim_meter_expire(struct sim_meter *meter, wg_time kept, int64_t minimum_age_ms);
/* Retention has deleted the documents into which so many records were merged. */
void sim_meter_expire_merged(struct sim_meter *meter, uint64_t records);

/* At its fastest, the task removes `batch` items of each partition in every `period`. */
void sim_meter_set_task(struct sim_meter *meter, enum wg_sink_task_kind kind, uint64_t batch,
                        wg_time period);
/* The same for history cleanup; the meter adds the demand. */
void sim_meter_set_cleanup(struct sim_meter *meter, struct wg_cleanup_pace pace);
/* That record has ended an instance, whose items the task may remove from `due` on. */
void sim_meter_task_add(struct sim_meter *meter, wg_partition_id partition, wg_position position,
                        uint64_t items, wg_time due);
/* The task has removed so many items, which are taken to be the oldest. */
void sim_meter_task_done(struct sim_meter *meter, wg_partition_id partition, uint64_t items);
/* The sink has gone back to an earlier state. It adds its items again, with position 0. */
void sim_meter_task_clear(struct sim_meter *meter);

/* --- for the run ------------------------------------------------------------------------------ */

struct sim_meter *sim_meter_new(uint32_t partitions, const wg_time *now);
void sim_meter_free(struct sim_meter *meter);
/* By exporter; they must outlive the services. */
void sim_services_set_meters(struct sim_services *services, struct sim_meter *const *meters);
/* The records after `after` and up to `last` count; at first none does. */
void sim_meter_set_window(struct sim_meter *meter, wg_partition_id partition, wg_position after,
                          wg_position last);
/* Whether any document was reported, also outside the window. */
bool sim_meter_saw_documents(const struct sim_meter *meter);
/* `count` in the time `window`, as a rate. It is 0 if `window` is. */
uint64_t sim_per_day(uint64_t count, wg_time window);
/* Fills in the rates, the retention and the task. */
void sim_meter_read(struct sim_meter *meter, wg_time window, struct wg_growth *growth);

#endif
