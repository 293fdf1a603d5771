/* See draw.h. */
#include "fuzz/oracle/draw.h"

#include "waggle/base/hash.h"

#include <float.h>
#include <math.h>
#include <stdarg.h>

static struct wg_bytes input;
static uint64_t random_state;
static void **blocks;
static size_t block_count, block_capacity;

void draw_begin(const uint8_t *data, size_t size) {
    input = wg_bytes_of(data, size);
    random_state = wg_hash_bytes(data, size, 1);
}

void draw_end(void) {
    while (block_count > 0) {
        free(blocks[--block_count]);
    }
}

/* --- memory ---------------------------------------------------------------------------------- */

void *scratch(size_t size) {
    if (block_count == block_capacity) {
        block_capacity = 2 * block_capacity + 256;
        void **grown = realloc((void *)blocks, block_capacity * sizeof *blocks);
        FUZZ_CHECK(grown != NULL);
        blocks = grown;
    }
    void *block = calloc(size == 0 ? 1 : size, 1);
    FUZZ_CHECK(block != NULL);
    return blocks[block_count++] = block;
}

struct wg_writer scratch_writer(size_t room) { return wg_writer_on(scratch(room), room); }

struct wg_bytes scratch_copy(struct wg_bytes bytes) {
    struct wg_writer copy = scratch_writer(bytes.len);
    wg_write_bytes(&copy, bytes.ptr, bytes.len);
    return wg_writer_bytes(&copy);
}

void put_bytes(struct output *out, struct wg_bytes bytes) {
    if (out->ptr == NULL || out->capacity - out->len < bytes.len) {
        out->capacity = 2 * (out->len + bytes.len) + 256;
        struct wg_writer grown = scratch_writer(out->capacity);
        wg_write_bytes(&grown, out->ptr, out->len);
        out->ptr = grown.start;
    }
    if (bytes.len > 0) {
        memcpy(out->ptr + out->len, bytes.ptr, bytes.len);
    }
    out->len += bytes.len;
}

void put_text(struct output *out, const char *text) { put_bytes(out, wg_bytes_str(text)); }

void put_format(struct output *out, const char *format, ...) {
    char text[256];
    va_list arguments;
    va_start(arguments, format);
    int len = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    FUZZ_CHECK(len >= 0 && (size_t)len < sizeof text);
    put_text(out, text);
}

void put_le(struct output *out, uint64_t number, uint32_t width) {
    uint8_t bytes[8];
    wg_store_le(bytes, number, 8);
    put_bytes(out, wg_bytes_of(bytes, width));
}

void put_be(struct output *out, uint64_t number, uint32_t width) {
    while (width-- > 0) {
        put_le(out, number >> (8 * width), 1);
    }
}

/* --- numbers --------------------------------------------------------------------------------- */

static uint64_t next_random(uint64_t *state) {
    uint64_t z = *state += 0x9e3779b97f4a7c15U;
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9U;
    z = (z ^ (z >> 27)) * 0x94d049bb133111ebU;
    return z ^ (z >> 31);
}

static uint64_t draw_bytes(uint32_t count) {
    if (input.len < count) {
        return next_random(&random_state);
    }
    return wg_load_le(fuzz_take(&input, count).ptr, count);
}

uint32_t draw_below(size_t bound) {
    FUZZ_CHECK(bound > 0);
    return (uint32_t)(draw_bytes(bound <= 256 ? 1 : 4) % bound);
}

bool draw_one_in(uint32_t n) { return draw_below(n) == n - 1; }

uint64_t draw_bits(void) { return draw_bytes(8); }

int64_t draw_int(void) {
    static const uint32_t widths[] = {0, 5, 7, 8, 15, 16, 31, 32, 63};
    uint64_t number = 1;
    switch (draw_below(8)) {
    case 0:
        return (int64_t)draw_below(4) - 1;
    case 1:
        for (uint32_t digits = draw_below(19); digits > 0; digits--) {
            number *= 10;
        }
        break;
    case 2:
        number <<= draw_below(64);
        break;
    case 3:
    case 4:
        number = draw_bits();
        number >>= draw_below(64);
        break;
    default:
        number <<= DRAW_FROM(widths);
    }
    number = number + draw_below(3) - 1;
    return (int64_t)(draw_one_in(2) ? 0 - number : number);
}

