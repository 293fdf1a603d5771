/* The grammar of RFC 8259, as functions that say where something ends. */
#include "exporters/common/json_scan.h"

#include <stdlib.h>

#ifdef __SSE2__
#include <emmintrin.h>
#endif

static bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

/* The first quote, backslash or control character, or `end`. */
static inline const char *plain_end(const char *at, const char *end) {
#ifdef __SSE2__
    for (; end - at >= 16; at += 16) {
        __m128i chars = _mm_loadu_si128((const void *)at);
        __m128i control = _mm_cmpeq_epi8(_mm_min_epu8(chars, _mm_set1_epi8(' ' - 1)), chars);
        __m128i marks = _mm_or_si128(_mm_cmpeq_epi8(chars, _mm_set1_epi8('"')),
                                     _mm_cmpeq_epi8(chars, _mm_set1_epi8('\\')));
        unsigned found = (unsigned)_mm_movemask_epi8(_mm_or_si128(control, marks));
        if (found != 0) {
            return at + __builtin_ctz(found);
        }
    }
#elif __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__
    /* Eight at once: (x - n) & ~x has its lowest top bit in the first byte that is below n. */
    const uint64_t ones = UINT64_C(0x0101010101010101);
    for (; end - at >= 8; at += 8) {
        uint64_t word = 0;
        memcpy(&word, at, 8);
        uint64_t quote = (word ^ (ones * '"')) - ones, backslash = (word ^ (ones * '\\')) - ones;
        uint64_t found = (quote | backslash | (word - ones * ' ')) & ~word & (ones << 7);
        if (found != 0) {
            return at + __builtin_ctzll(found) / 8;
        }
    }
#endif
    while (at < end && *at != '"' && *at != '\\' && (unsigned char)*at >= ' ') {
        at++;
    }
    return at;
}

static const char *escape_end(const char *at, const char *end) {
    if (end - at < 2 || at[0] != '\\' || at[1] == 0) {
        return NULL;
    }
    if (at[1] != 'u') {
        return strchr("\"\\/bfnrt", at[1]) != NULL ? at + 2 : NULL;
    }
    for (int i = 2; i < 6; i++) {
        if (end - at <= i || !(is_digit(at[i]) || ((at[i] | ' ') >= 'a' && (at[i] | ' ') <= 'f'))) {
            return NULL;
        }
    }
    return at + 6;
}

/* From the first character of a string that is not plain. */
__attribute__((noinline)) static const char *escaped_string_end(const char *at, const char *end) {
    while ((at = escape_end(at, end)) != NULL) {
        at = plain_end(at, end);
        if (at < end && *at == '"') {
            return at + 1;
        }
    }
    return NULL;
}

const char *scan_string(const char *at, const char *end) {
    if (at == end || *at != '"') {
        return NULL;
    }
    at = plain_end(at + 1, end);
    return at < end && *at == '"' ? at + 1 : escaped_string_end(at, end);
}

/* Of one digit or more. */
static const char *digits_end(const char *at, const char *end) {
    const char *from = at;
#ifdef __SSE2__
    for (; end - at >= 16; at += 16) {
        __m128i values = _mm_sub_epi8(_mm_loadu_si128((const void *)at), _mm_set1_epi8('0'));
        __m128i digits = _mm_cmpeq_epi8(_mm_min_epu8(values, _mm_set1_epi8(9)), values);
        unsigned others = (unsigned)_mm_movemask_epi8(digits) ^ 0xffffu;
        if (others != 0) {
            at += __builtin_ctz(others);
            return at == from ? NULL : at;
        }
    }
#endif
    while (at < end && is_digit(*at)) {
        at++;
    }
    return at == from ? NULL : at;
}

static const char *number_end(const char *at, const char *end) {
    at += *at == '-';
    at = at < end && *at == '0' ? at + 1 : digits_end(at, end);
    if (at != NULL && at < end && *at == '.') {
        at = digits_end(at + 1, end);
    }
    if (at != NULL && at < end && (*at | ' ') == 'e') {
        at++;
        at = digits_end(at + (at < end && (*at == '+' || *at == '-')), end);
    }
    return at;
}

static const char *word_end(const char *at, const char *end, const char *word) {
    size_t len = strlen(word);
    return (size_t)(end - at) >= len && memcmp(at, word, len) == 0 ? at + len : NULL;
}

/* Where the value begins behind a name that ends at `at`. */
static const char *behind_colon(const char *at, const char *end) {
    at = at == NULL ? end : scan_space(at, end);
    return at < end && *at == ':' ? scan_space(at + 1, end) : NULL;
}

static const char *container_end(const char *at, const char *end, uint32_t depth);

static inline const char *value_end(const char *at, const char *end, uint32_t depth) {
    if (at == NULL || at == end) {
        return NULL;
    }
    switch (*at) {
    case '"':
        return scan_string(at, end);
    case '{':
    case '[':
        return depth < SCAN_MAX_DEPTH ? container_end(at, end, depth + 1) : NULL;
    case 't':
        return word_end(at, end, "true");
    case 'f':
        return word_end(at, end, "false");
    case 'n':
        return word_end(at, end, "null");
    default:
        return number_end(at, end);
    }
}

__attribute__((flatten, noinline))
static const char *container_end(const char *at, const char *end, uint32_t depth) {
    char closing = *at == '{' ? '}' : ']';
    at = scan_space(at + 1, end);
    if (at < end && *at == closing) {
        return at + 1;
    }
    for (;; at = scan_space(at + 1, end)) {
        at = value_end(closing == '}' ? behind_colon(scan_string(at, end), end) : at, end, depth);
        at = at == NULL ? end : scan_space(at, end);
        if (at == end || *at != ',') {
            return at < end && *at == closing ? at + 1 : NULL;
        }
    }
}

