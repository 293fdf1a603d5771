/* What a run says about the exporter under test. */
#ifndef SIM_KIT_ADVICE_H
#define SIM_KIT_ADVICE_H

#include "reports/findings/advice.h"

/* The violation to begin with, or NULL: the plugin's first one, else the first one. A fault that
 * found nothing to strike is none. Last among the plugin's are an excessive backlog, which a loss
 * would explain, and the side issues. */
const struct wg_result_violation *kit_main_violation(const struct wg_run_result *run);
bool kit_is_backlog(const struct wg_result_violation *violation); /* which may be NULL */
/* Whether it has stored where judges could not look. */
bool kit_sink_is_unseen(const struct wg_run_result *run);
/* Whether it has stored where they could. One such run shows that the sink is visible: in others,
 * nothing may reach a service, or the state may be undefined. */
bool kit_sink_is_seen(const struct wg_run_result *run);
/* The first `not_checked` entry with that code, or NULL. */
const struct wg_result_not_checked *kit_not_checked(const struct wg_run_result *run,
                                                    enum sim_unchecked code);
/* The sentence of that entry, or NULL. */
const char *kit_excuse(const struct wg_run_result *run, enum sim_unchecked code);
/* The same for any code that belongs to the same check as `code`. */
const char *kit_excuse_like(const struct wg_run_result *run, enum sim_unchecked code);

/* A copy of `text`, to be freed. If the target is a scenario, the options that cannot be combined
 * with one are replaced by their keys. Under JUnit, the others become the library's methods. */
char *kit_word_options(const char *text, bool is_scenario);
enum wg_option_style kit_option_style(bool is_scenario);
/* The line about a sink that no run has seen; to be freed. */
char *kit_describe_unseen_sink(bool has_state, bool is_scenario);

#endif
