/* Bursts of duplicates: what one instance of an exporter was given again, for one cause. Its bound
 * is the number of records from where it began to the last that any instance had been given. */
#ifndef SIM_STORY_BURSTS_H
#define SIM_STORY_BURSTS_H

#include "sim/base/facts.h"

struct json_t;
struct sim_cluster;
struct sim_bursts;

struct sim_bursts *sim_bursts_new(const struct sim_cluster *c);
void sim_bursts_free(struct sim_bursts *bursts);
/* PLUGIN_RETURN, after the judges have said whether it is a duplicate, and why. */
void sim_bursts_return(struct sim_bursts *bursts, const struct sim_fact *fact);
/* Sets `bursts`: the first thousand. */
void sim_bursts_tell(const struct sim_bursts *bursts, struct json_t *story);

#endif
