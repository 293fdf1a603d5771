/* Connects the tracer to the run.
 *
 * An operation is an event only if the simulator is waiting for a call to the process that makes
 * it. Any other one, such as that of a background thread on another broker, goes ahead at once: its
 * thread may hold a lock that the awaited call needs. The crash model sees all of them. */
#include "sim/base/memory.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/isolation/program_pool.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/exporter_host/sink_access/database_guard.h"
#include "sim/exporter_host/sink_access/reach_guard.h"
#include "sim/exporter_host/sink_access/sink_use.h"
#include "sim/exporter_host/sink_access/traced_files_internal.h"
#include "sim/os/files.h"
#include "sim/os/real_time.h"
#include "sim/os/scratch.h"
#include "sim/os/work.h"
#include "sim/sinks/file_faults/call_watch.h"
#include "waggle/base/hash.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define STREAM ((uint64_t)0x66696c65 << 16)
#define HELD_MS_MAX 2000 /* real time for which another broker's call waits for a held thread */
enum { SITE_CRASH = 1 };

struct sim_file_owner {
    struct sim_file_owner *next;
    pid_t pid;
    const void *programs;
    uint32_t exporter;
};

/* A thread that waits while faults begin. Other brokers may be called meanwhile. */
struct sim_held_stop {
    struct sim_held_stop *next;
    const struct sim_file_stop *stop;
    int64_t since_ms; /* when another call was first seen waiting; 0 = never */
};

/* --- operations ------------------------------------------------------------------------------- */

/* A process without an owner is left from an earlier run, and may belong to any exporter. */
static bool may_run_in(const struct sim_file_owner *owner,
                       const struct sim_plugin_port_options *run, uint32_t exporter) {
    const struct sim_plugin_exporter *each = &run->exporters[exporter];
    uint32_t process = each->program_json != NULL ? exporter : SIM_SHARED_OBJECTS;
    return each->isolated && (owner == NULL || owner->exporter == process);
}

static struct sim_guarded_process guarded(const struct sim_file_owner *owner) {
    return owner != NULL ? (struct sim_guarded_process){owner->programs, owner->exporter}
                         : (struct sim_guarded_process){};
}

static bool protects(void *port, const void *owner, const struct sim_file_access *access) {
    const struct sim_plugin_port_options *run = &((struct sim_plugin_port *)port)->options;
    if (!sim_path_is_within(access->path, run->files->tracer.folder) &&
        sim_reach_guard_denies(run->reach, guarded(owner), access)) {
        return true;
    }
    for (uint32_t i = 0; i < run->exporter_count; i++) {
        if (may_run_in(owner, run, i)) {
            sim_sink_note_access(&run->exporters[i], run->files->tracer.folder, access);
        }
    }
    return false;
}

static int forbids(void *port, const void *owner, struct sim_connection *connection) {
    const struct sim_plugin_port_options *run = &((struct sim_plugin_port *)port)->options;
    for (uint32_t i = 0; i < run->exporter_count; i++) {
        if (may_run_in(owner, run, i)) {
            sim_sink_note_connection(run->exporters[i].id, &connection->address);
        }
    }
    return sim_reach_guard_connect(run->reach, guarded(owner), connection);
}

static bool is_callers(const struct sim_file_owner *owner, const struct wg_exporter_ctx *caller) {
    if (owner == NULL || caller == NULL || caller->process == NULL ||
        sim_plugin_process_programs(caller->process) != owner->programs) {
        return false;
    }
    bool is_program = caller->port->options.exporters[caller->exporter].program_json != NULL;
    return is_program == (owner->exporter != SIM_SHARED_OBJECTS) &&
           (!is_program || sim_programs_awaited(owner->programs) == owner->pid);
}

