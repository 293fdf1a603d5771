/* A BPMN file that says no more than a list of steps can is compiled as such a list is, and gets
 * the same clients: its runs depend neither on FEEL nor on values that are made up. */
#include "sim/scenario/bpmn/bpmn.h"

#include <ctype.h>
#include <stdio.h>

#define NUMBER_MAX INT64_C(1000000000)
#define TIMER_MAX_MS 30000
#define TEXT_ROOM 256

static const char *skip_blanks(const char *at) {
    while (isspace((unsigned char)*at)) {
        at++;
    }
    return at;
}

static const char *read_number(const char *at, int64_t *ret_number) {
    int64_t number = 0;
    const char *begin = at;
    for (; isdigit((unsigned char)*at) && number < NUMBER_MAX; at++) {
        number = number * 10 + (*at - '0');
    }
    *ret_number = number;
    return at == begin || isdigit((unsigned char)*at) ? NULL : at;
}

/* Thousandths behind the point. */
static const char *read_fraction(const char *at, int64_t *ret_ms) {
    int64_t unit = 100;
    *ret_ms = 0;
    if (!isdigit((unsigned char)*at)) {
        return NULL;
    }
    for (; isdigit((unsigned char)*at); at++) {
        *ret_ms += (*at - '0') * unit;
        unit /= 10;
    }
    return at;
}

/* "PT1M2.5S" */
static bool read_duration(const char *at, int64_t *ret_ms) {
    static const struct {
        char letter;
        int64_t ms;
    } units[] = {{'H', 3600000}, {'M', 60000}, {'S', 1000}};
    if (at[0] != 'P' || at[1] != 'T') {
        return false;
    }
    *ret_ms = 0;
    at += 2;
    for (size_t i = 0; i < 3 && isdigit((unsigned char)*at); i++) {
        int64_t number;
        int64_t fraction = 0;
        const char *end = read_number(at, &number);
        if (end != NULL && *end == '.' && i == 2) {
            end = read_fraction(end + 1, &fraction);
        } else if (end != NULL && *end == '.') {
            continue; /* only seconds have a fraction */
        }
        if (end == NULL || number > NUMBER_MAX / 3600) {
            return false;
        }
        if (*end == units[i].letter) {
            *ret_ms += number * units[i].ms + fraction;
            at = end + 1;
        }
    }
    return *skip_blanks(at) == '\0' && *ret_ms >= 1 && *ret_ms <= TIMER_MAX_MS;
}

/* An element, and which of its properties have found their place. */
struct source {
    const struct wg_model *model;
    uint32_t element, used;
    char text[TEXT_ROOM];
};

static struct wg_bytes take(struct source *s, enum wg_model_property name) {
    s->used |= 1u << name;
    return wg_model_property(s->model, s->element, name);
}

static const char *take_text(struct source *s, enum wg_model_property name, const char *standard) {
    struct wg_bytes text = take(s, name);
    if (text.len == 0 || text.len >= TEXT_ROOM) {
        return text.len == 0 ? standard : "?";
    }
    snprintf(s->text, TEXT_ROOM, "%.*s", (int)text.len, (const char *)text.ptr);
    return s->text;
}

static bool is_number(const char *text, int64_t *ret_number) {
    const char *end = read_number(skip_blanks(text), ret_number);
    return end != NULL && *end == '\0';
}

/* "= variable = 3", or none. */
static bool read_condition(const char *text, struct wg_bytes *ret_variable, int64_t *ret_constant) {
    const char *sign = *text == '=' ? strchr(text + 1, '=') : NULL;
    if (sign == NULL) {
        return *text == '\0';
    }
    *ret_variable = wg_model_variable_in(wg_bytes_of(text, (size_t)(sign - text)), false);
    return ret_variable->len > 0 && is_number(sign + 1, ret_constant);
}

static bool read_text_and_number(struct source *s, struct wg_bytes *text, int64_t *number) {
    struct wg_model_element e = wg_model_at(s->model, s->element);
    *text = take(s, WG_PROP_NAME);
    switch (e.kind) {
    case WG_MODEL_TASK:
        return is_number(take_text(s, WG_PROP_RETRIES, "3"), number);
    case WG_MODEL_TIMER:
    case WG_MODEL_BOUNDARY_TIMER:
        return read_duration(take_text(s, WG_PROP_DURATION, ""), number);
    case WG_MODEL_FLOW:
        return read_condition(take_text(s, WG_PROP_CONDITION, ""), text, number);
    case WG_MODEL_MULTI:
        *text = wg_model_variable_in(take(s, WG_PROP_COLLECTION), false);
        return true;
    case WG_MODEL_START:
    case WG_MODEL_END:
        return e.event == WG_ON_NONE;
    default:
        return e.kind <= WG_MODEL_BOUNDARY_MESSAGE;
    }
}

static bool add_loop(struct source *s, struct wg_bytes collection, struct wg_model_builder *plain) {
    struct wg_bytes item = take(s, WG_PROP_ITEM);
    struct wg_bytes output = take(s, WG_PROP_RESULT_VARIABLE);
    struct wg_bytes result = wg_model_variable_in(take(s, WG_PROP_RESULT), false);
    wg_model_add_second(plain, s->element, item);
    if (output.len == 0) {
        return true;
    }
    wg_model_add_output(plain, s->element, output, result);
    return !wg_bytes_equal(output, result) && !wg_bytes_equal(output, item) &&
           !wg_bytes_equal(output, collection);
}

static bool add_element(struct source *s, struct wg_model_builder *plain) {
    struct wg_model_element e = wg_model_at(s->model, s->element);
    struct wg_bytes text;
    if (e.guise != WG_AS_ITS_KIND || (e.flags & WG_MODEL_FOR_COMPENSATION) != 0 ||
        !read_text_and_number(s, &text, &e.number) || wg_model_is_expression(text)) {
        return false;
    }
    wg_model_add(plain, WG_MODEL_FLOW, wg_model_id(s->model, s->element), text, 0);
    struct wg_model_element *added = &plain->elements[s->element];
    e.id_at = added->id_at;
    e.text_at = added->text_at;
    e.text_len = added->text_len;
    e.event = WG_ON_UNSPECIFIED;
    e.flags &= WG_MODEL_NON_INTERRUPTING;
    *added = e;
    if (e.kind == WG_MODEL_MESSAGE || e.kind == WG_MODEL_BOUNDARY_MESSAGE) {
        struct wg_bytes key = wg_model_variable_in(take(s, WG_PROP_CORRELATION_KEY), false);
        wg_model_add_second(plain, s->element, key);
        return key.len > 0;
    }
    return e.kind != WG_MODEL_MULTI || add_loop(s, text, plain);
}

bool sim_bpmn_make_plain(const struct wg_model *general, struct wg_model_builder *plain) {
    uint8_t form[2 * WG_MODEL_SMALL_TEXTS_MAX];
    wg_model_begin(plain, NULL, 0);
    if (general->is_large) {
        return false;
    }
    for (uint32_t i = 0; i < general->count; i++) {
        struct source s = {.model = general, .element = i};
        if (!add_element(&s, plain)) {
            return false;
        }
        for (enum wg_model_property name = 0; name < WG_PROP_COUNT; name++) {
            if ((s.used >> name & 1) == 0 && wg_model_property(general, i, name).len > 0) {
                return false;
            }
        }
    }
    struct wg_writer out = wg_writer_on(form, sizeof form);
    return wg_model_finish(plain, &out) == WG_OK && sim_bpmn_always_ends(plain);
}
