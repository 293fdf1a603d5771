/* What a worker was doing, readable from outside after it died or fell silent. A plain struct in
 * memory shared with the parent: the runner writes it as it goes, the parent reads. */
#ifndef SIM_RUN_BLACK_BOX_H
#define SIM_RUN_BLACK_BOX_H

#include "sim/base/heartbeat.h"
#include "sim/base/limit.h"
#include "sim/exporter_host/exporter_log.h"

#include <stdint.h>

#define SIM_BLACK_BOX_EXPORTER 96
#define SIM_BLACK_BOX_ASSERTION 320
#define SIM_BLACK_BOX_MOMENTS 24u
/* Appended to a violation that is therefore blamed on the configuration. */
#define SIM_NOT_SIMULATED_NOTE                                                                     \
    "; the exporter is not to blame, as its service rejected a request that Waggle does not "     \
    "simulate (test with a real one, in `sink.url`): "

struct sim_boxed_moment {
    int64_t at;
    uint32_t broker, partition; /* the subject of the text, and where; either may be none */
    char text[112];             /* without a NUL if it is that long */
};

/* The errors that one exporter has reported since it last acknowledged anything, in a run without
 * faults. */
struct sim_error_streak {
    uint32_t number; /* rises with each new streak */
    uint32_t count;
    int64_t progress_at; /* virtual time of that acknowledgement */
    struct sim_log_line last;
};

/* The parent asks where a program is before it ends the run as hanging. */
struct sim_stack_request {
    uint32_t is_open;
    char response[216]; /* empty = none */
};

/* The first violation of an exporter that is final before the end of its run. */
struct sim_boxed_violation {
    char invariant[40], reason[40], message[400]; /* all empty = none */
    int64_t at, position;
    uint32_t exporter, partition;
};

/* Records that a run has handled, over all partitions. It may lag a little. */
#define SIM_COUNTED_EXPORTERS 8u
struct sim_work_done {
    uint64_t counted_at; /* sim_cluster_work */
    uint64_t committed;
    uint64_t exported[SIM_COUNTED_EXPORTERS]; /* delivered to the first exporters, or skipped */
    uint64_t open_percent; /* of the instances of the scenario's own processes so far */
};

struct sim_black_box {
    uint64_t seed;
    int64_t sim_ns;     /* virtual time of the event being handled; must move for a run to live */
    int64_t heals_at_ns; /* the planned end of the chaos phase; 0 before it has begun */
    struct sim_work_done work;
    /* Not 0 while the first exporter owes acknowledgements and no fault excuses that. It changes
     * whenever the exporter acknowledges something. */
    int64_t stall_mark;
    uint64_t acknowledgements; /* of new positions by that exporter */
    uint64_t fault_hits;       /* operations of any exporter that faults have hit */
    struct sim_error_streak errors;
    struct sim_stack_request stack_request;
    struct sim_boxed_violation violation;
    uint32_t violations_seen; /* of the checkers, when `violation` was last looked for */
    uint32_t waits;     /* 1 while a request from outside is waited for: time may stand still */
    uint32_t awaits_jvm; /* 1 while a call waits for a JVM that has not begun to read it */
    uint32_t is_ending; /* 1 once only the final checks remain */
    uint32_t is_stalled; /* 1 while a proxy keeps a connection silent */
    uint32_t heartbeats; /* rises during long work, or a wait that has a limit of its own */
    uint32_t stop;      /* set by the parent: nobody is to be waited for any more */
    uint32_t has_verdict; /* 1 once a session's client has it, and may leave */
    uint32_t in_call;   /* 1 while foreign or exporter code runs; written last on entry */
    uint32_t call_kind; /* enum wg_plugin_call_kind */
    uint32_t trial;     /* 1: on an instance that a starting broker made to try the configuration */
    uint32_t old_metadata; /* of an open call: 1 = an earlier build stored its metadata */
    int64_t position;   /* of the record being exported, -1 = none */
    char exporter[SIM_BLACK_BOX_EXPORTER]; /* its id, NUL-terminated, cut if longer */
    uint64_t memory_bytes; /* not 0: the process was ended because plugins had taken so much */
    uint32_t imitates_child; /* 1: the process ends as an exporter's own process has ended */
    char limit[SIM_LIMIT_MESSAGE_BYTES]; /* the limit that ended the process; empty = none did */
    char last_words[240];  /* of a program that has died, or ... */
    uint32_t is_breach;    /* ... 1: how it has broken its protocol */
    /* Why Waggle has stopped the run, or empty. A later crash or hang may be a result of that. */
    char stop_reason[512];
    /* What a simulated service could not do for that exporter; empty = nothing. */
    char not_simulated[200], not_simulated_for[SIM_BLACK_BOX_EXPORTER];
    /* The engine's assertion that ended the process: "file:line: what"; empty = none did. */
    char assertion[SIM_BLACK_BOX_ASSERTION];
    char assertion_location[SIM_BLACK_BOX_ASSERTION]; /* "file:line" */
    int64_t assertion_at; /* virtual ns since the end of warm-up */
    uint32_t assertion_partition; /* 0 = outside of any job */
    char own_assertion[SIM_BLACK_BOX_ASSERTION]; /* the same for one of the simulator itself */
    char evidence[12 << 10]; /* of the first exporter's stall, as JSON; empty = none */
    struct sim_exporter_log log;
    struct sim_boxed_moment moments[SIM_BLACK_BOX_MOMENTS]; /* a ring */
    uint32_t moment_count;
};

#endif
