/* Builds the summary of a result, and converts it to JSON. */
#include "reports/overview/overview.h"

#include "reports/phrase.h"
#include "reports/text.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>

#define MINUTE_MS 60000

static const struct {
    const char *label, *key;
} verdicts[] = {{"PASSED", "passed"},
                {"FAILED", "failed"},
                {"ERROR", "error"},
                {"NOT TESTED", "not_tested"},
                {"INCOMPLETE", "passed"}}; /* JSON adds `incomplete` */

static const char *const kind_keys[WG_ROW_KINDS] = {
    "figure",  "limit_held",  "advice",       "step",   "page",
    "command", "not_checked", "limit_broken", "finding"};

__attribute__((format(printf, 1, 0))) static char *formatted(const char *format,
                                                             va_list arguments) {
    struct text text = {0};
    text_vformat(&text, format, arguments);
    return text_terminate(&text);
}

void wg_overview_set_subject(struct wg_overview *overview, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    char *subject = formatted(format, arguments);
    va_end(arguments);
    free(overview->subject);
    overview->subject = subject;
}

void wg_overview_set_answer(struct wg_overview *overview, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    char *answer = formatted(format, arguments);
    va_end(arguments);
    free(overview->answer);
    overview->answer = answer;
}

static struct wg_overview_row *append(struct wg_overview *overview, enum wg_row_kind kind,
                                      const char *label, char *text, const char *value,
                                      const char *bound) {
    struct wg_overview_row row = {.kind = kind,
                                  .label = sim_must_copy(label),
                                  .value = sim_must_copy(value),
                                  .bound = sim_must_copy(bound),
                                  .priority = WG_ROW_PRIORITY(kind)};
    row.text = text;
    overview->rows = sim_must_realloc(overview->rows, (overview->row_count + 1) * sizeof row);
    overview->rows[overview->row_count] = row;
    return &overview->rows[overview->row_count++];
}

struct wg_overview_row *wg_overview_add(struct wg_overview *overview, enum wg_row_kind kind,
                                        const char *label, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    char *text = formatted(format, arguments);
    va_end(arguments);
    return append(overview, kind, label, text, "", "");
}

struct wg_overview_row *wg_overview_add_step(struct wg_overview *overview, int64_t at_ns,
                                             const char *format, ...) {
    int64_t ms = at_ns / 1000000;
    struct wg_phrase time = at_ns < 0         ? wg_phrase("warm-up")
                            : ms >= MINUTE_MS ? wg_clock_ms(at_ns)
                                              : wg_phrase("%" PRId64 ".%03" PRId64 " s", ms / 1000,
                                                          ms % 1000);
    va_list arguments;
    va_start(arguments, format);
    char *text = formatted(format, arguments);
    va_end(arguments);
    return append(overview, WG_ROW_STEP, time.text, text, "", "");
}

struct wg_overview_row *wg_overview_add_limit(struct wg_overview *overview, bool held,
                                              const char *name, const char *value,
                                              const char *bound) {
    return append(overview, held ? WG_ROW_LIMIT_HELD : WG_ROW_LIMIT_BROKEN, held ? "ok" : "FAIL",
                  sim_must_copy(name), value, bound);
}

void wg_overview_set_section(struct wg_overview *overview, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    free(overview->section);
    overview->section = formatted(format, arguments);
    va_end(arguments);
}

void wg_overview_add_detail(struct wg_overview *overview, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    struct wg_overview_detail detail = {
        .section = sim_must_copy(overview->section != NULL ? overview->section : ""),
        .text = formatted(format, arguments)};
    va_end(arguments);
    overview->details =
        sim_must_realloc(overview->details, (overview->detail_count + 1) * sizeof detail);
    overview->details[overview->detail_count++] = detail;
}

void wg_overview_add_if_new(struct wg_overview *overview, const char *label, const char *text) {
    bool is_new = text != NULL && text[0] != '\0' &&
                  (overview->answer == NULL || strstr(overview->answer, text) == NULL);
    for (uint32_t i = 0; is_new && i < overview->row_count; i++) {
        const struct wg_overview_row *row = &overview->rows[i];
        is_new = row->kind == WG_ROW_COMMAND ? strcmp(row->text, text) != 0
                                             : strstr(row->text, text) == NULL;
    }
    if (is_new) {
        wg_overview_add_detail(overview, "%s: %s", label, text);
    }
}

bool wg_overview_begins_section(const struct wg_overview *overview, uint32_t detail) {
    const struct wg_overview_detail *own = &overview->details[detail];
    return detail == 0 || strcmp(own->section, own[-1].section) != 0;
}

void wg_overview_remove(struct wg_overview *overview, uint32_t index) {
    struct wg_overview_row *row = &overview->rows[index];
    free(row->label);
    free(row->text);
    free(row->value);
    free(row->bound);
    memmove(row, row + 1, (--overview->row_count - index) * sizeof *row);
}

void wg_overview_done(struct wg_overview *overview) {
    while (overview->row_count > 0) {
        wg_overview_remove(overview, overview->row_count - 1);
    }
    for (uint32_t i = 0; i < overview->detail_count; i++) {
        free(overview->details[i].section);
        free(overview->details[i].text);
    }
    free(overview->details);
    free(overview->section);
    free(overview->rows);
    free(overview->subject);
    free(overview->answer);
    *overview = (struct wg_overview){0};
}

const char *wg_overview_verdict_label(enum wg_overview_verdict verdict) {
    return verdicts[verdict].label;
}

const char *wg_overview_label(const struct wg_overview *overview) {
    return verdicts[overview->verdict].label;
}

static void join(struct text *text, const char *separator, const char *part) {
    if (part != NULL && part[0] != '\0') {
        text_format(text, "%s%s", text->len > 0 ? separator : "", part);
    }
}

char *wg_overview_headline(const struct wg_overview *overview) {
    struct text text = {0};
    join(&text, "", overview->subject);
    join(&text, ": ", overview->answer);
    return text_terminate(&text);
}

char *wg_overview_row_text(const struct wg_overview_row *row) {
    struct text text = {0};
    join(&text, "", row->text);
    join(&text, ": ", row->value);
    join(&text, "; ", row->bound);
    return text_terminate(&text);
}

static void set_text(json_t *object, const char *key, const char *text) {
    char *safe = wg_safe_copy(text == NULL ? "" : text);
    json_object_set_new(object, key, json_string(safe));
    free(safe);
}

json_t *wg_overview_json(const struct wg_overview *overview) {
    json_t *object = sim_must(json_object()), *rows = sim_must(json_array());
    set_text(object, "verdict", verdicts[overview->verdict].key);
    if (overview->verdict == WG_OVERVIEW_INCOMPLETE) {
        json_object_set_new(object, "incomplete", json_true());
    }
    set_text(object, "subject", overview->subject);
    set_text(object, "answer", overview->answer);
    for (uint32_t i = 0; i < overview->row_count; i++) {
        const struct wg_overview_row *row = &overview->rows[i];
        json_t *entry = sim_must(json_object());
        set_text(entry, "kind", kind_keys[row->kind]);
        set_text(entry, "label", row->label);
        set_text(entry, "text", row->text);
        if (row->value[0] != '\0' || row->bound[0] != '\0') {
            set_text(entry, "value", row->value);
            set_text(entry, "bound", row->bound);
        }
        json_array_append_new(rows, entry);
    }
    json_object_set_new(object, "rows", rows);
    return object;
}
