/* Draws the `rewrite` of a plan: names, values, magnitudes and dates that a broker accepts. */
#include "sim/kit/cases/generator/draw.h"

#include "reports/phrase.h"
#include "sim/base/calendar.h"
#include "sim/kit/target/hostile.h"
#include "sim/kit/cases/order.h"
#include "sim/world/spec/domain.h"

#include <string.h>

enum { NAME_BITS = 12, TEXT_BITS = 16, SHORT_BITS = 4, ATTEMPTS = 6 };

/* Texts of the processes in history.c, and of the simulated clients. */
static const struct original {
    const char *text;
    const char *field; /* the most restricted one that has it */
    enum { OF_CLIENT, OF_EVERY_PROCESS, OF_SOME_PROCESS } source;
    const char *twin; /* differs from another one only in case or a trailing space; or NULL */
} originals[] = {
    {"<default>", "tenantId", OF_CLIENT, NULL},
    {"worker", "worker", OF_CLIENT, NULL},
    {"failed on purpose", "errorMessage", OF_CLIENT, NULL},
    {"thrown on purpose", "errorMessage", OF_CLIENT, NULL},
    {KIT_PAYLOAD, "name", OF_EVERY_PROCESS, NULL},
    {"work", "type", OF_EVERY_PROCESS, NULL},
    {"start", "elementId", OF_EVERY_PROCESS, "End"},
    {"end", "elementId", OF_EVERY_PROCESS, "START"},
    {"one-task", "bpmnProcessId", OF_SOME_PROCESS, NULL},
    {"order", "bpmnProcessId", OF_SOME_PROCESS, NULL},
    {"task", "elementId", OF_SOME_PROCESS, NULL},
    {"review", "elementId", OF_SOME_PROCESS, NULL},
    {"paid", "elementId", OF_SOME_PROCESS, NULL},
    {"FRAUD", "errorCode", OF_SOME_PROCESS, NULL},
    {"mail", "type", OF_SOME_PROCESS, "Work"},
    {"amount", "name", OF_SOME_PROCESS, "Payload"},
    {"customer", "name", OF_SOME_PROCESS, KIT_PAYLOAD " "},
    {"items", "name", OF_SOME_PROCESS, KIT_PAYLOAD ".a"},
};
#define OTHER_NAMES "wait item loopCounter"

/* Texts that look like something else, or that a change of case or a LIKE pattern damages. */
static const char *const words[] = {
    "Order_Process.v2", "a-b.c_d", "INVOICE", "_", "null", "true", "select", "007", "-1", "1.5",
    "1e3", "4294967296", "2024-02-30", "a:b|c", "100%_*", " padded ", "{}", "[1", "io.acme:send:1",
    "Pr\303\274fung", "\xe6\xb3\xa8\xe6\x96\x87"};

/* Each is reached in the middle of the log. Past ones are replaced by an anniversary, because an
 * exporter might rightly treat older records as expired. */
static const int64_t dates_ms[] = {
    1709164800000, /* 2024-02-29 */
    1709251200000, /* 2024-03-01 */
    1711846800000, /* summer time begins in Europe */
    1729990800000, /* and ends */
    1730613600000, /* it ends in New York */
    1735516800000, /* 2024-12-30, in week 1 of 2025 */
    1735689600000, /* 2025-01-01 */
    1798761600000, /* 2027-01-01, in week 53 of 2026 */
    1798804800000, /* noon */
    2147483648000, /* the end of 32-bit seconds */
};

/* --- entries ---------------------------------------------------------------------------------- */

void kit_add_change(json_t *rewrite, enum sim_rewrite_kind kind, const char *name, json_t *value,
                    enum sim_rewrite_exception except_first) {
    json_array_append_new(rewrite, json_pack("{si ss? so si}", "kind", (int)kind, "name", name,
                                             "value", value, "except", (int)except_first));
}

json_t *kit_find_change(const json_t *rewrite, enum sim_rewrite_kind kind, const char *name) {
    for (size_t i = json_array_size(rewrite); i-- > 0;) {
        json_t *each = json_array_get(rewrite, i);
        if (json_integer_value(json_object_get(each, "kind")) == kind &&
            (name == NULL || strcmp(json_string_value(json_object_get(each, "name")), name) == 0)) {
            return each;
        }
    }
    return NULL;
}

