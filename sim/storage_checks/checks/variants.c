/* Finds out which cells differ between fault-free runs, and whether they may. */
#include "sim/storage_checks/checks/roles.h"

#include "sim/base/calendar.h"
#include "sim/base/epoch.h"
#include "sim/exporter_host/isolation/program_pool.h"
#include "sim/storage_checks/checks/letter_reasons.h"
#include "sim/storage_checks/damaged_records.h"
#include "sim/storage_checks/experiments/profile.h"

/* `one` is the wrong side, except that of two equal runs it is the one with fewer rows. */
static enum sim_outcome report_pair(struct sim_study *study, struct sim_difference rest,
                                    enum sim_variation variation) {
    const struct sim_subject *subject = study->subject;
    enum sim_mismatch how = variation == SIM_VARY_CLOCK   ? SIM_DEPENDS_ON_CHANCE
                            : variation == SIM_VARY_ORDER ? SIM_DEPENDS_ON_PARTITIONS
                                                          : SIM_DEPENDS_ON_BATCHES;
    const char *otherwise = how == SIM_DEPENDS_ON_CHANCE    ? "at another time"
                            : how == SIM_DEPENDS_ON_BATCHES ? "with smaller batches"
                                                            : "in the opposite order";
    struct sim_difference wrong = {rest.after, rest.before, rest.extra, rest.missing};
    wrong = how == SIM_DEPENDS_ON_CHANCE && rest.missing.count > rest.extra.count ? rest : wrong;
    SIM_REQUIRE(sim_check_exported_letters(study, &wrong));
    struct sim_place place = sim_difference_place(&wrong, subject->scenario->secrets);
    struct text text = {0};
    sim_suggest_role(study, &rest, &place);
    sim_difference_describe(&wrong, sim_wording_of(subject, otherwise), &text);
    sim_subject_find(subject, SIM_FOUND_STATE_COMPARED, 0, "");
    sim_violated(subject, how, &place, "%s", text_terminate(&text));
    if (how == SIM_DEPENDS_ON_BATCHES && wrong.missing.count > 0 && wrong.extra.count == 0) {
        sim_report_damage(subject, (struct sim_damage){.kind = SIM_MISSING});
    }
    text_free(&text);
    return SIM_VIOLATED;
}

/* Outside `contract: partitionOrder`, rows may depend on the order, as under one cap for all. */
enum sim_outcome sim_check_pair(struct sim_study *study, const struct sim_rowset *one,
                                const struct sim_rowset *other, enum sim_variation variation) {
    if (sim_study_agrees(study, one, other)) {
        return SIM_HELD;
    }
    struct sim_difference rest = sim_mask_learn(&study->mask, one, other, variation);
    enum sim_outcome outcome = SIM_HELD;
    if (sim_difference_count(&rest) > 0 && variation == SIM_VARY_WRITER) {
        struct text text = {0};
        sim_difference_describe(&rest, sim_wording_of(study->subject, "in the other"), &text);
        outcome = sim_unknown(study->subject, SIM_UNCHECKED_STATE_NOT_COMPARED,
                              "the state depends on the order of the partitions, for example: %s",
                              text_terminate(&text));
        text_free(&text);
    } else if (sim_difference_count(&rest) > 0) {
        outcome = report_pair(study, rest, variation);
    }
    sim_difference_done(&rest);
    return outcome;
}

/* A failure of these runs is left to the run itself, which has already differed. */
static const struct sim_rowset *state_after(struct sim_study *study,
                                            enum sim_experiment variant) {
    const struct sim_reference *reference =
        sim_reference_run(study->subject, study->feed, variant, &study->state);
    return reference->problem[0] == '\0' ? &reference->state : &study->plain->state;
}

/* A counter that differs between two runs may count flushes. Batches of single records show it. */
static enum sim_outcome learn_about_counters(struct sim_study *study,
                                             const struct sim_rowset *other,
                                             enum sim_variation variation) {
    const struct sim_rowset *plain = &study->plain->state;
    if (plain->count != other->count && sim_study_agrees(study, plain, other)) {
        return SIM_HELD; /* apart from a clean-up */
    }
    struct sim_difference rest = sim_mask_learn(&study->mask, plain, other, variation);
    if (rest.after.count > 0 && study->subject->model != NULL) {
        const struct sim_rowset *single = state_after(study, SIM_REFERENCE_SINGLE_RECORDS);
        sim_difference_discard(single != plain
                                   ? sim_mask_learn(&study->mask, plain, single, SIM_VARY_FLUSHES)
                                   : sim_mask_learn(&study->mask, plain, other, SIM_VARY_TIMING));
    }
    sim_difference_done(&rest);
    return sim_check_pair(study, plain, other, variation);
}

