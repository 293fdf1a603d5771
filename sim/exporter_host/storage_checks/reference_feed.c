/* The reference run's sequence of records, pauses and partitions (reference_feed.h).
 *
 * All partitions are opened first. Then one partition after the other gets its records and runs
 * its timers until everything is acknowledged. Two variants with opposite orders of partitions
 * therefore disagree wherever the result depends on which partition wrote last. */
#include "sim/exporter_host/storage_checks/reference_feed.h"

#include "sim/exporter_host/director.h"
#include "sim/exporter_host/exporter_log.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/exporter_host/storage_checks/run_id.h"
#include "sim/sinks/real_sink/real_sink.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { CALL_LIMIT_S = 60, FIRST_EXIT_CODE = 200, MOST_FLUSHES = 20, MOST_TIMERS = 50 };
enum { LOG_WARNING = 1 }; /* as in exporter.h */

#define LINGER (20 * WG_SECOND)           /* for an exporter that acknowledges before it writes */
#define LONGEST_BATCH WG_MINUTE
#define VARIED_CLOCK_MS INT64_C(90061001) /* differs in every field from day to millisecond */
#define POSITION_STEP INT64_C(10000000)

struct feeder {
    const struct sim_feed_options *options;
    struct sim_log_line *error; /* shared with the parent process */
    struct sim_director director;
    struct real_sink *real_sink;
};

/* Of one partition. */
struct progress {
    size_t next;      /* index into the feed */
    wg_position last; /* that the exporter has accepted */
    int64_t timestamp_ms; /* of the last record, if they are made to rise */
};

static bool is_varied(const struct feeder *feeder) {
    return feeder->options->variant == SIM_REFERENCE_VARIED ||
           feeder->options->variant == SIM_REFERENCE_OTHER_CLOCK;
}

static bool has_pauses(const struct feeder *feeder) {
    return feeder->options->variant == SIM_REFERENCE_VARIED;
}

/* Shifted positions have the same number of digits in both variants. */
static wg_position shift_of(const struct feeder *feeder, wg_partition_id p) {
    enum sim_reference_variant variant = feeder->options->variant;
    return variant == SIM_REFERENCE_SHIFTED    ? 11 * POSITION_STEP
           : variant == SIM_REFERENCE_DISJOINT ? (10 + p) * POSITION_STEP
                                               : 0;
}

static void make_time_rise(struct wg_record *record, struct progress *at) {
    if (record->timestamp_ms <= at->timestamp_ms && at->timestamp_ms < INT64_MAX) {
        record->timestamp_ms = at->timestamp_ms + 1;
    }
    at->timestamp_ms = record->timestamp_ms;
}

/* Lets timers end the batch. An exporter need not acknowledge a record that it ignores. The clock
 * advances in any case, so that a slower timer ends a batch after a few more records. */
static bool end_batch(struct sim_director *director, wg_partition_id p, wg_position last) {
    wg_time limit = director->now + LONGEST_BATCH;
    for (int i = 0; i < MOST_TIMERS && sim_director_acknowledged(director, p) < last; i++) {
        if (!sim_director_fire_timer(director, limit)) {
            sim_director_pause(director, director->now < limit ? limit - director->now : 0);
            break;
        }
    }
    return sim_director_acknowledged(director, p) >= last;
}

/* Continues where an earlier call has stopped. */
static enum sim_feed_end feed_partition(struct feeder *feeder, wg_partition_id p,
                                        struct progress *at) {
    const struct sim_feed *feed = feeder->options->feed;
    size_t pause_every = feed->count / MOST_FLUSHES + 7;
    bool is_single = feeder->options->variant == SIM_REFERENCE_SINGLE_RECORDS, has_ended = false;
    for (; at->next < feed->count; at->next++) {
        if (feed->records[at->next]->partition != p) {
            continue;
        }
        struct wg_record record = feed->records[at->next]->record;
        record.source_position += record.source_position > 0 ? shift_of(feeder, p) : 0;
        record.position += shift_of(feeder, p);
        if (feeder->options->variant == SIM_REFERENCE_RISING_TIMES) {
            make_time_rise(&record, at);
        }
        enum wg_plugin_result result = sim_director_export(&feeder->director, p, &record);
        if (result == WG_PLUGIN_FAILED) {
            return SIM_FEED_REJECTED;
        }
        at->last = result == WG_PLUGIN_FILTERED ? at->last : record.position;
        if (is_single && result != WG_PLUGIN_FILTERED) {
            has_ended = end_batch(&feeder->director, p, at->last) || has_ended;
        }
        sim_director_pause(&feeder->director,
                           has_pauses(feeder) && at->next % pause_every == 2 ? 5 * WG_SECOND : 0);
    }
    if (is_single && !has_ended && at->last != WG_POSITION_NONE) {
        return SIM_FEED_UNACKNOWLEDGED; /* its batches would be those of the plain run */
    }
    sim_director_await(&feeder->director, p, at->last);
    sim_director_pause(&feeder->director, is_varied(feeder) ? 2 * LINGER : LINGER);
    bool is_acknowledged = sim_director_acknowledged(&feeder->director, p) >= at->last;
    return feeder->director.has_failed ? SIM_FEED_REJECTED
           : is_acknowledged           ? SIM_FEED_ACKNOWLEDGED
                                       : SIM_FEED_UNACKNOWLEDGED;
}

