/* See test_output.h. */
#define _GNU_SOURCE /* memmem, memrchr */
#include "sim/storage_checks/test_output.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#define CMOCKA_RUN "[ RUN      ] "
#define CMOCKA_OK "[       OK ] "
#define CMOCKA_SKIPPED "[  SKIPPED ] "
#define CMOCKA_FAILED "[  FAILED  ] "
#define CMOCKA_ERROR "[  ERROR   ] --- "
#define CMOCKA_LINE "[   LINE   ] --- "
#define AFTER_PLACE ": error: Failure!"
enum { MESSAGE_BYTES = 200, NAME_BYTES = 60 }; /* so that the place is never cut off */

static const char *find(text_view text, const char *word) {
    return text.len == 0 ? NULL : memmem(text.ptr, text.len, word, strlen(word));
}

static bool take(text_view *text, const char *start) {
    size_t len = strlen(start);
    bool has_it = text->len >= len && memcmp(text->ptr, start, len) == 0;
    *text = has_it ? (text_view){text->ptr + len, text->len - len} : *text;
    return has_it;
}

static text_view take_line(text_view *text) {
    text_view line = text_cut(text, '\n');
    while (line.len > 0 && isspace((unsigned char)line.ptr[line.len - 1])) {
        line.len--;
    }
    while (take(&line, " ")) {
    }
    return line;
}

static text_view at_most(text_view text, size_t bytes) {
    return (text_view){text.ptr, text.len < bytes ? text.len : bytes};
}

/* "check.c:16" of "src/check.c:16: error: Failure!"; empty for any other line. */
static text_view place_in(text_view line) {
    const char *end = find(line, AFTER_PLACE);
    const char *slash = end == NULL ? NULL : memrchr(line.ptr, '/', (size_t)(end - line.ptr));
    return end == NULL ? text_of("") : text_between(slash != NULL ? slash + 1 : line.ptr, end);
}

static void add_failure(struct text *lines, text_view name, text_view message, text_view place) {
    text_add(lines, "\nFAIL: ");
    text_put(lines, name.len > 0 ? at_most(name, NAME_BYTES) : text_of("a test"));
    text_add(lines, message.len > 0 ? ": " : "");
    text_put(lines, at_most(message, MESSAGE_BYTES));
    if (place.len > 0) {
        text_format(lines, " (%.*s)", TEXT_ARG(place));
    }
}

static text_view next_failed_name(text_view *output) {
    while (output->len > 0) {
        text_view line = take_line(output);
        if (take(&line, CMOCKA_FAILED)) {
            return line;
        }
    }
    return text_of("");
}

/* The names are in `output`, and the messages in `errors`, in the same order. */
static void read_cmocka(text_view output, text_view errors, struct text *lines) {
    text_view name = text_of(""), message = name, said = name;
    bool is_open = false;
    while (errors.len > 0) {
        text_view line = take_line(&errors);
        if (take(&line, CMOCKA_ERROR)) {
            name = next_failed_name(&output);
            message = find(line, CMOCKA_LINE) == line.ptr ? said : line;
            said = text_of("");
            is_open = true;
        } else if (take(&line, "ERROR: ")) { /* of fail_msg */
            said = line;
        }
        if (is_open && take(&line, CMOCKA_LINE)) {
            add_failure(lines, name, message, place_in(line));
            is_open = false;
        }
    }
}

static bool take_word(text_view *line, const char *word) {
    return take(line, word) && (line->len == 0 || line->ptr[0] == ' ');
}

/* cmocka reports a skipped test as "not ok 1 # SKIP". */
static bool is_excused(text_view line) {
    for (size_t i = 0; i < line.len; i++) {
        if (line.ptr[i] == '#' && (i == 0 || line.ptr[i - 1] == ' ')) {
            text_view rest = {line.ptr + i + 1, line.len - i - 1};
            rest = take_line(&rest);
            return rest.len >= 4 &&
                   (strncasecmp(rest.ptr, "TODO", 4) == 0 || strncasecmp(rest.ptr, "SKIP", 4) == 0);
        }
    }
    return false;
}

static bool is_failed_point(text_view *line) {
    if (!take_word(line, "not ok")) {
        return false;
    }
    while (line->len > 0 && strchr(" -0123456789", line->ptr[0]) != NULL) {
        *line = (text_view){line->ptr + 1, line->len - 1};
    }
    return !is_excused(*line);
}

/* The comments after a failed test explain it. */
static void read_tap(text_view output, struct text *lines) {
    while (output.len > 0) {
        text_view name = take_line(&output), message = text_of(""), place = message;
        if (!is_failed_point(&name)) {
            continue;
        }
        text_view rest = output;
        for (text_view line = take_line(&rest); take(&line, "# "); line = take_line(&rest)) {
            if (place_in(line).len > 0) {
                place = place_in(line);
                break;
            }
            message = message.len > 0 ? message : line;
        }
        add_failure(lines, name, message, place);
    }
}

void sim_failed_tests(text_view output, text_view errors, struct text *lines) {
    read_cmocka(output, errors, lines);
    read_cmocka(output, output, lines); /* after 2>&1 */
    read_tap(output, lines);
}

/* The N of a line "1..N", or 0. */
static uint64_t planned_by(text_view line) {
    uint64_t count = 0;
    size_t i = 0;
    if (!take(&line, "1..")) {
        return 0;
    }
    for (; i < line.len && isdigit((unsigned char)line.ptr[i]); i++) {
        count = count * 10 + (uint64_t)(line.ptr[i] - '0');
    }
    return i == line.len || find(line, " #") == line.ptr + i ? count : 0;
}

const char *sim_unfinished_tests(text_view output, text_view errors) {
    uint64_t planned = 0, points = 0;
    if (find(output, CMOCKA_FAILED) != NULL || find(errors, CMOCKA_FAILED) != NULL ||
        find(output, CMOCKA_ERROR) != NULL || find(errors, CMOCKA_ERROR) != NULL) {
        return "a cmocka test has failed without the message of an assertion; it may have crashed";
    }
    bool is_running = false;
    while (output.len > 0) {
        text_view line = take_line(&output), copy = line;
        if (take(&line, "Bail out!")) {
            return "the TAP output has the line `Bail out!`";
        }
        planned += planned_by(line);
        is_running = find(line, CMOCKA_RUN) != NULL ||
                     (is_running && find(line, CMOCKA_OK) == NULL &&
                      find(line, CMOCKA_SKIPPED) == NULL);
        points += take_word(&line, "ok") || take_word(&copy, "not ok");
    }
    return points < planned ? "the TAP output has fewer tests than its plan"
           : is_running     ? "a cmocka test has not finished"
                            : NULL;
}
