/* See operation_kinds.h. */
#include "sim/base/operation_kinds.h"

#include "sim/base/fnv.h"

uint64_t sim_operation_kind(uint64_t kind, text_view text) {
    for (size_t i = 0; i < text.len; i++) {
        uint8_t c = (uint8_t)text.ptr[i];
        if (c < '0' || c > '9') {
            kind = sim_fnv(kind, &c, 1);
        }
    }
    return kind;
}

bool sim_operation_kinds_add(struct sim_operation_kinds *kinds, uint64_t kind) {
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
