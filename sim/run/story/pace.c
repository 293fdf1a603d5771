/* See pace.h. Batches and bursts make a queue rise and fall, so only its troughs are compared: the
 * shortest length in each third of the samples. */
#include "sim/run/story/pace.h"

#include <string.h>

enum { PARTS = 3, SHORTEST_PART = 3, LEAST_GROWTH_PERCENT = 2, LEAST_SECONDS_BEHIND = 2 };

void sim_pace_add(struct sim_pace *pace, struct sim_pace_sample sample) {
    const struct sim_pace_sample *last = &pace->samples[pace->count > 0 ? pace->count - 1 : 0];
    if (sample.arrived < last->arrived || sample.left < last->left) { /* as after a restore */
        pace->count = 0;
    }
    if (pace->count == SIM_PACE_SECONDS) {
        memmove(pace->samples, pace->samples + 1, --pace->count * sizeof sample);
    }
    sample.left = sample.left < sample.arrived ? sample.left : sample.arrived;
    pace->samples[pace->count++] = sample;
}

static uint64_t trough_of(const struct sim_pace_sample *samples, uint32_t count) {
    uint64_t least = UINT64_MAX;
    for (uint32_t i = 0; i < count; i++) {
        uint64_t length = samples[i].arrived - samples[i].left;
        least = length < least ? length : least;
    }
    return least;
}

bool sim_pace_falls_behind(const struct sim_pace *pace, struct sim_shortfall *ret_shortfall) {
    if (pace->count < PARTS * SHORTEST_PART) {
        *ret_shortfall = pace->earlier;
        return pace->earlier.arriving > 0;
    }
    uint32_t start = 0; /* after an outage, it may still be backing off */
    while (start + 1 < pace->count && pace->samples[start + 1].left == pace->samples[0].left) {
        start++;
    }
    uint32_t part = (pace->count - start) / PARTS;
    if (part < SHORTEST_PART) {
        return false;
    }
    uint32_t count = PARTS * part;
    const struct sim_pace_sample *first = &pace->samples[pace->count - count];
    uint64_t arrived = first[count - 1].arrived - first->arrived;
    uint64_t least_growth = arrived / PARTS * LEAST_GROWTH_PERCENT / 100, trough = 0;
    for (const struct sim_pace_sample *own = first; own < first + count; own += part) {
        uint64_t before = trough;
        trough = trough_of(own, part);
        if (own[part - 1].left == own->left || (own > first && trough <= before + least_growth)) {
            return false;
        }
    }
    *ret_shortfall = (struct sim_shortfall){arrived / (count - 1),
                                            (first[count - 1].left - first->left) / (count - 1)};
    return trough > LEAST_SECONDS_BEHIND * ret_shortfall->arriving &&
           ret_shortfall->leaving < ret_shortfall->arriving;
}

void sim_pace_interrupt(struct sim_pace *pace) {
    struct sim_shortfall rates;
    pace->earlier = sim_pace_falls_behind(pace, &rates) ? rates : (struct sim_shortfall){0};
    pace->count = 0;
}
