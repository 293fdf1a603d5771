/* See json_value.h. What is rare goes to the library token by token: strings with escapes, numbers
 * that are no short integers. */
#include "sim/tools/formats/json_value.h"

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

enum { MOST_DEPTH = 200, MOST_DIGITS = 18 };

struct text {
    const char *at, *end;
    uint32_t depth;
};

static json_t *take_any(struct text *t);

static bool is_space(char c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; }

/* The next character that is no space, 0 at the end. */
static char peek(struct text *t) {
    while (t->at < t->end && is_space(*t->at)) {
        t->at++;
    }
    if (t->at == t->end) {
        return '\0';
    }
    return *t->at;
}

static bool eat(struct text *t, char c) {
    bool there = peek(t) == c;
    t->at += there;
    return there;
}

static json_t *by_library(const char *token, const char *end) {
    json_error_t error;
    return json_loadb(token, (size_t)(end - token), JSON_DECODE_ANY | JSON_ALLOW_NUL, &error);
}

/* --- texts ------------------------------------------------------------------------------------ */

struct quoted {
    const char *start, *end; /* without the quotes */
    bool ascii, escapes;
};

static bool find_quoted(struct text *t, struct quoted *ret) {
    const char *at = t->at + 1;
    unsigned char all = 0;
    *ret = (struct quoted){.start = at};
    while (at < t->end && *at != '"') {
        unsigned char c = (unsigned char)*at++;
        all |= c;
        if (c == '\\') {
            ret->escapes = true;
            at += at < t->end;
        } else if (c < ' ') {
            return false;
        }
    }
    if (at >= t->end) {
        return false;
    }
    ret->end = at;
    ret->ascii = all < 0x80;
    t->at = at + 1;
    return true;
}

static json_t *take_string(struct text *t) {
    struct quoted q;
    if (!find_quoted(t, &q)) {
        return NULL;
    }
    if (q.escapes) {
        return by_library(q.start - 1, q.end + 1);
    }
    size_t len = (size_t)(q.end - q.start);
    return q.ascii ? json_stringn_nocheck(q.start, len) : json_stringn(q.start, len);
}

/* --- numbers and names ------------------------------------------------------------------------ */

static bool is_of_number(char c) {
    return (c >= '0' && c <= '9') || c == '-' || c == '+' || c == '.' || c == 'e' || c == 'E';
}

static json_t *take_number(struct text *t) {
    const char *start = t->at;
    bool negative = *start == '-';
    const char *digits = start + negative, *at = digits;
    json_int_t number = 0;
    while (at < t->end && at - digits < MOST_DIGITS && *at >= '0' && *at <= '9') {
        number = 10 * number + (*at++ - '0');
    }
    bool whole = at > digits && (*digits != '0' || at == digits + 1);
    while (at < t->end && is_of_number(*at)) {
        whole = false;
        at++;
    }
    t->at = at;
    return whole ? json_integer(negative ? -number : number) : by_library(start, at);
}

static json_t *take_name(struct text *t, const char *name, json_t *value) {
    size_t len = strlen(name);
    if ((size_t)(t->end - t->at) < len || memcmp(t->at, name, len) != 0) {
        return NULL;
    }
    t->at += len;
    return value;
}

/* --- objects and lists ------------------------------------------------------------------------ */

static bool take_member(struct text *t, json_t *object) {
    struct quoted key;
    if (peek(t) != '"' || !find_quoted(t, &key) || key.escapes || !eat(t, ':')) {
        return false;
    }
    size_t len = (size_t)(key.end - key.start);
    json_t *value = take_any(t);
    int result = key.ascii ? json_object_setn_new_nocheck(object, key.start, len, value)
                           : json_object_setn_new(object, key.start, len, value);
    return result == 0;
}

static bool take_item(struct text *t, json_t *array) {
    return json_array_append_new(array, take_any(t)) == 0;
}

static json_t *take_all(struct text *t, json_t *whole, char close,
                        bool (*take)(struct text *t, json_t *whole)) {
    t->at++;
    t->depth++;
    bool good = whole != NULL && t->depth <= MOST_DEPTH;
    if (good && !eat(t, close)) {
        do {
            good = take(t, whole);
        } while (good && eat(t, ','));
        good = good && eat(t, close);
    }
    t->depth--;
    if (!good) {
        json_decref(whole);
        return NULL;
    }
    return whole;
}

static json_t *take_any(struct text *t) {
    switch (peek(t)) {
    case '{':
        return take_all(t, json_object(), '}', take_member);
    case '[':
        return take_all(t, json_array(), ']', take_item);
    case '"':
        return take_string(t);
    case 't':
        return take_name(t, "true", json_true());
    case 'f':
        return take_name(t, "false", json_false());
    case 'n':
        return take_name(t, "null", json_null());
    default:
        return t->at < t->end && is_of_number(*t->at) ? take_number(t) : NULL;
    }
}

json_t *cli_json_value(const char *text, size_t len, json_error_t *ret_error) {
    struct text t = {text, text + len, 0};
    char first = peek(&t);
    json_t *value = first == '{' || first == '[' ? take_any(&t) : NULL;
    if (value != NULL && t.at == t.end) {
        return value;
    }
    json_decref(value);
    return json_loadb(text, len, JSON_ALLOW_NUL, ret_error);
}
