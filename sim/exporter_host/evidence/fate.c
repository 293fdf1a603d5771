/* Follows a damaged record from its delivery to the sink, and says where its way differs from that
 * of the other records (observations.h). */
#include "sim/exporter_host/evidence/observations.h"

#include "reports/findings/traits.h"

#include <inttypes.h>

#define WRITES (SIM_SAW_WRITE | SIM_SAW_COMMIT)
#define FAILURES (SIM_SAW_FAULT | SIM_SAW_REJECTION)

struct way {
    const struct sim_observer *observer;
    const struct sim_observed_stream *stream;
    const struct sim_trail_record *record;
    const struct wg_result_violation *violation;
    struct sim_episode batch; /* from its delivery to its acknowledgement */
    struct sim_episode rest;  /* of the run */
    int64_t number;           /* by which requests show such records; 0 = they do not */
    int64_t key;              /* if they show that too; or 0 */
};

static size_t index_after(const struct sim_observer *observer, uint64_t tick) {
    size_t index = 0;
    while (index < observer->event_count && observer->events[index].tick <= tick) {
        index++;
    }
    return index;
}

struct sim_episode sim_batch_of(const struct sim_observer *observer,
                                const struct sim_observed_stream *stream,
                                const struct sim_trail_record *record) {
    uint64_t end = record->acknowledged != 0 ? record->acknowledged : UINT64_MAX;
    return (struct sim_episode){observer, stream->partition,
                                index_after(observer, record->received),
                                index_after(observer, end)};
}

static struct sim_episode after(struct sim_episode episode,
                                const struct sim_observed_event *event) {
    episode.start = (size_t)(event - episode.observer->events) + 1;
    return episode;
}

/* Other records may have its position, for example as that of their source. */
static const struct sim_mention *sent(const struct way *way, uint64_t from, uint64_t end) {
    bool lacks_key = way->key != 0 && sim_trail_mention(way->stream, way->key, from, end) == NULL;
    return way->number != 0 && !lacks_key ? sim_trail_mention(way->stream, way->number, from, end)
                                          : NULL;
}

static struct sim_fate fate_of(enum wg_fate kind, const struct sim_observed_event *event,
                               const char *words) {
    return (struct sim_fate){kind, event, wg_phrase("%s", words), false};
}

/* --- a batch that met an error ---------------------------------------------------------------- */

/* The rest of a pipeline may arrive after the error, but it is no second attempt. */
static bool is_sent_again(const struct way *way, const struct sim_observed_event *failure) {
    const struct sim_trail_record *record = way->record;
    const struct sim_mention *later = sent(way, failure->tick, record->acknowledged);
    return later != NULL &&
           (later->call > failure->call || sent(way, record->received, failure->tick) != NULL);
}

/* A line of the exporter's log is no failed request. */
static const struct sim_observed_event *last_failure(struct sim_episode batch) {
    return sim_episode_last(batch, FAILURES);
}

static struct sim_fate lost_after(const struct way *way, const struct sim_observed_event *last) {
    const struct sim_trail_record *record = way->record;
    const struct sim_observed_event *first = sim_episode_first(way->batch, FAILURES);
    bool writes_again = sim_episode_first(after(way->batch, last), WRITES) != NULL ||
                        sim_empty_retry(way->batch) != NULL;
    if (is_sent_again(way, last)) {
        return fate_of(WG_FATE_IGNORED_BY_SINK, first,
                       sim_is_new_instance(last)
                           ? "was sent by the new instance, but that request did not store it"
                           : "was sent again after the error, but that request did not store it");
    }
    if (sim_is_new_instance(last)) {
        return fate_of(WG_FATE_SKIPPED_AFTER_RESTART, last,
                       "was delivered again to the new instance, which acknowledged it without "
                       "storing it");
    }
    struct sim_fate fate = fate_of(
        WG_FATE_NOT_REPEATED, first,
        sent(way, record->received, record->acknowledged) != NULL
            ? "was sent, but an error followed, and it was acknowledged without being sent again"
        : way->number != 0 ? "was waiting when the error occurred, and no later request had it"
        : writes_again     ? "was in the batch that failed, and the later writes did not store it"
                           : "was in the batch that failed, which was not written again");
    fate.is_given_up = !writes_again;
    return fate;
}

/* --- a batch that met none -------------------------------------------------------------------- */