static enum sim_feed_end feed_forwards(struct feeder *feeder, uint32_t count) {
    enum sim_feed_end end = SIM_FEED_ACKNOWLEDGED;
    for (wg_partition_id p = 1; p <= count && end == SIM_FEED_ACKNOWLEDGED; p++) {
        end = feed_partition(feeder, p, &(struct progress){.last = WG_POSITION_NONE});
    }
    return end;
}

/* A partition may wait for what an earlier one stores, such as a process definition. It then
 * continues after those. */
static enum sim_feed_end feed_backwards(struct feeder *feeder, wg_partition_id p) {
    struct progress at = {.last = WG_POSITION_NONE};
    enum sim_feed_end own = feed_partition(feeder, p, &at);
    if (p == 1 || feeder->director.has_failed) {
        return own;
    }
    enum sim_feed_end earlier = feed_backwards(feeder, p - 1);
    return earlier != SIM_FEED_ACKNOWLEDGED || own == SIM_FEED_ACKNOWLEDGED
               ? earlier
               : feed_partition(feeder, p, &at);
}

static enum sim_feed_end feed_all(struct feeder *feeder) {
    uint32_t count = feeder->options->scenario->cluster.partitions;
    bool is_open = sim_director_start(&feeder->director);
    for (wg_partition_id p = 1; p <= count && is_open; p++) {
        is_open = sim_director_open(&feeder->director, p);
    }
    bool is_reversed = feeder->options->variant == SIM_REFERENCE_VARIED ||
                       feeder->options->variant == SIM_REFERENCE_REVERSED;
    return !is_open      ? SIM_FEED_NOT_STARTED
           : is_reversed ? feed_backwards(feeder, (wg_partition_id)count)
                         : feed_forwards(feeder, count);
}

/* --- what the port and the way to a real HTTP sink need --------------------------------------- */

static void limit_call(void) {
    alarm(CALL_LIMIT_S);
}

static int64_t wall_ms(void *ctx) {
    return sim_director_wall_ms(&((struct feeder *)ctx)->director);
}

static void drop_fact(void *ctx, const struct sim_fact *fact) {
    (void)ctx;
    (void)fact;
}

/* Keeps the last of the most severe lines. */
static void note_log(void *ctx, wg_node_id node, wg_partition_id partition, uint32_t exporter,
                     int32_t level, const char *text, size_t len) {
    struct sim_log_line *error = ((struct feeder *)ctx)->error;
    (void)node;
    (void)partition;
    (void)exporter;
    if (text != NULL && level <= error->level) {
        error->level = level;
        sim_log_line_set_text(error, text, len);
    }
}

static void note_failure(void *ctx, const char *message) {
    note_log(ctx, 0, 0, 0, 0, message, strlen(message));
    ((struct feeder *)ctx)->director.has_failed = true;
}

static void wake(void *ctx, wg_node_id node, wg_node_id process,
                 const struct wg_plugin_call *waiting, const uint32_t *timer) {
    struct feeder *feeder = ctx;
    (void)node;
    (void)process;
    sim_director_wake(&feeder->director, waiting, timer);
}

static void expect_delay(void *ctx, bool is_expected) {
    (void)ctx;
    alarm(is_expected ? 0 : CALL_LIMIT_S);
}

static void note_no_timeout(void *ctx, uint32_t exporter, const struct wg_plugin_call *waiting) {
    (void)exporter;
    (void)waiting;
    note_failure(ctx, "it did not time out on a silent connection");
}

/* The run itself has reported whether the exporter uses its proxy. */
static void drop_not_checked(void *ctx, enum sim_unchecked code, uint32_t exporter,
                             const char *reason) {
    (void)code;
    (void)ctx;
    (void)exporter;
    (void)reason;
}

static void set_service_timer(void *ctx, wg_time at, uint32_t what, uint64_t which) {
    sim_director_set_service_timer(&((struct feeder *)ctx)->director, at, what, which);
}

