/* Leaks are looked for at the end of a run, while all that the simulator has is still in use: what
 * nothing points to then, a plugin has lost. */
#include "sim/run/sanitizer.h"

#include "sim/run/cluster/cluster.h"

void sim_sanitizer_judge(struct sim_cluster *c) {
    struct sim_violation violation = {
        .invariant = "plugin-memory",
        .blame = SIM_BLAME_PLUGIN,
        .at = c->now,
        .message = "memory leak: an allocation is unreachable and was not freed (LeakSanitizer "
                   "prints its stack trace on standard error)"};
    uint32_t plugins = 0;
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        if (c->scenario->exporters[i].path != NULL && c->scenario->exporters[i].isolated == 0) {
            violation.exporter = plugins++ == 0 ? (int32_t)i : -1;
        }
    }
    /* It stops the process as a debugger does, so there cannot be both. */
    bool possible = sim_sanitizer_is_loaded() && !c->run->until_traps;
    if (plugins > 0 && possible && sim_sanitizer_find_leaks() != 0) {
        sim_judges_report(c->judges, sim_reason("leak"), &violation);
    }
}