/* A thread may end its batches elsewhere even then. */
enum sim_outcome sim_check_other_clock(struct sim_study *study) {
    const struct sim_reference *control = sim_study_run(study, SIM_REFERENCE_OTHER_CLOCK);
    SIM_REQUIRE(sim_check_result(study->subject, control));
    return learn_about_counters(study, &control->state, SIM_VARY_CLOCK);
}

/* The first run differs in all respects. Only if that matters, others tell which one does. */
static enum sim_outcome learn_from_timing(struct sim_study *study) {
    const struct sim_reference *varied = sim_study_run(study, SIM_REFERENCE_VARIED);
    const struct sim_rowset *plain = &study->plain->state;
    SIM_REQUIRE(sim_check_result(study->subject, varied));
    if (sim_study_agrees(study, plain, &varied->state)) {
        return SIM_HELD;
    }
    SIM_REQUIRE(sim_check_other_clock(study));
    if (study->subject->scenario->cluster.partitions > 1 &&
        !sim_study_agrees(study, plain, &varied->state)) {
        const struct sim_reference *reversed = sim_study_run(study, SIM_REFERENCE_REVERSED);
        SIM_REQUIRE(sim_check_result(study->subject, reversed));
        SIM_REQUIRE(sim_check_pair(study, plain, &reversed->state, SIM_VARY_WRITER));
    }
    return learn_about_counters(study, &varied->state, SIM_VARY_PAUSES);
}

struct period {
    int64_t first_ms, last_ms;
};

static struct period period_of(const struct sim_feed *feed) {
    struct period period = {INT64_MAX, 0};
    for (size_t i = 0; i < feed->count; i++) {
        int64_t ms = feed->records[i]->record.timestamp_ms;
        period.first_ms = ms < period.first_ms ? ms : period.first_ms;
        period.last_ms = ms > period.last_ms ? ms : period.last_ms;
    }
    return period;
}

/* The server's date or local time may be equal in two runs. It is recognised by filling an empty
 * cell with a time of today that no record has. */
static void learn_times_of_updates(struct sim_study *study, const struct sim_rowset *twice) {
    struct period log = period_of(study->feed);
    struct sim_difference found =
        sim_mask_compare(&study->mask, &study->plain->state, twice, SIM_MATCH_EQUAL);
    for (size_t i = 0; i < found.before.count; i++) {
        const struct sim_row *row = found.before.items[i];
        json_t *changes = sim_row_changes(row, found.after.items[i]), *values;
        const char *column;
        json_object_foreach(changes, column, values) {
            text_view time = sim_view(json_array_get(values, 1));
            if (!json_is_string(json_array_get(values, 0)) && sim_is_real_time(time) &&
                !sim_is_between(time, log.first_ms - SIM_MINUTE_MS, log.last_ms + SIM_MINUTE_MS)) {
                sim_set_add(sim_member(study->mask.columns, row->head.kind), column);
            }
        }
        json_decref(changes);
    }
    sim_difference_done(&found);
}

/* A time may be set only by a second delivery, and a fencing token by each start. */
static void learn_from_restarts(struct sim_study *study, bool has_position) {
    const struct sim_rowset *plain = &study->plain->state;
    const struct sim_rowset *twice = state_after(study, SIM_REFERENCE_TWICE);
    if (sim_study_agrees(study, plain, twice)) {
        return;
    }
    learn_times_of_updates(study, twice);
    const struct sim_rowset *later = state_after(study, SIM_REFERENCE_TWICE_LATER);
    if (later != plain) {
        sim_difference_discard(sim_mask_learn(&study->mask, twice, later, SIM_VARY_CLOCK));
    }
    if (has_position && !sim_study_matches(study)) {
        const struct sim_rowset *reopened = state_after(study, SIM_REFERENCE_REOPENED);
        sim_difference_discard(sim_mask_learn(&study->mask, plain, reopened, SIM_VARY_STARTS));
    }
}

/* A library may give each process its own value, such as a client ID. */
static enum sim_outcome learn_from_new_process(struct sim_study *study) {
    study->subject->needs_new_processes = true;
    return sim_check_other_clock(study);
}

struct variation {
    const char *name;
    sim_check *learn;
};

static json_t *learn_columns(struct sim_subject *subject, const struct sim_feed *log, void *ctx) {
    const struct variation *variation = ctx;
    struct sim_study study = {subject, log, .mask = sim_mask_new(subject->model)};
    json_t *part = sim_must(json_object());
    study.plain = sim_reference_run(subject, log, SIM_REFERENCE_PLAIN, NULL);
    study.state = study.plain->state; /* borrowed */
    if (study.plain->problem[0] == '\0' && variation->learn(&study) == SIM_HELD &&
        !study.mask.hides_more) {
        json_object_set(part, "columns", study.mask.columns);
    }
    sim_mask_done(&study.mask);
    return part;
}

