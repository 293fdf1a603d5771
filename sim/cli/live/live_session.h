/* People and scripts who call the management API of a run over HTTP (`waggle live-api`). */
#ifndef SIM_LIVE_LIVE_SESSION_H
#define SIM_LIVE_LIVE_SESSION_H

#include "sim/exporter_host/black_box.h"
#include "sim/run/run.h"

struct live_options {
    int socket;                   /* it listens; closed in the end */
    wg_time step; /* virtual time between an answer and the next request; 0 = as much
                     as the client took */
    struct sim_scenario *scenario; /* gets each request as a step */
    const char *file;             /* the scenario as YAML, `steps` last: gets them too */
    struct sim_black_box *box;
};

/* What sim_run is given as its session. NULL after a message. */
const struct sim_session *live_session_new(const struct live_options *options);
/* Nobody is served any more; call it when the run is over at the latest. */
void live_session_free(const struct sim_session *session);

#endif
