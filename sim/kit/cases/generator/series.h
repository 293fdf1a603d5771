/* The series of drawn plans. The card runs its beginning, and `waggle fuzz` runs it without end.
 *
 * Plans depend on earlier runs, but only on a fixed number of them, so that the series is the same
 * with any number of workers. */
#ifndef SIM_KIT_GENERATOR_SERIES_H
#define SIM_KIT_GENERATOR_SERIES_H

#include "sim/kit/target/command.h"

#define KIT_CARD_PLANS 100u
#define KIT_QUICK_PLANS 16u

/* Which plans get one of the target's variants of the args. Unless it is none, each variant first
 * gets an additional plan without faults. */
enum kit_variation { KIT_VARY_NONE, KIT_VARY_SOME, KIT_VARY_ALL };

struct kit_series;

/* Its scenarios are called NAME-1 and so on. `name` is borrowed. */
struct kit_series *kit_series_new(struct kit_command *command, const char *name,
                                  enum kit_variation variation);
void kit_series_free(struct kit_series *series);
/* Whether the next plan needs a result that has not been taken yet. */
bool kit_series_must_wait(const struct kit_series *series);
/* Writes the next plan as a job. false: the command has stopped. */
bool kit_series_next(struct kit_series *series, struct cli_job *ret_job);
/* Learns from the result of the oldest plan, and hands that plan over. */
struct kit_plan kit_series_take(struct kit_series *series, const struct wg_run_result *result);
/* How many compared values the plans so far have put into records. */
uint64_t kit_series_hints_used(const struct kit_series *series);

#endif
