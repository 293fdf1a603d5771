/* Derives the verdict of a command from its notices, and its exit code from that verdict. */
#ifndef WG_REPORTS_VERDICT_H
#define WG_REPORTS_VERDICT_H

#include "reports/overview/overview.h"
#include "reports/verdict/unmet.h"

/* Never NOT_TESTED: only the command knows whether it has tested anything. */
enum wg_overview_verdict wg_verdict_of(const struct wg_notices *notices, struct wg_unmet unmet);
/* The same for a command that describes its gravest doubt itself. DOUBT_NONE is a pass. */
enum wg_overview_verdict wg_verdict_of_doubt(enum wg_doubt doubt);
/* `observe` then gets every verdict of this process, with the notices that gave it. */
typedef void wg_verdict_observer(const struct wg_notices *notices,
                                 enum wg_overview_verdict verdict);
void wg_observe_verdicts(wg_verdict_observer *observe);
/* Whether nothing has failed, but the result does not show that everything holds. */
bool wg_verdict_lacks_evidence(enum wg_overview_verdict verdict);
/* The exit code for every command that gives a verdict. A shard leaves its gaps to `merge`, because
 * another shard may close them. */
int wg_exit_code(enum wg_overview_verdict verdict, bool is_shard);

/* The command has described its findings and figures in `overview`. This function
 *
 *   - replaces a pass with the verdict that the notices and the unmet requirements imply,
 *   - continues the headline, which ends with a remedy if the result is incomplete, and
 *   - adds rows. Those about steps, faults and warnings are inserted at `first_row`; the limits of
 *     the result are appended. */
void wg_conclude(struct wg_overview *overview, const struct wg_notices *notices,
                 struct wg_unmet unmet, uint32_t first_row);

#endif
