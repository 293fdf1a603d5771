/* What a page about one run draws, beyond its timeline: curves of lag and logs, bursts of
 * duplicates, and the last moments before a violation. Gathered whenever the timeline is; it only
 * listens, and its size has a bound however long the run. */
#ifndef SIM_STORY_STORY_H
#define SIM_STORY_STORY_H

#include "reports/result.h"
#include "sim/base/facts.h"
#include "waggle/trace.h"

struct sim_cluster;
struct sim_story;

struct sim_story *sim_story_new(const struct sim_cluster *c);
void sim_story_free(struct sim_story *story); /* NULL is allowed */
/* Both after the judges. */
void sim_story_fact(struct sim_story *story, const struct sim_fact *fact);
void sim_story_claim(struct sim_story *story, wg_node_id node, const struct wg_claim *claim);
/* Once a second. */
void sim_story_tick(struct sim_story *story);
/* WG_STORY_FILE and, of a failed run, WG_MOMENTS_FILE. false after a message. */
bool sim_story_write(struct sim_story *story, const struct wg_run_result *result,
                     const char *folder);

#endif
