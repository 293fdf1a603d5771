/* Lists the settings of a broker that have no part in a scenario. */
#ifndef SIM_DEPLOYMENT_UNUSED_SETTINGS_H
#define SIM_DEPLOYMENT_UNUSED_SETTINGS_H

#include "sim/zeebe/deployment/deployment.h"

/* Adds a note with the settings below `zeebe.broker` and `camunda` that nothing has looked at,
 * apart from those of exporters. */
void sim_note_unused_settings(struct sim_deployment *deployment);

#endif
