/* Explains a wrong sink: by the way of its first damaged record, or else by the faults and gaps
 * that the passing part of the run does not have (observations.h). */
#include "sim/exporter_host/evidence/observations.h"

#include "reports/findings/failure.h"
#include "reports/findings/traits.h"
#include "sim/os/files.h"

#include <inttypes.h>
#include <stdlib.h>

#define REPORTED (SIM_SAW_ERROR | SIM_SAW_EXPORT_ERROR | SIM_SAW_THREAD_DEATH)
enum { SHOWN_AFTER_BATCH = 3 };

struct explanation {
    struct sim_observer *observer;
    const struct wg_result_violation *violation;
    struct wg_evidence *evidence;
    struct text operations;
};

static bool is(const char *text, const char *wanted) {
    return text != NULL && strcmp(text, wanted) == 0;
}

/* --- what an episode shows -------------------------------------------------------------------- */

/* A program may acknowledge during a call, but report that call's errors only at its end. */
static struct sim_episode with_rest_of_call(struct sim_episode episode) {
    const struct sim_observed_event *events = episode.observer->events;
    while (episode.end < episode.observer->event_count &&
           events[episode.end].call == events[episode.end - 1].call) {
        episode.end++;
    }
    return episode;
}

static void blame(struct explanation *all, const struct sim_observed_event *event) {
    struct sim_episode episode = sim_episode_from(all->observer, event);
    struct sim_episode whole = with_rest_of_call(episode);
    const struct sim_observed_event *error = sim_episode_error(whole, REPORTED);
    const struct sim_observed_event *rejection = sim_episode_first(episode, SIM_SAW_REJECTION);
    all->evidence->began_at_ns = event->at - *all->observer->options.t0;
    if ((event->kind & (SIM_SAW_FORMER_LEADER | SIM_SAW_REPLACEMENT | SIM_SAW_UNSYNCED)) != 0) {
        return;
    }
    if (error == NULL && !sim_is_new_instance(event)) {
        error = sim_episode_first(whole, SIM_SAW_CAUGHT);
    }
    sim_events_quote(all->observer, error, all->evidence);
    if (rejection != NULL &&
        (rejection->call_kind != WG_PLUGIN_OPEN || !sim_is_new_instance(event))) {
        sim_events_quote(all->observer, rejection, all->evidence);
    }
}

/* The first error says what has failed, and a later line often what the exporter did about it. */
static void quote_last_line(const struct explanation *all, struct sim_episode episode) {
    struct sim_episode whole = with_rest_of_call(episode);
    const struct sim_observed_event *first = sim_episode_error(whole, REPORTED);
    for (size_t i = whole.end; first != NULL && i-- > whole.start;) {
        const struct sim_observed_event *each = &all->observer->events[i];
        if (each > first && sim_episode_has(whole, i, REPORTED) &&
            each->signature != first->signature) {
            all->evidence->logged = sim_must_copy(each->text);
            return;
        }
    }
}

static void put_around(struct explanation *all, const struct sim_observed_event *event) {
    struct sim_episode episode = sim_episode_around(all->observer, event);
    text_add(&all->operations, all->operations.len > 0 ? "\n" : "");
    sim_episode_put(episode, event, &all->operations);
}

static bool acknowledges_after_failure(struct sim_episode episode) {
    bool has_failed = false;
    for (size_t i = episode.start; i < episode.end; i++) {
        has_failed = sim_episode_has(episode, i, SIM_SAW_REJECTION | SIM_SAW_ANY_ERROR) ||
                     (has_failed && !sim_episode_has(episode, i, SIM_SAW_WRITE | SIM_SAW_COMMIT));
    }
    return has_failed && !sim_is_new_instance(&episode.observer->events[episode.start]) &&
           episode.observer->last_write_at != 0 &&
           sim_episode_first(episode, SIM_SAW_ACKNOWLEDGEMENT) != NULL;
}

