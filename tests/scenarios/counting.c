/* Stores each record, and counts the records and the writes that fail.
 * With -DELSEWHERE, it does not use the default sink. */
#include <waggle/exporter.h>

#include <stdlib.h>

struct mine {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
};

static const struct wg_exporter_str retries_name = {"retries", 7}, no_metadata = {NULL, 0};
static const struct wg_exporter_str records_name = {"records", 7};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct mine *mine = malloc(sizeof *mine);
    if (mine != NULL) {
        *mine = (struct mine){host, ctx};
    }
    return mine;
}

static int32_t do_nothing(void *instance) {
    (void)instance;
    return WG_EXPORTER_OK;
}

static int32_t open_it(void *instance) {
    const struct mine *mine = instance;
    mine->host->metric(mine->ctx, retries_name, 0);
    return WG_EXPORTER_OK;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    const struct mine *mine = instance;
    mine->host->metric(mine->ctx, records_name, 1);
#ifndef ELSEWHERE
    struct wg_exporter_str json = mine->host->record_json(mine->ctx, record);
    if (mine->host->sink_put(mine->ctx, record->position, json) != WG_EXPORTER_OK ||
        mine->host->sink_flush(mine->ctx) != WG_EXPORTER_OK) {
        mine->host->metric(mine->ctx, retries_name, 1);
        return WG_EXPORTER_RETRY;
    }
#endif
    return mine->host->acknowledge(mine->ctx, record->position, no_metadata);
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "counting",
                                                     .version = "1.0.0",
                                                     .create = create,
                                                     .destroy = free,
                                                     .configure = do_nothing,
                                                     .open = open_it,
                                                     .close = do_nothing,
                                                     .export_record = export_record};
    (void)minor;
    return major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
