/* See network_guard.h. It protects against mistakes, and is no sandbox. */
#include "sim/exporter_host/sink_access/network_guard.h"

#include "exporters/clock-hook/linked.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/sink_access/proxy_internal.h"
#include "sim/exporter_host/sink_access/sink_use.h"
#include "sim/os/files.h"
#include "sim/os/own_connections.h"
#include "sim/os/secrets/environment.h"
#include "sim/os/shared_values.h"
#include "sim/sinks/file_faults/connect_watch.h"
#include "sim/sinks/tcp_proxy/bypass.h"
#include "sim/sinks/tcp_proxy/destination.h"

#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/xattr.h>
#include <unistd.h>

#define THIS_PROCESS (UINT32_MAX - 2)

struct child {
    pid_t pid;
    uint32_t process;
};

struct sim_network_guard {
    struct sim_plugin_port *port;
    struct sim_watcher watcher; /* added if `self` is set */
    struct child *children;
    size_t child_count, child_capacity;
    pthread_t simulator;
    struct sim_network_guard *outer; /* of the run for which this one is a reference */
    bool were_connections_own;
    struct text *names;  /* by exporter: text in which its addresses occur */
    struct text allowed; /* earlier decisions, each as a line with a process and an address */
    char *objection;     /* that has not been reported yet */
};

/* Threads of shared objects connect at any time. The lock covers `current`, and the last three
 * fields of a guard. */
static pthread_mutex_t guard_lock = PTHREAD_MUTEX_INITIALIZER;
static struct sim_network_guard *current;

static void lock_guards(void) { pthread_mutex_lock(&guard_lock); }
static void unlock_guards(void) { pthread_mutex_unlock(&guard_lock); }

static bool runs_in(const struct sim_plugin_exporter *exporter, uint32_t index, uint32_t process) {
    uint32_t own = !exporter->isolated              ? THIS_PROCESS
                   : exporter->program_json != NULL ? index
                                                    : SIM_SHARED_OBJECTS;
    return exporter->path != NULL &&
           (process == own || (process == SIM_IDLE_PROCESS && exporter->isolated));
}

/* The connections of shared objects in one process look alike, so one without a sink frees all. */
static bool is_covered(const struct sim_plugin_port_options *run, uint32_t process) {
    bool has_any = false;
    for (uint32_t i = 0; i < run->exporter_count; i++) {
        if (runs_in(&run->exporters[i], i, process)) {
            if (!run->exporters[i].is_confined) {
                return false;
            }
            has_any = true;
        }
    }
    return has_any;
}

bool sim_network_guard_covers(const struct sim_network_guard *guard, uint32_t process) {
    return guard != NULL && is_covered(&guard->port->options, process);
}

/* --- the decision ----------------------------------------------------------------------------- */

/* Resolvers and runtimes connect datagram sockets only to look up a route. */
static bool is_exempt(const struct sim_connection *connection, const char *name) {
    char path[64], protocol[32] = "";
    uint16_t port = sim_destination_port(&connection->address);
    if (connection->address.ss_family == AF_UNIX) {
        return sim_path_is_routine(name);
    }
    snprintf(path, sizeof path, "/proc/%d/fd/%d", (int)connection->tid, connection->fd);
    getxattr(path, "system.sockprotoname", protocol, sizeof protocol - 1);
    return port == 0 || port == SIM_DNS_PORT || strncmp(protocol, "UDP", strlen("UDP")) == 0;
}

static bool is_sink_port(const struct sim_plugin_port *port,
                         const struct sockaddr_storage *address) {
    uint16_t number = sim_destination_port(address);
    for (uint32_t b = 0; b < port->broker_count && sim_destination_is_loopback(address); b++) {
        const struct sim_plugin_door *doors = port->brokers[b].doors;
        for (uint32_t i = 0; doors != NULL && i < port->options.exporter_count; i++) {
            if (doors[i].http_port == number || doors[i].proxy_port == number) {
                return true;
            }
        }
    }
    return false;
}

/* A client may follow the addresses that its server advertises. proxy_bypass.c reports that. */
static bool is_advertised(const struct sim_plugin_port *port, uint32_t exporter,
                          const struct sockaddr_storage *address) {
    const struct sim_plugin_proxy *proxy = port->proxies != NULL ? &port->proxies[exporter] : NULL;
    return proxy != NULL && proxy->tcp != NULL && sim_tcp_proxy_accepted(proxy->tcp) > 0 &&
           (sim_destination_port(address) == proxy->server_port ||
            sim_tcp_proxy_sightings(proxy->tcp).has_several_servers);
}

static bool is_named(struct sim_network_guard *guard, uint32_t process,
                     const struct sockaddr_storage *address) {
    const struct sim_plugin_port_options *run = &guard->port->options;
    for (uint32_t i = 0; i < run->exporter_count; i++) {
        if (runs_in(&run->exporters[i], i, process) &&
            ((process != THIS_PROCESS && is_advertised(guard->port, i, address)) ||
             sim_destination_is_named(address, text_terminate(&guard->names[i])))) {
            return true;
        }
    }
    return false;
}

