/* The state may not depend on batches, on the order of partitions, or on equal positions. */
#include "sim/storage_checks/checks/checks.h"

enum { TYPES = UINT8_MAX + 1, RECORDS_MAX = 2000, FEWEST_EVENTS = 3 };

/* The states of a sink while entities are open. A later record may hide a wrong one. */
struct prefixes {
    const struct sim_subject *subject;
    struct sim_rowset states[TYPES];
    bool is_unsettled;
};

enum sim_experiment sim_requested_variant(const struct sim_subject *subject) {
    uint32_t check = subject->scenario->contract_check;
    return check == SIM_CHECK_BATCH_ENDS        ? SIM_REFERENCE_SINGLE_RECORDS
           : check == SIM_CHECK_PARTITION_ORDER ? SIM_REFERENCE_REVERSED
                                                : SIM_REFERENCE_PLAIN;
}

static size_t count_events(const struct sim_feed *feed, size_t last) {
    const struct wg_record *entity = &feed->records[last]->record;
    size_t count = 0;
    for (size_t i = 0; entity->key > 0 && i <= last; i++) {
        const struct wg_record *each = &feed->records[i]->record;
        count += each->record_type == WG_EVENT && each->key == entity->key &&
                 each->value_type == entity->value_type;
    }
    return count;
}

/* For each value type, a prefix ends just before the last event of the entity with the most events.
 * More prefixes would end more batches, and so hide what a long one gets wrong. */
static size_t choose_ends(const struct sim_feed *feed, size_t *ends) {
    size_t most[TYPES] = {0}, last[TYPES] = {0}, length = 0, count = 0;
    for (; length < feed->count && length < RECORDS_MAX &&
           feed->records[length]->partition == feed->records[0]->partition;
         length++) {
        uint8_t type = feed->records[length]->record.value_type;
        size_t events = count_events(feed, length);
        if (events >= FEWEST_EVENTS && events > most[type]) {
            most[type] = events;
            last[type] = length;
        }
    }
    for (size_t i = 1; i < length; i++) {
        if (last[feed->records[i]->record.value_type] == i) {
            ends[count++] = i;
        }
    }
    return count;
}

/* The command fails if the exporter has not created its table yet. */
static void read_state(void *ctx, struct sim_run_names names, size_t index, bool is_settled) {
    struct prefixes *prefixes = ctx;
    char why[400];
    enum sim_read_status status =
        sim_sink_read(prefixes->subject, names, &prefixes->states[index], why, sizeof why);
    prefixes->is_unsettled |=
        !is_settled || (status != SIM_READ_OK && !sim_read_may_be_empty(status));
}

static enum sim_outcome read_prefixes(const struct sim_study *study, enum sim_experiment experiment,
                                      struct sim_feed_steps steps, struct prefixes *prefixes) {
    steps.ctx = prefixes;
    struct sim_trial trial = {study->feed, .steps = &steps};
    const struct sim_reference *run = sim_experiment(study->subject, experiment, trial);
    if (run->is_blamed || (run->problem[0] == '\0' && !prefixes->is_unsettled)) {
        return sim_check_result(study->subject, run);
    }
    return sim_unknown(study->subject, SIM_UNCHECKED_CELLS, "%s",
                       run->problem[0] != '\0' ? run->problem
                                               : "the state could not be read while entities were "
                                                 "open and all records acknowledged");
}

/* The final states are still compared if these cannot be read. */
static bool depends_on_batches_while_open(struct sim_study *study) {
    struct prefixes large = {.subject = study->subject}, single = large;
    size_t ends[TYPES];
    struct sim_feed_steps steps = {ends, choose_ends(study->feed, ends), .after = read_state};
    enum sim_outcome outcome =
        steps.count > 0 ? read_prefixes(study, SIM_REFERENCE_PLAIN, steps, &large) : SIM_UNKNOWN;
    if (outcome == SIM_HELD) {
        outcome = read_prefixes(study, SIM_REFERENCE_SINGLE_RECORDS, steps, &single);
    }
    for (size_t i = 0; i < steps.count; i++) {
        if (outcome == SIM_HELD) {
            outcome = sim_check_pair(study, &large.states[i], &single.states[i], SIM_VARY_BATCHES);
        }
        sim_rows_free(&large.states[i]);
        sim_rows_free(&single.states[i]);
    }
    return outcome == SIM_VIOLATED;
}

