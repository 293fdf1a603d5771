/* Finds values by counting brackets outside strings (see json_walk.h). */
#include "sim/sinks/search_checks/json_walk.h"

#include <stdckdint.h>
#include <string.h>

#ifdef __SSE2__
#include <emmintrin.h>
#endif

enum character_class { PLAIN, QUOTE, OPENS, CLOSES, SEPARATES };

static const uint8_t classes[256] = {
    ['"'] = QUOTE,      ['{'] = OPENS,      ['['] = OPENS,     ['}'] = CLOSES,
    [']'] = CLOSES,     [','] = SEPARATES,  [':'] = SEPARATES, [' '] = SEPARATES,
    ['\t'] = SEPARATES, ['\n'] = SEPARATES, ['\r'] = SEPARATES};

static enum character_class class_at(text_view text, size_t at) {
    /* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): only an empty view has no pointer */
    return classes[(unsigned char)text.ptr[at]];
}

static text_view after(text_view text, size_t len) {
    return (text_view){text.ptr + len, text.len - len};
}

/* Most strings are so short that a call of memchr costs more than the search. */
static inline const char *next_quote(text_view text) {
#ifdef __SSE2__
    for (int i = 0; i < 2 && text.len >= 16; i++, text = after(text, 16)) {
        __m128i chars = _mm_loadu_si128((const void *)text.ptr);
        unsigned found = (unsigned)_mm_movemask_epi8(_mm_cmpeq_epi8(chars, _mm_set1_epi8('"')));
        if (found != 0) {
            return text.ptr + __builtin_ctz(found);
        }
    }
#endif
    return memchr(text.ptr, '"', text.len);
}

/* Each of these returns the length of the value at the start of the text, or 0. */

static inline size_t string_length(text_view text) {
    for (size_t from = 1; from < text.len;) {
        const char *quote = next_quote(after(text, from));
        if (quote == NULL) {
            break;
        }
        const char *escapes = quote;
        while (escapes[-1] == '\\') { /* the opening quote ends this at the latest */
            escapes--;
        }
        from = (size_t)(quote - text.ptr) + 1;
        if ((quote - escapes) % 2 == 0) {
            return from;
        }
    }
    return 0;
}

enum { BLOCK = 16 };

/* A bit for each character of a block that is of that kind. */
struct marks {
    unsigned quotes, backslashes, opening, closing;
};

static inline unsigned places_of(const char *block, char wanted, char ignored_bits) {
#ifdef __SSE2__
    __m128i chars = _mm_or_si128(_mm_loadu_si128((const void *)block), _mm_set1_epi8(ignored_bits));
    return (unsigned)_mm_movemask_epi8(_mm_cmpeq_epi8(chars, _mm_set1_epi8(wanted)));
#else
    unsigned places = 0;
    for (unsigned i = 0; i < BLOCK; i++) {
        places |= (unsigned)((block[i] | ignored_bits) == wanted) << i;
    }
    return places;
#endif
}

static inline struct marks marks_of(text_view text) {
    char last[BLOCK] = "";
    const char *block = text.len >= BLOCK ? text.ptr : memcpy(last, text.ptr, text.len);
    const char square = '{' ^ '[';
    return (struct marks){places_of(block, '"', 0), places_of(block, '\\', 0),
                          places_of(block, '{', square), places_of(block, '}', square)};
}

/* The places from each opening quote up to its closing one. */
static inline unsigned within_strings(unsigned quotes) {
    for (unsigned shift = 1; shift < BLOCK; shift *= 2) {
        quotes ^= quotes << shift;
    }
    return quotes;
}

/* The length of the rest of a string, up to its next quote and the backslashes before that. */
static size_t plain_length(text_view text) {
    const char *stop = memchr(text.ptr, '"', text.len);
    while (stop != NULL && stop > text.ptr && stop[-1] == '\\') {
        stop--;
    }
    return stop == NULL ? text.len : (size_t)(stop - text.ptr);
}

