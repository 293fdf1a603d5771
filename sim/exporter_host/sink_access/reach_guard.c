/* See reach_guard.h. */
#include "sim/exporter_host/sink_access/reach_guard.h"

#include "exporters/clock-hook/linked.h"
#include "exporters/guard-hook/guard_hook.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/sink_access/own_children.h"
#include "sim/exporter_host/sink_access/proxy_internal.h"
#include "sim/exporter_host/sink_access/reach.h"
#include "sim/exporter_host/sink_access/sink_use.h"
#include "sim/exporter_host/sink_access/stopped_server.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/os/own_connections.h"
#include "sim/os/proxy_variables.h"
#include "sim/os/shared_values.h"
#include "sim/os/user_setup.h"
#include "sim/sinks/tcp_proxy/destination.h"

#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

constexpr uint32_t THIS_PROCESS = UINT32_MAX - 1;

struct child {
    pid_t pid;
    struct sim_guarded_process process;
};

struct sim_reach_guard {
    struct sim_plugin_port *port;
    struct sim_watcher watcher; /* added if `self` is set */
    struct child *children;
    size_t child_count, child_capacity;
    struct sim_reach_guard *outer; /* of the run for which this one is a reference */
    bool were_connections_own, has_served;
    char **users_proxies;      /* while they are hidden from shared objects in this process */
    struct sim_reach *reaches; /* by exporter; all zero for a built-in one */
    struct sim_reach **group;  /* room for one of each */
    char *objection;           /* that has not been reported yet */
};

/* Threads of shared objects make their calls at any time. The lock covers `current`, and the last
 * three fields of a guard. */
static pthread_mutex_t guard_lock = PTHREAD_MUTEX_INITIALIZER;
static struct sim_reach_guard *_Atomic current; /* the innermost with shared objects in here */

static void lock_guards() { pthread_mutex_lock(&guard_lock); }
static void unlock_guards() { pthread_mutex_unlock(&guard_lock); }

static bool is_users(const struct sim_plugin_exporter *exporter) {
    return exporter->path != nullptr && exporter->entry != nullptr;
}

static bool is_idle(struct sim_guarded_process process) {
    return process.programs == nullptr && process.exporter != THIS_PROCESS;
}

/* An idle process may belong to any exporter. */
static bool runs_in(const struct sim_reach_guard *guard, uint32_t index,
                    struct sim_guarded_process process) {
    const struct sim_plugin_exporter *exporter = &guard->port->options.exporters[index];
    uint32_t own = !exporter->isolated                 ? THIS_PROCESS
                   : exporter->program_json != nullptr ? index
                                                       : SIM_SHARED_OBJECTS;
    return is_users(exporter) && (is_idle(process) ? exporter->isolated : own == process.exporter);
}

static struct sim_reach_group group_of(struct sim_reach_guard *guard,
                                       struct sim_guarded_process process) {
    struct sim_reach_group group = {guard->group, 0};
    for (uint32_t i = 0; i < guard->port->options.exporter_count; i++) {
        if (runs_in(guard, i, process)) {
            group.members[group.count++] = &guard->reaches[i];
        }
    }
    return group;
}

static void warn_once_per_command() {
    const uint64_t key = 0x756e77617463686e;
    char *was_said = sim_shared_get(key);
    if (was_said == nullptr) {
        sim_shared_put(key, "");
        fputs("waggle: warning: this system does not allow seccomp notifications, so exporters "
              "can reach servers and change files that their entries do not name\n",
              stderr);
    }
    free(was_said);
}

/* --- decisions, with the lock ----------------------------------------------------------------- */

static bool is_sink_port(const struct sim_plugin_port *port,
                         const struct sockaddr_storage *address) {
    uint16_t number = sim_destination_port(address);
    for (uint32_t b = 0; b < port->broker_count && sim_destination_is_localhost(address); b++) {
        const struct sim_plugin_door *doors = port->brokers[b].doors;
        for (uint32_t i = 0; doors != nullptr && i < port->options.exporter_count; i++) {
            if (doors[i].http_port == number || doors[i].proxy_port == number) {
                return true;
            }
        }
    }
    return false;
}

/* 0 if the broker of those programs is gone. */
static uint16_t proxy_port_of(const struct sim_plugin_port *port, const void *programs,
                              uint32_t exporter) {
    for (wg_node_id i = 0; i < port->broker_count; i++) {
        const struct sim_plugin_broker *broker = &port->brokers[i];
        if (broker->process != nullptr && broker->doors != nullptr &&
            sim_plugin_process_programs(broker->process) == programs) {
            return broker->doors[exporter].proxy_port;
        }
    }
    return 0;
}

