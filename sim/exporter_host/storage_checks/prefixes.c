/* See prefixes.h. For each value type, a prefix ends just before the last event of the entity with
 * the most events. More prefixes would end more batches, and so hide what a long one gets wrong. */
#include "sim/exporter_host/storage_checks/prefixes.h"

enum { TYPES = UINT8_MAX + 1, RECORDS_MAX = 2000, FEWEST_EVENTS = 3 };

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
    struct sim_prefixes *prefixes = ctx;
    char why[400];
    bool is_read =
        sim_sink_read(prefixes->subject, names, &prefixes->states[index], why, sizeof why);
    prefixes->is_unsettled |= !is_settled || (!is_read && !sim_sink_is_absent(why));
}

void sim_prefixes_run(const struct sim_subject *subject, const struct sim_feed *feed,
                      enum sim_reference_variant variant, struct sim_prefixes *ret) {
    size_t ends[TYPES];
    *ret = (struct sim_prefixes){.subject = subject, .count = choose_ends(feed, ends)};
    struct sim_feed_steps steps = {ends, ret->count, read_state, ret, .is_impatient = false};
    if (steps.count > 0) {
        sim_reference_in_steps(subject, feed, variant, &steps, &ret->outcome);
    }
    if (ret->is_unsettled && ret->outcome.problem[0] == '\0') {
        snprintf(ret->outcome.problem, sizeof ret->outcome.problem,
                 "the state could not be read while entities were open and all records "
                 "acknowledged");
    }
}

void sim_prefixes_done(struct sim_prefixes *prefixes) {
    for (size_t i = 0; i < prefixes->count; i++) {
        sim_rows_free(&prefixes->states[i]);
    }
}
