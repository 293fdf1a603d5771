/* Repairs a document that did not parse and tries again (lenient_json.h). */
#include "sim/exporter_host/isolation/lenient_json.h"

#include "exporters/stdio/json_tree.h"
#include "reports/text.h"

#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdlib.h>

enum { ESCAPE_BYTES = 6 };

void sim_put_valid_utf8(struct text *out, text_view text) {
    for (size_t at = 0; at < text.len;) {
        size_t len = wg_utf8_length(text.ptr + at, text.len - at);
        text_put(out, len == 0 ? text_of(SIM_REPLACEMENT_CHARACTER)
                               : (text_view){text.ptr + at, len});
        at += len == 0 ? 1 : len;
    }
}

/* Whether a \uD... escape stands at `at`, with one of `second_digits` after the D. */
static bool is_surrogate(const char *at, const char *second_digits) {
    return strnlen(at, ESCAPE_BYTES) == ESCAPE_BYTES && at[0] == '\\' && at[1] == 'u' &&
           (at[2] == 'd' || at[2] == 'D') && strchr(second_digits, at[3]) != NULL;
}

/* These two copy one token and return its end. */
static const char *repair_string(const char *at, struct text *out) {
    const char *from = at++;
    while (*at != '\0' && *at != '"') {
        if (is_surrogate(at, "89abAB") && is_surrogate(at + ESCAPE_BYTES, "cdefCDEF")) {
            at += ESCAPE_BYTES + ESCAPE_BYTES;
        } else if (is_surrogate(at, "89abcdefABCDEF")) {
            text_put(out, text_between(from, at));
            text_add(out, SIM_REPLACEMENT_CHARACTER);
            from = at += ESCAPE_BYTES;
        } else {
            at += at[0] == '\\' && at[1] != '\0' ? 2 : 1;
        }
    }
    at += *at == '"';
    text_put(out, text_between(from, at));
    return at;
}

static const char *repair_number(const char *at, struct text *out) {
    const char *end = at + strspn(at, "0123456789+-.eE");
    bool is_integer = at + strspn(at, "0123456789-") == end;
    errno = 0;
    bool is_too_large =
        is_integer ? strtoll(at, NULL, 10) != 0 && errno == ERANGE : isinf(strtod(at, NULL));
    text_add(out, is_too_large ? "\"" : "");
    text_put(out, text_between(at, end));
    text_add(out, is_too_large ? "\"" : "");
    return end;
}

json_t *sim_json_lenient(text_view text, size_t flags) {
    if (text.len == 0) {
        return NULL;
    }
    flags |= JSON_ALLOW_NUL | JSON_DECODE_ANY;
    json_t *value = wg_json_tree(text.ptr, text.len, flags, NULL);
    if (value != NULL || memchr(text.ptr, '\0', text.len) != NULL) {
        return value;
    }
    struct text valid = {0}, repaired = {0};
    sim_put_valid_utf8(&valid, text);
    for (const char *at = text_terminate(&valid); *at != '\0';) {
        if (*at == '"') {
            at = repair_string(at, &repaired);
        } else if (*at == '-' || isdigit((unsigned char)*at)) {
            at = repair_number(at, &repaired);
        } else {
            text_put(&repaired, (text_view){at++, 1});
        }
    }
    value = json_loadb(repaired.ptr, repaired.len, flags, NULL);
    text_free(&valid);
    text_free(&repaired);
    return value;
}
