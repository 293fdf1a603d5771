/* From a scenario that fails with a seed to a small one that fails in the same way. */
#ifndef SIM_SHRINK_SHRINK_H
#define SIM_SHRINK_SHRINK_H

#include "reports/result.h"
#include "sim/world/spec/scenario.h"

/* Who runs the candidates. */
struct shrink_runner {
    void *ctx;
    const char *path; /* under which they are read: their BPMN files are beside it */
    /* Runs `scenario`, which was read from `text`. False, without a result: no more runs. */
    bool (*run)(void *ctx, const char *text, const struct sim_scenario *scenario, uint64_t seed,
                struct wg_run_result *ret_result);
    /* Is called once the faults and records are minimal, before the less important load is reduced.
     * `failed` is a run of `scenario`. May be NULL. */
    void (*explain)(void *ctx, const struct sim_scenario *scenario,
                    const struct wg_run_result *failed);
};

enum shrink_passes {
    SHRINK_THOROUGH,
    SHRINK_INPUTS, /* few runs: only what changes the explanation of an exporter's failure */
    SHRINK_INPUTS_THEN_THOROUGH
};

struct shrink_input {
    const struct sim_scenario *scenario;
    const struct wg_run_result *failed;    /* a run of it */
    const struct sim_fault_options *drawn; /* by the nemesis in that run */
    uint32_t drawn_count;
    enum shrink_passes passes;
};

struct shrink_output {
    char *text; /* YAML, to be freed */
    uint64_t seed;
    uint32_t faults;
    bool has_nemesis; /* its faults, written down, did not fail */
    bool cut_short;   /* by the runner: it may get smaller */
    bool is_smaller;  /* than the input */
    /* Only after the passes for inputs. */
    bool is_minimal;     /* none of its faults, steps and records can be removed */
    bool ignores_values; /* it also fails if its generated records have default values */
};

/* Why the failure of this run cannot be shrunk, or NULL. */
const char *shrink_obstacle(const struct sim_scenario *scenario, const struct wg_run_result *run);
/* The same input and results give the same output. False: no candidate failed in that way. */
bool shrink_scenario(const struct shrink_input *input, const struct shrink_runner *runner,
                     struct shrink_output *ret_output);

#endif
