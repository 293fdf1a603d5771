/* Starts and ends the proxies of a run, and grants real time (plugin_proxy.h). */
#include "sim/exporter_host/sink_access/proxy_internal.h"

#include "sim/base/memory.h"
#include "sim/base/references.h"
#include "sim/exporter_host/clock/library_timers.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/sink_access/database_guard.h"
#include "sim/os/secrets/environment.h"
#include "sim/sinks/database/database.h"
#include "sim/sinks/tcp_proxy/sockets.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define SHORTEST_SLICE (20 * WG_MS)
#define LONGEST_SLICE (500 * WG_MS)
#define LOCK_TIMEOUT (30 * WG_MINUTE)

/* The server gets up to this much real time to catch up with clocks that have jumped. */
#define CATCH_UP_LIMIT WG_MINUTE

enum { LOCK_RETRY_MS = 10, SKIPPED_PER_GRANTED = 20 };

static uint32_t count_of(const struct sim_plugin_port *port) {
    return port->proxies == NULL ? 0 : port->options.exporter_count;
}

static const struct sim_plugin_exporter *options_of(const struct sim_plugin_proxy *proxy) {
    return &proxy->port->options.exporters[proxy->exporter];
}

static text_view bytes_of_note(void *note) { return SIM_BYTES_OF(*(struct sim_proxy_note *)note); }

bool sim_proxy_exchange_note(struct sim_plugin_port *port, struct sim_proxy_note *note) {
    return sim_entry_to_value(sim_observe(port->options.tape, SIM_TAPE_PROXY, bytes_of_note, note),
                              note, sizeof *note);
}

/* --- starting --------------------------------------------------------------------------------- */

/* Runs in other processes that want the same port take turns. */
static bool listen_on_fixed_port(struct sim_plugin_proxy *proxy, char *why, size_t size) {
    const struct sim_plugin_port_options *run = &proxy->port->options;
    uint16_t number = options_of(proxy)->proxy_port;
    for (uint32_t i = 0; i < proxy->exporter; i++) {
        if (run->exporters[i].proxy_port == number) {
            snprintf(why, size, "exporter \"%s\" has the same proxyPort", run->exporters[i].id);
            return false;
        }
    }
    int64_t deadline = cli_monotonic_ns() + LOCK_TIMEOUT;
    run->proxy_hooks->expect_delay(run->ctx, true);
    while ((proxy->port_lock = sim_tcp_lock_port(number)) < 0 && errno == EADDRINUSE &&
           cli_monotonic_ns() < deadline) {
        poll(NULL, 0, LOCK_RETRY_MS);
    }
    run->proxy_hooks->expect_delay(run->ctx, false);
    if (sim_tcp_proxy_listen(proxy->tcp, SIM_TCP_SHARED, number) == 0) {
        snprintf(why, size, "cannot listen on proxyPort %u: %s", number, strerror(errno));
        return false;
    }
    return true;
}

static bool parse_address(const char *written, struct sim_tcp_address *ret_address, char *why,
                          size_t size) {
    char name[SIM_SECRET_NAME_BYTES];
    if (sim_env_find_unset(written, name)) {
        snprintf(why, size, "sink.proxy needs the environment variable %s, which is not set", name);
        return false;
    }
    char *expanded = sim_env_expand(written, SIM_ENV_PLAIN);
    const char *problem = sim_tcp_address_parse(expanded, ret_address);
    free(expanded);
    if (problem != NULL) {
        snprintf(why, size, "sink.proxy, %s, is not HOST:PORT: %s", written, problem);
    }
    return problem == NULL;
}

