/* A small set of names (driver.h). */
#include "sim/sinks/database/driver.h"

#include <stdlib.h>

static size_t index_of(const struct sim_db_names *names, const char *name) {
    size_t i = 0;
    while (i < names->count && strcmp(names->items[i], name) != 0) {
        i++;
    }
    return i;
}

bool sim_db_names_have(const struct sim_db_names *names, const char *name) {
    return names != NULL && index_of(names, name) < names->count;
}

size_t sim_db_names_add(struct sim_db_names *names, const char *name) {
    size_t index = index_of(names, name);
    if (index == names->count) {
        names->items = sim_must_grow(names->items, &names->capacity, index + 1, sizeof(char *));
        names->items[names->count++] = sim_must_copy(name);
    }
    return index;
}

void sim_db_names_add_all(struct sim_db_names *names, const struct sim_db_names *more,
                          const struct sim_db_names *except) {
    for (size_t i = 0; i < more->count; i++) {
        if (!sim_db_names_have(except, more->items[i])) {
            sim_db_names_add(names, more->items[i]);
        }
    }
}

bool sim_db_names_equal(const struct sim_db_names *one, const struct sim_db_names *other) {
    bool is_equal = one->count == other->count;
    for (size_t i = 0; is_equal && i < one->count; i++) {
        is_equal = sim_db_names_have(other, one->items[i]);
    }
    return is_equal;
}

void sim_db_names_free(struct sim_db_names *names) {
    for (size_t i = 0; i < names->count; i++) {
        free(names->items[i]);
    }
    free(names->items);
    *names = (struct sim_db_names){0};
}

bool sim_db_reader_takes(const struct sim_db_reader *reader, const char *table) {
    bool takes = !sim_db_names_have(reader->skipped, table);
    if (takes && reader->tables != nullptr) {
        sim_db_names_add(reader->tables, table);
    }
    return takes;
}
