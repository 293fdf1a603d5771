/* A bulk exporter that stores jobs only and decides that itself, record by record. What it passes
 * over it acknowledges at once if its bulk is empty, else with the bulk. Nothing is wrong with it.
 */
#include <waggle/exporter.h>

#include <stdlib.h>

enum { FLUSH = 1, JOB = 0, BULK = 50 };

struct mine {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    int pending;
    int64_t last;
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct mine *m = calloc(1, sizeof *m);
    if (m != NULL) {
        m->host = host;
        m->ctx = ctx;
        m->last = -1;
    }
    return m;
}
static int32_t ok(void *m) {
    (void)m;
    return WG_EXPORTER_OK;
}

static int32_t flush(struct mine *m) {
    struct wg_exporter_str keep = {NULL, 0};
    if (m->pending == 0) {
        return WG_EXPORTER_OK;
    }
    int32_t result = m->host->sink_flush(m->ctx);
    if (result == WG_EXPORTER_OK) {
        m->pending = 0;
        return m->host->acknowledge(m->ctx, m->last, keep);
    }
    return result;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *r) {
    struct mine *m = instance;
    struct wg_exporter_str keep = {NULL, 0};
    if (r->value_type != JOB) {
        if (m->pending == 0) {
            return m->host->acknowledge(m->ctx, r->position, keep);
        }
        m->last = r->position; /* with the next flush */
        return WG_EXPORTER_OK;
    }
    if (r->position > m->last) {
        int32_t result = m->host->sink_put(m->ctx, r->position, m->host->record_json(m->ctx, r));
        if (result != WG_EXPORTER_OK) {
            return result;
        }
        m->last = r->position;
        if (m->pending++ == 0) {
            m->host->schedule(m->ctx, FLUSH, 1000000000);
        }
    }
    return m->pending >= BULK ? flush(m) : WG_EXPORTER_OK;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct mine *m = instance;
    return flush(m) == WG_EXPORTER_OK ? WG_EXPORTER_OK
                                      : m->host->schedule(m->ctx, timer, 1000000000);
}
static int32_t closing(void *m) {
    return flush(m);
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "own-skip",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = free,
                                                     .configure = ok,
                                                     .open = ok,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = closing};
    (void)minor;
    return major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
