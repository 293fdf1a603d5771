/* See tap.h. A subtest is an indented document, which the next test of its parent ends. */
#include "sim/storage_checks/tap.h"

#include <ctype.h>
#include <strings.h>

enum { DEPTH_MAX = 32, DIGITS_MAX = 18 };

struct document {
    size_t indent, first_failure;
    uint64_t planned, tests, passed;
    uint64_t highest, sum; /* of the tests' numbers */
    bool has_plan, is_closed; /* by a plan after its tests */
    bool is_tap;
};

struct reader {
    struct sim_tap tap;
    size_t failure_capacity;
    struct document open[DEPTH_MAX];
    size_t depth;          /* the index of the innermost */
    bool was_test;         /* the previous line */
    bool is_block_excused; /* the test before "{" has a directive */
};

struct test {
    bool is_ok, is_skipped, is_excused, has_number;
    uint64_t number;
    text_view name;
};

/* --- lines ------------------------------------------------------------------------------------ */

static text_view without(text_view text, size_t bytes) {
    return bytes == 0 ? text : (text_view){text.ptr + bytes, text.len - bytes};
}

static size_t span_of(text_view text, const char *characters) {
    size_t len = 0;
    while (len < text.len && text.ptr[len] != '\0' && strchr(characters, text.ptr[len]) != NULL) {
        len++;
    }
    return len;
}

static bool begins(text_view text, const char *start) {
    return text.len >= strlen(start) && strncasecmp(text.ptr, start, strlen(start)) == 0;
}

static bool take_word(text_view *line, const char *word) {
    size_t len = strlen(word);
    bool has_it = line->len >= len && memcmp(line->ptr, word, len) == 0 &&
                  (line->len == len || line->ptr[len] == ' ');
    *line = has_it ? without(*line, len + span_of(without(*line, len), " ")) : *line;
    return has_it;
}

/* It must end with a space or with the line. */
static bool take_number(text_view *line, uint64_t *ret_number) {
    size_t len = span_of(*line, "0123456789");
    if (len == 0 || len > DIGITS_MAX || (len < line->len && line->ptr[len] != ' ')) {
        return false;
    }
    *ret_number = 0;
    for (size_t i = 0; i < len; i++) {
        *ret_number = *ret_number * 10 + (uint64_t)(line->ptr[i] - '0');
    }
    *line = without(*line, len + span_of(without(*line, len), " "));
    return true;
}

static text_view take_line(text_view *output, size_t *ret_indent) {
    text_view line = text_cut(output, '\n');
    while (line.len > 0 && isspace((unsigned char)line.ptr[line.len - 1])) {
        line.len--;
    }
    *ret_indent = span_of(line, " \t");
    return without(line, *ret_indent);
}

static bool is_plan(text_view line, uint64_t *ret_count) {
    if (!begins(line, "1..")) {
        return false;
    }
    line = without(line, strlen("1.."));
    return take_number(&line, ret_count) && (line.len == 0 || line.ptr[0] == '#');
}

/* cmocka reports a skipped test as "not ok 1 # SKIP". */
static bool is_test(text_view line, struct test *ret_test) {
    struct test test = {.is_ok = take_word(&line, "ok")};
    if (!test.is_ok && !take_word(&line, "not ok")) {
        return false;
    }
    test.has_number = take_number(&line, &test.number);
    for (size_t i = 0; i < line.len && !test.is_excused; i++) {
        if (line.ptr[i] == '#' && (i == 0 || line.ptr[i - 1] == ' ')) {
            text_view rest = without(line, i + 1 + span_of(without(line, i + 1), " "));
            test.is_skipped = begins(rest, "SKIP");
            test.is_excused = test.is_skipped || begins(rest, "TODO");
        }
    }
    test.name = line;
    *ret_test = test;
    return true;
}

/* The YAML after a test may quote anything. Without its end, it was no such block. */
static void skip_diagnostics(text_view *output, size_t indent) {
    text_view rest = *output;
    for (size_t own = indent; rest.len > 0;) {
        text_view line = take_line(&rest, &own);
        if (line.len > 0 && own < indent) {
            return;
        }
        if (own == indent && text_is(line, "...")) {
            *output = rest;
            return;
        }
    }
}

/* --- documents -------------------------------------------------------------------------------- */

static const char *problem_of(const struct document *document) {
    uint64_t count = document->tests;
    bool has_all_numbers = document->highest <= count && document->sum == count * (count + 1) / 2;
    return !document->is_tap           ? NULL
           : !document->has_plan       ? "the TAP output has no plan such as `1..3`, so the "
                                         "program may have stopped early"
           : count < document->planned ? "the TAP output has fewer tests than its plan"
           : count > document->planned ? "the TAP output has more tests than its plan"
           : !has_all_numbers          ? "the TAP output repeats or omits the number of a test"
                                       : NULL;
}

static void note_problem(struct reader *reader, const char *problem) {
    reader->tap.problem = reader->tap.problem != NULL ? reader->tap.problem : problem;
}

static void end_document(struct reader *reader, const struct document *document) {
    reader->tap.is_tap |= document->is_tap;
    note_problem(reader, problem_of(document));
}

