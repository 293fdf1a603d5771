/* The HTTP exchanges of one instance: the host functions of exporter.h, and sink_put and sink_flush
 * where the sink is a service. */
#ifndef SIM_WORLD_PLUGIN_HTTP_H
#define SIM_WORLD_PLUGIN_HTTP_H

#include "waggle/exporter.h"

#include <stddef.h>

int32_t sim_plugin_http(struct wg_exporter_ctx *ctx, const struct wg_exporter_http_request *request,
                        struct wg_exporter_http_response *response);
/* The exporter's own client could not connect. That counts as a failed request. */
void sim_plugin_http_report_refusal(struct wg_exporter_ctx *ctx);
/* The response to the last sim_plugin_http, with what only a real client can see. */
struct sim_http_response;
const struct sim_http_response *sim_plugin_http_last(struct wg_exporter_ctx *ctx);
int32_t sim_plugin_http_start(struct wg_exporter_ctx *ctx,
                              const struct wg_exporter_http_request *request, uint32_t timer);
int32_t sim_plugin_http_take(struct wg_exporter_ctx *ctx, uint32_t timer,
                             struct wg_exporter_http_response *response);
/* Forgets the exchange with that number, if there is one. */
void sim_plugin_http_cancel(struct wg_exporter_ctx *ctx, uint32_t timer);

/* Documents are collected, and a flush posts them in one request. If that fails they stay. */
int32_t sim_plugin_http_put(struct wg_exporter_ctx *ctx, int64_t position,
                            struct wg_exporter_str document);
int32_t sim_plugin_http_flush(struct wg_exporter_ctx *ctx);

/* The instance ends; requests that have left go on. */
void sim_plugin_http_free(struct wg_exporter_ctx *ctx);

#endif
