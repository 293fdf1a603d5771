/* SHA-1, by which Redis names scripts. The proxy must work without optional libraries. */
#ifndef SIM_WIRE_SHA1_H
#define SIM_WIRE_SHA1_H

#include "sim/base/text.h"

/* The first 64 bits of the digest. */
uint64_t sim_sha1_start(text_view message);

#endif
