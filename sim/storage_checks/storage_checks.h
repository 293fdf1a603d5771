/* Checks what exporters have stored: the content of documents, and the state of a sink against a
 * reference run (docs/reference/sink-checks.md). This is the only header that a run needs. */
#ifndef SIM_STORAGE_CHECKS_STORAGE_CHECKS_H
#define SIM_STORAGE_CHECKS_STORAGE_CHECKS_H

#include "sim/base/counter_names.h"
#include "sim/base/text.h"
#include "sim/exporter_host/plugin_port.h"
#include "sim/storage_checks/offered.h"
#include "sim/judges/judge.h"
#include "sim/world/spec/scenario.h"

/* Everything is borrowed. */
struct sim_storage_checks_options {
    const struct sim_scenario *scenario;
    const struct sim_plugin_exporter *exporters;
    const char *folder, *run_id;
    const struct sim_services *services; /* may be NULL */
    const char *output_dir;       /* NULL = none */
    struct sim_plugin_tape *tape; /* to write or to replay; NULL = neither */
    const struct sim_offered *sample; /* the records of the scenario's `sample`, or NULL */
};

struct sim_storage_checks;
struct wg_sink_tables;

struct sim_storage_checks *sim_storage_checks_new(const struct sim_storage_checks_options *options);
void sim_storage_checks_free(struct sim_storage_checks *checks);

/* Before the run: empties the sinks. false: `message` says what is wrong with the scenario. */
bool sim_storage_checks_begin(struct sim_storage_checks *checks, char *message, size_t size);

/* Before sim_storage_checks_finish: the latest time that an exporter has seen. */
void sim_storage_checks_note_clock(struct sim_storage_checks *checks, int64_t latest_ms);

/* Whether the exporter's export calls are to be passed to sim_storage_checks_offer. */
bool sim_storage_checks_wants_records(const struct sim_storage_checks *checks, uint32_t exporter);
void sim_storage_checks_offer(struct sim_storage_checks *checks, const struct wg_plugin_call *call,
                              const struct sim_judges *judges);

/* As sim_service_index_holds_records. */
bool sim_storage_checks_holds_records(const struct sim_storage_checks *checks, uint32_t exporter,
                                      text_view index, bool is_whole);

struct sim_stored_document {
    uint32_t exporter;
    int64_t partition;
    wg_position position;
    text_view text;
    bool is_in_service;
    text_view replaced; /* the document that it overwrites, if the service knows that */
};
void sim_storage_checks_document(struct sim_storage_checks *checks,
                                 const struct sim_stored_document *document);

/* Takes a SIM_FACT_SINK_DURABLE. */
void sim_storage_checks_count_copy(struct sim_storage_checks *checks, const struct sim_fact *fact);

/* A process of an exporter whose database lists no records has died. */
void sim_storage_checks_note_kill(struct sim_storage_checks *checks, uint32_t exporter,
                                  const struct sim_judges *judges);

/* `db.rewind` has removed data for good, so no reference run can stand for this run. */
void sim_storage_checks_note_gap(struct sim_storage_checks *checks, uint32_t exporter);

/* After the exporters' processes have ended: does the reference runs and tells the checkers.
 * false: `message` says what is wrong with the scenario. */
bool sim_storage_checks_finish(struct sim_storage_checks *checks, struct sim_judges *judges,
                               struct sim_services *services, char *message, size_t size);

struct sim_observer;
/* Then tells the exporter's observer which records and entities are damaged. */
void sim_storage_checks_damage(const struct sim_storage_checks *checks, uint32_t exporter,
                               struct sim_observer *observer);

struct sim_storage_counters {
    uint64_t documents_compared, large_keys_compared, reference_runs, states_compared;
    uint64_t tables_checked, entity_tables, queues, assertions_run, history_records, approved_rows;
    uint64_t empty_states;
    uint64_t dead_examples[SIM_DEAD_EXAMPLES], dead_example_count;
};
struct sim_storage_counters sim_storage_checks_counters(const struct sim_storage_checks *checks);
/* Of the records in one exporter's streams, lists and topics. */
struct sim_order_counters {
    uint64_t records, out_of_order, split_instances;
};
struct sim_order_counters sim_storage_checks_order(const struct sim_storage_checks *checks,
                                                   uint32_t exporter);
/* One exporter's share of those counters that decide whether its output was checked. */
struct sim_output_counters {
    uint64_t assertions_run, empty_states;
};
struct sim_output_counters sim_storage_checks_output(const struct sim_storage_checks *checks,
                                                     uint32_t exporter);
bool sim_storage_checks_compared_state(const struct sim_storage_checks *checks, uint32_t exporter);
/* A line for each table of the sinks' models, or NULL. */
const char *sim_storage_checks_model(struct sim_storage_checks *checks);
const struct wg_sink_tables *sim_storage_checks_tables(const struct sim_storage_checks *checks);
/* Of the exporter's first failure in a reference run or the sample log, as JSON; "" = none. */
const char *sim_storage_checks_evidence(const struct sim_storage_checks *checks, uint32_t exporter);
/* Adds the history of the first wrong row. */
struct wg_evidence;
void sim_storage_checks_history(const struct sim_storage_checks *checks, uint32_t exporter,
                                struct wg_evidence *evidence);

#endif
