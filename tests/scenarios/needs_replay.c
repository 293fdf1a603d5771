/* An exporter that rebuilds a cache by a replay whenever it opens. Once the log is compacted, the
 * replay is refused, and it drops records unless IS_CORRECT is set. */
#include <waggle/exporter.h>

#include <stdlib.h>

#ifndef IS_CORRECT
#define IS_CORRECT false
#endif

struct instance {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    bool has_cache;
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct instance *it = malloc(sizeof *it);
    if (it != nullptr) {
        *it = (struct instance){.host = host, .ctx = ctx};
    }
    return it;
}

static int32_t succeed([[maybe_unused]] void *instance) {
    return WG_EXPORTER_OK;
}

static int32_t rebuild_cache(void *instance) {
    struct instance *it = instance;
    it->has_cache = it->host->request_replay(it->ctx, 0) == WG_EXPORTER_OK;
    return WG_EXPORTER_OK;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    const struct instance *it = instance;
    const struct wg_exporter_host *host = it->host;
    if (record->position <= host->last_position(it->ctx)) {
        return WG_EXPORTER_OK; /* it only fills the cache */
    }
    if ((it->has_cache || IS_CORRECT) &&
        (host->sink_put(it->ctx, record->position, host->record_json(it->ctx, record)) !=
             WG_EXPORTER_OK ||
         host->sink_flush(it->ctx) != WG_EXPORTER_OK)) {
        return WG_EXPORTER_RETRY;
    }
    return host->acknowledge(it->ctx, record->position, (struct wg_exporter_str){});
}

const struct wg_exporter_plugin *waggle_exporter([[maybe_unused]] uint32_t major,
                                                 [[maybe_unused]] uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "needs-replay",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = free,
                                                     .configure = succeed,
                                                     .open = rebuild_cache,
                                                     .export_record = export_record,
                                                     .close = succeed};
    return &plugin;
}
