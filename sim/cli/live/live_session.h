/* Scripts and tests that drive a run or call its management API (`waggle live-api`). */
#ifndef SIM_LIVE_LIVE_SESSION_H
#define SIM_LIVE_LIVE_SESSION_H

#include "reports/verdict/unmet.h"
#include "sim/exporter_host/black_box.h"
#include "sim/run/run.h"

/* What the command tells its worker. Kinds are those of notices, with a bit for each. */
struct live_settings {
    wg_time step; /* virtual time between a response and the next request; 0 = the client's */
    struct wg_requirements requirements;
    uint32_t allowed_kinds;  /* by --allow */
    uint32_t deferred_kinds; /* the client requires that some run of its own lacks each such gap */
};

struct wg_phrase live_settings_to_word(struct live_settings settings);
struct live_settings live_settings_from_word(const char *word);

struct live_options {
    int socket; /* see channel.h; closed in the end */
    struct live_settings settings;
    struct sim_scenario *scenario; /* gets each request as a step */
    const char *file;              /* the scenario as YAML, `steps` last: gets them too */
    const char *run_dir;
    struct sim_black_box *box;
};

/* What sim_run is given as its session. NULL after a message. */
const struct sim_session *live_session_new(const struct live_options *options);
/* Call it when the run is over. Frees the session. */
void live_session_end(const struct sim_session *session);

#endif
