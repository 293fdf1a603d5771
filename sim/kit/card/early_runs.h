/* Runs that start before their case has its turn. They decide nothing, and a failure among them is
 * not confirmed, until that case takes them as its own. */
#ifndef SIM_KIT_EARLY_RUNS_H
#define SIM_KIT_EARLY_RUNS_H

#include "sim/kit/card/trials.h"

/* The same runs, but their results are only kept. */
struct kit_trials kit_early_trials(struct kit_trials later);
/* Whether one has hung or ended in an error, as each further one might. */
bool kit_early_runs_should_stop(const struct kit_test *test);
/* The finished run of the scenario with that name, or NULL. */
const struct cli_job *kit_early_run(const struct kit_test *test, const char *name);
/* For a `make`: hands that run over. false: the caller has to make the job. */
bool kit_take_early_run(struct kit_test *test, const char *name, struct cli_job *ret_job);
void kit_early_runs_done(struct kit_test *test);

#endif
