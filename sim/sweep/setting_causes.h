/* Finds the settings and the other exporters that cause a figure of a run (why.h). */
#ifndef SIM_SWEEP_SETTING_CAUSES_H
#define SIM_SWEEP_SETTING_CAUSES_H

#include "reports/why/why.h"
#include "sim/scenario/stated_settings.h"
#include "sim/sweep/trials.h"

/* What the subjects of one run share. */
struct cli_setting_search {
    struct cli_trials *trials;
    struct sim_settings settings;
    /* Runs the trial if the budget allows it; false otherwise. */
    bool (*run)(void *ctx, struct cli_trial *trial);
    void *ctx;
    struct cli_setting_trial *made; /* the latest first */
};

/* How many settings and exporters could cause it. */
uint32_t cli_setting_suspects(struct cli_setting_search *search,
                              const struct wg_why_subject *subject);
/* Adds `settings` to an answer that has its `without`. Returns whether all were examined. */
bool cli_add_setting_causes(struct cli_setting_search *search, const struct wg_why_subject *subject,
                            struct json_t *answer);
void cli_setting_search_done(struct cli_setting_search *search);

#endif
