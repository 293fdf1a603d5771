/* Queues records, and puts them into the simulated sink once a second. -DLIMIT=N bounds the queue.
 * While the sink fails, each record costs PAUSE_MS, an expression of the `count` in the queue.
 * With -DREOPENS, a full queue is dropped, and its records are requested again. */
#include <waggle/exporter.h>

#include <stdlib.h>
#include <string.h>

#ifndef LIMIT
#define LIMIT SIZE_MAX
#endif
#ifndef PAUSE_MS
#define PAUSE_MS 0
#endif

enum { FLUSH_TIMER = 1, MS = 1000000, SECOND = 1000 * MS };

struct entry {
    int64_t position;
    char *document;
};

struct queue {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    struct entry *entries;
    size_t count, capacity;
    int has_failed;
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct queue *queue = malloc(sizeof *queue);
    if (queue != NULL) {
        *queue = (struct queue){.host = host, .ctx = ctx};
    }
    return queue;
}

static void drop_entries(struct queue *queue) {
    while (queue->count > 0) {
        free(queue->entries[--queue->count].document);
    }
}

static void destroy(void *instance) {
    struct queue *queue = instance;
    drop_entries(queue);
    free(queue->entries);
    free(queue);
}

static int32_t do_nothing(void *instance) {
    (void)instance;
    return WG_EXPORTER_OK;
}

static int32_t open_it(void *instance) {
    struct queue *queue = instance;
    if (queue->count > 0) {
        queue->host->request_replay(queue->ctx, queue->entries[0].position - 1);
        drop_entries(queue);
    }
    return queue->host->schedule(queue->ctx, FLUSH_TIMER, SECOND);
}

static int make_room(struct queue *queue) {
    if (queue->count == queue->capacity) {
        size_t capacity = 2 * queue->capacity + 1;
        struct entry *entries = realloc(queue->entries, capacity * sizeof *entries);
        if (entries == NULL) {
            return 0;
        }
        queue->entries = entries;
        queue->capacity = capacity;
    }
    return 1;
}

static int64_t pause_at(size_t count) {
    (void)count;
    return (int64_t)(PAUSE_MS) * MS;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct queue *queue = instance;
#ifdef REOPENS
    if (queue->count == LIMIT) {
        return WG_EXPORTER_REOPEN;
    }
#endif
    if (queue->count == LIMIT || !make_room(queue)) {
        return WG_EXPORTER_RETRY;
    }
    queue->host->spend(queue->ctx, queue->has_failed ? pause_at(queue->count) : 0);
    struct wg_exporter_str json = queue->host->record_json(queue->ctx, record);
    char *document = strndup(json.ptr, json.len);
    if (document == NULL) {
        return WG_EXPORTER_RETRY;
    }
    queue->entries[queue->count++] = (struct entry){record->position, document};
    return WG_EXPORTER_OK;
}

static int store(const struct queue *queue) {
    for (const struct entry *each = queue->entries; each < queue->entries + queue->count; each++) {
        struct wg_exporter_str document = {each->document, strlen(each->document)};
        if (queue->host->sink_put(queue->ctx, each->position, document) != WG_EXPORTER_OK) {
            return 0;
        }
    }
    return queue->host->sink_flush(queue->ctx) == WG_EXPORTER_OK;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct queue *queue = instance;
    queue->has_failed = queue->count > 0 && !store(queue);
    if (queue->count > 0 && !queue->has_failed) {
        int64_t last = queue->entries[queue->count - 1].position;
        queue->host->acknowledge(queue->ctx, last, (struct wg_exporter_str){0});
        drop_entries(queue);
    }
    return queue->host->schedule(queue->ctx, timer, SECOND);
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "queue",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = do_nothing,
                                                     .open = open_it,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = do_nothing};
    return major == WG_EXPORTER_ABI_MAJOR && minor >= 4 ? &plugin : NULL;
}
