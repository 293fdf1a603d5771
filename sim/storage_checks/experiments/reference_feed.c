/* The reference run's sequence of records, pauses and partitions (reference_feed.h).
 *
 * All partitions are opened first. Then one partition after the other gets its records and runs
 * its timers until everything is acknowledged. Two variants with opposite orders of partitions
 * therefore disagree wherever the result depends on which partition wrote last. */
#include "sim/storage_checks/experiments/reference_feed.h"

#include "sim/base/epoch.h"
#include "sim/base/fatal.h"
#include "sim/base/limit.h"
#include "sim/exporter_host/director.h"
#include "sim/exporter_host/exporter_log.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/storage_checks/experiments/omitted_kinds.h"
#include "sim/storage_checks/experiments/recorder.h"
#include "sim/storage_checks/experiments/reference_evidence.h"
#include "sim/storage_checks/run_id.h"
#include "sim/storage_checks/search_sink.h"
#include "sim/os/files.h"
#include "sim/os/machine_limits.h"
#include "sim/os/real_time.h"
#include "sim/sinks/real_sink/real_sink.h"
#include "sim/sinks/wire/wire.h"
#include "sim/world/spec/domain.h"
#include "sim/sinks/search/search.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { CALL_LIMIT_S = 60, FIRST_EXIT_CODE = 200, MOST_FLUSHES = 20, MOST_TIMERS = 50 };
enum { MOST_ERRORS = 20, REPEATED_ERRORS = 3, LARGEST_BATCH = 1000 };
enum { LOG_WARNING = 1 }; /* as in exporter.h */

#define LINGER (20 * WG_SECOND)           /* for an exporter that acknowledges before it writes */
#define PAUSE (5 * WG_SECOND)
#define IDLE_TIME (15 * WG_MINUTE)
#define LONGEST_BATCH WG_MINUTE
#define VARIED_CLOCK_MS INT64_C(90061001) /* differs in every field from day to millisecond */
#define LATE_END_MS 5000
#define LONGEST_TICKING (10 * WG_MINUTE) /* for a clean-up that counts the calls of a timer */
#define POSITION_STEP INT64_C(10000000)

/* With the parent process. */
struct shared {
    struct sim_log_line error;
    char evidence[SIM_FEED_EVIDENCE_BYTES];
    volatile bool is_waiting, is_settled;
    uint32_t list_limit;
    struct sim_value_types accepted;
    size_t steps_read;
    int64_t read_at_ms;
    struct sim_feed_counts counts;
    bool is_stopped, has_stalled, omits_a_kind, is_not_simulated, is_clock_behind;
    int documents; /* a file in memory */
};

struct feeder {
    const struct sim_feed_options *options;
    struct shared *shared;
    const struct sim_plugin_port_options *port;
    struct sim_director director;
    struct real_sink *real_sink;
    bool is_settling; /* only timers run, until the records so far are acknowledged */
    uint32_t errors;  /* and warnings, in that time and since `acknowledged` */
    wg_partition_id awaited;
    wg_position acknowledged;
    int64_t first_error_at;
    uint32_t server_errors;
    struct sim_omitted_kinds kinds;
    int64_t stopped_ms; /* the exporter's clock stands still at this time; 0 = it runs */
};

/* Of one partition. */
struct progress {
    size_t next;      /* index into the feed */
    wg_position last; /* that the exporter has accepted */
    int64_t timestamp_ms; /* of the last record, if they are made to rise */
    bool has_ended_batch;
};

static bool has(const struct feeder *feeder, enum sim_delivery_change change) {
    return (feeder->options->delivery & change) != 0;
}

/* Shifted positions have the same number of digits in both variants. */
static wg_position shift_of(const struct feeder *feeder, wg_partition_id p) {
    return has(feeder, SIM_SHIFTED) ? (10 + (has(feeder, SIM_APART) ? p : 1)) * POSITION_STEP : 0;
}

