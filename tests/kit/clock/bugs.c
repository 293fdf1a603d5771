/* An exporter for the default sink. It is correct, apart from the bugs that its args name. */
#define _GNU_SOURCE /* memmem */
#include <waggle/exporter.h>

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

enum { BATCH = 40, IDLE_TICKS = 60, DEADLINE_MS = 60000 };
#define SECOND INT64_C(1000000000)

struct exporter {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    bool stops_timer, has_old_deadline, ignores_errors, expects_no_gaps, rejects_nul;
    int pending, idle_ticks;
    int64_t last, flushed_ms;
};

static bool has(struct wg_exporter_str text, const char *part) {
    return memmem(text.ptr, text.len, part, strlen(part)) != NULL;
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct exporter *e = malloc(sizeof *e);
    struct wg_exporter_str args = host->args_json(ctx);
    *e = (struct exporter){.host = host,
                           .ctx = ctx,
                           .stops_timer = has(args, "stops-timer"),
                           .has_old_deadline = has(args, "old-deadline"),
                           .ignores_errors = has(args, "ignores-errors"),
                           .expects_no_gaps = has(args, "expects-no-gaps"),
                           .rejects_nul = has(args, "rejects-nul"),
                           .last = -1};
    return e;
}

static int32_t configure(void *instance) {
    (void)instance;
    return WG_EXPORTER_OK;
}

static int32_t open_it(void *instance) {
    struct exporter *e = instance;
    e->flushed_ms = e->host->now_ms(e->ctx);
    return e->host->schedule(e->ctx, 1, SECOND);
}

static int32_t flush(struct exporter *e) {
    if (e->pending == 0) {
        return WG_EXPORTER_OK;
    }
    if (e->host->sink_flush(e->ctx) != WG_EXPORTER_OK) {
        return WG_EXPORTER_RETRY;
    }
    e->pending = 0;
    e->flushed_ms = e->host->now_ms(e->ctx);
    return e->host->acknowledge(e->ctx, e->last, (struct wg_exporter_str){"", 0});
}

/* The deadline for retries should count from the first failure, not from the last success. */
static bool gives_up(const struct exporter *e) {
    return e->ignores_errors ||
           (e->has_old_deadline && e->host->now_ms(e->ctx) - e->flushed_ms > DEADLINE_MS);
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct exporter *e = instance;
    if (record->position > e->last) {
        struct wg_exporter_str json = e->host->record_json(e->ctx, record);
        if ((e->expects_no_gaps && e->last >= 0 && record->position != e->last + 1) ||
            (e->rejects_nul && has(json, "\\u0000")) ||
            (e->host->sink_put(e->ctx, record->position, json) != 0 && !gives_up(e))) {
            return WG_EXPORTER_RETRY;
        }
        e->last = record->position;
        e->pending++;
    }
    return e->pending >= BATCH ? flush(e) : WG_EXPORTER_OK;
}

/* With `stops-timer`, nothing starts the timer again when records return. */
static int32_t on_timer(void *instance, uint32_t timer) {
    struct exporter *e = instance;
    e->idle_ticks = e->pending == 0 ? e->idle_ticks + 1 : 0;
    flush(e);
    return e->stops_timer && e->idle_ticks >= IDLE_TICKS ? WG_EXPORTER_OK
                                                         : e->host->schedule(e->ctx, timer, SECOND);
}

static int32_t close_it(void *instance) { return flush(instance); }

const struct wg_exporter_plugin *waggle_exporter(uint32_t host_abi_major, uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {
        sizeof plugin, WG_EXPORTER_ABI_MAJOR, WG_EXPORTER_ABI_MINOR, 0, "bugs", "1.0", create, free,
        configure, open_it, export_record, on_timer, close_it};
    (void)host_abi_major;
    (void)host_abi_minor;
    return &plugin;
}
