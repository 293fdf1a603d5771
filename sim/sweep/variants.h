/* --set and --vary. Each combination of varied values becomes an ordinary scenario of the sweep, a
 * variant, with a name of its own and the seeds of the original. */
#ifndef SIM_SWEEP_VARIANTS_H
#define SIM_SWEEP_VARIANTS_H

#include "sim/base/text.h"
#include "sim/sweep/selection.h"

#define CLI_VARIED_KEYS_MAX 4
#define CLI_VARIANTS_MAX 256

/* All-zero changes nothing. */
struct cli_variants {
    struct text overrides; /* of --set */
    struct json_t *values; /* of --vary: an object with a list of strings for each key */
    bool any_moment;
};

/* Both take the option's argument, and return false after a message. */
bool cli_take_set(struct text *overrides, const char *argument);
bool cli_take_vary(struct cli_variants *variants, const char *argument);
/* As cli_select. Every variant is checked before it returns. */
int cli_select_variants(const char *const *paths, uint32_t path_count,
                        const struct cli_variants *variants, struct cli_selection *ret_selection);
void cli_variants_done(struct cli_variants *variants);

/* For a command that loads each variant itself. `values` is that of struct cli_variants. */
size_t cli_combination_count(struct json_t *values);
/* Returns the combination's values, and appends them to `overrides`. The last key varies first. */
struct json_t *cli_combination(struct json_t *values, size_t index, struct text *overrides);
/* Makes the selection's last scenario the row with these values and overrides. false after a
 * message. */
bool cli_add_to_variation(struct cli_selection *selection, struct json_t *values,
                          struct json_t *chosen, const char *varied);

#endif
