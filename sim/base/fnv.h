/* FNV-1a, for values that are stored and so must not change, and for code that may not depend on
 * the engine. All other code uses wg_hash_bytes. */
#ifndef SIM_BASE_FNV_H
#define SIM_BASE_FNV_H

#include <stddef.h>
#include <stdint.h>

#define SIM_FNV_EMPTY UINT64_C(0xcbf29ce484222325)

static inline uint64_t sim_fnv(uint64_t hash, const void *bytes, size_t len) {
    for (size_t i = 0; i < len; i++) {
        hash = (hash ^ ((const unsigned char *)bytes)[i]) * UINT64_C(0x100000001b3);
    }
    return hash;
}

#endif
