/* The memory that the processes of guided fuzzing share.
 *
 * The command forks a keeper for each worker (keeper.h). The keeper owns that worker's sink, and
 * starts the process in which the plugin and libFuzzer run (process.c). So nothing is lost, and
 * everything is cleaned up, when the plugin crashes. */
#ifndef SIM_KIT_GUIDED_BOARD_H
#define SIM_KIT_GUIDED_BOARD_H

#include "exporters/fuzz-hook/outage.h"
#include "sim/exporter_host/black_box.h"
#include "sim/exporter_host/clock/jumps.h"
#include "sim/kit/fuzzer/libfuzzer/ledger.h"
#include "sim/kit/fuzzer/libfuzzer/sink_journal.h"
#include "waggle/node.h"

#include <limits.h>

enum { KIT_MOST_EDGES = 1 << 20, KIT_ARGS_BYTES = 1 << 20 };
/* Below the output folder: the inputs with new coverage, named by their number. */
#define KIT_QUEUE_FOLDER "new-coverage"

enum kit_task {
    KIT_FUZZ,   /* `path` is libFuzzer's own corpus, which includes the seeds */
    KIT_REPLAY, /* `path` is a file, or a folder of them */
    KIT_TRY     /* a replay whose report need not have complete stacks */
};

enum kit_ending {
    KIT_ENDED_OUTSIDE, /* before the first input, or between two */
    KIT_ENDED_IN_INPUT,
    KIT_ENDED_BY_LEAK,
    KIT_ENDED_BY_MEMORY,
    KIT_ENDED_BY_RESOURCES,
    KIT_ENDED_BY_BREACH,
    KIT_ENDED_BY_HANG,
    KIT_ENDED_BY_EARLY_ACK,
    KIT_ENDED_BY_FUTURE_ACK,
    KIT_ENDED_BY_LOSS,
    KIT_ENDED_BY_LOST_ROWS,
    KIT_ENDED_BY_FAILING_OPEN,
    KIT_ENDED_BY_REJECTION,
    KIT_ENDED_BY_SILENCE,
    KIT_ENDED_BY_SETUP, /* see `problem` */
    KIT_ENDED_BY_GUARD, /* against other servers and files; likewise */
    KIT_ENDED_BY_MACHINE, /* likewise */
    KIT_ENDED_WELL
};

/* From a process to its keeper, as one byte. */
enum kit_request { KIT_EMPTY_SINK, KIT_EXPECT_ROWS, KIT_READ_SINK };

/* Of inputs. */
struct kit_input_counts {
    uint64_t with_failures;
    uint64_t caught_up; /* the plugin has acknowledged every record */
    uint64_t undecided; /* it is stuck also without failures, which only the cluster can judge */
    uint64_t compared;  /* its acknowledgements, with the sink */
};

struct kit_worker {
    /* From the command. */
    enum kit_task task;
    char path[PATH_MAX];
    uint64_t seed, most_inputs;
    uint64_t skipped_inputs; /* of a replay; an earlier process has run them */
    bool may_reuse_sessions;
    atomic_bool must_stop;

    /* From its keeper. */
    char args_json[KIT_ARGS_BYTES], folder[PATH_MAX];
    uint16_t server_port, proxy_port, door_port;
    struct sim_keepers_server server; /* the proxy or the door */
    char door_url[32];                /* that ${sink.url} has become, or empty */
    int reset_socket;     /* for an enum kit_request; -1 = the sink is always empty */
    bool is_watched;      /* its keeper decides what the plugin may reach */
    bool reuses_sessions; /* of the database, which are not quite like new ones */
    bool can_read_sink, lists_records;
    bool is_sink_new;      /* for each input, so that the plugin finds no position in it */
    bool may_need_history; /* the plugin may rightly reject a record that contradicts others */
    struct kit_reading {   /* the response to KIT_READ_SINK */
        enum kit_ending ending;
        char message[1024];
        bool is_conclusive;
        uint32_t cost; /* in inputs */
        size_t lost;   /* records, of which `damaged` is the first */
    } reading;
    int wait_status;
    uint64_t peak_bytes; /* of its process */
    struct kit_sink_journal journal;

    /* From its process. */
    struct kit_extra {   /* the record that may follow those of the input (player.h) */
        char json[4096]; /* empty if it is longer */
        int64_t key;
    } extra;
    struct wg_outage outage;
    struct wg_scarcity scarcity;
    _Atomic enum kit_ending ending;
    atomic_bool is_mutating; /* it has run the corpus */
    char problem[PATH_MAX];
    wg_position damaged;              /* the record that `problem` is about, or 0 */
    char evidence[16 << 10];          /* about it, as JSON (witness.h), or empty */
    struct sim_stack_request threads; /* where they wait, after a hang or a stall */
    atomic_uint_fast64_t calls, exports, inputs;
    uint32_t replays;        /* of the latest input, so far */
    atomic_bool had_threads; /* in any of its processes */
    struct kit_input_counts counts;
    struct wg_phrase slow_clock; /* why an input could not finish, or empty */
    struct kit_ledger ledger;
    bool restarts_at_end;               /* of the latest input; see struct kit_play */
    enum wg_plugin_call_kind call_kind; /* of the latest call */
    uint32_t input_len;
    char input[KIT_LIFE_BYTES], input_path[PATH_MAX]; /* the latest one; a path only in a replay */
};

static inline uint32_t kit_failures_hit(const struct kit_worker *worker) {
    return worker->outage.hits + worker->scarcity.outage.hits;
}

static inline void kit_end_failures(struct kit_worker *worker) {
    worker->outage.left = 0;
    worker->scarcity.outage.left = 0;
}

struct kit_board {
    struct wg_record_filter filter;
    bool is_log_only, checks_leaks;
    uint32_t worker_count;
    char folder[PATH_MAX], saved_corpus[PATH_MAX];
    atomic_bool is_unguarded, misses_leaks; /* in some process, which the system is to blame for */
    atomic_uint queued, edges_reached;
    uint32_t edge_count;
    atomic_bool is_reached[KIT_MOST_EDGES];
    uint32_t edge_offsets[KIT_MOST_EDGES]; /* in the plugin's file */
    struct kit_worker workers[];
};

#endif
