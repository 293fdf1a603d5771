/* What a file inherits of the `expect` and `tolerate` of its base file. */
#ifndef SIM_SCENARIO_INHERITED_LIMITS_H
#define SIM_SCENARIO_INHERITED_LIMITS_H

#include "sim/scenario/loader.h"

#define SIM_INHERITED_EXPECT "inheritedExpect"

extern const struct sim_words sim_inherited_expect_words;

/* Before the roots `own` and `base` are merged; `base` is NULL without `extends`. Adds the
 * inherited entries to those of `own`, unless the key or an empty list drops them. */
void sim_inherit_limits(struct sim_diagnostics *file, const struct sim_yaml_node *own,
                        const struct sim_yaml_node *base);
/* Removes the entries of `base` that number a fault or step of a list which `own` replaces. */
void sim_drop_stale_tolerations(const struct sim_yaml_node *own, const struct sim_yaml_node *base);

#endif
