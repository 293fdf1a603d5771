/* See own_list.h. */
#include "sim/os/own_list.h"

#include <inttypes.h>
#include <stdlib.h>

#define UNFINISHED "----------------"
enum { SUM_DIGITS = sizeof UNFINISHED - 1 };

static bool is_below_folder(text_view name) {
    bool good = memchr(name.ptr, '\0', name.len) == NULL;
    while (good && name.len > 0) {
        text_view part = text_cut(&name, '/');
        good = part.len > 0 && !text_is(part, ".") && !text_is(part, "..");
    }
    return good;
}

static bool parse_line(text_view text, struct sim_own_line *ret_line) {
    char digits[SUM_DIGITS + 1] = {0};
    if (text.len <= SUM_DIGITS + 1 || text.ptr[SUM_DIGITS] != ' ') {
        return false;
    }
    memcpy(digits, text.ptr, SUM_DIGITS);
    bool has_sum = strspn(digits, "0123456789abcdef") == SUM_DIGITS;
    *ret_line = (struct sim_own_line){text_between(text.ptr + SUM_DIGITS + 1, text.ptr + text.len),
                                      has_sum ? strtoull(digits, NULL, 16) : 0, !has_sum};
    return (has_sum || strcmp(digits, UNFINISHED) == 0) && is_below_folder(ret_line->name);
}

bool sim_own_list_next(text_view *rest, struct sim_own_line *ret_line) {
    while (rest->len > 0 && memchr(rest->ptr, '\n', rest->len) != NULL) {
        if (parse_line(text_cut(rest, '\n'), ret_line)) {
            return true;
        }
    }
    return false;
}

void sim_own_list_add(struct text *list, struct sim_own_line line) {
    if (line.is_unfinished) {
        text_format(list, UNFINISHED " %.*s\n", TEXT_ARG(line.name));
    } else {
        text_format(list, "%016" PRIx64 " %.*s\n", line.sum, TEXT_ARG(line.name));
    }
}
