/* See hints.h. A hint keeps the changes that led to it, so nested conditions are met one by one. */
#include "sim/kit/cases/generator/hints.h"

#include "reports/phrase.h"
#include "sim/base/text.h"
#include "sim/kit/cases/generator/feedback.h"
#include "sim/kit/target/hostile.h"

#include <stdlib.h>

enum { HINTS_MAX = 512, TEXTS_OF_SITE = 16, NUMBERS_OF_SITE = 2, ORIGIN_CHANGES_MAX = 24 };
enum { LONGEST_NAME = 5000, LONGEST_TEXT = 70000, USUAL_RETRIES = 3, STALE_RANK = 11 };
enum { PROBE = 7 }; /* a number that most code accepts, and that shows where a value is compared */

/* --- collecting ------------------------------------------------------------------------------- */

static bool agree_in(const json_t *one, const json_t *other, const char *name) {
    return json_equal(json_object_get(one, name), json_object_get(other, name)) != 0;
}

static bool is_number(const json_t *report) {
    return json_is_integer(json_object_get(report, "value"));
}

static bool is_new(const struct kit_hints *hints, const json_t *report) {
    uint32_t of_site = 0;
    for (size_t i = 0; i < hints->count; i++) {
        const json_t *known = hints->items[i].report;
        if (agree_in(known, report, "site") && agree_in(known, report, "field")) {
            of_site += agree_in(known, report, "value") ? TEXTS_OF_SITE : 1;
        }
    }
    return of_site < (is_number(report) ? NUMBERS_OF_SITE : TEXTS_OF_SITE);
}

void kit_hints_add(struct kit_hints *hints, const json_t *reports,
                   const struct kit_hint_origin *origin) {
    for (size_t i = 0; i < json_array_size(reports) && hints->count < HINTS_MAX; i++) {
        json_t *report = json_array_get(reports, i);
        if (json_object_get(report, "value") != NULL && is_new(hints, report) &&
            json_array_size(origin->rewrite) <= ORIGIN_CHANGES_MAX) {
            hints->items = sim_must_grow(hints->items, &hints->capacity, hints->count + 1,
                                         sizeof *hints->items);
            hints->items[hints->count++] = (struct kit_hint){json_incref(report), *origin, 0};
            json_incref(origin->rewrite);
        }
    }
}

/* Most numbers are sizes and positions, unless only another hint has led to them. */
static uint32_t rank_of(const struct kit_hint *hint) {
    bool is_doubtful = is_number(hint->report) && hint->origin.rewrite == NULL;
    return is_doubtful ? 3 + 4 * hint->uses : 2 * hint->uses;
}

bool kit_hint_is_fresh(const struct kit_hint *hint) { return rank_of(hint) < STALE_RANK; }

struct kit_hint *kit_hints_next(const struct kit_hints *hints, uint64_t runs) {
    struct kit_hint *best = NULL;
    for (size_t i = 0; i < hints->count && hints->items[i].origin.run < runs; i++) {
        best = best == NULL || rank_of(&hints->items[i]) < rank_of(best) ? &hints->items[i] : best;
    }
    return best;
}

void kit_hints_done(struct kit_hints *hints) {
    for (size_t i = 0; i < hints->count; i++) {
        json_decref(hints->items[i].report);
        json_decref(hints->items[i].origin.rewrite);
    }
    free(hints->items);
}

/* --- using ------------------------------------------------------------------------------------ */

/* Only equal instances show that a value makes a row vanish, but the comparison may need a job that
 * fails. So uses alternate, beginning with the more likely one. */
struct kit_history kit_hint_history(const struct kit_hint *hint) {
    struct kit_history history = hint->origin.history;
    bool begins_alike = hint->origin.rewrite != NULL ||
                        strcmp(kit_text_in(hint->report, "field"), "errorMessage") == 0;
    history.failures = begins_alike == (hint->uses % 2 == 0) ? history.failures : 0;
    kit_history_make_pair(&history);
    return history;
}

struct use {
    const struct kit_draw *draw;
    json_t *rewrite;
    enum sim_rewrite_exception header_exception;
    uint32_t round;
};

static void set_header(const struct use *use, const char *name, json_t *value) {
    char *json = sim_must(json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT));
    json_t *text = json_is_string(value) ? json_copy(value) : json_string(json);
    const json_t *last = kit_find_change(use->rewrite, SIM_REWRITE_HEADER, NULL);
    name = name != NULL ? name : last != NULL ? kit_text_in(last, "name") : "region";
    if (kit_may_write(wg_phrase("customHeaders.%s", name).text, text) &&
        json_string_length(text) <= LONGEST_NAME) {
        kit_add_change(use->rewrite, SIM_REWRITE_HEADER, name, json_incref(text),
                       use->header_exception);
    }
    json_decref(text);
    free(json);
}

/* Inside the members that earlier hints have named. */
static json_t *nested_like(json_t *model, json_t *value) {
    void *member = json_object_iter(model);
    return member == NULL ? json_deep_copy(value)
                          : json_pack("{so}", json_object_iter_key(member),
                                      nested_like(json_object_iter_value(member), value));
}

static void set_variable(const struct use *use, json_t *value) {
    const json_t *last = kit_find_change(use->rewrite, SIM_REWRITE_VARIABLE, NULL);
    kit_add_change(use->rewrite, SIM_REWRITE_VARIABLE, KIT_PAYLOAD,
                   nested_like(json_object_get(last, "value"), value), SIM_EXCEPT_INSTANCE);
}

