/* Leaks are looked for at the end of a run, while all that the simulator has is still in use: what
 * nothing points to then, a plugin has lost. Isolated ones were checked when their processes ended.
 */
#include "sim/run/sanitizer.h"

#include "exporters/loader/debugger.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/run/cluster/cluster.h"

#include <errno.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

/* A child tries it. _Fork runs no handlers, which would count it as the plugin's fork. */
static bool may_use_ptrace(void) {
    pid_t child = _Fork();
    if (child == 0) {
        _exit(ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0 ? 0 : 1);
    }
    int status = 1;
    while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    return status == 0;
}

/* LeakSanitizer stops the process as a debugger does, so there cannot be both. If it may not use
 * ptrace, it ends the process. */
static enum wg_leak_outcome find_leaks_here(const struct sim_cluster *c) {
    static bool is_permitted;
    if (c->run->until_traps || wg_debugger_is_enabled()) {
        return WG_LEAKS_UNCHECKED;
    }
    is_permitted = is_permitted || may_use_ptrace();
    return is_permitted ? wg_sanitizer_find_leaks() : WG_LEAKS_UNCHECKED;
}

static text_view one_byte(void *byte) { return (text_view){byte, 1}; }

static enum wg_leak_outcome isolated_leaks(struct sim_plugin_port *port) {
    void *outcome = &port->leak_outcome;
    sim_entry_to_value(sim_observe(port->options.tape, SIM_TAPE_LEAK_OUTCOME, one_byte, outcome),
                       outcome, 1);
    return (enum wg_leak_outcome)port->leak_outcome;
}

/* The shared objects of one process share their heap, so one of several cannot be blamed. */
static void judge(struct sim_cluster *c, bool is_isolated) {
    struct sim_violation violation = {
        .invariant = "plugin-memory",
        .blame = SIM_BLAME_PLUGIN,
        .at = c->now,
        .message = "memory leak: an allocation is unreachable and was not freed"};
    uint32_t plugins = 0;
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        const struct sim_exporter_options *exporter = &c->scenario->exporters[i];
        if (exporter->path != NULL && exporter->program_json == NULL &&
            (exporter->isolated != 0) == is_isolated) {
            violation.exporter = plugins++ == 0 ? (int32_t)i : -1;
        }
    }
    if (plugins == 0) {
        return;
    }
    enum wg_leak_outcome outcome = is_isolated ? isolated_leaks(c->port) : find_leaks_here(c);
    if (outcome == WG_LEAKS_FOUND) {
        sim_judges_report(c->judges, sim_reason("leak"), &violation);
    }
    sim_judges_not_checked_because(
        c->judges, SIM_UNCHECKED_UNCHECKED_LEAKS, violation.exporter, SIM_LEAKS_NOT_CHECKED,
        outcome == WG_LEAKS_UNCHECKED);
}

void sim_sanitizer_judge(struct sim_cluster *c) {
    judge(c, false);
    judge(c, true);
}
