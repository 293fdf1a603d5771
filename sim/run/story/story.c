/* Hands what happens to the parts of the story, and writes what they have gathered. */
#include "sim/run/story/story.h"

#include "reports/findings/finding.h"
#include "reports/story_file.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/story/bursts.h"
#include "sim/run/story/close_up.h"
#include "sim/run/story/curves.h"
#include "sim/run/story/surroundings.h"
#include "sim/run/story/trail.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

struct sim_story {
    const struct sim_cluster *c;
    struct sim_focus focus;
    struct sim_curves *curves;
    struct sim_bursts *bursts;
    struct sim_moments moments;
    struct sim_surroundings surroundings;
    struct sim_trail trail;
    struct sim_close_up close_up;
};

static struct sim_focus focus_of(const struct sim_cluster *c, const struct wg_run_result *earlier) {
    struct wg_finding finding = earlier == NULL ? (struct wg_finding){0} : wg_finding_of(earlier);
    struct sim_focus focus = {.exporter = -1};
    if (finding.violation == NULL) {
        return focus;
    }
    focus.known = true;
    focus.at = finding.violation->at_ns;
    focus.partition = c->partition_count == 1 ? 1 : finding.partition;
    focus.position = finding.position;
    focus.index = finding.position == 0 ? (wg_index)finding.index : 0;
    focus.is_loss = finding.loss != NULL;
    const char *id = focus.is_loss ? finding.loss->exporter : finding.violation->exporter;
    for (uint32_t e = 0; id != NULL && e < c->scenario->exporter_count; e++) {
        focus.exporter = strcmp(c->exporters[e].id, id) == 0 ? (int32_t)e : focus.exporter;
    }
    return focus;
}

struct sim_story *sim_story_new(const struct sim_cluster *c) {
    struct sim_story *story = sim_must_zeros(sizeof *story);
    story->c = c;
    story->focus = focus_of(c, c->run->earlier);
    story->curves = sim_curves_new(c, story->focus.partition);
    story->bursts = sim_bursts_new(c);
    sim_moments_init(&story->moments, c, &story->focus);
    story->surroundings.moments = story->trail.moments = &story->moments;
    story->trail.index = story->focus.index;
    return story;
}

void sim_story_free(struct sim_story *story) {
    if (story != NULL) {
        sim_curves_free(story->curves);
        sim_bursts_free(story->bursts);
        sim_moments_done(&story->moments);
        free(story);
    }
}

void sim_story_fact(struct sim_story *story, const struct sim_fact *fact) {
    if (fact->kind == SIM_FACT_PLUGIN_RETURN) {
        sim_bursts_return(story->bursts, fact);
    }
    if (story->focus.known) {
        sim_close_up_look(&story->close_up, story->c, &story->focus);
        sim_surroundings_message(&story->surroundings, fact);
        if (sim_trail_fact(&story->trail, fact)) {
            return;
        }
    }
    if ((SIM_WORDED_FACTS >> fact->kind & 1) != 0) {
        sim_surroundings_fact(&story->surroundings, fact);
    }
}

void sim_story_claim(struct sim_story *story, wg_node_id node, const struct wg_claim *claim) {
    bool told = story->focus.known && sim_trail_claim(&story->trail, node, claim);
    if (!told && (SIM_WORDED_CLAIMS >> claim->kind & 1) != 0) {
        sim_surroundings_claim(&story->surroundings, node, claim);
    }
}

void sim_story_tick(struct sim_story *story) {
    sim_curves_tick(story->curves);
}

bool sim_story_write(struct sim_story *story, const struct wg_run_result *result,
                     const char *folder) {
    const struct sim_cluster *c = story->c;
    json_t *object = wg_story_new(result);
    json_object_set_new(object, "end_ns", json_integer(c->now - c->t0));
    json_object_set_new(object, "disk_bytes",
                        json_integer((json_int_t)c->scenario->cluster.disk_bytes));
    json_object_set_new(object, "partition_count", json_integer(c->partition_count));
    sim_curves_tell(story->curves, result, object);
    sim_bursts_tell(story->bursts, object);
    const struct wg_result_violation *violation = wg_finding_of(result).violation;
    if (violation != NULL) {
        sim_moments_tell(&story->moments, violation, object);
        json_object_set_new(object, "messages", sim_surroundings_messages(&story->surroundings));
        sim_close_up_tell(&story->close_up, c, &story->focus, object);
    }
    bool is_written = wg_story_write(object, result, folder);
    json_decref(object);
    return is_written;
}