static int injected_error(struct wg_exporter_ctx *caller,
                          const struct sim_file_operation *operation) {
    if (operation->kind == SIM_FILE_LOCK) {
        uint32_t other = operation->excludes_readers ? SIM_LOCKED_BY_WRITER : SIM_LOCKED_BY_READER;
        uint32_t fault = SIM_FAULT_FILE_LOCKED | SIM_HIT_EXCEPT(other);
        return sim_sink_fault_hits(caller, fault) != NULL ? EAGAIN : 0;
    }
    if (!operation->can_fail) {
        return 0;
    }
    uint32_t except = operation->needs_space ? 0 : SIM_HIT_EXCEPT(SIM_FILE_ENOSPC);
    const uint64_t *params = sim_sink_fault_hits(caller, SIM_FAULT_FILE_ERROR | except);
    if (params != NULL) {
        return params[0] == SIM_FILE_ENOSPC ? ENOSPC : EIO;
    }
    bool is_sync = operation->kind == SIM_FILE_SYNC;
    return is_sync && sim_sink_fault_hits(caller, SIM_FAULT_FILE_SYNC_ERROR) != NULL ? EIO : 0;
}

/* false: the broker was killed at this operation. */
static bool announce(struct sim_traced_files *files, struct wg_exporter_ctx *caller,
                     const struct sim_file_stop *stop) {
    enum sim_file_kind kind = stop->operation.kind;
    uint32_t event = kind == SIM_FILE_WRITE  ? SIM_TRIGGER_FILE_WRITE
                     : kind == SIM_FILE_SYNC ? SIM_TRIGGER_FILE_SYNC
                     : kind == SIM_FILE_LOCK ? SIM_TRIGGER_FILE_LOCK
                                             : SIM_TRIGGER_FILE_OPERATION;
    char description[SIM_OPERATION_TEXT];
    struct sim_held_stop held = {.next = files->held, .stop = stop}, **link = &files->held;
    sim_file_describe(&stop->operation, files->tracer.folder, description, sizeof description);
    if (kind != SIM_FILE_LOCK && caller->call != NULL && caller->partition != INT32_MIN) {
        sim_observe_file(sim_plugin_observer(caller->port, caller->exporter), &stop->operation,
                         files->tracer.folder, description);
    }
    files->held = &held;
    bool is_alive = sim_sink_operation(caller, event, description);
    while (*link != &held) {
        link = &(*link)->next;
    }
    *link = held.next;
    files->report.is_disturbed |= !is_alive;
    return is_alive;
}

static void release(struct sim_traced_files *files, struct wg_exporter_ctx *caller,
                    const struct sim_file_stop *stop) {
    if (sim_tracer_is_waiting(&files->tracer, stop)) {
        int error = injected_error(caller, &stop->operation);
        bool is_short = error == 0 && stop->operation.can_be_short &&
                        sim_sink_fault_hits(caller, SIM_FAULT_FILE_SHORT_WRITE) != NULL;
        files->report.is_disturbed |= (error != 0 && error != EAGAIN) || is_short;
        caller->port->jumps.file_errors += error != 0;
        sim_tracer_release(&files->tracer, stop, error, is_short);
    }
}

/* The call that is awaited now may be blocked by a lock of a held thread. */
static void release_overdue(struct sim_traced_files *files) {
    for (struct sim_held_stop *held = files->held; held != NULL; held = held->next) {
        held->since_ms = held->since_ms == 0 ? sim_real_time_ms() : held->since_ms;
        if (sim_real_time_ms() - held->since_ms >= HELD_MS_MAX) {
            sim_tracer_release(&files->tracer, held->stop, 0, false);
        }
    }
}

static void serve(void *self, struct wg_exporter_ctx *caller) {
    struct sim_traced_files *files = self;
    struct sim_file_stop stop;
    release_overdue(files);
    if (!sim_tracer_next(&files->tracer, &stop)) {
        return;
    }
    if (!files->has_files || !is_callers(stop.owner, caller)) {
        sim_tracer_release(&files->tracer, &stop, 0, false);
    } else if (announce(files, caller, &stop)) {
        release(files, caller, &stop);
    }
}

