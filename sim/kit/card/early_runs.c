/* See early_runs.h. */
#include "sim/kit/card/early_runs.h"

#include "sim/base/memory.h"
#include "sim/kit/card/unconfirmed.h"

#include <stdlib.h>
#include <string.h>

struct kit_early_run {
    struct cli_job job;
    bool has_reused; /* a process */
    struct kit_early_run *next;
};

static bool keep(struct kit_test *test, const struct kit_trials *trials, struct kit_trial *trial) {
    struct kit_early_run *run = sim_must_alloc(sizeof *run);
    (void)trials;
    *run = (struct kit_early_run){trial->job, trial->may_reuse, test->early_runs};
    test->early_runs = run;
    trial->job = (struct cli_job){0};
    return true;
}

struct kit_trials kit_early_trials(struct kit_trials later) {
    return (struct kit_trials){.count = later.count,
                               .is_early = true,
                               .make = later.make,
                               .take = keep,
                               .subject = later.subject,
                               .ctx = later.ctx};
}

bool kit_early_runs_should_stop(const struct kit_test *test) {
    bool should = false;
    for (const struct kit_early_run *run = test->early_runs; run != NULL; run = run->next) {
        should |= kit_failure_may_end_card(test, &run->job);
    }
    return should;
}

const struct cli_job *kit_early_run(const struct kit_test *test, const char *name) {
    const struct kit_early_run *run = test->early_runs;
    while (run != NULL && strcmp(run->job.scenario->name, name) != 0) {
        run = run->next;
    }
    return run == NULL ? NULL : &run->job;
}

/* If reuse has been switched off meanwhile, it may have caused the result. */
bool kit_take_early_run(struct kit_test *test, const char *name, struct cli_job *ret_job) {
    const struct cli_job *job = kit_early_run(test, name);
    if (job == NULL) {
        return false;
    }
    struct kit_early_run **link = &test->early_runs;
    while (&(*link)->job != job) {
        link = &(*link)->next;
    }
    struct kit_early_run *run = *link;
    bool is_valid = run->has_reused == test->command->reuses_programs;
    *link = run->next;
    if (is_valid) {
        *ret_job = run->job;
    } else {
        kit_command_job_done(&run->job, false);
    }
    free(run);
    return is_valid;
}

void kit_early_runs_done(struct kit_test *test) {
    while (test->early_runs != NULL) {
        struct kit_early_run *run = test->early_runs;
        test->early_runs = run->next;
        kit_command_job_done(&run->job, false);
        free(run);
    }
}
