/* One exporter whose storage is checked, and what the checks find. */
#ifndef SIM_STORAGE_CHECKS_SUBJECT_H
#define SIM_STORAGE_CHECKS_SUBJECT_H

#include "sim/exporter_host/plugin_port.h"
#include "sim/exporter_host/sink_access/sink_command.h"
#include "sim/storage_checks/experiment.h"
#include "sim/storage_checks/findings.h"
#include "sim/storage_checks/patterns.h"
#include "sim/judges/stored.h"
#include "sim/sinks/model/model.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

/* How many experiments the checks of a run have asked for. */
struct sim_spending {
    uint32_t of[SIM_EXPERIMENT_COUNT], reference_runs;
};

/* Of a simulated search engine (search_sink.h). All-zero: any index may hold records. */
struct sim_indices {
    bool has_no_archive; /* of all records, so no document is followed as a record */
    struct text others;  /* a line for each table of the model that does not list records */
    bool has_strays;     /* among `others`; the run has taken their documents for records */
};

struct sim_subject {
    const struct sim_lab *lab;
    struct sim_spending *spent;
    bool needs_listings; /* reference runs also read `contents` */
    bool needs_new_processes; /* for its reference runs */
    const struct sim_scenario *scenario;
    uint32_t index;
    const struct sim_exporter_options *options;
    const struct sim_plugin_exporter *hosted;
    struct sim_plugin_exporter first_build; /* a copy of `hosted`, which upgrades change */
    struct sim_run_names run;
    struct sim_sink sink;
    struct sim_indices indices;
    struct sim_findings *findings;
    struct sim_offered offered; /* without partitions if records are not kept */
    struct sim_matchers state_ignore, content_ignore;
    uint64_t documents_compared, large_keys_compared, documents_differing;
    const struct sim_offered *fixed_log; /* for its profile (profile.h), or NULL */
    struct text documents; /* for `sink.assert` (stored_documents.h) */
    struct sim_model *model;  /* of its sink (learning.h), or NULL */
    bool lacks_partition_ids; /* in some document that a service got from concurrent instances */
    bool skips_rows; /* of its search engine: it has none, or they cannot be compared */
    const char *gap; /* why the sink has lost data for good, or NULL */
    int64_t latest_clock_ms; /* that the exporter has seen in the run; 0 = unknown */
    struct sim_sink_moment *moments; /* see moments.h */
    size_t moment_count;
    uint32_t kills, readings; /* the reasons for them */
    wg_position acknowledged; /* on partition 1, ... */
    uint32_t acks;            /* ... in so many steps */
    bool has_metadata;        /* in some acknowledgement */
};

/* The result of a check. Of several, the highest counts. */
enum sim_outcome { SIM_HELD, SIM_UNKNOWN, SIM_VIOLATED };
static inline enum sim_outcome sim_worse(enum sim_outcome one, enum sim_outcome other) {
    return one > other ? one : other;
}

/* These add a finding, with its secrets masked. `place` may be NULL. */
void sim_subject_find(const struct sim_subject *subject, enum sim_finding_kind kind, int64_t number,
                      const char *text);
enum sim_outcome sim_violated(const struct sim_subject *subject, enum sim_mismatch how,
                              const struct sim_place *place, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
enum sim_outcome sim_unknown(const struct sim_subject *subject, enum sim_unchecked code,
                             const char *format, ...) __attribute__((format(printf, 3, 4)));
enum sim_outcome sim_note(const struct sim_subject *subject, enum sim_finding_kind kind,
                          const char *format, ...) __attribute__((format(printf, 3, 4)));
/* For the next mismatch or SIM_FOUND_LOSS. */
void sim_find_place(const struct sim_subject *subject, const struct sim_place *place);
/* The names may be NULL, and the key 0. */
struct sim_place sim_place_of(const struct sim_subject *subject, const char *table, wg_key key,
                              const char *column);

static inline struct sim_wording sim_wording_of(const struct sim_subject *subject,
                                                const char *expectation) {
    return (struct sim_wording){expectation, subject->scenario->secrets};
}

/* The records that it has acknowledged so far. The caller frees `records`. */
struct sim_feed sim_settled_feed(const struct sim_subject *subject,
                                 const struct sim_judges *judges);

static inline bool sim_subject_is_concurrent(const struct sim_subject *subject) {
    return subject->scenario->contract_check == SIM_CHECK_CONCURRENCY &&
           subject->options->bound_args_json != NULL; /* a JAR */
}

static inline struct sim_sink_command sim_subject_command(const struct sim_subject *subject,
                                                          const char *command,
                                                          struct sim_run_names names) {
    return (struct sim_sink_command){command, subject->options->place, names.folder, names.id,
                                     subject->scenario->secrets, subject->hosted->database, NULL};
}

#endif
