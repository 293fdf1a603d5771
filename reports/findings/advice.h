/* What to do about a violation. All reports, `waggle explain` and the exporter test kit use it. */
#ifndef WG_REPORTS_ADVICE_H
#define WG_REPORTS_ADVICE_H

#include "reports/phrase.h"
#include "reports/result.h"

/* One or two sentences, whatever the run has shown; never NULL. */
const char *wg_advice(const struct wg_result_violation *violation);
/* The same with the run's evidence (finding_advice.c). Empty if it would only be a guess, or if
 * wg_declaration takes its place. */
const char *wg_finding_advice(const struct wg_run_result *run,
                              const struct wg_result_violation *violation);
/* How a user sets an option of the sink. */
enum wg_option_style { WG_AS_KEY, WG_AS_OPTION, WG_AS_JUNIT_CALL };
/* A sentence with the exact setting that declares the finding as intended; empty if none does. */
struct wg_phrase wg_declaration(const struct wg_result_violation *violation,
                                enum wg_option_style style);
/* The same, but empty if the evidence shows that the setting would not suffice. */
struct wg_phrase wg_finding_declaration(const struct wg_run_result *run,
                                        const struct wg_result_violation *violation,
                                        enum wg_option_style style);
/* Whether it blames an exporter, and follows from the checker alone. */
bool wg_advice_is_guess(const struct wg_result_violation *violation);
/* The advice for an invariant when the reason and the blame are not known. */
const char *wg_advice_for_invariant(const char *invariant);

#endif
