/* See caps.h. For each stream or list, `caps` has the oldest position of each partition. */
#include "sim/sinks/database/caps.h"

#include "sim/sinks/model/values.h"

#include <stdio.h>

enum { NUMBER_BYTES = 24 };

/* A list may grow at either end. In a stream, a lower position that follows is a duplicate. */
void sim_db_caps_add(json_t *caps, const struct sim_db_cell *cells, size_t count, int64_t partition,
                     int64_t position) {
    struct text name = {0};
    char number[NUMBER_BYTES];
    for (size_t i = 0; i < count; i++) {
        text_put(&name, (cells[i].flags & SIM_CELL_NAMES_TABLE) != 0 ? cells[i].value : TEXT_NONE);
    }
    snprintf(number, sizeof number, "%lld", (long long)partition);
    json_t *oldest = sim_member(caps, text_terminate(&name));
    int64_t known = json_integer_value(json_object_get(oldest, number));
    if (known == 0 || (position < known && (sim_row_flags(cells, count) & SIM_CELL_TRIMMED) == 0)) {
        json_object_set_new(oldest, number, json_integer(position));
    }
    text_free(&name);
}

/* One with a number in its name may belong to another partition. */
int64_t sim_db_caps_oldest(json_t *caps, int64_t partition) {
    char number[NUMBER_BYTES];
    int64_t highest = 0;
    const char *name;
    json_t *oldest;
    snprintf(number, sizeof number, "%lld", (long long)partition);
    json_object_foreach(caps, name, oldest) {
        int64_t position = json_integer_value(json_object_get(oldest, number));
        position = position == 0 && !sim_has_digit(text_of(name)) ? INT64_MAX : position;
        highest = position > highest ? position : highest;
    }
    return highest;
}
