/* See database_logs.h. */
#include "sim/kit/card/database_logs.h"

#include "sim/base/memory.h"
#include "sim/kit/target/advice.h"
#include "sim/os/files.h"

static bool is_wanted(const struct kit_test *test) {
    bool any = false;
    for (uint32_t i = 0; i < kit_family_count; i++) {
        any |= kit_family_needs_database(&kit_families[i]) &&
               kit_test_wants(test, kit_families[i].name);
    }
    return any;
}

static bool has_some(const struct kit_points *points) {
    bool any = false;
    for (uint32_t i = 0; i < points->count; i++) {
        any |= kit_family_needs_database(points->groups[i].family);
    }
    return any;
}

static const char *obstacle_in(const struct wg_run_result *run) {
    const char *excuse = kit_excuse_like(run, SIM_UNCHECKED_DB_FAULT_IMPOSSIBLE);
    return excuse != NULL ? excuse
           : run->verdict == WG_PASSED
               ? NULL
               : "a run without faults did not pass once the proxy declined TLS; turn TLS off for "
                 "tests";
}

static const char *run_log(struct kit_command *command, enum kit_log log, struct cli_job *job) {
    struct kit_plan plan = kit_database_log_plan(&command->target, log);
    char *name = cli_text("log-database-%d", (int)log + 1);
    plan.seed = command->seed;
    if (kit_command_job(command, &plan, name, true, job)) {
        kit_command_run(command, &(struct cli_sweep){.jobs = job, .job_count = 1});
    }
    kit_plan_done(&plan);
    free(name);
    return obstacle_in(&job->result);
}

char *kit_find_database_points(struct kit_test *test, const struct wg_run_result *log,
                               struct kit_points *points) {
    struct cli_job jobs[KIT_LOG_COUNT] = {0};
    const struct wg_run_result *runs[KIT_LOG_COUNT];
    const char *obstacle = NULL;
    if (test->bypass != NULL && kit_counter(log, "reached.db.connect") > 0 &&
        kit_counter(log, "reached.db.write") == 0) {
        return sim_must_copy(test->bypass);
    }
    if (kit_counter(log, "reached.tcp.request") == 0 || has_some(points) || !is_wanted(test)) {
        return NULL;
    }
    for (uint32_t i = 0; i < KIT_LOG_COUNT; i++) {
        runs[i] = &jobs[i].result;
        if (obstacle == NULL && i != KIT_LOG_REPLICATED && !kit_test_is_over(test)) {
            obstacle = run_log(test->command, (enum kit_log)i, &jobs[i]);
        }
    }
    if (obstacle == NULL) {
        kit_points_add_of_database(points, runs);
    }
    char *reason = obstacle == NULL ? NULL : sim_must_copy(obstacle);
    for (uint32_t i = 0; i < KIT_LOG_COUNT; i++) {
        kit_command_job_done(&jobs[i], false);
    }
    return reason;
}
