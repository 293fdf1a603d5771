/* Reads the services of a scenario and the sinks of its exporters (load_services.h). */
#include "sim/scenario/load_services.h"

#include "sim/base/memory.h"
#include "sim/os/secrets/environment.h"
#include "sim/run/faults/fault.h"
#include "sim/scenario/scenario_errors.h"
#include "sim/scenario/yaml_write.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define SERVICE(member) offsetof(struct sim_service_options, member)
#define MS ((uint64_t)WG_MS)
#define DAY ((uint64_t)WG_MINUTE * 60 * 24)
#define GIB (UINT64_C(1) << 30)
#define FROM_ENVIRONMENT "${env."
#define WORDS(name, ...)                                                                           \
    static const char *const name##_names[] = {__VA_ARGS__};                                       \
    static const struct sim_words name = {name##_names, SIM_COUNT_OF(name##_names)}

WORDS(kinds, "search", "table", "topic", "ring", "receiver", "database"); /* sim_service_kind */
WORDS(duplicates, "allowed", "forbidden");
WORDS(flavors, "elasticsearch", "opensearch");
WORDS(row_keys, "position", "key");
WORDS(conflicts, "refuse", "ignore");

/* Unlike other texts, it may be empty. */
static SIM_READER(read_body) {
    if (node->kind == SIM_YAML_SCALAR && node->len == 0) {
        ((struct sim_service_options *)target)->response_body = sim_must_copy("");
    } else {
        sim_read_text(loader, node, field, target);
    }
}

static const struct sim_field response_rows[] = {
    {"status", sim_read_count, SERVICE(response_status), 200, 299, false, NULL,
     "The HTTP status. Use the `service.*` faults for errors.", "200"},
    {"body", read_body, SERVICE(response_body), 0, 0, false, NULL,
     "The response body; may be empty. `${count}` is the number of records in the request; "
     "`${partitionId}` and `${position}` are those of the last one.",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"contentType", sim_read_text, SERVICE(response_type), 0, 0, false, NULL, "Its `Content-Type`.",
     "application/json"},
};
static SIM_TABLE(response_keys, response_rows);

static const struct sim_field service_rows[] = {
    {"id", sim_read_name, SERVICE(id), 0, 0, true, NULL,
     "The service's name; unique among the services."},
    {"type", sim_read_word, SERVICE(kind), 0, 0, true, &kinds,
     "The kind of system that is simulated (docs/reference/services.md)."},
    {"latency", sim_read_latency, SERVICE(latency), 0, DAY, false, NULL,
     "Response latency: a minimum (`base`) plus a random delay with mean `jitter`.", "3ms"},
    {"maxRequestSize", sim_read_size, SERVICE(max_request_bytes), 1, GIB, false, NULL,
     "Larger requests are rejected with 413.", "100MiB"},
    {"syncEvery", sim_read_duration, SERVICE(sync_every), 0, DAY, false, NULL,
     "How often acknowledged writes become durable; 0s means before the response is sent.", "0s"},
    {"duplicates", sim_read_word, SERVICE(forbids_duplicates), 0, 0, false, &duplicates,
     "Whether the service may store a record twice; by default all types except search and "
     "database may."},
    {"token", sim_read_text, SERVICE(token), 0, 0, false, NULL,
     "Requests without it in their Authorization header are rejected with 401."},
    {"records", sim_read_text, SERVICE(records_path), 0, 0, false, NULL,
     "Not for search: where the records are in a request, as in `events` or `records.value`; "
     "found automatically unless given."},
    {"response", sim_read_mapping, 0, 0, 0, false, NULL,
     "Not for search: the response to a successful write.", NULL, &response_keys},
    {"refresh", sim_read_duration, SERVICE(refresh), 0, DAY, false, NULL,
     "search: delay until a write becomes visible to searches.", "1s"},
    {"flavor", sim_read_word, SERVICE(is_opensearch), 0, 0, false, &flavors,
     "search: the product to emulate.", "elasticsearch"},
    {"indexPrefix", sim_read_text, SERVICE(index_prefix), 0, 0, false, NULL,
     "search: the prefix under which web applications look for their indices."},
    {"diskSize", sim_read_size, SERVICE(disk_bytes), 0, 1024 * 1024 * GIB, false, NULL,
     "search: writes are rejected with 429 once all versions of the documents take this much; "
     "0B means no limit.",
     "0B"},
    {"unique", sim_read_word, SERVICE(row_key), 0, 0, false, &row_keys,
     "table: whether the unique key is partition and position, or the record's key.", "position"},
    {"onConflict", sim_read_word, SERVICE(ignores_conflicts), 0, 0, false, &conflicts,
     "table: whether a row with an existing key fails the request with 409 or is dropped.",
     "refuse"},
    {"maxMessageSize", sim_read_size, SERVICE(max_message_bytes), 1, GIB, false, NULL,
     "topic: a larger document fails the request with 413.", "1MiB"},
    {"capacity", sim_read_count, SERVICE(capacity), 1, 100000000, false, NULL,
     "ring: capacity, in records.", "10000"},
    {"readBatch", sim_read_count, SERVICE(read_batch), 1, 100000000, false, NULL,
     "ring: number of records that the reader consumes at a time.", "100"},
    {"readEvery", sim_read_duration, SERVICE(read_every), MS, DAY, false, NULL,
     "ring: how often the reader polls.", "100ms"},
    {"silence", sim_read_duration, SERVICE(silence), 0, DAY, false, NULL,
     "receiver: report when no heartbeat has arrived for this long; 0s means never.", "0s"},
    {"canary", sim_read_text, SERVICE(canary), 0, 0, false, NULL,
     "receiver: the process whose incidents are heartbeats; by default every alert is a "
     "heartbeat."},
    {"replicationLag", sim_read_duration, SERVICE(replication_lag), 0, DAY, false, NULL,
     "database: how long a commit takes to reach the replicas.", "0s"},
};
SIM_TABLE(sim_service_keys, service_rows);

static const struct {
    const char *key;
    enum sim_service_kind kind;
} own_keys[] = {{"refresh", SIM_SERVICE_SEARCH},     {"flavor", SIM_SERVICE_SEARCH},
                {"indexPrefix", SIM_SERVICE_SEARCH}, {"unique", SIM_SERVICE_TABLE},
                {"onConflict", SIM_SERVICE_TABLE},   {"maxMessageSize", SIM_SERVICE_TOPIC},
                {"capacity", SIM_SERVICE_RING},      {"readBatch", SIM_SERVICE_RING},
                {"readEvery", SIM_SERVICE_RING},     {"silence", SIM_SERVICE_RECEIVER},
                {"canary", SIM_SERVICE_RECEIVER},    {"diskSize", SIM_SERVICE_SEARCH},
                {"replicationLag", SIM_SERVICE_DATABASE}};

/* Unlike the others, these do not store any document that is posted to them. */
static bool has_own_protocol(uint32_t kind) {
    return kind == SIM_SERVICE_SEARCH || kind == SIM_SERVICE_DATABASE;
}

bool sim_service_has_key(uint32_t kind, const char *key) {
    for (size_t i = 0; i < SIM_COUNT_OF(own_keys); i++) {
        if (strcmp(own_keys[i].key, key) == 0) {
            return own_keys[i].kind == kind;
        }
    }
    if (strcmp(key, "records") == 0 || strcmp(key, "response") == 0) {
        return !has_own_protocol(kind);
    }
    if (kind == SIM_SERVICE_DATABASE) {
        return strcmp(key, "syncEvery") != 0 && strcmp(key, "token") != 0;
    }
    return kind != SIM_SERVICE_RECEIVER || strcmp(key, "syncEvery") != 0;
}

static const struct sim_service_options standard = {.kind = UINT32_MAX,
                                                    .latency = {3 * WG_MS, 0},
                                                    .max_request_bytes = 100 << 20,
                                                    .refresh = WG_SECOND,
                                                    .max_message_bytes = SIM_DEFAULT_MESSAGE_BYTES,
                                                    .capacity = 10000,
                                                    .read_batch = 100,
                                                    .read_every = 100 * WG_MS};

void sim_service_options_done(struct sim_service_options *service) {
    free(service->id);
    free(service->token);
    free(service->expanded_token);
    free(service->index_prefix);
    free(service->canary);
    free(service->records_path);
    free(service->response_body);
    free(service->response_type);
}

/* --- services --------------------------------------------------------------------------------- */

static bool has_process(const struct sim_scenario *scenario, const char *id) {
    bool found = strcmp(id, "one-task") == 0;
    for (uint32_t i = 0; i < scenario->process_count && !found; i++) {
        found = scenario->processes[i].id != NULL && strcmp(scenario->processes[i].id, id) == 0;
    }
    return found;
}

static SIM_READER(read_one_service) {
    struct sim_service_options *service = target;
    (void)field;
    *service = standard;
    if (!sim_load_fields(loader, node, service_rows, SIM_COUNT_OF(service_rows), service) ||
        service->kind == UINT32_MAX) {
        return;
    }
    if (service->token != NULL) {
        service->expanded_token = sim_env_expand(service->token, SIM_ENV_PLAIN);
    }
    if (sim_find_key(node, "duplicates") == NULL) {
        service->forbids_duplicates = has_own_protocol(service->kind);
    }
    for (size_t i = 0; i < SIM_COUNT_OF(service_rows); i++) {
        const struct sim_yaml_node *value = sim_find_key(node, service_rows[i].key);
        if (value != NULL && !sim_service_has_key(service->kind, service_rows[i].key)) {
            sim_load_error(loader, value, SIM_WG_CONFLICT, "a service of type `%s` has no `%s`",
                           kinds.names[service->kind], service_rows[i].key);
        }
    }
    if (service->response_type != NULL && strpbrk(service->response_type, "\r\n") != NULL) {
        sim_load_error(loader, sim_find_key(node, "response"), SIM_WG_UNKNOWN_VALUE,
                       "`contentType` must be a single line");
    }
    if (service->canary != NULL && !has_process(loader->scenario, service->canary)) {
        sim_load_error(loader, sim_find_key(node, "canary"), SIM_WG_REFERENCE,
                       "unknown process `%.60s`", service->canary);
    }
}

/* Index + 1; 0 = none is called so. */
static uint32_t find_service(const struct sim_scenario *scenario, const char *id) {
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        if (scenario->services[i].id != NULL && strcmp(scenario->services[i].id, id) == 0) {
            return i + 1;
        }
    }
    return 0;
}

