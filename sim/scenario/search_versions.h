/* Turns the args that a broker's `elasticsearch` or `camunda` exporter takes into those of the
 * built-in exporter of that name. */
#ifndef SIM_SCENARIO_SEARCH_VERSIONS_H
#define SIM_SCENARIO_SEARCH_VERSIONS_H

#include "sim/scenario/loader.h"

/* Accepts each spelling of a key that Spring accepts, drops with a warning what is not simulated or
 * not in the scenario's version, and adds that version's defaults. Applies to `exporters` and to
 * the builds of upgrades, after all else has been read. */
void sim_adapt_search_args(struct sim_loader *loader, const struct sim_yaml_node *root);
/* The version that decides on the args with which the cluster starts. */
uint32_t sim_first_version(const struct sim_loader *loader);
/* Whether that version has the argument; `key` is spelt as in the tables. */
bool sim_search_arg_exists(uint32_t version, const char *key);
/* The row for `key` in any of Spring's spellings, or NULL. */
const struct sim_field *sim_search_arg_like(const struct sim_table *table, const char *key);
/* The value of a filter by variable or process ID as a list of strings. Spring also takes names
 * with commas between them, and a mapping with numbers as keys. A new reference; what is no list
 * of names is left for the exporter to reject. */
struct json_t *sim_search_arg_names(struct json_t *value);

#endif
