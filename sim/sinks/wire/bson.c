/* See bson.h. */
#include "sim/sinks/wire/bson.h"

#define MALFORMED SIZE_MAX

enum {
    LENGTH = 4,
    EMPTY_DOCUMENT = LENGTH + 1,
    OBJECT_ID_BYTES = 12,
    /* The types that the header does not name. */
    UNDEFINED = 6,
    NULL_VALUE = 10,
    REGEX = 11,
    POINTER = 12,
    CODE = 13,
    SYMBOL = 14,
    CODE_WITH_SCOPE = 15,
    TIMESTAMP = 17,
    DECIMAL = 19,
    MAX_KEY = 127,
    MIN_KEY = 255
};

/* --- reading ---------------------------------------------------------------------------------- */

uint32_t sim_bson_u32(const char *bytes) {
    const uint8_t *p = (const uint8_t *)bytes;
    return (uint32_t)p[3] << 24 | (uint32_t)p[2] << 16 | (uint32_t)p[1] << 8 | p[0];
}

text_view sim_bson_front(text_view bytes) {
    size_t len = bytes.len < EMPTY_DOCUMENT ? 0 : sim_bson_u32(bytes.ptr);
    bool fits = len >= EMPTY_DOCUMENT && len <= bytes.len && bytes.ptr[len - 1] == '\0';
    return fits ? (text_view){bytes.ptr, len} : TEXT_NONE;
}

static size_t with_length(text_view bytes, size_t least, size_t extra) {
    return bytes.len < LENGTH || sim_bson_u32(bytes.ptr) < least ? MALFORMED
                                                                 : sim_bson_u32(bytes.ptr) + extra;
}

static size_t two_c_strings(text_view bytes) {
    size_t first = strnlen(bytes.ptr, bytes.len) + 1;
    return first > bytes.len ? MALFORMED
                             : first + strnlen(bytes.ptr + first, bytes.len - first) + 1;
}

/* The result may exceed `bytes`. */
static size_t value_length(uint8_t type, text_view bytes) {
    switch (type) {
    case UNDEFINED:
    case NULL_VALUE:
    case MAX_KEY:
    case MIN_KEY:
        return 0;
    case SIM_BSON_BOOL:
        return 1;
    case SIM_BSON_INT32:
        return 4;
    case SIM_BSON_DOUBLE:
    case SIM_BSON_DATE:
    case TIMESTAMP:
    case SIM_BSON_INT64:
        return 8;
    case SIM_BSON_OBJECT_ID:
        return OBJECT_ID_BYTES;
    case DECIMAL:
        return 16;
    case SIM_BSON_STRING:
    case CODE:
    case SYMBOL:
        return with_length(bytes, 1, LENGTH);
    case POINTER:
        return with_length(bytes, 1, LENGTH + OBJECT_ID_BYTES);
    case SIM_BSON_BINARY:
        return with_length(bytes, 0, LENGTH + 1);
    case SIM_BSON_DOCUMENT:
    case SIM_BSON_ARRAY:
    case CODE_WITH_SCOPE:
        return with_length(bytes, EMPTY_DOCUMENT, 0);
    case REGEX:
        return two_c_strings(bytes);
    default:
        return MALFORMED;
    }
}

bool sim_bson_next(text_view document, struct sim_bson_field *field) {
    if (document.len < EMPTY_DOCUMENT) {
        return false;
    }
    const char *end = document.ptr + document.len - 1;
    const char *at =
        field->whole.len == 0 ? document.ptr + LENGTH : field->whole.ptr + field->whole.len;
    const char *nul = at == end ? NULL : memchr(at + 1, '\0', (size_t)(end - at - 1));
    if (nul == NULL) {
        return false;
    }
    text_view rest = text_between(nul + 1, end);
    size_t len = value_length((uint8_t)*at, rest);
    if (len > rest.len) {
        return false;
    }
    *field = (struct sim_bson_field){.type = (uint8_t)*at,
                                     .name = text_between(at + 1, nul),
                                     .value = {rest.ptr, len},
                                     .whole = text_between(at, rest.ptr + len)};
    return true;
}

struct sim_bson_field sim_bson_first(text_view document) {
    struct sim_bson_field field = {0};
    sim_bson_next(document, &field);
    return field;
}

struct sim_bson_field sim_bson_find(text_view document, const char *name) {
    for (struct sim_bson_field field = {0}; sim_bson_next(document, &field);) {
        if (text_is(field.name, name)) {
            return field;
        }
    }
    return (struct sim_bson_field){0};
}

bool sim_bson_has(text_view document, const char *name) {
    return sim_bson_find(document, name).type != SIM_BSON_ABSENT;
}

