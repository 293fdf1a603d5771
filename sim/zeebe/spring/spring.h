/* The exporters of a broker's configuration, as Spring Boot hands them to the broker.
 *
 * Spring flattens YAML and environment into properties (`a.b[0]`) and builds maps from those. So
 * lists arrive as maps with the keys 0, 1, ..., a dot in a key nests unless the key stands in
 * brackets, and scalars are those of YAML 1.1. A source overrides the properties of earlier ones
 * whose names differ only in case, dashes and underscores. */
#ifndef SIM_SCENARIO_SPRING_H
#define SIM_SCENARIO_SPRING_H

#include "sim/zeebe/spring/spring_config.h"

/* The exporters below zeebe.broker.exporters and camunda.data.exporters: an object by id. NULL:
 * `why` has the cause, and names no value. */
json_t *sim_spring_bind_exporters(struct sim_spring_config *config, char *why, size_t size);
/* The same for a YAML text and `environment`, which is like environ. No file is opened. */
json_t *sim_spring_exporters(const char *text, size_t len, const char *const *environment,
                             char *why, size_t size);
/* Lays the object `args` over `bound` as a further source. */
void sim_spring_bind(json_t *bound, json_t *args);
/* The member of that name in any spelling, or NULL. */
json_t *sim_spring_get(json_t *object, const char *name);

#endif
