/* The report card of `waggle plugin test`. */
#ifndef SIM_KIT_CARD_H
#define SIM_KIT_CARD_H

#include "sim/kit/situations.h"

#define KIT_SINK_NOT_SEEN                                                                          \
    "sink not seen: only calls and positions are judged; --contents has losses found too"

struct kit_mark {
    const struct kit_situation *situation;
    const struct wg_run_result *run;
    enum wg_verdict verdict;                     /* SKIPPED: the situation did not come about */
    const struct wg_result_violation *violation; /* FAILED */
    const char *shown;                           /* PASSED: the claim that was checked */
    char *happened;
    char *repeat; /* the line to paste; set by the caller, freed here */
};

struct kit_mark kit_mark_of(const struct kit_situation *situation, const struct kit_target *target,
                            const struct wg_run_result *run);
void kit_mark_done(struct kit_mark *mark);
void kit_card_print(const struct kit_mark *marks, uint32_t count, FILE *out);
json_t *kit_card_json(const struct kit_mark *marks, uint32_t count);

#endif