static bool is_acknowledged_early(const struct way *way) {
    const struct sim_trail_record *record = way->record;
    const struct sim_observed_event *write = sim_episode_last(way->batch, WRITES);
    const struct sim_observed_event *next = sim_episode_first(way->rest, WRITES | SIM_SAW_FAULT);
    if (way->number == record->position &&
        sent(way, record->received, record->acknowledged) == NULL) {
        return sent(way, record->acknowledged, UINT64_MAX) != NULL ||
               (write == NULL && next != NULL && next->kind == SIM_SAW_FAULT);
    }
    return next != NULL &&
           (write == NULL || (write->kind == SIM_SAW_WRITE && next->kind == SIM_SAW_COMMIT));
}

/* A fault before the next successful batch may have hit writes that were still under way. */
static const struct sim_observed_event *next_fault(const struct way *way) {
    const struct sim_observed_event *write = sim_episode_first(way->rest, WRITES);
    struct sim_episode next = way->rest;
    next.end = write != NULL ? sim_episode_from(way->observer, write).end : next.end;
    return sim_episode_first(next, SIM_SAW_FAULT);
}

static struct sim_fate lost_without_error(const struct way *way) {
    const struct sim_trail_record *record = way->record;
    const struct sim_observed_event *fault = next_fault(way);
    bool is_sent = sent(way, record->received, record->acknowledged) != NULL;
    const struct sim_observed_event *error = sim_episode_last(way->batch, SIM_SAW_ANY_ERROR);
    if (way->number == 0 && error != NULL &&
        sim_episode_first(after(way->batch, error), WRITES) == NULL) {
        return (struct sim_fate){
            WG_FATE_NOT_REPEATED, error,
            wg_phrase("was acknowledged after a reported error, with no write in between"), true};
    }
    if (is_acknowledged_early(way)) {
        return fate_of(WG_FATE_ACKNOWLEDGED_EARLY, fault,
                       sim_episode_last(way->batch, WRITES) != NULL && (is_sent || way->number == 0)
                           ? "was acknowledged before the commit"
                           : "was acknowledged before it was written");
    }
    if (way->number != 0 && !is_sent) {
        return fate_of(WG_FATE_NOT_SENT, NULL,
                       "was in no request before its acknowledgement, unlike others of its kind");
    }
    if (sim_episode_first(way->rest, SIM_SAW_FAULT) != NULL ||
        sim_episode_last(way->batch, WRITES) == NULL) {
        return fate_of(WG_FATE_UNKNOWN, NULL, ""); /* that fault may have destroyed it */
    }
    if (is_sent) {
        return fate_of(WG_FATE_IGNORED_BY_SINK, NULL,
                       "was in a request that succeeded, but did not leave this row");
    }
    return fate_of(WG_FATE_LEFT_OUT, NULL,
                   sim_episode_last(way->batch, SIM_SAW_COMMIT) != NULL
                       ? "was in a batch that was committed without its row"
                       : "was in a batch that was written, but is not in the sink");
}

/* --- a record that was stored, and then destroyed --------------------------------------------- */

static bool was_seen_in_sink(const struct wg_result_violation *violation) {
    return wg_has_reason(violation, REASON_STORED_RECORD_DISAPPEARED) ||
           wg_has_reason(violation, REASON_DELETED);
}

static struct sim_fate not_synced(const struct sim_observed_event *power_loss) {
    return (struct sim_fate){
        .kind = WG_FATE_NOT_SYNCED,
        .event = power_loss,
        .words = wg_phrase("was acknowledged while %s was not synced, and a power loss undid %s",
                           power_loss->text, sim_undoes_name(power_loss) ? "it" : "that write")};
}

static struct sim_fate missing(const struct way *way, const struct sim_observed_event *failure) {
    const struct sim_observed_event *power_loss = sim_files_unsynced(way->batch);
    const struct sim_observed_event *replacement = sim_files_replacement(way->batch);
    struct sim_removal removal =
        sim_find_removal(way->observer, way->stream, way->record, way->violation->table);
    if (power_loss != NULL) {
        return not_synced(power_loss);
    }
    if (replacement != NULL && (failure == NULL || replacement->tick > way->record->acknowledged)) {
        struct sim_fate fate = {.kind = WG_FATE_FILE_REPLACED, .event = replacement};
        fate.words =
            wg_phrase("was in a batch whose file was later lost in the %s", replacement->text);
        return fate;
    }
    if (removal.event != NULL && (removal.names_record || was_seen_in_sink(way->violation))) {
        struct sim_fate fate = {.kind = WG_FATE_REMOVED, .event = removal.event};
        fate.words = wg_phrase("was written, and is missing after the exporter's own %s",
                               removal.event->text);
        return fate;
    }
    if (wg_has_reason(way->violation, REASON_STORED_RECORD_DISAPPEARED)) {
        return (struct sim_fate){0}; /* how it was written does not matter */
    }
    struct sim_fate fate = failure != NULL ? lost_after(way, failure) : lost_without_error(way);
    if (removal.event != NULL && fate.event == NULL &&
        (fate.kind == WG_FATE_IGNORED_BY_SINK || fate.kind == WG_FATE_LEFT_OUT)) {
        wg_phrase_add(&fate.words, "; the exporter also sent %s", removal.event->text);
        fate.event = removal.event;
    }
    return fate;
}

