/* See drawn_processes.h. */
#include "sim/sweep/swarm/drawn_processes.h"

#include "sim/base/memory.h"
#include "sim/sweep/swarm/bpmn.h"
#include "sim/sweep/swarm/parts.h"

#include <stdlib.h>
#include <string.h>

enum { SEGMENT_KIB = 1024 };

static bool fits(const struct swarm_draw *d, uint32_t most_records) {
    return d->w.out.len > 0 && d->processes[0].records <= most_records && !d->has_fan_out;
}

struct swarm_processes swarm_processes_of_seed(uint64_t seed, uint32_t version, bool is_bpmn,
                                               uint32_t most_records, bool may_take_days) {
    struct swarm_draw *d = sim_must_alloc(sizeof *d);
    struct sim_choices *choices = sim_choices_new(seed);
    *d = (struct swarm_draw){.version = version, .segment_kib = SEGMENT_KIB, .draws_bpmn = is_bpmn};
    sim_stream_init(&d->w.stream, choices, SIM_CONCERN_WORKLOAD, 0);
    do {
        d->w.out.len = d->process_count = 0;
        swarm_draw_processes(d);
    } while (!fits(d, most_records) ||
             (is_bpmn && !may_take_days && strstr(text_terminate(&d->bpmn), BPMN_WEEK) != NULL));
    struct swarm_processes drawn = {text_terminate(&d->w.out),
                                    is_bpmn ? text_terminate(&d->bpmn) : NULL,
                                    sim_must_copy(d->processes[0].id)};
    sim_choices_free(choices);
    free(d);
    return drawn;
}
