/* A correct exporter for the default sink, which calls a test's own function for each record. */
#include <waggle/exporter.h>

#include <stdlib.h>

void on_record(void);

struct instance {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct instance *it = malloc(sizeof *it);
    if (it != NULL) {
        *it = (struct instance){host, ctx};
    }
    return it;
}

static int32_t succeed(void *instance) {
    (void)instance;
    return WG_EXPORTER_OK;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    const struct instance *it = instance;
    on_record(); /* caller */
    struct wg_exporter_str json = it->host->record_json(it->ctx, record);
    if (it->host->sink_put(it->ctx, record->position, json) != WG_EXPORTER_OK ||
        it->host->sink_flush(it->ctx) != WG_EXPORTER_OK) {
        return WG_EXPORTER_RETRY;
    }
    return it->host->acknowledge(it->ctx, record->position, (struct wg_exporter_str){NULL, 0});
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "snippet",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = free,
                                                     .configure = succeed,
                                                     .open = succeed,
                                                     .export_record = export_record,
                                                     .close = succeed};
    (void)major;
    (void)minor;
    return &plugin;
}
