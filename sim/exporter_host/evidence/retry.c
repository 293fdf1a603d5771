/* Compares what an exporter sent after an error with what it had sent before (observations.h). */
#include "sim/exporter_host/evidence/observations.h"

#include "sim/os/files.h"

constexpr uint32_t RETRY_CAUSES = SIM_SAW_FAULT | SIM_SAW_REJECTION;

/* An HTTP request counts as a write only if it has a body. */
const struct sim_observed_event *sim_empty_retry(struct sim_episode episode) {
    const struct sim_observed_event *failure = sim_episode_first(episode, RETRY_CAUSES);
    if (failure == NULL) {
        return NULL;
    }
    struct sim_episode before = episode, after = episode;
    before.end = after.start = (size_t)(failure - episode.observer->events);
    const struct sim_observed_event *write = sim_episode_last(before, SIM_SAW_WRITE);
    for (size_t i = after.start; write != NULL && i < after.end; i++) {
        const struct sim_observed_event *each = &after.observer->events[i];
        if (sim_episode_has(after, i, SIM_SAW_REQUEST) && strcmp(each->text, write->text) == 0) {
            return each;
        }
    }
    return NULL;
}

struct overlap {
    size_t sent, sent_again;
};

/* Of the records that were unacknowledged at the failure. A damaged one that is mentioned later is
 * only the source or the parent of another record, or the fate would be a different one. */
static struct overlap overlap_of(const struct sim_observed_stream *stream, uint64_t failure,
                                 uint64_t end, bool by_key) {
    struct overlap overlap = {};
    for (size_t i = 0; i < stream->trail_count && stream->trail[i].received < failure; i++) {
        const struct sim_trail_record *each = &stream->trail[i];
        int64_t number = by_key ? each->key : each->position;
        if (!each->is_filtered && (each->acknowledged == 0 || each->acknowledged > failure) &&
            sim_trail_mention(stream, number, each->received, failure) != NULL) {
            overlap.sent++;
            overlap.sent_again += each->damage == SIM_UNDAMAGED &&
                                  sim_trail_mention(stream, number, failure, end) != NULL;
        }
    }
    return overlap;
}

static void compare_records(const struct sim_observed_stream *stream,
                            const struct sim_trail_record *record, uint64_t failure,
                            struct wg_evidence *evidence) {
    bool by_key = sim_trail_number(stream, record, false) == 0;
    int64_t number = sim_trail_number(stream, record, by_key);
    if (number == 0 || sim_trail_mention(stream, number, record->received, failure) == NULL) {
        return;
    }
    struct overlap overlap = overlap_of(stream, failure, record->acknowledged, by_key);
    evidence->retry_lacks_records = overlap.sent_again > 0;
    evidence->retry = cli_text("the later writes had %s of the %s sent before the error",
                               overlap.sent_again > 0 ? wg_count(overlap.sent_again).text : "none",
                               wg_counted(overlap.sent, "record").text);
}

void sim_explain_retry(struct sim_episode episode, const struct sim_trail_record *record,
                       struct wg_evidence *evidence) {
    const struct sim_observed_event *failure = sim_episode_first(episode, RETRY_CAUSES);
    if (failure == NULL) {
        return;
    }
    struct sim_episode after = episode;
    after.start = (size_t)(failure - episode.observer->events);
    const struct sim_observed_event *empty = sim_empty_retry(episode);
    if (empty != NULL) {
        evidence->retry = cli_text("%s was repeated with an empty body", empty->text);
        evidence->retry_lacks_records = true;
        evidence->acknowledged_after_failure = false;
    } else if (record != NULL && sim_episode_first(after, SIM_SAW_WRITE) != NULL) {
        compare_records(&episode.observer->streams[episode.partition - 1], record, failure->tick,
                        evidence);
    }
}
