/* The names that Camunda and its Helm chart have for scenario keys, as --set and --vary take them.
 */
#ifndef SIM_SCENARIO_SETTING_NAMES_H
#define SIM_SCENARIO_SETTING_NAMES_H

#include "reports/phrase.h"
#include "sim/scenario/yaml_tree.h"

/* The scenario's key for such a name, or else the name itself. `root` is the scenario, among whose
 * exporters a name may select one; it may be NULL. */
struct wg_phrase sim_scenario_key_for(const char *name, const struct sim_yaml_node *root);
/* Whether it begins like the name of a broker's setting or a Helm value. */
bool sim_is_deployment_name(const char *name);

#endif
