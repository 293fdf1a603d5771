/* The key `inheritedExpect`: what becomes of the `expect` of a base file if the file that extends
 * it has one too. */
#ifndef SIM_SCENARIO_INHERITED_LIMITS_H
#define SIM_SCENARIO_INHERITED_LIMITS_H

#include "sim/scenario/loader.h"

#define SIM_INHERITED_EXPECT "inheritedExpect"

extern const struct sim_words sim_inherited_expect_words;

/* Before the roots `own` and `base` are merged; `base` is NULL without `extends`. Adds the
 * inherited entries to those of `own`, unless the key or an empty list drops them. */
void sim_inherit_limits(struct sim_diagnostics *file, const struct sim_yaml_node *own,
                        const struct sim_yaml_node *base);

#endif
