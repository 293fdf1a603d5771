/* A host for one exporter on partition 1, whose requests go straight to the search engine. A whole
 * URL is of a node that is away, unless it begins with UP. */
#include "exporters/common/json_scan.h"
#include "tests/search/small_world.h"

#include "exporters/common/names.h"

#include <stdio.h>

#define UP "http://up.invalid"

static int32_t partition_id(struct wg_exporter_ctx *host) {
    (void)host;
    return 1;
}

static text_view args_json(struct wg_exporter_ctx *host) {
    return text_of(host->args);
}

static int32_t set_filter(struct wg_exporter_ctx *host, const struct wg_exporter_filter *filter) {
    host->filter = *filter;
    return WG_EXPORTER_OK;
}

static int32_t acknowledge(struct wg_exporter_ctx *host, int64_t position, text_view metadata) {
    host->acknowledged = position;
    host->metadata.len = 0;
    text_put(&host->metadata, metadata);
    return WG_EXPORTER_OK;
}

static int64_t last_position(struct wg_exporter_ctx *host) {
    return host->acknowledged;
}

static text_view metadata(struct wg_exporter_ctx *host) {
    return text_all(&host->metadata);
}

static int32_t schedule(struct wg_exporter_ctx *host, uint32_t timer, int64_t delay_ns) {
    host->is_due[timer] = delay_ns >= 0;
    return WG_EXPORTER_OK;
}

static int64_t now_ms(struct wg_exporter_ctx *host) {
    return sim_service_wall_ms(host->world);
}

static void log_line(struct wg_exporter_ctx *host, int32_t level, text_view text) {
    text_format(&host->log, "%d %.*s\n", level, TEXT_ARG(text));
}

static void metric(struct wg_exporter_ctx *host, text_view name, int64_t more) {
    text_format(&host->log, "%.*s+%lld\n", TEXT_ARG(name), (long long)more);
}

static text_view record_json(struct wg_exporter_ctx *host,
                             const struct wg_exporter_record *record) {
    (void)record;
    return host->json;
}

static int32_t skip(struct wg_exporter_ctx *host, int64_t position) {
    (void)host;
    (void)position;
    return WG_EXPORTER_OK;
}

static int32_t http_start(struct wg_exporter_ctx *host,
                          const struct wg_exporter_http_request *request, uint32_t timer) {
    size_t base = request->url.len > strlen(UP) && memcmp(request->url.ptr, UP, strlen(UP)) == 0
                      ? strlen(UP)
                      : 0;
    text_view path = {request->url.ptr + base, request->url.len - base};
    text_format(&host->requests, "%.*s %.*s\n%.*s\n", TEXT_ARG(request->method),
                TEXT_ARG(request->url), TEXT_ARG(request->body));
    host->started[timer].len = 0;
    if (scan_begins(path, '/')) {
        text_format(&host->started[timer], "%.*s %.*s\n%.*s", TEXT_ARG(request->method),
                    TEXT_ARG(path), TEXT_ARG(request->body));
    }
    return schedule(host, timer, 0);
}

static int32_t http_take(struct wg_exporter_ctx *host, uint32_t timer,
                         struct wg_exporter_http_response *response) {
    text_view body = text_all(&host->started[timer]);
    text_view request = text_cut(&body, '\n');
    if (request.len == 0) {
        return WG_EXPORTER_RETRY;
    }
    response->status = (int32_t)world_ask(host->world, request, body);
    response->body = world_answer(host->world);
    if (host->meddle != NULL) {
        host->meddle(response);
    }
    return WG_EXPORTER_OK;
}

static int32_t http(struct wg_exporter_ctx *host, const struct wg_exporter_http_request *request,
                    struct wg_exporter_http_response *response) {
    http_start(host, request, 0);
    return http_take(host, 0, response);
}

