/* Writes a structure as JSON and reads it again, by the list of its members (shape.h). */
#include "reports/stored/shape.h"

#include "reports/fields.h"
#include "reports/result_json.h"
#include "reports/scenario_line.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <stdlib.h>

#define SCALAR(of, kind)                                                                           \
    {sizeof(of),                                                                                   \
     (const struct wg_member[]){{.type = (kind), .size = sizeof(of), .is_never_null = true}, {}},  \
     true}
const struct wg_shape wg_text_shape = SCALAR(char *, WG_MEMBER_TEXT);
const struct wg_shape wg_count_shape = SCALAR(uint64_t, WG_MEMBER_UNSIGNED);
const struct wg_shape wg_time_shape = SCALAR(int64_t, WG_MEMBER_SIGNED);

/* Also for flags, enums and pointers. */
static int64_t load(const char *at, size_t size, bool is_signed) {
    if (size == sizeof(int64_t)) {
        int64_t wide;
        memcpy(&wide, at, sizeof wide);
        return wide;
    }
    if (size == sizeof(uint32_t)) {
        uint32_t narrow;
        memcpy(&narrow, at, sizeof narrow);
        return is_signed ? (int32_t)narrow : (int64_t)narrow;
    }
    return (uint8_t)*at;
}

static void store(char *at, size_t size, int64_t number) {
    if (size == sizeof(int64_t)) {
        memcpy(at, &number, size);
    } else if (size == sizeof(uint32_t)) {
        memcpy(at, &(uint32_t){(uint32_t)number}, size);
    } else {
        *at = (char)number;
    }
}

static const char *name_of(const struct wg_member *member, uint32_t index) {
    return member->names != nullptr ? member->names[index] : member->name_of(index);
}

/* --- writing ---------------------------------------------------------------------------------- */

static void set(json_t *object, const char *key, json_t *value) {
    if (json_object_set_new_nocheck(object, key, sim_must(value)) != 0) {
        sim_out_of_memory();
    }
}

static int64_t number_in(const char *owner, const struct wg_member *member) {
    return load(owner + member->offset, member->size, member->type == WG_MEMBER_SIGNED);
}

static uint32_t count_in(const char *owner, const struct wg_member *member) {
    return *(const uint32_t *)(const void *)(owner + member->count_offset);
}

static bool is_set(const char *owner, const struct wg_member *member) {
    if (member->when != nullptr) {
        return member->when(owner);
    }
    if (member->guard_size > 0) {
        return load(owner + member->guard_offset, member->guard_size, false) != 0;
    }
    if (member->type == WG_MEMBER_LIST || member->type == WG_MEMBER_COUNTERS) {
        return count_in(owner, member) > 0;
    }
    int64_t number = number_in(owner, member);
    return number != member->none && (number >= 0 || !(member->is_natural || member->none < 0));
}

static json_t *write_hash(uint64_t hash) {
    char text[20];
    snprintf(text, sizeof text, "%016" PRIx64, hash);
    return json_string(text);
}

static json_t *write_tally(const uint64_t *counts, const struct wg_member *member) {
    json_t *object = sim_must(json_object());
    for (uint32_t i = 0; i < member->name_count; i++) {
        set(object, name_of(member, i), json_integer((json_int_t)counts[i]));
    }
    return object;
}

static json_t *write_counters(const struct wg_result_counter *counters, uint32_t count) {
    json_t *object = sim_must(json_object());
    for (uint32_t i = 0; i < count; i++) {
        json_t *value = json_integer((json_int_t)counters[i].value);
        if (json_object_set_new(object, counters[i].name, value) != 0) {
            sim_out_of_memory();
        }
    }
    return object;
}

static json_t *write_value(const char *owner, const struct wg_member *member) {
    const void *at = owner + member->offset;
    switch (member->type) {
    case WG_MEMBER_FLAG:
        return json_boolean(*(const bool *)at);
    case WG_MEMBER_HASH:
        return write_hash(*(const uint64_t *)at);
    case WG_MEMBER_TEXT:
        return wg_json_text(*(const char *const *)at);
    case WG_MEMBER_CHOICE:
        return json_string(name_of(member, (uint32_t)number_in(owner, member)));
    case WG_MEMBER_TALLY:
        return write_tally(at, member);
    case WG_MEMBER_STRUCT:
        return wg_shape_write(member->shape, at);
    case WG_MEMBER_POINTER:
        return wg_shape_write(member->shape, *(const void *const *)at);
    case WG_MEMBER_LIST:
        return wg_shape_write_all(member->shape, *(const void *const *)at, count_in(owner, member));
    case WG_MEMBER_COUNTERS:
        return write_counters(*(const void *const *)at, count_in(owner, member));
    default:
        return json_integer(number_in(owner, member));
    }
}

static void write_member(const char *owner, const struct wg_member *member, json_t *object) {
    if ((member->is_optional || member->is_nullable) && !is_set(owner, member)) {
        if (member->is_nullable) {
            set(object, member->key, json_null());
        }
    } else if (member->write != nullptr) {
        member->write(owner, object);
    } else if (member->value != nullptr) {
        set(object, member->key, member->value(owner));
    } else if (member->type == WG_MEMBER_LINE) {
        wg_line_to_json((uint32_t)number_in(owner, member), object);
    } else if (member->key != nullptr) {
        set(object, member->key, write_value(owner, member));
    }
}

