/* Builds the sources of a configuration. Only for the files of the Spring reader. */
#ifndef SIM_SCENARIO_SPRING_SOURCE_H
#define SIM_SCENARIO_SPRING_SOURCE_H

#include "sim/zeebe/spring/spring_config.h"


struct sim_spring_source sim_spring_source_new(const char *label);
void sim_spring_source_free(struct sim_spring_source *source);
/* Adds `value` under `name`; maps and lists are flattened. False: a name is too long. */
bool sim_spring_source_add(struct sim_spring_source *source, const char *name, json_t *value);
/* The configuration takes over the source. */
void sim_spring_insert(struct sim_spring_config *config, size_t at,
                       struct sim_spring_source source);
/* Sets config->incomplete, unless it is set already. */
void sim_spring_incomplete(struct sim_spring_config *config, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Appends the sources that come from the environment. False: `why`. */
bool sim_spring_add_environment(struct sim_spring_config *config, const char *const *environment,
                                char *why, size_t size);

/* The items of a YAML list or a comma-separated string in `source` (may be NULL), with their
 * placeholders resolved: a new list of strings. */
json_t *sim_spring_list(struct sim_spring_config *config, const struct sim_spring_source *source,
                        const char *key);
/* A new list of the profiles that the sources activate, lowest precedence first. Sets
 * config->doubtful_profile. */
json_t *sim_spring_active_profiles(struct sim_spring_config *config);
/* Marks the configuration as incomplete, because `what` depends on config->doubtful_profile. */
void sim_spring_doubt(struct sim_spring_config *config, const char *what);
/* Whether a document applies: 1 or 0. While config->profiles is NULL, none for a profile does.
 * -1: its condition is not supported, and *ret_why says so. */
int sim_spring_is_active(struct sim_spring_config *config, const struct sim_spring_source *document,
                         const char **ret_why);

#endif