/* For the output of the next program, or of the next group of cmocka. */
static void restart(struct reader *reader) {
    struct document *last = &reader->open[reader->depth];
    end_document(reader, last);
    *last = (struct document){last->indent, last->first_failure, .passed = last->passed};
}

/* Ends the subtests that are indented further. Returns whether there were any. */
static bool leave(struct reader *reader, size_t indent, bool is_excused) {
    bool had_subtests = false;
    while (reader->depth > 0 && reader->open[reader->depth].indent > indent) {
        struct document inner = reader->open[reader->depth--];
        had_subtests |= inner.is_tap;
        if (reader->open[reader->depth].indent < indent) { /* the parent began with this subtest */
            reader->open[++reader->depth] =
                (struct document){.indent = indent, .first_failure = inner.first_failure};
        }
        if (is_excused) {
            reader->tap.failure_count = inner.first_failure;
        } else {
            end_document(reader, &inner);
            reader->open[reader->depth].passed += inner.passed;
        }
    }
    return had_subtests;
}

static struct document *enter(struct reader *reader, size_t indent) {
    if (indent > reader->open[reader->depth].indent && reader->depth + 1 < DEPTH_MAX) {
        reader->open[++reader->depth] =
            (struct document){.indent = indent, .first_failure = reader->tap.failure_count};
    }
    return &reader->open[reader->depth];
}

static bool is_complete(const struct document *document) {
    return document->has_plan && document->tests >= document->planned;
}

static void add_plan(struct reader *reader, size_t indent, uint64_t count) {
    leave(reader, indent, false);
    struct document *document = enter(reader, indent);
    if (document->has_plan) {
        restart(reader);
    }
    document->planned = count;
    document->is_tap = document->has_plan = true;
    document->is_closed = document->tests > 0;
}

static void add_failure(struct reader *reader, text_view name, text_view after) {
    struct sim_tap *tap = &reader->tap;
    tap->failures = sim_must_grow(tap->failures, &reader->failure_capacity, tap->failure_count + 1,
                                  sizeof *tap->failures);
    tap->failures[tap->failure_count++] =
        (struct sim_tap_failure){without(name, span_of(name, "- ")), after};
}

/* A script may print "ok" or "ok 12 rows" without meaning TAP. */
static bool shows_tap(const struct document *document, const struct test *test) {
    bool has_syntax = test->name.len == 0 || span_of(test->name, "-#") > 0;
    return test->is_excused || (test->has_number && test->number == document->tests &&
                                (has_syntax || test->number > 1));
}

static void add_test(struct reader *reader, size_t indent, struct test test, text_view after) {
    bool had_subtests = leave(reader, indent, test.is_excused);
    struct document *document = enter(reader, indent);
    if ((document->is_closed && test.has_number) || (is_complete(document) && test.number == 1)) {
        restart(reader);
    }
    if (document->is_closed && test.is_ok) { /* a message after the last line of TAP */
        return;
    }
    document->tests++;
    uint64_t number = test.has_number ? test.number : document->tests;
    document->sum += number;
    document->highest = number > document->highest ? number : document->highest;
    document->is_tap |= had_subtests || shows_tap(document, &test);
    bool opens_block = test.name.len > 0 && test.name.ptr[test.name.len - 1] == '{';
    document->passed += test.is_ok && !test.is_skipped && !had_subtests && !opens_block;
    reader->is_block_excused = opens_block ? test.is_excused : reader->is_block_excused;
    if (!test.is_ok && !test.is_excused) {
        add_failure(reader, test.name, after);
    }
}

static void add_version(struct reader *reader, size_t indent) {
    leave(reader, indent, false);
    struct document *document = enter(reader, indent);
    if (document->has_plan || document->tests > 0) {
        restart(reader);
    }
    document->is_tap = true;
}

static void read_line(struct reader *reader, text_view *output) {
    size_t indent;
    uint64_t count;
    struct test test;
    text_view line = take_line(output, &indent);
    bool was_test = reader->was_test;
    reader->was_test = is_test(line, &test);
    if (reader->was_test) {
        add_test(reader, indent, test, *output);
    } else if (is_plan(line, &count)) {
        add_plan(reader, indent, count);
    } else if (begins(line, "TAP version ")) {
        add_version(reader, indent);
    } else if (begins(line, "Bail out!")) {
        reader->tap.problem = "the TAP output has the line `Bail out!`";
        output->len = 0;
    } else if (was_test && indent > 0 && text_is(line, "---")) {
        skip_diagnostics(output, indent);
    } else if (text_is(line, "}")) { /* of subtests that follow their test */
        leave(reader, indent, reader->is_block_excused);
        reader->is_block_excused = false;
    }
}

struct sim_tap sim_tap_read(text_view output) {
    struct reader reader = {.depth = 0};
    while (output.len > 0) {
        read_line(&reader, &output);
    }
    const struct document *outer = reader.open;
    if (leave(&reader, 0, false) && !outer->is_tap && outer->tests > 0) {
        note_problem(&reader, "the TAP output ends within a subtest");
    }
    end_document(&reader, outer);
    reader.tap.passed = outer->passed;
    return reader.tap;
}