static bool start(struct sim_plugin_proxy *proxy, char *why, size_t size) {
    const struct sim_plugin_exporter *options = options_of(proxy);
    struct sim_tcp_address address;
    char cause[128];
    if (options->proxy == NULL) {
        address = sim_database_url(options->database)->address;
    } else if (!parse_address(options->proxy, &address, why, size) ||
               !sim_database_is_behind(options, &address, why, size)) {
        return false;
    }
    /* With a margin for clients whose timeout equals the limit. */
    int64_t limit = options->stall_limit + options->stall_limit / 30;
    const struct sim_plugin_port_options *run = &proxy->port->options;
    proxy->has_database_faults = run->proxy_hooks->has_database_faults != NULL &&
                                 run->proxy_hooks->has_database_faults(run->ctx, proxy->exporter);
    proxy->server_port = address.port;
    proxy->tcp = sim_tcp_proxy_new(&address, limit, cause, sizeof cause);
    if (proxy->tcp == NULL) {
        snprintf(why, size, "cannot connect to %s (sink.proxy): %s; is the server running?",
                 options->proxy != NULL ? options->proxy : "the server of sink.database", cause);
        return false;
    }
    if (options->database != NULL && !sim_database_is_listed(options->database)) {
        proxy->route = (struct sim_wire_route){
            .database = sim_database_name(options->database),
            .original = sim_database_url(options->database)->database,
            .user = sim_database_url(options->database)->user,
            .omissions = sim_database_omissions(options->database)};
        sim_tcp_proxy_set_route(proxy->tcp, &proxy->route);
        if (!sim_database_url(options->database)->server->has_heartbeats) {
            sim_tcp_proxy_expect_no_heartbeats(proxy->tcp);
        }
    }
    if (run->hooks == NULL) { /* a reference run */
        sim_tcp_proxy_ignore_turns(proxy->tcp);
    }
    if (run->outage_check == SIM_OUTAGE_COPIES && proxy->exporter == 0) {
        struct sim_tcp_observer counter = {sim_outage_count_copies, &proxy->port->outage.copies};
        sim_tcp_proxy_observe(proxy->tcp, counter);
    }
    sim_proxy_observe(proxy);
    sim_proxy_follow_outages(proxy);
    /* The other half is for the client to recover. */
    sim_tcp_proxy_repeat_errors(proxy->tcp, options->reconnect_limit / 2);
    proxy->watcher = (struct sim_watcher){
        .fd = sim_tcp_proxy_fd(proxy->tcp), .serve = sim_proxy_serve, .self = proxy};
    sim_watchers_add(&proxy->port->watchers, &proxy->watcher);
    return options->proxy_port == 0 || listen_on_fixed_port(proxy, why, size);
}

static bool listen_for(struct sim_plugin_proxy *proxy, wg_node_id process, uint16_t *number,
                       char *why, size_t size) {
    if (proxy->tcp == NULL && !start(proxy, why, size)) {
        return false;
    }
    if (*number == 0 && (*number = sim_tcp_proxy_listen(proxy->tcp, process, 0)) == 0) {
        snprintf(why, size, "cannot open a port for the proxy: %s", strerror(errno));
        return false;
    }
    return true;
}

static void insert_address(char **text, uint16_t number) {
    char digits[8];
    if (*text != NULL) {
        snprintf(digits, sizeof digits, "%u", number);
        char *with_host = wg_references_replace(*text, SIM_SINK_HOST, "127.0.0.1");
        free(*text);
        *text = wg_references_replace(with_host, SIM_SINK_PORT, digits);
        free(with_host);
    }
}

bool sim_proxy_start_broker(struct sim_plugin_port *port, wg_node_id process, uint32_t exporter,
                            char *message, size_t size) {
    const struct sim_plugin_exporter *options = &port->options.exporters[exporter];
    uint16_t number = options->proxy_port;
    char why[512];
    if (!options->has_proxy) {
        return true;
    }
    if (port->proxies == NULL) {
        port->proxies = sim_must_alloc(port->options.exporter_count * sizeof *port->proxies);
        for (uint32_t i = 0; i < count_of(port); i++) {
            port->proxies[i] =
                (struct sim_plugin_proxy){.port = port, .exporter = i, .port_lock = -1};
        }
    }
    if (!sim_plugin_tape_replays(port->options.tape) &&
        !(sim_database_can_be_found(options, why, sizeof why) &&
          listen_for(&port->proxies[exporter], process, &number, why, sizeof why))) {
        snprintf(message, size, "exporter \"%s\": %s", options->id, why);
        return false;
    }
    port->brokers[process].doors[exporter].proxy_port = number;
    sim_jumps_note_own_port(number);
    sim_database_insert(options, number, &port->brokers[process].doors[exporter].args_json);
    sim_database_insert(options, number, &port->brokers[process].doors[exporter].program_json);
    insert_address(&port->brokers[process].doors[exporter].args_json, number);
    insert_address(&port->brokers[process].doors[exporter].program_json, number);
    return true;
}

