/* See test_output.h. */
#define _GNU_SOURCE /* memmem, memrchr */
#include "sim/storage_checks/test_output.h"

#include "sim/storage_checks/tap.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define CMOCKA_GROUP "[==========] "
#define CMOCKA_PASSED "[  PASSED  ] "
#define CMOCKA_RUN "[ RUN      ] "
#define CMOCKA_OK "[       OK ] "
#define CMOCKA_SKIPPED "[  SKIPPED ] "
#define CMOCKA_FAILED "[  FAILED  ] "
#define CMOCKA_ERROR "[  ERROR   ] --- "
#define CMOCKA_LINE "[   LINE   ] --- "
#define XML_TEST "<testcase name=\""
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

/* cmocka's other formats: a failure is `<failure>` after its `<testcase>`, or in subunit's
 * protocol `failure: NAME [` after `test: NAME`. The place follows, on the same or a later line. */
static void read_cmocka_records(text_view output, struct text *lines) {
    text_view name = text_of("");
    while (output.len > 0) {
        text_view line = take_line(&output);
        if (take(&line, XML_TEST) || take(&line, "test: ")) {
            name = text_cut(&line, '"');
        } else if (name.len > 0 && (take(&line, "<failure") || take(&line, "<error") ||
                                    (take(&line, "failure: ") && find(line, " [") != NULL))) {
            text_view rest = output;
            text_view message = take(&line, "><![CDATA[") ? line : take_line(&rest);
            bool has_place = place_in(message).len > 0;
            add_failure(lines, name, has_place ? text_of("") : message,
                        place_in(has_place ? message : take_line(&rest)));
        }
    }
}

/* The comments after a failed test explain it. */
static void add_tap_failure(struct text *lines, struct sim_tap_failure failure) {
    text_view message = text_of(""), place = message, rest = failure.after;
    for (text_view line = take_line(&rest); take(&line, "# "); line = take_line(&rest)) {
        if (place_in(line).len > 0) {
            place = place_in(line);
            break;
        }
        message = message.len > 0 ? message : line;
    }
    add_failure(lines, failure.name, message, place);
}

void sim_failed_tests(text_view output, text_view errors, struct text *lines) {
    read_cmocka(output, errors, lines);
    read_cmocka(output, output, lines); /* after 2>&1 */
    read_cmocka_records(output, lines);
    read_cmocka_records(errors, lines);
    struct sim_tap tap = sim_tap_read(output);
    for (size_t i = 0; i < tap.failure_count; i++) {
        add_tap_failure(lines, tap.failures[i]);
    }
    free(tap.failures);
}

const char *sim_unfinished_tests(text_view output, text_view errors) {
    if (find(output, CMOCKA_FAILED) != NULL || find(errors, CMOCKA_FAILED) != NULL ||
        find(output, CMOCKA_ERROR) != NULL || find(errors, CMOCKA_ERROR) != NULL) {
        return "a cmocka test has failed without the message of an assertion; it may have crashed";
    }
    struct sim_tap tap = sim_tap_read(output);
    free(tap.failures);
    bool is_running = false;
    while (output.len > 0) {
        text_view line = take_line(&output);
        is_running = find(line, CMOCKA_RUN) != NULL ||
                     (is_running && find(line, CMOCKA_OK) == NULL &&
                      find(line, CMOCKA_SKIPPED) == NULL);
    }
    return tap.problem != NULL ? tap.problem : is_running ? "a cmocka test has not finished" : NULL;
}

/* GoogleTest has the same lines as cmocka, and may print only the total. */
static bool has_passed_test(text_view output) {
    bool found = find(output, CMOCKA_OK) != NULL;
    while (!found && output.len > 0) {
        text_view line = take_line(&output);
        found = take(&line, CMOCKA_PASSED) && !take(&line, "0 ");
    }
    return found;
}

bool sim_all_tests_skipped(text_view output, text_view errors) {
    struct sim_tap tap = sim_tap_read(output);
    free(tap.failures);
    bool is_cmocka = find(output, CMOCKA_GROUP) != NULL || find(output, CMOCKA_RUN) != NULL ||
                     find(errors, CMOCKA_PASSED) != NULL;
    return (tap.is_tap || is_cmocka) && !(tap.is_tap && tap.passed > 0) &&
           !has_passed_test(output) && !has_passed_test(errors);
}