const char *scan_value(const char *at, const char *end) {
    return value_end(at, end, 0);
}

text_view scan_whole(text_view json) {
    if (json.len == 0) {
        return TEXT_NONE;
    }
    const char *end = json.ptr + json.len;
    const char *from = scan_space(json.ptr, end);
    const char *to = scan_value(from, end);
    return to != NULL && scan_space(to, end) == end ? text_between(from, to) : TEXT_NONE;
}

struct scan scan_members(text_view object) {
    if (!scan_begins(object, '{')) {
        return (struct scan){.at = NULL};
    }
    return (struct scan){.at = object.ptr + 1, .end = object.ptr + object.len, .closing = '}'};
}

struct scan scan_items(text_view array) {
    if (array.len == 0) {
        return (struct scan){.at = NULL};
    }
    const char *first = array.ptr + scan_begins(array, '[');
    return (struct scan){.at = first, .end = array.ptr + array.len, .closing = ']'};
}

/* Moves to the start of the next value; scan->at is NULL if the member is malformed. */
static inline bool begin_next(struct scan *scan) {
    const char *end = scan->end;
    const char *at = scan->at == NULL ? end : scan_space(scan->at, end);
    bool first = scan->value.ptr == NULL;
    if (at == end || *at == scan->closing || !(first || *at == ',')) {
        scan->complete = at != end && *at == scan->closing;
        return false;
    }
    at = first ? at : scan_space(at + 1, end);
    if (scan->closing == '}') {
        const char *name_end = scan_string(at, end);
        scan->name = name_end == NULL ? TEXT_NONE : text_between(at + 1, name_end - 1);
        at = behind_colon(name_end, end);
    }
    scan->at = at;
    return true;
}

static inline bool take_value(struct scan *scan) {
    const char *at = scan->at;
    scan->at = value_end(at, scan->end, 1);
    scan->value = scan->at == NULL ? TEXT_NONE : text_between(at, scan->at);
    return scan->at != NULL;
}

__attribute__((flatten)) bool scan_next(struct scan *scan) {
    return begin_next(scan) && take_value(scan);
}

struct scan scan_members_within(text_view object, const char *name) {
    for (struct scan member = scan_members(object); begin_next(&member) && member.at != NULL;
         take_value(&member)) {
        if (text_is(member.name, name)) {
            return scan_members(text_between(member.at, member.end));
        }
    }
    return scan_members(TEXT_NONE);
}

__attribute__((flatten, noinline)) text_view scan_find(text_view object, text_view name) {
    for (struct scan member = scan_members(object); scan_next(&member);) {
        if (text_equal(member.name, name)) {
            return member.value;
        }
    }
    return TEXT_NONE;
}

text_view scan_path(text_view object, text_view path) {
    for (struct scan member = scan_members(object); scan_next(&member);) {
        size_t len = member.name.len;
        if (text_equal(member.name, path)) {
            return member.value;
        }
        if (len < path.len && path.ptr[len] == '.' &&
            text_equal(member.name, (text_view){path.ptr, len})) {
            text_view found =
                scan_path(member.value, text_between(path.ptr + len + 1, path.ptr + path.len));
            if (found.len > 0) {
                return found;
            }
        }
    }
    return TEXT_NONE;
}

bool scan_int(text_view value, int64_t *ret_number) {
    value = scan_text(value);
    size_t sign = scan_begins(value, '-');
    uint64_t number = 0;
    if (value.len == sign || value.len - sign > 19) {
        return false;
    }
    for (size_t i = sign; i < value.len; i++) {
        if (!is_digit(value.ptr[i])) {
            return false;
        }
        number = number * 10 + (uint64_t)(value.ptr[i] - '0');
    }
    if (number > (uint64_t)INT64_MAX + sign) {
        return false;
    }
    *ret_number = (int64_t)(sign != 0 ? 0 - number : number);
    return true;
}

static void put_name(struct text *out, text_view name) {
    char *at = text_room(out, name.len + 4);
    if (at[-1] != '{') {
        *at++ = ',';
    }
    *at++ = '"';
    memcpy(at, name.ptr, name.len);
    at += name.len;
    *at++ = '"';
    *at++ = ':';
    out->len = (size_t)(at - out->ptr);
}

struct patch {
    struct patch_member {
        text_view name, value;
        bool is_in_base;
    } *members;
    size_t count, capacity;
};

/* The first value of that name. */
static text_view take_newer(struct patch *patch, text_view name) {
    text_view newer = TEXT_NONE;
    for (size_t i = patch->count; i-- > 0;) {
        if (text_equal(patch->members[i].name, name)) {
            patch->members[i].is_in_base = true;
            newer = patch->members[i].value;
        }
    }
    return newer;
}

void scan_merge(struct text *out, text_view base, text_view changes) {
    struct patch patch = {};
    for (struct scan member = scan_members(changes); scan_next(&member);) {
        patch.members =
            sim_must_grow(patch.members, &patch.capacity, patch.count + 1, sizeof *patch.members);
        patch.members[patch.count++] = (struct patch_member){member.name, member.value, false};
    }
    text_add(out, "{");
    for (struct scan member = scan_members(base); scan_next(&member);) {
        text_view newer = take_newer(&patch, member.name);
        put_name(out, member.name);
        if (scan_begins(newer, '{') && scan_begins(member.value, '{')) {
            scan_merge(out, member.value, newer);
        } else {
            text_put(out, newer.len > 0 ? newer : member.value);
        }
    }
    for (size_t i = 0; i < patch.count; i++) {
        if (!patch.members[i].is_in_base) {
            put_name(out, patch.members[i].name);
            text_put(out, patch.members[i].value);
        }
    }
    text_add(out, "}");
    free(patch.members);
}
