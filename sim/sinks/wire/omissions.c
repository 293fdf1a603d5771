/* See omissions.h. */
#include "sim/sinks/wire/omissions.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

void sim_omissions_add(struct sim_omissions *omissions, const char *name, const char *format, ...) {
    struct text description = {0};
    va_list arguments;
    va_start(arguments, format);
    text_vformat(&description, format, arguments);
    va_end(arguments);
    omissions->items = sim_must_grow(omissions->items, &omissions->capacity, omissions->count + 1,
                                     sizeof *omissions->items);
    omissions->items[omissions->count++] =
        (struct sim_omission){sim_must_copy(name), text_terminate(&description)};
}

static bool is_in_word(char byte) { return isalnum((unsigned char)byte) || byte == '_'; }

static bool has_word(text_view text, const char *word) {
    size_t len = strlen(word);
    for (size_t at = 0; len > 0 && at + len <= text.len; at++) {
        if (strncasecmp(text.ptr + at, word, len) == 0 &&
            (at == 0 || !is_in_word(text.ptr[at - 1])) &&
            (at + len == text.len || !is_in_word(text.ptr[at + len]))) {
            return true;
        }
    }
    return false;
}

const struct sim_omission *sim_omissions_find(const struct sim_omissions *omissions,
                                              text_view text) {
    for (size_t i = 0; i < omissions->count; i++) {
        if (has_word(text, omissions->items[i].name)) {
            return &omissions->items[i];
        }
    }
    return NULL;
}

void sim_omissions_free(struct sim_omissions *omissions) {
    for (size_t i = 0; i < omissions->count; i++) {
        free(omissions->items[i].name);
        free(omissions->items[i].description);
    }
    free(omissions->items);
    *omissions = (struct sim_omissions){0};
}