static int timeout_ms(void *self) {
    const struct sim_traced_files *files = self;
    for (const struct sim_held_stop *held = files->held; held != NULL; held = held->next) {
        if (sim_tracer_is_waiting(&files->tracer, held->stop) &&
            (held->since_ms == 0 || sim_real_time_ms() - held->since_ms >= HELD_MS_MAX)) {
            return 0;
        }
    }
    return files->tracer.has_more ? 0 : -1;
}

void sim_traced_files_wait(struct sim_traced_files *files, int limit_ms) {
    struct sim_watchers alone = {0};
    struct sim_watcher copy;
    if (files != NULL && files->is_live) {
        copy = files->watcher;
        sim_watchers_add(&alone, &copy);
    }
    sim_watchers_wait(&alone, NULL, -1, 0, limit_ms);
}

/* --- processes -------------------------------------------------------------------------------- */

/* An imitated kill needs the tracer too, even if the exporter has no files. */
static bool needs_tracing(const struct sim_plugin_port_options *port, uint32_t exporter) {
    const struct sim_plugin_exporter *own = &port->exporters[exporter];
    return own->has_files || (sim_program_pool_serves(port) && sim_program_pool_can_reset(own));
}

struct sim_traced_files *sim_traced_files_new(struct sim_plugin_port *port) {
    const struct sim_plugin_port_options *options = &port->options;
    bool has_files = false, is_needed = false, is_switched_off = false;
    uint32_t power_loss = SIM_POWER_LOSS_ANY;
    for (uint32_t i = 0; i < options->exporter_count; i++) {
        const struct sim_plugin_exporter *exporter = &options->exporters[i];
        has_files |= exporter->has_files;
        is_needed |= needs_tracing(options, i);
        is_switched_off |= exporter->is_untraced;
        power_loss = power_loss == SIM_POWER_LOSS_ANY ? exporter->power_loss : power_loss;
    }
    if (!is_needed || options->folder == NULL) {
        return NULL;
    }
    struct sim_traced_files *files = sim_must_zeros(sizeof *files);
    files->port = port;
    files->has_files = has_files;
    files->power_loss = power_loss;
    files->exported = sim_must_zeros((options->partition_count + 1u) * sizeof *files->exported);
    files->partitions = sim_must_zeros((size_t)options->exporter_count * options->partition_count *
                                       sizeof *files->partitions);
    files->is_live = !is_switched_off && !sim_plugin_tape_replays(options->tape);
    files->report.is_switched_off = is_switched_off;
    files->report.keeps_all = power_loss == SIM_POWER_LOSS_KEEP;
    if (files->is_live) {
        sim_tracer_init(&files->tracer, options->folder);
        files->tracer.forbids = forbids;
        files->tracer.protects = protects;
        files->tracer.ctx = port;
        files->watcher = (struct sim_watcher){
            .fd = files->tracer.fd, .timeout_ms = timeout_ms, .serve = serve, .self = files};
        sim_watchers_add(&port->watchers, &files->watcher);
    }
    return files;
}

void sim_traced_files_free(struct sim_traced_files *files) {
    if (files == NULL) {
        return;
    }
    if (files->is_live) {
        sim_watchers_remove(&files->port->watchers, &files->watcher);
        sim_tracer_done(&files->tracer);
    }
    if (files->sample != NULL) {
        cli_remove_folder(files->sample);
    }
    free(files->sample);
    free(files->partitions);
    free(files->exported);
    free(files);
}

bool sim_traced_files_traces(const struct sim_traced_files *files, uint32_t exporter) {
    if (files == NULL) {
        return false;
    }
    const struct sim_plugin_port_options *options = &files->port->options;
    bool is_needed = false;
    for (uint32_t i = 0; i < options->exporter_count; i++) {
        const struct sim_plugin_exporter *each = &options->exporters[i];
        bool is_in_process = exporter == SIM_SHARED_OBJECTS ? each->program_json == NULL
                                                            : i == exporter;
        is_needed |= is_in_process && needs_tracing(options, i);
    }
    return files->is_live && is_needed;
}

