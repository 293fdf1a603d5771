/* The names of what `steps:` can ask for. */
#ifndef SIM_SCENARIO_STEP_TABLE_H
#define SIM_SCENARIO_STEP_TABLE_H

#include "sim/world/spec/scenario.h"
#include "waggle/node.h"

/* What a step asks for: an enum wg_admin_kind, or one of these. */
enum sim_step_action {
    SIM_STEP_PREPARE_UPGRADE = WG_ADMIN_KIND_COUNT,
    SIM_STEP_PARTITION_STATUS,
    SIM_STEP_EXPORTER_STATUS,
    SIM_STEP_RESTORE_BACKUP,
    SIM_STEP_DUMP_SINKS,
    SIM_STEP_REQUEST, /* as it came over HTTP */
    SIM_STEP_UPGRADE,
    SIM_STEP_PURGE,
    SIM_STEP_COPY_SINK,
    SIM_STEP_ACTION_COUNT
};

/* Name of an action, as scenarios write it. */
const char *sim_step_name(uint32_t action);
/* Whether it is about backups: a call to the leaders of all partitions, or a restore. */
static inline bool sim_step_is_of_backups(uint32_t action) {
    return (action >= WG_ADMIN_TAKE_BACKUP && action <= WG_ADMIN_DELETE_BACKUP) ||
           action == SIM_STEP_RESTORE_BACKUP || action == SIM_STEP_DUMP_SINKS;
}
/* Sessions of `waggle live-api` become steps, and scripts like to poll. */
#define SIM_STEPS_MAX 10000
/* What `request` may be: "METHOD /path". */
#define SIM_METHOD_MAX 15
#define SIM_REQUEST_MAX 240
bool sim_step_is_request(const char *text);
/* "GET http://zeebe:9600/actuator/cluster" becomes "GET /cluster". */
void sim_request_drop_prefix(char *request);
/* Whether the management API has a call for that: it knows none for one partition, nor for one broker's
 * leaders. */
bool sim_step_has_answer(const struct sim_step_options *step);
/* The first exporter whose sink is a real URL, a ring or a receiver, for which a purge is not
 * simulated; NULL = none. */
const char *sim_step_unpurgeable_exporter(const struct sim_scenario *scenario);
/* For `copySink`, pairs the exporters of the two sinks: the named ones, and the others in order.
 * `heirs[e]` becomes the exporter that takes over the records of e, or e itself if none does.
 * False if the sinks have different numbers of exporters. */
bool sim_sink_heirs(const struct sim_scenario *scenario, const struct sim_step_options *step,
                    uint32_t heirs[SIM_EXPORTERS_MAX]);

#endif
