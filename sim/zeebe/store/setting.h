/* One setting of a broker, which may have several keys, and where its value came from. */
#ifndef SIM_STORE_SETTING_H
#define SIM_STORE_SETTING_H

#include "sim/zeebe/spring/spring_config.h"
#include "sim/zeebe/store/store.h"

enum { STORE_ORIGIN_BYTES = 640, STORE_PLACE_BYTES = 280 };

struct store_value {
    char *text;                      /* NULL: not set; to be freed */
    char origin[STORE_ORIGIN_BYTES]; /* for people; contains no value */
};

/* Reads the first of `keys` (which ends with NULL) that is set, so list the newest first. False,
 * with `why`: it is no single value, or has a placeholder without a value. A secret may contain
 * text that only looks like a placeholder. */
bool store_value_read(struct sim_spring_config *config, const char *const *keys, bool is_secret,
                      struct store_value *ret_value, char why[static STORE_REASON_BYTES]);
/* The same for a property that has been found. */
bool store_value_of(struct sim_spring_config *config, struct sim_spring_property property,
                    bool is_secret, struct store_value *ret_value,
                    char why[static STORE_REASON_BYTES]);
/* "variable NAME" or "KEY in FILE"; returns `out`. */
const char *store_place_of(struct sim_spring_property property, char out[static STORE_PLACE_BYTES]);

/* The configuration that a broker with this file (may be NULL) and environment would have. NULL,
 * with `why`: it cannot be read, or not completely. */
struct sim_spring_config *store_config_load(const char *file, const char *const *environment,
                                            char why[static STORE_REASON_BYTES]);

#endif
