/* See sink_server.h. The storage is that of an ordinary run, and is emptied in the same way. */
#include "sim/kit/fuzzer/libfuzzer/sink_server.h"

#include "sim/base/memory.h"
#include "sim/base/references.h"
#include "sim/exporter_host/clock/jumps.h"
#include "sim/exporter_host/evidence/observer.h"
#include "sim/exporter_host/sink_access/database_guard.h"
#include "sim/storage_checks/empty_sink.h"
#include "sim/kit/fuzzer/libfuzzer/sink_reader.h"
#include "sim/kit/fuzzer/libfuzzer/web.h"
#include "sim/os/http_door.h"
#include "sim/os/real_time.h"
#include "sim/os/secrets/encodings.h"
#include "sim/os/secrets/environment.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/run/cluster/run_options.h"
#include "sim/sinks/database/database.h"
#include "sim/sinks/tcp_proxy/destination.h"
#include "sim/sinks/tcp_proxy/proxy.h"
#include "sim/world/spec/storage.h"

#include <errno.h>
#include <stdlib.h>

enum { OWNER = 0, LARGEST_BODY = 256 << 20 };
/* The plugin's clock jumps to its timeout at once. A client that still waits after this real time
 * has none, or a clock that cannot jump; the cluster decides that. A search soon stops waiting. */
constexpr wg_time SILENCE_IN_SEARCH = 50 * WG_MS;
constexpr wg_time SILENCE_IN_REPLAY = 500 * WG_MS;
constexpr uint32_t MOST_IGNORED_SILENCES = 16;

struct kit_sink_server {
    const struct kit_target *target;
    struct kit_worker *worker;
    struct sim_scenario alone;
    struct sim_run_folder folder;
    struct sim_plugin_exporter hosted;
    struct sim_reach reach;
    struct sim_tcp_proxy *proxy;
    struct sim_wire_route route;
    struct sim_wire_listener listener;
    struct http_door *door;
    struct kit_web *web;
    struct kit_sink_reader *reader; /* NULL if the sink cannot be read */
    bool uses_folder;
    uint64_t emptied_at; /* 1 + the bytes that the proxy had forwarded then; 0 = never */
    wg_time silent_since;
    uint32_t ignored_silences; /* in a row */
};

/* --- the journal ------------------------------------------------------------------------------ */

static void note_payload(void *journal, text_view bytes) {
    kit_journal_add(journal, KIT_ENTRY_PAYLOAD, 0, NULL, NULL, bytes);
}

static void note_request(void *journal, enum sim_wire_request kind, const char *request) {
    enum sim_request_kind observed = kind == SIM_WIRE_WRITE    ? SIM_REQUEST_WRITE
                                     : kind == SIM_WIRE_COMMIT ? SIM_REQUEST_COMMIT
                                                               : SIM_REQUEST_OTHER;
    kit_journal_add(journal, KIT_ENTRY_REQUEST, observed, NULL, request, TEXT_NONE);
}

static void note_error(void *journal, const char *protocol, const char *request, text_view error) {
    kit_journal_add(journal, KIT_ENTRY_REJECTION, 0, protocol, request, error);
}

/* `hits` is the count from before the operation. */
static void note_failure(struct kit_worker *worker, uint32_t hits) {
    if (worker->outage.hits != hits) {
        kit_journal_add(&worker->journal, KIT_ENTRY_FAILURE, 0, NULL, NULL, TEXT_NONE);
    }
}

static struct sim_http_response respond(struct kit_sink_server *server,
                                        const struct sim_http_request *request) {
    struct kit_sink_journal *journal = &server->worker->journal;
    uint32_t hits = server->worker->outage.hits;
    note_payload(journal, text_of(request->url));
    note_payload(journal, (text_view){request->body, request->body_bytes});
    note_request(journal, request->body_bytes > 0 ? SIM_WIRE_WRITE : SIM_WIRE_READ,
                 request->method);
    struct sim_http_response response = kit_web_respond(server->web, request);
    note_failure(server->worker, hits);
    kit_journal_add(journal, KIT_ENTRY_HTTP_RESPONSE, response.status, NULL, request->method,
                    (text_view){response.body, response.body_bytes});
    return response;
}

/* --- opening ---------------------------------------------------------------------------------- */

static void replace(char **text, const char *reference, const char *value) {
    char *escaped = sim_encode(value, SIM_ENCODING_JSON);
    char *replaced = wg_references_replace(*text, reference, escaped);
    free(escaped);
    free(*text);
    *text = replaced;
}

