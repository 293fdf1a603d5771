/* The steps of a scenario that were not simulated, failed or were delayed. This is `step_issues`
 * in results. */
#ifndef WG_REPORTS_STEPS_H
#define WG_REPORTS_STEPS_H

#include "reports/overview/overview.h"
#include "reports/phrase.h"
#include "reports/result.h"

enum wg_step_outcome {
    WG_STEP_NOT_SIMULATED,
    WG_STEP_FAILED,
    WG_STEP_DELAYED,
    WG_STEP_APPROXIMATED, /* a restore ended at another time than its `to` */
    WG_STEP_OUTCOMES
};

struct wg_step_issue {
    uint32_t step; /* from 1 */
    enum wg_step_outcome outcome;
    char *name;   /* its `do`, or its request */
    char *reason; /* for people */
    int64_t at_ns, delay_ns;
    bool expected; /* an `expect: answer` asks for that failure */
};

/* The functions below take runs in the order of their scenarios. They leave out sweeps in which
 * each seed has drawn its own steps. */

/* Adds a section with each step and outcome, and the cost of each cluster change. */
void wg_add_step_details(struct wg_overview *overview, const struct wg_run_result *runs,
                         uint32_t count);
/* The same lines about steps, without those whose outcome the scenario expects. */
void wg_each_unexpected_step(const struct wg_run_result *runs, uint32_t count,
                             void (*each)(void *ctx, const struct wg_step_issue *issue,
                                          const char *line),
                             void *ctx);
/* Whether any step, or a restore, has failed although the scenario does not expect that. */
bool wg_step_has_failed(const struct wg_run_result *run);
bool wg_restore_has_failed(const struct wg_run_result *run);
/* "1 step was not simulated", "2 steps failed"; empty if there are only expected ones, or none. */
struct wg_phrase wg_steps_phrase(const struct wg_run_result *runs, uint32_t count,
                                 enum wg_step_outcome outcome);

#endif