/* As the name of a header, and of a variable or of a member in it. Its value is a word, then a
 * number, and then drawn. */
static void use_name(const struct use *use, json_t *name, bool is_member, struct kit_input *input) {
    json_t *value = use->round == 0   ? json_string("high")
                    : use->round == 1 ? json_integer(PROBE)
                                      : kit_draw_variable(use->draw, input);
    json_t *object = json_pack("{sO}", json_string_value(name), value);
    set_header(use, json_string_value(name), value);
    if (is_member == (use->round % 3 == 2)) {
        kit_add_renaming(use->rewrite, KIT_PAYLOAD, "name", json_copy(name));
        if (use->round % 2 == 0) { /* the first instance should have a value that is accepted */
            kit_add_change(use->rewrite, SIM_REWRITE_VARIABLE, KIT_PAYLOAD, json_integer(PROBE),
                           SIM_EXCEPT_NONE);
        }
        set_variable(use, value);
    } else {
        set_variable(use, object);
    }
    json_decref(object);
    json_decref(value);
}

static void use_length(const struct use *use, size_t length) {
    static const char *const names[] = {"failed on purpose", "worker", "work", "task", KIT_PAYLOAD};
    size_t count = length > LONGEST_NAME ? 1 : use->draw->target->workload != NULL ? 2 : 5;
    for (size_t i = 0; i < count; i++) {
        const char letter[] = {(char)('a' + i), '\0'};
        if (kit_find_change(use->rewrite, SIM_REWRITE_TEXT, names[i]) == NULL) {
            kit_add_renaming(use->rewrite, names[i], "elementId",
                             kit_repeated_text(letter, length));
        }
    }
    const json_t *last = kit_find_change(use->rewrite, SIM_REWRITE_VARIABLE, NULL);
    if (length > 2 && !json_is_object(json_object_get(last, "value"))) {
        /* In the first instance, the JSON with its quotes has that length. */
        kit_add_change(use->rewrite, SIM_REWRITE_VARIABLE, KIT_PAYLOAD,
                       kit_repeated_text("y", length - 2), SIM_EXCEPT_NONE);
    }
    json_t *text = kit_repeated_text("x", length);
    set_header(use, NULL, text);
    set_variable(use, text);
    json_decref(text);
}

/* The number and its neighbours, as values and as lengths. */
static void use_number(const struct use *use, json_int_t number) {
    number += use->round / 2 % 3 == 2 ? -1 : (json_int_t)(use->round / 2 % 3);
    if (use->round % 2 == 1 && number > 0 && number <= LONGEST_TEXT &&
        kit_may_draw(use->draw, "long-texts")) {
        use_length(use, (size_t)number);
        return;
    }
    json_t *value = json_integer(number);
    set_header(use, NULL, value);
    set_variable(use, value);
    json_decref(value);
    if (number > USUAL_RETRIES && number < INT32_MAX) {
        kit_add_change(use->rewrite, SIM_REWRITE_NUMBER, "version", json_integer(number - 2),
                       SIM_EXCEPT_NONE);
        kit_add_change(use->rewrite, SIM_REWRITE_NUMBER, "retries",
                       json_integer(number - USUAL_RETRIES), use->header_exception);
    }
}

/* A part is added to what earlier hints have made of the text. */
static json_t *completed(const json_t *report, const json_t *change, const char *otherwise) {
    const char *rest = kit_text_in(change, "value"), *value = kit_text_in(report, "value");
    text_view part = text_of(kit_text_in(report, "part"));
    rest = rest[0] != '\0' ? rest : otherwise;
    return json_pack("s++", text_is(part, "end") || text_is(part, "middle") ? rest : "", value,
                     text_is(part, "start") || text_is(part, "middle") ? rest : "");
}

static void use_text(const struct use *use, const json_t *report, struct kit_input *input) {
    text_view field = text_of(kit_text_in(report, "field"));
    const char *seen = kit_text_in(report, "seen");
    json_t *text = completed(report, kit_find_change(use->rewrite, SIM_REWRITE_TEXT, seen), "x");
    if (text_is(field, "content")) { /* a variable's value is compared as JSON, or parsed */
        json_t *parsed = json_loads(json_string_value(text), JSON_DECODE_ANY, NULL);
        set_header(use, NULL, text);
        set_variable(use, parsed != NULL && use->round % 2 == 0 ? parsed : text);
        json_decref(parsed);
    } else if (!text_is(field, "key") && !text_is(field, "member")) {
        kit_add_renaming(use->rewrite, seen, field.ptr, json_incref(text));
    } else if (kit_may_write("name", text)) {
        use_name(use, text, text_is(field, "member"), input);
    }
    json_decref(text);
}

json_t *kit_hint_use(struct kit_hint *hint, const struct kit_draw *draw,
                     const struct kit_history *history, struct kit_input *input) {
    const json_t *before = hint->origin.rewrite;
    struct use use = {draw, sim_must(before != NULL ? json_deep_copy(before) : json_array()),
                      kit_header_exception(draw, history), hint->uses++};
    if (is_number(hint->report)) {
        use_number(&use, json_integer_value(json_object_get(hint->report, "value")));
    } else {
        use_text(&use, hint->report, input);
    }
    return use.rewrite;
}
