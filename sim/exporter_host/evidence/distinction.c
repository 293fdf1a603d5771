/* Finds what sets the damaged records apart from the intact ones: their size, their kind, or their
 * place in a batch (observations.h). */
#include "sim/exporter_host/evidence/observations.h"

#include "sim/exporter_host/evidence/record_text.h"
#include "sim/os/files.h"

#include <inttypes.h>
#include <sys/param.h>

/* Smaller differences, and fewer records, occur by chance. */
constexpr uint64_t SIZE_FACTOR = 2;
constexpr size_t FEWEST_OF_KIND = 2;
constexpr size_t FEWEST_AT_EDGE = 3;
/* Some value types, such as definitions, are always larger than the others. Up to this size, a
 * record therefore counts as large only if one of its type is intact. */
constexpr uint64_t ORDINARY_BYTES = 128 << 10;

/* Of the records that the exporter has accepted and acknowledged. */
struct census {
    size_t damaged, intact;
    const struct sim_trail_record *largest[UINT8_MAX + 1]; /* damaged one, by value type */
    bool has_intact[UINT8_MAX + 1];
    uint64_t smallest_damaged, largest_intact;
    size_t damaged_of_kind, intact_of_kind; /* the subject's */
    size_t first_in_batch, last_in_batch;   /* damaged ones, beside an intact one */
};

static bool counts(const struct sim_trail_record *record) {
    return record->acknowledged != 0 && !record->is_filtered;
}

/* `neighbour` is NULL at the ends of the trail. */
static bool is_same_batch(const struct sim_trail_record *record,
                          const struct sim_trail_record *neighbour) {
    return neighbour != NULL && neighbour->acknowledged == record->acknowledged;
}

/* `one` may be NULL. */
static const struct sim_trail_record *larger_of(const struct sim_trail_record *one,
                                                const struct sim_trail_record *other) {
    return one == NULL || other->bytes > one->bytes ? other : one;
}

static void add_record(struct census *census, const struct sim_trail_record *record,
                       const struct sim_trail_record *subject) {
    bool is_of_kind = sim_trail_is_same_kind(record, subject);
    if (record->damage == SIM_UNDAMAGED) {
        census->intact++;
        census->has_intact[record->value_type] = true;
        census->intact_of_kind += is_of_kind;
        census->largest_intact = MAX(census->largest_intact, record->bytes);
        return;
    }
    census->damaged++;
    census->damaged_of_kind += is_of_kind;
    census->smallest_damaged = MIN(census->smallest_damaged, record->bytes);
    census->largest[record->value_type] = larger_of(census->largest[record->value_type], record);
}

static void add_stream(struct census *census, const struct sim_observed_stream *stream,
                       const struct sim_trail_record *subject) {
    const struct sim_trail_record *previous = NULL;
    bool was_first = false;
    for (size_t i = 0; i < stream->trail_count; i++) {
        const struct sim_trail_record *each = &stream->trail[i];
        if (!counts(each)) {
            continue;
        }
        bool is_first = !is_same_batch(each, previous);
        bool follows_damage = previous != NULL && previous->damage != SIM_UNDAMAGED;
        add_record(census, each, subject);
        census->first_in_batch += follows_damage && was_first && !is_first;
        census->last_in_batch += follows_damage && !was_first && is_first;
        previous = each;
        was_first = is_first;
    }
    census->last_in_batch += previous != NULL && previous->damage != SIM_UNDAMAGED && !was_first;
}

/* One large record may take its batch with it. A fault does the same to any batch, however. */
static char *describe_size(const struct census *census, bool met_fault) {
    uint64_t least = SIZE_FACTOR * MAX(census->largest_intact, 1);
    const struct sim_trail_record *largest = NULL;
    for (size_t type = 0; type <= UINT8_MAX; type++) {
        const struct sim_trail_record *each = census->largest[type];
        if (each != NULL && (census->has_intact[type] || each->bytes > ORDINARY_BYTES)) {
            largest = larger_of(largest, each);
        }
    }
    if (largest == NULL || largest->bytes < least ||
        (met_fault && census->smallest_damaged < least)) {
        return NULL;
    }
    return cli_text("record %" PRId64 " has a value of %s; the largest intact record has %s",
                    largest->position, wg_size(largest->bytes).text,
                    wg_size(census->largest_intact).text);
}

static char *describe_kind(const struct census *census, const struct sim_trail_record *subject) {
    if (census->damaged < FEWEST_OF_KIND || census->damaged_of_kind < census->damaged ||
        census->intact_of_kind > 0) {
        return NULL;
    }
    return cli_text("all %s damaged records are %s, and none of that kind is intact",
                    wg_count(census->damaged).text, sim_trail_kind(subject).text);
}

static char *describe_place(const struct census *census) {
    bool are_first = census->first_in_batch == census->damaged;
    if (census->damaged < FEWEST_AT_EDGE ||
        (!are_first && census->last_in_batch < census->damaged)) {
        return NULL;
    }
    return cli_text("each of the %s damaged records is the %s that an acknowledgement covers",
                    wg_count(census->damaged).text, are_first ? "first" : "last");
}

void sim_explain_distinction(const struct sim_observer *observer,
                             const struct sim_trail_record *subject, bool met_fault,
                             struct wg_evidence *evidence) {
    struct census census = {.smallest_damaged = UINT64_MAX};
    for (uint32_t i = 0; i < observer->options.partitions; i++) {
        add_stream(&census, &observer->streams[i], subject);
    }
    if (census.intact == 0) {
        return;
    }
    char *text = describe_size(&census, met_fault);
    evidence->is_oversized = text != NULL;
    text = text != NULL ? text : describe_kind(&census, subject);
    evidence->distinction = text != NULL ? text : describe_place(&census);
}