static void look_at_proxies(struct sim_reach_guard *guard, const void *programs) {
    const struct sim_plugin_port *port = guard->port;
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        struct sim_tcp_proxy *proxy = port->proxies != nullptr ? port->proxies[i].tcp : nullptr;
        bool is_used = proxy != nullptr && sim_tcp_proxy_accepted(proxy) > 0;
        guard->reaches[i].proxy_port = is_used ? proxy_port_of(port, programs, i) : 0;
        guard->reaches[i].advertised = is_used ? sim_tcp_proxy_advertised(proxy) : nullptr;
    }
}

static int decide_connection(struct sim_reach_guard *guard, struct sim_guarded_process process,
                             struct sim_connection *connection) {
    struct sim_reach_group group = group_of(guard, process);
    char *objection;
    if (group.count == 0) {
        return ECONNREFUSED;
    }
    if (process.exporter != THIS_PROCESS) { /* only the simulator's thread may look at the port */
        if (is_sink_port(guard->port, &connection->address)) {
            return 0;
        }
        look_at_proxies(guard, process.programs);
    }
    int error = sim_reach_connect(group, connection, &objection);
    if (objection != nullptr && guard->objection == nullptr && !is_idle(process)) {
        __atomic_store_n(&guard->objection, objection, __ATOMIC_RELAXED);
    } else {
        free(objection);
    }
    return error == EACCES && is_idle(process) ? ECONNREFUSED : error;
}

/* Both may be NULL. */
static bool is_in_folder(const char *folder, const char *path) {
    char *resolved = folder != nullptr ? sim_output_path(folder) : nullptr;
    bool is_inside = resolved != nullptr && sim_path_is_within(path, resolved);
    free(resolved);
    return is_inside;
}

static bool decide_access(struct sim_reach_guard *guard, struct sim_guarded_process process,
                          const struct sim_file_access *access) {
    const struct sim_plugin_port_options *run = &guard->port->options;
    struct sim_reach_group group = group_of(guard, process);
    return group.count > 0 && !is_in_folder(run->folder, access->path) &&
           !is_in_folder(run->output_dir, access->path) && sim_reach_denies(group, access);
}

static void report(struct sim_reach_guard *guard) {
    if (__atomic_load_n(&guard->objection, __ATOMIC_RELAXED) == nullptr) {
        return;
    }
    lock_guards();
    char *objection = guard->objection;
    guard->objection = nullptr;
    unlock_guards();
    guard->port->options.fail(guard->port->options.ctx, objection);
    free(objection);
}

void sim_reach_guard_note_acknowledgement(struct sim_reach_guard *guard, uint32_t exporter) {
    if (guard != nullptr && guard->reaches[exporter].was_denied) {
        guard->reaches[exporter].was_denied = false;
        sim_sink_note_tolerance(guard->reaches[exporter].exporter->id);
    }
}

/* --- shared objects in this process, and their children --------------------------------------- */

static const struct sim_guarded_process this_process = {.exporter = THIS_PROCESS};

static int forbids_here(void *, pid_t, struct sim_connection *connection) {
    lock_guards();
    struct sim_reach_guard *guard = current;
    int error = guard != nullptr ? decide_connection(guard, this_process, connection) : 0;
    if (error != 0 && guard->objection != nullptr && guard->port->options.will_fail != nullptr) {
        guard->port->options.will_fail(guard->port->options.ctx, guard->objection);
    }
    unlock_guards();
    return error;
}

static bool protects_here(void *, pid_t, const struct sim_file_access *access) {
    lock_guards();
    bool is_denied = current != nullptr && decide_access(current, this_process, access);
    unlock_guards();
    return is_denied;
}

static const struct sim_call_checks checks_here = {forbids_here, protects_here, nullptr};

static int check_call(long number, const uint64_t arguments[static 4]) {
    if (sim_connections_are_own() || current == nullptr) {
        return 0;
    }
    struct sim_syscall call = {.number = number};
    memcpy(call.args, arguments, 4 * sizeof *arguments);
    bool was_followed = wg_clock_follow(false);
    sim_set_connections_own(true);
    int error = sim_call_check(&checks_here, 0, gettid(), &call);
    sim_set_connections_own(false);
    wg_clock_follow(was_followed);
    return error;
}

static void note_created(const char *path) {
    struct sim_file_access access = {.kind = SIM_ACCESS_CREATE};
    if (sim_connections_are_own() || current == nullptr) {
        return;
    }
    bool was_followed = wg_clock_follow(false);
    sim_set_connections_own(true);
    if (realpath(path, access.path) != nullptr) {
        protects_here(nullptr, 0, &access);
    }
    sim_set_connections_own(false);
    wg_clock_follow(was_followed);
}

