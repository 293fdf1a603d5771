/* See varied_text.h. Each number of SplitMix64 gives eight letters, from A to P or a to p. */
#include "sim/base/varied_text.h"

#include <endian.h>
#include <string.h>

static uint64_t next(uint64_t *state) {
    uint64_t z = *state += 0x9E37'79B9'7F4A'7C15;
    z = (z ^ z >> 30) * 0xBF58'476D'1CE4'E5B9;
    z = (z ^ z >> 27) * 0x94D0'49BB'1331'11EB;
    return z ^ z >> 31;
}

static uint64_t next_letters(uint64_t *state) {
    constexpr uint64_t EACH_BYTE = 0x0101'0101'0101'0101;
    return htole64((next(state) & 0x2f * EACH_BYTE) + 'A' * EACH_BYTE);
}

void sim_fill_varied_text(void *text, size_t len, uint64_t seed) {
    uint64_t state = next(&seed), letters;
    size_t done = 0;
    for (; len - done >= sizeof letters; done += sizeof letters) {
        letters = next_letters(&state);
        memcpy((char *)text + done, &letters, sizeof letters);
    }
    letters = next_letters(&state);
    memcpy((char *)text + done, &letters, len - done);
}
