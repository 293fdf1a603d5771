/* See state.h. A line reads `table: name=value | name=value`; a null has only its name. */
#include "sim/sinks/database/state.h"

#include "sim/sinks/database/tables.h"
#include "waggle/base/hash.h"

#include <ctype.h>
#include <stdlib.h>
#include <time.h>

#define RANDOM_UUID "xxxxxxxx-xxxx-Vxxx-xxxx-xxxxxxxxxxxx"
enum { DAY_S = 24 * 60 * 60, DATE_BYTES = sizeof "2000-01-01" };

struct sim_db_initial_row {
    uint64_t hash;
    bool was_seen; /* in the current listing */
};

/* --- values that the exporter has generated --------------------------------------------------- */

/* Versions 3 and 5 are derived from a name. */
static bool is_random_uuid(text_view value) {
    bool fits = value.len == strlen(RANDOM_UUID);
    for (size_t i = 0; fits && i < value.len; i++) {
        char byte = value.ptr[i];
        fits = RANDOM_UUID[i] == 'x'   ? isxdigit((unsigned char)byte) != 0
               : RANDOM_UUID[i] == 'V' ? byte == '1' || byte == '4' || byte == '7'
                                       : byte == '-';
    }
    return fits;
}

/* Records have simulated times. A date may be that of any time zone. */
static bool is_real_time(const struct sim_db_state *state, text_view value) {
    int64_t number = sim_db_number(value);
    time_t now = time(NULL);
    for (; number >= state->began_s - 1; number /= 1000) {
        if (number <= now + 1) {
            return true;
        }
    }
    bool is_date = value.len >= DATE_BYTES && value.ptr[4] == '-' && value.ptr[7] == '-';
    for (time_t day = now - DAY_S; is_date && day <= now + DAY_S; day += DAY_S) {
        char date[DATE_BYTES];
        struct tm parts;
        if (strftime(date, sizeof date, "%F", gmtime_r(&day, &parts)) > 0 &&
            memcmp(value.ptr, date, DATE_BYTES - 1) == 0) {
            return true;
        }
    }
    return false;
}

static const char *generator_of(const struct sim_db_state *state, const struct sim_db_cell *cell) {
    static const char *const times_of_writing[] = {"exportedat", "insertedat", "storedat",
                                                   "writtenat",  "ingestedat", NULL};
    if (cell->generated != NULL) {
        return cell->generated;
    }
    if (is_real_time(state, cell->value) || sim_db_is_named(cell->name, times_of_writing)) {
        return "a clock";
    }
    return is_random_uuid(cell->value) ? "a random ID" : NULL;
}

/* --- lines ------------------------------------------------------------------------------------ */

static void put_on_one_line(struct text *line, text_view value) {
    for (size_t i = 0; i < value.len; i++) {
        if ((unsigned char)value.ptr[i] < ' ') {
            text_format(line, "\\x%02x", (unsigned char)value.ptr[i]);
        } else {
            text_put(line, (text_view){value.ptr + i, 1});
        }
    }
}

/* With the generated values, so that an exported row cannot pass for an initial one. */
static uint64_t hash_of(const char *table, const struct sim_db_cell *cells, size_t count) {
    uint64_t hash = wg_hash_bytes(table, strlen(table), 0);
    for (const struct sim_db_cell *cell = cells; cell < cells + count; cell++) {
        if (cell->value.ptr != NULL) {
            hash = wg_hash_bytes(cell->name, strlen(cell->name), hash);
            hash = wg_hash_bytes(cell->value.ptr, cell->value.len, hash);
        }
    }
    return hash;
}

static int by_hash(const void *left, const void *right) {
    const struct sim_db_initial_row *one = left, *other = right;
    return (one->hash > other->hash) - (one->hash < other->hash);
}

/* Each initial row stands for one row of a listing. */
static bool take_initial(struct sim_db_state *state, uint64_t hash) {
    size_t low = 0;
    for (size_t high = state->count; low < high;) {
        size_t middle = low + (high - low) / 2;
        const struct sim_db_initial_row *row = &state->initial[middle];
        if (row->hash < hash || (row->hash == hash && row->was_seen)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    bool is_found = low < state->count && state->initial[low].hash == hash;
    if (is_found) {
        state->initial[low].was_seen = true;
    }
    return is_found;
}

void sim_db_state_init(struct sim_db_state *state, struct sim_db_notes *notes) {
    *state = (struct sim_db_state){.notes = notes, .began_s = time(NULL)};
}

void sim_db_state_done(struct sim_db_state *state) { free(state->initial); }

void sim_db_state_add_initial(void *self, const char *table, const struct sim_db_cell *cells,
                              size_t count) {
    struct sim_db_state *state = self;
    sim_db_note(state->notes, "%s keeps its rows, which are not compared", table);
    state->initial =
        sim_must_grow(state->initial, &state->capacity, state->count + 1, sizeof *state->initial);
    state->initial[state->count++] =
        (struct sim_db_initial_row){hash_of(table, cells, count), false};
}

void sim_db_state_begin(struct sim_db_state *state, struct text *out) {
    state->out = out;
    if (state->count > 0) {
        qsort(state->initial, state->count, sizeof *state->initial, by_hash);
    }
    for (size_t i = 0; i < state->count; i++) {
        state->initial[i].was_seen = false;
    }
}

void sim_db_state_add(void *self, const char *table, const struct sim_db_cell *cells,
                      size_t count) {
    struct sim_db_state *state = self;
    const char *separator = ": ";
    if (take_initial(state, hash_of(table, cells, count))) {
        return;
    }
    if (sim_db_is_migration_history(table)) {
        sim_db_note(state->notes, "%s is a migration history, which is not compared", table);
        return;
    }
    sim_db_note(state->notes, "the state includes %s", table);
    put_on_one_line(state->out, text_of(table));
    for (const struct sim_db_cell *cell = cells; cell < cells + count; cell++) {
        const char *generator = generator_of(state, cell);
        if (generator != NULL) {
            sim_db_note(state->notes, "the state leaves out `%s` of %s (%s)", cell->name, table,
                        generator);
            continue;
        }
        text_add(state->out, separator);
        put_on_one_line(state->out, text_of(cell->name));
        if (cell->value.ptr != NULL) {
            text_add(state->out, "=");
            put_on_one_line(state->out, cell->value);
        }
        separator = " | ";
    }
    text_add(state->out, "\n");
}
