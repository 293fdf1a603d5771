/* Feeds records to a new instance of an exporter, once and without faults or a cluster. */
#ifndef SIM_STORAGE_CHECKS_REFERENCE_FEED_H
#define SIM_STORAGE_CHECKS_REFERENCE_FEED_H

#include "sim/exporter_host/plugin_port.h"
#include "sim/storage_checks/subject.h"
#include "sim/world/spec/scenario.h"

enum sim_feed_end {
    SIM_FEED_ACKNOWLEDGED,
    SIM_FEED_CRASHED,
    SIM_FEED_TIMED_OUT, /* a call took too much real time, or a signal ended the process */
    SIM_FEED_STOPPED,   /* by a safeguard or a setting; the error says which */
    SIM_FEED_NOT_STARTED,
    SIM_FEED_NOT_SIMULATED, /* it failed after a request that a simulated service cannot handle */
    SIM_FEED_CLOCK_BEHIND,  /* it did not finish, but its clock had not followed virtual time */
    SIM_FEED_REJECTED,
    SIM_FEED_UNACKNOWLEDGED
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
    uint32_t delivery;                  /* enum sim_delivery_change */
    int64_t until_ms;                   /* as in struct sim_trial */
    struct sim_feed_steps *steps;       /* may be NULL */
    struct sim_feed_stream *stream;     /* may be NULL */
    struct text *documents; /* gets those of a simulated service, also before each step is read */
    const struct sim_indices *indices;
    bool *omits_a_kind;     /* gets that of struct sim_reference */
    char *evidence;         /* gets that of struct sim_reference */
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