static char *objection_to(const struct sim_plugin_port_options *run, uint32_t process,
                          const char *name) {
    struct text text = {0};
    for (uint32_t i = 0; i < run->exporter_count; i++) {
        if (runs_in(&run->exporters[i], i, process)) {
            text_format(&text, "%s\"%s\"", text.len == 0 ? "exporter " : " or ",
                        run->exporters[i].id);
        }
    }
    text_format(&text,
                " tried to connect to %s, which is not its sink. Waggle blocked that. Check the "
                "name of the argument that passes the sink's address. If the exporter needs that "
                "server too, add the address to sink.connectsTo (--connects-to)",
                name);
    for (char *at = text_terminate(&text); *at != '\0'; at++) {
        *at = (char)((unsigned char)*at < ' ' ? '?' : *at);
    }
    return text.ptr;
}

/* Where nothing listens, nothing can be harmed: the exporter may be waiting for its own server to
 * start, or for a sink whose broker has died. */
static int decide(struct sim_network_guard *guard, uint32_t process,
                  const struct sim_connection *connection) {
    const struct sockaddr_storage *address = &connection->address;
    char name[SIM_DESTINATION_BYTES], line[SIM_DESTINATION_BYTES + 16];
    if (process != THIS_PROCESS && is_sink_port(guard->port, address)) {
        return 0;
    }
    sim_destination_write(address, name);
    snprintf(line, sizeof line, "\n%u %s\n", process, name);
    if (strstr(text_terminate(&guard->allowed), line) != NULL || is_exempt(connection, name)) {
        return 0;
    }
    enum sim_listener listener = is_named(guard, process, address)
                                     ? SIM_LISTENER_OWN
                                     : sim_find_listener(address, connection->tid);
    if (listener == SIM_LISTENER_OWN) {
        text_add(&guard->allowed, line);
        return 0;
    }
    if (listener == SIM_LISTENER_NONE || process == SIM_IDLE_PROCESS) {
        return address->ss_family == AF_UNIX && name[0] != '@' ? ENOENT : ECONNREFUSED;
    }
    if (guard->objection == NULL) {
        __atomic_store_n(&guard->objection, objection_to(&guard->port->options, process, name),
                         __ATOMIC_RELAXED);
    }
    return EACCES;
}

static void report(struct sim_network_guard *guard) {
    if (__atomic_load_n(&guard->objection, __ATOMIC_RELAXED) == NULL) {
        return;
    }
    lock_guards();
    char *objection = guard->objection;
    guard->objection = NULL;
    unlock_guards();
    guard->port->options.fail(guard->port->options.ctx, objection);
    free(objection);
}

int sim_network_guard_check(struct sim_network_guard *guard, uint32_t process,
                            const struct sim_connection *connection) {
    if (!sim_network_guard_covers(guard, process)) {
        return 0;
    }
    bool were_own = sim_set_connections_own(true); /* the resolver may connect */
    lock_guards();
    int error = decide(guard, process, connection);
    unlock_guards();
    sim_set_connections_own(were_own);
    report(guard);
    return error;
}

/* --- shared objects in this process ----------------------------------------------------------- */

static int check_own_process(int fd, const void *address, size_t len) {
    struct sim_connection connection = {.tid = gettid(), .fd = fd};
    if (sim_connections_are_own() || address == NULL || len > sizeof connection.address) {
        return 0;
    }
    memcpy(&connection.address, address, len);
    bool was_followed = wg_clock_follow(false);
    sim_set_connections_own(true);
    lock_guards();
    struct sim_network_guard *guard = current;
    int error = sim_network_guard_covers(guard, THIS_PROCESS)
                    ? decide(guard, THIS_PROCESS, &connection)
                    : 0;
    bool reports = error != 0 && pthread_equal(guard->simulator, pthread_self());
    unlock_guards();
    if (reports) { /* at once, because the exporter may abort next */
        report(guard);
    }
    sim_set_connections_own(false);
    wg_clock_follow(was_followed);
    return error;
}

void sim_network_guard_enter(struct sim_network_guard *guard, uint32_t exporter) {
    if (guard != NULL &&
        runs_in(&guard->port->options.exporters[exporter], exporter, THIS_PROCESS)) {
        sim_set_connections_own(false);
    }
}

void sim_network_guard_leave(struct sim_network_guard *guard) {
    if (guard != NULL) {
        sim_set_connections_own(true);
        report(guard);
    }
}

/* --- other processes -------------------------------------------------------------------------- */

