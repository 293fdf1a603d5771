/* An exporter that prints, logs and stores its args, and acknowledges records before it has flushed
 * them. With "crash" in its args it aborts on the first record, with "reject" it rejects them. */
#include "waggle/exporter.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct leaky {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char args[2048];
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct leaky *leaky = calloc(1, sizeof *leaky);
    if (leaky != NULL) {
        struct wg_exporter_str args = host->args_json(ctx);
        *leaky = (struct leaky){.host = host, .ctx = ctx};
        snprintf(leaky->args, sizeof leaky->args, "%.*s", (int)args.len, args.ptr);
    }
    return leaky;
}

static int32_t configure(void *instance) {
    struct leaky *leaky = instance;
    fprintf(stderr, "printed %s\n", leaky->args);
    printf("printed %s\n", leaky->args);
    fflush(stdout);
    leaky->host->log(leaky->ctx, 0, (struct wg_exporter_str){leaky->args, strlen(leaky->args)});
    return strstr(leaky->args, "reject") != NULL ? WG_EXPORTER_FATAL : WG_EXPORTER_OK;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct leaky *leaky = instance;
    struct wg_exporter_str args = {leaky->args, strlen(leaky->args)};
    if (strstr(leaky->args, "crash") != NULL) {
        abort();
    }
    leaky->host->sink_put(leaky->ctx, record->position, args);
    return leaky->host->acknowledge(leaky->ctx, record->position, args);
}

static int32_t succeed(void *instance) {
    (void)instance;
    return WG_EXPORTER_OK;
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "leaky",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = free,
                                                     .configure = configure,
                                                     .open = succeed,
                                                     .export_record = export_record,
                                                     .close = succeed};
    (void)minor;
    return major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
