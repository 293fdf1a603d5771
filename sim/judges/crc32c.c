/* CRC32C of the judges (Castagnoli, reflected, as the journal uses it): by the processor's
 * instruction where there is one, else by a nibble table. Both give the same number. */
#include "sim/judges/wire.h"

#include <string.h>

#define POLYNOMIAL 0x82F63B78u

#if defined(__x86_64__)
#define THIRD UINT64_C(128)

/* What a third of zeros makes of each byte of the register; filled at the first use. */
static uint32_t behind_zeros[4][256];

__attribute__((target("sse4.2"), cold)) static void fill_behind_zeros(void) {
    for (uint32_t i = 0; i < 4 * 256; i++) {
        uint64_t crc = i % 256 << i / 256 * 8;
        for (uint32_t at = 0; at < THIRD; at += 8) {
            crc = __builtin_ia32_crc32di(crc, 0);
        }
        behind_zeros[i / 256][i % 256] = (uint32_t)crc;
    }
}

static inline uint64_t pass_zeros(uint64_t crc) {
    return behind_zeros[0][crc & 0xFF] ^ behind_zeros[1][crc >> 8 & 0xFF] ^
           behind_zeros[2][crc >> 16 & 0xFF] ^ behind_zeros[3][crc >> 24];
}

/* The sum is linear, so the thirds of a block need not wait for each other. */
__attribute__((target("sse4.2"))) static inline uint64_t add_block(uint64_t crc,
                                                                   const uint8_t *ptr) {
    uint64_t middle = 0, last = 0;
    if (behind_zeros[0][1] == 0) {
        fill_behind_zeros();
    }
    for (uint32_t at = 0; at < THIRD; at += 8) {
        crc = __builtin_ia32_crc32di(crc, judge_number(ptr + at, 8));
        middle = __builtin_ia32_crc32di(middle, judge_number(ptr + THIRD + at, 8));
        last = __builtin_ia32_crc32di(last, judge_number(ptr + 2 * THIRD + at, 8));
    }
    return pass_zeros(pass_zeros(crc) ^ middle) ^ last;
}

__attribute__((target("sse4.2"))) static uint32_t crc_hardware(const uint8_t *ptr, uint64_t len) {
    uint64_t crc = 0xFFFFFFFFu;
    for (; len >= 3 * THIRD; ptr += 3 * THIRD, len -= 3 * THIRD) {
        crc = add_block(crc, ptr);
    }
    for (; len >= 128; ptr += 128, len -= 128) { /* most of the short loop's work is counting */
        for (uint32_t at = 0; at < 128; at += 8) {
            crc = __builtin_ia32_crc32di(crc, judge_number(ptr + at, 8));
        }
    }
    for (; len >= 8; ptr += 8, len -= 8) {
        uint64_t word;
        memcpy(&word, ptr, 8);
        crc = __builtin_ia32_crc32di(crc, word);
    }
    uint32_t rest = (uint32_t)crc;
    for (; len > 0; ptr++, len--) {
        rest = __builtin_ia32_crc32qi(rest, *ptr);
    }
    return ~rest;
}
#define ROUND 96U /* bytes */

__attribute__((target("sse4.2"))) static inline void add_round(uint64_t lanes[3],
                                                               const uint8_t *ptr) {
#pragma GCC unroll 12
    for (size_t i = 0; i < ROUND / 8; i++) {
        lanes[i % 3] = __builtin_ia32_crc32di(lanes[i % 3], judge_number(ptr + 8 * i, 8));
    }
}

/* Every record is read once for the log and once for each exporter: one instruction a word, and
 * none waits for the one before. The last round may overlap. */
__attribute__((target("sse4.2"))) static uint64_t lanes_hardware(const uint8_t *ptr, uint64_t len) {
    if (len < ROUND) {
        return crc_hardware(ptr, len);
    }
    uint64_t lanes[3] = {0};
    const uint8_t *last = ptr + len - ROUND;
    for (; ptr < last; ptr += ROUND) {
        add_round(lanes, ptr);
    }
    add_round(lanes, last);
    return (lanes[0] << 32 | lanes[1]) + lanes[2] * UINT64_C(0xA0761D6478BD642F);
}

static bool has_instruction(void) { return __builtin_cpu_supports("sse4.2") != 0; }
#else
static uint32_t crc_hardware(const uint8_t *ptr, uint64_t len) {
    (void)ptr;
    (void)len;
    return 0;
}
static bool has_instruction(void) { return false; }
#endif

/* Bit by bit over a nibble table: small, and only for machines without the instruction. */
__attribute__((noinline))
static uint32_t crc_portable(const uint8_t *ptr, uint64_t len) {
    uint32_t table[16];
    for (uint32_t i = 0; i < 16; i++) {
        uint32_t value = i;
        for (int bit = 0; bit < 4; bit++) {
            value = (value >> 1) ^ ((value & 1) != 0 ? POLYNOMIAL : 0);
        }
        table[i] = value;
    }
    uint32_t crc = 0xFFFFFFFFu;
    for (; len > 0; ptr++, len--) {
        crc ^= *ptr;
        crc = (crc >> 4) ^ table[crc & 15];
        crc = (crc >> 4) ^ table[crc & 15];
    }
    return ~crc;
}

uint32_t judge_crc32c(const void *bytes, uint64_t len) {
    return has_instruction() ? crc_hardware(bytes, len) : crc_portable(bytes, len);
}

uint64_t judge_digest(const uint8_t *bytes, uint64_t len) {
#if defined(__x86_64__)
    if (has_instruction()) {
        return lanes_hardware(bytes, len);
    }
#endif
    uint64_t digest = 0;
    for (uint64_t at = 0; at < len; at += len - at < 8 ? 1 : 8) {
        digest ^= len - at < 8 ? bytes[at] : judge_number(bytes + at, 8);
        digest *= UINT64_C(0xA0761D6478BD642F);
        digest ^= digest >> 32;
    }
    return digest;
}
