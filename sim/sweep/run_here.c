/* A run in the process that was started: breakpoints are set there, and a debugger does not follow
 * into workers. Nothing limits its memory, nothing ends it while somebody reads, and a crash is his
 * to look at. The run is the same as in a worker. */
#include "sim/base/safe_output.h"
#include "sim/sweep/run_here.h"
#include "sim/run/run.h"
#include "sim/sweep/progress.h"
#include "waggle/env.h"

#include <stdlib.h>
#include <string.h>

bool cli_is_debugged(void) {
    static const char key[] = "TracerPid:";
    char line[256];
    long tracer = 0;
    FILE *status = fopen("/proc/self/status", "r");
    while (status != NULL && fgets(line, sizeof line, status) != NULL) {
        if (strncmp(line, key, sizeof key - 1) == 0) {
            tracer = strtol(line + sizeof key - 1, NULL, 10);
        }
    }
    if (status != NULL) {
        fclose(status);
    }
    return tracer != 0;
}

void cli_run_here(struct cli_sweep *sweep) {
    const struct cli_worker_options *asked = &sweep->worker;
    struct cli_job *job = &sweep->jobs[0];
    struct sim_black_box box = {.seed = job->seed, .position = -1};
    uint32_t flags = asked->shortcuts_off;
    struct sim_run_options run = {
        .scenario = job->scenario,
        .seed = job->seed,
        .choices_path = asked->choices_path,
        .answers_path = asked->answers_path,
        .env_flags = flags | (asked->assertions_report ? WG_ENV_ASSERTIONS_REPORT : 0),
        .trace = asked->trace ? stdout : NULL,
        .trace_filter = asked->trace_filter,
        .black_box = &box,
        .until = asked->until,
        .until_traps = true,
        .perturb_memory = asked->perturb};
    int64_t began = cli_monotonic_ns();
    sim_output_unprotect();
    job->status = sim_run(&run, &job->result);
    sim_output_protect();
    job->result.wall_ns = cli_monotonic_ns() - began;
    if (job->status != SIM_RUN_OK) {
        job->result.verdict = WG_ERROR;
    }
    cli_sweep_count(sweep, job);
}