SIM_READER(sim_read_services) {
    struct sim_scenario *scenario = target;
    (void)field;
    scenario->services = sim_load_list(loader, node, sizeof *scenario->services, SIM_SERVICES_MAX,
                                       read_one_service, &scenario->service_count);
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const char *id = scenario->services[i].id;
        if (id != NULL && find_service(scenario, id) != i + 1) {
            sim_load_error(loader, node->items[i], SIM_WG_DUPLICATE_ID,
                           "duplicate service id `%s`", id);
        }
    }
}

SIM_READER(sim_read_service) {
    const struct sim_scenario *scenario = loader->scenario;
    const char *text = sim_scalar_text(loader, node), *ids[SIM_SERVICES_MAX];
    uint32_t number = text == NULL ? 0 : find_service(scenario, text);
    size_t count = 0;
    memcpy((char *)target + field->offset, &number, sizeof number);
    if (text == NULL || number != 0) {
        return;
    }
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        ids[count] = scenario->services[i].id;
        count += ids[count] != NULL;
    }
    struct sim_diagnostic *entry =
        sim_load_error(loader, node, SIM_WG_REFERENCE, "unknown service `%.60s`", text);
    if (count > 0) {
        sim_help_nearest(entry, text, ids, count);
    } else {
        sim_diagnostic_help(entry, "define it under `services`");
    }
}