bool sim_bson_is_whole(text_view document) {
    size_t len = EMPTY_DOCUMENT;
    for (struct sim_bson_field field = {0}; sim_bson_next(document, &field);) {
        len += field.whole.len;
    }
    return len == document.len && sim_bson_front(document).len == len;
}

bool sim_bson_is_among(text_view name, const char *const *names) {
    while (*names != NULL && !text_is(name, *names)) {
        names++;
    }
    return *names != NULL;
}

text_view sim_bson_string(struct sim_bson_field field) {
    return field.type == SIM_BSON_STRING
               ? (text_view){field.value.ptr + LENGTH, field.value.len - LENGTH - 1}
               : TEXT_NONE;
}

text_view sim_bson_document(struct sim_bson_field field) {
    bool is_nested = field.type == SIM_BSON_DOCUMENT || field.type == SIM_BSON_ARRAY;
    return is_nested ? sim_bson_front(field.value) : TEXT_NONE;
}

static uint64_t u64_at(const char *bytes) {
    return (uint64_t)sim_bson_u32(bytes + 4) << 32 | sim_bson_u32(bytes);
}

double sim_bson_number(struct sim_bson_field field, double otherwise) {
    if (field.type == SIM_BSON_DOUBLE) {
        double number;
        memcpy(&number, &(uint64_t){u64_at(field.value.ptr)}, sizeof number);
        return number;
    }
    return field.type == SIM_BSON_INT32   ? (int32_t)sim_bson_u32(field.value.ptr)
           : field.type == SIM_BSON_INT64 ? (double)(int64_t)u64_at(field.value.ptr)
           : field.type == SIM_BSON_BOOL  ? field.value.ptr[0] != 0
                                          : otherwise;
}

/* --- writing ---------------------------------------------------------------------------------- */

static void store_u32(char *bytes, uint32_t number) {
    for (int i = 0; i < LENGTH; i++) {
        bytes[i] = (char)(number >> 8 * i);
    }
}

static void put_byte(struct text *out, uint8_t byte) {
    text_put(out, (text_view){(const char *)&byte, 1});
}

void sim_bson_put_u32(struct text *out, uint32_t number) {
    store_u32(text_room(out, LENGTH), number);
    out->len += LENGTH;
}

size_t sim_bson_begin(struct text *out) {
    sim_bson_put_u32(out, 0);
    return out->len - LENGTH;
}

size_t sim_bson_begin_field(struct text *out, enum sim_bson_type type, const char *name) {
    sim_bson_put_name(out, (uint8_t)type, name);
    return sim_bson_begin(out);
}

void sim_bson_end_length(struct text *out, size_t start) {
    store_u32(out->ptr + start, (uint32_t)(out->len - start));
}

void sim_bson_end(struct text *out, size_t start) {
    put_byte(out, 0);
    sim_bson_end_length(out, start);
}

void sim_bson_put_name(struct text *out, uint8_t type, const char *name) {
    put_byte(out, type);
    text_put(out, (text_view){name, strlen(name) + 1});
}

void sim_bson_put_string(struct text *out, const char *name, text_view string) {
    sim_bson_put_name(out, SIM_BSON_STRING, name);
    sim_bson_put_u32(out, (uint32_t)string.len + 1);
    text_put(out, string);
    put_byte(out, 0);
}

void sim_bson_put_int32(struct text *out, const char *name, int32_t number) {
    sim_bson_put_name(out, SIM_BSON_INT32, name);
    sim_bson_put_u32(out, (uint32_t)number);
}

void sim_bson_put_double(struct text *out, const char *name, double number) {
    uint64_t bits;
    memcpy(&bits, &number, sizeof bits);
    sim_bson_put_name(out, SIM_BSON_DOUBLE, name);
    sim_bson_put_u32(out, (uint32_t)bits);
    sim_bson_put_u32(out, (uint32_t)(bits >> 32));
}

void sim_bson_put_bool(struct text *out, const char *name, bool value) {
    sim_bson_put_name(out, SIM_BSON_BOOL, name);
    put_byte(out, value);
}

void sim_bson_put_edited(struct text *out, text_view document, sim_bson_editor *edit,
                         const void *context) {
    if (!sim_bson_is_whole(document)) { /* whoever reads it should see that it is malformed */
        text_put(out, document);
        return;
    }
    size_t start = sim_bson_begin(out);
    for (struct sim_bson_field field = {0}; sim_bson_next(document, &field);) {
        if (!edit(out, field, context)) {
            text_put(out, field.whole);
        }
    }
    sim_bson_end(out, start);
}

bool sim_bson_put_edited_field(struct text *out, struct sim_bson_field field, sim_bson_editor *edit,
                               const void *context) {
    if (sim_bson_document(field).len == 0) {
        return false;
    }
    sim_bson_put_name(out, field.type, field.name.ptr);
    sim_bson_put_edited(out, field.value, edit, context);
    return true;
}