double draw_double(void) {
    static const double edges[] = {0,    (double)INFINITY, (double)FLT_MAX, (double)FLT_MIN, 1e7,
                                   1e-3, (double)NAN,      DBL_MAX,         DBL_MIN,         1e23};
    char text[48];
    uint64_t bits = draw_bits();
    double number;
    switch (draw_below(6)) {
    case 0:
        number = DRAW_FROM(edges);
        break;
    case 1:
        number = (double)(float)draw_int();
        number /= 1 << draw_below(12);
        break;
    case 2:
        snprintf(text, sizeof text, "%de%d", (int)(bits % 1000) >> (bits >> 60),
                 (int)draw_below(40) - 14);
        number = strtod(text, NULL);
        break;
    case 3: /* a power of two, whose lower neighbour is nearer than its upper one */
        bits &= ~(UINT64_MAX >> 12);
        memcpy(&number, &bits, sizeof number);
        break;
    case 4:
        number = (double)(bits >> 11);
        number = number / 256 * (1 << draw_below(20));
        break;
    default:
        memcpy(&number, &bits, sizeof number);
    }
    memcpy(&bits, &number, sizeof bits);
    bits += draw_one_in(4) ? (uint64_t)draw_below(3) - 1 : 0;
    bits ^= (uint64_t)draw_one_in(4) << 63;
    memcpy(&number, &bits, sizeof number);
    return number;
}

/* --- bytes ----------------------------------------------------------------------------------- */

uint32_t draw_length(uint32_t most) {
    static const uint32_t edges[] = {1, 8, 16, 32, 32, 64, 128, 256, 256, 384, 768, 1024};
    static const uint32_t rare_edges[] = {4096, 32768, 65536, 65536};
    uint32_t kind = draw_below(16);
    uint32_t len = kind < 5    ? draw_below(12)
                   : kind < 9  ? draw_below(140)
                   : kind < 10 ? draw_below(1300)
                   : kind < 15 ? DRAW_FROM(edges) - 1
                               : DRAW_FROM(rare_edges) - 1;
    len += kind < 10 ? 0 : draw_below(3);
    return len <= most ? len : draw_below((most < 20 ? most : 20) + 1);
}

struct wg_bytes draw_noise(uint32_t len) {
    uint8_t *bytes = scratch(len);
    uint64_t state = draw_bytes(2);
    for (uint32_t at = 0; at < len; at += 8) {
        wg_store_le(bytes + at, next_random(&state), len - at < 8 ? len - at : 8);
    }
    return wg_bytes_of(bytes, len);
}

struct wg_bytes draw_binary(uint32_t most) { return draw_noise(draw_length(most)); }

static void put_special(uint8_t *at, uint32_t room) {
    static const uint8_t singles[] = {'"', '"', '\\', '\\', 0, 0x1f, ' ', 0x7f, 0x80, 0xff, '/'};
    static const uint8_t leads[] = {0xc0, 0xc1, 0xc2, 0xdf, 0xe0, 0xe1, 0xec, 0xed,
                                    0xee, 0xef, 0xf0, 0xf1, 0xf3, 0xf4, 0xf5};
    static const uint8_t tails[] = {0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf};
    uint32_t kind = draw_below(8);
    *at = kind < 3   ? DRAW_FROM(singles)
          : kind < 5 ? (uint8_t)draw_below(kind == 3 ? 32 : 256)
                     : DRAW_FROM(leads);
    uint32_t len = kind < 5 ? 1 : *at >= 0xf0 ? 4 : *at >= 0xe0 ? 3 : 2;
    for (uint32_t i = 1; i < len && i < room; i++) {
        at[i] = draw_one_in(12) ? DRAW_FROM(leads) ^ (uint8_t)(draw_below(2) << 7)
                                : DRAW_FROM(tails);
    }
}

struct wg_bytes draw_text(uint32_t most) {
    uint32_t len = draw_length(most);
    uint8_t *text = scratch(len);
    for (uint32_t i = 0, first = draw_below(26); i < len; i++) {
        text[i] = (uint8_t)('a' + (first + i) % 26);
    }
    for (uint32_t left = draw_below(3); left > 0 && len > 0; left--) {
        uint32_t at = draw_below(len);
        put_special(text + at, len - at);
    }
    return wg_bytes_of(text, len);
}

struct wg_bytes draw_damaged(struct wg_bytes bytes, uint32_t head) {
    if (bytes.len == 0) {
        return bytes;
    }
    uint32_t at = draw_below(head < bytes.len && !draw_one_in(4) ? head : bytes.len);
    uint32_t kind = draw_below(8);
    if (kind < 2) {
        uint32_t near_end = bytes.len - 1 - at % 9;
        return scratch_copy(wg_bytes_of(bytes.ptr, kind == 0 ? at : near_end));
    }
    uint8_t *copy = memcpy(scratch(bytes.len), bytes.ptr, bytes.len);
    copy[at] = (uint8_t)(kind == 2   ? copy[at] + 1U
                         : kind == 3 ? copy[at] - 1U
                         : kind == 4 ? 0U - draw_below(2)
                         : kind == 5 ? draw_below(256)
                                     : copy[at] ^ 1U << draw_below(8));
    return wg_bytes_of(copy, bytes.len);
}
