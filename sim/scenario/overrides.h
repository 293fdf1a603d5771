/* Changes single keys of a scenario before it is checked: `--set KEY=VALUE`
 * (docs/reference/comparing.md).
 *
 * A list of overrides is one line of text, in which a tab ends each KEY=VALUE. */
#ifndef SIM_SCENARIO_OVERRIDES_H
#define SIM_SCENARIO_OVERRIDES_H

#include "sim/base/text.h"
#include "sim/scenario/yaml_tree.h"

/* Why `assignment` is not a KEY=VALUE, or NULL if it is one. */
const char *sim_override_error(const char *assignment);
/* Appends a valid assignment; `list->ptr` is then a C string. */
void sim_overrides_add(struct text *list, const char *assignment);
/* `list` may be NULL. false after an error in `diagnostics`. */
bool sim_overrides_apply(const char *list, struct sim_yaml_tree *tree,
                         struct sim_diagnostics *diagnostics);
/* " --set KEY=VALUE" for each but the name, which does not affect a run. To be freed. */
char *sim_overrides_as_options(const char *list);

#endif
