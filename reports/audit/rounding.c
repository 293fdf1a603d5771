/* See rounding.h. */
#include "reports/audit/rounding.h"

#define DOUBLE_BITS 53

/* The distance between the doubles around a positive number. */
static uint64_t spacing_at(int64_t number) {
    int bits = 64 - __builtin_clzll((uint64_t)number);
    return bits <= DOUBLE_BITS ? 1 : UINT64_C(1) << (bits - DOUBLE_BITS);
}

static bool is_large(int64_t number) { return number > 0 && spacing_at(number) > 1; }

void wg_rounding_observe(struct wg_rounding *file, int64_t number) {
    if (is_large(number)) {
        /* A double is printed exactly, or with as few digits as identify it, followed by zeros. */
        file->has_large = true;
        file->has_exact |= (uint64_t)number % spacing_at(number) != 0 && number % 10 != 0;
    }
}

bool wg_rounding_affects(const struct wg_rounding *file, int64_t number) {
    return !file->has_exact && file->has_large && is_large(number);
}

bool wg_rounding_is_seen(const struct wg_rounding *file) {
    return file->has_unreadable || (file->has_large && !file->has_exact);
}

uint64_t wg_rounding_candidates(int64_t number) {
    return is_large(number) ? spacing_at(number) + 1 : 1;
}
