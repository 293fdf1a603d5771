/* Built-in functions on numbers. */
#include "feel/builtin.h"

/* The separator in that argument: 0 if it is omitted, -1 if it is none of `allowed`. */
static int separator(const struct feel_call *c, uint32_t index, const char *allowed) {
    if (!feel_is_given(c, index)) {
        return 0;
    }
    struct wg_bytes text = c->arguments[index].text;
    bool is_allowed = text.len == 1 && text.ptr[0] != 0 && strchr(allowed, text.ptr[0]) != NULL;
    return is_allowed ? text.ptr[0] : -1;
}

static struct feel_value number(const struct feel_call *c) {
    struct wg_bytes text = c->arguments[0].text;
    struct feel_buffer plain = {.feel = c->feel};
    int grouping = separator(c, 1, " ,."), decimal = separator(c, 2, ",.");
    if (grouping < 0 || decimal < 0 || (c->count > 1 && grouping == decimal)) {
        return feel_null();
    }
    for (uint32_t i = 0; i < text.len; i++) {
        if (decimal != 0 && text.ptr[i] == decimal) {
            feel_append_character(&plain, '.');
        } else if (grouping == 0 || text.ptr[i] != grouping) {
            feel_append(&plain, feel_slice(text, i, i + 1));
        }
    }
    return feel_number(wg_decimal_parse(feel_text_of(&plain).text));
}

static struct feel_value rounded(const struct feel_call *c) {
    int64_t scale = c->count > 1 ? feel_small(c->arguments[1]) : 0;
    return feel_number(
        wg_decimal_round(c->arguments[0].number, scale, (enum wg_rounding)c->variant));
}

static struct feel_value absolute(const struct feel_call *c) {
    struct feel_value value = c->arguments[0];
    struct feel_value negated = feel_operate(c->feel, FORM_MULTIPLY, value, feel_int(-1));
    return feel_is(feel_operate(c->feel, FORM_GREATER, value, negated), true) ? value : negated;
}

/* With the sign of the divisor. */
static struct feel_value remainder_of(struct wg_feel *feel, struct feel_value a,
                                      struct feel_value b) {
    struct feel_value times = feel_operate(feel, FORM_DIVIDE, a, b);
    if (times.kind == FEEL_NULL) {
        return times;
    }
    times = feel_number(wg_decimal_round(times.number, 0, ROUND_FLOOR));
    return feel_operate(feel, FORM_SUBTRACT, a, feel_operate(feel, FORM_MULTIPLY, times, b));
}

static struct feel_value modulo(const struct feel_call *c) {
    return remainder_of(c->feel, c->arguments[0], c->arguments[1]);
}

static struct feel_value parity(const struct feel_call *c) {
    return feel_boolean(feel_equal(c->feel, remainder_of(c->feel, c->arguments[0], feel_int(2)),
                                   feel_int(c->variant)));
}

/* By Heron's method, then cut to a double, which is what Zeebe computes it in. */
static struct feel_value square_root(const struct feel_call *c) {
    enum { ROUNDS = 12 };
    struct feel_value square = c->arguments[0], root = feel_int(square.number.count > 0);
    root.number.exponent = (int16_t)((square.number.count + square.number.exponent) / 2);
    for (int i = 0; i < ROUNDS && square.number.count > 0; i++) {
        struct feel_value other = feel_operate(c->feel, FORM_DIVIDE, square, root);
        root = feel_operate(c->feel, FORM_DIVIDE, feel_operate(c->feel, FORM_ADD, root, other),
                            feel_int(2));
    }
    double nearest;
    if (square.number.negative || root.kind == FEEL_NULL ||
        !wg_decimal_to_double(root.number, &nearest)) {
        return feel_null();
    }
    return feel_number(wg_decimal_of_double(nearest));
}

static struct feel_value random_number(const struct feel_call *c) {
    struct feel_value fraction = feel_int((int64_t)(feel_draw(c->run) % 1000000000000000));
    fraction.number.exponent = -15;
    return fraction;
}

const struct feel_builtin feel_number_builtins[] = {
    {"number", "from,grouping separator,decimal separator", "s|SS", 'n', 0, number},
    {"decimal", "n,scale", "nn", 'n', ROUND_HALF_EVEN, rounded},
    {"floor", "n,scale", "n|n", 'n', ROUND_FLOOR, rounded},
    {"ceiling", "n,scale", "n|n", 'n', ROUND_CEILING, rounded},
    {"round up", "n,scale", "nn", 'n', ROUND_UP, rounded},
    {"round down", "n,scale", "nn", 'n', ROUND_DOWN, rounded},
    {"round half up", "n,scale", "nn", 'n', ROUND_HALF_UP, rounded},
    {"round half down", "n,scale", "nn", 'n', ROUND_HALF_DOWN, rounded},
    {"abs", "number", "?", 'n', 0, absolute},
    {"abs", "n", "?", 'n', 0, absolute},
    {"modulo", "dividend,divisor", "nn", 'n', 0, modulo},
    {"odd", "number", "n", 'b', 1, parity},
    {"even", "number", "n", 'b', 0, parity},
    {"sqrt", "number", "n", 'n', 0, square_root},
    {"random number", "", "", 'n', 0, random_number},
    {0},
};