static bool fail(const struct kit_sink_server *server, const char *what, const char *why) {
    snprintf(server->worker->problem, sizeof server->worker->problem, "%s: %s", what, why);
    return false;
}

static bool open_proxy(struct kit_sink_server *server, char **args) {
    const struct sim_exporter_options *exporter = server->target->exporter;
    struct sim_database *database = server->hosted.database;
    struct sim_tcp_address address = {0};
    char why[128];
    if (exporter->proxy != NULL) { /* the fault-free run has checked it */
        char *expanded = sim_env_expand(exporter->proxy, SIM_ENV_PLAIN);
        sim_tcp_address_parse(expanded, &address);
        free(expanded);
    } else {
        address = sim_database_url(database)->address;
    }
    if ((server->proxy = sim_tcp_proxy_new(&address, exporter->stall_limit, why, sizeof why)) ==
        NULL) {
        return fail(server, "cannot connect to the sink's server", why);
    }
    uint16_t port = sim_tcp_proxy_listen(server->proxy, OWNER, (uint16_t)exporter->proxy_port);
    if (port == 0) {
        return fail(server, "cannot open a port for the proxy", strerror(errno));
    }
    if (database != NULL && !sim_database_is_listed(database)) {
        const struct sim_db_url *url = sim_database_url(database);
        server->route = (struct sim_wire_route){.database = sim_database_name(database),
                                                .original = url->database,
                                                .user = url->user,
                                                .omissions = sim_database_omissions(database)};
        sim_tcp_proxy_set_route(server->proxy, &server->route);
        if (!url->server->has_heartbeats) {
            sim_tcp_proxy_expect_no_heartbeats(server->proxy);
        }
        server->worker->reuses_sessions = server->worker->may_reuse_sessions &&
                                          strcmp(url->server->schemes[0], "postgresql") == 0;
        if (server->worker->reuses_sessions) {
            sim_tcp_proxy_keep_sessions(server->proxy);
        }
    }
    if (server->worker->journal.is_on) {
        server->listener = (struct sim_wire_listener){.ctx = &server->worker->journal,
                                                      .request = note_request,
                                                      .error = note_error,
                                                      .demotion = note_error,
                                                      .payload = note_payload};
        sim_tcp_proxy_set_listener(server->proxy, &server->listener);
    }
    sim_tcp_proxy_expect_prompt_decisions(server->proxy);
    sim_tcp_proxy_decline_tls(server->proxy, true);
    server->worker->server_port = database != NULL ? address.port : 0;
    server->worker->proxy_port = port;
    sim_database_insert(&server->hosted, port, args);
    replace(args, SIM_SINK_HOST, "127.0.0.1");
    replace(args, SIM_SINK_PORT, wg_phrase("%u", port).text);
    return true;
}

static bool open_door(struct kit_sink_server *server, char **args) {
    const char *why = NULL;
    uint16_t port = 0;
    if (!http_door_is_there(&why) ||
        (server->door = http_door_open_loopback(LARGEST_BODY, &port)) == NULL) {
        return fail(server, "no port for ${sink.url}", why != NULL ? why : strerror(errno));
    }
    snprintf(server->worker->door_url, sizeof server->worker->door_url, "http://127.0.0.1:%u",
             port);
    server->worker->door_port = port;
    replace(args, SIM_DATABASE_URL, server->worker->door_url);
    return true;
}

static bool connect_args(struct kit_sink_server *server) {
    const struct sim_exporter_options *exporter = server->target->exporter;
    char *located = sim_expand_embedded(exporter, exporter->args_json);
    server->uses_folder =
        sim_names_run_folder(located) || (exporter->sink.is_readable && !exporter->sink.has_proxy);
    replace(&located, SIM_RUN_ID, server->folder.id);
    replace(&located, SIM_RUN_FOLDER, server->folder.storage);
    char *args = sim_env_expand(located, SIM_ENV_JSON);
    bool has_door = exporter->isolated && strstr(args, SIM_DATABASE_URL) != NULL &&
                    (exporter->service != 0 || exporter->url != NULL);
    bool is_open = exporter->sink.has_proxy ? open_proxy(server, &args)
                                            : !has_door || open_door(server, &args);
    is_open =
        is_open && (strlen(args) < KIT_ARGS_BYTES || fail(server, "args", "they are too long"));
    snprintf(server->worker->args_json, KIT_ARGS_BYTES, "%s", args);
    free(args);
    free(located);
    return is_open;
}

