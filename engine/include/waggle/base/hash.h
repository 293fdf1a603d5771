/* A fast 64-bit mixing hash for state rows, digests and run hashes: not cryptographic, the same on
 * every machine and compiler. */
#ifndef WG_BASE_HASH_H
#define WG_BASE_HASH_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

static inline uint64_t wg_hash_mix(uint64_t a, uint64_t b) {
    __uint128_t product = (__uint128_t)(a ^ 0x9E3779B97F4A7C15u) * (b ^ 0xD1B54A32D192ED03u);
    return (uint64_t)product ^ (uint64_t)(product >> 64);
}

/* Little-endian whatever the machine; one load where it is little-endian itself. */
static inline uint64_t wg_hash_load8(const uint8_t *p) {
#if __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__
    uint64_t v;
    memcpy(&v, p, 8);
    return v;
#else
    uint64_t v = 0;
    for (unsigned i = 0; i < 8; i++) {
        v |= (uint64_t)p[i] << (8 * i);
    }
    return v;
#endif
}

static inline uint64_t wg_hash_bytes(const void *bytes, size_t len, uint64_t seed) {
    const uint8_t *p = bytes;
    uint64_t h = wg_hash_mix(seed, len);
    if (len >= 8) {
        const uint8_t *last = p + len - 8;
#pragma GCC unroll 4
        for (; p <= last; p += 8) {
            h = wg_hash_mix(h, wg_hash_load8(p));
        }
        /* What is left are the upper bytes of the last word. Two shifts, as one by 64 is none. */
        return wg_hash_mix(h, wg_hash_load8(last) >> 8 >> (56 - 8 * (len % 8)));
    }
    uint64_t tail = 0;
    for (unsigned i = 0; i < len; i++) {
        tail |= (uint64_t)p[i] << (8 * i);
    }
    return wg_hash_mix(h, tail);
}

static inline uint64_t wg_digest_step(uint64_t digest, const uint8_t *p) {
    __uint128_t product =
        (__uint128_t)(wg_hash_load8(p) ^ 0xD1B54A32D192ED03u) * (wg_hash_load8(p + 8) ^ digest);
    return (uint64_t)product ^ (uint64_t)(product >> 64);
}

/* Twice as many bytes a step as wg_hash_bytes, whose numbers are stored and steer runs. These are
 * only compared with each other, so a later release may give other ones. */
static inline uint64_t wg_digest_bytes(const void *bytes, size_t len, uint32_t seed) {
    if (len < 16) {
        return wg_hash_bytes(bytes, len, seed);
    }
    const uint8_t *p = bytes, *last = p + len - 16;
    uint64_t digest = ((uint64_t)seed << 32 | len) * 0x9E3779B97F4A7C15u;
    if (len > 128) { /* two chains, so that a multiplication need not wait for the one before */
        uint64_t other = ~digest;
        for (const uint8_t *end = last - 48; p < end; p += 64) {
            digest = wg_digest_step(wg_digest_step(digest, p), p + 32);
            other = wg_digest_step(wg_digest_step(other, p + 16), p + 48);
        }
        digest = wg_hash_mix(digest, other);
    }
    for (; p < last; p += 16) {
        digest = wg_digest_step(digest, p);
    }
    return wg_digest_step(digest, last); /* may overlap the one before */
}

#endif
