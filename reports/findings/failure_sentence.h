/* The plain sentence with which every report of a failure starts. */
#ifndef WG_REPORTS_FAILURE_SENTENCE_H
#define WG_REPORTS_FAILURE_SENTENCE_H

#include "reports/phrase.h"
#include "reports/result.h"

/* Who is at fault and what the damage is, as in "Exporter archive crashed." It may contain an
 * exporter's ID, so escape it like other input. */
struct wg_phrase wg_failure_sentence(const struct wg_run_result *run,
                                     const struct wg_result_violation *violation);
/* What it means that the invariant did not hold. An expectation is named, with its limit and the
 * value; `is_worst` says that the value is the worst of several. */
struct wg_phrase wg_violation_phrase(const struct wg_result_violation *violation, bool is_worst);
/* The value or the limit of `bound`, with enough digits to tell the two apart. */
struct wg_phrase wg_bound_amount(const struct wg_result_bound *bound, uint64_t value);

#endif
