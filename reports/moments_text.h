/* The last moments of a red run as a page of plain text. */
#ifndef WG_REPORTS_MOMENTS_TEXT_H
#define WG_REPORTS_MOMENTS_TEXT_H

#include "reports/result.h"

#include <stdio.h>

struct json_t;

void wg_moments_text(const struct json_t *story, const struct wg_run_result *run, FILE *out);

#endif
