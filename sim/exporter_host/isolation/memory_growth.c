/* Decides from samples whether memory grows with the records (memory_growth.h). */
#include "sim/exporter_host/isolation/memory_growth.h"

#include <stddef.h>

enum { PARTS = 6, SHORTEST_STEP = 150, STEPS_PER_DOUBLING = 16 };
enum { HEAP_TOLERANCE = 16, RESIDENT_TOLERANCE = 128 };
/* Thousandths of the records. Samples after END are compared with those before half of it, so a
 * buffer that grows by doubling its capacity grows in between. */
enum { EARLIER = 240, MIDDLE = 400, END = 875 };

bool sim_growth_wants_sample(const struct sim_growth *growth) {
    uint64_t last = growth->count == 0 ? 0 : growth->samples[growth->count - 1].records;
    uint64_t step = last / STEPS_PER_DOUBLING;
    return growth->count < SIM_GROWTH_SAMPLES_MAX &&
           growth->records - last >= (step > SHORTEST_STEP ? step : SHORTEST_STEP);
}

void sim_growth_add(struct sim_growth *growth, int64_t bytes) {
    growth->samples[growth->count++] = (struct sim_growth_sample){growth->records, bytes};
}

/* Of the samples in this range of the records, given in thousandths. false: it has none. */
static bool find_lowest(const struct sim_growth *growth, uint64_t from, uint64_t to,
                        int64_t *ret_bytes) {
    bool is_found = false;
    for (uint32_t i = 0; i < growth->count; i++) {
        const struct sim_growth_sample *sample = &growth->samples[i];
        uint64_t at = (sample->records - 1) * 1000 / growth->records;
        if (at >= from && at < to && (!is_found || sample->bytes < *ret_bytes)) {
            *ret_bytes = sample->bytes;
            is_found = true;
        }
    }
    return is_found;
}

static bool rises_in_every_part(const struct sim_growth *growth, int64_t tolerance) {
    int64_t before = 0, lowest = 0;
    for (uint64_t part = 0; part < PARTS; part++, before = lowest) {
        if (!find_lowest(growth, part * 1000 / PARTS, (part + 1) * 1000 / PARTS, &lowest) ||
            (part > 0 && (lowest - before) / (int64_t)(growth->records / PARTS) < tolerance)) {
            return false;
        }
    }
    return true;
}

struct sim_growth_finding sim_growth_judge(const struct sim_growth *growth, uint64_t kept) {
    struct sim_growth_finding finding = {
        .is_heap = growth->is_heap,
        .tolerance = growth->is_heap ? HEAP_TOLERANCE : RESIDENT_TOLERANCE};
    int64_t earlier = 0, middle = 0, end = 0;
    if (growth->records < SIM_GROWTH_RECORDS_MIN ||
        !find_lowest(growth, EARLIER, MIDDLE, &earlier) ||
        !find_lowest(growth, END, 1000, &end)) {
        return finding;
    }
    find_lowest(growth, MIDDLE, END / 2, &middle);
    bool is_leak = growth->is_heap && growth->records >= SIM_GROWTH_KEPT_FACTOR * kept &&
                   rises_in_every_part(growth, finding.tolerance);
    /* The higher of two ranges, so that one unusually empty buffer does not look like growth. */
    int64_t base = earlier > middle ? earlier : middle;
    finding.rate = (end - base) / (int64_t)(growth->records * (END - MIDDLE) / 1000);
    finding.verdict = is_leak                             ? SIM_GROWTH_LEAKS
                      : finding.rate >= finding.tolerance ? SIM_GROWTH_RISING
                                                          : SIM_GROWTH_BOUNDED;
    return finding;
}
