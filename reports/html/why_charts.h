/* The part of a run's page that draws it beside the runs without its causes. */
#ifndef WG_REPORTS_HTML_WHY_CHARTS_H
#define WG_REPORTS_HTML_WHY_CHARTS_H

#include "reports/html/run_view.h"

/* Writes nothing unless experiments were made with the run. */
void wg_put_why_charts(const struct wg_run_view *view);

#endif
