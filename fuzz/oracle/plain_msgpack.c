/* See plain_msgpack.h. One table of the specification's formats serves to read and to write. */
#include "fuzz/oracle/plain_msgpack.h"

#include <float.h>
#include <math.h>

/* The number of a format is its value, length or count. It follows in `width` bytes; without any,
 * it is `least` plus the distance from the first tag. Shorter formats come first. */
static const struct format {
    enum wg_mp_kind kind;
    uint32_t tag, width;
    int64_t least, most;
} formats[] = {
    {WG_MP_INT, 0x00, 0, 0, 127},           {WG_MP_INT, 0xe0, 0, -32, -1},
    {WG_MP_INT, 0xcc, 1, 0, UINT8_MAX},     {WG_MP_INT, 0xd0, 1, INT8_MIN, INT8_MAX},
    {WG_MP_INT, 0xcd, 2, 0, UINT16_MAX},    {WG_MP_INT, 0xd1, 2, INT16_MIN, INT16_MAX},
    {WG_MP_INT, 0xce, 4, 0, UINT32_MAX},    {WG_MP_INT, 0xd2, 4, INT32_MIN, INT32_MAX},
    {WG_MP_INT, 0xcf, 8, 0, INT64_MAX},     {WG_MP_INT, 0xd3, 8, INT64_MIN, INT64_MAX},
    {WG_MP_STR, 0xa0, 0, 0, 31},            {WG_MP_STR, 0xd9, 1, 0, UINT8_MAX},
    {WG_MP_STR, 0xda, 2, 0, UINT16_MAX},    {WG_MP_STR, 0xdb, 4, 0, INT32_MAX},
    {WG_MP_MAP, 0x80, 0, 0, 15},            {WG_MP_MAP, 0xde, 2, 0, UINT16_MAX},
    {WG_MP_MAP, 0xdf, 4, 0, INT32_MAX},     {WG_MP_ARRAY, 0x90, 0, 0, 15},
    {WG_MP_ARRAY, 0xdc, 2, 0, UINT16_MAX},  {WG_MP_ARRAY, 0xdd, 4, 0, INT32_MAX},
    {WG_MP_BIN, 0xc4, 1, 0, UINT8_MAX},     {WG_MP_BIN, 0xc5, 2, 0, UINT16_MAX},
    {WG_MP_BIN, 0xc6, 4, 0, INT32_MAX},     {WG_MP_NIL, 0xc0, 0, 0, 0},
    {WG_MP_BOOL, 0xc2, 0, 0, 1},            {WG_MP_FLOAT, 0xca, 4, 0, UINT32_MAX},
    {WG_MP_FLOAT, 0xcb, 8, INT64_MIN, INT64_MAX},
    {WG_MP_EXT, 0xd4, 0, 1, 2},             {WG_MP_EXT, 0xd6, 0, 4, 4},
    {WG_MP_EXT, 0xd7, 0, 8, 8},             {WG_MP_EXT, 0xd8, 0, 16, 16},
    {WG_MP_EXT, 0xc7, 1, 0, UINT8_MAX},     {WG_MP_EXT, 0xc8, 2, 0, UINT16_MAX},
    {WG_MP_EXT, 0xc9, 4, 0, INT32_MAX}};

static bool has_payload(enum wg_mp_kind kind) {
    return kind == WG_MP_STR || kind == WG_MP_BIN || kind == WG_MP_EXT;
}

bool same_token(const struct wg_mp_token *a, const struct wg_mp_token *b) {
    if (a->kind != b->kind || a->kind == WG_MP_NIL) {
        return a->kind == b->kind;
    }
    if (a->kind == WG_MP_FLOAT) {
        return wg_bytes_equal(wg_bytes_of(&a->real, 8), wg_bytes_of(&b->real, 8));
    }
    return has_payload(a->kind) ? wg_bytes_equal(a->bytes, b->bytes) : a->number == b->number;
}

bool node_is_text(const struct node *node, const char *text) {
    struct wg_bytes bytes = node->token.bytes;
    return node->token.kind == WG_MP_STR && (bytes.len == 0 || bytes.ptr[0] == (uint8_t)text[0]) &&
           wg_bytes_equal(bytes, wg_bytes_str(text));
}

/* --- reading --------------------------------------------------------------------------------- */

