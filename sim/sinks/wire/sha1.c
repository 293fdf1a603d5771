/* See sha1.h. The algorithm is that of FIPS 180-4. */
#include "sim/sinks/wire/sha1.h"

enum { BLOCK = 64, LENGTH_BYTES = 8, ROUNDS = 80, WORDS = 5 };

static uint32_t rotate(uint32_t word, int bits) { return word << bits | word >> (32 - bits); }

static uint8_t padded_byte(text_view message, size_t total, size_t at) {
    if (at <= message.len) {
        return at < message.len ? (uint8_t)message.ptr[at] : 0x80;
    }
    return at < total - LENGTH_BYTES ? 0 : (uint8_t)(message.len * 8 >> 8 * (total - 1 - at));
}

static uint32_t mix(size_t round, uint32_t b, uint32_t c, uint32_t d) {
    return round < 20   ? ((b & c) | (~b & d)) + 0x5a827999U
           : round < 40 ? (b ^ c ^ d) + 0x6ed9eba1U
           : round < 60 ? ((b & c) | (b & d) | (c & d)) + 0x8f1bbcdcU
                        : (b ^ c ^ d) + 0xca62c1d6U;
}

static void add_block(uint32_t sum[static WORDS], uint32_t words[static ROUNDS]) {
    uint32_t state[WORDS];
    memcpy(state, sum, sizeof state);
    for (size_t i = 0; i < ROUNDS; i++) {
        if (i >= BLOCK / 4) {
            words[i] = rotate(words[i - 3] ^ words[i - 8] ^ words[i - 14] ^ words[i - 16], 1);
        }
        uint32_t first =
            rotate(state[0], 5) + mix(i, state[1], state[2], state[3]) + state[4] + words[i];
        state[1] = rotate(state[1], 30);
        memmove(state + 1, state, sizeof state - sizeof state[0]);
        state[0] = first;
    }
    for (size_t i = 0; i < WORDS; i++) {
        sum[i] += state[i];
    }
}

uint64_t sim_sha1_start(text_view message) {
    uint32_t sum[WORDS] = {0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0};
    size_t total = ((message.len + LENGTH_BYTES) / BLOCK + 1) * BLOCK;
    for (size_t at = 0; at < total; at += BLOCK) {
        uint32_t words[ROUNDS] = {0};
        for (size_t i = 0; i < BLOCK; i++) {
            words[i / 4] = words[i / 4] << 8 | padded_byte(message, total, at + i);
        }
        add_block(sum, words);
    }
    return (uint64_t)sum[0] << 32 | sum[1];
}
