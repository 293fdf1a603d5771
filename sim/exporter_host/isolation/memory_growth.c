/* Decides from samples whether memory grows with the records (memory_growth.h). */
#include "sim/exporter_host/isolation/memory_growth.h"

#include <stddef.h>

enum { PARTS = 6, SHORTEST_STEP = 150, STEPS_PER_DOUBLING = 16 };
enum { HEAP_TOLERANCE = 16, RESIDENT_TOLERANCE = 128 };

bool sim_growth_wants_sample(const struct sim_growth *growth) {
    uint64_t last = growth->count == 0 ? 0 : growth->samples[growth->count - 1].records;
    uint64_t step = last / STEPS_PER_DOUBLING;
    return growth->count < SIM_GROWTH_SAMPLES_MAX &&
           growth->records - last >= (step > SHORTEST_STEP ? step : SHORTEST_STEP);
}

void sim_growth_add(struct sim_growth *growth, int64_t bytes) {
    growth->samples[growth->count++] = (struct sim_growth_sample){growth->records, bytes};
}

/* false: some part has no sample. */
static bool find_lowest(const struct sim_growth *growth, int64_t lowest[PARTS]) {
    uint32_t found = 0;
    for (uint32_t i = 0; i < growth->count; i++) {
        const struct sim_growth_sample *sample = &growth->samples[i];
        uint64_t part = (sample->records - 1) * PARTS / growth->records;
        if ((found >> part & 1) == 0 || sample->bytes < lowest[part]) {
            lowest[part] = sample->bytes;
        }
        found |= 1u << part;
    }
    return found == (1u << PARTS) - 1;
}

struct sim_growth_finding sim_growth_judge(const struct sim_growth *growth, uint64_t kept) {
    struct sim_growth_finding finding = {
        .is_heap = growth->is_heap,
        .tolerance = growth->is_heap ? HEAP_TOLERANCE : RESIDENT_TOLERANCE};
    int64_t lowest[PARTS] = {0};
    if (growth->records < SIM_GROWTH_RECORDS_MIN || !find_lowest(growth, lowest)) {
        return finding;
    }
    int64_t part_records = (int64_t)(growth->records / PARTS);
    bool is_leak = growth->is_heap && growth->records >= SIM_GROWTH_KEPT_FACTOR * kept;
    for (size_t part = 1; part < PARTS; part++) {
        is_leak = is_leak && (lowest[part] - lowest[part - 1]) / part_records >= finding.tolerance;
    }
    /* The higher of two parts, so that one unusually empty buffer does not look like growth. */
    const int64_t *middle = &lowest[PARTS / 2 - 1];
    int64_t base = middle[0] > middle[1] ? middle[0] : middle[1];
    finding.rate = (lowest[PARTS - 1] - base) / ((PARTS / 2 - 1) * part_records);
    finding.verdict = is_leak                             ? SIM_GROWTH_LEAKS
                      : finding.rate >= finding.tolerance ? SIM_GROWTH_RISING
                                                          : SIM_GROWTH_BOUNDED;
    return finding;
}
