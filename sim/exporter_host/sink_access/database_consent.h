/* Decides whether a run uses a copy, or the database that `sink.database` names. */
#ifndef SIM_EXPORTER_HOST_DATABASE_CONSENT_H
#define SIM_EXPORTER_HOST_DATABASE_CONSENT_H

#include "sim/sinks/database/database.h"
#include "sim/world/spec/scenario.h"

/* As sim_database_open. It may run `sink.clear`, so no traced exporter may be at work. */
struct sim_database *sim_database_open_for(const struct sim_exporter_options *exporter,
                                           const struct sim_secrets *secrets, struct text *error);

#endif
