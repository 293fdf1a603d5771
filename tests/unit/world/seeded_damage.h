/* Seeded numbers, and damaged copies of a file for a fuzz target. */
#ifndef TESTS_UNIT_WORLD_SEEDED_DAMAGE_H
#define TESTS_UNIT_WORLD_SEEDED_DAMAGE_H

#include "fuzz/memory_file.h"
#include "waggle/base/hash.h"

static inline uint32_t draw(uint32_t bound) {
    static uint64_t drawn;
    return (uint32_t)(wg_hash_mix(wg_hash_mix(drawn++, 1), 2) % bound);
}

/* Damages the file more and more, and hands each state, whole and truncated, to the target. */
static inline void feed_damaged(const struct memory_file *file) {
    static const uint8_t marks[] = {0, 1, 0xff, '\n', ' ', '#', '-', '0', '9'};
    uint8_t bytes[1 << 14];
    ssize_t size = pread(file->fd, bytes, sizeof bytes, 0);
    FUZZ_CHECK(size > 0);
    for (int i = 0; i < 10; i++) {
        LLVMFuzzerTestOneInput(bytes, (size_t)size);
        LLVMFuzzerTestOneInput(bytes, draw((uint32_t)size));
        uint8_t byte = draw(2) == 0 ? marks[draw(sizeof marks)] : (uint8_t)draw(256);
        bytes[draw((uint32_t)size)] = byte;
    }
}

#endif
