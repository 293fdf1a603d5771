/* Applies a variant to the exporter's args. A variant has new values by the settings' names. */
#ifndef SIM_KIT_TARGET_VARIANT_ARGS_H
#define SIM_KIT_TARGET_VARIANT_ARGS_H

#include "sim/kit/target/target.h"

#include <jansson.h>

/* How `object` spells the name, or NULL. */
const char *kit_key_in(const struct kit_target *target, json_t *object, const char *name);
/* The exporter's args with these changes, for its entry in a scenario. */
json_t *kit_variant_args(const struct kit_target *target, const json_t *variant);

#endif
