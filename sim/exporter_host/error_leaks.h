/* Threads and descriptors that an open instance loses at each error of its sink.
 *
 * A pool may also grow with the errors, but only up to its size. So a leak is a kind whose number
 * has grown by more than `sink.poolSize`, and still grows. */
#ifndef SIM_EXPORTER_HOST_ERROR_LEAKS_H
#define SIM_EXPORTER_HOST_ERROR_LEAKS_H

#include "sim/exporter_host/isolation/resources.h"

struct sim_plugin_port;
struct wg_exporter_ctx;

/* Of one instance. All zero before its first error. */
struct sim_error_leaks {
    uint32_t errors;
    struct sim_resources first, latest;
    char *found; /* not reported yet, or NULL */
    bool has_leak;
};

/* An operation of the instance has failed. */
void sim_leaks_note_error(struct wg_exporter_ctx *ctx);
/* When its call has returned. A leak is recorded, so that a replay has the same verdict. */
void sim_leaks_report(struct wg_exporter_ctx *ctx);
/* For a stall, which an empty pool may have caused: what has grown since the first error. To be
 * freed; NULL if nothing has. */
char *sim_leaks_describe_growth(const struct sim_plugin_port *port, uint32_t exporter);
void sim_leaks_done(struct sim_error_leaks *leaks);

#endif
