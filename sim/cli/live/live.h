/* The inside of a live session. live_session.c takes requests and serves the management API,
 * drive.c has the routes that change a run, and readings.c those that only read it. */
#ifndef SIM_LIVE_LIVE_H
#define SIM_LIVE_LIVE_H

#include "sim/base/text.h"
#include "sim/cli/live/channel.h"
#include "sim/cli/live/live_session.h"
#include "sim/run/cluster/session.h"

#define LIVE_PREFIX "/waggle/"

struct live {
    struct sim_driver driver; /* first */
    struct live_options options;
    struct live_channel channel;
    FILE *file;
    int64_t answered_ns; /* real time of the last answer */
    /* Continues the open request when its wait has ended, and returns whether it waits again. */
    bool (*resume)(struct live *live);
    struct sim_fault_options fault; /* that waits for its moment */
    struct sim_step_options step;   /* same */
    wg_time own_duration;           /* the scenario's, before the session */
    bool is_driven;                 /* a route under LIVE_PREFIX was used */
    bool owes_figures;              /* `finish` has not been answered yet */
};

/* --- drive.c --- */
/* Whether the run goes on now. If not, the request has been answered. */
bool live_drive(struct live *live, const struct http_request *request);
/* Makes the scenario last beyond that time, if the session has driven it, and saves it. */
void live_extend(struct live *live, wg_time until);
bool live_is_full(const struct live *live);

/* --- readings.c --- */
/* Writes JSON, or returns false with the reason in `out`. `route` follows LIVE_PREFIX. */
bool live_read(const struct live *live, const char *route, struct text *out);
/* The known figures as a JSON object. The key for an exporter's figure is NAME/ID. */
void live_write_figures(const struct sim_scenario *scenario, const struct wg_run_result *result,
                        struct text *out);

#endif
