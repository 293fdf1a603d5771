/* FEEL's values, and the room that they live in. A value never changes once another has seen it.
 *
 * The first failure (a bound, an assertion, a syntax error) sticks in the wg_feel. From then on
 * nothing is allocated and no step is granted, so whatever is under way ends quickly, with values
 * that nobody uses. */
#ifndef WG_FEEL_VALUE_H
#define WG_FEEL_VALUE_H

#include "feel/decimal.h"
#include "waggle/feel/feel.h"

enum feel_kind {
    FEEL_NULL,
    FEEL_BOOLEAN,
    FEEL_NUMBER,
    FEEL_TEXT,
    FEEL_DATE,
    FEEL_TIME,
    FEEL_DATE_TIME,
    FEEL_DURATION, /* of days and time */
    FEEL_PERIOD,   /* of years and months */
    FEEL_LIST,
    FEEL_CONTEXT,
    FEEL_FUNCTION,
    FEEL_RANGE /* only as an argument: `items` are its ends, and whether each is excluded */
};

struct feel_value {
    enum feel_kind kind;
    uint32_t depth; /* of lists and contexts within each other */
    union {
        bool truth;
        bool beyond_limits; /* of a null in place of a number or time that we cannot represent */
        struct wg_decimal number;
        struct wg_bytes text;
        struct {
            /* Microseconds on the local clock since 1970 or midnight, or of a duration; the months
             * of a period. */
            int64_t ticks;
            int64_t offset; /* microseconds ahead of UTC */
            bool has_offset;
            const struct feel_zone *zone;
        };
        struct {
            struct feel_value *items;
            struct wg_bytes *keys; /* of a context */
            uint32_t count, capacity;
            uint32_t functions; /* entries behind `count`, which only a call finds */
        };
        struct {
            const struct feel_node *definition;
            const struct feel_binding *closure;
        };
    };
};

/* room.c */

void feel_begin(struct wg_feel *feel);
/* Sets the message, with `%` replaced by `detail`. Always false. */
bool feel_fail(struct wg_feel *feel, const char *message, struct wg_bytes detail);
/* Adds to the message in the same way. */
void feel_explain(struct wg_feel *feel, const char *message, struct wg_bytes detail);
bool feel_spend(struct wg_feel *feel, size_t steps);
/* NULL after a failure. */
void *feel_alloc(struct wg_feel *feel, size_t size);
void *feel_copy(struct wg_feel *feel, const void *bytes, size_t size);

struct feel_mark {
    struct wg_feel_block *blocks;
    uint8_t *at, *end;
    size_t taken;
};
struct feel_mark feel_mark(const struct wg_feel *feel);
/* Frees what was allocated since, and forgets a failure. */
void feel_rewind(struct wg_feel *feel, struct feel_mark mark);

struct feel_buffer {
    struct wg_feel *feel;
    uint8_t *ptr;
    size_t len, capacity;
};
void feel_append(struct feel_buffer *buffer, struct wg_bytes bytes);

#define FEEL_NO_DETAIL ((struct wg_bytes){0})
#define FEEL_COUNT(array) (sizeof(array) / sizeof((array)[0]))
enum { FEEL_BYTES_PER_STEP = 32, FEEL_DOUBLE_STEPS = 40 };

static inline bool feel_spells(struct wg_bytes text, const char *word) {
    return wg_bytes_equal(text, wg_bytes_str(word));
}
static inline struct wg_bytes feel_slice(struct wg_bytes text, uint32_t from, uint32_t to) {
    return from < to ? wg_bytes_of(text.ptr + from, to - from) : wg_bytes_str("");
}
static inline bool feel_is_digit(int c) {
    return c >= '0' && c <= '9';
}
static inline bool feel_is_word(int c) {
    return ((c | 0x20) >= 'a' && (c | 0x20) <= 'z') || feel_is_digit(c) || c == '_';
}
static inline int feel_peek(const struct wg_reader *r) {
    /* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): only an empty reader has no pointer */
    return r->at < r->end ? *r->at : -1;
}
static inline bool feel_take(struct wg_reader *r, int c) {
    return feel_peek(r) == c && wg_read_bytes(r, 1) != NULL;
}

