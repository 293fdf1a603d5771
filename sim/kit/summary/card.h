/* The totals of a report card, and its JSON, HTML and JUnit forms. */
#ifndef SIM_KIT_CARD_H
#define SIM_KIT_CARD_H

#include "sim/kit/cases/card_results.h"

#define KIT_LOGS_SHOWN 3u
#define KIT_WHOLE_EXTENT "whole card"
#define KIT_SMOKE_EXTENT "smoke test"
#define KIT_CARD_FILE "card.html"

struct kit_card_totals {
    uint32_t passed, failed, skipped;
    uint32_t errors;   /* of the failed ones */
    uint32_t rejected; /* of the errors, those of the user's set-up */
    uint32_t induced;  /* of the errors, those that follow from a failure */
    uint32_t findings; /* the distinct causes of the failed ones */
    uint32_t left_out; /* by --quick; they are not among the skipped */
    uint32_t not_tested, not_applicable, known; /* together, the skipped ones */
};
struct kit_card_totals kit_card_totals(const struct kit_card *card);
void kit_card_note_steady(struct kit_card *card, const struct kit_case_result *steady,
                          const struct kit_target *target);
/* Whether cases have injected faults into the sink, but none has hit an operation. */
bool kit_card_missed_all_writes(const struct kit_card *card);
bool kit_card_sees_sink(const struct kit_card *card);
/* "passed", "FAILED", "ERROR", "known", "not tested" or "n/a". */
const char *kit_result_word(const struct kit_case_result *result);
/* Whether it is skipped although it applies, and has no known failure. */
bool kit_result_is_not_tested(const struct kit_case_result *result);
/* Whether one of the user's commands or settings has ended it with an error. */
bool kit_result_is_rejected(const struct kit_case_result *result);
/* Whether their `happened` differs at most in numbers. */
bool kit_results_read_alike(const struct kit_case_result *a, const struct kit_case_result *b);
/* Whether it is the first case that fails, or ends in an error, for its cause. */
bool kit_result_is_finding(const struct kit_card *card, const struct kit_case_result *result);
/* The case that stands for the finding to which this one belongs; NULL if it has not failed. */
const struct kit_case_result *kit_finding_of(const struct kit_card *card,
                                             const struct kit_case_result *result);
/* Its name, and those of the later cases with the same cause. To be freed. */
char *kit_result_group(const struct kit_card *card, const struct kit_case_result *result,
                       uint32_t *ret_count);
/* The sink's model as an array with a line for each table. */
json_t *kit_card_model(const struct kit_card *card);
/* Those of all its runs. The caller frees them. */
struct wg_sink_tables kit_card_tables(const struct kit_card *card);

/* NULL unless it has failed as flaky. */
json_t *kit_flaky_json(const struct kit_case_result *result);
json_t *kit_result_json(const struct kit_card *card, const struct kit_case_result *result);
json_t *kit_card_json(const struct kit_card *card);
void kit_card_html(const struct kit_card *card, FILE *out);
/* `page` is the path of the card's page. */
void kit_card_junit(const struct kit_card *card, const char *page, FILE *out);
/* The same for a search, as one test. `type` is that of its failure, or NULL. */
void kit_search_junit(const struct wg_overview *summary, const struct kit_naming *naming,
                      const char *name, uint64_t seed, const char *type, FILE *out);

#endif
