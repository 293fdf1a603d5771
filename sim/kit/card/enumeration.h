/* The enumerated test cases of a report card: their logs, and the runs of each family. */
#ifndef SIM_KIT_ENUMERATION_H
#define SIM_KIT_ENUMERATION_H

#include "sim/kit/cases/fault_points.h"
#include "sim/kit/card/trials.h"
#include "sim/kit/cases/case_names.h"

struct kit_enumeration;

/* Adds and runs KIT_LOGS_CASE, and chooses the fault points. `steady`: the fault-free run. */
struct kit_enumeration *kit_enumeration_new(struct kit_test *test,
                                            const struct wg_run_result *steady);
/* In its place, for --smoke: lists the enumerated cases as left out. */
void kit_enumeration_leave_out(struct kit_test *test);
/* Adds the family to the card, unless it is left out or is there already. Returns whether it has
 * runs. */
bool kit_enumeration_add(struct kit_enumeration *enumeration, const struct kit_family *family,
                         struct kit_trials *ret_trials);
void kit_enumeration_free(struct kit_enumeration *enumeration);

#endif
