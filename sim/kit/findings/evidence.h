/* What a report card shows about a case besides its verdict. */
#ifndef SIM_KIT_EVIDENCE_H
#define SIM_KIT_EVIDENCE_H

#include "sim/kit/cases/card_results.h"
#include "sim/kit/target/command.h"

/* Sets `printed` and `remedy` of a result that has its verdict, and words its texts for the target.
 * Call it once, before further runs overwrite what was printed. */
void kit_result_explain(struct kit_case_result *result, const struct kit_card *card,
                        const struct kit_command *command);

#endif
