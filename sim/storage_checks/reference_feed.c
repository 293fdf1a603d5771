/* A minimal exporter director with its own virtual clock (reference_feed.h).
 *
 * All partitions are opened first. Then one partition after the other gets its records and runs
 * its timers until everything is acknowledged. Two variants with opposite orders of partitions
 * therefore disagree wherever the result depends on which partition wrote last. */
#include "sim/storage_checks/reference_feed.h"

#include "sim/base/epoch.h"
#include "sim/exporter_host/exporter_log.h"
#include "sim/exporter_host/plugin_proxy.h"
#include "sim/real_sink/real_sink.h"
#include "sim/storage_checks/run_id.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { ATTEMPTS = 8, CALL_LIMIT_S = 60, FIRST_EXIT_CODE = 200, MOST_FLUSHES = 20 };
enum { LOG_WARNING = 1 }; /* as in exporter.h */
#define BACK_OFF (2 * WG_SECOND)
#define ROUND (30 * WG_SECOND)
#define LINGER (20 * WG_SECOND) /* for an exporter that acknowledges before it writes */
#define PATIENCE (30 * WG_MINUTE)
#define VARIED_CLOCK_MS INT64_C(90061001) /* differs in every field from day to millisecond */
#define POSITION_STEP INT64_C(10000000)

struct timer {
    wg_time at;
    wg_partition_id partition; /* 0 = of the services */
    uint32_t number;
    uint64_t which; /* of the services */
};

struct instance {
    wg_position acknowledged;
    struct text metadata;
    uint8_t result; /* of the current export call */
};

struct director {
    const struct sim_feed_options *options;
    struct sim_log_line *error; /* shared with the parent process */
    struct sim_plugin_port *port;
    struct sim_services *services;
    struct real_sink *real_sink;
    struct instance *instances; /* by partition */
    struct timer *timers;
    size_t timer_count, timer_capacity;
    wg_time now;
    uint64_t calls;
    bool is_woken, has_failed;
};

static bool is_varied(const struct director *d) {
    return d->options->variant == SIM_REFERENCE_VARIED ||
           d->options->variant == SIM_REFERENCE_SAME_BATCHES;
}

static bool has_pauses(const struct director *d) {
    return d->options->variant == SIM_REFERENCE_VARIED;
}

static int64_t wall_ms(void *ctx) {
    const struct director *d = ctx;
    return SIM_EPOCH_MS + d->now / WG_MS + (is_varied(d) ? VARIED_CLOCK_MS : 0);
}

/* --- timers ----------------------------------------------------------------------------------- */

static void add_timer(struct director *d, struct timer timer) {
    d->timers = sim_must_grow(d->timers, &d->timer_capacity, d->timer_count + 1, sizeof timer);
    d->timers[d->timer_count++] = timer;
}

static void remove_timer(struct director *d, size_t i) {
    memmove(d->timers + i, d->timers + i + 1, (--d->timer_count - i) * sizeof *d->timers);
}

static void cancel_timer(struct director *d, wg_partition_id partition, uint32_t number) {
    for (size_t i = d->timer_count; i > 0; i--) {
        if (d->timers[i - 1].partition == partition && d->timers[i - 1].number == number) {
            remove_timer(d, i - 1);
        }
    }
}

/* Takes the first timer that is due by `limit` and moves the clock to it. */
static bool take_timer(struct director *d, wg_time limit, bool only_services, struct timer *ret) {
    size_t first = d->timer_count;
    for (size_t i = 0; i < d->timer_count; i++) {
        if (d->timers[i].at <= limit && (!only_services || d->timers[i].partition == 0) &&
            (first == d->timer_count || d->timers[i].at < d->timers[first].at)) {
            first = i;
        }
    }
    if (first == d->timer_count) {
        return false;
    }
    *ret = d->timers[first];
    remove_timer(d, first);
    d->now = ret->at > d->now ? ret->at : d->now;
    return true;
}

/* --- calls ------------------------------------------------------------------------------------ */