void sim_proxies_mark_connections(struct sim_plugin_port *port, int32_t exporter,
                                  enum sim_fault_kind fault) {
    for (uint32_t i = 0; i < count_of(port); i++) {
        struct sim_plugin_proxy *proxy = &port->proxies[i];
        if (proxy->tcp != NULL && (exporter < 0 || (uint32_t)exporter == i)) {
            uint32_t *last =
                fault == SIM_FAULT_TCP_HALF_OPEN ? &proxy->last_old : &proxy->last_demoted;
            *last = sim_tcp_proxy_accepted(proxy->tcp);
        }
    }
}

const struct sim_wire_route *sim_proxies_first_route(const struct sim_plugin_port *port) {
    static const struct sim_wire_route none;
    return count_of(port) > 0 ? &port->proxies[0].route : &none;
}

/* --- real time -------------------------------------------------------------------------------- */

bool sim_proxies_are_idle(const struct sim_plugin_port *port) {
    for (uint32_t i = 0; i < count_of(port); i++) {
        if (port->proxies[i].tcp != NULL && !sim_tcp_proxy_is_idle(port->proxies[i].tcp)) {
            return false;
        }
    }
    return true;
}

void sim_proxies_skip(struct sim_plugin_port *port, wg_time span) {
    for (uint32_t i = 0; i < count_of(port); i++) {
        struct sim_tcp_proxy *tcp = port->proxies[i].tcp;
        if (tcp == NULL) {
            continue;
        }
        sim_tcp_proxy_skip(tcp, span);
        if (sim_tcp_proxy_is_silent(tcp) || sim_tcp_proxy_repeats_error(tcp)) {
            sim_jumps_keep_going(&port->jumps);
        }
    }
}

/* Skipped time is cheap, so after a fault a client may back off for longer in it. */
static wg_time granted_clock(const struct sim_plugin_port *port, bool had_fault) {
    return cli_monotonic_ns() + port->jumps.skipped / (had_fault ? SKIPPED_PER_GRANTED : 1);
}

/* With one instance and no fault, there is nothing in the server that could expire. A reference
 * run may follow another one on the same sink. */
static bool is_rejected_for_good(const struct sim_plugin_proxy *proxy) {
    enum { ATTEMPTS = 30 };
    const struct sim_observer *observer = sim_plugin_observer(proxy->port, proxy->exporter);
    struct sim_standstill standstill = sim_observer_standstill(observer);
    return proxy->port->options.hooks != NULL && proxy->port->jumps.opens == 1 &&
           !standstill.had_fault && standstill.rejections >= ATTEMPTS;
}

/* A client that gets responses may be waiting for a lease, which expires by the server's clock. */
static wg_time time_to_grant(struct sim_plugin_proxy *proxy) {
    const struct sim_jumps *jumps = &proxy->port->jumps;
    if (is_rejected_for_good(proxy) ||
        sim_jumps_unexplained_polling(jumps) > options_of(proxy)->reconnect_limit) {
        return 0;
    }
    if (proxy->granted == 0) {
        proxy->responses = jumps->responses;
    }
    wg_time skipped =
        jumps->faults > 0 ? jumps->skipped_in_calls : jumps->skipped - jumps->followed;
    wg_time lag = jumps->responses > proxy->responses ? skipped : 0;
    return options_of(proxy)->reconnect_limit + MIN(lag, CATCH_UP_LIMIT);
}

