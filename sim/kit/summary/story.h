/* One finding as rows of a summary: the fault, the handler that ran, the acknowledgement, the
 * damage, advice, and the command that reproduces it. */
#ifndef SIM_KIT_SUMMARY_STORY_H
#define SIM_KIT_SUMMARY_STORY_H

#include "sim/kit/cases/case_result.h"
#include "sim/kit/target/naming.h"

/* What the exporter did, as in "MyExporter lost 5 rows of jobs". The result has failed or has ended
 * in an error. To be freed. */
char *kit_story_headline(const struct kit_naming *naming, const struct kit_case_result *result);
/* `repeat` may be NULL. The rows of a story that is not the first are left out sooner. */
void kit_story_add(struct wg_overview *overview, const struct kit_naming *naming,
                   const struct kit_case_result *result, const char *repeat, bool is_first);
/* A row for each other violation, unless `told` has its "INVARIANT/REASON:". Adds those. */
void kit_story_add_others(struct wg_overview *overview, const struct kit_naming *naming,
                          const struct kit_case_result *result, struct text *told);
/* A section with what the rows have left out. */
void kit_story_add_details(struct wg_overview *overview, const struct kit_case_result *result);

#endif
