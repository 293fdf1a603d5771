/* See scenario_line.h. */
#include "reports/scenario_line.h"

#include "reports/fields.h"
#include "reports/result_json.h"
#include "sim/base/memory.h"

enum { NUMBER_BITS = 22, FILES_MAX = 1 << (32 - NUMBER_BITS) };

static char *base_files[FILES_MAX]; /* from 1 */

uint32_t wg_line_number(uint32_t line) { return line & ((1u << NUMBER_BITS) - 1); }

uint32_t wg_line_in(const char *base_file, uint32_t number) {
    for (uint32_t i = 1; base_file[0] != '\0' && i < FILES_MAX; i++) {
        base_files[i] = base_files[i] != NULL ? base_files[i] : sim_must_copy(base_file);
        if (strcmp(base_files[i], base_file) == 0) {
            return i << NUMBER_BITS | wg_line_number(number);
        }
    }
    return wg_line_number(number);
}

const char *wg_line_base_file(uint32_t line) { return base_files[line >> NUMBER_BITS]; }

struct wg_phrase wg_line_phrase(uint32_t line) {
    const char *file = wg_line_base_file(line);
    return file == NULL ? wg_phrase("line %u", line)
                        : wg_phrase("line %u of %.100s", wg_line_number(line), file);
}

void wg_line_to_json(uint32_t line, json_t *object) {
    if (line > 0) {
        json_object_set_new(object, "line", json_integer(wg_line_number(line)));
    }
    if (wg_line_base_file(line) != NULL) {
        json_object_set_new(object, "base_file", wg_json_text(wg_line_base_file(line)));
    }
}

uint32_t wg_line_from_json(const json_t *object) {
    return wg_line_in(wg_text_field(object, "base_file"), (uint32_t)wg_count_field(object, "line"));
}
