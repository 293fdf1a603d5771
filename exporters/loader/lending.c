/* Stands between a host and a plugin, with a table of functions for each side (lending.h). */
#include "exporters/loader/lending.h"

#include "exporters/clock-hook/linked.h"
#include "exporters/loader/gdb_request.h"
#include "exporters/loader/loader.h"
#include "exporters/loader/loans.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

struct instance {
    struct wg_exporter_plugin table; /* that the host calls */
    const struct wg_exporter_plugin *plugin;
    void *self;
    struct wg_exporter_ctx *ctx;
    struct instance *next;           /* in `calling` */
    struct wg_loans loans, response; /* of the current call */
    struct wg_exporter_str json;     /* among those loans */
};

static const struct wg_exporter_host *real_host;
static struct wg_exporter_host lending_host; /* a plugin may keep it in a global */
/* Instances that are in a call. There are several while calls wait for their sinks. */
static _Thread_local struct instance *calling;

/* --- what the plugin calls -------------------------------------------------------------------- */

static struct instance *caller_of(const struct wg_exporter_ctx *ctx) {
    struct instance *instance = calling;
    while (instance != NULL && instance->ctx != ctx) {
        instance = instance->next;
    }
    return instance;
}

static struct wg_exporter_str lend(const struct wg_exporter_ctx *ctx, struct wg_exporter_str text) {
    struct instance *instance = caller_of(ctx);
    return instance != NULL ? wg_loans_add(&instance->loans, text) : text;
}

static struct wg_exporter_str id(struct wg_exporter_ctx *ctx) {
    return lend(ctx, real_host->id(ctx));
}

static struct wg_exporter_str args_json(struct wg_exporter_ctx *ctx) {
    return lend(ctx, real_host->args_json(ctx));
}

static struct wg_exporter_str metadata(struct wg_exporter_ctx *ctx) {
    return lend(ctx, real_host->metadata(ctx));
}

static struct wg_exporter_str context(struct wg_exporter_ctx *ctx, uint32_t key) {
    return lend(ctx, real_host->context(ctx, key));
}

static struct wg_exporter_str record_json(struct wg_exporter_ctx *ctx,
                                          const struct wg_exporter_record *record) {
    struct wg_exporter_str json = real_host->record_json(ctx, record);
    struct instance *instance = caller_of(ctx);
    if (instance == NULL || json.ptr == NULL) {
        return json;
    }
    if (instance->json.ptr == NULL) {
        instance->json = wg_loans_add(&instance->loans, json);
    }
    return instance->json;
}

/* The previous response ends only now, because the request may have quoted it. */
static int32_t lend_response(const struct wg_exporter_ctx *ctx, int32_t result,
                             struct wg_exporter_http_response *response) {
    struct instance *instance = caller_of(ctx);
    bool has_response = (result == WG_EXPORTER_OK || result == WG_EXPORTER_RETRY) &&
                        response != NULL && response->struct_size >= sizeof *response;
    if (instance != NULL && has_response) {
        struct wg_loans previous = instance->response;
        instance->response = (struct wg_loans){0};
        response->headers = wg_loans_add(&instance->response, response->headers);
        response->body = wg_loans_add(&instance->response, response->body);
        response->error = wg_loans_add(&instance->response, response->error);
        wg_loans_recall(&previous);
    }
    return result;
}

/* A host that rejects the call leaves the response as it is, with whatever pointers. */
static void clear_texts(struct wg_exporter_http_response *response) {
    if (response != NULL && response->struct_size >= sizeof *response) {
        response->headers = response->body = response->error = (struct wg_exporter_str){NULL, 0};
    }
}

/* The body of a function that may wait, in real time or on another stack. */
#define WITH_REAL_CLOCKS(call)                                                                     \
    bool was_followed = wg_clock_follow(false);                                                    \
    int32_t result = call;                                                                         \
    wg_clock_follow(was_followed);                                                                 \
    return result

static int32_t sink_put(struct wg_exporter_ctx *ctx, int64_t position,
                        struct wg_exporter_str document) {
    WITH_REAL_CLOCKS(real_host->sink_put(ctx, position, document));
}

static int32_t sink_flush(struct wg_exporter_ctx *ctx) {
    WITH_REAL_CLOCKS(real_host->sink_flush(ctx));
}

static int32_t sink_clear(struct wg_exporter_ctx *ctx) {
    WITH_REAL_CLOCKS(real_host->sink_clear(ctx));
}

static int32_t file_append(struct wg_exporter_ctx *ctx, struct wg_exporter_str name,
                           int64_t position, struct wg_exporter_str bytes) {
    WITH_REAL_CLOCKS(real_host->file_append(ctx, name, position, bytes));
}

static int32_t file_sync(struct wg_exporter_ctx *ctx, struct wg_exporter_str name) {
    WITH_REAL_CLOCKS(real_host->file_sync(ctx, name));
}

static int32_t http_start(struct wg_exporter_ctx *ctx,
                          const struct wg_exporter_http_request *request, uint32_t timer) {
    WITH_REAL_CLOCKS(real_host->http_start(ctx, request, timer));
}

