/* Asks the runs of one scenario for evidence that each of its actions was tested (actions.h). One
 * run with that evidence is enough; without any, the result is incomplete. */
#ifndef WG_REPORTS_ACTION_NOTICES_H
#define WG_REPORTS_ACTION_NOTICES_H

#include "reports/report.h"
#include "reports/verdict/notices.h"

#define WG_NEMESIS_TOPIC "nemesis"

/* A notice for each action that did nothing, or only in some runs. */
void wg_notices_add_idle_actions(struct wg_notices *notices, const struct wg_report *part);
/* A notice for each fault and step that lacked the load which a limit depends on. */
void wg_notices_add_missing_load(struct wg_notices *notices, const struct wg_report *part);
/* What would lack load if this figure, such as "logPeak", had a limit. Empty if nothing would. */
struct wg_phrase wg_load_missing_for(const struct wg_report *part, const char *figure);

/* Whether `notice` is about a listed fault that was injected without hitting anything, while the
 * same fault hit in a run of `other`. It was then avoided, as by another value of --vary. Faults
 * are the same if they have the same kind, and the same place among those of that kind. */
bool wg_fault_hit_elsewhere(const struct wg_notice *notice, const struct wg_report *other);

#endif
