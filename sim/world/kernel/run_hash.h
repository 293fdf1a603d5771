/* The run hash: 64 bits over what judges are told, in order. How the simulator got there, by which
 * items of its queue, is no part of it. Only numbers go in, never pointers. Facts and claims are
 * folded by sim/world/fact_hash.h. */
#ifndef SIM_KERNEL_RUN_HASH_H
#define SIM_KERNEL_RUN_HASH_H

#include "waggle/base/hash.h"

#define SIM_RUN_HASH_WORDS 8

struct sim_run_hash {
    uint64_t value;
};

static inline void sim_run_hash_init(struct sim_run_hash *hash, uint64_t seed) {
    hash->value = wg_hash_mix(seed, 1);
}

/* Words are summed with odd weights, as a chain of multiplications would have each wait for the one
 * before. Every step can be undone, so runs that differ in one word never have the same hash. */
static inline void sim_run_hash_words(struct sim_run_hash *hash,
                                      const uint64_t words[SIM_RUN_HASH_WORDS]) {
    uint64_t sum = words[0] * 0x6A09E667u + words[1] * 0x3B67AE85u + words[2] * 0x3C6EF373u +
                   words[3] * 0x254FF53Bu + words[4] * 0x510E527Fu + words[5] * 0x1B05688Du +
                   words[6] * 0x5BE0CD19u + words[7] * 0x428A2F99u;
    uint64_t value = (hash->value ^ sum) * 0x9E3779B97F4A7C15u;
    hash->value = value << 32 | value >> 32; /* products carry differences upwards only */
}

#endif
