/* Tells a difference in what is stored from one in how it is numbered or grouped. */
#ifndef SIM_STORAGE_CHECKS_STATE_SHAPES_H
#define SIM_STORAGE_CHECKS_STATE_SHAPES_H

#include "sim/exporter_host/storage_checks/state_lines.h"

/* The arguments are the states after two fault-free runs of the same records. Generated IDs and
 * last-writer columns cannot explain a row or a word that only one of them has. */
bool sim_rows_differ(const struct sim_lines *one, const struct sim_lines *other);
/* The same for runs with large batches and with single records, which also allows for lines that
 * show files or messages. */
bool sim_rows_differ_by_batches(const struct sim_lines *large, const struct sim_lines *single);
/* The distinct record keys in a state, and the distinct shapes of the lines that have one. */
struct sim_lines sim_entity_keys(const struct sim_lines *state);
struct sim_lines sim_entity_shapes(const struct sim_lines *state);

#endif
