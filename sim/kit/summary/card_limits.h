/* What a card or a search has not checked, as rows of its summary. */
#ifndef SIM_KIT_SUMMARY_CARD_LIMITS_H
#define SIM_KIT_SUMMARY_CARD_LIMITS_H

#include "reports/overview/overview.h"
#include "sim/kit/summary/card.h"

void kit_add_untested_cases(struct wg_overview *overview, const struct kit_card *card);
/* What the card has left out by design. */
void kit_add_card_limits(struct wg_overview *overview, const struct kit_card *card);

/* These also serve the fuzzer. */
void kit_add_known_failures(struct wg_overview *overview, const struct kit_known_failures *known);
/* `names` is an array of settings. */
void kit_add_unvaried(struct wg_overview *overview, const json_t *names);

#endif