void sim_check_service_fault(struct sim_loader *loader, const struct sim_yaml_node *node,
                             uint32_t kind, uint32_t service) {
    const struct sim_scenario *scenario = loader->scenario;
    const struct sim_fault_row *row = sim_fault_row(kind);
    if (row->targets != SIM_TARGETS_SERVICE) {
        if (service != 0) {
            sim_load_error(loader, node, SIM_WG_CONFLICT, "`%s` does not apply to services",
                           row->name);
        }
        return;
    }
    bool fits = loader->diagnostics->errors > 0; /* then the services may not be what was meant */
    for (uint32_t i = 0; i <= scenario->service_count && !fits; i++) {
        fits = (service == 0 || service == i + 1) && sim_fault_fits_service(row, scenario, i);
    }
    if (fits) {
        return;
    }
    char types[80] = "";
    for (size_t i = 0; i < kinds.count; i++) {
        size_t used = strlen(types);
        if ((row->service.kinds >> i & 1) != 0) {
            snprintf(types + used, sizeof types - used, "%s%s", used == 0 ? "" : ", ",
                     kinds.names[i]);
        }
    }
    sim_load_error(loader, node, SIM_WG_CONFLICT, "`%s` needs a service of type %s", row->name,
                   types);
}

/* --- sinks ------------------------------------------------------------------------------------ */

