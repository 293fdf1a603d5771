/* The notices (reports/verdict/notices.h) of a report card, and of a search. */
#ifndef SIM_KIT_CARD_NOTICES_H
#define SIM_KIT_CARD_NOTICES_H

#include "sim/kit/summary/card.h"

/* Adds those of one of many runs. */
void kit_notices_add_run(struct wg_notices *notices, const struct wg_run_result *run,
                         bool is_own_scenario);
/* For a sink that no run has seen. */
void kit_notices_add_unseen_sink(struct wg_notices *notices, bool has_state, bool is_scenario);
/* Adds copies that name the exporter and the options as users know them. `place` may be NULL. */
void kit_notices_add_worded(struct wg_notices *notices, const struct wg_notices *from,
                            const struct kit_naming *naming, bool is_scenario, const char *place);

/* A case has not passed if one of its checks has run out of budget. */
void kit_result_if_budget_spent(struct kit_case_result *result);
struct wg_notices kit_card_notices(const struct kit_card *card);
struct wg_unmet_list kit_card_unmet(const struct kit_card *card);
/* What the user can do about a case that was not tested. `names` are for --skip. To be freed. */
char *kit_untested_remedy(const struct kit_card *card, const struct kit_case_result *result,
                          const char *names);

#endif
