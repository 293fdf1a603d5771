/* Compares the state with that of a run whose timestamps rise. Numbers and the
 * count of rows may differ: they show times, durations and periods. */
#include "sim/storage_checks/checks/checks.h"

#include "exporters/common/json_scan.h"

#define MAY_DEPEND "the state may depend on the order of timestamps: "

static bool goes_backwards(const struct sim_feed *feed) {
    for (size_t i = 1; i < feed->count; i++) {
        const struct sim_offered_record *before = feed->records[i - 1], *next = feed->records[i];
        if (before->partition == next->partition &&
            before->record.timestamp_ms > next->record.timestamp_ms) {
            return true;
        }
    }
    return false;
}

/* The keys that only `rising` has; none unless it has all others too. */
static json_t *lost_keys(const struct sim_rowset *state, const struct sim_rowset *rising) {
    json_t *few = sim_rows_keys(state), *lost = sim_rows_keys(rising), *unused;
    const char *key;
    bool lacks = json_object_size(lost) > json_object_size(few);
    json_object_foreach(few, key, unused) {
        lacks &= json_object_del(lost, key) == 0;
    }
    if (!lacks) {
        json_object_clear(lost);
    }
    json_decref(few);
    return lost;
}

/* A clean-up rightly takes a record with an earlier timestamp for an older one. */
static enum sim_outcome check_keys(const struct sim_study *study, const struct sim_rowset *rising) {
    json_t *lost = lost_keys(&study->plain->state, rising);
    const struct sim_rowset *young =
        json_object_size(lost) > 0 ? sim_state_without_ageing(study, study->plain->state.count)
                                   : NULL;
    if (young != NULL) {
        json_decref(lost);
        lost = lost_keys(young, rising);
    }
    bool lacks = json_object_size(lost) > 0;
    if (lacks) {
        const char *key = json_object_iter_key(json_object_iter(lost));
        struct sim_place place = sim_rows_place(rising, key, study->subject->scenario->secrets);
        sim_violated(study->subject, SIM_DEPENDS_ON_TIMESTAMPS, &place,
                     "because %zu key(s), such as %s, are stored only if timestamps rise",
                     json_object_size(lost), key);
    }
    json_decref(lost);
    return lacks ? SIM_VIOLATED : SIM_HELD;
}

static bool is_timestamp_of(const struct sim_feed *feed, wg_key key, int64_t number) {
    bool is_found = false;
    for (size_t i = 0; i < feed->count && !is_found; i++) {
        const struct wg_record *record = &feed->records[i]->record;
        is_found = record->key == key && record->timestamp_ms == number;
    }
    return is_found;
}

/* A copy of the timestamp 0 becomes 1, which would otherwise be taken for a flag. */
static bool only_timestamps_rise(const struct sim_feed *feed, const struct sim_row *before,
                                 const struct sim_row *after) {
    json_t *changes = sim_row_changes(before, after), *values;
    wg_key key = scan_int_or(sim_row_entity(before), 0);
    const char *column;
    bool all_rise = true;
    json_object_foreach(changes, column, values) {
        int64_t old = scan_int_or(sim_view(json_array_get(values, 0)), INT64_MAX);
        all_rise &= is_timestamp_of(feed, key, old) &&
                    scan_int_or(sim_view(json_array_get(values, 1)), INT64_MIN) > old;
    }
    json_decref(changes);
    return all_rise;
}

static enum sim_outcome check_entities(const struct sim_study *study,
                                       const struct sim_rowset *rising) {
    struct sim_mask mask = sim_mask_new(NULL);
    json_decref(mask.columns);
    mask.columns = sim_must(json_deep_copy(study->mask.columns));
    struct sim_difference rest =
        sim_mask_learn(&mask, &study->plain->state, rising, SIM_VARY_ORDER);
    bool differ = false;
    for (size_t i = 0; i < rest.before.count; i++) {
        differ |= sim_row_entity(rest.before.items[i]).len > 0 &&
                  !only_timestamps_rise(study->feed, rest.before.items[i], rest.after.items[i]);
    }
    struct text example = {0};
    if (differ) {
        sim_difference_describe(&rest, sim_wording_of(study->subject, "if they do not rise"),
                                &example);
        sim_unknown(study->subject, SIM_UNCHECKED_TIMESTAMP_ORDER,
                    MAY_DEPEND "%.200s; this is a bug unless that describes a time, which "
                               "sink.stateIgnore can exclude",
                    text_terminate(&example));
    }
    text_free(&example);
    sim_difference_done(&rest);
    sim_mask_done(&mask);
    return differ ? SIM_UNKNOWN : SIM_HELD;
}

enum sim_outcome sim_check_rising_result(const struct sim_subject *subject,
                                         const struct sim_reference *run) {
    return run->problem[0] == '\0' || run->is_blamed
               ? sim_check_result(subject, run)
               : sim_unknown(subject, SIM_UNCHECKED_TIMESTAMP_ORDER, MAY_DEPEND "%s", run->problem);
}

enum sim_outcome sim_check_timestamp_order(struct sim_study *study) {
    if (!goes_backwards(study->feed)) {
        return SIM_HELD;
    }
    const struct sim_reference *rising =
        sim_reference_run(study->subject, study->feed, SIM_REFERENCE_RISING_TIMES, NULL);
    SIM_REQUIRE(sim_check_rising_result(study->subject, rising));
    SIM_REQUIRE(check_keys(study, &rising->state));
    return check_entities(study, &rising->state);
}
