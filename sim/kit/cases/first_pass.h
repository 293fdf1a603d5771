/* The first pass of a card: a few mixed cases, each of which has the inputs of many others. */
#ifndef SIM_KIT_FIRST_PASS_H
#define SIM_KIT_FIRST_PASS_H

#include "sim/kit/cases/card_results.h"
#include "sim/kit/cases/fault_points.h"

/* What one case adds to a mixed one, besides its generated records and its histories. */
struct kit_part {
    const char *name; /* of that case; NULL ends a list */
    const char *also; /* further cases with such an input, as for --only; or NULL */
    const char *yaml; /* more of a plan's `keys`, or NULL */
    /* Waits until the exporter has recovered from the fault before it. Without an event: none.
     * With `yaml`, it only says which sinks the part applies to. */
    struct kit_injection injection;
    bool sweeps;   /* the first such part also hits all through a batch with dead letters */
    bool replaces; /* that case on the quick card */
};

/* For the row of a mixed case. It leaves out the parts that are skipped or do not apply. */
struct kit_fit kit_mixed_fit(const struct kit_case *mixed, const struct kit_target *target);
json_t *kit_mixed_keys(const struct kit_case *mixed, const struct kit_target *target);
json_t *kit_mixed_records(const struct kit_case *mixed, const struct kit_target *target);
void kit_mixed_decide(struct kit_case_result *result, const struct kit_case *mixed,
                      const struct kit_target *target);
/* Asks for a longer load if an exporter with few requests has not met all chained faults. */
bool kit_mixed_again(struct kit_case *next, const struct kit_target *target,
                     const struct wg_run_result *run);

/* Whether `mixed` names a mixed case with an input of some case in `list`, as for --only. */
bool kit_mixes_any(const char *mixed, const char *list);
/* The mixed case that can replace the case with this name, or NULL. */
const struct kit_case *kit_replacement_of(const char *name);
/* Whether that one has passed on this card, and has checked the claim of `single` too. */
bool kit_is_replaced(const struct kit_card *card, const struct kit_case *single,
                     const struct kit_target *target);

#endif