static void apply(struct director *d, wg_partition_id p, const struct wg_plugin_action *action) {
    struct instance *instance = &d->instances[p];
    if (action->kind == WG_PLUGIN_ACK && action->position > instance->acknowledged) {
        instance->acknowledged = action->position;
        if (action->has_metadata) {
            instance->metadata.len = 0;
            text_put(&instance->metadata,
                     (text_view){(const char *)action->metadata.ptr, action->metadata.len});
        }
    } else if (action->kind == WG_PLUGIN_COMPLETE) {
        instance->result = action->result;
    } else if (action->kind == WG_PLUGIN_SCHEDULE || action->kind == WG_PLUGIN_CANCEL_TIMER) {
        cancel_timer(d, p, action->timer);
        if (action->kind == WG_PLUGIN_SCHEDULE && action->delay < WG_TIME_NEVER - d->now) {
            add_timer(d, (struct timer){d->now + action->delay, p, action->timer, 0});
        }
    }
}

static uint8_t call(struct director *d, struct wg_plugin_call request) {
    const struct instance *instance = &d->instances[request.partition];
    struct sim_plugin_outcome outcome;
    struct timer timer;
    request.call_id = ++d->calls;
    request.instance = request.partition;
    request.last_position = instance->acknowledged;
    request.metadata = (struct wg_bytes){(const uint8_t *)instance->metadata.ptr,
                                         (uint32_t)instance->metadata.len};
    alarm(CALL_LIMIT_S);
    d->is_woken = false;
    sim_plugin_port_call(d->port, 0, &request, d->now, wall_ms(d), &outcome);
    while (outcome.waits) { /* for an HTTP response */
        if (d->is_woken) {
            d->is_woken = false;
            sim_plugin_port_resume(d->port, 0, request.instance, d->now, wall_ms(d), &outcome);
        } else if (take_timer(d, WG_TIME_NEVER, true, &timer)) {
            sim_services_due(d->services, timer.number, timer.which);
        } else {
            break;
        }
    }
    if (outcome.waits || outcome.spent == WG_TIME_NEVER) {
        d->has_failed = true;
        return WG_PLUGIN_FAILED;
    }
    d->now += outcome.spent;
    bool is_void = request.kind == WG_PLUGIN_OPEN && outcome.returned.result != WG_PLUGIN_OK;
    for (uint32_t i = 0; i < outcome.returned.action_count && !is_void; i++) {
        apply(d, request.partition, &outcome.returned.actions[i]);
    }
    return outcome.returned.result;
}

/* false: no timer is due by `limit`. */
static bool fire_timer(struct director *d, wg_time limit) {
    struct timer timer;
    if (d->has_failed || !take_timer(d, limit, false, &timer)) {
        return false;
    }
    struct wg_plugin_call request = {
        .kind = WG_PLUGIN_TIMER, .partition = timer.partition, .timer = timer.number};
    if (timer.partition == 0) {
        sim_services_due(d->services, timer.number, timer.which);
    } else if (call(d, request) != WG_PLUGIN_OK) {
        d->has_failed = true;
    }
    return true;
}

static void let_pass(struct director *d, wg_time duration) {
    wg_time until = d->now + duration;
    while (fire_timer(d, until)) {
    }
    d->now = until > d->now ? until : d->now;
}

static bool deliver(struct director *d, wg_partition_id p, const struct wg_record *record) {
    struct instance *instance = &d->instances[p];
    struct wg_plugin_call request = {.kind = WG_PLUGIN_EXPORT, .partition = p, .record = record};
    for (int attempt = 0; attempt < ATTEMPTS && !d->has_failed; attempt++) {
        instance->result = call(d, request);
        wg_time limit = d->now + PATIENCE;
        while (instance->result == WG_PLUGIN_PENDING && fire_timer(d, limit)) {
        }
        if (instance->result != WG_PLUGIN_FAILED) {
            return instance->result != WG_PLUGIN_PENDING;
        }
        sim_proxies_grant_time(d->port);
        let_pass(d, BACK_OFF);
    }
    return false;
}

