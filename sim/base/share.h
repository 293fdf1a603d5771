/* A part of a quantity, without an overflow on the way. */
#ifndef SIM_BASE_SHARE_H
#define SIM_BASE_SHARE_H

#include <stdint.h>

static inline uint64_t sim_share_of(uint64_t whole, uint64_t per_million) {
    return (uint64_t)((unsigned __int128)whole * per_million / 1000000);
}

#endif
