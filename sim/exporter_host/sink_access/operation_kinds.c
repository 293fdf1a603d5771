/* See operation_kinds.h. */
#include "sim/exporter_host/sink_access/operation_kinds.h"

#include "waggle/base/hash.h"

static uint64_t hash_without_digits(const char *text) {
    uint64_t hash = 0;
    for (; *text != '\0'; text++) {
        if (*text < '0' || *text > '9') {
            hash = wg_hash_mix(hash, (uint8_t)*text);
        }
    }
    return hash;
}

bool sim_operation_kinds_add(struct sim_operation_kinds *kinds, uint64_t *previous,
                             const char *description) {
    uint64_t own = hash_without_digits(description);
    uint64_t kind = wg_hash_mix(wg_hash_mix(0, *previous), own);
    *previous = own;
    for (uint32_t i = 0; i < kinds->count; i++) {
        if (kinds->seen[i] == kind) {
            return false;
        }
    }
    if (kinds->count == SIM_OPERATION_KINDS_MAX) {
        return false;
    }
    kinds->seen[kinds->count++] = kind;
    return true;
}
