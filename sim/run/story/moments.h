/* The last moments: sentences in the order in which things happened, up to the violation. Those of
 * the record (trail.h) are all told; of the others (surroundings.h) the ones that came just before,
 * and the faults that held. */
#ifndef SIM_STORY_MOMENTS_H
#define SIM_STORY_MOMENTS_H

#include "reports/phrase.h"
#include "reports/result.h"
#include "sim/base/grow.h"
#include "sim/run/story/focus.h"

struct json_t;
struct sim_cluster;

struct sim_moments {
    const struct sim_cluster *c;
    const struct sim_focus *focus;
    struct judge_deque notes;
    uint32_t of_record;
};

struct sim_moment {
    bool of_record;
    wg_node_id broker; /* the subject of the sentence; WG_NODE_NONE = the text has its own */
    uint64_t fault;    /* the number of the fault that begins or ends, else 0 */
    struct wg_phrase text;
};

void sim_moments_init(struct sim_moments *moments, const struct sim_cluster *c,
                      const struct sim_focus *focus);
void sim_moments_done(struct sim_moments *moments);
/* Whether the violation is past. */
bool sim_moments_are_over(const struct sim_moments *moments);
/* What happens again and again, or on several brokers at once, becomes one sentence. */
void sim_moments_add(struct sim_moments *moments, const struct sim_moment *moment);
void sim_moments_tell(struct sim_moments *moments, const struct wg_result_violation *violation,
                      struct json_t *story);

#endif
