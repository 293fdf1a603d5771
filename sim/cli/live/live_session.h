/* Scripts and tests that drive a run or call its management API (`waggle live-api`). */
#ifndef SIM_LIVE_LIVE_SESSION_H
#define SIM_LIVE_LIVE_SESSION_H

#include "sim/exporter_host/black_box.h"
#include "sim/run/run.h"

struct live_options {
    int socket;                   /* see channel.h; closed in the end */
    wg_time step; /* virtual time between an answer and the next request; 0 = as much
                     as the client took */
    struct sim_scenario *scenario; /* gets each request as a step */
    const char *file;             /* the scenario as YAML, `steps` last: gets them too */
    struct sim_black_box *box;
};

/* What sim_run is given as its session. NULL after a message. */
const struct sim_session *live_session_new(const struct live_options *options);
/* Call it when the run is over. Frees the session. */
void live_session_end(const struct sim_session *session, const struct wg_run_result *result);

#endif
