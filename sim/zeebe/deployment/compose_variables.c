/* See compose_variables.h. */
#include "sim/zeebe/deployment/compose_variables.h"

#include "sim/base/text.h"

#include <ctype.h>
#include <stdlib.h>

enum { NESTING_MAX = 16, NAME_BYTES = 256, RESULT_BYTES_MAX = 4 << 20 };

const char *sim_compose_variable(const struct sim_compose_scope *scope, const char *name) {
    const char *value = sim_outer_variable(scope->container, name);
    value = value != NULL ? value : json_string_value(json_object_get(scope->defaults, name));
    return value != NULL ? value : json_string_value(json_object_get(scope->earlier, name));
}

static size_t name_length(text_view text) {
    size_t len = 0;
    while (len < text.len && (isalpha((unsigned char)text.ptr[len]) || text.ptr[len] == '_' ||
                              (len > 0 && isdigit((unsigned char)text.ptr[len])))) {
        len++;
    }
    return len;
}

/* Of the ${...} with which `text` begins; 0 if it is not closed. */
static size_t braces_length(text_view text) {
    size_t open = 0;
    for (size_t i = 1; i < text.len; i++) {
        open += text.ptr[i] == '{';
        if (text.ptr[i] == '}' && --open == 0) {
            return i + 1;
        }
    }
    return 0;
}

static void expand(const struct sim_compose_scope *scope, text_view text, int nesting,
                   struct text *out);

/* `inner` is a name and what follows it within the braces. False: Compose has no such form. */
static bool substitute(const struct sim_compose_scope *scope, text_view inner, int nesting,
                       struct text *out) {
    char name[NAME_BYTES];
    size_t len = name_length(inner);
    bool has_colon = len + 1 < inner.len && inner.ptr[len] == ':';
    char sign = (char)(len == inner.len ? '?' : inner.ptr[len + has_colon]);
    if (len == 0 || len >= sizeof name || (sign != '-' && sign != '+' && sign != '?')) {
        return false;
    }
    snprintf(name, sizeof name, "%.*s", (int)len, inner.ptr);
    const char *value = sim_compose_variable(scope, name);
    bool is_set = value != NULL && (!has_colon || value[0] != '\0');
    if (sign == (is_set ? '+' : '-')) {
        expand(scope, text_between(inner.ptr + len + has_colon + 1, inner.ptr + inner.len),
               nesting + 1, out);
    } else if (is_set) {
        text_add(out, value);
    } else if (sign == '?') {
        json_object_set_new(scope->unset, name, json_true());
    }
    return true;
}

static void expand(const struct sim_compose_scope *scope, text_view text, int nesting,
                   struct text *out) {
    while (text.len > 0 && out->len < RESULT_BYTES_MAX) {
        size_t len = 1;
        bool is_replaced = false;
        if (text.len > 1 && text.ptr[0] == '$' && nesting < NESTING_MAX) {
            if (text.ptr[1] == '$') {
                text = (text_view){text.ptr + 1, text.len - 1};
            } else if (text.ptr[1] == '{') {
                len = braces_length(text);
                is_replaced =
                    len > 0 && substitute(scope, (text_view){text.ptr + 2, len - 3}, nesting, out);
                len = len > 0 ? len : text.len;
            } else {
                len += name_length((text_view){text.ptr + 1, text.len - 1});
                is_replaced = substitute(scope, (text_view){text.ptr + 1, len - 1}, nesting, out);
            }
        }
        text_put(out, (text_view){text.ptr, is_replaced ? 0 : len});
        text = (text_view){text.ptr + len, text.len - len};
    }
}

static char *interpolated(const struct sim_compose_scope *scope, text_view text) {
    struct text out = {0};
    expand(scope, text, 0, &out);
    return text_terminate(&out);
}

char *sim_compose_interpolate(const struct sim_compose_scope *scope, const char *text) {
    return interpolated(scope, text_of(text == NULL ? "" : text));
}

/* --- files ------------------------------------------------------------------------------------ */

static text_view trimmed(text_view text) {
    while (text.len > 0 && isspace((unsigned char)text.ptr[0])) {
        text = (text_view){text.ptr + 1, text.len - 1};
    }
    while (text.len > 0 && isspace((unsigned char)text.ptr[text.len - 1])) {
        text.len--;
    }
    return text;
}

/* Reads from the opening quote, across lines, and moves `at` past the closing one. */
static void take_quoted(const char **at, struct text *out) {
    const char *text = *at;
    char quote = *text++;
    for (; *text != '\0' && *text != quote; text++) {
        text += text[0] == '\\' && (text[1] == quote || (quote == '"' && text[1] == '\\'));
        text_put(out, (text_view){text, 1});
    }
    *at = text + (*text == quote);
}

/* Single quotes prevent interpolation. Without quotes, a space and # begin a comment. */
static json_t *take_value(const struct sim_compose_scope *scope, const char **at) {
    struct text value = {0};
    *at += strspn(*at, " \t");
    char first = **at;
    if (first == '"' || first == '\'') {
        take_quoted(at, &value);
    } else {
        size_t len = strcspn(*at, "\n");
        const char *comment = memmem(*at, len, " #", 2);
        text_put(&value, trimmed(text_between(*at, comment != NULL ? comment : *at + len)));
    }
    char *text = first == '\'' ? NULL : interpolated(scope, text_all(&value));
    json_t *result = json_string_nocheck(text != NULL ? text : text_terminate(&value));
    free(text);
    text_free(&value);
    return result;
}

/* A line is NAME=VALUE, NAME: VALUE, or a name whose value comes from outside. */
void sim_compose_read_env(const struct sim_compose_scope *scope, const char *text,
                          json_t *variables) {
    struct sim_compose_scope inner = *scope;
    inner.earlier = variables;
    for (; *text != '\0'; text += strcspn(text, "\n")) {
        char name[NAME_BYTES];
        text += strspn(text, " \t\r\n");
        text += strncmp(text, "export ", 7) == 0 ? 7 : 0;
        size_t len = strcspn(text, "=:\n");
        text_view written = trimmed((text_view){text, len});
        snprintf(name, sizeof name, "%.*s", TEXT_ARG(written));
        if (name[0] != '\0' && name[0] != '#') {
            bool has_value = text[len] == '=' || text[len] == ':';
            text += len + has_value;
            json_object_set_new_nocheck(
                variables, name,
                has_value ? take_value(&inner, &text)
                          : json_string_nocheck(sim_compose_variable(scope, name)));
        }
    }
}