static int check_connect(int fd, const void *address, size_t len) {
    return check_call(SYS_connect, (uint64_t[4]){(uint64_t)fd, (uintptr_t)address, len});
}

static bool prepare_child() {
    if (sim_connections_are_own()) {
        return false;
    }
    bool was_followed = wg_clock_follow(false);
    lock_guards();
    bool is_ready = current != nullptr && sim_own_children_prepare(&checks_here);
    unlock_guards();
    wg_clock_follow(was_followed);
    return is_ready;
}

/* From here on, the kernel shows this thread's calls. */
static void confine_child() {
    sim_set_connections_own(true);
    if (!sim_own_children_confine()) {
        warn_once_per_command();
    }
}

void sim_reach_guard_enter(struct sim_reach_guard *guard, uint32_t exporter) {
    if (guard != nullptr &&
        (exporter == SIM_SHARED_OBJECTS || runs_in(guard, exporter, this_process))) {
        sim_set_connections_own(false);
    }
}

void sim_reach_guard_leave(struct sim_reach_guard *guard) {
    if (guard != nullptr) {
        sim_set_connections_own(true);
        report(guard);
    }
}

/* --- other processes -------------------------------------------------------------------------- */

int sim_reach_guard_connect(struct sim_reach_guard *guard, struct sim_guarded_process process,
                            struct sim_connection *connection) {
    if (guard == nullptr) {
        return 0;
    }
    bool were_own = sim_set_connections_own(true); /* the resolver may connect */
    lock_guards();
    int error = decide_connection(guard, process, connection);
    unlock_guards();
    sim_set_connections_own(were_own);
    if (error == 0) {
        sim_stopped_server_admit(guard->port, process.programs, &connection->address);
    }
    report(guard);
    return error;
}

bool sim_reach_guard_denies(struct sim_reach_guard *guard, struct sim_guarded_process process,
                            const struct sim_file_access *access) {
    if (guard == nullptr || access->kind == SIM_ACCESS_WRITE) {
        return false;
    }
    bool were_own = sim_set_connections_own(true);
    lock_guards();
    bool is_denied = decide_access(guard, process, access);
    unlock_guards();
    sim_set_connections_own(were_own);
    return is_denied;
}

static struct sim_guarded_process process_of(const struct sim_reach_guard *guard, pid_t pid) {
    for (size_t i = guard->child_count; i-- > 0;) {
        if (guard->children[i].pid == pid) {
            return guard->children[i].process;
        }
    }
    return (struct sim_guarded_process){};
}

static int forbids_child(void *self, pid_t pid, struct sim_connection *connection) {
    struct sim_reach_guard *guard = self;
    const struct sim_plugin_port_options *run = &guard->port->options;
    struct sim_guarded_process process = process_of(guard, pid);
    int error = sim_reach_guard_connect(guard, process, connection);
    for (uint32_t i = 0; error != 0 && !is_idle(process) && i < run->exporter_count; i++) {
        if (runs_in(guard, i, process)) {
            sim_sink_note_connection(run->exporters[i].id, &connection->address);
        }
    }
    return error;
}

static bool protects_from_child(void *self, pid_t pid, const struct sim_file_access *access) {
    return sim_reach_guard_denies(self, process_of(self, pid), access);
}

void sim_reach_guard_serve(struct sim_reach_guard *guard) {
    if (guard != nullptr && guard->watcher.self != nullptr) {
        guard->has_served = true;
        sim_call_watch_serve(&(struct sim_call_checks){forbids_child, protects_from_child, guard});
    }
}

bool sim_reach_guard_is_quiet(const struct sim_reach_guard *guard) {
    return guard != nullptr && guard->watcher.self != nullptr && !guard->has_served;
}

static void serve_children(void *self, struct wg_exporter_ctx *) {
    sim_reach_guard_serve(self);
}

void sim_reach_guard_adopt(struct sim_reach_guard *guard, pid_t pid,
                           struct sim_guarded_process process) {
    if (guard == nullptr) {
        return;
    }
    guard->children = sim_must_grow(guard->children, &guard->child_capacity,
                                    guard->child_count + 1, sizeof *guard->children);
    guard->children[guard->child_count++] = (struct child){pid, process};
    if (guard->watcher.self == nullptr) {
        guard->watcher = (struct sim_watcher){
            .fd = sim_call_watch_descriptor(), .serve = serve_children, .self = guard};
        sim_watchers_add(&guard->port->watchers, &guard->watcher);
    }
}

