/* Compares the state with that of a run whose timestamps rise (timestamp_order.h). Numbers and the
 * count of rows may differ: they show times, durations and periods. */
#include "sim/exporter_host/storage_checks/timestamp_order.h"

#include "sim/judges/stored.h"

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

static bool lacks_entities(const struct sim_rowset *plain, const struct sim_rowset *rising,
                           struct text *evidence) {
    json_t *few = sim_rows_keys(plain), *lost = sim_rows_keys(rising), *unused;
    const char *key;
    bool lacks = json_object_size(lost) > json_object_size(few);
    json_object_foreach(few, key, unused) {
        lacks &= json_object_del(lost, key) == 0;
    }
    if (lacks) {
        text_format(evidence, "because %zu key(s), such as %s, are stored only if timestamps rise",
                    json_object_size(lost), json_object_iter_key(json_object_iter(lost)));
    }
    json_decref(few);
    json_decref(lost);
    return lacks;
}

static bool entities_differ(const struct sim_state_study *study, const struct sim_rowset *rising) {
    struct sim_mask mask = sim_mask_new(NULL);
    json_decref(mask.columns);
    mask.columns = sim_must(json_deep_copy(study->mask.columns));
    struct sim_difference rest =
        sim_mask_learn(&mask, &study->plain->state, rising, SIM_VARY_ORDER);
    bool differ = false;
    for (size_t i = 0; i < rest.before.count; i++) {
        differ |= sim_row_entity(rest.before.items[i]).len > 0;
    }
    sim_difference_done(&rest);
    sim_mask_done(&mask);
    return differ;
}

static void report_doubt(const struct sim_subject *subject, const char *reason) {
    struct text text = {0};
    text_format(&text, "the state may depend on the order of timestamps: %s", reason);
    sim_subject_doubt(subject, SIM_UNCHECKED_TIMESTAMP_ORDER, text_terminate(&text));
    text_free(&text);
}

const struct sim_reference *sim_run_with_rising_times(struct sim_subject *subject,
                                                      const struct sim_feed *feed) {
    const struct sim_reference *rising =
        sim_reference_run(subject, feed, SIM_REFERENCE_RISING_TIMES, NULL);
    if (rising->problem[0] != '\0' && !sim_reference_blame(subject, rising)) {
        report_doubt(subject, rising->problem);
    }
    return rising->problem[0] == '\0' ? rising : NULL;
}

void sim_check_timestamp_order(const struct sim_state_study *study) {
    struct sim_subject *subject = study->subject;
    const struct sim_reference *rising =
        goes_backwards(study->feed) ? sim_run_with_rising_times(subject, study->feed) : NULL;
    struct text evidence = {0};
    if (rising == NULL) {
        return;
    }
    if (lacks_entities(&study->plain->state, &rising->state, &evidence)) {
        sim_subject_find(subject, SIM_FOUND_DEPENDENCE, SIM_DEPENDS_ON_TIMESTAMPS,
                         text_terminate(&evidence));
    } else if (entities_differ(study, &rising->state)) {
        report_doubt(subject, "texts in its entities change if timestamps rise; this is a bug "
                              "unless they describe a time, which sink.stateIgnore can exclude");
    }
    text_free(&evidence);
}
