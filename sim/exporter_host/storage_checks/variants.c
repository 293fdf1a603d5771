/* See variants.h. */
#include "sim/exporter_host/storage_checks/variants.h"

#include "sim/base/calendar.h"
#include "sim/base/epoch.h"
#include "sim/exporter_host/contract.h"
#include "sim/exporter_host/isolation/program_pool.h"
#include "sim/exporter_host/sink_access/plugin_contents.h"
#include "sim/exporter_host/storage_checks/prefixes.h"
#include "sim/exporter_host/storage_checks/profile.h"
#include "sim/judges/stored.h"

const struct sim_reference *sim_study_run(struct sim_state_study *study,
                                          enum sim_reference_variant variant) {
    const struct sim_reference *reference =
        sim_reference_run(study->subject, study->feed, variant, &study->state);
    study->error = reference->is_misconfigured ? reference->problem : study->error;
    return sim_reference_has_result(study->subject, reference) ? reference : NULL;
}

struct sim_difference sim_study_compare(struct sim_state_study *study) {
    return sim_mask_compare(&study->mask, &study->plain->state, &study->state,
                            study->subject->sink.match);
}

static bool is_empty(struct sim_difference difference) {
    size_t count = sim_difference_count(&difference);
    sim_difference_done(&difference);
    return count == 0;
}

bool sim_study_matches(struct sim_state_study *study) {
    return is_empty(sim_study_compare(study));
}

static bool agrees(struct sim_state_study *study, const struct sim_rowset *one,
                   const struct sim_rowset *other) {
    return is_empty(sim_mask_compare(&study->mask, one, other, SIM_MATCH_EQUAL));
}

/* --- differences between fault-free runs ------------------------------------------------------ */

static void report_dependence(const struct sim_subject *subject, enum sim_variation variation,
                              const char *evidence) {
    sim_subject_find(subject, SIM_FOUND_DEPENDENCE,
                     variation == SIM_VARY_CLOCK   ? SIM_DEPENDS_ON_CHANCE
                     : variation == SIM_VARY_ORDER ? SIM_DEPENDS_ON_PARTITIONS
                                                   : SIM_DEPENDS_ON_BATCHES,
                     evidence);
}

/* Outside `contract: partitionOrder`, rows may depend on the order, as under one cap for all. */
static bool learn(struct sim_state_study *study, const struct sim_rowset *one,
                  const struct sim_rowset *other, enum sim_variation variation) {
    const struct sim_subject *subject = study->subject;
    struct sim_difference rest = sim_mask_learn(&study->mask, one, other, variation);
    struct text text = {0};
    text_add(&text, variation == SIM_VARY_WRITER
                        ? "the state depends on the order of the partitions, for example: "
                        : "for example: ");
    sim_difference_describe(&rest, sim_wording_of(subject, "in the other"), &text);
    bool is_harmless = is_empty(rest);
    if (!is_harmless && variation == SIM_VARY_WRITER) {
        sim_subject_doubt(subject, SIM_UNCHECKED_STATE_NOT_COMPARED, text_terminate(&text));
    } else if (!is_harmless) {
        sim_subject_find(subject, SIM_FOUND_STATE_COMPARED, 0, "");
        report_dependence(subject, variation, text_terminate(&text));
    }
    text_free(&text);
    return is_harmless;
}

/* A failure of these runs is left to the run itself, which has already differed. */
static const struct sim_rowset *state_after(struct sim_state_study *study,
                                            enum sim_reference_variant variant) {
    const struct sim_reference *reference =
        sim_reference_run(study->subject, study->feed, variant, &study->state);
    return reference->problem[0] == '\0' ? &reference->state : &study->plain->state;
}

/* A counter that differs between two runs may count flushes. Batches of single records show it. */
static bool learn_about_counters(struct sim_state_study *study, const struct sim_rowset *other,
                                 enum sim_variation variation) {
    const struct sim_rowset *plain = &study->plain->state;
    struct sim_difference rest = sim_mask_learn(&study->mask, plain, other, variation);
    if (rest.after.count > 0 && study->subject->model != NULL) {
        const struct sim_rowset *single = state_after(study, SIM_REFERENCE_SINGLE_RECORDS);
        is_empty(single != plain ? sim_mask_learn(&study->mask, plain, single, SIM_VARY_FLUSHES)
                                 : sim_mask_learn(&study->mask, plain, other, SIM_VARY_TIMING));
    }
    sim_difference_done(&rest);
    return learn(study, plain, other, variation);
}

