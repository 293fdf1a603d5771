/* What an operator's step does, in words. */
#ifndef WG_REPORTS_STEP_LABEL_H
#define WG_REPORTS_STEP_LABEL_H

#include "reports/phrase.h"
#include "reports/result.h"

/* "from 3 to 6 brokers", "take backup". A request that Waggle does not know keeps its method and
 * path. The response must have an action and a request. */
struct wg_phrase wg_step_label(const struct wg_run_result *run,
                               const struct wg_result_answer *response);

#endif
