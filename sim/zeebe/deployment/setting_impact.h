/* Which figures a setting could change when it is left out of a scenario. */
#ifndef SIM_DEPLOYMENT_SETTING_IMPACT_H
#define SIM_DEPLOYMENT_SETTING_IMPACT_H

#include "sim/zeebe/deployment/deployment.h"

/* `name` is a property, a variable or an exporter's argument, in any spelling. */
enum sim_impact sim_setting_impact(const char *name, enum sim_impact if_unknown);
/* Notes the keys of `names` as ignored, with one note for each impact. The values of `names` are
 * the impacts, as integers. */
void sim_note_ignored_by_impact(struct sim_deployment *deployment, const char *what, json_t *names);

#endif