/* A rewrite also changes events, and the error messages that it finds are those of jobs. */
static struct sim_domain domain_of(const char *field) {
    struct sim_domain domain = sim_domain_of("", wg_phrase("value.%s", field).text);
    int64_t in_events = sim_domain_of_member("JOB", text_of(field)).max_in_events;
    domain.max = in_events > 0 ? in_events : domain.max;
    return domain;
}

/* A rewrite also changes the deployed model, which contains all texts but the clients' payload. */
bool kit_may_write(const char *field, const json_t *text) {
    static const struct sim_domain in_model = {.syntax = SIM_SYNTAX_XML_TEXT, .is_required = true};
    struct sim_domain domain = domain_of(field);
    return json_is_string(text) && sim_domain_is_free(&domain) && sim_domain_has(&domain, text) &&
           (domain.is_payload || sim_domain_has(&in_model, text));
}

static bool is_taken(const json_t *rewrite, const json_t *text) {
    bool any = kit_is_listed(OTHER_NAMES, json_string_value(text));
    for (uint32_t i = 0; i < KIT_COUNT(originals); i++) {
        any |= strcmp(originals[i].text, json_string_value(text)) == 0;
    }
    for (size_t i = 0; i < json_array_size(rewrite); i++) {
        any |= json_equal(json_object_get(json_array_get(rewrite, i), "value"), text) != 0;
    }
    return any;
}

void kit_add_renaming(json_t *rewrite, const char *name, const char *field, json_t *value) {
    bool is_valid = kit_may_write(field, value);
    for (uint32_t i = 0; i < KIT_COUNT(originals); i++) {
        is_valid &=
            strcmp(originals[i].text, name) != 0 || kit_may_write(originals[i].field, value);
    }
    if (is_valid && (domain_of(field).is_payload || !is_taken(rewrite, value))) {
        /* The first instance keeps its messages, and so shows what the exporter should store. */
        bool has_control = strstr(name, "on purpose") != NULL;
        kit_add_change(rewrite, SIM_REWRITE_TEXT, name, value,
                       has_control ? SIM_EXCEPT_INSTANCE : SIM_EXCEPT_NONE);
    } else {
        json_decref(value);
    }
}

enum sim_rewrite_exception kit_header_exception(const struct kit_draw *draw,
                                                const struct kit_history *history) {
    bool has_two = history->has_versions && !history->deletes_versions &&
                   history->partitions == 1 && draw->target->workload == NULL;
    return has_two ? SIM_EXCEPT_DEFINITION : SIM_EXCEPT_NONE;
}

/* --- values ----------------------------------------------------------------------------------- */

/* Its length is near a power of two. The first letter shifts the others against any cut. */
static json_t *draw_long_text(const struct kit_draw *draw, const char *field,
                              struct kit_input *input) {
    static const char *const units[] = {"x", "x", "\xe6\x97\xa5", "\xf0\x9f\x90\x9d", "\""};
    uint32_t bits = domain_of(field).is_payload ? TEXT_BITS : NAME_BITS;
    const char *unit = kit_may_draw(draw, "odd-texts") ? KIT_PICK(input, units) : "x";
    bits = kit_may_draw(draw, "long-texts") ? bits - (strlen(unit) > 1 ? 2 : 0) : SHORT_BITS;
    size_t count = (size_t)1 << (SHORT_BITS + kit_choose(input, bits - SHORT_BITS + 1));
    json_t *rest = kit_long_text(unit, (count - kit_choose(input, 3)) * strlen(unit), count);
    json_t *text = json_pack("s+", "L", json_string_value(rest));
    json_decref(rest);
    return text;
}

static json_t *draw_text(const struct kit_draw *draw, const char *field,
                         struct kit_input *input) {
    struct sim_domain domain = domain_of(field);
    for (int i = 0; i < ATTEMPTS; i++) {
        uint32_t sort = kit_may_draw(draw, "odd-texts") ? kit_choose(input, 3) : 2;
        json_t *text = sort == 0   ? json_string(KIT_PICK(input, words))
                       : sort == 1 ? kit_odd_text(input)
                                   : draw_long_text(draw, field, input);
        json_t *fit = sim_domain_fit(&domain, text);
        json_decref(text);
        if (kit_may_write(field, fit)) {
            return fit;
        }
        json_decref(fit);
    }
    return json_string(words[0]);
}

bool kit_may_draw_any_value(const struct kit_draw *draw) {
    return kit_may_draw(draw, "odd-texts") && kit_may_draw(draw, "long-texts") &&
           kit_may_draw(draw, "odd-numbers") && kit_may_draw(draw, "odd-keys");
}

