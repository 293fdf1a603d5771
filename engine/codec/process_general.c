/* General processes: their properties, and what is checked of them. Always: what is accepted has
 * numbers and texts in bounds and scopes that nest. It may well get stuck or run in circles. */
#include "codec/process_general.h"
#include "codec/process_large.h"

#define PLACE_BYTES 4u
#define OWNER_BYTES 2u

static uint8_t length_bytes(bool is_large) {
    return is_large ? 4 : 2;
}

static uint32_t place_of(const struct wg_model *model, uint32_t element) {
    const uint8_t *places = (const uint8_t *)model->texts + model->properties;
    return (uint32_t)wg_load_le(places + (size_t)element * PLACE_BYTES, PLACE_BYTES);
}

static struct wg_reader properties_of(const struct wg_model *model, uint32_t element) {
    const char *all = model->texts + model->properties + (size_t)(model->count + 1) * PLACE_BYTES;
    uint32_t from = place_of(model, element);
    return wg_reader_on(wg_bytes_of(all + from, place_of(model, element + 1) - from));
}

static inline bool next_property(struct wg_reader *in, uint8_t width, uint32_t *ret_name,
                                 struct wg_bytes *ret_text) {
    if (wg_reader_left(in) == 0) {
        return false;
    }
    *ret_name = (uint32_t)wg_read_le(in, 1);
    ret_text->len = (uint32_t)(width == 2 ? wg_read_le(in, 2) : wg_read_le(in, 4));
    ret_text->ptr = wg_read_bytes(in, ret_text->len);
    return !in->failed;
}

struct wg_model_values wg_model_values_of(const struct wg_model *model, uint32_t element,
                                          enum wg_model_property name) {
    return (struct wg_model_values){wg_model_is_general(model) ? properties_of(model, element)
                                                               : wg_reader_on(wg_bytes_str("")),
                                    (uint8_t)name, length_bytes(model->is_large)};
}

struct wg_bytes wg_model_next_value(struct wg_model_values *values) {
    struct wg_bytes text;
    for (uint32_t name; next_property(&values->in, values->length_bytes, &name, &text);) {
        if (name == values->name) {
            return text;
        }
    }
    return wg_bytes_of(NULL, 0);
}

const char *const wg_listener_event_names[WG_AT_COUNT] = {
    "UNSPECIFIED", "START",     "END",      "BEFORE_ALL", "CANCEL",
    "CREATING",    "ASSIGNING", "UPDATING", "COMPLETING", "CANCELING"};

enum wg_listener_event wg_listener_event_named(struct wg_bytes name) {
    enum wg_listener_event event = WG_AT_COUNT - 1;
    while (event > 0 && !wg_bytes_equal(name, wg_bytes_str(wg_listener_event_names[event]))) {
        event--;
    }
    return event;
}

static struct wg_bytes read_text(struct wg_reader *in) {
    uint32_t len = (uint32_t)wg_read_le(in, 2);
    return wg_bytes_of(wg_read_bytes(in, len), len);
}

bool wg_model_listener(const struct wg_model *model, uint32_t element, enum wg_listener_event event,
                       uint32_t nth, struct wg_model_listener *ret_listener) {
    if (!wg_model_is_general(model) || nth >= WG_MODEL_LISTENERS_MAX ||
        (event == WG_AT_START && (wg_model_at(model, element).flags & WG_MODEL_ATTACHED) != 0)) {
        return false;
    }
    struct wg_model_values all = wg_model_values_of(model, element, WG_PROP_LISTENER);
    for (struct wg_bytes text; (text = wg_model_next_value(&all)).len > 0;) {
        struct wg_reader in = wg_reader_on(text);
        if (wg_read_le(&in, 1) == event && nth-- == 0) {
            ret_listener->type = read_text(&in);
            ret_listener->retries = read_text(&in);
            ret_listener->headers = read_text(&in);
            return !in.failed;
        }
    }
    return false;
}

static bool is_compensation_boundary(const struct wg_model_element *e) {
    return e->kind == WG_MODEL_BOUNDARY && e->event == WG_ON_COMPENSATION;
}

uint32_t wg_model_compensation_of(const struct wg_model *model, uint32_t activity) {
    if (model->is_large) {
        return wg_large_at(model, activity).compensation;
    }
    for (uint32_t i = activity + 1; i < model->count; i++) {
        struct wg_model_element e = wg_model_at(model, i);
        if (is_compensation_boundary(&e) && e.source == activity) {
            return i;
        }
    }
    return 0;
}

bool wg_model_starts_ad_hoc(const struct wg_model_element *e) {
    return e->in_count == 0 && e->kind != WG_MODEL_FLOW && e->kind != WG_MODEL_EVENT_SUBPROCESS &&
           e->event != WG_ON_LINK && !is_compensation_boundary(e) &&
           (e->flags & (WG_MODEL_ATTACHED | WG_MODEL_FOR_COMPENSATION)) == 0;
}

