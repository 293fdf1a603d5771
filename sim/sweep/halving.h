/* Finds the settings that cause a problem, by leaving out groups of them and halving each group
 * that makes a difference. */
#ifndef SIM_SWEEP_HALVING_H
#define SIM_SWEEP_HALVING_H

#include "reports/phrase.h"
#include "sim/scenario/stated_settings.h"

enum cli_effect {
    CLI_EFFECT_NOT_TRIED, /* the search ends */
    CLI_EFFECT_NONE,
    CLI_EFFECT_OTHER, /* better, worse or unknown; one setting may be hiding another */
    CLI_EFFECT_CURE
};

struct cli_halving {
    const struct sim_settings *settings;
    bool (*is_suspect)(void *ctx, const struct sim_setting *setting);
    /* Makes the experiment. It is not asked twice for one choice. */
    enum cli_effect (*try_without)(void *ctx, const char *choice);
    /* Gets each cause: one setting, or several that must all be left out. */
    void (*found)(void *ctx, const char *choice);
    void *ctx;
};

uint32_t cli_suspect_count(const struct cli_halving *halving);
/* Returns whether the search was completed. */
bool cli_halve(const struct cli_halving *halving);

/* A loop over the chosen settings. */
#define CLI_FOR_CHOSEN(one, settings, choice)                                                      \
    for (const struct sim_setting *one = (settings)->all;                                          \
         one < (settings)->all + (settings)->count; one++)                                         \
        if ((choice)[one->number] == SIM_CHOSEN)

/* "bulk.size of archive", "cluster.snapshotPeriod" or "the exporter audit" */
struct wg_phrase cli_setting_phrase(const struct sim_setting *setting);
/* The same for all that are chosen, as a list. */
struct wg_phrase cli_choice_phrase(const struct sim_settings *settings, const char *choice);

#endif
