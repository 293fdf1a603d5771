/* Chooses the advice for a violation from the table of reasons, and by its blame. */
#include "reports/findings/advice.h"

#include "reports/findings/traits.h"

#include <string.h>

#define REPORT_IT "Please send us the scenario file, the seed and the output of `waggle --version`."

static const char in_broker[] =
    "Unless the scenario enables a Zeebe quirk or exceeds the fault budget, this is a bug in "
    "Waggle. " REPORT_IT;
static const char known_defect[] =
    "Upgrade to a release with the fix, or avoid this situation. To simulate a fixed broker, use "
    "`behaviour: documented` without that quirk.";
static const char in_harness[] = "This is a bug in Waggle, not in the exporter. " REPORT_IT;
static const char after_failover[] =
    "The database failed over to a replica that lagged, and the brokers had compacted the missing "
    "records. Set `asyncReplication.enabled: true` in the exporter's args, so that it "
    "acknowledges only what the replicas have. A fixed `delay` must exceed their lag.";
static const char without_row[] =
    "Run `waggle explain` with the name of the invariant to see what it requires.";

/* NULL if only the invariant's general advice is left. */
static const char *specific_advice(const struct wg_result_violation *violation) {
    if (wg_blames(violation, WG_BLAME_ENGINE)) {
        return violation->defect_of != NULL ? known_defect : in_broker;
    }
    if (wg_blames(violation, WG_BLAME_HARNESS)) {
        return in_harness;
    }
    if (wg_blames(violation, WG_BLAME_SINK) && violation->cause != NULL &&
        strcmp(violation->cause, WG_CAUSE_DATABASE_FAILOVER) == 0) {
        return after_failover;
    }
    const struct sim_invariant_row *invariant =
        sim_invariant_row(sim_invariant_named(violation->invariant));
    const char *own =
        sim_reason_row(sim_reason_named(violation->invariant, violation->reason))->advice;
    return own != NULL                                    ? own
           : wg_blames(violation, WG_BLAME_CONFIGURATION) ? invariant->advice_on_configuration
           : wg_blames(violation, WG_BLAME_SINK)          ? invariant->advice_on_sink
                                                          : NULL;
}

static const char *general_advice(const char *invariant) {
    return sim_invariant_row(sim_invariant_named(invariant))->advice;
}

const char *wg_advice(const struct wg_result_violation *violation) {
    const char *advice = specific_advice(violation);
    advice = advice != NULL ? advice : general_advice(violation->invariant);
    return advice != NULL ? advice : without_row;
}

bool wg_advice_is_guess(const struct wg_result_violation *violation) {
    return wg_blames(violation, WG_BLAME_PLUGIN) && specific_advice(violation) == NULL &&
           general_advice(violation->invariant) != NULL;
}

const char *wg_advice_for_invariant(const char *invariant) {
    return general_advice(invariant) != NULL ? general_advice(invariant) : in_broker;
}
