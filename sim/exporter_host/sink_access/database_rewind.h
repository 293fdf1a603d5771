/* The fault `db.rewind`: a database of the run returns to an earlier copy. What it achieves is
 * recorded, so a replay needs no server. Only an exporter with `sink.database` is rewound. */
#ifndef SIM_EXPORTER_HOST_DATABASE_REWIND_H
#define SIM_EXPORTER_HOST_DATABASE_REWIND_H

#include "sim/exporter_host/plugin_port.h"

/* Why the stored data is not checked after a rewind. */
#define SIM_REWOUND "db.rewind removed data, which only an exporter with requestReplay must repair"

void sim_rewind_begin(struct sim_plugin_port *port, uint32_t exporter);
/* Returns whether the database has lost anything. */
bool sim_rewind_end(struct sim_plugin_port *port, uint32_t exporter);
/* Whether a rewind has ended since the instance got its last record. */
bool sim_rewind_came_since_record(const struct wg_exporter_ctx *ctx);
/* Whether the database has lost data that the exporter need not, or could not, write again. */
bool sim_rewind_left_gap(const struct sim_plugin_port *port, uint32_t exporter);

#endif