bool sim_traced_files_is_refused(const struct sim_traced_files *files) {
    return files->tracer.is_refused;
}

pid_t sim_traced_files_start(struct sim_traced_files *files,
                             const struct sim_child_options *options, const void *programs,
                             uint32_t exporter) {
    if (files != NULL && files->report.is_switched_off &&
        sim_database_forbids_untraced(files->port)) {
        errno = EPERM;
        return -1;
    }
    sim_work_add(SIM_WORK_PROCESS_STARTS, 1);
    if (files == NULL || !sim_traced_files_traces(files, exporter)) {
        return sim_child_start(options);
    }
    struct sim_file_owner *owner = sim_must_alloc(sizeof *owner);
    pid_t pid = sim_tracer_start(&files->tracer, *options, owner);
    if (pid > 0 && files->tracer.is_refused && sim_database_forbids_untraced(files->port)) {
        sim_child_end(pid);
        pid = -1;
        errno = EPERM;
    }
    if (pid < 0) {
        int error = errno;
        free(owner);
        errno = error;
        return pid;
    }
    *owner = (struct sim_file_owner){files->owners, pid, programs, exporter};
    files->owners = owner;
    return pid;
}

static void forget_owner(struct sim_traced_files *files, pid_t pid) {
    for (struct sim_file_owner **link = &files->owners; *link != NULL; link = &(*link)->next) {
        struct sim_file_owner *owner = *link;
        if (owner->pid == pid) {
            *link = owner->next;
            free(owner);
            return;
        }
    }
}

int sim_traced_files_end(struct sim_traced_files *files, pid_t pid) {
    bool is_live = files != NULL && files->is_live;
    int status = sim_tracer_end(is_live ? &files->tracer : NULL, pid);
    sim_call_watch_forget(pid);
    if (is_live) {
        forget_owner(files, pid);
    }
    return status;
}

bool sim_traced_files_detach(struct sim_traced_files *files, pid_t pid) {
    enum { LIMIT_MS = 5000 };
    int64_t end_ms = sim_real_time_ms() + LIMIT_MS;
    while (files != NULL && files->is_live && !sim_tracer_detach(pid)) {
        if (sim_real_time_ms() > end_ms || sim_child_is_dead(pid)) {
            return false;
        }
        sim_traced_files_wait(files, 1);
    }
    return true;
}

void sim_traced_files_leave(struct sim_traced_files *files, pid_t pid) {
    if (files != NULL && files->is_live) {
        sim_tracer_set_owner(&files->tracer, pid, NULL);
        forget_owner(files, pid);
    }
}

void sim_traced_files_adopt(struct sim_traced_files *files, pid_t pid, const void *programs,
                            uint32_t exporter) {
    if (sim_traced_files_traces(files, exporter)) {
        struct sim_file_owner *owner = sim_must_alloc(sizeof *owner);
        *owner = (struct sim_file_owner){files->owners, pid, programs, exporter};
        files->owners = owner;
        sim_tracer_set_owner(&files->tracer, pid, owner);
    }
}

/* --- power loss ------------------------------------------------------------------------------- */

static text_view complete_report(void *self) {
    struct sim_traced_files *files = self;
    struct sim_files_report *report = &files->report;
    report->power_failures = files->power_failures;
    report->operations = files->tracer.stops;
    report->is_refused = files->tracer.is_refused;
    report->has_mapping = files->tracer.has_mapping;
    report->has_async_io = files->tracer.has_async_io;
    report->swaps_outside = files->tracer.swaps_outside;
    return SIM_BYTES_OF(*report);
}

