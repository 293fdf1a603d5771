/* Compares the state with that of a run whose timestamps rise (timestamp_order.h). Numbers and the
 * count of lines may differ: they show times, durations and periods. */
#include "sim/exporter_host/storage_checks/timestamp_order.h"

#include "sim/exporter_host/storage_checks/state_shapes.h"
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

static bool lacks_entities(const struct sim_lines *plain, const struct sim_lines *rising,
                           struct text *evidence) {
    struct sim_lines few = sim_entity_keys(plain), many = sim_entity_keys(rising);
    struct sim_lines lost = sim_lines_subtract(&many, &few);
    bool lacks = lost.count > 0 && few.count + lost.count == many.count;
    if (lacks) {
        text_format(evidence, "because %zu key(s), such as %s, are stored only if timestamps rise",
                    lost.count, lost.items[0]);
    }
    sim_lines_done(&lost);
    sim_lines_done(&few);
    sim_lines_done(&many);
    return lacks;
}

static bool entities_differ(const struct sim_lines *plain, const struct sim_lines *rising) {
    struct sim_lines one = sim_entity_shapes(plain), other = sim_entity_shapes(rising);
    bool differ = !sim_lines_equal(&one, &other);
    sim_lines_done(&one);
    sim_lines_done(&other);
    return differ;
}

static void report_doubt(const struct sim_subject *subject, const char *reason) {
    struct sim_finding finding = {.kind = SIM_FOUND_STATE_NOT_CHECKED,
                                  .exporter = subject->index,
                                  .number = SIM_UNCHECKED_TIMESTAMP_ORDER};
    struct text text = {0};
    text_format(&text, "the state may depend on the order of timestamps: %s", reason);
    sim_findings_add(subject->findings, finding, text_terminate(&text));
    text_free(&text);
}

const struct sim_reference *sim_run_with_rising_times(struct sim_subject *subject,
                                                      const struct sim_feed *feed) {
    const struct sim_reference *rising =
        sim_reference_run(subject, feed, SIM_REFERENCE_RISING_TIMES, NULL);
    if (rising->problem[0] != '\0') {
        report_doubt(subject, rising->problem);
        return NULL;
    }
    return rising;
}

void sim_check_timestamp_order(struct sim_subject *subject, const struct sim_feed *feed,
                               const struct sim_lines *plain) {
    const struct sim_reference *rising =
        goes_backwards(feed) ? sim_run_with_rising_times(subject, feed) : NULL;
    struct text evidence = {0};
    if (rising == NULL) {
        return;
    }
    if (lacks_entities(plain, &rising->state, &evidence)) {
        struct sim_finding finding = {.kind = SIM_FOUND_DEPENDENCE,
                                      .exporter = subject->index,
                                      .number = SIM_DEPENDS_ON_TIMESTAMPS};
        sim_findings_add(subject->findings, finding, text_terminate(&evidence));
    } else if (entities_differ(plain, &rising->state)) {
        report_doubt(subject, "words in its entities change if timestamps rise; this is a bug "
                              "unless they describe a time, which sink.stateIgnore can exclude");
    }
    text_free(&evidence);
}
