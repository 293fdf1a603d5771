/* Connects in open and shuts its client down in close, without looking whether there is one. */
#include <waggle/exporter.h>

#include <stdlib.h>
#include <string.h>

struct mine {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    int *client;
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct mine *m = calloc(1, sizeof *m);
    if (m != NULL) {
        m->host = host;
        m->ctx = ctx;
    }
    return m;
}
static int client;
static int32_t configure(void *m) {
    (void)m;
    return WG_EXPORTER_OK;
}
static int32_t opening(void *m) {
    ((struct mine *)m)->client = &client;
    return WG_EXPORTER_OK;
}
static int32_t on_timer(void *m, uint32_t t) {
    (void)m;
    (void)t;
    return WG_EXPORTER_OK;
}
static int32_t closing(void *m) {
    *((struct mine *)m)->client = 0;
    return WG_EXPORTER_OK;
} /* the mistake */

static int32_t export_record(void *instance, const struct wg_exporter_record *r) {
    struct mine *m = instance;
    struct wg_exporter_str keep = {NULL, 0};
    if (m->host->sink_put(m->ctx, r->position, (struct wg_exporter_str){"{}", 2}) !=
            WG_EXPORTER_OK ||
        m->host->sink_flush(m->ctx) != WG_EXPORTER_OK) {
        return WG_EXPORTER_RETRY;
    }
    return m->host->acknowledge(m->ctx, r->position, keep);
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "close-unopened",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = free,
                                                     .configure = configure,
                                                     .open = opening,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = closing};
    (void)minor;
    return major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
