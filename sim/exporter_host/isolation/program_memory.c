/* See program_memory.h. Samples are recorded, so that a replay has the same verdict. */
#include "sim/exporter_host/isolation/program_memory.h"

#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/os/real_time.h"

#include <inttypes.h>
#include <string.h>

#define RESPONSE_MS 10000

/* Python responds in a signal handler, and may need the file tracer meanwhile. */
static struct sim_memory_sample measure(const struct sim_program_pipe *pipe) {
    struct sim_memory_sample sample = {.is_heap = sim_side_channel_ask_for_heap(pipe->side)};
    if (!sample.is_heap) {
        sample.bytes = sim_resident_bytes(pipe->pid);
        return sample;
    }
    int64_t deadline = sim_real_time_ms() + RESPONSE_MS;
    while (!sim_side_channel_take_heap(pipe->side, &sample.bytes) &&
           sim_real_time_ms() < deadline && !sim_child_is_dead(pipe->pid)) {
        sim_watchers_wait(&pipe->caller->port->watchers, NULL, -1, 0, 1);
    }
    return sample;
}

struct sampling {
    const struct sim_program_pipe *pipe;
    struct sim_memory_sample sample;
};

static text_view take_sample(void *self) {
    struct sampling *sampling = self;
    sampling->sample = measure(sampling->pipe);
    return SIM_BYTES_OF(sampling->sample);
}

struct sim_memory_sample sim_program_memory_measure(const struct sim_program_pipe *pipe) {
    struct sampling own = {pipe, {.bytes = -1}};
    struct sim_plugin_tape *tape = pipe->caller->port->options.tape;
    sim_entry_to_value(sim_observe(tape, SIM_TAPE_MEMORY, take_sample, &own), &own.sample,
                       sizeof own.sample);
    return own.sample;
}

void sim_program_memory_check(struct sim_program_memory *memory, struct wg_exporter_ctx *ctx,
                              struct sim_memory_sample sample, uint64_t instances) {
    struct sim_growth *growth = &memory->growth;
    uint64_t limit = ctx->port->options.max_backlog;
    if (sample.bytes < 0 || (growth->count > 0 && growth->is_heap != (sample.is_heap != 0))) {
        memory->is_over = true;
        return;
    }
    growth->is_heap = sample.is_heap != 0;
    sim_growth_add(growth, sample.bytes);
    struct sim_growth_finding finding =
        sim_growth_judge(growth, instances * (limit == 0 ? SIM_GROWTH_DEFAULT_KEPT : limit));
    if (finding.verdict != SIM_GROWTH_UNMEASURED) {
        ctx->port->exporters[ctx->exporter].growth = finding;
    }
    if (finding.verdict == SIM_GROWTH_LEAKS) {
        memory->is_over = true;
        sim_plugin_breach(ctx, SIM_BREACH_MEMORY_GROWS, 0,
                          "keeps about %" PRId64 " bytes for each record: its live heap has grown "
                          "throughout %" PRIu64 " records, although it acknowledged them",
                          finding.rate, growth->records);
    }
}