static void make_time_rise(struct wg_record *record, struct progress *at) {
    if (record->timestamp_ms <= at->timestamp_ms && at->timestamp_ms < SIM_LAST_TIMESTAMP_MS) {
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
static bool feed_until(struct feeder *feeder, wg_partition_id p, struct progress *at, size_t end) {
    const struct sim_feed *feed = feeder->options->feed;
    size_t pause_every = feed->count / MOST_FLUSHES + 7;
    for (; at->next < end; at->next++) {
        struct wg_record record = feed->records[at->next]->record;
        if (feed->records[at->next]->partition != p ||
            !sim_director_accepts(&feeder->director, p, &record)) {
            continue;
        }
        record.source_position += record.source_position > 0 ? shift_of(feeder, p) : 0;
        record.position += shift_of(feeder, p);
        if (has(feeder, SIM_RISING_TIMES)) {
            make_time_rise(&record, at);
        }
        enum wg_plugin_result result = sim_director_export(&feeder->director, p, &record);
        feeder->shared->accepted.has_event[record.value_type] |=
            result != WG_PLUGIN_FILTERED && record.record_type == WG_EVENT;
        if (result == WG_PLUGIN_FAILED) {
            return false;
        }
        at->last = result == WG_PLUGIN_FILTERED ? at->last : record.position;
        if (result != WG_PLUGIN_FILTERED && feeder->options->hosted->sink == SIM_SINK_SERVICE) {
            sim_kinds_note_exported(&feeder->kinds, p, &record);
        }
        if (has(feeder, SIM_SINGLE_RECORDS) && result != WG_PLUGIN_FILTERED) {
            at->has_ended_batch |= end_batch(&feeder->director, p, at->last);
        }
        bool pauses = has(feeder, SIM_PAUSES) && at->next % pause_every == 2;
        sim_director_pause(&feeder->director, pauses ? PAUSE : 0);
    }
    return true;
}

/* Returns whether the exporter keeps logging errors in place of an acknowledgement. */
static bool await_fails(struct feeder *feeder, wg_partition_id p, wg_position last) {
    feeder->is_settling = true;
    feeder->errors = 0;
    feeder->awaited = p;
    sim_director_await(&feeder->director, p, last);
    feeder->is_settling = false;
    wg_position acknowledged = sim_director_acknowledged(&feeder->director, p);
    return feeder->errors >= REPEATED_ERRORS && acknowledged == feeder->acknowledged &&
           acknowledged < last;
}

static enum sim_feed_end feed_partition(struct feeder *feeder, wg_partition_id p,
                                        struct progress *at) {
    if (!feed_until(feeder, p, at, feeder->options->feed->count)) {
        return SIM_FEED_REJECTED;
    }
    if (has(feeder, SIM_SINGLE_RECORDS) && !at->has_ended_batch && at->last != WG_POSITION_NONE) {
        return SIM_FEED_UNACKNOWLEDGED; /* its batches would be those of the plain run */
    }
    bool fails = await_fails(feeder, p, at->last);
    sim_director_pause(&feeder->director, has(feeder, SIM_OTHER_CLOCK) ? 2 * LINGER : LINGER);
    bool is_acknowledged = sim_director_acknowledged(&feeder->director, p) >= at->last;
    return feeder->director.has_failed ? SIM_FEED_REJECTED
           : is_acknowledged           ? SIM_FEED_ACKNOWLEDGED
           : fails                     ? SIM_FEED_REJECTED
                                       : SIM_FEED_UNACKNOWLEDGED;
}

/* A task may wait for a timer, or for a time of day. */
static void stay_idle(struct sim_director *director) {
    sim_director_pause(director, IDLE_TIME);
    director->wall_offset_ms += VARIED_CLOCK_MS;
    sim_director_pause(director, WG_MINUTE);
}

static enum sim_feed_end feed_forwards(struct feeder *feeder, uint32_t count) {
    enum sim_feed_end end = SIM_FEED_ACKNOWLEDGED;
    for (wg_partition_id p = 1; p <= count && end == SIM_FEED_ACKNOWLEDGED; p++) {
        end = feed_partition(feeder, p, &(struct progress){.last = WG_POSITION_NONE});
    }
    if (has(feeder, SIM_IDLE) && end == SIM_FEED_ACKNOWLEDGED) {
        stay_idle(&feeder->director);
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

/* Every timer gets its turn, but no row may become older than it is at `until_ms`. */
static void let_age(struct feeder *feeder) {
    struct sim_director *director = &feeder->director;
    int64_t now_ms = sim_director_wall_ms(director);
    if (feeder->options->until_ms != 0) {
        feeder->stopped_ms = MAX(feeder->options->until_ms, now_ms);
        wg_time passed = MIN(feeder->stopped_ms - now_ms, LONGEST_TICKING / WG_MS) * WG_MS;
        sim_director_pause(director, MAX(passed, sim_director_longest_delay(director)) + LINGER);
        director->wall_offset_ms += feeder->stopped_ms - sim_director_wall_ms(director);
        feeder->stopped_ms = 0;
    }
}

/* The index at which the partition's last seconds begin. Idle workers poll for much longer. */
static size_t start_of_end(const struct sim_feed *feed, wg_partition_id p) {
    size_t start = feed->count;
    int64_t last_ms = 0;
    for (size_t i = feed->count; i-- > 0;) {
        const struct wg_record *record = &feed->records[i]->record;
        if (feed->records[i]->partition == p && record->value_type != WG_VT_JOB_BATCH) {
            last_ms = last_ms == 0 ? record->timestamp_ms : last_ms;
            if (record->timestamp_ms < last_ms - LATE_END_MS) {
                break;
            }
            start = i;
        }
    }
    return start;
}

static enum sim_feed_end feed_aged(struct feeder *feeder, uint32_t count) {
    const struct sim_feed *feed = feeder->options->feed;
    struct progress *all = sim_must_zeros((count + 1) * sizeof *all);
    bool is_good = true;
    for (int parts = has(feeder, SIM_LATE_END) ? 2 : 1; parts > 0 && is_good; parts--) {
        for (wg_partition_id p = 1; p <= count && is_good; p++) {
            is_good =
                feed_until(feeder, p, &all[p], parts > 1 ? start_of_end(feed, p) : feed->count) &&
                (all[p].last == 0 || !await_fails(feeder, p, all[p].last));
        }
        let_age(feeder);
    }
    for (wg_partition_id p = 1; p <= count; p++) {
        is_good &=
            all[p].last == 0 || sim_director_acknowledged(&feeder->director, p) >= all[p].last;
    }
    free(all);
    return is_good && !feeder->director.has_failed ? SIM_FEED_ACKNOWLEDGED
                                                   : SIM_FEED_UNACKNOWLEDGED;
}

static enum sim_feed_end feed_all(struct feeder *feeder) {
    uint32_t count = feeder->options->scenario->cluster.partitions;
    bool is_open = sim_director_start(&feeder->director);
    for (wg_partition_id p = 1; p <= count && is_open; p++) {
        is_open = sim_director_open(&feeder->director, p);
    }
    bool is_reversed = has(feeder, SIM_REVERSED);
    return !is_open                ? SIM_FEED_NOT_STARTED
           : has(feeder, SIM_AGED) ? feed_aged(feeder, count)
           : is_reversed           ? feed_backwards(feeder, (wg_partition_id)count)
                                   : feed_forwards(feeder, count);
}

/* --- in steps --------------------------------------------------------------------------------- */

/* The service lives in the process that feeds the records. */
static void save_documents(const struct feeder *feeder) {
    struct text list = {0};
    int file = feeder->shared->documents;
    if (feeder->options->hosted->sink == SIM_SINK_SERVICE) {
        sim_services_list(feeder->director.services, 0, feeder->options->steps != NULL, &list);
    }
    if (ftruncate(file, 0) != 0 || pwrite(file, list.ptr, list.len, 0) != (ssize_t)list.len) {
        sim_fatal("cannot keep the documents of a reference run");
    }
    text_free(&list);
}

static text_view load_documents(const struct sim_feed_options *options,
                                const struct shared *shared) {
    size_t len = (size_t)lseek(shared->documents, 0, SEEK_END);
    options->documents->len = 0;
    ssize_t got = pread(shared->documents, text_room(options->documents, len), len, 0);
    options->documents->len = got > 0 ? (size_t)got : 0;
    return text_all(options->documents);
}

static void read_step(const struct sim_feed_options *options, struct shared *shared) {
    struct sim_run_names names = {options->folder, options->run_id,
                                  .documents = load_documents(options, shared)};
    options->steps->read_at_ms = shared->read_at_ms;
    options->steps->after(options->steps->ctx, names, shared->steps_read++, shared->is_settled);
    sim_record_step(shared->is_settled);
    shared->is_waiting = false;
}

/* A child process stops while its parent reads the sink. An exporter that has once left a step
 * unacknowledged gets no more real time. */
static void settle(struct feeder *feeder, wg_partition_id p, wg_position last, bool *is_patient) {
    struct sim_director *director = &feeder->director;
    if (*is_patient && await_fails(feeder, p, last)) {
        director->has_failed = true;
    }
    feeder->shared->is_settled = end_batch(director, p, last);
    *is_patient = *is_patient && feeder->shared->is_settled;
    feeder->shared->read_at_ms = sim_director_wall_ms(director);
    if (has(feeder, SIM_PACED)) { /* a clean-up may have its own timer */
        feeder->stopped_ms = feeder->shared->read_at_ms;
        sim_director_pause(director, sim_director_longest_delay(director));
    }
    sim_director_pause(director, has(feeder, SIM_OTHER_CLOCK) ? PAUSE : PAUSE / 2);
    feeder->stopped_ms = 0;
    alarm(0);
    feeder->shared->list_limit = sim_proxies_first_route(director->port)->list_limit;
    save_documents(feeder);
    feeder->shared->is_waiting = true;
    if (feeder->options->reuses_program) {
        read_step(feeder->options, feeder->shared);
    }
    while (feeder->shared->is_waiting) { /* job control may continue it too early */
        raise(SIGSTOP);
    }
}

static bool is_first_of_partition(const struct sim_feed *feed, size_t index) {
    size_t first = 0;
    while (feed->records[first]->partition != feed->records[index]->partition) {
        first++;
    }
    return first == index;
}

static enum sim_feed_end feed_steps(struct feeder *feeder) {
    const struct sim_feed *feed = feeder->options->feed;
    const struct sim_feed_steps *steps = feeder->options->steps;
    bool is_patient = !steps->is_impatient;
    struct sim_stored open = {0}; /* the end of the first step that was left unacknowledged */
    if (!sim_director_start(&feeder->director)) {
        return SIM_FEED_NOT_STARTED;
    }
    for (size_t i = 0; i < steps->count && !feeder->director.has_failed; i++) {
        struct progress at = {.next = i == 0 ? 0 : steps->ends[i - 1], .last = WG_POSITION_NONE};
        wg_partition_id p = feed->records[at.next]->partition;
        if (is_first_of_partition(feed, at.next) && !sim_director_open(&feeder->director, p)) {
            return SIM_FEED_NOT_STARTED;
        }
        if (has(feeder, SIM_PACED)) {
            feeder->director.wall_offset_ms +=
                steps->clocks_ms[i] - sim_director_wall_ms(&feeder->director);
        }
        if (!feed_until(feeder, p, &at, steps->ends[i])) {
            return SIM_FEED_REJECTED;
        }
        settle(feeder, p, at.last, &is_patient);
        if (!feeder->shared->is_settled && open.position == 0) {
            open = (struct sim_stored){p, at.last};
        }
    }
    if (open.position > 0 && !feeder->director.has_failed) {
        wg_partition_id p = (wg_partition_id)open.partition;
        sim_director_await(&feeder->director, p, open.position);
        feeder->shared->has_stalled =
            sim_director_acknowledged(&feeder->director, p) < open.position;
    }
    return feeder->director.has_failed ? SIM_FEED_REJECTED : SIM_FEED_ACKNOWLEDGED;
}

/* --- from a stream ---------------------------------------------------------------------------- */

static bool feed_record(struct feeder *feeder, const struct sim_offered_record *each,
                        struct progress *at) {
    struct sim_director *director = &feeder->director;
    struct sim_feed_counts *counts = &feeder->shared->counts;
    wg_partition_id p = each->partition;
    counts->taken++;
    enum wg_plugin_result result = sim_director_accepts(director, p, &each->record)
                                       ? sim_director_export(director, p, &each->record)
                                       : WG_PLUGIN_FILTERED;
    if (result == WG_PLUGIN_FAILED) {
        return false;
    }
    if (result != WG_PLUGIN_FILTERED) {
        at->last = each->record.position;
        sim_director_pause(director, ++counts->accepted % LARGEST_BATCH == 0 ? PAUSE : 0);
    }
    if (sim_director_acknowledged(director, p) >= at->last && !director->has_failed) {
        counts->acknowledged = counts->taken;
    }
    alarm(0); /* reading on is not the exporter's time */
    return !director->has_failed;
}

static enum sim_feed_end feed_stream(struct feeder *feeder) {
    const struct sim_feed_stream *stream = feeder->options->stream;
    struct sim_offered_record each;
    bool has_more = stream->next(stream->ctx, &each);
    enum sim_feed_end end =
        sim_director_start(&feeder->director) ? SIM_FEED_ACKNOWLEDGED : SIM_FEED_NOT_STARTED;
    while (has_more && end == SIM_FEED_ACKNOWLEDGED) {
        struct progress at = {.last = WG_POSITION_NONE};
        wg_partition_id p = each.partition;
        feeder->shared->counts.acknowledged = feeder->shared->counts.taken;
        if (p > stream->partitions || !sim_director_open(&feeder->director, p)) {
            return SIM_FEED_NOT_STARTED;
        }
        for (; has_more && each.partition == p; has_more = stream->next(stream->ctx, &each)) {
            if (!feed_record(feeder, &each, &at)) {
                return SIM_FEED_REJECTED;
            }
        }
        end = feed_partition(feeder, p, &at); /* the feed itself is empty */
    }
    return end;
}

/* --- what the port and the way to a real HTTP sink need --------------------------------------- */

static int64_t wall_ms(void *ctx) {
    return sim_director_wall_ms(&((struct feeder *)ctx)->director);
}

static void drop_fact(void *ctx, const struct sim_fact *fact) {
    (void)ctx;
    (void)fact;
}

static void take_service_fact(void *ctx, const struct sim_fact *fact) {
    if (fact->kind == SIM_FACT_SINK_DURABLE) {
        sim_kinds_note_stored(&((struct feeder *)ctx)->kinds, fact->partition,
                              (wg_position)fact->b);
    }
}

static bool holds_records(void *ctx, uint32_t exporter, text_view index, bool is_whole) {
    (void)exporter;
    return sim_indices_hold_records(((struct feeder *)ctx)->options->indices, index, is_whole);
}

/* A timer that keeps logging its failure ends the run like one that fails, unless it may be waiting
 * for an earlier partition. */
static void count_error(struct feeder *feeder) {
    int64_t now = cli_monotonic_ns();
    wg_position acknowledged = sim_director_acknowledged(&feeder->director, feeder->awaited);
    feeder->errors = acknowledged == feeder->acknowledged ? feeder->errors : 0;
    feeder->acknowledged = acknowledged;
    feeder->first_error_at = feeder->errors++ == 0 ? now : feeder->first_error_at;
    feeder->director.has_failed |=
        feeder->errors >= MOST_ERRORS && !has(feeder, SIM_REVERSED) &&
        now - feeder->first_error_at >= feeder->options->hosted->reconnect_limit;
}

/* Keeps the last of the most severe lines. */
static void keep_error(struct feeder *feeder, int32_t level, const char *text, size_t len) {
    struct sim_log_line *error = &feeder->shared->error;
    if (level <= LOG_WARNING && feeder->is_settling) {
        count_error(feeder);
    }
    if (text != NULL && level <= error->level) {
        error->level = level;
        sim_log_line_set_text(error, text, len);
    }
}

static void note_log(void *ctx, wg_node_id node, wg_partition_id partition, uint32_t exporter,
                     int32_t level, const char *text, size_t len) {
    struct feeder *feeder = ctx;
    (void)node;
    (void)partition;
    (void)exporter;
    sim_observe_log(feeder->port->reference_observer, level,
                    (text_view){text, text != NULL ? len : 0});
    keep_error(feeder, level, text, len);
}

/* An exporter may swallow the errors that it gets from its server. */
static void before_call(void *ctx) {
    struct feeder *feeder = ctx;
    const struct sim_wire_route *route = sim_proxies_first_route(feeder->director.port);
    if (route->errors > feeder->server_errors && feeder->is_settling) {
        char *text = cli_text("the server responded: %s", route->last_error);
        sim_secrets_mask_text(feeder->options->scenario->secrets, text);
        keep_error(ctx, LOG_WARNING, text, strlen(text));
        free(text);
    }
    feeder->server_errors = route->errors;
    if (feeder->stopped_ms != 0) {
        feeder->director.wall_offset_ms += feeder->stopped_ms - wall_ms(feeder);
    }
    alarm(CALL_LIMIT_S);
}

static void note_failure(void *ctx, const char *message) {
    keep_error(ctx, 0, message, strlen(message));
    ((struct feeder *)ctx)->director.has_failed = true;
}

static void note_stop(void *ctx, const char *message) {
    struct shared *shared = ((struct feeder *)ctx)->shared;
    note_failure(ctx, message);
    shared->is_stopped = true;
    shared->error.level = -1; /* the exporter's errors only follow from it */
}

/* Empty words withdraw the earlier ones. */
static void note_last_words(void *ctx, const char *words, bool is_breach) {
    struct shared *shared = ((struct feeder *)ctx)->shared;
    (void)is_breach;
    if (!shared->is_stopped) {
        shared->error.level = words[0] != '\0' ? 0 : LOG_WARNING;
        sim_log_line_set_text(&shared->error, words, strlen(words));
    }
    if (words[0] != '\0') {
        sim_reference_explain(((struct feeder *)ctx)->port, true, shared->evidence);
    }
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

static void note_no_timeout(void *ctx, uint32_t exporter, const struct sim_proxy_wait *waiting) {
    (void)exporter;
    (void)waiting;
    note_failure(ctx, "it did not time out on a silent connection");
}

/* The run itself has reported whether the exporter uses its proxy. */
static void note_not_checked(void *ctx, enum sim_unchecked code, uint32_t, const char *) {
    struct feeder *feeder = ctx;
    feeder->shared->is_clock_behind |= code == SIM_UNCHECKED_CLOCK_BEHIND;
}

static void note_not_simulated(void *ctx, uint32_t exporter, const char *what) {
    ((struct feeder *)ctx)->shared->is_not_simulated = true;
    (void)exporter;
    (void)what;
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
    if (!real_sink_ask(feeder->real_sink,
                       &feeder->options->scenario->exporters[feeder->options->exporter], request,
                       ret_response)) {
        note_stop(ctx, ret_response->body);
    }
}

/* The sample log and a stream have their own. */
static uint32_t count_partitions(const struct sim_feed_options *options) {
    uint32_t count = options->stream != NULL ? options->stream->partitions
                                             : options->scenario->cluster.partitions;
    for (size_t i = 0; i < options->feed->count; i++) {
        wg_partition_id p = options->feed->records[i]->partition;
        count = p > count ? p : count;
    }
    return count;
}

static struct sim_services *new_services(const struct sim_scenario *scenario,
                                         struct sim_choices *choices, struct feeder *feeder) {
    return sim_services_new(&(struct sim_services_ports){.scenario = scenario,
                                                         .choices = choices,
                                                         .search = &sim_unchecked_search_service,
                                                         .now = &feeder->director.now,
                                                         .ctx = feeder,
                                                         .wall_ms = wall_ms,
                                                         .fact = take_service_fact,
                                                         .holds_records = holds_records,
                                                         .set_timer = set_service_timer,
                                                         .is_cut = is_never_cut,
                                                         .not_simulated = note_not_simulated,
                                                         .ask_real = ask_real});
}

/* The other clock does not overtake that of a real server. */
static int64_t wall_offset_of(const struct sim_feed_options *options) {
    const struct sim_cluster_options *cluster = &options->scenario->cluster;
    if ((options->delivery & SIM_OLD_CLOCK) != 0) {
        return 0;
    }
    int64_t other_ms = cluster->present_ms != 0 ? -VARIED_CLOCK_MS : VARIED_CLOCK_MS;
    bool has_own_start = options->steps != NULL && options->steps->start_ms != 0;
    return (has_own_start ? options->steps->start_ms - SIM_EPOCH_MS : cluster->epoch_offset_ms) +
           ((options->delivery & SIM_OTHER_CLOCK) != 0 ? other_ms : 0);
}

static enum sim_feed_end feed_and_finish(struct feeder *feeder) {
    enum sim_feed_end end = feeder->options->stream != NULL  ? feed_stream(feeder)
                            : feeder->options->steps != NULL ? feed_steps(feeder)
                                                             : feed_all(feeder);
    if (end == SIM_FEED_REJECTED) {
        sim_reference_explain(feeder->port, false, feeder->shared->evidence);
    }
    sim_plugin_port_finish(feeder->director.port);
    save_documents(feeder);
    /* If the engine has rejected a document, a missing kind is a loss and not a filter. */
    feeder->shared->omits_a_kind = sim_kinds_has_omitted(&feeder->kinds) &&
                                   !sim_services_rejected_document(feeder->director.services, 0);
    return end;
}

static enum sim_feed_end direct(const struct sim_feed_options *options, struct shared *shared) {
    struct sim_scenario alone = *options->scenario;
    struct sim_exporter_options exporter = alone.exporters[options->exporter];
    alone.exporters = &exporter;
    alone.exporter_count = 1;
    struct sim_service_options service = {0};
    if (exporter.service != 0) { /* its limits are faults of the run */
        service = alone.services[exporter.service - 1];
        service.max_request_bytes = UINT64_C(1) << 30;
        service.disk_bytes = 0;
    }
    alone.services = &service;
    alone.service_count = exporter.service = exporter.service != 0;
    alone.cluster.partitions = count_partitions(options);
    struct feeder feeder = {.options = options, .shared = shared};
    feeder.director = (struct sim_director){.partition_count = alone.cluster.partitions,
                                            .now = WG_SECOND,
                                            .wall_offset_ms = wall_offset_of(options),
                                            .before_call = before_call,
                                            .ctx = &feeder};
    struct sim_plugin_port_options port;
    sim_plugin_port_options_init(&port);
    port.choices = sim_choices_new(has(&feeder, SIM_OTHER_CLOCK) ? 2 : 1);
    if (options->hosted->sink != SIM_SINK_OWN) {
        feeder.real_sink = real_sink_new(alone.secrets);
        port.services = new_services(&alone, port.choices, &feeder);
    }
    port.exporters = options->hosted;
    port.exporter_count = 1;
    port.counts_work = true;
    port.zeebe_version = alone.cluster.version;
    port.has_license_key = alone.contract_check == SIM_CHECK_CONTEXT;
    port.fact = drop_fact;
    port.fail = note_stop;
    port.last_words = note_last_words;
    port.log = note_log;
    port.wake = wake;
    port.proxy_hooks = &(struct sim_proxy_hooks){
        .expect_delay = expect_delay, .no_timeout = note_no_timeout,
        .not_checked = note_not_checked};
    port.ctx = &feeder;
    port.partition_count = alone.cluster.partitions;
    port.folder = options->folder;
    port.run_id = options->run_id;
    port.printed = memfd_create("printed", MFD_CLOEXEC); /* for the cause of a crash */
    port.secrets = alone.secrets;
    /* So that a column with the exporter's own time differs, even if both runs take no time. */
    port.clock_lead = (options->delivery & SIM_OTHER_CLOCK) != 0 ? WG_SECOND : 0;
    port.reference_observer = sim_reference_observer(options, &feeder.director);
    sim_run_id_export(options->run_id);
    feeder.port = &port;
    feeder.director.services = port.services;
    feeder.director.port = sim_plugin_port_new(&port);
    enum sim_feed_end end = feed_and_finish(&feeder);
    sim_plugin_port_cut_off(feeder.director.port, WG_NODE_NONE);
    sim_plugin_port_free(feeder.director.port);
    sim_director_done(&feeder.director);
    alarm(0);
    if (feeder.real_sink != NULL) {
        sim_services_free(port.services);
        real_sink_free(feeder.real_sink);
    }
    sim_kinds_done(&feeder.kinds);
    sim_choices_free(port.choices);
    sim_observer_free(port.reference_observer);
    close(port.printed);
    return end;
}

/* Returns its status. Job control may stop it too. */
static int serve_child(const struct sim_feed_options *options, struct shared *shared, pid_t child) {
    for (int status = 0;;) {
        pid_t found = waitpid(child, &status, WUNTRACED);
        if (found < 0 ? errno != EINTR : !WIFSTOPPED(status)) {
            return status;
        }
        if (found > 0 && WSTOPSIG(status) == SIGSTOP && shared->is_waiting) {
            read_step(options, shared);
        }
        if (found > 0 && WSTOPSIG(status) == SIGSTOP && options->steps != NULL) {
            kill(child, SIGCONT);
        }
    }
}

static enum sim_feed_end direct_in_child(const struct sim_feed_options *options,
                                         struct shared *shared) {
    fflush(NULL); /* or the child might write the same bytes again */
    pid_t child = fork();
    if (child == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        signal(SIGALRM, SIG_DFL);
        _exit(FIRST_EXIT_CODE + (int)direct(options, shared));
    }
    int status = child > 0 ? serve_child(options, shared, child) : 0;
    sim_limit_follow_child();
    int end = WIFEXITED(status) ? WEXITSTATUS(status) - FIRST_EXIT_CODE : -1;
    int ended_by = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    if (child < 0 || ended_by == SIGALRM || ended_by == SIGTERM || ended_by == SIGINT ||
        sim_machine_has_ended(status)) {
        return SIM_FEED_TIMED_OUT;
    }
    return end < 0 || end > SIM_FEED_UNACKNOWLEDGED ? SIM_FEED_CRASHED : (enum sim_feed_end)end;
}

enum sim_feed_end sim_reference_feed(const struct sim_feed_options *options,
                                     char ret_error[static SIM_FEED_ERROR_BYTES]) {
    void *memory = mmap(NULL, sizeof(struct shared), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    struct shared *shared = sim_must(memory == MAP_FAILED ? NULL : memory);
    shared->error.level = LOG_WARNING;
    shared->documents = memfd_create("documents", MFD_CLOEXEC);
    if (shared->documents < 0) {
        sim_fatal("cannot create a file for a reference run");
    }
    enum sim_feed_end end =
        options->reuses_program ? direct(options, shared) : direct_in_child(options, shared);
    end = shared->is_stopped ? SIM_FEED_STOPPED : end;
    end = shared->is_not_simulated && (end == SIM_FEED_REJECTED || end == SIM_FEED_CRASHED)
              ? SIM_FEED_NOT_SIMULATED
              : end;
    if (shared->is_clock_behind && (end == SIM_FEED_REJECTED || shared->has_stalled)) {
        end = SIM_FEED_CLOCK_BEHIND;
        shared->has_stalled = false;
    }
    *options->omits_a_kind = shared->omits_a_kind;
    load_documents(options, shared);
    close(shared->documents);
    snprintf(ret_error, SIM_FEED_ERROR_BYTES, "%.*s", SIM_FEED_ERROR_BYTES - 1, shared->error.text);
    if (end == SIM_FEED_REJECTED || end == SIM_FEED_CRASHED) {
        memcpy(options->evidence, shared->evidence, SIM_FEED_EVIDENCE_BYTES - 1);
    }
    if (options->steps != NULL) {
        options->steps->list_limit = shared->list_limit;
        options->steps->has_stalled = shared->has_stalled;
        options->steps->accepted = shared->accepted;
    }
    if (options->stream != NULL) {
        options->stream->counts = shared->counts;
        options->stream->end = end;
        snprintf(options->stream->error, SIM_FEED_ERROR_BYTES, "%s", ret_error);
    }
    munmap(shared, sizeof *shared);
    return end;
}

const char *sim_feed_problem(enum sim_feed_end end) {
    static const char *const problems[] = {
        [SIM_FEED_CRASHED] = "crashed",
        [SIM_FEED_TIMED_OUT] = "hung or was ended",
        [SIM_FEED_STOPPED] = "was stopped",
        [SIM_FEED_NOT_STARTED] = "did not start",
        [SIM_FEED_NOT_SIMULATED] = "needs a request that is not simulated",
        [SIM_FEED_CLOCK_BEHIND] = "did not finish while its clock was behind virtual time",
        [SIM_FEED_REJECTED] = "kept failing",
        [SIM_FEED_UNACKNOWLEDGED] = "did not acknowledge every record"};
    return problems[end];
}
