/* Built-in functions on numbers. */
#include "feel/builtin.h"
#include "feel/letter_case.h"
#include "feel/regex.h"

enum { REMAINDER_STEPS = 80 };
#define DIGIT "[^\\P{Nd}\\x{10000}-\\x{10ffff}]" /* Java parses single UTF-16 units */
#define NUMBER_IN_ANY_SCRIPT                                                                       \
    "^[-+]?(" DIGIT "+(\\." DIGIT "*)?|\\." DIGIT "+)([eE][-+]?" DIGIT "+)?\\z"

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
    text = feel_text_of(&plain).text;
    struct feel_value value = feel_number(wg_decimal_parse(text));
    if (value.kind == FEEL_NULL && feel_regex_finds(c->feel, "[^\\0000-\\x7f]", text) &&
        feel_regex_finds(c->feel, NUMBER_IN_ANY_SCRIPT, text)) {
        feel_fail(c->feel, "digits outside ASCII are not supported: `%`", text);
    }
    return value;
}

static struct feel_value rounded(const struct feel_call *c) {
    int64_t scale = c->count > 1 ? feel_small(c->arguments[1]) : 0;
    struct wg_decimal result =
        wg_decimal_round(c->arguments[0].number, scale, (enum wg_rounding)c->variant);
    return result.invalid || result.exponent != -scale ? feel_beyond_limits() : feel_number(result);
}

static struct feel_value rounded_by_mode(const struct feel_call *c) {
    /* In the order of enum wg_rounding. */
    static const char *const modes[] = {"HALF_EVEN", "HALF_UP", "HALF_DOWN", "UP",
                                        "DOWN",      "FLOOR",   "CEILING"};
    struct feel_buffer upper = {.feel = c->feel};
    feel_append_upper_case(&upper, c->arguments[2].text);
    struct wg_bytes mode = feel_text_of(&upper).text;
    struct feel_call call = *c;
    for (call.variant = 0; call.variant < (int)FEEL_COUNT(modes); call.variant++) {
        if (feel_spells(mode, modes[call.variant])) {
            return rounded(&call);
        }
    }
    struct feel_value result = rounded(c);
    bool stands = result.kind == FEEL_NULL || feel_equal(c->feel, result, c->arguments[0]);
    return stands && feel_spells(mode, "UNNECESSARY") ? result : feel_null();
}

static struct feel_value absolute(const struct feel_call *c) {
    struct feel_value value = c->arguments[0];
    struct feel_value negated = feel_operate(c->feel, FORM_MULTIPLY, value, feel_int(-1));
    return feel_is(feel_operate(c->feel, FORM_GREATER, value, negated), true) ? value : negated;
}

/* With the sign of the divisor. */
static struct feel_value modulo(const struct feel_call *c) {
    struct feel_value a = c->arguments[0], b = c->arguments[1];
    feel_spend(c->feel, REMAINDER_STEPS);
    struct wg_decimal rest = wg_decimal_remainder(a.number, b.number);
    rest = wg_decimal_remainder(wg_decimal_add(rest, b.number), b.number);
    return rest.invalid ? feel_undefined(c->feel, "modulo") : feel_number(rest);
}

static struct feel_value parity(const struct feel_call *c) {
    struct wg_decimal a = c->arguments[0].number;
    int units = a.exponent <= 0 && -a.exponent < a.count ? a.digits[-a.exponent] : 0;
    return feel_boolean(wg_decimal_is_whole(a) && units % 2 == c->variant);
}

static struct feel_value real(const struct feel_call *c) {
    struct wg_decimal x = c->arguments[0].number;
    return c->variant == REAL_ROOT && x.negative
               ? feel_null()
               : feel_real(c->feel, (enum feel_real)c->variant, x, x);
}

static struct feel_value random_number(const struct feel_call *c) {
    struct feel_value fraction = feel_int((int64_t)(feel_draw(c->run) % 1000000000000000));
    fraction.number.exponent = -15;
    return fraction;
}

/* `scala` is how Zeebe spells it. */
const struct feel_builtin feel_number_builtins[] = {
    {"number", "from,grouping separator,decimal separator", "s|SS", 'n', 0, number},
    {"decimal", "n,scale", "nn", 'n', ROUND_HALF_EVEN, rounded},
    {"decimal", "n,scale,mode", "nns", 'n', ROUND_DOWN, rounded_by_mode},
    {"floor", "n,scala", "n|n", 'n', ROUND_FLOOR, rounded},
    {"ceiling", "n,scale", "n|n", 'n', ROUND_CEILING, rounded},
    {"round up", "n,scale", "nn", 'n', ROUND_UP, rounded},
    {"round down", "n,scale", "nn", 'n', ROUND_DOWN, rounded},
    {"round half up", "n,scale", "nn", 'n', ROUND_HALF_UP, rounded},
    {"round half down", "n,scala", "nn", 'n', ROUND_HALF_DOWN, rounded},
    {"abs", "number", "?", 'n', 0, absolute},
    {"abs", "n", "?", 'n', 0, absolute},
    {"modulo", "dividend,divisor", "nn", 'n', 0, modulo},
    {"odd", "number", "n", 'b', 1, parity},
    {"even", "number", "n", 'b', 0, parity},
    {"sqrt", "number", "n", 'n', REAL_ROOT, real},
    {"log", "number", "n", 'n', REAL_LOG, real},
    {"exp", "number", "n", 'n', REAL_EXP, real},
    {"random number", "", "", 'n', 0, random_number},
    {0},
};
