/* Purges an exporter's sink as a broker does (configure, purge and close on a new instance), and
 * checks that the sink is then empty. */
#ifndef SIM_EXPORTER_HOST_PURGE_H
#define SIM_EXPORTER_HOST_PURGE_H

#include "sim/base/unchecked.h"
#include "sim/exporter_host/plugin_port.h"

enum sim_purge_outcome {
    SIM_PURGE_EMPTIED,      /* the sink had records, and has none now */
    SIM_PURGE_UNSEEN,       /* no record was visible, so only a built-in exporter was purged */
    SIM_PURGE_LEFT_RECORDS, /* violates exporter-purge */
    SIM_PURGE_FAILED,       /* likewise; so do not purge during a fault of the sink */
    /* purge was not called: */
    SIM_PURGE_NOT_IN_VERSION,
    SIM_PURGE_NOT_OFFERED,  /* by the exporter, or this process does not have the exporter */
    SIM_PURGE_SECOND_SERVER, /* which it might empty too */
    SIM_PURGE_NOT_SIMULATED /* its sink is a real URL, a ring or a receiver */
};

/* Runs in the broker process `process`, which is up, and takes no virtual time. The purge is made
 * twice, because a broker may repeat it. The checkers get the verdict as a fact; they are not told
 * that records have gone. No isolated exporter of that process may be in a call. */
enum sim_purge_outcome sim_plugin_purge(struct sim_plugin_port *port, wg_node_id process,
                                        uint32_t exporter, int64_t wall_ms);
/* Why that outcome leaves exporter-purge unchecked, as a clause; NULL = it was checked. */
const char *sim_purge_excuse(enum sim_purge_outcome outcome);
enum sim_unchecked sim_purge_excuse_code(enum sim_purge_outcome outcome);

#endif
