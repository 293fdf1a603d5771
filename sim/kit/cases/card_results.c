/* See card_results.h. */
#include "sim/kit/cases/card_results.h"

#include <stdlib.h>
#include <string.h>

void kit_card_done(struct kit_card *card) {
    for (uint32_t i = 0; i < card->count; i++) {
        kit_result_done(&card->results[i]);
    }
    free(card->unchecked_sink);
    free(card->sink_model);
    wg_sink_tables_done(&card->sink_tables);
    json_decref(card->unvaried);
    json_decref(card->work);
    free(card->results);
    text_free(&card->left_out);
}

const struct kit_case_result *kit_card_result(const struct kit_card *card, const char *name) {
    for (uint32_t i = 0; i < card->count; i++) {
        if (strcmp(card->results[i].name, name) == 0) {
            return &card->results[i];
        }
    }
    return NULL;
}

bool kit_fails_as_steady(const struct kit_card *card, const struct cli_job *job) {
    const struct kit_case_result *first = card->results;
    return card->count > 0 && first->name == kit_case_at(0)->name && first->verdict == WG_FAILED &&
           job != &first->job && !kit_has_history(job->scenario) &&
           wg_same_symptom(&first->job.result, &job->result);
}