static int32_t http(struct wg_exporter_ctx *ctx, const struct wg_exporter_http_request *request,
                    struct wg_exporter_http_response *response) {
    clear_texts(response);
    WITH_REAL_CLOCKS(lend_response(ctx, real_host->http(ctx, request, response), response));
}

static int32_t http_take(struct wg_exporter_ctx *ctx, uint32_t timer,
                         struct wg_exporter_http_response *response) {
    clear_texts(response);
    WITH_REAL_CLOCKS(lend_response(ctx, real_host->http_take(ctx, timer, response), response));
}

static void use_host(const struct wg_exporter_host *host) {
    if (real_host != host) {
        real_host = host;
        lending_host = *host;
        lending_host.id = id;
        lending_host.args_json = args_json;
        lending_host.metadata = metadata;
        lending_host.context = context;
        lending_host.record_json = record_json;
        lending_host.sink_put = sink_put;
        lending_host.sink_flush = sink_flush;
        lending_host.sink_clear = sink_clear;
        lending_host.file_append = file_append;
        lending_host.file_sync = file_sync;
        lending_host.http = http;
        lending_host.http_start = http_start;
        lending_host.http_take = http_take;
    }
}

/* --- what the host calls ---------------------------------------------------------------------- */

static struct instance *begin_call(void *self) {
    struct instance *instance = self;
    instance->next = calling;
    calling = instance;
    wg_clock_begin_call();
    return instance;
}

static int32_t end_call(struct instance *instance, int32_t result) {
    struct instance **link = &calling;
    wg_clock_follow(false);
    while (*link != NULL && *link != instance) {
        link = &(*link)->next;
    }
    if (*link != NULL) {
        *link = instance->next;
    }
    wg_loans_recall(&instance->loans);
    wg_loans_recall(&instance->response);
    instance->json = (struct wg_exporter_str){NULL, 0};
    return result;
}

static const struct wg_exporter_record *lend_record(struct instance *instance,
                                                    struct wg_exporter_record record) {
    record.rejection_reason = wg_loans_add(&instance->loans, record.rejection_reason);
    record.value = wg_loans_add(&instance->loans, record.value);
    record.agent = wg_loans_add(&instance->loans, record.agent);
    record.request_tool_name = wg_loans_add(&instance->loans, record.request_tool_name);
    struct wg_exporter_str bytes = {(const char *)&record, sizeof record};
    return (const void *)wg_loans_add(&instance->loans, bytes).ptr;
}

static int32_t configure(void *self) {
    struct instance *it = begin_call(self);
    return end_call(it, it->plugin->configure(it->self));
}

static int32_t open_it(void *self) {
    struct instance *it = self;
    wg_gdb_request_at_open(it->plugin);
    begin_call(it);
    return end_call(it, it->plugin->open(it->self));
}

static int32_t export_record(void *self, const struct wg_exporter_record *record) {
    struct instance *it = begin_call(self);
    return end_call(it, it->plugin->export_record(it->self, lend_record(it, *record)));
}

static int32_t accept_record(void *self, const struct wg_exporter_record *record) {
    struct instance *it = begin_call(self);
    return end_call(it, it->plugin->accept_record(it->self, lend_record(it, *record)));
}

static int32_t on_timer(void *self, uint32_t timer) {
    struct instance *it = begin_call(self);
    return end_call(it, it->plugin->on_timer(it->self, timer));
}

static int32_t close_it(void *self) {
    struct instance *it = begin_call(self);
    return end_call(it, it->plugin->close(it->self));
}

static int32_t purge(void *self) {
    struct instance *it = begin_call(self);
    return end_call(it, it->plugin->purge(it->self));
}

static void destroy(void *self) {
    struct instance *it = self;
    end_call(it, 0); /* one that was waiting may never have returned */
    wg_clock_begin_call();
    it->plugin->destroy(it->self);
    wg_clock_follow(false);
    free(it);
}

static struct wg_exporter_plugin table_for(const struct wg_exporter_plugin *plugin) {
    uint32_t offers = wg_loader_offers(plugin);
    return (struct wg_exporter_plugin){
        .struct_size = sizeof *plugin,
        .abi_major = plugin->abi_major,
        .abi_minor = plugin->abi_minor,
        .name = plugin->name,
        .version = plugin->version,
        .destroy = destroy,
        .configure = configure,
        .open = open_it,
        .export_record = export_record,
        .on_timer = plugin->on_timer != NULL ? on_timer : NULL,
        .close = close_it,
        .accept_record = (offers & WG_EXPORTER_CAN_ACCEPT_RECORD) != 0 ? accept_record : NULL,
        .purge = (offers & WG_EXPORTER_CAN_PURGE) != 0 ? purge : NULL};
}

void *wg_lending_create(const struct wg_exporter_plugin **plugin,
                        const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct instance *it = sim_must_zeros(sizeof *it);
    *it = (struct instance){.table = table_for(*plugin), .plugin = *plugin, .ctx = ctx};
    use_host(host);
    begin_call(it);
    it->self = it->plugin->create(&lending_host, ctx);
    end_call(it, 0);
    if (it->self == NULL) {
        free(it);
        return NULL;
    }
    *plugin = &it->table;
    return it;
}
