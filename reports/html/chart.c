/* Shapes. */
#include "reports/html/chart.h"

#include <string.h>

#define HEADROOM 5 /* pixels between the highest value and the row above */
#define THINNEST 0.4
#define LETTERS_SHOWN 36

uint32_t wg_curve_peak(const struct wg_curve *curve) {
    uint32_t peak = 0;
    for (uint32_t i = 1; i < curve->count; i++) {
        peak = curve->values[i] > curve->values[peak] ? i : peak;
    }
    return peak;
}

double wg_curve_most(const struct wg_curve *curve) {
    return curve->count == 0 ? 0 : curve->values[wg_curve_peak(curve)];
}

double wg_scale_y(struct wg_scale scale, double value) {
    double share = scale.high > scale.low ? (value - scale.low) / (scale.high - scale.low) : 0;
    return scale.height - (share < 0 ? 0 : share > 1 ? 1 : share) * (scale.height - HEADROOM);
}

void wg_chart_row(FILE *out, const char *label, const char *detail, int height,
                  const char *meaning) {
    wg_html(out, "<div class=\"row\"><div class=\"label\">%s", label);
    if (detail[0] != '\0') {
        wg_html(out, "<small>%s</small>", wg_html_glued(detail).text);
    }
    wg_html(out, "</div><svg width=\"100%%\" height=\"%d\" role=\"img\" aria-label=\"%s: %s\">",
            height, label, meaning);
}

void wg_chart_axis(FILE *out, const char *label) {
    wg_html(out,
            "<div class=\"row\" aria-hidden=\"true\"><div class=\"label soft\">%s</div>"
            "<svg width=\"100%%\" height=\"20\">",
            label);
}

void wg_chart_tick(FILE *out, double x, bool on_phone, const char *text) {
    wg_html(out, "<text x=\"%f%%\" y=\"14\" text-anchor=\"%s\"", x,
            x < 3    ? "start"
            : x > 97 ? "end"
                     : "middle");
    wg_html(out, on_phone ? ">%s</text>" : " class=\"wide\">%s</text>", text);
}

void wg_chart_row_end(FILE *out) {
    fputs("</svg></div>\n", out);
}

/* In quarters of a pixel. */
static int y_at(const struct wg_curve *curve, struct wg_scale scale, uint32_t i) {
    return (int)(wg_scale_y(scale, curve->values[i]) * 4);
}

static void put_path(FILE *out, const char *style, const struct wg_curve *curve,
                     struct wg_scale scale, bool filled) {
    if (curve->count < 2) {
        return;
    }
    wg_html(out,
            "<svg viewBox=\"0 0 %u %d\" width=\"%f%%\" preserveAspectRatio=\"none\">"
            "<path class=\"%s%s\" d=\"M0 %d",
            curve->count - 1, scale.height * 4, (curve->count - 1) * curve->step, style,
            filled ? "" : " stroke", y_at(curve, scale, 0));
    for (uint32_t i = 1; i < curve->count; i++) {
        int y = y_at(curve, scale, i);
        if (i + 1 == curve->count ||
            2 * y != y_at(curve, scale, i - 1) + y_at(curve, scale, i + 1)) {
            fprintf(out, " %u %d", i, y);
        }
    }
    if (filled) {
        fprintf(out, "V%dH0Z", scale.height * 4);
    }
    fputs("\"/></svg>", out);
}

void wg_chart_area(FILE *out, const char *style, const struct wg_curve *curve,
                   struct wg_scale scale) {
    put_path(out, style, curve, scale, true);
}

void wg_chart_line(FILE *out, const char *style, const struct wg_curve *curve,
                   struct wg_scale scale) {
    put_path(out, style, curve, scale, false);
}

void wg_chart_base(FILE *out, int y) {
    wg_html(out, "<line class=\"mid\" x2=\"100%%\" y1=\"%f\" y2=\"%f\"/>", y - 0.5, y - 0.5);
}

void wg_chart_scale(FILE *out, struct wg_scale scale, double level, const char *label) {
    double y = wg_scale_y(scale, level);
    if (level > scale.low) {
        wg_html(out, "<line class=\"idle dashed\" x2=\"100%%\" y1=\"%f\" y2=\"%f\"/>", y, y);
    }
    if (level > scale.low && label != NULL) {
        wg_html(out, "<text class=\"top halo\" x=\"2\" y=\"%f\">%s</text>",
                y < scale.height / 2.0 ? y + 12 : y - 4, label);
    }
    wg_chart_base(out, scale.height);
}

void wg_chart_upright(FILE *out, const char *style, double x) {
    wg_html(out, "<line class=\"%s\" x1=\"%f%%\" x2=\"%f%%\" y2=\"100%%\"/>", style, x, x);
}

void wg_chart_bar(FILE *out, const char *style, double from, double to, double y, double height,
                  const char *tip) {
    wg_html(out, "<rect class=\"%s\" x=\"%f%%\" width=\"%f%%\" y=\"%f\" height=\"%f\"", style, from,
            to - from > THINNEST ? to - from : THINNEST, y, height);
    if (tip == NULL) {
        fputs("/>", out);
    } else {
        wg_html(out, "><title>%s</title></rect>", tip);
    }
}

static double width_of(const char *text) {
    return (double)(strlen(text) + 1) * WG_CHART_LETTER;
}

bool wg_chart_fits_beside(double from, double to, const char *text) {
    return to + width_of(text) <= 100 || width_of(text) <= from;
}

void wg_chart_text(FILE *out, const char *style, double from, double to, double y,
                   const char *text) {
    wg_html(out, "<text class=\"%s\" y=\"%f\" ", style, y);
    if (to + width_of(text) <= 100) {
        wg_html(out, "x=\"%f%%\" dx=\"7\"", to);
    } else if (width_of(text) <= from) {
        wg_html(out, "x=\"%f%%\" dx=\"-6\" text-anchor=\"end\"", from);
    } else if (from + width_of(text) <= 100) {
        wg_html(out, "x=\"%f%%\"", from);
    } else {
        double half = width_of(text) < 100 ? width_of(text) / 2 : 50, x = (from + to) / 2;
        wg_html(out, "x=\"%f%%\" text-anchor=\"middle\"",
                x < half         ? half
                : x > 100 - half ? 100 - half
                                 : x);
    }
    wg_html(out, ">%s%s</text>", wg_phrase("%.*s", LETTERS_SHOWN, text).text,
            strlen(text) > LETTERS_SHOWN ? "…" : "");
}

void wg_chart_key(FILE *out, const char *style, const char *text) {
    if (strstr(style, "stroke") != NULL) {
        wg_html(out, "<li><svg width=\"22\" height=\"10\"><path class=\"%s\" d=\"M0 5H22\"/>",
                style);
    } else {
        wg_html(out, "<li><svg width=\"10\" height=\"10\"><path class=\"%s\" d=\"M0 0H10V10H0Z\"/>",
                style);
    }
    wg_html(out, "</svg>%s</li>", text);
}

double wg_chart_step(double range, uint32_t most) {
    static const double factors[] = {2, 2.5, 2};
    double thousandths = 1;
    for (uint32_t i = 0; thousandths * most <= range * 1000; i++) {
        thousandths *= factors[i % 3];
    }
    return thousandths / 1000;
}

const char *wg_chart_colour(int64_t exporter) {
    static const char *const colours[] = {"e0", "e1", "e2", "e3", "e4", "e5", "e6", "e7"};
    return exporter >= 0 && exporter < 8 ? colours[exporter] : "soft";
}