/* Slices grow, so that a client that needs little time does not get much. While a connection is
 * silent the client waits for its timeout: that is bounded by the stall limit instead. */
static bool wait_for_client(struct sim_plugin_proxy *proxy) {
    wg_time left = time_to_grant(proxy) - proxy->granted;
    wg_time slice = proxy->granted / 2 + SHORTEST_SLICE;
    slice = slice < LONGEST_SLICE ? slice : LONGEST_SLICE;
    if (proxy->is_silent) {
        slice = LONGEST_SLICE / 2;
    } else if (left > 0) {
        slice = slice < left ? slice : left;
        proxy->granted += slice;
    } else {
        return false;
    }
    bool had_fault = proxy->port->jumps.faults > 0;
    proxy->is_stuck = proxy->port->jumps.is_granting = true;
    for (wg_time now = granted_clock(proxy->port, had_fault), end = now + slice;
         now < end && !proxy->ignored_silence; now = granted_clock(proxy->port, had_fault)) {
        sim_jumps_wait(proxy->port, NULL, -1, 0, (int)((end - now) / WG_MS) + 1);
    }
    proxy->is_stuck = proxy->port->jumps.is_granting = false;
    return true;
}

bool sim_proxies_grant_time(struct sim_plugin_port *port) {
    bool is_granted = false;
    for (uint32_t i = 0; i < count_of(port); i++) {
        struct sim_plugin_proxy *proxy = &port->proxies[i];
        struct sim_proxy_note note = {0};
        if (proxy->tcp != NULL && wait_for_client(proxy)) {
            note.flags = proxy->ignored_silence ? sim_proxy_expiry_flags(proxy) : 0;
            note.flags |= SIM_PROXY_GRANTED;
            proxy->ignored_silence = false;
        }
        sim_proxy_exchange_note(port, &note);
        if ((note.flags & SIM_PROXY_NO_TIMEOUT) != 0) {
            sim_proxy_report_expiry(proxy, NULL, note.flags);
        }
        is_granted = is_granted || (note.flags & SIM_PROXY_GRANTED) != 0;
    }
    return is_granted || sim_library_timers_run(port);
}

void sim_proxies_note_progress(struct sim_plugin_port *port) {
    port->jumps.timer_rounds = port->jumps.virtual_rounds = 0;
    port->jumps.granted = 0;
    for (uint32_t i = 0; i < count_of(port); i++) {
        port->proxies[i].granted = 0;
    }
}

/* --- ending ----------------------------------------------------------------------------------- */

void sim_proxies_end_broker(struct sim_plugin_port *port, wg_node_id process) {
    for (uint32_t i = 0; i < count_of(port); i++) {
        if (port->proxies[i].tcp != NULL) {
            sim_tcp_proxy_end_owner(port->proxies[i].tcp, process);
        }
    }
}

void sim_proxies_finish(struct sim_plugin_port *port) {
    for (wg_node_id process = 0; process < port->broker_count; process++) {
        sim_proxies_end_broker(port, process);
    }
    for (uint32_t i = 0; i < count_of(port); i++) {
        if (port->proxies[i].tcp != NULL) {
            sim_tcp_proxy_deliver_delayed(port->proxies[i].tcp);
        }
    }
}

void sim_proxies_free(struct sim_plugin_port *port) {
    for (uint32_t i = 0; i < count_of(port); i++) {
        struct sim_plugin_proxy *proxy = &port->proxies[i];
        if (proxy->is_silent) {
            port->options.proxy_hooks->expect_delay(port->options.ctx, false);
        }
        sim_watchers_remove(&port->watchers, &proxy->watcher);
        sim_tcp_proxy_free(proxy->tcp);
        sim_tcp_close(&proxy->port_lock, false);
        free(proxy->offers);
    }
    free(port->proxies);
    port->proxies = NULL;
}