static const struct format *format_of(uint32_t tag) {
    for (const struct format *f = formats; f < formats + COUNT_OF(formats); f++) {
        if (tag >= f->tag && tag - f->tag <= (f->width == 0 ? f->most - f->least : 0)) {
            return f;
        }
    }
    return NULL;
}

static bool parse_token(struct wg_reader *r, struct wg_mp_token *token) {
    uint32_t tag = (uint32_t)wg_read_le(r, 1);
    const struct format *f = format_of(tag);
    if (f == NULL) {
        return false;
    }
    uint64_t bits = f->width == 0 ? (uint64_t)(f->least + (tag - f->tag)) : 0;
    for (uint32_t i = 0; i < f->width; i++) {
        uint64_t byte = wg_read_le(r, 1);
        bits = (i == 0 && f->least < 0 && byte >= 128 ? UINT64_MAX : bits) << 8 | byte;
    }
    *token = number_token(f->kind, (int64_t)bits);
    if (token->number < f->least || token->number > f->most) {
        return false;
    }
    if (has_payload(f->kind)) {
        size_t len = bits + (f->kind == WG_MP_EXT); /* with its type */
        token->bytes = wg_bytes_of(wg_read_bytes(r, len), len);
    } else if (f->kind == WG_MP_FLOAT && f->width == 4) {
        union {
            uint32_t bits;
            float real;
        } narrow = {(uint32_t)bits};
        token->real = (double)narrow.real;
    } else if (f->kind == WG_MP_FLOAT) {
        memcpy(&token->real, &bits, sizeof bits);
    }
    return !r->failed;
}

static bool parse(struct wg_reader *r, struct node *node, uint32_t depth) {
    const uint8_t *start = r->at;
    if (depth > WG_MP_MAX_DEPTH + 10 || !parse_token(r, &node->token)) {
        return false;
    }
    if (node->token.kind == WG_MP_MAP || node->token.kind == WG_MP_ARRAY) {
        node->count = (uint32_t)node->token.number * (node->token.kind == WG_MP_MAP ? 2 : 1);
        if (node->count > wg_reader_left(r)) {
            return false;
        }
        node->children = scratch(node->count * sizeof *node);
    }
    for (uint32_t i = 0; i < node->count; i++) {
        if (!parse(r, &node->children[i], depth + 1)) {
            return false;
        }
        uint32_t height = node->children[i].height + 1;
        node->height = height > node->height ? height : node->height;
    }
    node->raw = wg_bytes_of(start, (size_t)(r->at - start));
    return true;
}

const struct node *plain_parse(struct wg_bytes bytes) {
    struct wg_reader r = wg_reader_on(bytes);
    struct node *node = scratch(sizeof *node);
    return parse(&r, node, 0) ? node : NULL;
}

/* --- writing --------------------------------------------------------------------------------- */

static void write_float(struct output *out, double real, bool any_width) {
    union {
        double real;
        uint64_t bits;
    } wide = {real};
    union {
        float real;
        uint32_t bits;
    } narrow = {fabs(real) <= (double)FLT_MAX ? (float)real : 0};
    bool is_narrow = (double)narrow.real == real && !(any_width && draw_one_in(2));
    put_le(out, is_narrow ? 0xca : 0xcb, 1);
    put_be(out, is_narrow ? narrow.bits : wide.bits, is_narrow ? 4 : 8);
}

void plain_write(struct output *out, struct wg_mp_token token, bool any_width) {
    if (token.kind == WG_MP_FLOAT) {
        write_float(out, token.real, any_width);
        return;
    }
    int64_t number =
        has_payload(token.kind) ? token.bytes.len - (token.kind == WG_MP_EXT) : token.number;
    const struct format *fitting[COUNT_OF(formats)];
    uint32_t count = 0;
    for (const struct format *f = formats; f < formats + COUNT_OF(formats); f++) {
        if (f->kind == token.kind && number >= f->least && number <= f->most) {
            fitting[count++] = f;
        }
    }
    FUZZ_CHECK(count > 0);
    const struct format *f = fitting[any_width ? draw_below(count) : 0];
    put_le(out, f->tag + (f->width == 0 ? (uint64_t)(number - f->least) : 0), 1);
    put_be(out, (uint64_t)number, f->width);
    if (has_payload(token.kind)) {
        put_bytes(out, token.bytes);
    }
}

/* --- drawing --------------------------------------------------------------------------------- */

