/* recorder: puts every record into the host's document sink.
 *
 * args: {"bulk": {"size": 1, "delay": "1s", "memoryLimit": "10MiB"},
 *        "filter": {"recordTypes": ["EVENT"], "valueTypes": ["JOB", ...]},
 *        "reopen": true,  after a failed write: be reopened, and request what was not flushed
 *        "rewind": 100,   when first opened, request that many acknowledged records again
 *        "metadataEvery": 3}  every third acknowledgement stores its position as metadata
 * A sampler is a recorder that also uses the newer filters: {"every": 2, "rejectIntent": 3}.
 * Invariant: a position is acknowledged only after the flush that made its document durable. */
#include "exporters/recorder/recorder.h"

#include "exporters/common/args.h"
#include "exporters/common/bulk_exporter.h"
#include "exporters/common/names.h"
#include "exporters/common/sink_document.h"

#include <stdlib.h>

struct recorder {
    struct exporter_bulk bulk; /* first: bulk_exporter.h */
    struct sink_document document;
    bool reopens, was_opened;
    int64_t rewind;
    int64_t every, rejected_intent; /* of a sampler */
    int64_t first_unflushed; /* position, while the bulk has pending records */
};

static int32_t put(void *self, const struct wg_exporter_record *record) {
    struct recorder *recorder = self;
    if (recorder->bulk.pending == 0) {
        recorder->first_unflushed = record->position;
    }
    return sink_document_put(&recorder->document, recorder->bulk.host, recorder->bulk.ctx, record);
}

static int32_t flush(void *self) {
    struct recorder *recorder = self;
    return recorder->bulk.host->sink_flush(recorder->bulk.ctx);
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct recorder *recorder = calloc(1, sizeof *recorder);
    if (recorder == NULL) {
        return NULL;
    }
    exporter_bulk_init(&recorder->bulk, host, ctx, recorder, put, flush);
    return recorder;
}

static void destroy(void *instance) {
    struct recorder *recorder = instance;
    sink_document_free(&recorder->document);
    free(recorder);
}

static int32_t read_args(struct recorder *recorder, bool samples) {
    struct exporter_bulk *bulk = &recorder->bulk;
    struct exporter_args args;
    struct wg_exporter_filter filter;
    if (exporter_args_parse(&args, bulk->host->args_json(bulk->ctx))) {
        exporter_args_bulk(&args, bulk);
        exporter_args_filter(&args, &filter);
        exporter_args_bool(&args, args.root, "reopen", "reopen", &recorder->reopens);
        exporter_args_int(&args, args.root, "rewind", "rewind", 0, &recorder->rewind);
        exporter_args_int(&args, args.root, "metadataEvery", "metadataEvery", 0,
                          &bulk->metadata_every);
        if (samples) {
            exporter_args_int(&args, args.root, "every", "every", 1, &recorder->every);
            exporter_args_int(&args, args.root, "rejectIntent", "rejectIntent", 0,
                              &recorder->rejected_intent);
        }
    }
    return exporter_args_apply(&args, bulk->host, bulk->ctx, &filter);
}

static int32_t configure(void *instance) { return read_args(instance, false); }

static int32_t configure_sampler(void *instance) {
    static const char *const types[] = {"JOB", "PROCESS_INSTANCE"};
    struct recorder *recorder = instance;
    recorder->bulk.cancels_timer = true;
    recorder->every = 2;
    recorder->rejected_intent = -1;
    int32_t result = read_args(recorder, true);
    bool rejects = recorder->rejected_intent >= 0 && recorder->rejected_intent < 64;
    for (size_t i = 0; i < sizeof types / sizeof *types && rejects && result == WG_EXPORTER_OK;
         i++) {
        result = recorder->bulk.host->accept_intents(recorder->bulk.ctx,
                                                     (uint32_t)exporter_value_type(types[i]),
                                                     ~(UINT64_C(1) << recorder->rejected_intent));
    }
    return result;
}

static int32_t accept_sample(void *instance, const struct wg_exporter_record *record) {
    const struct recorder *recorder = instance;
    return record->position % recorder->every == 0 ? WG_EXPORTER_OK : WG_EXPORTER_FILTERED;
}

static int32_t open(void *instance) {
    struct recorder *recorder = instance;
    struct exporter_bulk *bulk = &recorder->bulk;
    const struct wg_exporter_host *host = bulk->host;
    if (bulk->pending > 0 && /* reopened: the close has discarded them */
        host->request_replay(bulk->ctx, recorder->first_unflushed - 1) != WG_EXPORTER_OK) {
        return WG_EXPORTER_RETRY;
    }
    if (recorder->rewind > 0 && !recorder->was_opened) { /* a refusal does no harm */
        int64_t position = host->last_position(bulk->ctx);
        host->request_replay(bulk->ctx,
                             position > recorder->rewind ? position - recorder->rewind : -1);
    }
    recorder->was_opened = true;
    bulk->last_put = -1;
    bulk->pending = bulk->pending_bytes = 0;
    bulk->timer_armed = false;
    return WG_EXPORTER_OK;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct recorder *recorder = instance;
    int32_t result = exporter_bulk_add(&recorder->bulk, record);
    return result == WG_EXPORTER_RETRY && recorder->reopens ? WG_EXPORTER_REOPEN : result;
}

static int32_t purge(void *instance) {
    struct recorder *recorder = instance;
    return recorder->bulk.host->sink_clear(recorder->bulk.ctx);
}

#define SHARED_MEMBERS                                                                             \
    .struct_size = sizeof(struct wg_exporter_plugin), .abi_major = WG_EXPORTER_ABI_MAJOR,          \
    .abi_minor = WG_EXPORTER_ABI_MINOR, .version = "1", .create = create, .destroy = destroy,      \
    .open = open, .export_record = export_record, .on_timer = bulk_exporter_timer,                 \
    .close = bulk_exporter_close, .purge = purge

const struct wg_exporter_plugin *wg_recorder_exporter(uint32_t host_abi_major,
                                                      uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {
        SHARED_MEMBERS, .name = "recorder", .configure = configure};
    (void)host_abi_minor;
    return host_abi_major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}

const struct wg_exporter_plugin *wg_sampler_exporter(uint32_t host_abi_major,
                                                     uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {
        SHARED_MEMBERS, .name = "sampler", .configure = configure_sampler,
        .accept_record = accept_sample};
    (void)host_abi_minor;
    return host_abi_major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