static bool is_never_cut(void *ctx, wg_node_id node, bool outwards) {
    (void)ctx;
    (void)node;
    (void)outwards;
    return false;
}

static void ask_real(void *ctx, uint32_t exporter, const struct sim_http_request *request,
                     struct sim_http_response *ret_response) {
    struct feeder *feeder = ctx;
    (void)exporter;
    feeder->director.has_failed |= !real_sink_ask(
        feeder->real_sink, &feeder->options->scenario->exporters[feeder->options->exporter],
        request, ret_response);
}

static enum sim_feed_end direct(const struct sim_feed_options *options,
                                struct sim_log_line *error) {
    struct sim_scenario alone = *options->scenario;
    alone.exporters += options->exporter;
    alone.exporter_count = 1;
    alone.service_count = 0;
    struct feeder feeder = {.options = options, .error = error};
    feeder.director =
        (struct sim_director){.partition_count = alone.cluster.partitions,
                              .now = WG_SECOND,
                              .wall_offset_ms = is_varied(&feeder) ? VARIED_CLOCK_MS : 0,
                              .before_call = limit_call};
    struct sim_plugin_port_options port;
    sim_plugin_port_options_init(&port);
    port.choices = sim_choices_new(is_varied(&feeder) ? 2 : 1);
    if (options->hosted->sink == SIM_SINK_REAL) {
        feeder.real_sink = real_sink_new(alone.secrets);
        port.services =
            sim_services_new(&(struct sim_services_ports){.scenario = &alone,
                                                          .choices = port.choices,
                                                          .now = &feeder.director.now,
                                                          .ctx = &feeder,
                                                          .wall_ms = wall_ms,
                                                          .fact = drop_fact,
                                                          .set_timer = set_service_timer,
                                                          .is_cut = is_never_cut,
                                                          .ask_real = ask_real});
    }
    port.exporters = options->hosted;
    port.exporter_count = 1;
    port.zeebe_version = alone.cluster.version;
    port.has_license_key = alone.contract_check == SIM_CHECK_CONTEXT;
    port.fact = drop_fact;
    port.fail = note_failure;
    port.log = note_log;
    port.wake = wake;
    port.proxy_hooks = &(struct sim_proxy_hooks){
        .expect_delay = expect_delay, .no_timeout = note_no_timeout,
        .not_checked = drop_not_checked};
    port.ctx = &feeder;
    port.partition_count = alone.cluster.partitions;
    port.folder = options->folder;
    port.run_id = options->run_id;
    port.printed = open("/dev/null", O_WRONLY | O_CLOEXEC);
    port.secrets = alone.secrets;
    sim_run_id_export(options->run_id);
    feeder.director.services = port.services;
    feeder.director.port = sim_plugin_port_new(&port);
    enum sim_feed_end end = feed_all(&feeder);
    sim_plugin_port_finish(feeder.director.port);
    sim_plugin_port_cut_off(feeder.director.port, WG_NODE_NONE);
    sim_plugin_port_free(feeder.director.port);
    sim_director_done(&feeder.director);
    alarm(0);
    if (feeder.real_sink != NULL) {
        sim_services_free(port.services);
        real_sink_free(feeder.real_sink);
    }
    sim_choices_free(port.choices);
    close(port.printed);
    return end;
}

static enum sim_feed_end direct_in_child(const struct sim_feed_options *options,
                                         struct sim_log_line *error) {
    fflush(NULL); /* or the child might write the same bytes again */
    pid_t child = fork();
    if (child == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        signal(SIGALRM, SIG_DFL);
        _exit(FIRST_EXIT_CODE + (int)direct(options, error));
    }
    int status = 0;
    while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    int end = WIFEXITED(status) ? WEXITSTATUS(status) - FIRST_EXIT_CODE : -1;
    return end < 0 || end > SIM_FEED_UNACKNOWLEDGED ? SIM_FEED_CRASHED : (enum sim_feed_end)end;
}

enum sim_feed_end sim_reference_feed(const struct sim_feed_options *options,
                                     char ret_error[static SIM_FEED_ERROR_BYTES]) {
    void *shared = mmap(NULL, sizeof(struct sim_log_line), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    struct sim_log_line *error = sim_must(shared == MAP_FAILED ? NULL : shared);
    error->level = LOG_WARNING;
    enum sim_feed_end end =
        options->reuses_program ? direct(options, error) : direct_in_child(options, error);
    snprintf(ret_error, SIM_FEED_ERROR_BYTES, "%.*s", SIM_FEED_ERROR_BYTES - 1, error->text);
    munmap(error, sizeof *error);
    return end;
}
