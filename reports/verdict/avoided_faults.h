/* A fault that hits with another value of --vary, or in the other sweep of `diff`, was avoided.
 * That is a success, and no gap. */
#ifndef WG_REPORTS_AVOIDED_FAULTS_H
#define WG_REPORTS_AVOIDED_FAULTS_H

#include "reports/report.h"
#include "reports/verdict/notices.h"

/* Turns the notices of such faults of `part` into remarks, if it has `alternatives`. */
void wg_notices_credit_avoided_faults(struct wg_notices *notices, const struct wg_report *part);
bool wg_notice_is_avoided_fault(const struct wg_notice *notice);

#endif
