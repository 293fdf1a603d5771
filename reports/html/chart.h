/* Charts as inline SVG: rows with a label each. Places along a row are percentages and heights are
 * pixels; only areas are stretched, so that text keeps its size on a phone. A style is a list of
 * classes of page.css. */
#ifndef WG_REPORTS_HTML_CHART_H
#define WG_REPORTS_HTML_CHART_H

#include "reports/html/html.h"

#define WG_CHART_POINTS 1024u
#define WG_CHART_HEIGHT 60
/* What a character takes of a row on a phone, in percent. */
#define WG_CHART_LETTER 2.7

/* Points at equal distances. */
struct wg_curve {
    double values[WG_CHART_POINTS];
    uint32_t count;
    double step; /* percent */
};
/* The number of the first of its highest points. */
uint32_t wg_curve_peak(const struct wg_curve *curve);
double wg_curve_most(const struct wg_curve *curve);

/* The values at the foot and at the top of a row. */
struct wg_scale {
    double low, high;
    int height;
};
double wg_scale_y(struct wg_scale scale, double value);

/* `detail` stands below the label, and may be empty. `meaning` is for who cannot see the row. */
void wg_chart_row(FILE *out, const char *label, const char *detail, int height,
                  const char *meaning);
/* A row for the numbers of an axis. */
void wg_chart_axis(FILE *out, const char *label);
void wg_chart_tick(FILE *out, double x, bool on_phone, const char *text);
void wg_chart_row_end(FILE *out);

/* From the foot of the row up to the curve. */
void wg_chart_area(FILE *out, const char *style, const struct wg_curve *curve,
                   struct wg_scale scale);
void wg_chart_line(FILE *out, const char *style, const struct wg_curve *curve,
                   struct wg_scale scale);
void wg_chart_base(FILE *out, int y);
/* The base, and a line at `level`, the highest figure of the rows that share the scale. Only a row
 * that reaches it gives a `label`, which would otherwise read as its own value; NULL = none. */
void wg_chart_scale(FILE *out, struct wg_scale scale, double level, const char *label);
void wg_chart_upright(FILE *out, const char *style, double x);
/* Wide enough to be seen. `tip` shows under the pointer; NULL = none. */
void wg_chart_bar(FILE *out, const char *style, double from, double to, double y, double height,
                  const char *tip);
/* Whether the text has room to the right or to the left of that stretch. */
bool wg_chart_fits_beside(double from, double to, const char *text);
/* There, or else over it. */
void wg_chart_text(FILE *out, const char *style, double from, double to, double y,
                   const char *text);
/* An item of <ul class="key">. */
void wg_chart_key(FILE *out, const char *style, const char *text);
/* 1, 2 or 5 times a power of ten: the least of which `most` steps reach beyond `range`. */
double wg_chart_step(double range, uint32_t most);
/* The style of the exporter with that number. */
const char *wg_chart_colour(int64_t exporter);

#endif