static void refuse_secret(struct sim_loader *loader, const struct sim_yaml_node *node) {
    struct sim_diagnostic *entry =
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "a secret of a real sink must not be written in the scenario");
    sim_diagnostic_help(entry, "put it into the environment and write \"${env.NAME}\"");
}

/* Only user:${env.NAME}@host keeps the password out of the scenario. */
static bool has_literal_login(const char *authority, size_t len) {
    const char *at = memchr(authority, '@', len);
    const char *colon = at == NULL ? NULL : memchr(authority, ':', (size_t)(at - authority));
    return at != NULL && (colon == NULL || strstr(colon, FROM_ENVIRONMENT) != colon + 1 ||
                          strchr(colon, '}') != at - 1);
}

SIM_READER(sim_read_url) {
    const char *text = sim_scalar_text(loader, node);
    if (text == NULL) {
        return;
    }
    bool is_http = strncasecmp(text, "http://", 7) == 0 || strncasecmp(text, "https://", 8) == 0;
    const char *host = is_http ? strstr(text, "://") + 3 : text;
    size_t host_bytes = strcspn(host, "/?#");
    if ((!is_http && strstr(text, FROM_ENVIRONMENT) != text) || host_bytes == 0 ||
        strpbrk(text, " \t\r\n") != NULL) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE, "not an HTTP or HTTPS URL");
        sim_diagnostic_help(entry, "as in http://localhost:9200, or \"${env.NAME}\"");
    } else if (has_literal_login(host, host_bytes)) {
        refuse_secret(loader, node);
    } else {
        sim_read_text(loader, node, field, target);
    }
}