/* A thread may end its batches elsewhere even then. */
static bool learn_from_clock(struct sim_state_study *study) {
    const struct sim_reference *control = sim_study_run(study, SIM_REFERENCE_OTHER_CLOCK);
    return control != NULL && learn_about_counters(study, &control->state, SIM_VARY_CLOCK);
}

static bool learn_from_order(struct sim_state_study *study) {
    const struct sim_reference *other = sim_study_run(study, SIM_REFERENCE_REVERSED);
    return other != NULL && learn(study, &study->plain->state, &other->state, SIM_VARY_WRITER);
}

/* The first run differs in all respects. Only if that matters, others tell which one does. */
static bool learn_from_timing(struct sim_state_study *study) {
    const struct sim_reference *varied = sim_study_run(study, SIM_REFERENCE_VARIED);
    const struct sim_rowset *plain = &study->plain->state;
    if (varied == NULL || agrees(study, plain, &varied->state)) {
        return varied != NULL;
    }
    if (!learn_from_clock(study)) {
        return false;
    }
    if (study->subject->scenario->cluster.partitions > 1 && !agrees(study, plain, &varied->state) &&
        !learn_from_order(study)) {
        return false;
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
static void learn_times_of_updates(struct sim_state_study *study, const struct sim_rowset *twice) {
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
static void learn_from_restarts(struct sim_state_study *study, bool has_position) {
    const struct sim_rowset *plain = &study->plain->state;
    const struct sim_rowset *twice = state_after(study, SIM_REFERENCE_TWICE);
    if (agrees(study, plain, twice)) {
        return;
    }
    learn_times_of_updates(study, twice);
    const struct sim_rowset *later = state_after(study, SIM_REFERENCE_TWICE_LATER);
    if (later != plain) {
        is_empty(sim_mask_learn(&study->mask, twice, later, SIM_VARY_CLOCK));
    }
    if (has_position && !sim_study_matches(study)) {
        const struct sim_rowset *reopened = state_after(study, SIM_REFERENCE_REOPENED);
        is_empty(sim_mask_learn(&study->mask, plain, reopened, SIM_VARY_STARTS));
    }
}

/* A library may give each process its own value, such as a client ID. */
static bool learn_from_new_process(struct sim_state_study *study) {
    study->subject->needs_new_processes = true;
    return learn_from_clock(study);
}

struct variation {
    const char *name;
    bool (*learn)(struct sim_state_study *study);
};

static json_t *learn_columns(struct sim_subject *subject, const struct sim_feed *log, void *ctx) {
    const struct variation *variation = ctx;
    struct sim_state_study study = {subject, log, .mask = sim_mask_new(subject->model)};
    json_t *part = sim_must(json_object());
    study.plain = sim_reference_run(subject, log, SIM_REFERENCE_PLAIN, NULL);
    study.state = study.plain->state; /* borrowed */
    if (study.plain->problem[0] == '\0' && variation->learn(&study) && !study.mask.hides_more) {
        json_object_set(part, "columns", study.mask.columns);
    }
    sim_mask_done(&study.mask);
    return part;
}

/* Leaves out the columns that vary in this way on the fixed log. */
static bool matches_with_profile(struct sim_state_study *study, struct variation variation) {
    json_t *part = sim_profile_get(
        study->subject, (struct sim_profile_part){variation.name, learn_columns, &variation});
    sim_mask_add_columns(&study->mask, json_object_get(part, "columns"));
    json_decref(part);
    return sim_study_matches(study);
}

/* No column explains rows that only one side has. */
static bool is_explained_by_profile(struct sim_state_study *study) {
    struct sim_difference rest = sim_study_compare(study);
    bool has_changes = rest.after.count > 0 || (rest.missing.count > 0 && rest.extra.count > 0);
    sim_difference_done(&rest);
    return has_changes &&
           (matches_with_profile(study, (struct variation){"timing", learn_from_timing}) ||
            (sim_program_pool_can_reset(study->subject->hosted) &&
             matches_with_profile(study, (struct variation){"process", learn_from_new_process})));
}

bool sim_study_variations(struct sim_state_study *study) {
    if (is_explained_by_profile(study)) {
        return true;
    }
    if (!learn_from_timing(study)) {
        return false;
    }
    struct sim_difference rest = sim_study_compare(study);
    bool has_position = false;
    for (size_t i = 0; i < rest.after.count; i++) {
        has_position |= (rest.after.items[i]->head.flags & SIM_ROW_POSITION) != 0;
    }
    if (rest.after.count > 0 && rest.missing.count + rest.extra.count == 0) {
        learn_from_restarts(study, has_position);
    }
    sim_difference_done(&rest);
    return true;
}

/* --- contracts -------------------------------------------------------------------------------- */

enum sim_reference_variant sim_requested_variant(const struct sim_subject *subject) {
    uint32_t check = subject->scenario->contract_check;
    return check == SIM_CHECK_BATCH_ENDS        ? SIM_REFERENCE_SINGLE_RECORDS
           : check == SIM_CHECK_PARTITION_ORDER ? SIM_REFERENCE_REVERSED
                                                : SIM_REFERENCE_PLAIN;
}

static enum sim_variation requested_variation(const struct sim_subject *subject) {
    return sim_requested_variant(subject) == SIM_REFERENCE_REVERSED ? SIM_VARY_ORDER
                                                                    : SIM_VARY_BATCHES;
}

static bool is_independent_while_open(struct sim_state_study *study) {
    struct sim_prefixes large, single;
    sim_prefixes_run(study->subject, study->feed, SIM_REFERENCE_PLAIN, &large);
    sim_prefixes_run(study->subject, study->feed, SIM_REFERENCE_SINGLE_RECORDS, &single);
    const struct sim_reference *outcome =
        large.outcome.problem[0] != '\0' ? &large.outcome : &single.outcome;
    bool good = !sim_reference_blame(study->subject, outcome);
    if (good && outcome->problem[0] != '\0') {
        sim_subject_doubt(study->subject, SIM_UNCHECKED_CELLS, outcome->problem);
    }
    for (size_t i = 0; good && outcome->problem[0] == '\0' && i < large.count; i++) {
        good = learn(study, &large.states[i], &single.states[i], SIM_VARY_BATCHES);
    }
    sim_prefixes_done(&large);
    sim_prefixes_done(&single);
    return good;
}

/* Generated values also differ between runs with the same batches and order. */
bool sim_study_contract(struct sim_state_study *study) {
    enum sim_reference_variant variant = sim_requested_variant(study->subject);
    if (variant == SIM_REFERENCE_PLAIN) {
        return true;
    }
    const struct sim_reference *other = sim_study_run(study, variant);
    const struct sim_rowset *plain = &study->plain->state;
    return other != NULL &&
           (agrees(study, plain, &other->state) ||
            (learn_from_clock(study) &&
             learn(study, plain, &other->state, requested_variation(study->subject)))) &&
           (variant != SIM_REFERENCE_SINGLE_RECORDS || is_independent_while_open(study));
}

/* A record that only `one` lists, or NULL. */
static const struct sim_stored *only_in(const struct sim_reference *one,
                                        const struct sim_reference *other) {
    for (size_t i = 0; i < one->stored_count; i++) {
        if (other->stored_count == 0 ||
            !bsearch(&one->stored[i], other->stored, other->stored_count, sizeof *one->stored,
                     sim_stored_compare)) {
            return &one->stored[i];
        }
    }
    return NULL;
}

void sim_compare_listings(struct sim_subject *subject, const struct sim_feed *feed) {
    const struct sim_reference *plain = sim_reference_run(subject, feed, SIM_REFERENCE_PLAIN, NULL);
    const struct sim_reference *other =
        plain->problem[0] == '\0'
            ? sim_reference_run(subject, feed, sim_requested_variant(subject), NULL)
            : plain;
    if (!sim_reference_has_result(subject, other)) {
        return;
    }
    const struct sim_stored *odd = only_in(plain, other);
    odd = odd != NULL ? odd : only_in(other, plain);
    if (odd != NULL) {
        struct text evidence = {0};
        text_format(&evidence, "for example in whether record %lld of partition %lld is stored",
                    (long long)odd->position, (long long)odd->partition);
        report_dependence(subject, requested_variation(subject), text_terminate(&evidence));
        text_free(&evidence);
    }
}

/* --- collisions between partitions ------------------------------------------------------------ */

static bool positions_overlap(const struct sim_state_study *study) {
    const struct sim_feed *feed = study->feed;
    for (size_t i = 0; i < feed->count; i++) {
        for (wg_partition_id p = 1; p < feed->records[i]->partition; p++) {
            if (sim_offered_find(&study->subject->offered, p, feed->records[i]->record.position)) {
                return true;
            }
        }
    }
    return false;
}

static bool report_collision(struct sim_state_study *study, const struct sim_rowset *apart,
                             const struct sim_rowset *control) {
    struct sim_difference gained =
        sim_mask_compare(&study->mask, apart, control, SIM_MATCH_AT_LEAST);
    struct text text = {0};
    if (apart->count > control->count) {
        text_format(&text,
                    "its state has %zu rows, but %zu when no two partitions use the same "
                    "position",
                    control->count, apart->count);
    } else if (gained.missing.count > 0) {
        text_add(&text, "its state has ");
        sim_rows_quote(&gained.missing, study->subject->scenario->secrets, &text);
        text_add(&text, " only when no two partitions use the same position");
    }
    bool is_found = text.len > 0;
    if (is_found) {
        sim_subject_find(study->subject, SIM_FOUND_STATE_COMPARED, 0, "");
        sim_subject_find(study->subject, SIM_FOUND_COLLISION, 0, text_terminate(&text));
    }
    text_free(&text);
    sim_difference_done(&gained);
    return is_found;
}

/* Partitions number their records independently, so what a correct exporter keeps cannot depend on
 * whether their positions coincide. The run with shifted positions is the control: it shows whether
 * large positions alone, or chance, change the state. */
bool sim_study_collisions(struct sim_state_study *study) {
    const struct sim_rowset *plain = &study->plain->state;
    const struct sim_reference *apart =
        positions_overlap(study) ? sim_study_run(study, SIM_REFERENCE_DISJOINT) : NULL;
    if (apart == NULL || agrees(study, &apart->state, plain)) {
        return true;
    }
    bool has_more = apart->state.count > plain->count;
    const struct sim_reference *control =
        has_more || !sim_study_matches(study) ? sim_study_run(study, SIM_REFERENCE_SHIFTED) : NULL;
    return control == NULL || control->state.count != plain->count ||
           (!has_more && !agrees(study, &control->state, plain)) ||
           !report_collision(study, &apart->state, &control->state);
}

/* --- expiry ----------------------------------------------------------------------------------- */

/* A limit that lies in the future deletes nothing while the exporter's clock is years behind. Only
 * the model of a database knows whether rows stay for a while, as under a short retention. Records
 * that are older than the run may rightly have expired. */
bool sim_study_expiry(struct sim_state_study *study) {
    const struct sim_subject *subject = study->subject;
    const struct sim_cluster_options *cluster = &subject->scenario->cluster;
    if (cluster->present_ms == 0 || subject->sink.source != SIM_SOURCE_DATABASE ||
        period_of(study->feed).first_ms < SIM_EPOCH_MS + cluster->epoch_offset_ms - SIM_HOUR_MS) {
        return true;
    }
    const struct sim_rowset *old = state_after(study, SIM_REFERENCE_OLD_CLOCK);
    if (old->count <= study->plain->state.count) {
        return true;
    }
    struct text text = {0};
    text_format(
        &text,
        "because nothing stays in the sink today, but %zu row(s) do if the exporter's clock "
        "is years behind the server's; check how it computes what has expired",
        old->count);
    sim_subject_find(subject, SIM_FOUND_STATE_COMPARED, 0, "");
    sim_subject_find(subject, SIM_FOUND_DEPENDENCE, SIM_DEPENDS_ON_DATE, text_terminate(&text));
    text_free(&text);
    return false;
}