static int check_child(void *self, pid_t pid, const struct sim_connection *connection) {
    struct sim_network_guard *guard = self;
    const struct sim_plugin_port_options *run = &guard->port->options;
    uint32_t process = SIM_IDLE_PROCESS;
    for (size_t i = 0; i < guard->child_count; i++) {
        process = guard->children[i].pid == pid ? guard->children[i].process : process;
    }
    int error = sim_network_guard_check(guard, process, connection);
    for (uint32_t i = 0; error != 0 && i < run->exporter_count; i++) {
        if (runs_in(&run->exporters[i], i, process)) {
            sim_sink_note_connection(run->exporters[i].id, &connection->address);
        }
    }
    return error;
}

static void serve_children(void *self, struct wg_exporter_ctx *caller) {
    (void)caller;
    sim_connect_watch_serve(check_child, self);
}

void sim_network_guard_adopt(struct sim_network_guard *guard, pid_t pid, uint32_t process) {
    if (!sim_network_guard_covers(guard, process)) {
        return;
    }
    guard->children = sim_must_grow(guard->children, &guard->child_capacity,
                                    guard->child_count + 1, sizeof *guard->children);
    guard->children[guard->child_count++] = (struct child){pid, process};
    if (guard->watcher.self == NULL) {
        guard->watcher = (struct sim_watcher){
            .fd = sim_connect_watch_descriptor(), .serve = serve_children, .self = guard};
        sim_watchers_add(&guard->port->watchers, &guard->watcher);
    }
}

static void warn_once_per_command(void) {
    const uint64_t key = 0x756e77617463686e;
    char *was_said = sim_shared_get(key);
    if (was_said == NULL) {
        sim_shared_put(key, "");
        fputs("waggle: warning: this system does not allow seccomp notifications, so exporters' "
              "connections to other servers than their sinks are not blocked\n",
              stderr);
    }
    free(was_said);
}

pid_t sim_network_guard_start(const struct sim_plugin_port_options *run,
                              struct sim_child_options options, const void *programs,
                              uint32_t process) {
    if (!sim_network_guard_covers(run->network, process)) {
        return sim_traced_files_start(run->files, &options, programs, process);
    }
    int socket = sim_connect_watch_prepare(&options);
    pid_t pid = sim_traced_files_start(run->files, &options, programs, process);
    int error = errno;
    if (sim_connect_watch_started(&options, socket, pid)) {
        sim_network_guard_adopt(run->network, pid, process);
    } else if (pid > 0 && (!sim_traced_files_traces(run->files, process) ||
                           sim_traced_files_is_refused(run->files))) {
        warn_once_per_command();
    }
    errno = error;
    return pid;
}

/* --- start and end ---------------------------------------------------------------------------- */

static void add_names(struct text *names, const char *text) {
    char *expanded = sim_env_expand(text != NULL ? text : "", SIM_ENV_PLAIN);
    if (strstr(text_terminate(names), expanded) == NULL) {
        text_format(names, "%s\n", expanded);
    }
    free(expanded);
}

void sim_network_guard_admit(struct sim_network_guard *guard, uint32_t exporter) {
    if (guard == NULL) {
        return;
    }
    const struct sim_plugin_exporter *own = &guard->port->options.exporters[exporter];
    struct text *names = &guard->names[exporter];
    lock_guards();
    for (uint32_t i = 0; i < own->connects_to_count; i++) {
        add_names(names, own->connects_to[i]);
    }
    add_names(names, own->server);
    add_names(names, own->proxy);
    add_names(names, own->has_imported_args ? NULL : own->args_json);
    add_names(names, own->program_json);
    unlock_guards();
}

struct sim_network_guard *sim_network_guard_new(struct sim_plugin_port *port) {
    const struct sim_plugin_port_options *run = &port->options;
    bool is_needed = false;
    for (uint32_t i = 0; i < run->exporter_count; i++) {
        is_needed |= run->exporters[i].path != NULL && run->exporters[i].is_confined;
    }
    if (!is_needed) {
        return NULL;
    }
    if (wg_connect_check == NULL) {
        pthread_atfork(lock_guards, unlock_guards, unlock_guards);
        wg_connect_check = check_own_process;
    }
    struct sim_network_guard *guard = sim_must_alloc(sizeof *guard);
    lock_guards();
    *guard = (struct sim_network_guard){
        .port = port,
        .simulator = pthread_self(),
        .outer = current,
        .were_connections_own = sim_set_connections_own(true),
        .names = sim_must_zeros(run->exporter_count * sizeof *guard->names)};
    current = guard;
    unlock_guards();
    return guard;
}

void sim_network_guard_free(struct sim_network_guard *guard) {
    if (guard == NULL) {
        return;
    }
    lock_guards();
    struct sim_network_guard **link = &current;
    while (*link != guard) {
        link = &(*link)->outer;
    }
    *link = guard->outer;
    unlock_guards();
    sim_set_connections_own(guard->were_connections_own);
    sim_watchers_remove(&guard->port->watchers, &guard->watcher);
    for (uint32_t i = 0; i < guard->port->options.exporter_count; i++) {
        text_free(&guard->names[i]);
    }
    text_free(&guard->allowed);
    free(guard->objection);
    free(guard->names);
    free(guard->children);
    free(guard);
}