void wg_shape_add(const struct wg_shape *shape, const void *owner, json_t *object) {
    WG_FOR_MEMBERS(each, shape) {
        write_member(owner, each, object);
    }
}

json_t *wg_shape_write(const struct wg_shape *shape, const void *owner) {
    if (shape->is_scalar) {
        return write_value(owner, shape->members);
    }
    json_t *object = sim_must(json_object());
    wg_shape_add(shape, owner, object);
    return object;
}

json_t *wg_shape_write_all(const struct wg_shape *shape, const void *items, uint32_t count) {
    json_t *list = sim_must(json_array());
    for (uint32_t i = 0; i < count; i++) {
        json_t *item = wg_shape_write(shape, (const char *)items + i * shape->size);
        if (json_array_append_new(list, item) != 0) {
            sim_out_of_memory();
        }
    }
    return list;
}

/* --- reading ---------------------------------------------------------------------------------- */

static int64_t read_number(const json_t *value, const struct wg_member *member) {
    if (!json_is_integer(value)) {
        return member->none;
    }
    if (member->is_exact) {
        return json_integer_value(value);
    }
    int64_t number = wg_int_of(value);
    return number < 0 && (member->is_natural || member->type != WG_MEMBER_SIGNED) ? 0 : number;
}

static bool read_choice(const char *text, char *at, const struct wg_member *member) {
    for (uint32_t i = 0; i < member->name_count; i++) {
        const char *name = name_of(member, i);
        if (name != nullptr && strcmp(name, text != nullptr ? text : "") == 0) {
            store(at, member->size, i);
            return true;
        }
    }
    store(at, member->size, member->fallback);
    return !member->is_required;
}

/* Room for that many items, of which none is counted yet. */
static void *new_items(size_t count, char *owner, const struct wg_member *member) {
    size_t capacity = count + member->is_never_null;
    void *items = capacity == 0 ? nullptr : sim_must_zeros(capacity * member->shape->size);
    *(void **)(void *)(owner + member->offset) = items;
    return items;
}

static bool read_list(const json_t *list, char *owner, const struct wg_member *member) {
    size_t length = json_array_size(list);
    char *items = new_items(length, owner, member);
    uint32_t *count = (void *)(owner + member->count_offset);
    for (size_t i = 0; i < length; i++) {
        char *item = items + *count * member->shape->size;
        bool is_valid = wg_shape_read(member->shape, json_array_get(list, i), item);
        *count += is_valid || !member->skips_invalid;
        if (!is_valid && !member->skips_invalid) {
            return false;
        }
    }
    return true;
}

static void read_counters(json_t *object, char *owner, const struct wg_member *member) {
    struct wg_result_counter *counters = new_items(json_object_size(object), owner, member);
    uint32_t *count = (void *)(owner + member->count_offset);
    const char *name;
    json_t *value;
    json_object_foreach(object, name, value) {
        counters[(*count)++] =
            (struct wg_result_counter){sim_must_copy(name), (uint64_t)json_integer_value(value)};
    }
}

/* A text in a missing group stays NULL, even if it would otherwise be empty. */
static bool read_value(json_t *value, char *owner, const struct wg_member *member, bool has_owner) {
    void *at = owner + member->offset;
    const char *text = json_string_value(value);
    switch (member->type) {
    case WG_MEMBER_FLAG:
        *(bool *)at = json_is_true(value);
        return true;
    case WG_MEMBER_HASH:
        *(uint64_t *)at = text == nullptr ? 0 : strtoull(text, nullptr, 16);
        return true;
    case WG_MEMBER_TEXT:
        text = text == nullptr && member->is_never_null && has_owner ? "" : text;
        *(char **)at = text == nullptr ? nullptr : sim_must_copy(text);
        return text != nullptr || !member->is_required;
    case WG_MEMBER_CHOICE:
        return read_choice(text, at, member);
    case WG_MEMBER_TALLY:
        for (uint32_t i = 0; i < member->name_count; i++) {
            ((uint64_t *)at)[i] = wg_count_field(value, name_of(member, i));
        }
        return true;
    case WG_MEMBER_STRUCT:
        return wg_shape_read(member->shape, json_is_object(value) ? value : nullptr, at);
    case WG_MEMBER_POINTER:
        return !json_is_object(value) ||
               wg_shape_read(member->shape, value, new_items(1, owner, member));
    case WG_MEMBER_LIST:
        return read_list(value, owner, member);
    case WG_MEMBER_COUNTERS:
        read_counters(value, owner, member);
        return true;
    default:
        store(at, member->size, read_number(value, member));
        return true;
    }
}

static bool read_member(const json_t *object, char *owner, const struct wg_member *member) {
    if (member->read != nullptr) {
        member->read(object, owner);
    } else if (member->type == WG_MEMBER_LINE) {
        store(owner + member->offset, member->size, wg_line_from_json(object));
    } else if (member->key != nullptr && member->type != WG_MEMBER_CUSTOM) {
        json_t *value = json_object_get(object, member->key);
        if (member->sets_guard) {
            owner[member->guard_offset] = (char)(json_is_integer(value) || json_is_object(value));
        }
        return read_value(value, owner, member, object != nullptr);
    }
    return true;
}

bool wg_shape_read(const struct wg_shape *shape, const json_t *json, void *owner) {
    if (shape->is_scalar) {
        return read_value((json_t *)json, owner, shape->members, true);
    }
    WG_FOR_MEMBERS(each, shape) {
        if (!read_member(json, owner, each)) {
            return false;
        }
    }
    return true;
}
