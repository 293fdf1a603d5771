/* An exporter that uses the whole contract of Zeebe 8.10. `bug: NAME` plants one mistake. */
#include <waggle/exporter.h>

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { JOB = 0, JOB_CREATED = 0, JOB_COMPLETE = 1, VARIABLE = 17, BATCH = 7, FLUSH_TIMER = 1 };

struct exporter {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char args[256];
    int64_t first_pending, last_put, opened_at;
    int pending;
};

static bool has(const struct exporter *self, const char *word) {
    return strstr(self->args, word) != NULL;
}

static struct wg_exporter_str text_of(const char *text) {
    return (struct wg_exporter_str){text, strlen(text)};
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct exporter *self = calloc(1, sizeof *self);
    struct wg_exporter_str args = host->args_json(ctx);
    *self = (struct exporter){.host = host, .ctx = ctx};
    snprintf(self->args, sizeof self->args, "%.*s", (int)args.len, args.ptr);
    return self;
}

static int32_t configure(void *instance) {
    struct exporter *self = instance;
    const struct wg_exporter_host *host = self->host;
    const char *unknown = has(self, "typo") ? "typo" : has(self, "Unknown") ? "other" : "";
    host->strict_args(self->ctx, text_of(has(self, "lax") ? "" : unknown));
    host->log(self->ctx, 2, host->context(self->ctx, WG_EXPORTER_PHYSICAL_TENANT_ID));
    if (has(self, "logs-key")) {
        host->log(self->ctx, 2, host->context(self->ctx, WG_EXPORTER_LICENSE_KEY));
    }
    int intent = has(self, "command-intent") ? JOB_COMPLETE : JOB_CREATED;
    return host->accept_intents(self->ctx, JOB, 1u << JOB_CREATED | 1u << intent);
}

static int32_t open_it(void *instance) {
    struct exporter *self = instance;
    const struct wg_exporter_host *host = self->host;
    if (self->opened_at == 0 && has(self, "from-start")) {
        host->request_replay(self->ctx, -1);
    }
    if (self->pending > 0 && !has(self, "forgets-batch") &&
        host->request_replay(self->ctx, self->first_pending - 1) != WG_EXPORTER_OK) {
        return WG_EXPORTER_RETRY;
    }
    self->opened_at = host->now_ms(self->ctx);
    self->pending = 0;
    self->last_put = 0;
    return WG_EXPORTER_OK;
}

static bool is_wanted(const struct wg_exporter_record *record) {
    return record->value_type != VARIABLE && (record->value_type != JOB || record->intent == 0);
}

static int32_t accept_record(void *instance, const struct wg_exporter_record *record) {
    struct exporter *self = instance;
    bool is_old = has(self, "drops-old") && record->timestamp_ms < self->opened_at;
    return record->value_type == VARIABLE || is_old ? WG_EXPORTER_FILTERED : WG_EXPORTER_OK;
}

static bool flush(struct exporter *self) {
    if (self->pending == 0 || self->host->sink_flush(self->ctx) != WG_EXPORTER_OK) {
        return self->pending == 0;
    }
    self->pending = 0;
    self->host->acknowledge(self->ctx, self->last_put, (struct wg_exporter_str){NULL, 0});
    return true;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct exporter *self = instance;
    const struct wg_exporter_host *host = self->host;
    if (!is_wanted(record) && !has(self, "tolerant")) {
        return WG_EXPORTER_RETRY; /* it relies on its filters */
    }
    if (record->batch_operation_reference == 7 && record->request_channel_type == 1 &&
        record->agent.len > 0 && record->request_tool_name.len == 6 &&
        memcmp(record->request_tool_name.ptr, "search", 6) == 0) {
        host->metric(self->ctx, text_of("annotated"), 1);
    }
    if (has(self, "replays-late")) {
        host->request_replay(self->ctx, -1);
    }
    if (record->position > self->last_put) {
        if (host->sink_put(self->ctx, record->position, host->record_json(self->ctx, record)) !=
            WG_EXPORTER_OK) {
            return WG_EXPORTER_REOPEN;
        }
        self->last_put = record->position;
        if (self->pending++ == 0) {
            self->first_pending = record->position;
            host->schedule(self->ctx, FLUSH_TIMER, 1000000000);
        }
    }
    return self->pending < BATCH || flush(self) ? WG_EXPORTER_OK : WG_EXPORTER_REOPEN;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct exporter *self = instance;
    return flush(self) ? WG_EXPORTER_OK : self->host->schedule(self->ctx, timer, 1000000000);
}

static int32_t close_it(void *instance) {
    (void)instance;
    return WG_EXPORTER_OK;
}

static int32_t purge(void *instance) {
    static int purges;
    struct exporter *self = instance;
    if (has(self, "purge-needs-open") || (has(self, "purges-once") && purges++ > 0)) {
        self->host->log(self->ctx, 0, text_of("no table"));
        return WG_EXPORTER_RETRY;
    }
    return has(self, "purges-nothing") ? WG_EXPORTER_OK : self->host->sink_clear(self->ctx);
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_minor = 5,
                                                     .name = "contract",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = free,
                                                     .configure = configure,
                                                     .open = open_it,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = close_it,
                                                     .accept_record = accept_record,
                                                     .purge = purge};
    return major == 0 && minor >= 5 ? &plugin : NULL;
}
