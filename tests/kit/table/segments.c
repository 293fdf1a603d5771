/* Writes each batch to the default sink or, with the argument `folder`, to a file of its own.
 * The argument `defect` switches on one mistake; `filter: only-deployments` narrows its filter. */
#include <waggle/exporter.h>

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { BATCH = 20, STALE_MS = 3000, EVENT = 0, DEPLOYMENT = 4 };
#define SECOND INT64_C(1000000000)

struct segments {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char args[1024];
    int64_t positions[BATCH];
    int count;
};

static bool has(const struct segments *self, const char *word) {
    return strstr(self->args, word) != NULL;
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct segments *self = calloc(1, sizeof *self);
    struct wg_exporter_str args = host->args_json(ctx);
    *self = (struct segments){.host = host, .ctx = ctx};
    snprintf(self->args, sizeof self->args, "%.*s", (int)args.len, args.ptr);
    return self;
}

static int32_t configure(void *instance) {
    const struct segments *self = instance;
    struct wg_exporter_filter filter = {sizeof filter, 0, 1 << EVENT, {1 << DEPLOYMENT}};
    return has(self, "only-deployments") ? self->host->set_filter(self->ctx, &filter)
                                         : WG_EXPORTER_OK;
}

static int32_t open_it(void *instance) {
    const struct segments *self = instance;
    return self->host->schedule(self->ctx, 1, SECOND);
}

static bool sync_path(const char *path) {
    int fd = path == NULL ? -1 : open(path, O_RDONLY);
    bool is_synced = fd >= 0 && fsync(fd) == 0;
    return fd >= 0 && close(fd) == 0 && is_synced;
}

static bool write_file(const struct segments *self) {
    char path[4200], part[4208];
    int64_t name = has(self, "named-after-stored-position") ? self->host->last_position(self->ctx)
                                                            : self->positions[0];
    int64_t end = has(self, "named-after") ? 0 : self->positions[self->count - 1];
    snprintf(path, sizeof path, "%s/%d-%" PRId64 "-%" PRId64 ".txt", getenv("WAGGLE_RUN_FOLDER"),
             self->host->partition_id(self->ctx), name, end);
    snprintf(part, sizeof part, "%s.part", path);
    FILE *out = fopen(part, "w");
    for (int i = 0; out != NULL && i < self->count; i++) {
        fprintf(out, "%d %" PRId64 "\n", self->host->partition_id(self->ctx), self->positions[i]);
    }
    return out != NULL && fclose(out) == 0 && sync_path(part) && rename(part, path) == 0 &&
           sync_path(getenv("WAGGLE_RUN_FOLDER"));
}

static bool flush(struct segments *self) {
    if (self->count == 0) {
        return true;
    }
    bool is_stored = has(self, "folder") ? write_file(self)
                                         : self->host->sink_flush(self->ctx) == WG_EXPORTER_OK;
    if (!is_stored && !has(self, "flush-unchecked")) {
        return false;
    }
    self->host->acknowledge(self->ctx, self->positions[self->count - 1],
                            (struct wg_exporter_str){NULL, 0});
    self->count = 0;
    return true;
}

static bool put(const struct segments *self, const struct wg_exporter_record *record) {
    const struct wg_exporter_host *host = self->host;
    bool is_stale = host->now_ms(self->ctx) - record->timestamp_ms > STALE_MS;
    if (has(self, "folder") || (is_stale && has(self, "sheds-load"))) {
        return true;
    }
    return host->sink_put(self->ctx, record->position, host->record_json(self->ctx, record)) ==
               WG_EXPORTER_OK ||
           has(self, "put-unchecked");
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct segments *self = instance;
    if (has(self, "leaves-errno")) {
        errno = ENOMEM; /* as after an allocation that succeeded at its second attempt */
    }
    if ((self->count == BATCH && !flush(self)) || !put(self, record)) {
        return WG_EXPORTER_RETRY;
    }
    self->positions[self->count++] = record->position;
    return WG_EXPORTER_OK;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct segments *self = instance;
    flush(self);
    return self->host->schedule(self->ctx, timer, SECOND);
}

static int32_t close_it(void *instance) {
    while (!flush(instance) && has(instance, "close-hangs")) {
    }
    return WG_EXPORTER_OK;
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "segments",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = free,
                                                     .configure = configure,
                                                     .open = open_it,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = close_it};
    (void)minor;
    return major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