/* Reads a block at a time, but only up to a backslash. */
__attribute__((noinline)) static size_t container_length(text_view text) {
    size_t depth = 0;
    unsigned in_string = 0;
    for (size_t at = 0; at < text.len;) {
        struct marks marks = marks_of(after(text, at));
        if (in_string && (marks.quotes | marks.backslashes) == 0) {
            at += plain_length(after(text, at));
            continue;
        }
        unsigned len = (unsigned)__builtin_ctz(marks.backslashes | 1u << BLOCK);
        unsigned read = (1u << len) - 1, quoted = within_strings((marks.quotes & read) ^ in_string);
        for (unsigned brackets = (marks.opening | marks.closing) & read & ~quoted; brackets != 0;
             brackets &= brackets - 1) {
            unsigned place = (unsigned)__builtin_ctz(brackets);
            if ((marks.opening >> place & 1) != 0) {
                depth++;
            } else if (--depth == 0) {
                return at + place + 1;
            }
        }
        in_string = quoted >> (BLOCK - 1) & 1;
        at += len == BLOCK ? len : len + 1 + in_string;
    }
    return 0;
}

static inline size_t value_length(text_view text) {
    size_t len = 0;
    while (len < text.len && class_at(text, len) == PLAIN) {
        len++;
    }
    if (len > 0 || text.len == 0) {
        return len;
    }
    return class_at(text, 0) == OPENS ? container_length(text) : 0;
}

static inline __attribute__((always_inline)) text_view take_value(text_view *text) {
    text_view rest = *text;
    while (rest.len > 0 && class_at(rest, 0) == SEPARATES) {
        rest = after(rest, 1);
    }
    size_t len = walk_begins(rest, '"') ? string_length(rest) : value_length(rest);
    *text = len == 0 ? TEXT_NONE : after(rest, len);
    return len == 0 ? TEXT_NONE : (text_view){rest.ptr, len};
}

struct walk walk_members(text_view object) {
    return walk_bare_members(walk_begins(object, '{') ? after(object, 1) : TEXT_NONE);
}

struct walk walk_items(text_view array) {
    return (struct walk){.rest = walk_begins(array, '[') ? after(array, 1) : array};
}

__attribute__((flatten)) bool walk_next(struct walk *walk) {
    if (walk->has_names) {
        walk->name = walk_text(take_value(&walk->rest));
    }
    walk->value = take_value(&walk->rest);
    return walk->value.len > 0;
}

__attribute__((flatten, noinline)) text_view walk_find(text_view object, text_view name) {
    struct walk member = walk_members(object);
    while (walk_next(&member) && !text_equal(member.name, name)) {
    }
    return member.value;
}

void walk_finder_init(struct walk_finder *finder, text_view object) {
    finder->object = object;
    finder->unread = walk_members(object);
    finder->count = 0;
    memset(finder->alike, 0, sizeof finder->alike);
}

static inline size_t kind_of(text_view name) {
    return name.len == 0 ? 0 : (name.len * 11 + (unsigned char)name.ptr[0]) % WALK_KINDS;
}

__attribute__((flatten)) text_view walk_finder_find(struct walk_finder *finder, text_view name) {
    for (unsigned alike = finder->alike[kind_of(name)]; alike != 0; alike &= alike - 1) {
        if (text_equal(finder->names[__builtin_ctz(alike)], name)) {
            return finder->values[__builtin_ctz(alike)];
        }
    }
    for (struct walk member = finder->unread; walk_next(&member);) {
        if (finder->count < WALK_REMEMBERED) {
            finder->alike[kind_of(member.name)] |= 1u << finder->count;
            finder->names[finder->count] = member.name;
            finder->values[finder->count++] = member.value;
            finder->unread.rest = member.rest;
        }
        if (text_equal(member.name, name)) {
            return member.value;
        }
    }
    return TEXT_NONE;
}

text_view walk_path(text_view object, text_view path) {
    text_view found = walk_find(object, path);
    for (size_t dot = 0; dot < path.len && found.len == 0; dot++) {
        if (path.ptr[dot] == '.') {
            found = walk_path(walk_find(object, (text_view){path.ptr, dot}), after(path, dot + 1));
        }
    }
    return found;
}

text_view walk_text(text_view value) {
    bool is_string = value.len >= 2 && walk_begins(value, '"');
    return is_string ? (text_view){value.ptr + 1, value.len - 2} : value;
}

int64_t walk_int_or(text_view value, int64_t otherwise) {
    text_view digits = walk_text(value);
    int sign = walk_begins(digits, '-') ? -1 : 1;
    digits = sign < 0 ? after(digits, 1) : digits;
    int64_t number = 0;
    for (size_t i = 0; i < digits.len; i++) {
        int digit = digits.ptr[i] - '0';
        if (digit < 0 || digit > 9 || ckd_mul(&number, number, 10) ||
            ckd_add(&number, number, sign * digit)) {
            return otherwise;
        }
    }
    return digits.len > 0 ? number : otherwise;
}
