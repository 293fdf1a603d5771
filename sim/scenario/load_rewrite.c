/* See load_rewrite.h. */
#include "sim/scenario/load_rewrite.h"

#include "reports/import/import_value.h"
#include "sim/base/memory.h"
#include "sim/base/safe_text.h"
#include "sim/base/text.h"
#include "sim/scenario/yaml_write.h"
#include "sim/world/spec/domain.h"

#include <stdlib.h>
#include <string.h>

enum { PACE_MAX = 10000000, PACKED_PER_CHARACTER = 9, SHOWN_BYTES = 60 };

static const char *const kinds[] = {"text", "variable", "header", "number", "date", "pace"};
static const char *const exceptions[] = {"none", "instance", "definition"};
static const struct sim_words kind_words = {kinds, SIM_COUNT_OF(kinds)};
static const struct sim_words exception_words = {exceptions, SIM_COUNT_OF(exceptions)};

#define AT(member) offsetof(struct sim_rewrite, member)
static const struct sim_field rows[] = {
    {"change", sim_read_word, AT(kind), 0, 0, true, &kind_words,
     "`text`: replace every string and variable name that equals `name`. `variable`: replace that "
     "variable's value. `header`: set that header of jobs and user tasks. `number`: add to that "
     "property wherever it is positive. `date`: move all times, so that the first record has this "
     "one, in epoch milliseconds. `pace`: stretch the log's first 10 seconds by this factor.",
     NULL, NULL, 0},
    {"name", sim_read_text, AT(name), 0, 0, false, NULL,
     "What to change, as it is called in the log; not for `date` and `pace`.", NULL, NULL, 0},
    {"json", sim_read_text, AT(json), 0, 0, true, NULL, "The value, as JSON text.", NULL, NULL, 0},
    {"exceptFirst", sim_read_word, AT(except_first), 0, 0, false, &exception_words,
     "Change only the records of process instances, and not those of each partition's first "
     "instance, or of its version of the process; not for `date` and `pace`.",
     "none", NULL, 0},
};
SIM_TABLE(sim_rewrite_keys, rows);

/* What the value must be instead, or NULL. */
static const char *requirement_missed(uint32_t kind, const json_t *value) {
    json_int_t number = json_integer_value(value);
    switch (kind) {
    case SIM_REWRITE_VARIABLE:
        return value != NULL ? NULL : "valid JSON";
    case SIM_REWRITE_NUMBER:
        return number > 0 && number <= INT32_MAX ? NULL : "a whole number from 1 to 2147483647";
    case SIM_REWRITE_DATE:
        return number > 0 && number <= SIM_LAST_TIMESTAMP_MS
                   ? NULL
                   : "epoch milliseconds, up to year 9999";
    case SIM_REWRITE_PACE:
        return number > 0 && number <= PACE_MAX ? NULL : "a whole number from 1 to 10000000";
    default:
        return json_is_string(value) ? NULL : "a JSON string, such as '\"text\"'";
    }
}

static const char *pack(struct sim_rewrite *rewrite, const json_t *value) {
    size_t capacity = strlen(rewrite->json) * PACKED_PER_CHARACTER;
    struct wg_writer out = wg_writer_on(sim_must_alloc(capacity), capacity);
    bool is_packed = wg_import_variable(&out, value);
    rewrite->packed = wg_bytes_of(out.start, (size_t)(out.at - out.start));
    rewrite->number = json_integer_value(value);
    return is_packed ? NULL : "nested less deeply";
}

static SIM_READER(read_one) {
    struct sim_rewrite *rewrite = target;
    (void)field;
    rewrite->kind = SIM_COUNT_OF(kinds);
    sim_load_fields(loader, node, rows, SIM_COUNT_OF(rows), target);
    if (rewrite->json == NULL || rewrite->kind == SIM_COUNT_OF(kinds)) {
        return;
    }
    const char *kind = kinds[rewrite->kind];
    bool is_time = rewrite->kind == SIM_REWRITE_DATE || rewrite->kind == SIM_REWRITE_PACE;
    if (!is_time && sim_find_key(node, "name") == NULL) {
        sim_load_error(loader, node, SIM_WG_MISSING, "`change: %s` needs `name`", kind);
    } else if (is_time && (rewrite->name != NULL || rewrite->except_first != SIM_EXCEPT_NONE)) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`change: %s` takes only `json`", kind);
    }
    json_t *value = json_loads(rewrite->json, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
    const char *missed = requirement_missed(rewrite->kind, value);
    missed = missed != NULL ? missed : pack(rewrite, value);
    if (missed != NULL) {
        sim_load_error(loader, sim_find_key(node, "json"), SIM_WG_JSON,
                       "with `change: %s`, `json` must be %s", kind, missed);
    }
    json_decref(value);
}

SIM_READER(sim_read_rewrites) {
    struct sim_scenario *scenario = target;
    struct sim_rewrites *all = sim_must_zeros(sizeof *all);
    (void)field;
    all->items =
        sim_load_list(loader, node, sizeof *all->items, SIM_REWRITES_MAX, read_one, &all->count);
    if (all->count > 0) {
        scenario->rewrites = all;
    } else {
        sim_rewrites_free(all);
    }
}

void sim_rewrite_dump(const struct sim_rewrite *rewrite, FILE *out) {
    fprintf(out, "  - { change: %s", kinds[rewrite->kind]);
    if (rewrite->name != NULL) {
        fputs(", name: ", out);
        sim_yaml_write_text(rewrite->name, out);
    }
    if (rewrite->except_first != SIM_EXCEPT_NONE) {
        fprintf(out, ", exceptFirst: %s", exceptions[rewrite->except_first]);
    }
    fputs(", json: ", out);
    sim_yaml_write_text(rewrite->json, out);
    fputs(" }\n", out);
}

static void put_beginning(struct text *out, const char *text) {
    size_t all = strlen(text), len = wg_utf8_cut(text, all, SHOWN_BYTES);
    text_put(out, (text_view){text, len});
    if (len < all) {
        text_format(out, "... (%zu bytes)", all);
    }
}

char *sim_rewrite_describe(const struct sim_rewrite *rewrite) {
    struct text text = {0};
    text_format(&text, "the %s ", kinds[rewrite->kind]);
    if (rewrite->name != NULL) {
        text_add(&text, "`");
        put_beginning(&text, rewrite->name);
        text_add(&text, "` ");
    }
    text_add(&text, rewrite->kind == SIM_REWRITE_NUMBER ? "raised by " : "set to ");
    put_beginning(&text, rewrite->json);
    return text_terminate(&text);
}

void sim_rewrites_dump(const struct sim_rewrites *rewrites, FILE *out) {
    for (uint32_t i = 0; rewrites != NULL && i < rewrites->count; i++) {
        fputs(i == 0 ? "rewrite:\n" : "", out);
        sim_rewrite_dump(&rewrites->items[i], out);
    }
}

void sim_rewrites_free(struct sim_rewrites *rewrites) {
    if (rewrites == NULL) {
        return;
    }
    for (uint32_t i = 0; i < rewrites->count; i++) {
        free(rewrites->items[i].name);
        free(rewrites->items[i].json);
        free((void *)(uintptr_t)rewrites->items[i].packed.ptr);
    }
    free(rewrites->items);
    free(rewrites);
}