/* --- the whole -------------------------------------------------------------------------------- */

static struct sim_fate repeated(const struct way *way) {
    const struct sim_observed_event *failure = sim_episode_first(way->batch, FAILURES);
    const char *result = way->record->damage == SIM_STORED_TWICE ? "is stored twice: it " : "";
    struct sim_fate fate = {.kind = WG_FATE_REPEATED, .event = failure};
    if (way->record->received_again != 0) {
        struct sim_episode until = way->batch;
        until.end = index_after(way->observer, way->record->received_again);
        fate.event = sim_episode_last(until, SIM_SAW_FAULT);
        fate.words = wg_phrase("%swas delivered again to a new instance", result);
    } else if (failure != NULL) {
        fate.words = wg_phrase("%swas written before the error, and again by the retry", result);
    } else {
        fate = fate_of(WG_FATE_UNKNOWN, NULL, "is stored twice");
    }
    return fate;
}

/* Without the record's requests, only the direction of a count tells a loss from a repetition. */
static struct sim_fate changed_after(const struct way *way, const struct sim_observed_event *last) {
    struct sim_fate lost = lost_after(way, last);
    enum sim_damage_kind totals = way->observer->damage_of_totals;
    bool is_lost =
        way->number != 0 ? !is_sent_again(way, last) : lost.is_given_up || totals == SIM_MISSING;
    if (is_lost) {
        return lost;
    }
    return fate_of(totals == SIM_STORED_TWICE ? WG_FATE_REPEATED : WG_FATE_UNKNOWN, lost.event,
                   "belongs to a wrong row; its batch met an error, and was written again");
}

/* The former leader has written this record's entity, or may have. */
static const struct sim_observed_event *stale_write(const struct way *way) {
    struct sim_episode since = way->batch;
    since.end = way->observer->event_count;
    const struct sim_observed_event *event = sim_episode_first(since, SIM_SAW_FORMER_LEADER);
    return event != NULL && way->record->received_again != 0 ? event : NULL;
}

static struct sim_fate follow(const struct way *way) {
    enum sim_damage_kind damage = way->record->damage;
    const struct sim_observed_event *stale = stale_write(way), *failure = last_failure(way->batch);
    if (stale != NULL && damage != SIM_MISSING) {
        return fate_of(WG_FATE_FORMER_LEADER, stale,
                       damage == SIM_STORED_TWICE
                           ? "is stored twice: the former leader wrote after its successor"
                           : "was delivered to two leaders, and the former leader wrote after its "
                             "successor");
    }
    if (damage == SIM_STORED_TWICE || (damage == SIM_CHANGED && way->record->received_again != 0)) {
        return repeated(way);
    }
    if (damage == SIM_CHANGED) {
        return failure != NULL ? changed_after(way, failure) : (struct sim_fate){0};
    }
    return missing(way, failure);
}

struct sim_fate sim_fate_of(const struct sim_observer *observer,
                            const struct sim_observed_stream *stream,
                            const struct sim_trail_record *record,
                            const struct wg_result_violation *violation) {
    struct way way = {observer, stream, record, violation, sim_batch_of(observer, stream, record),
                      .number = sim_trail_number(stream, record, false)};
    way.key = sim_trail_number(stream, record, true);
    way.number = way.number != 0 ? way.number : way.key;
    way.rest =
        (struct sim_episode){observer, stream->partition, way.batch.end, observer->event_count};
    bool is_complete = record->acknowledged != 0 && observer->last_write_at != 0;
    for (size_t i = way.batch.start; i <= way.batch.end && i < observer->event_count; i++) {
        is_complete &= !observer->events[i].follows_omission;
    }
    struct sim_fate fate = is_complete ? follow(&way) : (struct sim_fate){0};
    if (fate.words.text[0] != '\0') {
        struct wg_phrase where = wg_phrase(" of partition %u", (unsigned)stream->partition);
        fate.words = wg_phrase("record %" PRId64 "%s (%s) %s", record->position,
                               observer->options.partitions > 1 ? where.text : "",
                               sim_trail_kind(record).text, fate.words.text);
    }
    return fate;
}