int32_t host_begin(struct wg_exporter_ctx *host, struct sim_service *world, wg_exporter_entry entry,
                   const char *args) {
    static const struct wg_exporter_host table = {.partition_id = partition_id,
                                                  .args_json = args_json,
                                                  .set_filter = set_filter,
                                                  .acknowledge = acknowledge,
                                                  .last_position = last_position,
                                                  .metadata = metadata,
                                                  .schedule = schedule,
                                                  .now_ms = now_ms,
                                                  .log = log_line,
                                                  .record_json = record_json,
                                                  .skip = skip,
                                                  .http = http,
                                                  .http_start = http_start,
                                                  .http_take = http_take,
                                                  .metric = metric};
    *host = (struct wg_exporter_ctx){.world = world,
                                     .args = args,
                                     .acknowledged = -1,
                                     .plugin = entry(WG_EXPORTER_ABI_MAJOR, WG_EXPORTER_ABI_MINOR)};
    host->instance = host->plugin->create(&table, host);
    return host->plugin->configure(host->instance);
}

void host_end(struct wg_exporter_ctx *host) {
    host->plugin->destroy(host->instance);
    text_free(&host->metadata);
    text_free(&host->log);
    text_free(&host->requests);
    for (uint32_t timer = 0; timer < HOST_TIMERS; timer++) {
        text_free(&host->started[timer]);
    }
}

int32_t host_export(struct wg_exporter_ctx *host, text_view json) {
    char type[64];
    snprintf(type, sizeof type, "%.*s", TEXT_ARG(scan_text(scan_get(json, "valueType"))));
    struct wg_exporter_record record = {.partition_id = 1,
                                        .position = scan_int_or(scan_get(json, "position"), -1),
                                        .key = scan_int_or(scan_get(json, "key"), -1),
                                        .timestamp_ms = scan_int_or(scan_get(json, "timestamp"), 0),
                                        .value_type = exporter_value_type(type),
                                        .broker_version = {8, 6, 0}};
    for (uint8_t intent = 0; intent < 32; intent++) {
        const char *name = wg_intent_name((uint8_t)record.value_type, intent);
        record.intent = name != NULL && text_is(scan_text(scan_get(json, "intent")), name)
                            ? intent
                            : record.intent;
    }
    host->json = json;
    return host->plugin->export_record(host->instance, &record);
}

void host_wait(struct wg_exporter_ctx *host, uint32_t turns) {
    for (uint32_t turn = 0; turn < turns; turn++) {
        for (uint32_t timer = 1; timer < HOST_TIMERS; timer++) {
            if (host->is_due[timer]) {
                host->is_due[timer] = false;
                host->plugin->on_timer(host->instance, timer);
            }
        }
    }
}

#define RECORD(position, key, type, intent, more)                                                  \
    "{\"partitionId\":1,\"position\":" #position ",\"key\":" #key ",\"timestamp\":1700000000000,"  \
    "\"valueType\":\"" #type "\",\"intent\":\"" #intent "\","                                      \
    "\"value\":{\"processInstanceKey\":7," more "}}"

const char *const host_story[HOST_STORY] = {
    RECORD(1, 7, PROCESS_INSTANCE, ELEMENT_ACTIVATING, "\"bpmnElementType\":\"PROCESS\""),
    RECORD(2, 8, PROCESS_INSTANCE, ELEMENT_ACTIVATING, "\"bpmnElementType\":\"TASK\""),
    RECORD(3, 9, VARIABLE, CREATED, "\"scopeKey\":7,\"name\":\"a\",\"value\":\"1\""),
    RECORD(4, 10, INCIDENT, CREATED, "\"elementInstanceKey\":8,\"errorMessage\":\"no\""),
    RECORD(5, 10, INCIDENT, RESOLVED, "\"elementInstanceKey\":8"),
    RECORD(6, 9, VARIABLE, UPDATED, "\"scopeKey\":7,\"name\":\"a\",\"value\":\"\\\"ééé\\\"\""),
    RECORD(7, 8, PROCESS_INSTANCE, ELEMENT_COMPLETED, "\"bpmnElementType\":\"TASK\""),
    RECORD(8, 7, PROCESS_INSTANCE, ELEMENT_COMPLETED, "\"bpmnElementType\":\"PROCESS\""),
};