const struct sim_files_report *sim_plugin_port_files(struct sim_plugin_port *port) {
    struct sim_traced_files *files = port->options.files;
    if (files == NULL || !files->has_files) {
        return NULL;
    }
    sim_entry_to_value(sim_observe(port->options.tape, SIM_TAPE_FILES, complete_report, files),
                       &files->report, sizeof files->report);
    return &files->report;
}

/* The number of operations is mixed in, so that one seed gives different outcomes for power losses
 * at different operations. */
static struct sim_crash draw_crash(struct sim_traced_files *files) {
    if (!files->has_stream) {
        sim_stream_init(&files->stream, files->port->options.choices, SIM_CONCERN_SINK, STREAM);
        files->has_stream = true;
    }
    uint32_t drawn = sim_choose(&files->stream, SITE_CRASH, UINT32_MAX);
    uint64_t seed = wg_hash_mix(wg_hash_mix(drawn, files->tracer.stops), drawn);
    bool tears = files->power_loss == SIM_POWER_LOSS_ANY ? drawn != 0 && (seed >> 32) % 2 == 1
                                                         : files->power_loss == SIM_POWER_LOSS_TEAR;
    return (struct sim_crash){.tears = tears, .seed = seed};
}

/* They may remember what they have read from the files. Those of followers are never opened. */
static bool has_open_instances(const struct sim_traced_files *files) {
    const struct sim_plugin_port *port = files->port;
    const struct sim_plugin_exporter *exporters = port->options.exporters;
    for (uint32_t b = 0; b < port->broker_count; b++) {
        const struct sim_plugin_broker *broker = &port->brokers[b];
        for (uint32_t i = 0; i < broker->instance_capacity; i++) {
            const struct wg_exporter_ctx *ctx = broker->instances[i];
            if (ctx != NULL && ctx->was_opened && exporters[ctx->exporter].has_files) {
                return true;
            }
        }
    }
    return false;
}

static void observe_loss(void *ctx, const char *path, bool is_name) {
    struct sim_plugin_port *port = ctx;
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        if (port->options.exporters[i].has_files) {
            sim_observe_unsynced(sim_plugin_observer(port, i), path, is_name);
        }
    }
}

/* A cluster loses power broker by broker, at one moment. The folder is rolled back once, as soon as
 * only such processes are left that have had nothing to do with it, like those of followers. */
static void roll_back(struct sim_traced_files *files, struct sim_crash crash, wg_time now) {
    struct sim_tracer *tracer = &files->tracer;
    files->postponed = now == files->failed_at ? files->postponed : 0;
    files->is_rolled_back &= now == files->failed_at;
    files->failed_at = now;
    bool is_modelled = !tracer->is_refused && !tracer->has_async_io && !tracer->swaps_outside;
    if (!is_modelled || tracer->stops == 0 || files->is_rolled_back) {
        return;
    }
    if (has_open_instances(files) || sim_tracer_is_in_use(tracer)) {
        files->postponed++;
        files->report.under_living++;
        return;
    }
    files->report.under_living -= files->postponed;
    files->postponed = 0;
    files->is_rolled_back = true;
    files->report.power_losses++;
    files->report.is_disturbed = true;
    crash.on_loss = observe_loss;
    crash.ctx = files->port;
    sim_crash_model_power_loss(&tracer->model, tracer->folder, crash);
}

void sim_plugin_port_power_loss(struct sim_plugin_port *port, wg_node_id node, wg_time now) {
    struct sim_traced_files *files = port->options.files;
    if (files == NULL || !files->has_files || files->report.keeps_all) {
        return;
    }
    uint32_t before = files->report.power_losses;
    struct sim_crash crash = draw_crash(files);
    files->power_failures++;
    if (files->is_live) {
        roll_back(files, crash, now);
    }
    if (sim_plugin_port_files(port)->power_losses > before) {
        sim_plugin_look_at_storage(port, node);
    }
}
