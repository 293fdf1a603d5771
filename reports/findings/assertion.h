/* Tells the user's assertions (`sink.assert`) apart. They share one invariant and one reason. */
#ifndef WG_REPORTS_ASSERTION_H
#define WG_REPORTS_ASSERTION_H

#include "reports/result.h"
#include "sim/base/text.h"

bool wg_is_user_assertion(const struct wg_result_violation *violation);
/* A part of its message that is the same in other runs, and that a known failure can quote. */
text_view wg_assertion_label(const struct wg_result_violation *violation);
/* True unless both come from the same assertion, or neither comes from one. */
bool wg_assertions_differ(const struct wg_result_violation *a, const struct wg_result_violation *b);

#endif