json_t *kit_draw_variable(const struct kit_draw *draw, struct kit_input *input) {
    return kit_one_in(input, 3) || !kit_may_draw_any_value(draw)
               ? draw_text(draw, "value", input)
               : kit_odd_variable(input);
}

static void draw_renaming(const struct kit_draw *draw, const struct original *original,
                          struct kit_input *input, json_t *rewrite) {
    bool is_twin = original->twin != NULL && kit_one_in(input, 2) && kit_may_draw(draw, "odd-keys");
    kit_add_renaming(rewrite, original->text, original->field,
                     is_twin ? json_string(original->twin)
                             : draw_text(draw, original->field, input));
}

/* An exporter may rely on the names in its user's own processes. */
static bool may_rename(const struct kit_draw *draw, const struct kit_history *history,
                       const struct original *original) {
    return original->source == OF_CLIENT ||
           (draw->target->workload == NULL &&
            (original->source == OF_EVERY_PROCESS || kit_history_has(history, original->text)));
}

static void draw_headers(const struct kit_draw *draw, const struct kit_history *history,
                         struct kit_input *input, json_t *rewrite) {
    static const char *const names[] = {"region", "Region", "region.code", "$ref", "retry after"};
    for (uint32_t i = 0; i < (kit_may_draw(draw, "odd-keys") ? KIT_COUNT(names) : 1); i++) {
        if (i == 0 || kit_one_in(input, 3)) {
            kit_add_change(rewrite, SIM_REWRITE_HEADER, names[i],
                           draw_text(draw, "customHeaders", input),
                           kit_header_exception(draw, history));
        }
    }
}

static void add_number(json_t *rewrite, enum sim_rewrite_kind kind, const char *name,
                       int64_t number) {
    if (kit_find_change(rewrite, kind, name) == NULL) {
        kit_add_change(rewrite, kind, name, json_integer(number), SIM_EXCEPT_NONE);
    }
}

static void draw_magnitudes(const struct kit_history *history, int64_t present_ms, uint32_t one_in,
                            struct kit_input *input, json_t *rewrite) {
    static const uint32_t before_carry[] = {8, 98, 126, 254, 998, 32766, 65534};
    if (kit_one_in(input, one_in)) { /* versions 1 and 2 become 9 and 10, for example */
        add_number(rewrite, SIM_REWRITE_NUMBER, "version", KIT_PICK(input, before_carry));
    }
    if (kit_one_in(input, one_in)) {
        add_number(rewrite, SIM_REWRITE_NUMBER, "retries", kit_magnitude(input, 31));
    }
    if (kit_one_in(input, one_in)) {
        int64_t date = sim_next_anniversary(KIT_PICK(input, dates_ms), present_ms);
        date += kit_one_in(input, 4) ? kit_below(input, 366) * SIM_DAY_MS : 0;
        add_number(rewrite, SIM_REWRITE_DATE, NULL,
                   date - kit_below(input, kit_history_length_ms(history)));
    }
    if (kit_one_in(input, 2 * one_in)) {
        add_number(rewrite, SIM_REWRITE_PACE, NULL, 1 + kit_magnitude(input, 23));
    }
}

void kit_draw_values(const struct kit_draw *draw, const struct kit_history *history,
                     struct kit_input *input, json_t *rewrite) {
    uint32_t one_in = kit_one_in(input, 2) ? 2 : 5;
    for (const struct original *each = originals; each < originals + KIT_COUNT(originals); each++) {
        if (kit_one_in(input, one_in) && may_rename(draw, history, each) &&
            kit_find_change(rewrite, SIM_REWRITE_TEXT, each->text) == NULL) {
            draw_renaming(draw, each, input, rewrite);
        }
    }
    if (kit_one_in(input, 2) && kit_find_change(rewrite, SIM_REWRITE_VARIABLE, NULL) == NULL) {
        bool has_two = history->bursts * history->burst_size > history->partitions;
        kit_add_change(rewrite, SIM_REWRITE_VARIABLE, KIT_PAYLOAD, kit_draw_variable(draw, input),
                       has_two ? SIM_EXCEPT_INSTANCE : SIM_EXCEPT_NONE);
    }
    if (kit_one_in(input, one_in) && kit_find_change(rewrite, SIM_REWRITE_HEADER, NULL) == NULL) {
        draw_headers(draw, history, input, rewrite);
    }
    if (kit_may_draw(draw, "odd-numbers")) {
        draw_magnitudes(history, kit_target_date(draw->target), one_in, input, rewrite);
    }
}
