/* Values drawn from a fuzzer's input, with a bias towards boundaries. When the input is used up, a
 * generator that it has seeded continues, so a short input gives a complete case too. */
#ifndef FUZZ_ORACLE_DRAW_H
#define FUZZ_ORACLE_DRAW_H

#include "fuzz/fuzz.h"

#define COUNT_OF(array) (sizeof(array) / sizeof *(array))
#define DRAW_FROM(array) ((array)[draw_below(COUNT_OF(array))])

void draw_begin(const uint8_t *data, size_t size);
/* Frees all scratch memory. */
void draw_end(void);

/* Zeroed, and of exactly this size, so that a sanitizer sees any access beyond it. */
void *scratch(size_t size);
struct wg_bytes scratch_copy(struct wg_bytes bytes);
struct wg_writer scratch_writer(size_t room);

/* Bytes that grow in scratch memory. */
struct output {
    uint8_t *ptr;
    size_t len, capacity;
};
void put_bytes(struct output *out, struct wg_bytes bytes);
void put_text(struct output *out, const char *text);
void put_format(struct output *out, const char *format, ...) __attribute__((format(printf, 2, 3)));
void put_le(struct output *out, uint64_t number, uint32_t width);
void put_be(struct output *out, uint64_t number, uint32_t width);
static inline struct wg_bytes bytes_in(const struct output *out) {
    return wg_bytes_of(out->ptr, out->len);
}

uint32_t draw_below(size_t bound);
bool draw_one_in(uint32_t n);
uint64_t draw_bits(void);
int64_t draw_int(void);
double draw_double(void);
uint32_t draw_length(uint32_t most);
struct wg_bytes draw_noise(uint32_t len);
struct wg_bytes draw_binary(uint32_t most);
/* Plain characters, with a few special ones at any offset; not always valid UTF-8. */
struct wg_bytes draw_text(uint32_t most);
/* A copy that is cut short or has a changed byte, mostly among the first `head` ones. */
struct wg_bytes draw_damaged(struct wg_bytes bytes, uint32_t head);

#endif