struct wg_mp_token draw_scalar(uint32_t most) {
    switch (draw_below(16)) {
    case 0:
        return number_token(WG_MP_NIL, 0);
    case 1:
        return number_token(WG_MP_BOOL, draw_below(2));
    case 2:
        return (struct wg_mp_token){.kind = WG_MP_FLOAT, .real = draw_double()};
    case 3:
        return bytes_token(WG_MP_EXT, draw_noise(1 + draw_length(most)));
    case 4:
    case 5:
        return bytes_token(WG_MP_BIN, draw_binary(most));
    case 6:
    case 7:
    case 8:
    case 9:
        return bytes_token(WG_MP_STR, draw_text(most));
    default:
        return number_token(WG_MP_INT, draw_int());
    }
}

static uint32_t draw_count(void) { return draw_one_in(24) ? 15 + draw_below(3) : draw_below(4); }

void draw_map(struct output *out, uint32_t levels) {
    uint32_t count = draw_count();
    plain_write(out, number_token(WG_MP_MAP, count), draw_one_in(4));
    for (uint32_t i = 0; i < count; i++) {
        bool is_text = !draw_one_in(32);
        plain_write(out, is_text ? bytes_token(WG_MP_STR, draw_text(20)) : draw_scalar(8), false);
        draw_value(out, count > 4 ? 0 : levels);
    }
}

void draw_value(struct output *out, uint32_t levels) {
    uint32_t kind = levels == 0 ? 0 : draw_below(4);
    if (kind < 2) {
        struct wg_mp_token token = draw_scalar(260);
        plain_write(out, token, draw_one_in(4));
    } else if (kind == 2) {
        draw_map(out, levels - 1);
    } else {
        uint32_t count = draw_count();
        plain_write(out, number_token(WG_MP_ARRAY, count), draw_one_in(4));
        for (uint32_t i = 0; i < count; i++) {
            draw_value(out, count > 4 ? 0 : levels - 1);
        }
    }
}

void draw_deep_value(struct output *out) {
    const char *level = draw_one_in(4) ? "\x81\xa0" : "\x91";
    for (uint32_t left = WG_MP_MAX_DEPTH + 1 - draw_below(6); left > 0; left--) {
        put_text(out, level);
    }
    put_text(out, draw_one_in(2) ? "\x90" : "\x01");
}

/* --- checking -------------------------------------------------------------------------------- */

static void check_tokens(struct wg_reader *r, const struct node *node) {
    struct wg_mp_token token;
    FUZZ_CHECK(wg_mp_read(r, &token) && !r->failed && same_token(&token, &node->token));
    for (uint32_t i = 0; i < node->count; i++) {
        check_tokens(r, &node->children[i]);
    }
    FUZZ_CHECK(r->at == node->raw.ptr + node->raw.len);
}

void check_msgpack(struct wg_bytes bytes) {
    const struct node *node = plain_parse(bytes);
    for (uint32_t inner = 0; inner < 2; inner++) {
        struct wg_reader r = wg_reader_on(bytes);
        struct wg_bytes raw;
        bool is_valid = node != NULL && node->height <= WG_MP_MAX_DEPTH - inner;
        FUZZ_CHECK((inner ? wg_mp_skip_inner(&r, &raw) : wg_mp_skip(&r, &raw)) == is_valid);
        FUZZ_CHECK(r.failed == !is_valid);
        FUZZ_CHECK(!is_valid || (raw.ptr == bytes.ptr && raw.len == node->raw.len &&
                                 r.at == raw.ptr + raw.len));
    }
    struct wg_reader ours = wg_reader_on(bytes), plain = ours;
    if (node != NULL) {
        check_tokens(&ours, node);
        return;
    }
    /* A count is refused at once if the rest has no room for so many elements. */
    for (bool is_valid = true; is_valid;) {
        struct wg_mp_token token, expected = {0};
        is_valid = parse_token(&plain, &expected);
        size_t each = expected.kind == WG_MP_MAP ? 2 : expected.kind == WG_MP_ARRAY;
        is_valid = is_valid && each * (size_t)expected.number <= wg_reader_left(&plain);
        FUZZ_CHECK(wg_mp_read(&ours, &token) == is_valid);
        FUZZ_CHECK(!is_valid || (same_token(&token, &expected) && ours.at == plain.at));
    }
}
