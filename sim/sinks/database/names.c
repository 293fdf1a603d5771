/* Small sets of names (driver.h). */
#include "sim/sinks/database/driver.h"

#include <stdlib.h>

bool sim_db_names_have(const struct sim_db_names *names, const char *name) {
    for (size_t i = 0; i < names->count; i++) {
        if (strcmp(names->items[i], name) == 0) {
            return true;
        }
    }
    return false;
}

void sim_db_names_add(struct sim_db_names *names, const char *name) {
    if (!sim_db_names_have(names, name)) {
        names->items =
            sim_must_grow(names->items, &names->capacity, names->count + 1, sizeof(char *));
        names->items[names->count++] = sim_must_copy(name);
    }
}

void sim_db_names_free(struct sim_db_names *names) {
    for (size_t i = 0; i < names->count; i++) {
        free(names->items[i]);
    }
    free(names->items);
    *names = (struct sim_db_names){0};
}