/* A commit was sent, a later write before the acknowledgement failed, and all was sent again. */
static bool repeats_committed_write(struct sim_episode episode) {
    const struct sim_observed_event *events = episode.observer->events;
    struct sim_episode before = sim_episode_around(episode.observer, &events[episode.start]);
    const char *written = NULL, *committed = NULL;
    for (size_t i = before.start; i < episode.start; i++) {
        if (sim_episode_has(episode, i, SIM_SAW_WRITE)) {
            written = events[i].text;
        } else if (sim_episode_has(episode, i, SIM_SAW_COMMIT) && i + 1 < episode.start) {
            committed = written;
        }
    }
    bool is_repeated = false;
    for (size_t i = episode.start; committed != NULL && i < episode.end; i++) {
        is_repeated |= sim_episode_has(episode, i, SIM_SAW_WRITE) && is(events[i].text, committed);
    }
    return is_repeated && written != committed;
}

/* --- with a record ---------------------------------------------------------------------------- */

struct subject {
    const struct sim_observed_stream *stream;
    const struct sim_trail_record *record;
};

static bool met_trouble(const struct sim_observer *observer, struct subject subject) {
    struct sim_episode batch = sim_batch_of(observer, subject.stream, subject.record);
    return subject.record->received_again != 0 ||
           sim_episode_first(batch, SIM_SAW_FAULT | SIM_SAW_REJECTION | SIM_SAW_ANY_ERROR) != NULL;
}

/* A loss explains the rows that depend on it. Any event of a damaged entity may be the cause, so
 * one that has met trouble is preferred. */
static struct subject choose_subject(const struct sim_observer *observer) {
    struct subject first = {0};
    for (uint32_t p = 0; p < observer->options.partitions; p++) {
        const struct sim_observed_stream *stream = &observer->streams[p];
        for (size_t i = 0; i < stream->trail_count; i++) {
            const struct sim_trail_record *each = &stream->trail[i];
            if (each->damage != SIM_UNDAMAGED &&
                (first.record == NULL || each->damage < first.record->damage ||
                 (each->damage == first.record->damage &&
                  each->received < first.record->received))) {
                first = (struct subject){stream, each};
            }
        }
    }
    if (first.record == NULL || !first.record->is_of_entity) {
        return first;
    }
    for (struct subject each = first; each.record < first.stream->trail + first.stream->trail_count;
         each.record++) {
        if (each.record->key == first.record->key && each.record->is_of_entity &&
            met_trouble(observer, each)) {
            return each;
        }
    }
    return first;
}

/* The next requests may show what the exporter did instead of storing the record. */
static struct sim_episode with_next_requests(struct sim_episode batch) {
    for (int shown = 0; shown < SHOWN_AFTER_BATCH && batch.end < batch.observer->event_count &&
                        !(shown > 0 && sim_episode_has(batch, batch.end, SIM_SAW_ACKNOWLEDGEMENT));
         batch.end++) {
        shown += sim_episode_has(batch, batch.end, SIM_SAW_ANY_REQUEST);
    }
    return batch;
}

static void put_way(struct explanation *all, struct subject subject,
                    const struct sim_observed_event *event) {
    const struct sim_observed_event *events = all->observer->events;
    struct sim_episode batch = sim_batch_of(all->observer, subject.stream, subject.record);
    bool is_inside = event != NULL && event < events + batch.end;
    text_format(&all->operations, "receives %" PRId64, subject.record->position);
    sim_episode_put(event == NULL ? with_next_requests(batch) : batch,
                    is_inside ? event : &events[batch.end - 1], &all->operations);
    if (event != NULL && event->kind == SIM_SAW_UNSYNCED) {
        text_add(&all->operations, " > ... > [power loss]");
    } else if (event != NULL && !is_inside) {
        put_around(all, event);
    }
}

static void explain_loss(const struct explanation *all, struct subject subject,
                         struct sim_fate fate) {
    struct sim_episode batch = sim_batch_of(all->observer, subject.stream, subject.record);
    if (fate.kind == WG_FATE_NOT_REPEATED) {
        sim_explain_retry(batch, subject.record, all->evidence);
    }
    if (fate.kind == WG_FATE_NOT_REPEATED || fate.kind == WG_FATE_IGNORED_BY_SINK) {
        quote_last_line(all, batch);
    }
}