/* A client library may complete its writes in the background, which takes real time. */
static void await_acknowledgement(struct director *d, wg_partition_id p, wg_position last) {
    wg_time start = d->now;
    for (wg_time until = start + ROUND; d->instances[p].acknowledged < last; until += ROUND) {
        while (d->instances[p].acknowledged < last && fire_timer(d, until)) {
        }
        if (d->instances[p].acknowledged >= last || d->has_failed ||
            (!sim_proxies_grant_time(d->port) && until - start > PATIENCE)) {
            return;
        }
    }
}

/* Shifted positions have the same number of digits in both variants. */
static wg_position shift_of(const struct director *d, wg_partition_id p) {
    enum sim_reference_variant variant = d->options->variant;
    return variant == SIM_REFERENCE_SHIFTED    ? 11 * POSITION_STEP
           : variant == SIM_REFERENCE_DISJOINT ? (10 + p) * POSITION_STEP
                                               : 0;
}

static enum sim_feed_end feed_partition(struct director *d, wg_partition_id p) {
    const struct sim_feed *feed = d->options->feed;
    size_t pause_every = feed->count / MOST_FLUSHES + 7;
    wg_position last = WG_POSITION_NONE;
    for (size_t i = 0; i < feed->count; i++) {
        if (feed->records[i]->partition != p) {
            continue;
        }
        struct wg_record record = feed->records[i]->record;
        record.source_position += record.source_position > 0 ? shift_of(d, p) : 0;
        record.position += shift_of(d, p);
        if (!deliver(d, p, &record)) {
            return SIM_FEED_REJECTED;
        }
        last = d->instances[p].result == WG_PLUGIN_FILTERED ? last : record.position;
        let_pass(d, has_pauses(d) && i % pause_every == 2 ? 5 * WG_SECOND : 0);
    }
    await_acknowledgement(d, p, last);
    let_pass(d, is_varied(d) ? 2 * LINGER : LINGER);
    return d->has_failed                         ? SIM_FEED_REJECTED
           : d->instances[p].acknowledged < last ? SIM_FEED_UNACKNOWLEDGED
                                                 : SIM_FEED_ACKNOWLEDGED;
}

static bool open_partition(struct director *d, wg_partition_id p) {
    struct wg_plugin_call request = {.kind = WG_PLUGIN_CONFIGURE, .partition = p};
    d->instances[p].acknowledged = WG_POSITION_NONE;
    if (call(d, request) != WG_PLUGIN_OK) {
        return false;
    }
    request.kind = WG_PLUGIN_OPEN;
    for (int attempt = 0; attempt < ATTEMPTS && !d->has_failed; attempt++) {
        if (call(d, request) == WG_PLUGIN_OK) {
            return true;
        }
        if (!sim_plugin_port_opens_again(d->port, 0, 0)) {
            break;
        }
        let_pass(d, BACK_OFF);
    }
    return false;
}

static enum sim_feed_end feed_all(struct director *d) {
    uint32_t count = d->options->scenario->cluster.partitions;
    char message[256];
    alarm(CALL_LIMIT_S);
    bool is_open = sim_plugin_port_start_broker(d->port, 0, 1, wall_ms(d), message,
                                                sizeof message) == WG_LOADER_OK;
    for (wg_partition_id p = 1; p <= count && is_open; p++) {
        is_open = open_partition(d, p);
    }
    enum sim_feed_end end = is_open ? SIM_FEED_ACKNOWLEDGED : SIM_FEED_NOT_STARTED;
    for (uint32_t i = 0; i < count && end == SIM_FEED_ACKNOWLEDGED; i++) {
        end = feed_partition(d, is_varied(d) ? count - i : i + 1);
    }
    return end;
}

/* --- what the port and the way to a real HTTP sink need --------------------------------------- */

static void drop_fact(void *ctx, const struct sim_fact *fact) {
    (void)ctx;
    (void)fact;
}