bool kit_sink_server_open(const struct kit_target *target, struct kit_worker *worker,
                          struct kit_sink_server **ret_server) {
    struct kit_sink_server *server = *ret_server = sim_must_zeros(sizeof *server);
    server->target = target;
    server->worker = worker;
    server->alone = *target->source;
    server->alone.exporters += target->exporter - target->source->exporters;
    server->alone.exporter_count = 1;
    sim_database_enable_reuse();
    if (!sim_run_folder_open(&server->folder, &(struct sim_run_options){.scenario = &server->alone},
                             worker->problem, sizeof worker->problem)) {
        return false;
    }
    server->hosted = (struct sim_plugin_exporter){.id = target->exporter->id,
                                                  .args_json = worker->args_json,
                                                  .has_proxy = target->exporter->sink.has_proxy,
                                                  .proxy = target->exporter->proxy,
                                                  .entry = target->exporter,
                                                  .database = server->folder.databases[0]};
    snprintf(worker->folder, sizeof worker->folder, "%s", server->folder.storage);
    const struct sim_sink_capabilities *sink = &target->exporter->sink;
    worker->is_sink_new =
        sink->is_readable ? sink->storage != SIM_STORAGE_SHARED : !target->has_external_storage;
    worker->may_need_history = target->has_external_storage;
    worker->can_read_sink = sink->is_readable && worker->is_sink_new;
    return (!worker->can_read_sink ||
            kit_sink_reader_open(target, worker, &server->folder, &server->reader)) &&
           connect_args(server);
}

struct sim_reach *kit_sink_server_reach(struct kit_sink_server *server) {
    struct sim_reach *reach = &server->reach;
    if (reach->exporter == NULL) {
        reach->exporter = &server->hosted;
        sim_reach_update(reach);
    }
    if (server->proxy != NULL) { /* the plugin has used it in the fault-free run */
        reach->proxy_port = server->worker->proxy_port;
        reach->advertised = sim_tcp_proxy_advertised(server->proxy);
    }
    return reach;
}

/* A reference run has a proxy of its own, which may need the same port. */
void kit_sink_server_read(struct kit_sink_server *server, enum kit_request request) {
    uint16_t fixed_port = (uint16_t)server->target->exporter->proxy_port;
    if (server->proxy != NULL) {
        sim_tcp_proxy_reset_all(server->proxy);
    }
    if (request == KIT_EXPECT_ROWS) {
        kit_sink_reader_expect_rows(server->reader);
        return;
    }
    if (server->proxy != NULL && fixed_port != 0) {
        sim_tcp_proxy_end_owner(server->proxy, OWNER);
    }
    if (kit_sink_reader_compare(server->reader)) {
        server->emptied_at = 0;
    }
    if (server->proxy != NULL && fixed_port != 0 &&
        sim_tcp_proxy_listen(server->proxy, OWNER, fixed_port) == 0) {
        server->worker->reading =
            (struct kit_reading){KIT_ENDED_BY_SETUP, .message = "the port of the proxy is in use"};
    }
}

bool kit_sink_server_keeps_data(const struct kit_sink_server *server) {
    return server->uses_folder || server->proxy != NULL || server->door != NULL ||
           server->reader != NULL || server->target->exporter->clear != NULL;
}

bool kit_sink_server_empty(struct kit_sink_server *server) {
    struct kit_worker *worker = server->worker;
    struct sim_subject subject = {
        .scenario = &server->alone, .options = server->alone.exporters, .hosted = &server->hosted};
    struct sim_run_names names = {.folder = server->folder.storage, .id = server->folder.id};
    if (server->proxy != NULL) {
        uint64_t before = server->emptied_at;
        sim_tcp_proxy_reset_all(server->proxy);
        server->emptied_at = 1 + sim_tcp_proxy_forwarded(server->proxy);
        if (server->emptied_at == before && !server->uses_folder) {
            return true;
        }
    }
    if (server->door != NULL) {
        http_door_drop_withheld(server->door);
        kit_web_free(server->web);
        server->web = NULL;
    }
    if (server->uses_folder) {
        sim_run_folder_clear(&server->folder);
    }
    return sim_sink_reset_database(&subject, worker->problem, sizeof worker->problem) &&
           sim_sink_clear(&subject, names, worker->problem, sizeof worker->problem);
}

