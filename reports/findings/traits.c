/* See traits.h. */
#include "reports/findings/traits.h"

#include <string.h>

bool wg_violates(const struct wg_result_violation *violation, enum sim_invariant_code invariant) {
    return violation != NULL && violation->invariant != NULL &&
           strcmp(violation->invariant, sim_invariant_name(invariant)) == 0;
}

bool wg_has_reason(const struct wg_result_violation *violation, enum sim_reason_code reason) {
    return violation != NULL && sim_reason_is(reason, violation->invariant, violation->reason);
}

bool wg_blames(const struct wg_result_violation *violation, enum wg_blame blame) {
    static const char *const names[] = {[WG_BLAME_ENGINE] = "engine",
                                        [WG_BLAME_PLUGIN] = "plugin",
                                        [WG_BLAME_SINK] = "sink",
                                        [WG_BLAME_CONFIGURATION] = "configuration",
                                        [WG_BLAME_HARNESS] = "harness"};
    return violation != NULL && violation->blame != NULL &&
           strcmp(violation->blame, names[blame]) == 0;
}

bool wg_blames_waggle(const struct wg_result_violation *violation) {
    return wg_blames(violation, WG_BLAME_ENGINE) || wg_blames(violation, WG_BLAME_HARNESS);
}

bool wg_has_trait(const struct wg_result_violation *violation, uint32_t traits) {
    return violation != NULL &&
           (sim_traits_of(violation->invariant, violation->reason) & traits) != 0;
}

bool wg_is_loss(const struct wg_result_violation *violation) {
    return wg_has_trait(violation, TRAIT_MISSING_DATA) && wg_has_trait(violation, TRAIT_ONE_RECORD);
}

bool wg_may_be_acknowledged_early(const struct wg_result_violation *violation) {
    return wg_has_trait(violation, TRAIT_MISSING_DATA) &&
           !wg_violates(violation, INVARIANT_SINK_LOSS);
}
