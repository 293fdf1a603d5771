/* `leaks: check` for programs and JARs: memory that grows with every record (memory_growth.h). */
#ifndef SIM_EXPORTER_HOST_PROGRAM_MEMORY_H
#define SIM_EXPORTER_HOST_PROGRAM_MEMORY_H

#include "sim/exporter_host/isolation/memory_growth.h"
#include "sim/exporter_host/isolation/program_pipe.h"

struct sim_memory_sample {
    int64_t bytes;   /* -1 = unknown */
    int64_t is_heap; /* no padding, because it is recorded */
};

/* Of one process. All zero at first. */
struct sim_program_memory {
    struct sim_growth growth;
    bool is_over; /* a leak was reported, or the memory cannot be measured */
};

/* For a program without the feature `heap`: Python's live heap, or else the resident memory. */
struct sim_memory_sample sim_program_memory_measure(const struct sim_program_pipe *pipe);
/* Takes the sample for `ctx`, which is one of the process's `instances`, and reports a leak. */
void sim_program_memory_check(struct sim_program_memory *memory, struct wg_exporter_ctx *ctx,
                              struct sim_memory_sample sample, uint64_t instances);

#endif
