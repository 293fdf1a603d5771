/* The summary of a report card. The terminal, JSON, JUnit XML and the page all render it. */
#ifndef SIM_KIT_SUMMARY_CARD_SUMMARY_H
#define SIM_KIT_SUMMARY_CARD_SUMMARY_H

#include "reports/overview/overview.h"
#include "sim/kit/summary/card.h"

/* `page`: the path of the card's page, or NULL on that page itself. */
struct wg_overview kit_card_summary(const struct kit_card *card, const char *page);
/* The same, but several findings have no rows: kit_case_summary gives those of each. */
struct wg_overview kit_card_outline(const struct kit_card *card);
/* The same for one case that has failed or has ended in an error. */
struct wg_overview kit_case_summary(const struct kit_card *card,
                                    const struct kit_case_result *result);
/* The command that reproduces the case's failure, or NULL. To be freed. */
char *kit_case_repeat(const struct kit_case_result *result);
/* How many lines a card or a search with this summary may take. */
uint32_t kit_summary_lines(const struct wg_overview *summary);

#endif
