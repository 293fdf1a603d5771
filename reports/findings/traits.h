/* Asks the table of reasons (sim/base/reasons.h) about a result's violation. Each function returns
 * false for NULL. A violation with an unknown reason has the traits of its invariant. */
#ifndef WG_REPORTS_TRAITS_H
#define WG_REPORTS_TRAITS_H

#include "reports/result.h"
#include "sim/base/reasons.h"

enum wg_blame {
    WG_BLAME_ENGINE,
    WG_BLAME_PLUGIN,
    WG_BLAME_SINK,
    WG_BLAME_CONFIGURATION,
    WG_BLAME_HARNESS,
};

bool wg_violates(const struct wg_result_violation *violation, enum sim_invariant_code invariant);
bool wg_has_reason(const struct wg_result_violation *violation, enum sim_reason_code reason);
bool wg_blames(const struct wg_result_violation *violation, enum wg_blame blame);
/* Whether the blame is Waggle's own, which nothing that an exporter logs can explain. */
bool wg_blames_waggle(const struct wg_result_violation *violation);
/* Whether it has at least one of these values of enum sim_trait. */
bool wg_has_trait(const struct wg_result_violation *violation, uint32_t traits);
/* Whether records are missing that its checker knows by their positions, as opposed to rows. */
bool wg_is_loss(const struct wg_result_violation *violation);
/* Whether data is missing that the sink is not known to have stored, so that the acknowledgement
 * is a part of the explanation. */
bool wg_may_be_acknowledged_early(const struct wg_result_violation *violation);

#endif