bool wg_model_is_activatable(const struct wg_model *model, uint32_t ad_hoc, uint32_t element) {
    uint32_t inner = wg_model_at(model, ad_hoc).target;
    struct wg_model_element e = wg_model_at(model, element);
    return e.scope == (inner != 0 ? inner : ad_hoc) && wg_model_starts_ad_hoc(&e);
}

/* The contents of a scope follow it without a gap. */
uint32_t wg_model_next_activatable(const struct wg_model *model, uint32_t ad_hoc, uint32_t after) {
    for (uint32_t i = after + 1; i < model->count && wg_model_at(model, i).scope >= ad_hoc; i++) {
        if (wg_model_is_activatable(model, ad_hoc, i)) {
            return i;
        }
    }
    return 0;
}

static bool is_digit(uint8_t c) {
    return c >= '0' && c <= '9';
}

static bool is_of_name(uint8_t c) {
    return is_digit(c) || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z') || c == '_' || c >= 0x80;
}

struct wg_bytes wg_model_variable_in(struct wg_bytes text, bool paths) {
    const struct wg_bytes none = {NULL, 0};
    uint32_t at = 1;
    while (at < text.len && text.ptr[at] <= ' ') {
        at++;
    }
    if (!wg_model_is_expression(text) || at == text.len || is_digit(text.ptr[at])) {
        return none;
    }
    struct wg_bytes name = {text.ptr + at, 0};
    for (; at < text.len && is_of_name(text.ptr[at]); at++) {
        name.len++;
    }
    while (paths && at < text.len && (is_of_name(text.ptr[at]) || text.ptr[at] == '.')) {
        at++;
    }
    while (at < text.len && text.ptr[at] <= ' ') {
        at++;
    }
    bool literal = wg_bytes_equal(name, wg_bytes_str("true")) ||
                   wg_bytes_equal(name, wg_bytes_str("false")) ||
                   wg_bytes_equal(name, wg_bytes_str("null"));
    return at == text.len && !literal ? name : none;
}

/* --- checking -------------------------------------------------------------------------------- */

static bool is_in_bounds(const struct wg_model *model, uint32_t at) {
    struct wg_model_element e = wg_model_at(model, at);
    return e.kind < WG_MODEL_KIND_COUNT && (e.kind == WG_MODEL_PROCESS) == (at == 0) &&
           e.event < WG_ON_COUNT && e.guise < WG_AS_COUNT && e.id_len > 0 && e.text_len == 0 &&
           e.id_len <= WG_MODEL_GENERAL_NAME_MAX && e.number == 0 &&
           (uint64_t)e.id_at + e.id_len <= model->properties && (e.scope < at || e.scope == 0) &&
           e.source < model->count && e.target < model->count && e.first_out < model->count &&
           (uint32_t)e.first_out + e.out_count <= model->count &&
           place_of(model, at) <= place_of(model, at + 1);
}

static bool has_right_target(const struct wg_model *model, uint32_t at) {
    struct wg_model_element e = wg_model_at(model, at);
    struct wg_model_element target = wg_model_at(model, at == 0 ? e.first_out : e.target);
    if (wg_model_leads_on(&e)) {
        return e.target != 0 && target.scope == e.scope && target.kind != WG_MODEL_FLOW;
    }
    if (e.kind == WG_MODEL_MULTI) {
        return target.scope == at && target.kind != WG_MODEL_MULTI &&
               wg_bytes_equal(wg_model_id(model, at), wg_model_id(model, e.target));
    }
    if (is_compensation_boundary(&e)) {
        return (target.flags & WG_MODEL_FOR_COMPENSATION) != 0;
    }
    if (e.kind == WG_MODEL_AD_HOC) {
        return e.target == 0 || (target.kind == WG_MODEL_AD_HOC_INNER && target.scope == at);
    }
    if (e.kind == WG_MODEL_AD_HOC_INNER) {
        return wg_model_at(model, e.scope).kind == WG_MODEL_AD_HOC;
    }
    return !wg_model_is_container(&e) || (at == 0 && e.first_out == 0) ||
           (target.kind == WG_MODEL_START && target.scope == at);
}

static bool fits(const struct wg_model *model, uint32_t at) {
    struct wg_model_element e = wg_model_at(model, at);
    struct wg_model_element scope = wg_model_at(model, e.scope);
    uint32_t depth = 1;
    for (uint32_t i = at; i != 0 && depth <= WG_MODEL_DEPTH_MAX;
         i = wg_model_at(model, i).scope) {
        depth++;
    }
    for (uint32_t i = 0; i < e.out_count; i++) {
        struct wg_model_element flow = wg_model_at(model, e.first_out + i);
        if (flow.kind != WG_MODEL_FLOW || flow.source != at || flow.scope != e.scope) {
            return false;
        }
    }
    return depth <= WG_MODEL_DEPTH_MAX && has_right_target(model, at) &&
           (scope.kind == WG_MODEL_MULTI ? scope.target == at : wg_model_is_container(&scope)) &&
           (e.kind == WG_MODEL_MULTI || wg_model_find(model, wg_model_id(model, at)) == at);
}

