/* The steps of a failed run that explain its violation, from the file of sequence.h. */
#ifndef SIM_KIT_FINDINGS_STEPS_H
#define SIM_KIT_FINDINGS_STEPS_H

#include "reports/findings/evidence.h"
#include "sim/kit/cases/step_list.h"

#include <stdio.h>

struct kit_naming;

/* `folder` is that of the run. Without the file, they are empty. */
struct kit_steps kit_steps_read(const char *folder, const struct wg_run_result *run,
                                const struct wg_result_violation *given);
bool kit_steps_share_handler(const struct kit_steps *one, const struct kit_steps *other);
/* story_steps.c: sets `is_in_story`. */
void kit_steps_choose_story(struct kit_steps *steps, const struct wg_result_violation *violation,
                            const struct wg_evidence *evidence);
/* The first handler from `from` to `end` that has not also run before; `count` if there is none. */
size_t kit_steps_new_handler(const struct kit_steps *steps, size_t from, size_t end);
/* steps_html.c: a sequence diagram that ends with `outcome`. */
void kit_steps_html(const struct kit_steps *steps, const struct kit_naming *naming,
                    const char *outcome, FILE *out);
/* The same without gaps, in a fold. */
void kit_all_steps_html(const struct kit_steps *steps, const struct kit_naming *naming, FILE *out);

#endif
