/* The rows that guided fuzzing adds to the summary of a search. */
#ifndef SIM_KIT_SUMMARY_GUIDED_SUMMARY_H
#define SIM_KIT_SUMMARY_GUIDED_SUMMARY_H

#include "reports/overview.h"
#include "sim/kit/guided/guided.h"

/* The steps of the input that has failed, its commands, and where its report is. */
void kit_add_life_story(struct wg_overview *summary, const struct kit_life_finding *finding,
                        const char *repeat);
/* What it has done; or why a shared object was not guided, which `why_not` may explain. */
void kit_add_guidance(struct wg_overview *summary, const struct cli_bench *bench,
                      const struct kit_guided *guided, const char *why_not);

#endif
