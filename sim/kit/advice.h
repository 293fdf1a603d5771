/* What a run says about the exporter under test. */
#ifndef SIM_KIT_ADVICE_H
#define SIM_KIT_ADVICE_H

#include "reports/advice.h"

/* The violation to begin with, or NULL: the plugin's first one, else the first one. A fault that
 * found nothing to strike is none. */
const struct wg_result_violation *kit_main_violation(const struct wg_run_result *run);
/* Whether it has stored where judges could not look. */
bool kit_sink_is_unseen(const struct wg_run_result *run);

#endif
