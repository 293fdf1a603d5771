/* The rows that guided fuzzing adds to the summary of a search. */
#ifndef SIM_KIT_SUMMARY_GUIDED_SUMMARY_H
#define SIM_KIT_SUMMARY_GUIDED_SUMMARY_H

#include "reports/overview/overview.h"
#include "sim/kit/fuzzer/libfuzzer/guided.h"
#include "sim/kit/fuzzer/libfuzzer/inputs.h"

/* The steps of the input that has failed, its commands, and where its report is. */
void kit_add_life_story(struct wg_overview *summary, const struct kit_life_finding *finding,
                        const char *repeat);
/* For a search in which libFuzzer has run. */
void kit_add_guided_figures(struct wg_overview *summary, const struct kit_command *command,
                            const struct kit_guided *guided);
/* What libFuzzer has not tried. `why_not` may be NULL. */
void kit_add_guidance_notices(struct wg_notices *notices, const struct kit_command *command,
                              const struct kit_guided *guided, const char *why_not);
/* What a replay has left out, or has read in the format of 0.7. */
void kit_add_input_notices(struct wg_notices *notices, const struct kit_command *command,
                           const struct kit_input_census *census);
bool kit_search_checks_leaks(const struct kit_command *command, const struct kit_guided *guided);
/* For inputs without a full verdict. A sink that no run has seen has a notice of its own. */
void kit_add_delivery_notices(struct wg_notices *notices, const struct kit_command *command,
                              const struct kit_input_counts *counts, bool is_sink_seen);

#endif
