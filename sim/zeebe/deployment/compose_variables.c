/* See compose_variables.h. */
#include "sim/zeebe/deployment/compose_variables.h"

#include "sim/base/text.h"

#include <ctype.h>
#include <stdlib.h>

enum { NESTING_MAX = 16, NAME_BYTES = 256, RESULT_BYTES_MAX = 4 << 20 };

const char *sim_compose_variable(const struct sim_compose_scope *scope, const char *name) {
    const char *value = sim_outer_variable(scope->container, name);
    return value != NULL ? value : json_string_value(json_object_get(scope->defaults, name));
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

/* Single quotes prevent interpolation. Without quotes, a space and # begin a comment. */
static json_t *value_of(const struct sim_compose_scope *scope, text_view value) {
    char quote = (char)(value.len > 1 && strchr("\"'", value.ptr[0]) != NULL ? value.ptr[0] : 0);
    const char *end = quote != 0 ? memchr(value.ptr + 1, quote, value.len - 1)
                                 : memmem(value.ptr, value.len, " #", 2);
    if (end != NULL) {
        value =
            quote != 0 ? text_between(value.ptr + 1, end) : trimmed(text_between(value.ptr, end));
    }
    if (quote == '\'') {
        return json_stringn_nocheck(value.ptr, value.len);
    }
    char *text = interpolated(scope, value);
    json_t *result = json_string_nocheck(text);
    free(text);
    return result;
}

void sim_compose_read_env(const struct sim_compose_scope *scope, const char *text,
                          json_t *variables) {
    text += strncmp(text, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
    for (text_view rest = text_of(text); rest.len > 0;) {
        text_view line = trimmed(text_cut(&rest, '\n'));
        if (line.len > 7 && memcmp(line.ptr, "export ", 7) == 0) {
            line = (text_view){line.ptr + 7, line.len - 7};
        }
        const char *equals = line.len == 0 ? NULL : memchr(line.ptr, '=', line.len);
        if (equals != NULL && equals != line.ptr && line.ptr[0] != '#') {
            text_view name = trimmed(text_between(line.ptr, equals));
            text_view value = trimmed(text_between(equals + 1, line.ptr + line.len));
            json_object_setn_new_nocheck(variables, name.ptr, name.len, value_of(scope, value));
        }
    }
}