/* Leaves out the columns that vary in this way on the fixed log. */
static bool matches_with_profile(struct sim_study *study, struct variation variation) {
    json_t *part = sim_profile_get(
        study->subject, (struct sim_profile_part){variation.name, learn_columns, &variation});
    sim_mask_add_columns(&study->mask, json_object_get(part, "columns"));
    json_decref(part);
    return sim_study_matches(study);
}

/* No column explains rows that only one side has. */
bool sim_is_explained_by_profile(struct sim_study *study) {
    struct sim_difference rest = sim_study_compare(study);
    bool has_changes = rest.after.count > 0 || (rest.missing.count > 0 && rest.extra.count > 0);
    sim_difference_done(&rest);
    return has_changes &&
           (matches_with_profile(study, (struct variation){"timing", learn_from_timing}) ||
            (sim_program_pool_can_reset(study->subject->hosted) &&
             matches_with_profile(study, (struct variation){"process", learn_from_new_process})));
}

static enum sim_outcome learn_from_single_records(struct sim_study *study) {
    const struct sim_rowset *plain = &study->plain->state;
    const struct sim_rowset *single = state_after(study, SIM_REFERENCE_SINGLE_RECORDS);
    sim_difference_discard(sim_mask_learn(&study->mask, plain, single, SIM_VARY_TIMING));
    return single != plain ? SIM_HELD : SIM_UNKNOWN;
}

/* Also true if the experiment has failed. */
static bool varies_on_fixed_log(struct sim_subject *subject, struct variation variation,
                                const char *kind, const char *column) {
    json_t *part = sim_profile_get(
        subject, (struct sim_profile_part){variation.name, learn_columns, &variation});
    const json_t *columns = json_object_get(part, "columns");
    bool varies = columns == NULL || sim_set_has(json_object_get(columns, kind), column);
    json_decref(part);
    return varies;
}

/* A counter of flushes depends on the batches with any log. If one does so only with this log,
 * large batches have lost some of what it counts, so it must be compared. */
static void keep_counters_of_records(struct sim_study *study) {
    static const struct variation timing = {"timing", learn_from_timing};
    static const struct variation flushes = {"flushes", learn_from_single_records};
    const char *column;
    json_t *only_rises;
    SIM_FOR_TABLES(table, study->subject->model) {
        const char *kind = table->name;
        json_t *left_out = json_object_get(study->mask.columns, kind);
        json_object_foreach(table->counters, column, only_rises) {
            if (json_is_true(only_rises) && sim_set_has(left_out, column) &&
                !varies_on_fixed_log(study->subject, timing, kind, column) &&
                !varies_on_fixed_log(study->subject, flushes, kind, column)) {
                json_object_del(left_out, column);
            }
        }
    }
}

enum sim_outcome sim_check_variations(struct sim_study *study) {
    if (sim_is_explained_by_profile(study)) {
        return SIM_HELD;
    }
    SIM_REQUIRE(learn_from_timing(study));
    keep_counters_of_records(study);
    struct sim_difference rest = sim_study_compare(study);
    bool has_position = false;
    for (size_t i = 0; i < rest.after.count; i++) {
        has_position |= (rest.after.items[i]->head.flags & SIM_ROW_POSITION) != 0;
    }
    if (rest.after.count > 0 && rest.missing.count + rest.extra.count == 0) {
        learn_from_restarts(study, has_position);
    }
    sim_difference_done(&rest);
    return SIM_HELD;
}

/* A limit that lies in the future deletes nothing while the exporter's clock is years behind. Only
 * the model of a database knows whether rows stay for a while, as under a short retention. Records
 * that are older than the run may rightly have expired. */
enum sim_outcome sim_check_expiry(struct sim_study *study) {
    const struct sim_subject *subject = study->subject;
    const struct sim_cluster_options *cluster = &subject->scenario->cluster;
    if (cluster->present_ms == 0 || subject->sink.source != SIM_SOURCE_DATABASE ||
        period_of(study->feed).first_ms < SIM_EPOCH_MS + cluster->epoch_offset_ms - SIM_HOUR_MS) {
        return SIM_HELD;
    }
    const struct sim_rowset *old = state_after(study, SIM_REFERENCE_OLD_CLOCK);
    if (old->count <= study->plain->state.count) {
        return SIM_HELD;
    }
    sim_subject_find(subject, SIM_FOUND_STATE_COMPARED, 0, "");
    struct sim_place place = sim_place_of(subject, old->items[0]->head.kind, 0, NULL);
    return sim_violated(subject, SIM_DEPENDS_ON_DATE, &place,
                        "because nothing stays in the sink today, but %zu row(s) do if the "
                        "exporter's clock is years behind the server's; check how it computes what "
                        "has expired",
                        old->count);
}