bool wg_general_is_right(const struct wg_model *model, uint32_t behind_texts) {
    uint32_t places = (model->count + 1) * PLACE_BYTES;
    bool right = behind_texts >= places && place_of(model, model->count) == behind_texts - places;
    for (uint32_t i = 0; right && i < model->count; i++) {
        right = is_in_bounds(model, i);
    }
    for (uint32_t i = 0; right && i < model->count; i++) {
        right = fits(model, i);
    }
    return right;
}

/* --- building: properties are kept as they come, each behind the number of its element ------- */

static void write_property(struct wg_writer *out, uint8_t width, uint32_t name,
                           struct wg_bytes text) {
    wg_write_le(out, name, 1);
    wg_write_le(out, text.len, width);
    wg_write_bytes(out, text.ptr, text.len);
}

void wg_model_add_property(struct wg_model_builder *builder, uint32_t element,
                           enum wg_model_property name, struct wg_bytes text) {
    if (text.len > 0) {
        wg_write_le(&builder->properties, element, OWNER_BYTES);
        write_property(&builder->properties, length_bytes(true), name, text);
        builder->failed |= builder->properties.failed;
    }
}

void wg_model_add_listener(struct wg_model_builder *builder, uint32_t element,
                           enum wg_listener_event event, const struct wg_model_listener *listener) {
    const struct wg_bytes texts[] = {listener->type, listener->retries, listener->headers};
    struct wg_writer *out = &builder->properties;
    uint32_t len = 7 + texts[0].len + texts[1].len + texts[2].len;
    wg_write_le(out, element, OWNER_BYTES);
    wg_write_le(out, WG_PROP_LISTENER, 1);
    wg_write_le(out, len, length_bytes(true));
    wg_write_le(out, event, 1);
    for (uint32_t i = 0; i < 3; i++) {
        wg_write_le(out, texts[i].len, 2);
        wg_write_bytes(out, texts[i].ptr, texts[i].len);
    }
    builder->failed |= len > UINT16_MAX || out->failed;
}

struct kept_property {
    uint32_t owner, name;
    struct wg_bytes text;
};

static bool next_kept(struct wg_reader *in, struct kept_property *ret_kept) {
    if (wg_reader_left(in) == 0) {
        return false;
    }
    ret_kept->owner = (uint32_t)wg_read_le(in, OWNER_BYTES);
    return next_property(in, length_bytes(true), &ret_kept->name, &ret_kept->text);
}

bool wg_general_fits_small(const struct wg_model_builder *builder) {
    struct wg_reader in = wg_reader_on(wg_writer_bytes(&builder->properties));
    for (struct kept_property each; next_kept(&in, &each);) {
        if (each.text.len > UINT16_MAX) {
            return false;
        }
    }
    return true;
}

/* Returns the place before it is moved on. */
static uint32_t advance_place(uint8_t *places, size_t element, uint32_t bytes) {
    uint32_t before = (uint32_t)wg_load_le(places + element * PLACE_BYTES, PLACE_BYTES);
    wg_store_le(places + element * PLACE_BYTES, before + bytes, PLACE_BYTES);
    return before;
}

/* A counting sort. The place after an element's own holds first the size of its properties, then
 * where the next one is written, and finally where they end. */
void wg_general_write(const struct wg_model_builder *builder, bool is_large,
                      struct wg_writer *out) {
    const struct wg_reader all = wg_reader_on(wg_writer_bytes(&builder->properties));
    const uint8_t width = length_bytes(is_large);
    struct kept_property each;
    uint32_t total = 0;
    uint8_t *places = wg_write_room(out, (size_t)(builder->count + 1) * PLACE_BYTES);
    if (places == NULL) {
        return;
    }
    memset(places, 0, (size_t)(builder->count + 1) * PLACE_BYTES);
    for (struct wg_reader in = all; next_kept(&in, &each);) {
        advance_place(places, each.owner + 1, 1u + width + each.text.len);
    }
    for (size_t element = 1; element <= builder->count; element++) {
        uint32_t size = advance_place(places, element, 0);
        wg_store_le(places + element * PLACE_BYTES, total, PLACE_BYTES);
        total += size;
    }
    uint8_t *first = wg_write_room(out, total);
    for (struct wg_reader in = all; first != NULL && next_kept(&in, &each);) {
        uint32_t size = 1u + width + each.text.len;
        struct wg_writer one =
            wg_writer_on(first + advance_place(places, each.owner + 1, size), size);
        write_property(&one, width, each.name, each.text);
    }
}

void wg_model_reopen(struct wg_model_builder *builder, const struct wg_model *model) {
    builder->count = model->count;
    builder->text_len = model->properties;
    memcpy(builder->texts, model->texts, builder->text_len);
    for (uint32_t i = 0; i < model->count; i++) {
        struct wg_reader in = properties_of(model, i);
        struct wg_bytes text;
        builder->elements[i] = wg_model_at(model, i);
        for (uint32_t name; next_property(&in, length_bytes(model->is_large), &name, &text);) {
            wg_model_add_property(builder, i, (enum wg_model_property)name, text);
        }
    }
}
