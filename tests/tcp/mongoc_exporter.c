/* An exporter for tests that upserts records into MongoDB with libmongoc, a batch at a time. Its
 * client has no threads, so one connection carries both the heartbeats and the writes.
 * Its only argument is `url`, with the database. */
#include <waggle/exporter.h>

#include <mongoc/mongoc.h>
#include <stdlib.h>

enum { FLUSH = 1, BATCH = 25 };
#define FLUSH_AFTER_NS INT64_C(1000000000)

struct exporter {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    mongoc_client_t *client;
    mongoc_collection_t *records;
    int64_t batch[BATCH];
    int count;
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct exporter *exporter = calloc(1, sizeof *exporter);
    if (exporter != NULL) {
        exporter->host = host;
        exporter->ctx = ctx;
    }
    return exporter;
}

static int32_t configure(void *self) {
    struct exporter *exporter = self;
    struct wg_exporter_str json = exporter->host->args_json(exporter->ctx);
    bson_t *args = bson_new_from_json((const uint8_t *)json.ptr, (ssize_t)json.len, NULL);
    bson_iter_t url;
    mongoc_init();
    if (args != NULL && bson_iter_init_find(&url, args, "url") && BSON_ITER_HOLDS_UTF8(&url)) {
        exporter->client = mongoc_client_new(bson_iter_utf8(&url, NULL));
    }
    bson_destroy(args);
    if (exporter->client == NULL) {
        return WG_EXPORTER_RETRY;
    }
    const char *database = mongoc_uri_get_database(mongoc_client_get_uri(exporter->client));
    exporter->records = mongoc_client_get_collection(exporter->client, database, "records");
    return WG_EXPORTER_OK;
}

static bool store(const struct exporter *exporter) {
    mongoc_bulk_operation_t *bulk =
        mongoc_collection_create_bulk_operation_with_opts(exporter->records, NULL);
    int32_t partition = (int32_t)exporter->host->partition_id(exporter->ctx);
    for (int i = 0; i < exporter->count; i++) {
        bson_t record = BSON_INITIALIZER;
        BSON_APPEND_INT32(&record, "partitionId", partition);
        BSON_APPEND_INT64(&record, "position", exporter->batch[i]);
        mongoc_bulk_operation_replace_one(bulk, &record, &record, true);
        bson_destroy(&record);
    }
    bool is_stored = mongoc_bulk_operation_execute(bulk, NULL, NULL) != 0;
    mongoc_bulk_operation_destroy(bulk);
    return is_stored;
}

static int32_t flush(void *self) {
    struct exporter *exporter = self;
    if (exporter->count == 0) {
        return WG_EXPORTER_OK;
    }
    if (!store(exporter)) {
        return WG_EXPORTER_RETRY;
    }
    int64_t last = exporter->batch[exporter->count - 1];
    exporter->count = 0;
    return exporter->host->acknowledge(exporter->ctx, last, (struct wg_exporter_str){NULL, 0});
}

static int32_t schedule_flush(const struct exporter *exporter) {
    return exporter->host->schedule(exporter->ctx, FLUSH, FLUSH_AFTER_NS);
}

/* With the unique index, a late request and its retry cannot both insert the same record. */
static int32_t open_it(void *self) {
    const struct exporter *exporter = self;
    static const char json[] =
        "{\"createIndexes\": \"records\", \"indexes\": [{\"name\": \"key\", "
        "\"key\": {\"partitionId\": 1, \"position\": 1}, \"unique\": true}]}";
    bson_t *command = bson_new_from_json((const uint8_t *)json, -1, NULL);
    bool exists =
        mongoc_collection_write_command_with_opts(exporter->records, command, NULL, NULL, NULL);
    bson_destroy(command);
    return exists ? schedule_flush(exporter) : WG_EXPORTER_RETRY;
}

static int32_t export_record(void *self, const struct wg_exporter_record *record) {
    struct exporter *exporter = self;
    if (exporter->count == 0 || exporter->batch[exporter->count - 1] < record->position) {
        exporter->batch[exporter->count++] = record->position;
    }
    return exporter->count == BATCH ? flush(self) : WG_EXPORTER_OK;
}

static int32_t on_timer(void *self, uint32_t timer) {
    (void)timer;
    flush(self);
    return schedule_flush(self);
}

static void destroy(void *self) {
    struct exporter *exporter = self;
    mongoc_collection_destroy(exporter->records);
    mongoc_client_destroy(exporter->client);
    free(exporter);
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t host_abi_major, uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "mongoc",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = configure,
                                                     .open = open_it,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = flush};
    (void)host_abi_minor;
    return host_abi_major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