/* To be freed; NULL if none of the user's exporters runs in that process. */
static char *names_of(struct sim_reach_guard *guard, struct sim_guarded_process process) {
    struct text names = {};
    lock_guards();
    struct sim_reach_group group = group_of(guard, process);
    for (size_t i = 0; i < group.count; i++) {
        char *own = sim_reach_names(group.members[i]);
        text_add(&names, own);
        free(own);
        text_terminate(&names);
    }
    unlock_guards();
    return names.ptr;
}

pid_t sim_reach_guard_start(const struct sim_plugin_port_options *run,
                            struct sim_child_options options, struct sim_guarded_process process) {
    char *names = run->reach != nullptr ? names_of(run->reach, process) : nullptr;
    if (names == nullptr) {
        return sim_traced_files_start(run->files, &options, process.programs, process.exporter);
    }
    char **variables =
        sim_without_proxies(options.variables != nullptr ? options.variables : environ, names);
    options.variables = variables != nullptr ? variables : options.variables;
    int socket = sim_call_watch_prepare(&options);
    pid_t pid = sim_traced_files_start(run->files, &options, process.programs, process.exporter);
    int error = errno;
    if (sim_call_watch_started(&options, socket, pid)) {
        sim_reach_guard_adopt(run->reach, pid, process);
    } else if (pid > 0 && (!sim_traced_files_traces(run->files, process.exporter) ||
                           sim_traced_files_is_refused(run->files))) {
        warn_once_per_command();
    }
    sim_variables_free(variables);
    free(names);
    errno = error;
    return pid;
}

/* --- start and end ---------------------------------------------------------------------------- */

void sim_reach_guard_admit(struct sim_reach_guard *guard, uint32_t exporter) {
    if (guard != nullptr && guard->reaches[exporter].exporter != nullptr) {
        lock_guards();
        sim_reach_update(&guard->reaches[exporter]);
        unlock_guards();
    }
}

static void install_hooks() {
    static const struct wg_child_guard child_guard = {prepare_child, confine_child};
    if (wg_connect_check == nullptr) {
        pthread_atfork(lock_guards, unlock_guards, unlock_guards);
        wg_connect_check = check_connect;
        wg_file_check = check_call;
        wg_file_created = note_created;
        wg_child_guard = &child_guard;
    }
}

struct sim_reach_guard *sim_reach_guard_new(struct sim_plugin_port *port) {
    const struct sim_plugin_port_options *run = &port->options;
    bool is_needed = false;
    for (uint32_t i = 0; i < run->exporter_count; i++) {
        is_needed |= is_users(&run->exporters[i]);
    }
    if (!is_needed) {
        return nullptr;
    }
    struct sim_reach_guard *guard = sim_must_alloc(sizeof *guard);
    *guard = (struct sim_reach_guard){
        .port = port,
        .outer = current,
        .were_connections_own = sim_set_connections_own(true),
        .reaches = sim_must_zeros(run->exporter_count * sizeof *guard->reaches),
        .group = (struct sim_reach **)sim_must_zeros(run->exporter_count * sizeof *guard->group)};
    for (uint32_t i = 0; i < run->exporter_count; i++) {
        guard->reaches[i].exporter = is_users(&run->exporters[i]) ? &run->exporters[i] : nullptr;
        sim_reach_guard_admit(guard, i);
    }
    char *names = names_of(guard, this_process);
    if (names != nullptr) {
        install_hooks();
        guard->users_proxies = guard->outer == nullptr ? sim_proxies_hide(names) : nullptr;
        lock_guards();
        current = guard;
        unlock_guards();
    }
    free(names);
    return guard;
}

void sim_reach_guard_free(struct sim_reach_guard *guard) {
    if (guard == nullptr) {
        return;
    }
    lock_guards();
    for (struct sim_reach_guard *inner = current; inner != nullptr; inner = inner->outer) {
        inner->outer = inner->outer == guard ? guard->outer : inner->outer;
    }
    current = current == guard ? guard->outer : current;
    unlock_guards();
    sim_proxies_restore(guard->users_proxies);
    sim_set_connections_own(guard->were_connections_own);
    sim_watchers_remove(&guard->port->watchers, &guard->watcher);
    for (uint32_t i = 0; i < guard->port->options.exporter_count; i++) {
        sim_reach_done(&guard->reaches[i]);
    }
    free(guard->objection);
    free(guard->reaches);
    free((void *)guard->group);
    free(guard->children);
    free(guard);
}