/* characters.c */

struct wg_bytes feel_trim(struct wg_bytes text);
/* What stands before the first `separator`; `rest` moves behind that. */
struct wg_bytes feel_cut(struct wg_bytes *rest, char separator);
/* The character at `*at`, which moves on. A byte that is not UTF-8 stands for itself. */
uint32_t feel_next_character(struct wg_bytes text, uint32_t *at);
void feel_append_character(struct feel_buffer *buffer, uint32_t character);
/* Changes the letters A to Z only, which is all that the flag `i` of a pattern does in Java. */
uint32_t feel_ascii_case(uint32_t character, bool upper);

/* value.c */

static inline struct feel_value feel_empty(enum feel_kind kind) {
    struct feel_value value;
    memset(&value, 0, sizeof value);
    value.kind = kind;
    return value;
}
static inline struct feel_value feel_null(void) {
    return feel_empty(FEEL_NULL);
}
static inline struct feel_value feel_beyond_limits(void) {
    struct feel_value value = feel_null();
    value.beyond_limits = true;
    return value;
}
static inline bool feel_is(struct feel_value value, bool truth) {
    return value.kind == FEEL_BOOLEAN && value.truth == truth;
}
static inline bool feel_is_temporal(struct feel_value value) {
    return value.kind >= FEEL_DATE && value.kind <= FEEL_PERIOD;
}
struct feel_value feel_boolean(bool truth);
/* Null of an invalid one. */
struct feel_value feel_number(struct wg_decimal number);
struct feel_value feel_int(int64_t number);
struct feel_value feel_text(struct wg_bytes text);
struct feel_value feel_text_of(const struct feel_buffer *buffer);
/* A number as a position or count: without its fraction, and cut to 32 bits' range. */
int64_t feel_small(struct feel_value number);

/* These three add to a list or context that is still being made; only feel_set looks whether the
 * key is there. */
void feel_push(struct wg_feel *feel, struct feel_value *list, struct feel_value item);
void feel_add(struct wg_feel *feel, struct feel_value *context, struct wg_bytes key,
              struct feel_value item);
void feel_set(struct wg_feel *feel, struct feel_value *context, struct wg_bytes key,
              struct feel_value item);
/* NULL if there is no such entry, or no context. */
struct feel_value *feel_entry(struct wg_feel *feel, struct feel_value context, struct wg_bytes key);
struct feel_value feel_get(struct wg_feel *feel, struct feel_value context, struct wg_bytes key);
/* A copy with `item` at a path of texts. What is no context on the way is replaced by one. */
struct feel_value feel_with(struct wg_feel *feel, struct feel_value context,
                            const struct feel_value *path, uint32_t length, struct feel_value item);

/* Times with an offset and those without are of different types. */
bool feel_same_type(struct feel_value a, struct feel_value b);
bool feel_equal(struct wg_feel *feel, struct feel_value a, struct feel_value b);
bool feel_contains(struct wg_feel *feel, struct feel_value list, struct feel_value item);
/* False if the two have no order. */
bool feel_order(struct wg_feel *feel, struct feel_value a, struct feel_value b, int *ret_order);

/* convert.c */

struct feel_value feel_decode(struct wg_feel *feel, struct wg_bytes msgpack);
struct wg_bytes feel_encode(struct wg_feel *feel, struct feel_value value);
/* As FEEL's string() has it. */
struct wg_bytes feel_string(struct wg_feel *feel, struct feel_value value);
/* A date, time or duration as string(), a variable or to json() has it. */
enum feel_style { STYLE_FEEL, STYLE_STORED, STYLE_JSON };
struct wg_bytes feel_styled_text(struct wg_feel *feel, struct feel_value value,
                                 enum feel_style style);
static inline struct wg_bytes feel_stored_text(struct wg_feel *feel, struct feel_value value) {
    return feel_styled_text(feel, value, STYLE_STORED);
}

#endif