/* Generated values also differ between runs with the same batches and order. */
enum sim_outcome sim_check_contract(struct sim_study *study) {
    enum sim_experiment variant = sim_requested_variant(study->subject);
    bool is_order = variant == SIM_REFERENCE_REVERSED;
    if (variant == SIM_REFERENCE_PLAIN) {
        return SIM_HELD;
    }
    const struct sim_reference *other = sim_study_run(study, variant);
    SIM_REQUIRE(sim_check_result(study->subject, other));
    if (!sim_study_agrees(study, &study->plain->state, &other->state)) {
        SIM_REQUIRE(sim_check_other_clock(study));
        SIM_REQUIRE(sim_check_pair(study, &study->plain->state, &other->state,
                                   is_order ? SIM_VARY_ORDER : SIM_VARY_BATCHES));
    }
    return !is_order && depends_on_batches_while_open(study) ? SIM_VIOLATED : SIM_HELD;
}

enum sim_outcome sim_compare_listings(struct sim_subject *subject, const struct sim_feed *feed) {
    enum sim_experiment variant = sim_requested_variant(subject);
    enum sim_mismatch how =
        variant == SIM_REFERENCE_REVERSED ? SIM_DEPENDS_ON_PARTITIONS : SIM_DEPENDS_ON_BATCHES;
    const struct sim_reference *plain = sim_reference_run(subject, feed, SIM_REFERENCE_PLAIN, NULL);
    SIM_REQUIRE(sim_check_result(subject, plain));
    const struct sim_reference *other = sim_reference_run(subject, feed, variant, NULL);
    SIM_REQUIRE(sim_check_result(subject, other));
    for (size_t i = 0; i < feed->count; i++) {
        const struct sim_offered_record *each = feed->records[i];
        if (sim_reference_holds(plain, each) != sim_reference_holds(other, each)) {
            return sim_violated(subject, how, NULL,
                                "for example in whether record %lld of partition %u is stored",
                                (long long)each->record.position, (unsigned)each->partition);
        }
    }
    return SIM_HELD;
}

/* --- collisions between partitions ------------------------------------------------------------ */

static bool positions_overlap(const struct sim_study *study) {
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

static enum sim_outcome report_collision(struct sim_study *study, const struct sim_rowset *apart,
                                         const struct sim_rowset *control) {
    struct sim_difference gained =
        sim_mask_compare(&study->mask, apart, control, SIM_MATCH_AT_LEAST);
    enum sim_outcome outcome = SIM_HELD;
    struct text text = {0};
    if (apart->count > control->count) {
        text_format(&text, "%zu rows, but %zu", control->count, apart->count);
    } else if (gained.missing.count > 0) {
        sim_rows_quote(&gained.missing, study->subject->scenario->secrets, &text);
        text_add(&text, " only");
    }
    if (text.len > 0) {
        sim_subject_find(study->subject, SIM_FOUND_STATE_COMPARED, 0, "");
        struct sim_place place =
            sim_rows_place(&gained.missing, NULL, study->subject->scenario->secrets);
        outcome = sim_violated(study->subject, SIM_MISMATCH_COLLISION, &place,
                               "its state has %s when no two partitions use the same position",
                               text_terminate(&text));
    }
    text_free(&text);
    sim_difference_done(&gained);
    return outcome;
}

/* Partitions number their records independently, so what a correct exporter keeps cannot depend on
 * whether their positions coincide. The run with shifted positions is the control: it shows whether
 * large positions alone, or chance, change the state. */
enum sim_outcome sim_check_collisions(struct sim_study *study) {
    const struct sim_rowset *plain = &study->plain->state;
    if (!positions_overlap(study)) {
        return SIM_HELD;
    }
    const struct sim_reference *apart = sim_study_run(study, SIM_REFERENCE_DISJOINT);
    bool has_more = apart->state.count > plain->count;
    if (apart->problem[0] != '\0' || sim_study_agrees(study, &apart->state, plain) ||
        (!has_more && sim_study_matches(study))) {
        return sim_check_result(study->subject, apart);
    }
    const struct sim_reference *control = sim_study_run(study, SIM_REFERENCE_SHIFTED);
    SIM_REQUIRE(sim_check_result(study->subject, control));
    bool is_stable = control->state.count == plain->count &&
                     (has_more || sim_study_agrees(study, &control->state, plain));
    return is_stable ? report_collision(study, &apart->state, &control->state) : SIM_HELD;
}
