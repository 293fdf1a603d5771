/* Experiments: a new instance of the exporter gets a log without faults, and its sink is read.
 * experiments/runner.c has their table, and starts all of them. */
#ifndef SIM_STORAGE_CHECKS_EXPERIMENT_H
#define SIM_STORAGE_CHECKS_EXPERIMENT_H

#include "sim/storage_checks/offered.h"
#include "sim/storage_checks/sink.h"

#define SIM_NEEDS_EMPTY_SINK                                                                       \
    "a reference run needs an empty sink: give sink.clear (--clear), or name the storage after "   \
    "${run.id} or ${run.folder}"

enum sim_experiment {
    SIM_REFERENCE_PLAIN,
    SIM_REFERENCE_OTHER_CLOCK,
    SIM_REFERENCE_SINGLE_RECORDS,
    SIM_REFERENCE_REVERSED,
    SIM_REFERENCE_RISING_TIMES,
    SIM_REFERENCE_VARIED,
    SIM_REFERENCE_SHIFTED,
    SIM_REFERENCE_DISJOINT,
    SIM_REFERENCE_OLD_CLOCK,
    SIM_REFERENCE_TWICE,
    SIM_REFERENCE_TWICE_LATER,
    SIM_REFERENCE_REOPENED,
    SIM_REFERENCE_AGED,
    SIM_REFERENCE_AGED_BEFORE_END,
    SIM_REFERENCE_IDLE,
    SIM_REFERENCE_PACED,
    SIM_WITH_PREFIX_AT_ACK,
    SIM_WITH_PREFIX,
    SIM_WITH_PART,
    SIM_WITH_STORED_RECORDS,
    SIM_WITH_ORDINARY_VALUE,
    SIM_WITH_ORDINARY_ENTITY,
    SIM_WITH_ORDINARY_TEXTS,
    SIM_WITH_VALUES_OF_TWIN,
    SIM_WITH_OTHER_ENDING,
    SIM_WITH_ONE_INSTANCE,
    SIM_WITH_PROBED_NUMBER,
    SIM_WITH_TWIN_ALONE,
    SIM_WITH_CHILD_ALONE,
    SIM_WITHOUT_NAMESAKES,
    SIM_WITHOUT_EMPTY_EVENTS,
    SIM_EXPERIMENT_COUNT
};

/* How the delivery of the log differs from a plain one, as bits. */
enum sim_delivery_change {
    SIM_OTHER_CLOCK = 1, /* and another random stream */
    SIM_PAUSES = 2,
    SIM_REVERSED = 4, /* order of partitions */
    SIM_SINGLE_RECORDS = 8,
    SIM_RISING_TIMES = 16,
    SIM_SHIFTED = 32,    /* all positions are higher by one amount */
    SIM_APART = 64,      /* which differs for each partition */
    SIM_OLD_CLOCK = 128, /* the exporter's clock has the fixed date */
    SIM_RESTART = 256,   /* then it starts again on the same sink, without its position */
    SIM_AGAIN = 512,     /* and gets the log again */
    SIM_LATER = 1024,    /* with the other clock */
    SIM_AGED = 2048,     /* afterwards, timers run at `until_ms`; if that is 0, none do */
    SIM_LATE_END = 4096, /* the last seconds of the log arrive only then */
    SIM_IDLE = 8192,     /* only timers run for a long time after the last record */
    SIM_PACED = 16384    /* each step begins at its time in `clocks_ms` */
};

struct sim_value_types {
    bool has_event[UINT8_MAX + 1];
};

/* Parts of a log, in its order and each of one partition, after which the sink is read. */
struct sim_feed_steps {
    const size_t *ends; /* indexes into the feed */
    size_t count;
    /* Called in the caller's process. `is_settled`: the exporter has acknowledged the step. */
    void (*after)(void *ctx, struct sim_run_names names, size_t step, bool is_settled);
    void *ctx;
    bool is_impatient; /* waiting in real time is known not to bring acknowledgements */
    int64_t start_ms;  /* of the exporter's clock, if it is not that of the scenario */
    const int64_t *clocks_ms;
    /* Results. */
    int64_t read_at_ms;  /* for `after`: the exporter's clock */
    uint32_t list_limit; /* that of plugin_proxy.h */
    struct sim_value_types accepted; /* by the exporter's filter */
    bool has_stalled;    /* it never acknowledged some step, nor any later one of that partition */
};

struct sim_trial {
    const struct sim_feed *feed;
    uint32_t delivery;                  /* the runner adds that of the experiment */
    const struct sim_rowset *after_run; /* the state at the end of the run, or NULL */
    struct sim_feed_steps *steps;       /* if set, the result has no state */
    struct sim_feed_stream *stream;     /* if set, it replaces the feed (reference_feed.h) */
    int64_t until_ms;                   /* for SIM_AGED, by the exporter's clock */
};

#define SIM_FEED_EVIDENCE_BYTES 4096

struct sim_reference {
    uint32_t delivery;
    char problem[512];     /* why there is no result; "" = there is one */
    bool has_failed;       /* the problem is that the exporter or a listing failed in it */
    bool is_blamed;        /* the exporter has, although its records were valid */
    bool has_crashed;
    char evidence[SIM_FEED_EVIDENCE_BYTES]; /* for that blame, as JSON; "" = none */
    bool is_misconfigured; /* the problem is an error in the scenario */
    bool is_over_budget;   /* it was not run, and the runner has reported that */
    bool is_absent;        /* the problem is that the sink has no table or file */
    bool omits_a_kind;     /* a search engine got no record of a kind that was exported twice */
    struct sim_rowset state;
    bool state_changed;        /* it is not that of the empty sink */
    struct sim_stored *stored; /* what `contents` listed, sorted */
    size_t stored_count;
};

/* The only way from the checks to processes and servers. Unit tests replay recordings instead. */
struct sim_lab {
    void (*run)(const struct sim_subject *subject, const struct sim_trial *trial,
                struct sim_reference *result);
    bool (*scan)(const struct sim_subject *subject, struct sim_run_names names,
                 const struct sim_db_reader *reader, char *message, size_t size);
};
extern const struct sim_lab sim_real_lab;

/* The result is valid until sim_experiments_end_run. */
const struct sim_reference *sim_experiment(const struct sim_subject *subject,
                                           enum sim_experiment experiment, struct sim_trial trial);
/* Keeps the latest results for the next runs of this process. */
void sim_experiments_end_run(void);
uint64_t sim_trial_hash(const struct sim_trial *trial);

static inline const struct sim_reference *sim_reference_run(const struct sim_subject *subject,
                                                            const struct sim_feed *feed,
                                                            enum sim_experiment experiment,
                                                            const struct sim_rowset *after_run) {
    return sim_experiment(subject, experiment, (struct sim_trial){feed, .after_run = after_run});
}

#endif
