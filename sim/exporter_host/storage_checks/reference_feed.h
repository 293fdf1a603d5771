/* Feeds records to a new instance of an exporter, once and without faults or a cluster. */
#ifndef SIM_STORAGE_CHECKS_REFERENCE_FEED_H
#define SIM_STORAGE_CHECKS_REFERENCE_FEED_H

#include "sim/exporter_host/plugin_port.h"
#include "sim/exporter_host/storage_checks/subject.h"
#include "sim/world/spec/scenario.h"

enum sim_reference_variant {
    SIM_REFERENCE_PLAIN,
    /* Each of these four differs from PLAIN in one respect. */
    SIM_REFERENCE_OTHER_CLOCK, /* and random stream */
    SIM_REFERENCE_SINGLE_RECORDS,
    SIM_REFERENCE_REVERSED,     /* order of partitions */
    SIM_REFERENCE_RISING_TIMES, /* each record's timestamp is above that of the one before */
    /* Another clock, random stream, order of partitions and flush timing. */
    SIM_REFERENCE_VARIED,
    /* As PLAIN, with every position increased by one amount, or by one for each partition. */
    SIM_REFERENCE_SHIFTED,
    SIM_REFERENCE_DISJOINT,
    SIM_REFERENCE_OLD_CLOCK, /* as PLAIN, but the exporter's clock has the fixed date */
    /* As PLAIN, followed by a new start: with the same records, with those at another clock, and
     * without any. */
    SIM_REFERENCE_TWICE,
    SIM_REFERENCE_TWICE_LATER,
    SIM_REFERENCE_REOPENED
};

enum sim_feed_end {
    SIM_FEED_ACKNOWLEDGED,
    SIM_FEED_CRASHED,
    SIM_FEED_TIMED_OUT, /* a call took too much real time, or a signal ended the process */
    SIM_FEED_STOPPED,   /* by a safeguard or a setting; the error says which */
    SIM_FEED_NOT_STARTED,
    SIM_FEED_REJECTED,
    SIM_FEED_UNACKNOWLEDGED
};

/* Parts of a feed, in its order and each of one partition, after which the sink is read. */
struct sim_feed_steps {
    const size_t *ends; /* indexes into the feed */
    size_t count;
    /* Called in the caller's process. `is_settled`: the exporter has acknowledged the step. */
    void (*after)(void *ctx, struct sim_run_names names, size_t step, bool is_settled);
    void *ctx;
    bool is_impatient; /* waiting in real time is known not to bring acknowledgements */
    int64_t start_ms;  /* of the exporter's clock, if it is not that of the scenario */
    /* Results. */
    uint32_t list_limit; /* that of plugin_proxy.h */
    bool has_stalled;    /* it never acknowledged some step, nor any later one of that partition */
};

#define SIM_FEED_ERROR_BYTES 400

/* Records in place of a feed, sorted by partition and position. */
struct sim_feed_stream {
    /* Called in a child process. The record is valid until the next call. */
    bool (*next)(void *ctx, struct sim_offered_record *ret_record);
    void *ctx;
    uint32_t partitions; /* the highest */
    bool reads_state;    /* afterwards */
    /* Results. */
    struct sim_feed_counts {
        uint64_t taken;
        uint64_t accepted;     /* by the exporter's filter */
        uint64_t acknowledged; /* at least so many of the first ones */
    } counts;
    enum sim_feed_end end;
    char error[SIM_FEED_ERROR_BYTES];
};

struct sim_feed_options {
    const struct sim_scenario *scenario;
    uint32_t exporter;                        /* its index there */
    const struct sim_plugin_exporter *hosted; /* with the reference run's folder and id */
    const char *folder, *run_id;
    const struct sim_feed *feed;
    enum sim_reference_variant variant;
    struct sim_feed_steps *steps;       /* may be NULL */
    struct sim_feed_stream *stream;     /* may be NULL */
    struct text *documents; /* gets those of a simulated service, also before each step is read */
    bool reuses_program; /* takes a process from the pool (program_pool.h) */
};

/* What the exporter did, as in "kept failing". */
const char *sim_feed_problem(enum sim_feed_end end);

/* Works in a child process, so that the run survives whatever the exporter does. A reused program
 * belongs to this process, which therefore ends if the program crashes or hangs. At the end the
 * exporter is treated as at the end of a run. `ret_error` gets the last error or warning that it
 * logged, which includes the exception of a failed call; "" = none. */
enum sim_feed_end sim_reference_feed(const struct sim_feed_options *options,
                                     char ret_error[static SIM_FEED_ERROR_BYTES]);

#endif
