/* See tables.h. Exported rows give themselves away by a key or a position of Zeebe. */
#include "sim/sinks/database/tables.h"

#include <ctype.h>

enum { NAME_BYTES = 256, KEY_BITS = 51, USED_KEY_BITS = 40, PARTITIONS_MAX = 256 };

static void simplify(const char *name, char ret_plain[static NAME_BYTES]) {
    size_t len = 0;
    for (; *name != '\0' && len < NAME_BYTES - 1; name++) {
        if (isalnum((unsigned char)*name)) {
            ret_plain[len++] = (char)tolower((unsigned char)*name);
        }
    }
    ret_plain[len] = '\0';
}

enum match { EQUALS, ENDS_WITH, CONTAINS };

static bool matches(const char *name, enum match match, const char *const *words) {
    char plain[NAME_BYTES];
    simplify(name, plain);
    for (; *words != NULL; words++) {
        const char *found = strstr(plain, *words);
        if (found != NULL && (match == CONTAINS || strcmp(found, *words) == 0) &&
            (match != EQUALS || found == plain)) {
            return true;
        }
    }
    return false;
}

bool sim_db_is_named(const char *name, const char *const *words) {
    return matches(name, EQUALS, words);
}

/* Zeebe also migrates process instances. */
bool sim_db_is_migration_history(const char *table) {
    static const char *const endings[] = {
        "migrations",        "migrationslock", "migrationshistory", "migrationhistory",
        "schemahistory",     "schemaversion",  "schemaversions",    "alembicversion",
        "databasechangelog", "dbversion",      "databasechangeloglock", NULL};
    return matches(table, ENDS_WITH, endings) &&
           !matches(table, CONTAINS, (const char *const[]){"instance", NULL});
}

bool sim_db_names_progress(const char *table) {
    static const char *const words[] = {"position", "offset",   "checkpoint", "watermark",
                                        "cursor",   "progress", NULL};
    return matches(table, CONTAINS, words);
}

bool sim_db_names_partition(const char *column) {
    return matches(column, ENDS_WITH, (const char *const[]){"partition", "partitionid", NULL}) ||
           matches(column, EQUALS, (const char *const[]){"part", NULL});
}

int64_t sim_db_number(text_view text) {
    int64_t number = 0;
    for (size_t i = 0; i < text.len; i++) {
        if (!isdigit((unsigned char)text.ptr[i]) || __builtin_mul_overflow(number, 10, &number) ||
            __builtin_add_overflow(number, text.ptr[i] - '0', &number)) {
            return 0;
        }
    }
    return number;
}

text_view sim_db_next_digits(text_view *rest) {
    size_t from = 0;
    while (from < rest->len && !isdigit((unsigned char)rest->ptr[from])) {
        from++;
    }
    size_t to = from;
    while (to < rest->len && isdigit((unsigned char)rest->ptr[to])) {
        to++;
    }
    if (to == from) {
        return TEXT_NONE;
    }
    text_view digits = {rest->ptr + from, to - from};
    *rest = (text_view){rest->ptr + to, rest->len - to};
    return digits;
}

/* A key has the partition in its upper bits, and a counter in its lowest ones. */
static bool has_key(text_view rest) {
    for (text_view digits; (digits = sim_db_next_digits(&rest)).len > 0;) {
        int64_t number = sim_db_number(digits), partition = number >> KEY_BITS;
        if (partition >= 1 && partition <= PARTITIONS_MAX &&
            (number - (partition << KEY_BITS)) >> USED_KEY_BITS == 0) {
            return true;
        }
    }
    return false;
}

static bool mentions(text_view text, const char *chars) {
    return text.len > 0 && memmem(text.ptr, text.len, chars, strlen(chars)) != NULL;
}

/* A column `position` alone may be the order of a list. A position of 0 or -1 is an initial one. */
static bool is_exported(const char *table, const struct sim_db_cell *cells, size_t count) {
    static const char *const of_export[] = {"export", "zeebe", "last", "acked", "record", NULL};
    bool has_position = false, has_context = sim_db_names_progress(table), has_number = false;
    bool has_own_position = false;
    for (const struct sim_db_cell *cell = cells; cell < cells + count; cell++) {
        bool is_position = sim_db_names_progress(cell->name) ||
                           matches(cell->name, ENDS_WITH, (const char *const[]){"pos", NULL});
        bool is_positive = sim_db_number(cell->value) > 0;
        if (has_key(cell->value) ||
            (mentions(cell->value, "\"position\"") && mentions(cell->value, "\"partitionId\""))) {
            return true;
        }
        has_own_position |= is_position;
        has_position |= is_position && is_positive;
        has_number |= is_positive && !cell->is_key;
        has_context |= sim_db_names_partition(cell->name) ||
                       (is_position && matches(cell->name, CONTAINS, of_export));
    }
    has_context |= matches(table, CONTAINS, of_export);
    return has_own_position ? has_position && has_context
                            : has_number && sim_db_names_progress(table);
}

void sim_db_collect_exported(void *names, const char *table, const struct sim_db_cell *cells,
                             size_t count) {
    if (!sim_db_is_migration_history(table) && is_exported(table, cells, count)) {
        sim_db_names_add(names, table);
    }
}

void sim_db_collect_data_tables(void *names, const char *table, const struct sim_db_cell *cells,
                                size_t count) {
    (void)cells;
    (void)count;
    if (!sim_db_is_migration_history(table)) {
        sim_db_names_add(names, table);
    }
}
