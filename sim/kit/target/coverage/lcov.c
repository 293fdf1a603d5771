/* See lcov.h. The records are SF:PATH, DA:LINE,COUNT and BRDA:LINE,BLOCK,BRANCH,COUNT. */
#include "sim/kit/target/coverage/lcov.h"

#include <stdlib.h>

static void add_file(struct kit_lcov *lcov, text_view path) {
    struct text copy = {0};
    text_put(&copy, path);
    lcov->files = sim_must_grow(lcov->files, &lcov->capacity, lcov->count + 1, sizeof *lcov->files);
    lcov->files[lcov->count++] = (struct kit_lcov_file){.path = text_terminate(&copy)};
}

/* Above KIT_LCOV_LINE_MAX for any larger number; 0 for anything else, such as "-". */
static size_t number_of(text_view digits) {
    size_t number = 0;
    for (size_t i = 0; i < digits.len && number <= KIT_LCOV_LINE_MAX; i++) {
        if (digits.ptr[i] < '0' || digits.ptr[i] > '9') {
            return 0;
        }
        number = number * 10 + (size_t)(digits.ptr[i] - '0');
    }
    return number;
}

static void mark(struct kit_lcov_file *file, size_t number, int bits) {
    struct text *lines = &file->lines;
    if (number == 0 || number > KIT_LCOV_LINE_MAX) {
        return;
    }
    if (number >= lines->len) {
        size_t missing = number + 1 - lines->len;
        memset(text_room(lines, missing), 0, missing);
        lines->len += missing;
    }
    lines->ptr[number] = (char)(lines->ptr[number] | bits);
}

static void read_counts(struct kit_lcov_file *file, text_view kind, text_view fields) {
    size_t number = number_of(text_cut(&fields, ','));
    if (text_is(kind, "DA")) {
        bool ran = number_of(text_cut(&fields, ',')) > 0;
        mark(file, number, KIT_LINE_HAS_CODE | (ran ? KIT_LINE_RAN : 0));
    } else if (text_is(kind, "BRDA")) {
        text_cut(&fields, ',');
        text_cut(&fields, ',');
        mark(file, number, number_of(fields) == 0 ? KIT_LINE_MISSES_BRANCH : 0);
    }
}

void kit_lcov_read(struct kit_lcov *lcov, text_view tracefile) {
    while (tracefile.len > 0) {
        text_view rest = text_cut(&tracefile, '\n'), kind = text_cut(&rest, ':');
        if (text_is(kind, "SF")) {
            add_file(lcov, rest);
        } else if (lcov->count > 0) {
            read_counts(&lcov->files[lcov->count - 1], kind, rest);
        }
    }
}

void kit_lcov_add(struct kit_lcov *lcov, const char *path, const char *digits) {
    const int covered = KIT_LINE_HAS_CODE | KIT_LINE_RAN;
    size_t at = 0;
    while (at < lcov->count && strcmp(lcov->files[at].path, path) != 0) {
        at++;
    }
    if (at == lcov->count) {
        add_file(lcov, text_of(path));
    }
    struct kit_lcov_file *file = &lcov->files[at];
    for (size_t number = 0; digits[number] != '\0'; number++) {
        int bits = digits[number] - '0';
        bool is_covered = bits == covered || (int)kit_lcov_line(file, number) == covered;
        mark(file, number, bits);
        if (is_covered && number < file->lines.len) {
            file->lines.ptr[number] = (char)covered;
        }
    }
}

uint32_t kit_lcov_line(const struct kit_lcov_file *file, size_t number) {
    return number < file->lines.len ? (uint8_t)file->lines.ptr[number] : 0;
}

struct kit_line_totals kit_lcov_totals(const struct kit_lcov_file *files, size_t count) {
    struct kit_line_totals totals = {0};
    for (size_t i = 0; i < count; i++) {
        for (size_t number = 1; number < files[i].lines.len; number++) {
            uint32_t bits = kit_lcov_line(&files[i], number) & (KIT_LINE_HAS_CODE | KIT_LINE_RAN);
            totals.all += bits != 0;
            totals.unreached += bits == KIT_LINE_HAS_CODE;
        }
    }
    return totals;
}

void kit_lcov_done(struct kit_lcov *lcov) {
    for (size_t i = 0; i < lcov->count; i++) {
        free(lcov->files[i].path);
        text_free(&lcov->files[i].lines);
    }
    free(lcov->files);
    *lcov = (struct kit_lcov){0};
}
