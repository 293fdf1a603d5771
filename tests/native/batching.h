/* What the C fixtures of the fuzzer share: they collect the JSON of events, store
 * it in batches, and sleep before they retry.
 * The includer defines `store` and `disconnect`. */
#include <waggle/exporter.h>

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { BATCH = 20, ATTEMPTS = 2, RETRY_US = 20000, FLUSH_TIMER = 1, SECOND = 1000000000 };
#ifndef FLUSH_DELAY
#define FLUSH_DELAY SECOND
#endif

struct batch {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char *url;
    void *client;
    char *documents[BATCH];
    int64_t positions[BATCH];
    int count, connections;
};

static int store(struct batch *batch);
static void disconnect(struct batch *batch);

static void warn(const struct batch *batch, const char *text) {
    batch->host->log(batch->ctx, 1, (struct wg_exporter_str){text, strlen(text)});
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct batch *batch = calloc(1, sizeof *batch);
    if (batch == NULL) {
        return NULL;
    }
    *batch = (struct batch){.host = host, .ctx = ctx};
    return batch;
}

static void drop_documents(struct batch *batch) {
    while (batch->count > 0) {
        free(batch->documents[--batch->count]);
    }
}

static void destroy(void *instance) {
    struct batch *batch = instance;
    disconnect(batch);
    drop_documents(batch);
    free(batch->url);
    free(batch);
}

static int32_t configure(void *instance) {
    struct batch *batch = instance;
    struct wg_exporter_str given = batch->host->args_json(batch->ctx);
    json_t *args = json_loadb(given.ptr, given.len, 0, NULL);
    const char *url = json_string_value(json_object_get(args, "url"));
    batch->url = strdup(url != NULL ? url : "");
    json_decref(args);
    struct wg_exporter_filter events = {sizeof events, 0, 1, {~0ull, ~0ull, ~0ull, ~0ull}};
    return batch->url != NULL ? batch->host->set_filter(batch->ctx, &events) : WG_EXPORTER_RETRY;
}

static int32_t flush(void *instance) {
    struct batch *batch = instance;
    for (int i = 0; i < ATTEMPTS && batch->count > 0; i++) {
        if (store(batch)) {
            int64_t last = batch->positions[batch->count - 1];
            drop_documents(batch);
            return batch->host->acknowledge(batch->ctx, last, (struct wg_exporter_str){0});
        }
        usleep(RETRY_US);
    }
    return batch->count > 0 ? WG_EXPORTER_RETRY : WG_EXPORTER_OK;
}

static int32_t open_it(void *instance) {
    struct batch *batch = instance;
    return batch->host->schedule(batch->ctx, FLUSH_TIMER, FLUSH_DELAY);
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct batch *batch = instance;
    if (batch->count == BATCH && flush(batch) != WG_EXPORTER_OK) {
        return WG_EXPORTER_RETRY;
    }
    struct wg_exporter_str json = batch->host->record_json(batch->ctx, record);
    batch->positions[batch->count] = record->position;
    if ((batch->documents[batch->count] = strndup(json.ptr, json.len)) == NULL) {
        return WG_EXPORTER_RETRY;
    }
    batch->count++;
    return WG_EXPORTER_OK;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct batch *batch = instance;
    flush(batch);
    return batch->host->schedule(batch->ctx, timer, FLUSH_DELAY);
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "batching",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = configure,
                                                     .open = open_it,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = flush};
    return major == WG_EXPORTER_ABI_MAJOR && minor >= 4 ? &plugin : NULL;
}
