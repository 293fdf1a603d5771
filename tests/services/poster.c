/* An exporter that posts each JOB record by itself. Words in its args give it habits. */
#include "waggle/exporter.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct poster {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char args[512], url[256];
    int64_t waiting;
};

static struct wg_exporter_str text(const char *chars) {
    return (struct wg_exporter_str){chars, strlen(chars)};
}

static bool has(const struct poster *poster, const char *habit) {
    return strstr(poster->args, habit) != NULL;
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct poster *poster = calloc(1, sizeof *poster);
    struct wg_exporter_str args = host->args_json(ctx);
    poster->host = host;
    poster->ctx = ctx;
    snprintf(poster->args, sizeof poster->args, "%.*s", (int)args.len, args.ptr);
    if (has(poster, "\"url\"")) {
        sscanf(strstr(poster->args, "\"url\""), "\"url\":\"%255[^\"]", poster->url);
    }
    return poster;
}

static int32_t configure(void *self) {
    struct poster *poster = self;
    struct wg_exporter_filter jobs = {sizeof jobs, 0, UINT64_MAX, {1}};
    return poster->host->set_filter(poster->ctx, &jobs);
}

static int32_t nothing(void *self) {
    (void)self;
    return WG_EXPORTER_OK;
}

static int32_t conclude(struct poster *poster, const struct wg_exporter_http_response *response,
                        int64_t position) {
    if (response->status != 200 && !has(poster, "careless")) {
        poster->host->log(poster->ctx, 0, response->status == 0 ? response->error : response->body);
        return WG_EXPORTER_RETRY;
    }
    return poster->host->acknowledge(poster->ctx, position, (struct wg_exporter_str){NULL, 0});
}

static int32_t export_record(void *self, const struct wg_exporter_record *record) {
    struct poster *poster = self;
    struct wg_exporter_http_response response = {.struct_size = sizeof response};
    struct wg_exporter_http_request request = {
        .struct_size = sizeof request,
        .method = text("POST"),
        .url = text(poster->url),
        .user = text(has(poster, "login") ? "me" : ""),
        .password = text("${env.HOOK_TOKEN}"),
        .body = poster->host->record_json(poster->ctx, record),
        .timeout_ns = 1000000000};
    if (has(poster, "binary")) {
        request.body = record->value;
        request.positions = &record->position;
        request.position_count = 1;
    }
    if (has(poster, "later")) {
        poster->waiting = record->position;
        poster->host->http_start(poster->ctx, &request, 7);
        return poster->host->http_take(poster->ctx, 7, &response);
    }
    while (poster->host->http(poster->ctx, &request, &response) != WG_EXPORTER_OK &&
           has(poster, "stubborn")) {
    }
    return conclude(poster, &response, record->position);
}

static int32_t on_timer(void *self, uint32_t timer) {
    struct poster *poster = self;
    struct wg_exporter_http_response response = {.struct_size = sizeof response};
    poster->host->http_take(poster->ctx, timer, &response);
    return poster->host->complete(poster->ctx, poster->waiting,
                                  conclude(poster, &response, poster->waiting));
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t host_abi_major, uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "poster",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = free,
                                                     .configure = configure,
                                                     .open = nothing,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = nothing};
    return host_abi_major == 0 && host_abi_minor >= 4 ? &plugin : NULL;
}
