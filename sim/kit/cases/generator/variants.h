/* Variants of the exporter's args. Each is an object of new values by the settings' names, which
 * have dots if they are nested. They are few, because each needs its own model of the sink. */
#ifndef SIM_KIT_GENERATOR_VARIANTS_H
#define SIM_KIT_GENERATOR_VARIANTS_H

#include "sim/kit/target/command.h"

/* Sets the target's `variants` from the options and its `settings`, without those that `configure`
 * rejects. `plan` is one without load. Returns an exit code. */
int kit_variants_make(struct kit_command *command, struct kit_plan plan);
/* Such as `batch=1 compress=true`; to be freed. */
char *kit_variant_text(const json_t *variant);
/* An array of the names of the settings that none of the first `tried` variants changes. */
json_t *kit_unvaried_settings(const struct kit_target *target, size_t tried);

#endif