void kit_sink_server_close(struct kit_sink_server *server) {
    if (server->proxy != NULL) {
        sim_tcp_proxy_free(server->proxy);
    }
    if (server->door != NULL) {
        http_door_close(server->door);
    }
    kit_web_free(server->web);
    kit_sink_reader_close(server->reader);
    sim_reach_done(&server->reach);
    sim_run_folder_close(&server->folder);
    free(server);
}

/* --- serving ---------------------------------------------------------------------------------- */

int kit_sink_server_descriptor(const struct kit_sink_server *server) {
    return server->proxy != NULL  ? sim_tcp_proxy_fd(server->proxy)
           : server->door != NULL ? http_door_descriptor(server->door)
                                  : -1;
}

/* The first that the server could produce here, beginning with the one that the outage names. */
static enum sim_wire_fault database_fault(struct wg_outage *outage,
                                          const struct sim_wire_operation *operation) {
    static const enum sim_wire_fault first[WG_OUTAGE_KINDS] = {
        [WG_OUTAGE_DOWN] = SIM_WIRE_NO_FAULT,   [WG_OUTAGE_ERROR] = SIM_WIRE_CONFLICT,
        [WG_OUTAGE_BUSY] = SIM_WIRE_DEADLOCK,   [WG_OUTAGE_FULL] = SIM_WIRE_DISK_FULL,
        [WG_OUTAGE_LOST] = SIM_WIRE_NO_FAULT,   [WG_OUTAGE_DENIED] = SIM_WIRE_READ_ONLY,
        [WG_OUTAGE_GARBLED] = SIM_WIRE_SHUTDOWN, [WG_OUTAGE_REFUSED] = SIM_WIRE_NO_FAULT,
        [WG_OUTAGE_SILENT] = SIM_WIRE_NO_FAULT, [WG_OUTAGE_STALLED] = SIM_WIRE_NO_FAULT};
    enum sim_wire_fault fault = first[outage->kind];
    if (operation->is_doomed) {
        return SIM_WIRE_READ_ONLY;
    }
    while (fault < SIM_WIRE_NO_FAULT && (operation->faults & SIM_WIRE_BIT(fault)) == 0) {
        fault++;
    }
    return fault != SIM_WIRE_NO_FAULT && wg_outage_strikes(outage) ? fault : SIM_WIRE_NO_FAULT;
}

void kit_sink_server_admit(struct kit_sink_server *server, const struct sockaddr_storage *address) {
    struct kit_worker *worker = server->worker;
    uint16_t own = server->proxy != NULL ? worker->proxy_port : worker->door_port;
    if (own == 0 || !sim_destination_is_localhost(address) ||
        sim_destination_port(address) != own) {
        return;
    }
    uint32_t hits = worker->outage.hits;
    bool refuses = worker->outage.kind == WG_OUTAGE_REFUSED && worker->outage.spared <= 0 &&
                   wg_outage_strikes(&worker->outage);
    note_failure(worker, hits);
    if (server->proxy != NULL) {
        sim_tcp_proxy_set_refusing(server->proxy, OWNER, refuses);
    } else {
        http_door_set_refusing(server->door, refuses);
    }
}

static uint16_t silent_port(const struct kit_sink_server *server) {
    return server->proxy != NULL  ? sim_tcp_proxy_silent_port(server->proxy)
           : server->door != NULL ? http_door_withheld_port(server->door)
                                  : 0;
}

/* Only one connection is silent at a time. false: this one is to be closed instead. */
static bool begin_silence(struct kit_sink_server *server) {
    if (silent_port(server) != 0 ||
        (server->worker->task == KIT_FUZZ && server->ignored_silences >= MOST_IGNORED_SILENCES)) {
        return false;
    }
    server->silent_since = cli_monotonic_ns();
    return true;
}

static void watch_silence(struct kit_sink_server *server) {
    wg_time limit = server->worker->task == KIT_FUZZ ? SILENCE_IN_SEARCH : SILENCE_IN_REPLAY;
    if (server->silent_since == 0) {
        return;
    }
    bool is_over =
        silent_port(server) == 0 || (server->door != NULL && http_door_has_hangup(server->door));
    if (!is_over && cli_monotonic_ns() - server->silent_since < limit) {
        return;
    }
    server->ignored_silences = is_over ? 0 : server->ignored_silences + 1;
    server->silent_since = 0;
    server->worker->server.silent_port = 0;
    if (server->door != NULL) {
        http_door_drop_withheld(server->door);
    } else if (!is_over) {
        sim_tcp_proxy_reset_all(server->proxy);
    }
}