/* Keeps the last of the most severe lines. */
static void note_log(void *ctx, wg_node_id node, wg_partition_id partition, uint32_t exporter,
                     int32_t level, const char *text, size_t len) {
    struct sim_log_line *error = ((struct director *)ctx)->error;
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
    ((struct director *)ctx)->has_failed = true;
}

static void wake(void *ctx, wg_node_id node, wg_node_id process,
                 const struct wg_plugin_call *waiting, const uint32_t *timer) {
    struct director *d = ctx;
    (void)node;
    (void)process;
    if (timer == NULL) {
        d->is_woken = true;
    } else {
        add_timer(d, (struct timer){d->now, waiting->partition, *timer, 0});
    }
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
static void drop_not_checked(void *ctx, uint32_t exporter, const char *reason) {
    (void)ctx;
    (void)exporter;
    (void)reason;
}

static void set_service_timer(void *ctx, wg_time at, uint32_t what, uint64_t which) {
    add_timer(ctx, (struct timer){at, 0, what, which});
}

static bool is_never_cut(void *ctx, wg_node_id node, bool outwards) {
    (void)ctx;
    (void)node;
    (void)outwards;
    return false;
}

static void ask_real(void *ctx, uint32_t exporter, const struct sim_http_request *request,
                     struct sim_http_response *ret_response) {
    struct director *d = ctx;
    (void)exporter;
    d->has_failed |=
        !real_sink_ask(d->real_sink, &d->options->scenario->exporters[d->options->exporter],
                       request, ret_response);
}

/* Runs in the child, which ends afterwards and so frees only what is outside of it. */
static enum sim_feed_end direct(const struct sim_feed_options *options,
                                struct sim_log_line *error) {
    struct sim_scenario alone = *options->scenario;
    alone.exporters += options->exporter;
    alone.exporter_count = 1;
    alone.service_count = 0;
    struct director d = {.options = options, .error = error, .now = WG_SECOND};
    d.instances = sim_must_zeros((alone.cluster.partitions + 1) * sizeof *d.instances);
    struct sim_plugin_port_options port;
    sim_plugin_port_options_init(&port);
    port.choices = sim_choices_new(is_varied(&d) ? 2 : 1);
    if (options->hosted->sink == SIM_SINK_REAL) {
        d.real_sink = real_sink_new(alone.secrets);
        d.services = sim_services_new(&(struct sim_services_ports){.scenario = &alone,
                                                                   .choices = port.choices,
                                                                   .now = &d.now,
                                                                   .ctx = &d,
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
    port.proxy_hooks = &(struct sim_proxy_hooks){expect_delay, note_no_timeout, drop_not_checked};
    port.ctx = &d;
    port.services = d.services;
    port.partition_count = alone.cluster.partitions;
    port.folder = options->folder;
    port.run_id = options->run_id;
    port.printed = open("/dev/null", O_WRONLY | O_CLOEXEC);
    port.secrets = alone.secrets;
    sim_run_id_export(options->run_id);
    d.port = sim_plugin_port_new(&port);
    enum sim_feed_end end = feed_all(&d);
    sim_plugin_port_finish(d.port);
    sim_plugin_port_cut_off(d.port, WG_NODE_NONE);
    sim_plugin_port_free(d.port);
    free(d.instances);
    return end;
}

enum sim_feed_end sim_reference_feed(const struct sim_feed_options *options,
                                     char ret_error[static SIM_FEED_ERROR_BYTES]) {
    void *shared = mmap(NULL, sizeof(struct sim_log_line), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    struct sim_log_line *error = sim_must(shared == MAP_FAILED ? NULL : shared);
    error->level = LOG_WARNING;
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
    snprintf(ret_error, SIM_FEED_ERROR_BYTES, "%.*s", SIM_FEED_ERROR_BYTES - 1, error->text);
    munmap(error, sizeof *error);
    int end = WIFEXITED(status) ? WEXITSTATUS(status) - FIRST_EXIT_CODE : -1;
    return end < 0 || end > SIM_FEED_UNACKNOWLEDGED ? SIM_FEED_CRASHED : (enum sim_feed_end)end;
}