/* Returns whether the record's way or its size explains the damage. */
static bool explain_record(struct explanation *all, struct subject subject) {
    struct wg_evidence *evidence = all->evidence;
    struct sim_fate fate =
        sim_fate_of(all->observer, subject.stream, subject.record, all->violation);
    evidence->observed = fate.words.text[0] != '\0' ? sim_must_copy(fate.words.text) : NULL;
    if (subject.record->damage != SIM_STORED_TWICE && fate.kind != WG_FATE_ACKNOWLEDGED_EARLY) {
        bool met_fault = fate.event != NULL ||
                         (fate.kind == WG_FATE_UNKNOWN && all->observer->last_fault_at != 0);
        sim_explain_distinction(all->observer, subject.record, met_fault, evidence);
    }
    if (fate.kind == WG_FATE_UNKNOWN && fate.event == NULL) {
        return evidence->is_oversized;
    }
    evidence->fate = fate.kind;
    evidence->acknowledged_after_failure = fate.is_given_up;
    explain_loss(all, subject, fate);
    put_way(all, subject, fate.event);
    if (fate.event != NULL && (fate.event->kind & (SIM_SAW_REQUEST | SIM_SAW_WRITE)) != 0) {
        return true; /* its own request, and no fault */
    }
    if (fate.event != NULL) {
        blame(all, fate.event);
        evidence->repeated_committed_write =
            repeats_committed_write(sim_episode_from(all->observer, fate.event));
    } else {
        struct sim_episode batch = sim_batch_of(all->observer, subject.stream, subject.record);
        sim_events_quote(all->observer, sim_episode_first(batch, SIM_SAW_ANY_ERROR), evidence);
    }
    return true;
}

/* --- without one ------------------------------------------------------------------------------ */

static bool may_start_damage(const struct explanation *all, const struct sim_observed_event *event,
                             uint64_t since) {
    const struct sim_observer *observer = all->observer;
    uint32_t kinds = observer->last_fault_at != 0 ? SIM_SAW_FAULT | SIM_SAW_FORMER_LEADER
                                                  : SIM_SAW_REJECTION | SIM_SAW_ERROR;
    return (event->kind & kinds) != 0 && !event->is_usual && event->tick > since &&
           event->at <= *observer->options.t0 + all->violation->at_ns &&
           (all->violation->partition == 0 || all->violation->partition == event->partition);
}

/* The sink may have committed what the exporter takes for failed, unless it has rejected that. */
static bool repeats_after_commit(struct sim_episode episode) {
    struct sim_episode before = {episode.observer, episode.partition, 0, episode.start};
    const struct sim_observed_event *last = sim_episode_last(before, SIM_SAW_ANY_REQUEST);
    return last != NULL && last->kind == SIM_SAW_COMMIT &&
           strncmp(episode.observer->events[episode.start].text, "db.", strlen("db.")) != 0 &&
           sim_episode_first(episode, SIM_SAW_WRITE | SIM_SAW_COMMIT) != NULL;
}

/* What the exporter has visibly done wrong in the episode, if that fits the damage. */
static enum wg_fate pattern_of(struct sim_episode episode) {
    enum sim_damage_kind totals = episode.observer->damage_of_totals;
    if (sim_episode_first(episode, SIM_SAW_FORMER_LEADER) != NULL) {
        return WG_FATE_FORMER_LEADER;
    }
    if (totals != SIM_MISSING && repeats_committed_write(episode)) {
        return WG_FATE_REPEATED;
    }
    return totals != SIM_STORED_TWICE && acknowledges_after_failure(episode) ? WG_FATE_NOT_REPEATED
                                                                             : WG_FATE_UNKNOWN;
}

struct choice {
    const struct sim_observed_event *event; /* NULL if no episode may have done the damage */
    enum wg_fate pattern;
    uint32_t kinds; /* of the faults up to a pattern */
};