/* With an unknown protocol, the connection is all that can fail. */
static enum sim_tcp_action tcp_action(struct kit_sink_server *server,
                                      enum sim_tcp_operation_kind at) {
    struct wg_outage *outage = &server->worker->outage;
    enum wg_outage_kind kind = outage->kind;
    bool is_followed = sim_tcp_proxy_sightings(server->proxy).protocols != 0;
    bool stalls = kind == WG_OUTAGE_SILENT || kind == WG_OUTAGE_STALLED;
    bool is_down = kind == WG_OUTAGE_DOWN || kind == WG_OUTAGE_REFUSED;
    bool applies = kind == WG_OUTAGE_LOST || stalls
                       ? at == SIM_TCP_RESPONSE
                       : at != SIM_TCP_RESPONSE && (is_down || !is_followed);
    if (!applies || !wg_outage_strikes(outage)) {
        return SIM_TCP_PASS;
    }
    return stalls && begin_silence(server) ? SIM_TCP_STALL : SIM_TCP_RESET;
}

static void serve_proxy(struct kit_sink_server *server) {
    struct sim_tcp_operation operation;
    while (sim_tcp_proxy_next(server->proxy, OWNER, &operation)) {
        uint32_t hits = server->worker->outage.hits;
        if (operation.kind == SIM_TCP_DATABASE) {
            enum sim_wire_fault fault =
                database_fault(&server->worker->outage, &operation.database);
            note_failure(server->worker, hits);
            sim_tcp_proxy_decide_database(server->proxy, operation.id, fault);
        } else {
            enum sim_tcp_action action = tcp_action(server, operation.kind);
            note_failure(server->worker, hits);
            sim_tcp_proxy_decide(server->proxy, operation.id, action);
        }
    }
}

static void pass_on(struct kit_sink_server *server, const struct sim_http_response *response) {
    text_view raw = response->raw.len > 0 ? text_all(&response->raw) : text_of("");
    if (response->outcome == WG_EXPORTER_HTTP_ANSWERED) {
        http_door_answer_with(server->door, response->status,
                              response->headers != NULL ? response->headers : "",
                              response->body != NULL ? response->body : "", response->body_bytes,
                              0);
    } else if (response->outcome == WG_EXPORTER_HTTP_TIMEOUT && begin_silence(server)) {
        http_door_withhold(server->door, raw.ptr, raw.len);
    } else {
        http_door_answer_with(server->door, 0, "", raw.ptr, raw.len, 0);
    }
}

static void serve_door(struct kit_sink_server *server) {
    char none[] = "";
    http_door_transfer(server->door);
    for (const struct http_request *came; (came = http_door_next(server->door, 0)) != NULL;) {
        struct sim_http_request request = {.method = came->method,
                                           .url = strcmp(came->uri, "/") == 0 ? none : came->uri,
                                           .headers = came->headers,
                                           .user = none,
                                           .password = none,
                                           .body = came->body,
                                           .body_bytes = came->body_bytes,
                                           .timeout = SIM_HTTP_TIMEOUT};
        if (server->web == NULL) {
            server->web = kit_web_new(server->target, server->worker);
        }
        struct sim_http_response response = respond(server, &request);
        pass_on(server, &response);
        sim_http_response_done(&response);
    }
    http_door_transfer(server->door);
}

static enum sim_server_state state_of(const struct kit_sink_server *server) {
    if (server->proxy == NULL || sim_tcp_proxy_is_idle(server->proxy)) {
        return SIM_SERVER_IDLE;
    }
    struct sim_tcp_sightings seen = sim_tcp_proxy_sightings(server->proxy);
    return seen.has_encrypted || seen.has_unknown ? SIM_SERVER_UNKNOWN : SIM_SERVER_BUSY;
}

void kit_sink_server_serve(struct kit_sink_server *server) {
    server->worker->server.state = SIM_SERVER_BUSY;
    watch_silence(server);
    if (server->proxy != NULL) {
        serve_proxy(server);
    } else if (server->door != NULL) {
        serve_door(server);
    }
    server->worker->server.silent_port = silent_port(server);
    server->worker->server.state = state_of(server);
}
