/* Delay points: places between two steps of a procedure where the nemesis may stall a thread. */
#ifndef SIM_FAULTS_DELAY_POINTS_H
#define SIM_FAULTS_DELAY_POINTS_H

#include "waggle/node.h"

struct sim_actor;

enum sim_delay_point {
    SIM_DELAY_START,
    SIM_DELAY_CLOSE,
    SIM_DELAY_ROLE_CHANGE,
    SIM_DELAY_INSTALL,
    SIM_DELAY_SNAPSHOT,
    SIM_DELAY_MANAGEMENT,
    SIM_DELAY_BACKUP,
    SIM_DELAY_POINT_COUNT
};
extern const char *const sim_delay_point_names[SIM_DELAY_POINT_COUNT];

/* A site is a kind of post, or the return from a kind of exporter call. */
#define SIM_DELAY_SITES ((int)WG_POST_COUNT + (int)WG_PLUGIN_PURGE)

/* The actor is about to handle a post, or a return from its exporter call. */
void sim_delay_point_visit(struct sim_actor *actor, const struct wg_event *event);

#endif
