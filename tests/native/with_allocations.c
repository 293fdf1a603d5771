/* Keeps a batch on the heap, and writes it to the default sink when its timer fires. BUG selects
 * what it does without memory. */
#include "waggle/exporter.h"

#include <stdlib.h>
#include <string.h>

enum bug { none, aborts, aborts_anyway, unchecked, forgets_batch, drops_record };
#ifndef BUG
#define BUG none
#endif
enum { FLUSH_TIMER = 1, FLUSH_NS = 500000000, MOST_RECORDS = 100 };

struct entry {
    int64_t position;
    struct wg_exporter_str json;
};

struct exporter {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    struct entry *batch;
    size_t count;
    int64_t accepted;
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct exporter *e = calloc(1, sizeof *e);
    if (e != NULL) {
        *e = (struct exporter){.host = host, .ctx = ctx};
    } else if (BUG == aborts) {
        abort();
    }
    return e;
}

static void empty_batch(struct exporter *e) {
    while (e->count > 0) {
        free((char *)e->batch[--e->count].json.ptr);
    }
    free(e->batch);
    e->batch = NULL;
}

static void destroy(void *self) {
    empty_batch(self);
    free(self);
}

static int32_t do_nothing(void *self) { return WG_EXPORTER_OK; }

static int32_t schedule(void *self) {
    struct exporter *e = self;
    return e->host->schedule(e->ctx, FLUSH_TIMER, FLUSH_NS);
}

static void flush(struct exporter *e) {
    int32_t result = WG_EXPORTER_OK;
    for (size_t i = 0; i < e->count && result == WG_EXPORTER_OK; i++) {
        result = e->host->sink_put(e->ctx, e->batch[i].position, e->batch[i].json);
    }
    if (e->accepted > 0 && result == WG_EXPORTER_OK &&
        e->host->sink_flush(e->ctx) == WG_EXPORTER_OK) {
        e->host->acknowledge(e->ctx, e->accepted, (struct wg_exporter_str){0});
        e->accepted = 0;
        empty_batch(e);
    }
}

static int32_t on_timer(void *self, uint32_t timer) {
    flush(self);
    return schedule(self);
}

static int32_t without_memory(struct exporter *e, int64_t position) {
    if (BUG == aborts) {
        abort();
    }
    e->accepted = BUG == drops_record ? position : e->accepted;
    return BUG == drops_record ? WG_EXPORTER_OK : WG_EXPORTER_RETRY;
}

static int32_t export_record(void *self, const struct wg_exporter_record *record) {
    struct exporter *e = self;
    if (e->count >= MOST_RECORDS) {
        flush(e);
    }
    if (e->count >= MOST_RECORDS) {
        return WG_EXPORTER_RETRY;
    }
    struct wg_exporter_str json = e->host->record_json(e->ctx, record);
    struct entry *batch = realloc(e->batch, (e->count + 1) * sizeof *batch);
    if (batch == NULL) {
        return without_memory(e, record->position);
    }
    e->batch = batch;
    char *copy = malloc(json.len);
    if (BUG == aborts_anyway) {
        abort();
    }
    if (copy == NULL && BUG == forgets_batch && e->count == 0) {
        e->batch = NULL;
    }
    if (copy == NULL && BUG != unchecked) {
        return without_memory(e, record->position);
    }
    memcpy(copy, json.ptr, json.len); /* unchecked */
    batch[e->count++] = (struct entry){e->accepted = record->position, {copy, json.len}};
    return WG_EXPORTER_OK;
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "with-allocations",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = do_nothing,
                                                     .open = schedule,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = do_nothing};
    return major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
