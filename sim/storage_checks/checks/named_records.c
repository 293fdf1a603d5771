/* See named_records.h. */
#include "sim/storage_checks/checks/named_records.h"

#include "exporters/common/json_scan.h"
#include "sim/judges/lookup.h"

#include <ctype.h>

enum { NUMBERS_MAX = 8, KEY_BITS = 51 };

int64_t sim_number_in_row(const json_t *row, struct sim_source source) {
    return sim_nth_number(sim_only_value(row, source.column), source.index);
}

/* With 0, whether it has any key. */
static bool has_key(json_t *row, wg_key key) {
    const char *column;
    json_t *values;
    json_object_foreach(row, column, values) {
        text_view rest = sim_view(json_array_get(values, 0));
        for (text_view each; (each = sim_next_key(&rest)).len > 0;) {
            if (key == 0 || scan_int_or(each, 0) == key) {
                return true;
            }
        }
    }
    return false;
}

/* The record's own partition comes first: the others may repeat a definition at that position. */
static const struct sim_offered_record *find_with_key(const struct sim_offered *offered,
                                                      json_t *row, wg_position position) {
    const struct sim_offered_record *found = NULL;
    for (wg_partition_id p = 1; p <= offered->partition_count; p++) {
        const struct sim_offered_record *each = sim_offered_find(offered, p, position);
        if (each != NULL && each->record.key > 0 && has_key(row, each->record.key) &&
            (found == NULL || each->record.key >> KEY_BITS == p)) {
            found = each;
        }
    }
    return found;
}

static const struct sim_offered_record *named_in(const struct sim_offered *offered, json_t *row,
                                                 struct sim_naming naming) {
    wg_position position = sim_number_in_row(row, naming.position);
    return naming.kind == SIM_NAMES_BY_KEY_AND_POSITION
               ? find_with_key(offered, row, position)
               : sim_offered_find(offered, sim_number_in_row(row, naming.partition), position);
}

/* --- choosing the columns --------------------------------------------------------------------- */

struct search {
    const struct sim_offered *offered;
    const json_t *rows;
    struct sim_naming best;
    uint64_t highest; /* sum of positions: they exceed the counts of attempts */
};

static void try_naming(struct search *search, struct sim_naming naming) {
    uint64_t sum = 0;
    for (size_t i = 0; i < json_array_size(search->rows); i++) {
        const struct sim_offered_record *named =
            named_in(search->offered, json_array_get(search->rows, i), naming);
        if (named == NULL) {
            return;
        }
        sum += (uint64_t)named->record.position;
    }
    if (sum > search->highest) {
        search->highest = sum;
        search->best = naming;
    }
}

#define FOR_NUMBERS(source, row)                                                                   \
    for (void *at_##source = json_object_iter(row); at_##source != NULL;                           \
         at_##source = json_object_iter_next(row, at_##source))                                    \
        for (struct sim_source source = {json_object_iter_key(at_##source), 0};                    \
             source.index < NUMBERS_MAX; source.index++)

/* A record's own names are those of its format, not the user's. */
static void try_document(struct search *search, json_t *first, const char *column) {
    static const char suffix[] = ".position";
    size_t len = strlen(column), stem = len - strlen(suffix);
    if (len < sizeof suffix || strcmp(column + stem, suffix) != 0) {
        return;
    }
    struct text name = {0};
    text_format(&name, "%.*s.partitionId", (int)stem, column);
    void *partition = json_object_iter_at(first, text_terminate(&name));
    if (partition != NULL) {
        try_naming(search, (struct sim_naming){SIM_NAMES_BY_DOCUMENT,
                                               {column, 0},
                                               {json_object_iter_key(partition), 0}});
    }
    text_free(&name);
}

/* Digits beside a letter are a part of a word or of a hexadecimal ID. */
static bool stands_alone(const json_t *row, struct sim_source source) {
    text_view value = sim_only_value(row, source.column), rest = value, digits = TEXT_NONE;
    for (size_t i = 0; i <= source.index; i++) {
        digits = sim_next_digits(&rest);
    }
    return digits.len > 0 && (digits.ptr == value.ptr || !isalpha((unsigned char)digits.ptr[-1])) &&
           (rest.len == 0 || !isalpha((unsigned char)rest.ptr[0]));
}

static void try_partitions(struct search *search, json_t *first, struct sim_source position) {
    FOR_NUMBERS(partition, first) {
        if (partition.column != position.column || partition.index != position.index) {
            try_naming(search, (struct sim_naming){SIM_NAMES_BY_NUMBERS, position, partition});
        }
    }
}

struct sim_naming sim_find_naming(const struct sim_subject *subject, const json_t *rows) {
    struct search search = {&subject->offered, rows, .highest = 0};
    json_t *first = json_array_get(rows, 0), *unused;
    const char *column;
    json_object_foreach(first, column, unused) {
        try_document(&search, first, column);
    }
    if (search.best.kind != SIM_NAMES_NOTHING) {
        return search.best;
    }
    FOR_NUMBERS(position, first) {
        try_naming(&search, (struct sim_naming){SIM_NAMES_BY_KEY_AND_POSITION, position, {0}});
    }
    if (search.best.kind != SIM_NAMES_NOTHING || has_key(first, 0)) {
        return search.best;
    }
    FOR_NUMBERS(position, first) {
        if (stands_alone(first, position)) {
            try_partitions(&search, first, position);
        }
    }
    return search.best;
}

/* --- the records ------------------------------------------------------------------------------ */

static void add_keys(struct judge_map *named, json_t *row) {
    const char *column;
    json_t *values;
    json_object_foreach(row, column, values) {
        text_view rest = sim_view(json_array_get(values, 0));
        for (text_view each; (each = sim_next_key(&rest)).len > 0;) {
            judge_map_put(named, (uint64_t)scan_int_or(each, 0), 1);
        }
    }
}

struct sim_feed sim_named_records(const struct sim_subject *subject, const json_t *rows,
                                  struct sim_naming naming) {
    struct sim_feed all = sim_feed_of(&subject->offered), feed = {all.records, 0};
    struct judge_map named = {0}; /* keys, or else addresses */
    bool by_key = naming.kind == SIM_NAMES_BY_KEY;
    for (size_t i = 0; naming.kind != SIM_NAMES_NOTHING && i < json_array_size(rows); i++) {
        json_t *row = json_array_get(rows, i);
        if (by_key) {
            add_keys(&named, row);
        } else {
            judge_map_put(&named, (uintptr_t)named_in(&subject->offered, row, naming), 1);
        }
    }
    for (size_t i = 0; i < all.count; i++) {
        uint64_t unused;
        uint64_t name = by_key ? (uint64_t)all.records[i]->record.key : (uintptr_t)all.records[i];
        if (judge_map_get(&named, name, &unused)) {
            feed.records[feed.count++] = all.records[i];
        }
    }
    judge_map_free(&named);
    return feed;
}
