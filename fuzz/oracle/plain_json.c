/* The JSON form of any MessagePack value. See plain_json.h. */
#include "fuzz/oracle/plain_json.h"

#include <inttypes.h>
#include <math.h>

/* The length of the valid sequence of several bytes at `at`, or 0. */
static uint32_t sequence_at(struct wg_bytes text, uint32_t at) {
    static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
    uint32_t len = 0;
    while ((text.ptr[at] << len & 0x80) != 0) {
        len++;
    }
    if (len < 2 || len > 4 || len > text.len - at) {
        return 0;
    }
    uint32_t point = text.ptr[at] & (0xffU >> len);
    for (uint32_t i = 1; i < len; i++) {
        if (text.ptr[at + i] >> 6 != 2) {
            return 0;
        }
        point = point << 6 | (text.ptr[at + i] & 63U);
    }
    bool is_surrogate = point >= 0xd800 && point <= 0xdfff;
    return point >= least[len] && point <= 0x10ffff && !is_surrogate ? len : 0;
}

void plain_string(struct output *out, struct wg_bytes text) {
    static const char named[] = "\"\\\b\f\n\r\t", names[] = "\"\\bfnrt";
    put_text(out, "\"");
    for (uint32_t at = 0; at < text.len;) {
        uint8_t c = text.ptr[at];
        const char *found = memchr(named, c, sizeof named - 1);
        uint32_t len = c < 0x80 ? 1 : sequence_at(text, at);
        if (found != NULL) {
            put_format(out, "\\%c", names[found - named]);
        } else if (c < 0x20) {
            put_format(out, "\\u%04X", c);
        } else {
            put_bytes(out, len > 0 ? wg_bytes_of(text.ptr + at, len) : wg_bytes_str("\ufffd"));
        }
        at += len > 0 ? len : 1;
    }
    put_text(out, "\"");
}

void plain_base64(struct output *out, struct wg_bytes bytes, enum wg_base64_form form) {
    char letters[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    if (form == WG_BASE64_URL) {
        letters[62] = '-';
        letters[63] = '_';
    }
    uint32_t count = 0;
    for (uint32_t bit = 0; bit < 8 * bytes.len; bit += 6, count++) {
        uint32_t six = 0;
        for (uint32_t i = bit; i < bit + 6; i++) {
            uint32_t byte = i / 8 < bytes.len ? bytes.ptr[i / 8] : 0U;
            six = six << 1 | (byte >> (7 - i % 8) & 1U);
        }
        put_bytes(out, wg_bytes_of(&letters[six], 1));
    }
    put_bytes(out, wg_bytes_of("==", form == WG_BASE64_URL ? 0 : (4 - count % 4) % 4));
}

/* The fewest digits that the C library reads back as `real`; returns the first one's power of ten.
 * Just above a power of two, only the upper candidate may do, although it is the farther one. */
static int shortest_digits(double real, char digits[24]) {
    for (int precision = 0;; precision++) {
        char text[48];
        snprintf(text, sizeof text, "%#.*e", precision, real);
        int power = (int)strtol(strchr(text, 'e') + 1, NULL, 10) - precision;
        text[1] = text[0];
        uint64_t nearest = strtoull(text + 1, NULL, 10);
        for (uint64_t number = nearest; number <= nearest + 1; number++) {
            snprintf(text, sizeof text, "%" PRIu64 "e%d", number, power);
            if (strtod(text, NULL) == real) {
                return power + snprintf(digits, 24, "%" PRIu64, number) - 1;
            }
        }
    }
}

static void plain_double(struct output *out, double real) {
    if (!isfinite(real)) {
        put_text(out, isnan(real) ? "\"NaN\"" : real < 0 ? "\"-Infinity\"" : "\"Infinity\"");
        return;
    }
    char digits[24];
    int power = shortest_digits(fabs(real), digits);
    int count = (int)strlen(digits);
    bool has_exponent = power < -3 || power >= 7;
    int first = has_exponent ? 0 : power; /* the place of the first digit; 0 is that of the ones */
    put_text(out, signbit(real) ? "-" : "");
    for (int place = first > 0 ? first : 0; place >= -1 || first - place < count; place--) {
        int at = first - place;
        put_format(out, "%c%s", at >= 0 && at < count ? digits[at] : '0', place == 0 ? "." : "");
    }
    if (has_exponent) {
        put_format(out, "E%d", power);
    }
}

static bool plain_container(struct output *out, const struct node *node) {
    bool is_map = node->token.kind == WG_MP_MAP;
    put_text(out, is_map ? "{" : "[");
    for (uint32_t i = 0; i < node->count; i++) {
        const struct node *child = &node->children[i];
        bool is_key = is_map && i % 2 == 0;
        put_text(out, i == 0 ? "" : is_map && !is_key ? ":" : ",");
        if (is_key && child->token.kind == WG_MP_INT) {
            put_format(out, "\"%" PRId64 "\"", child->token.number);
        } else if ((is_key && child->token.kind != WG_MP_STR) || !plain_json(out, child)) {
            return false;
        }
    }
    put_text(out, is_map ? "}" : "]");
    return true;
}

bool plain_json(struct output *out, const struct node *node) {
    const struct wg_mp_token *token = &node->token;
    switch (token->kind) {
    case WG_MP_NIL:
        put_text(out, "null");
        break;
    case WG_MP_BOOL:
        put_text(out, token->number != 0 ? "true" : "false");
        break;
    case WG_MP_INT:
        put_format(out, "%" PRId64, token->number);
        break;
    case WG_MP_FLOAT:
        plain_double(out, token->real);
        break;
    case WG_MP_STR:
        plain_string(out, token->bytes);
        break;
    case WG_MP_BIN:
    case WG_MP_EXT:
        put_text(out, "\"");
        plain_base64(out, token->bytes, WG_BASE64_STANDARD);
        put_text(out, "\"");
        break;
    case WG_MP_ARRAY:
    case WG_MP_MAP:
        return plain_container(out, node);
    }
    return true;
}