static struct choice choose_episode(const struct explanation *all, uint64_t since) {
    const struct sim_observer *observer = all->observer;
    const struct sim_observed_event *previous = NULL, *in_doubt = NULL;
    struct choice choice = {0};
    for (size_t i = 0; i < observer->event_count && choice.pattern == WG_FATE_UNKNOWN; i++) {
        const struct sim_observed_event *each = &observer->events[i];
        if (may_start_damage(all, each, since)) {
            struct sim_episode episode = sim_episode_from(observer, each);
            choice.pattern = pattern_of(episode);
            choice.event =
                previous == NULL || choice.pattern != WG_FATE_UNKNOWN ? each : choice.event;
            choice.kinds += previous == NULL || previous->signature != each->signature;
            in_doubt = in_doubt == NULL && repeats_after_commit(episode) ? each : in_doubt;
            previous = each;
            i = episode.end - 1;
        }
    }
    if (choice.pattern == WG_FATE_UNKNOWN && observer->damage_of_totals == SIM_STORED_TWICE &&
        in_doubt != NULL) {
        choice.event = in_doubt;
    }
    return choice;
}

static void observe(struct wg_evidence *evidence, enum wg_fate fate, const char *words) {
    evidence->fate = fate;
    free(evidence->observed);
    evidence->observed = sim_must_copy(words);
}

static void explain_by_episode(struct explanation *all, uint64_t since) {
    const struct sim_observer *observer = all->observer;
    struct wg_evidence *evidence = all->evidence;
    struct choice choice = choose_episode(all, since);
    if (choice.event == NULL) {
        return;
    }
    if (wg_has_reason(all->violation, REASON_STORED_RECORD_DISAPPEARED)) {
        choice.pattern = WG_FATE_UNKNOWN; /* how it was written does not matter */
    }
    evidence->fate = choice.pattern;
    evidence->repeated_committed_write = choice.pattern == WG_FATE_REPEATED;
    evidence->acknowledged_after_failure = choice.pattern == WG_FATE_NOT_REPEATED;
    evidence->is_one_of_several =
        choice.pattern == WG_FATE_UNKNOWN && choice.kinds > 1 && observer->last_fault_at != 0;
    if (choice.pattern == WG_FATE_FORMER_LEADER) {
        choice.event =
            sim_episode_first(sim_episode_from(observer, choice.event), SIM_SAW_FORMER_LEADER);
        observe(evidence, choice.pattern, "the former leader wrote after its successor");
    } else if (observer->damage_of_totals == SIM_STORED_TWICE) {
        observe(evidence, WG_FATE_REPEATED,
                "the wrong numbers are all too high, as if records "
                "had been counted twice");
    } else if (observer->damage_of_totals == SIM_MISSING) {
        observe(evidence,
                sim_is_new_instance(choice.event) ? WG_FATE_SKIPPED_AFTER_RESTART
                                                  : WG_FATE_NOT_REPEATED,
                "the wrong numbers are all too low, as if records had not been counted");
    }
    evidence->began_at_ns = choice.event->at - *observer->options.t0;
    if (!evidence->is_one_of_several) {
        blame(all, choice.event);
    }
    if (evidence->fate == WG_FATE_NOT_REPEATED && !evidence->is_one_of_several) {
        sim_explain_retry(sim_episode_around(observer, choice.event), NULL, evidence);
        quote_last_line(all, sim_episode_from(observer, choice.event));
    }
    put_around(all, choice.event);
}

/* Only a gap that is much longer than those which the exporter meets all the time. */
static void explain_by_gap(struct explanation *all) {
    enum { LONG_GAP = 64 }; /* the flushes at its two ends hide a part of it */
    const struct sim_observer *observer = all->observer;
    for (uint32_t i = 0; i < observer->options.partitions && all->evidence->observed == NULL; i++) {
        const struct sim_observed_stream *stream = &observer->streams[i];
        if (stream->gap_end - stream->gap_from > LONG_GAP) {
            all->evidence->fate = WG_FATE_AFTER_GAP;
            all->evidence->observed =
                cli_text("the log has a gap of at least %" PRId64 " positions, after %" PRId64
                         ", of which the exporter stores nothing",
                         stream->gap_end - stream->gap_from, stream->gap_from);
        }
    }
}

