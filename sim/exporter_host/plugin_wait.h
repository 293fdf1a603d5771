/* Calls of plugins that wait in the middle, while virtual time goes on.
 *
 * The isolated exporters of a broker take one call at a time. While one of them waits it keeps the
 * turn, and calls of the others stand in line. */
#ifndef SIM_WORLD_PLUGIN_WAIT_H
#define SIM_WORLD_PLUGIN_WAIT_H

#include "waggle/codec/record_json.h"
#include "waggle/exporter.h"
#include "waggle/node.h"

struct sim_plugin_port;

/* Of one instance. */
struct sim_plugin_wait {
    struct sim_call_stack *stack; /* of the call going on; NULL = it runs on the simulator's */
    struct wg_plugin_call call;   /* the caller's does not last */
    int32_t (*function)(struct wg_exporter_ctx *);
    int32_t answer;
    struct wg_text json;          /* what record_json gave it, while it waits */
    wg_time until;                /* at the latest */
    bool is_cut_off;              /* its broker has died */
    uint32_t vain_asks;           /* since then */
    struct wg_exporter_ctx *next; /* in line, or among those to be destroyed */
};

/* Whether a call of that instance must be able to wait. */
bool sim_wait_is_possible(const struct wg_exporter_ctx *ctx);
/* These two answer true when the call has returned, with its result in `answer`. */
bool sim_wait_run(struct wg_exporter_ctx *ctx, int32_t (*function)(struct wg_exporter_ctx *));
bool sim_wait_resume(struct wg_exporter_ctx *ctx);
/* Its broker dies: a call that waits comes to its end without any further effect. */
void sim_wait_cut_off(struct wg_exporter_ctx *ctx);
void sim_wait_free_stacks(struct sim_plugin_port *port);

/* From within the call: returns some time after sim_wait_wake, or with is_cut_off. */
void sim_wait_until(struct wg_exporter_ctx *ctx, wg_time latest);
void sim_wait_wake(struct wg_exporter_ctx *ctx);
/* From within a call that is refused an exchange. One that was cut off and asks on and on is left
 * where it is. */
void sim_wait_ask_in_vain(struct wg_exporter_ctx *ctx);

#endif
