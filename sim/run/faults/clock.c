/* The faults that put a broker's clocks wrong: jumps and drifts add up. */
#include "sim/run/cluster/cluster.h"

#include "sim/run/faults/active.h"

static const char *const ends[] = {"returns", "stays"};

static void add_jump(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    sum->clock_jumped += (int64_t)fault->action.params[0];
}

static void end_jump(struct sim_cluster *c, const struct sim_active_fault *fault) {
    bool stays = fault->action.params[1] != 0;
    if (stays) {
        c->brokers[fault->action.node]->clock.stuck += (int64_t)fault->action.params[0];
    }
}

static uint64_t felt_jump(const struct sim_cluster *c) { return c->felt.jumped_jobs; }

static void add_drift(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    sum->clock_ppm += (int64_t)fault->action.params[0];
}

static uint64_t felt_drift(const struct sim_cluster *c) { return c->felt.drifted_jobs; }

const struct sim_fault_row sim_faults_of_clock[] = {
    {.kind = SIM_FAULT_CLOCK_JUMP,
     .name = "clock.jump",
     .effect = "The broker's wall clock jumps; its monotonic clock does not.",
     .healing = "The wall clock jumps back, or with `then: stays` keeps its offset until the chaos "
                "phase ends.",
     .targets = SIM_TARGETS_BROKER,
     .params = {{"by", SIM_UNIT_SIGNED_DURATION, (uint64_t)WG_MS,
                 (uint64_t)(366 * 24 * 60 * WG_MINUTE), (uint64_t)(60 * WG_MINUTE), NULL, false,
                 (uint64_t)(10 * WG_MS), (uint64_t)(24 * 60 * WG_MINUTE)},
                SIM_PARAM_WORD("then", ends)},
     .end = end_jump,
     .add = add_jump,
     .felt = felt_jump},
    {.kind = SIM_FAULT_CLOCK_DRIFT,
     .name = "clock.drift",
     .effect = "The broker's clocks and timers run fast, or slow if the value is negative.",
     .healing = "The clocks run at normal speed again; the wall clock is corrected when the chaos "
                "phase ends.",
     .targets = SIM_TARGETS_BROKER,
     .params = {{"ppm", SIM_UNIT_PPM, 1, 500000, 200, NULL, false, 10, 200000}},
     .holds_up = true,
     .add = add_drift,
     .felt = felt_drift},
    {.name = NULL}};
