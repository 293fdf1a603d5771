/* Remembers the records that an exporter has received, and the numbers that its requests have
 * carried, so that a record can be followed afterwards (observations.h). */
#include "sim/exporter_host/evidence/observations.h"

#include "sim/exporter_host/evidence/record_text.h"

#include <ctype.h>
#include <endian.h>

/* The first two are for all partitions together. */
enum { MOST_RECORDS = 1 << 16, MOST_MENTIONS = 1 << 18, LONGEST_NUMBER = 18 };
enum { KEY_BITS = 51, RECENT_POSITIONS = 20000, SIBLINGS = 40, FEWEST_SIBLINGS = 2 };

/* --- collecting ------------------------------------------------------------------------------- */

struct sim_trail_record *sim_trail_find(const struct sim_observed_stream *stream,
                                        wg_position position) {
    size_t low = 0;
    for (size_t high = stream->trail_count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (stream->trail[middle].position < position) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    bool is_found = low < stream->trail_count && stream->trail[low].position == position;
    return is_found ? &stream->trail[low] : NULL;
}

void sim_trail_add(struct sim_observer *observer, const struct wg_record *record) {
    struct sim_observed_stream *stream = observer->current;
    size_t count = stream->trail_count;
    if (count > 0 && stream->trail[count - 1].position >= record->position) {
        struct sim_trail_record *known = sim_trail_find(stream, record->position);
        if (known != NULL && known->received < stream->opened_tick) {
            known->received_again = ++observer->ticks;
        }
    } else if (count < MOST_RECORDS / observer->options.partitions) {
        stream->trail =
            sim_must_grow(stream->trail, &stream->trail_capacity, count + 1, sizeof *stream->trail);
        stream->trail[stream->trail_count++] =
            (struct sim_trail_record){.position = record->position,
                                      .key = record->key,
                                      .received = ++observer->ticks,
                                      .bytes = record->value.len,
                                      .record_type = record->record_type,
                                      .value_type = record->value_type,
                                      .intent = record->intent};
    }
}

void sim_trail_acknowledge(struct sim_observed_stream *stream, wg_position position,
                           uint64_t tick) {
    for (; stream->trail_acknowledged < stream->trail_count &&
           stream->trail[stream->trail_acknowledged].position <= position;
         stream->trail_acknowledged++) {
        stream->trail[stream->trail_acknowledged].acknowledged = tick;
    }
}

static bool is_key(uint64_t number) {
    return number >> KEY_BITS > 0 && number >> 61 == 0;
}

static void mention(struct sim_observer *observer, uint64_t number) {
    struct sim_observed_stream *stream = observer->current;
    uint64_t offered = (uint64_t)stream->offered;
    bool is_position = number > 0 && number <= offered + RECENT_POSITIONS / 100 &&
                       number + RECENT_POSITIONS > offered;
    if (stream->mention_count == MOST_MENTIONS / observer->options.partitions) {
        stream->mentions_end = observer->ticks;
    } else if (is_position || is_key(number)) {
        stream->mentions = sim_must_grow(stream->mentions, &stream->mention_capacity,
                                         stream->mention_count + 1, sizeof *stream->mentions);
        stream->mentions[stream->mention_count++] =
            (struct sim_mention){(int64_t)number, observer->ticks, observer->calls};
    }
}

/* Redis puts lengths after `$` and `*`, and PostgreSQL the numbers of parameters. */
static void scan_digits(struct sim_observer *observer, text_view bytes) {
    for (size_t at = 0; at < bytes.len; at++) {
        size_t start = at;
        uint64_t number = 0;
        for (; at < bytes.len && isdigit((unsigned char)bytes.ptr[at]); at++) {
            number = number * 10 + (uint64_t)(bytes.ptr[at] - '0');
        }
        bool is_length = start > 0 && (bytes.ptr[start - 1] == '$' || bytes.ptr[start - 1] == '*');
        if (at > start && at - start <= LONGEST_NUMBER && !is_length) {
            mention(observer, number);
        }
    }
}

/* Keys in both byte orders. A position is told from other numbers only by PostgreSQL's length. */
static void scan_binary(struct sim_observer *observer, text_view bytes) {
    static const uint64_t unused_bits = UINT64_C(0xffff) << 32;
    if (bytes.len == 0 || memchr(bytes.ptr, '\0', bytes.len) == NULL) {
        return;
    }
    for (size_t at = 0; at + sizeof(uint64_t) <= bytes.len; at++) {
        uint64_t word;
        memcpy(&word, bytes.ptr + at, sizeof word);
        uint64_t big = be64toh(word), little = le64toh(word);
        if (((big & unused_bits) == 0 && big >> 56 == 0 && is_key(big)) ||
            (at >= 4 && memcmp(bytes.ptr + at - 4, "\0\0\0\10", 4) == 0)) {
            mention(observer, big);
        } else if ((little & unused_bits) == 0 && little >> 56 == 0 && is_key(little)) {
            mention(observer, little);
        }
    }
}

void sim_observe_payload(struct sim_observer *observer, text_view bytes) {
    if (observer != NULL && observer->current->mentions_end == 0) {
        observer->ticks++;
        scan_digits(observer, bytes);
        scan_binary(observer, bytes);
    }
}

/* --- following a record ----------------------------------------------------------------------- */

static size_t first_mention_after(const struct sim_observed_stream *stream, uint64_t tick) {
    size_t low = 0;
    for (size_t high = stream->mention_count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (stream->mentions[middle].tick <= tick) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

const struct sim_mention *sim_trail_mention(const struct sim_observed_stream *stream,
                                            int64_t number, uint64_t from, uint64_t end) {
    const struct sim_mention *last = NULL;
    for (size_t i = first_mention_after(stream, from);
         i < stream->mention_count && stream->mentions[i].tick < end; i++) {
        last = stream->mentions[i].number == number ? &stream->mentions[i] : last;
    }
    return last;
}

struct wg_phrase sim_trail_kind(const struct sim_trail_record *record) {
    return sim_record_kind(&(struct wg_record){.record_type = record->record_type,
                                               .value_type = record->value_type,
                                               .intent = record->intent});
}

bool sim_trail_is_same_kind(const struct sim_trail_record *one,
                            const struct sim_trail_record *other) {
    return one->record_type == other->record_type && one->value_type == other->value_type &&
           one->intent == other->intent;
}

static int64_t number_of(const struct sim_trail_record *record, bool by_key) {
    return by_key ? record->key : record->position;
}

/* A position that occurs before its record has arrived is some other number. */
static bool is_distinctive(const struct sim_observed_stream *stream,
                           const struct sim_trail_record *record, bool by_key) {
    return by_key ? is_key((uint64_t)record->key)
                  : sim_trail_mention(stream, record->position, 0, record->received) == NULL;
}

/* Whether requests show nearly all undamaged records of this kind by that number. */
static bool shows_siblings(const struct sim_observed_stream *stream,
                           const struct sim_trail_record *record, bool by_key) {
    size_t siblings = 0, shown = 0;
    for (size_t i = 0; i < stream->trail_acknowledged && siblings < SIBLINGS; i++) {
        const struct sim_trail_record *each = &stream->trail[i];
        if (each->damage == SIM_UNDAMAGED && sim_trail_is_same_kind(each, record) &&
            is_distinctive(stream, each, by_key)) {
            siblings++;
            shown += sim_trail_mention(stream, number_of(each, by_key), each->received,
                                       UINT64_MAX) != NULL;
        }
    }
    return shown >= FEWEST_SIBLINGS && shown * 4 >= siblings * 3;
}

int64_t sim_trail_number(const struct sim_observed_stream *stream,
                         const struct sim_trail_record *record, bool by_key) {
    bool is_complete = stream->mentions_end == 0 || stream->mentions_end > record->acknowledged;
    bool is_shown = is_complete && is_distinctive(stream, record, by_key) &&
                    shows_siblings(stream, record, by_key);
    return is_shown ? number_of(record, by_key) : 0;
}
