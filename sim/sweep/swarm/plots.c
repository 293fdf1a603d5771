/* Chooses a plot, and writes the entries that plots consist of. */
#include "sim/sweep/swarm/plots.h"

#define INSTANCE_BYTES (32U << 10) /* of `one-task` in the log, generously */

static const struct swarm_plot none = {0};

static const struct swarm_plot *choose(struct swarm_draw *d) {
    static const struct swarm_plot *const tables[] = {swarm_absence_plots, swarm_quantity_plots,
                                                      swarm_operation_plots, swarm_rdbms_plots,
                                                      swarm_change_plots, swarm_repetition_plots};
    uint32_t point = swarm_below(&d->w, 1000);
    for (size_t i = 0; i < sizeof tables / sizeof tables[0] && d->given == NULL; i++) {
        for (const struct swarm_plot *plot = tables[i]; plot->per_mille > 0; plot++) {
            if (point < plot->per_mille) {
                return plot;
            }
            point -= plot->per_mille;
        }
    }
    return &none;
}

void swarm_draw_plot(struct swarm_draw *d) {
    d->plot = choose(d);
    if (d->plot->outline != NULL) {
        uint32_t calm = d->end - d->faults_end;
        d->focus = SWARM_ANYTHING;
        d->plot->outline(d);
        d->end = d->faults_end + calm;
    }
    if (d->has_version && d->version < d->needs.version) { /* the user has chosen it */
        d->plot = &none;
        d->needs = (struct swarm_needs){0};
    }
}

void swarm_open_step(struct swarm_draw *d, uint32_t at_ms, const char *actions) {
    swarm_open_mapping(&d->w, NULL);
    swarm_put(&d->w, "at", "%ums", at_ms);
    swarm_pick(&d->w, "do", actions);
}

void swarm_put_step(struct swarm_draw *d, uint32_t at_ms, const char *actions) {
    swarm_open_step(d, at_ms, actions);
    swarm_close(&d->w);
}

void swarm_open_load(struct swarm_draw *d, uint32_t from_s, uint32_t seconds, uint32_t instances) {
    d->load_bytes += (uint64_t)instances * INSTANCE_BYTES;
    swarm_open_mapping(&d->w, NULL);
    swarm_put(&d->w, "process", "one-task");
    swarm_put(&d->w, "rate", "%u/m", instances * 60 / seconds);
    swarm_put(&d->w, "from", "%us", from_s);
    swarm_put(&d->w, "until", "%us", from_s + seconds);
}

void swarm_put_fault(struct swarm_draw *d, uint32_t at_ms, uint32_t for_ms, wg_node_id broker,
                     const char *faults) {
    swarm_open_mapping(&d->w, NULL);
    swarm_put(&d->w, "at", "%ums", at_ms);
    swarm_put(&d->w, "for", "%ums", for_ms);
    swarm_pick(&d->w, "fault", faults);
    if (broker != WG_NODE_NONE) {
        swarm_put(&d->w, "target", "{ broker: %u }", broker);
    }
    swarm_close(&d->w);
}