static bool names_secret(const char *key) {
    static const char *const endings[] = {"password", "token",   "secret",       "apikey",
                                          "api_key",  "api-key", "authorization"};
    size_t len = strlen(key);
    for (size_t i = 0; i < SIM_COUNT_OF(endings); i++) {
        size_t tail = strlen(endings[i]);
        if (len >= tail && strcasecmp(key + len - tail, endings[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* Switches and numbers, as in `useToken: false`, are settings. */
static bool is_literal_text(const struct sim_yaml_node *node) {
    const char *text = node->text;
    return strspn(text, "0123456789") < node->len && strcasecmp(text, "null") != 0 &&
           strcasecmp(text, "true") != 0 && strcasecmp(text, "false") != 0 &&
           strstr(text, FROM_ENVIRONMENT) == NULL && strstr(text, SIM_SECRET_REFERENCE) == NULL;
}

static void check_secrets(struct sim_loader *loader, const struct sim_yaml_node *node) {
    for (uint32_t i = 0; node != NULL && i < node->item_count; i++) {
        const struct sim_yaml_node *item = node->items[i];
        const char *key =
            node->kind == SIM_YAML_MAPPING && i % 2 == 1 ? node->items[i - 1]->text : NULL;
        if (item->kind != SIM_YAML_SCALAR) {
            check_secrets(loader, item);
        } else if (key != NULL && names_secret(key) && is_literal_text(item)) {
            refuse_secret(loader, item);
        }
    }
}

/* The kind of service that a built-in exporter is made for; UINT32_MAX = none. */
static uint32_t kind_for(const char *type) {
    if (type != NULL && (strcmp(type, "elasticsearch") == 0 || strcmp(type, "camunda") == 0)) {
        return SIM_SERVICE_SEARCH;
    }
    if (type != NULL && strcmp(type, "rdbms") == 0) {
        return SIM_SERVICE_DATABASE;
    }
    return type != NULL && strcmp(type, "webhook") == 0 ? SIM_SERVICE_RECEIVER : UINT32_MAX;
}

uint32_t sim_provide_service(struct sim_loader *loader, const struct sim_yaml_node *node,
                             uint32_t kind, uint32_t nth) {
    struct sim_scenario *scenario = loader->scenario;
    uint32_t count = scenario->service_count, found = 0;
    char id[32];
    for (uint32_t i = 0; i < count; i++) {
        if (scenario->services[i].kind == kind && found++ == nth) {
            return i + 1;
        }
    }
    snprintf(id, sizeof id, "%s-%u", kinds.names[kind], nth + 1);
    id[nth == 0 ? strlen(kinds.names[kind]) : strlen(id)] = '\0';
    if (count == SIM_SERVICES_MAX || find_service(scenario, id) != 0) {
        sim_load_error(loader, node, SIM_WG_MISSING, "it needs a service of type `%s`",
                       kinds.names[kind]);
        return 0;
    }
    scenario->services = sim_must_realloc(scenario->services, (count + 1) * sizeof standard);
    scenario->services[count] = standard;
    scenario->services[count].id = sim_must_copy(id);
    scenario->services[count].kind = kind;
    scenario->services[count].forbids_duplicates = has_own_protocol(kind);
    return ++scenario->service_count;
}

/* Built-in exporters that would quietly write elsewhere, or never be understood. */
static void check_fit(struct sim_loader *loader, const struct sim_yaml_node *sink,
                      const struct sim_exporter_options *exporter) {
    uint32_t wanted = kind_for(exporter->type);
    bool fits = wanted != UINT32_MAX && wanted != SIM_SERVICE_DATABASE;
    if (exporter->service != 0) {
        uint32_t kind = loader->scenario->services[exporter->service - 1].kind;
        fits = (kind == wanted || (!has_own_protocol(kind) && !has_own_protocol(wanted))) &&
               strcmp(exporter->type, "ndjson") != 0;
    }
    if (!fits) {
        sim_load_error(loader, sink, SIM_WG_CONFLICT, "an exporter of type `%s` cannot write to %s",
                       exporter->type, exporter->service != 0 ? "this service" : "a `url`");
    }
}

void sim_load_sink(struct sim_loader *loader, const struct sim_yaml_node *node,
                   struct sim_exporter_options *exporter) {
    const struct sim_yaml_node *sink = sim_find_key(node, "sink");
    if (exporter->service == 0 && exporter->url == NULL && kind_for(exporter->type) != UINT32_MAX) {
        exporter->service = sim_provide_service(loader, node, kind_for(exporter->type), 0);
    }
    if (exporter->service == 0 && exporter->url == NULL) {
        if (loader->diagnostics->errors == 0 && exporter->database == NULL &&
            strstr(exporter->args_json, "${sink.url}") != NULL) {
            sim_load_error(loader, sim_find_key(node, "args"), SIM_WG_MISSING,
                           "`${sink.url}` needs `service` or `url` under `sink`");
        }
    } else if (exporter->service != 0 && (exporter->url != NULL || exporter->contents != NULL)) {
        sim_load_error(loader, sink, SIM_WG_CONFLICT, "`service` and `%s` are mutually exclusive",
                       exporter->url != NULL ? "url" : "contents");
    } else if (exporter->service != 0 && sink != NULL && sink->kind == SIM_YAML_MAPPING &&
               sim_find_key(sink, "latency") != NULL) {
        sim_load_error(loader, sink, SIM_WG_CONFLICT,
                       "set the `latency` of a service under `services`");
    } else if (exporter->service != 0 && kind_for(exporter->type) != SIM_SERVICE_DATABASE &&
               loader->scenario->services[exporter->service - 1].kind == SIM_SERVICE_DATABASE) {
        sim_load_error(loader, sink, SIM_WG_CONFLICT,
                       "only the `rdbms` exporter can write to a service of type `database`");
    } else if (exporter->type != NULL && strcmp(exporter->type, "stdio") != 0) {
        check_fit(loader, sink, exporter);
    }
    if (exporter->url != NULL) {
        check_secrets(loader, sim_find_key(node, "args"));
    }
}