/* A breach of the interface is reported in the call that commits it. */
static void explain_breach(const struct explanation *all) {
    const struct sim_observer *observer = all->observer;
    const struct sim_observed_event *error = NULL;
    for (size_t i = 0; i < observer->event_count; i++) {
        const struct sim_observed_event *each = &observer->events[i];
        wg_time age = *observer->options.t0 + all->violation->at_ns - each->at;
        bool is_near = age >= 0 && age < WG_SECOND;
        error = (each->kind & REPORTED) != 0 && !each->is_usual && is_near ? each : error;
    }
    sim_events_quote(observer, error, all->evidence);
}

/* --- the whole -------------------------------------------------------------------------------- */

/* The key of a definition is in the rows of all its instances. */
static bool is_definition(const struct sim_trail_record *record) {
    uint8_t type = record->value_type;
    return type == WG_VT_PROCESS || type == WG_VT_DEPLOYMENT || type == WG_VT_DECISION ||
           type == WG_VT_DECISION_REQUIREMENTS || type == WG_VT_FORM;
}

static void mark_damage(struct sim_trail_record *record, enum sim_damage_kind kind) {
    if (record != NULL && (record->damage == SIM_UNDAMAGED || kind < record->damage)) {
        record->damage = kind;
    }
}

void sim_observe_damage(struct sim_observer *observer, struct sim_damage damage) {
    if (damage.key == 0 && damage.position == 0) {
        observer->damage_of_totals = damage.kind;
    }
    for (uint32_t p = 0; p < observer->options.partitions; p++) {
        struct sim_observed_stream *stream = &observer->streams[p];
        if (damage.key == 0 &&
            (damage.partition == stream->partition || observer->options.partitions == 1)) {
            mark_damage(sim_trail_find(stream, damage.position), damage.kind);
        }
        for (size_t i = 0; damage.key != 0 && i < stream->trail_count; i++) {
            struct sim_trail_record *each = &stream->trail[i];
            if (each->key == damage.key && each->record_type == WG_EVENT && !is_definition(each)) {
                each->is_of_entity = true;
                mark_damage(each, damage.kind);
            }
        }
    }
}

/* Otherwise it was found in other runs, or has nothing to do with the order of events. */
static bool may_follow_fault(const struct wg_result_violation *violation) {
    if (wg_violates(violation, INVARIANT_SINK_STATE)) {
        return violation->reason == NULL || wg_is_plain_damage(violation) ||
               wg_has_reason(violation, REASON_ASSERTION) ||
               wg_has_reason(violation, REASON_NEEDLESS_DEAD_LETTER);
    }
    return wg_blames(violation, WG_BLAME_PLUGIN) && !wg_has_trait(violation, TRAIT_WITHOUT_FAULT);
}

void sim_explain_damage(struct sim_observer *observer, const struct wg_result_violation *violation,
                        struct wg_evidence *evidence) {
    struct explanation all = {observer, violation, evidence, {0}};
    struct subject subject = choose_subject(observer);
    bool is_located = subject.record != NULL, has_fault = observer->last_fault_at != 0;
    sim_contrast_mark(
        observer, is_located || has_fault ? SIM_UNDAMAGED_PASSED : SIM_ONLY_OPEN_PASSED, evidence);
    if (is_located && may_follow_fault(violation)) {
        evidence->partition = subject.stream->partition;
        evidence->position = subject.record->position;
    }
    if (is_located && subject.record->damage == SIM_MISSING) {
        sim_contrast_mark_clean_ups(observer, evidence);
    }
    if (wg_has_trait(violation, TRAIT_IN_CALL)) {
        explain_breach(&all);
    } else if (may_follow_fault(violation) && !(is_located && explain_record(&all, subject))) {
        explain_by_episode(&all, is_located ? subject.record->received : 0);
    }
    if (wg_has_reason(violation, REASON_BATCH_ENDS) && observer->damage_of_totals == SIM_MISSING) {
        evidence->fate = WG_FATE_LOST_IN_LARGE_BATCH;
    }
    if (!has_fault && may_follow_fault(violation) && evidence->fate == WG_FATE_UNKNOWN &&
        wg_violates(violation, INVARIANT_SINK_STATE)) {
        explain_by_gap(&all);
    }
    evidence->uses_sqlite = observer->sqlite_file[0] != '\0';
    evidence->operations = all.operations.len > 0 ? text_terminate(&all.operations) : NULL;
}
