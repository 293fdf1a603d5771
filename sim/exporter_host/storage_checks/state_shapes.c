/* A token is a run of letters and digits, and a number is a token with a digit. The shape of a line
 * is its sorted words, and one mark for each group of numbers, such as an ID or a date
 * (state_shapes.h). */
#include "sim/exporter_host/storage_checks/state_shapes.h"

#include <ctype.h>
#include <stdlib.h>

#define DIGITS "0123456789"
#define NUMBER "#"
#define FIRST_KEY (UINT64_C(1) << 51) /* of partition 1 */
enum { KEY_DIGITS = 16 };

static void add(struct sim_lines *lines, text_view text) {
    lines->items = sim_must_grow(lines->items, &lines->capacity, lines->count + 1, sizeof(char *));
    lines->items[lines->count++] = sim_must(strndup(text.ptr, text.len));
}

/* Takes the next token off `*rest`; it is empty at the end. */
static text_view next_token(const char **rest) {
    const char *start = *rest;
    while (*start != '\0' && !isalnum((unsigned char)*start)) {
        start++;
    }
    for (*rest = start; isalnum((unsigned char)**rest);) {
        ++*rest;
    }
    return text_between(start, *rest);
}

static bool is_key(text_view token) {
    return token.len == KEY_DIGITS && strspn(token.ptr, DIGITS) == KEY_DIGITS &&
           strtoull(token.ptr, NULL, 10) >= FIRST_KEY;
}

/* Adds the line's tokens, and returns whether it has a key that was kept. */
static bool add_tokens(const char *line, bool keeps_keys, struct sim_lines *tokens) {
    const char *number_end = NULL;
    bool has_key = false;
    for (text_view token; (token = next_token(&line)).len > 0;) {
        bool is_kept_key = keeps_keys && is_key(token);
        bool is_number = !is_kept_key && strcspn(token.ptr, DIGITS) < token.len;
        bool continues = is_number && number_end != NULL && number_end + 1 == token.ptr &&
                         strchr(".:-", *number_end) != NULL;
        if (!continues) {
            add(tokens, is_number ? text_of(NUMBER) : token);
        }
        number_end = is_number ? line : NULL;
        has_key = has_key || is_kept_key;
    }
    return has_key;
}

struct shapes {
    struct sim_lines lines, tokens;
};

/* `of_entities`: only of the lines with a record's key, which then stays in the shape. */
static struct shapes shapes_of(const struct sim_lines *state, bool of_entities) {
    struct shapes shapes = {0};
    struct text shape = {0};
    for (size_t i = 0; i < state->count; i++) {
        struct sim_lines tokens = {0};
        if (add_tokens(state->items[i], of_entities, &tokens) == of_entities) {
            sim_lines_sort(&tokens);
            shape.len = 0;
            for (size_t k = 0; k < tokens.count; k++) {
                text_format(&shape, "%s ", tokens.items[k]);
                add(&shapes.tokens, text_of(tokens.items[k]));
            }
            add(&shapes.lines, text_of(text_terminate(&shape)));
        }
        sim_lines_done(&tokens);
    }
    text_free(&shape);
    sim_lines_sort(&shapes.lines);
    sim_lines_sort(&shapes.tokens);
    return shapes;
}

static void shapes_done(struct shapes *shapes) {
    sim_lines_done(&shapes->lines);
    sim_lines_done(&shapes->tokens);
}

static bool is_subset(const struct sim_lines *part, const struct sim_lines *whole) {
    struct sim_lines rest = sim_lines_subtract(part, whole);
    bool result = rest.count == 0;
    sim_lines_done(&rest);
    return result;
}

/* A flag of 0 or 1 changes this count; an ID, a partition or a position does not. */
static size_t count_zeros(const struct sim_lines *state) {
    size_t count = 0;
    for (size_t i = 0; i < state->count; i++) {
        const char *rest = state->items[i];
        for (text_view token; (token = next_token(&rest)).len > 0;) {
            count += text_is(token, "0");
        }
    }
    return count;
}

static bool shapes_differ(const struct sim_lines *one, const struct sim_lines *other) {
    struct shapes first = shapes_of(one, false), second = shapes_of(other, false);
    bool differ = !sim_lines_equal(&first.lines, &second.lines);
    shapes_done(&first);
    shapes_done(&second);
    return differ;
}

bool sim_rows_differ(const struct sim_lines *one, const struct sim_lines *other) {
    return shapes_differ(one, other) || count_zeros(one) != count_zeros(other);
}

bool sim_rows_differ_by_batches(const struct sim_lines *large, const struct sim_lines *single) {
    if (single->count <= large->count && single->count > 1) { /* no line stands for a batch */
        return shapes_differ(large, single);
    }
    /* Splitting a message replaces its line, and keeps all its tokens. */
    struct shapes few = shapes_of(large, true), many = shapes_of(single, true);
    bool lacks_rows = few.lines.count < many.lines.count && is_subset(&few.lines, &many.lines);
    bool differ = lacks_rows || !is_subset(&few.tokens, &many.tokens);
    shapes_done(&few);
    shapes_done(&many);
    return differ;
}

static struct sim_lines distinct_of(const struct sim_lines *state, bool only_keys) {
    struct shapes shapes = shapes_of(state, true);
    const struct sim_lines *all = only_keys ? &shapes.tokens : &shapes.lines;
    struct sim_lines distinct = {0};
    for (size_t i = 0; i < all->count; i++) {
        bool is_new = i == 0 || strcmp(all->items[i - 1], all->items[i]) != 0;
        if (is_new && (!only_keys || is_key(text_of(all->items[i])))) {
            add(&distinct, text_of(all->items[i]));
        }
    }
    shapes_done(&shapes);
    return distinct;
}

struct sim_lines sim_entity_keys(const struct sim_lines *state) { return distinct_of(state, true); }

struct sim_lines sim_entity_shapes(const struct sim_lines *state) {
    return distinct_of(state, false);
}
