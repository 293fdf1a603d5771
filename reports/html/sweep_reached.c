/* What the sweep has tried: the rarest situations as bars, and by name all that it never reached.
 */
#include "reports/html/sweep_page.h"

#include "reports/fields.h"
#include "reports/html/chart.h"
#include "reports/verdict/reached.h"
#include "sim/base/memory.h"
#include "sim/base/sort.h"

#include <stdlib.h>

#define RAREST_SHOWN 8u

struct row {
    const char *name;
    int64_t seeds;
};

/* The rarest first. */
struct rows {
    struct row *all;
    uint32_t count, never;
};

static bool is_rarer(const void *a, const void *b) {
    return ((const struct row *)a)->seeds < ((const struct row *)b)->seeds;
}

static struct rows rows_of(json_t *object) {
    struct rows rows = {.all = sim_must_zeros((json_object_size(object) + 1) * sizeof *rows.all)};
    for (void *at = json_object_iter(object); at != NULL; at = json_object_iter_next(object, at)) {
        int64_t seeds = wg_int_field(json_object_iter_value(at), "runs");
        rows.all[rows.count++] = (struct row){json_object_iter_key(at), seeds};
        rows.never += seeds <= 0;
    }
    sim_sort(rows.all, rows.count, sizeof *rows.all, is_rarer);
    return rows;
}

static void put_shares(const struct wg_page *page, const struct row *rows, uint32_t count,
                       FILE *out) {
    uint32_t made = wg_runs_made(page->runs);
    fputs("<div class=\"chart shares\">\n", out);
    for (uint32_t i = 0; i < count; i++) {
        const char *what = page->situation(rows[i].name);
        wg_html(out,
                "<div class=\"row\"><div class=\"label\">%s</div>"
                "<svg width=\"100%%\" height=\"10\" aria-hidden=\"true\">",
                what == NULL ? rows[i].name : wg_sentence(what).text);
        wg_chart_bar(out, "spare", 0, 100, 0, 10, NULL);
        wg_chart_bar(out, "ink", 0, rows[i].seeds < made ? 100 * (double)rows[i].seeds / made : 100,
                     0, 10, rows[i].name);
        wg_html(out, "</svg><div class=\"n\">%s</div></div>\n", wg_number(rows[i].seeds).text);
    }
    fputs("</div>\n", out);
}

static void put_all(const struct wg_page *page, enum wg_reached_kind kind, const char *did,
                    FILE *out) {
    struct rows rows = rows_of(json_object_get(page->reached, wg_reached_kind_name(kind)));
    wg_html(out, "<details><summary>%u of %u %s %s</summary>\n", rows.count - rows.never,
            rows.count, wg_reached_kind_label(kind), did);
    for (uint32_t i = 0; i < rows.never; i++) {
        wg_html(out, i == 0 ? "<p class=\"apart\">Not reached: <small>%s"
                            : ", %s", rows.all[i].name);
    }
    fputs(rows.never > 0 ? "</small></p>\n" : "", out);
    put_shares(page, rows.all + rows.never, rows.count - rows.never, out);
    fputs("</details>\n", out);
    free(rows.all);
}

void wg_sweep_reached(const struct wg_page *page, FILE *out) {
    struct rows rows = rows_of(json_object_get(page->reached, "situations"));
    uint32_t met = rows.count - rows.never;
    if (met > 0) {
        wg_html_fold(out, "Coverage of the simulated cluster");
        wg_html(out,
                "<h2>%u of %u coverage points %s never reached</h2>\n<p class=\"soft\">The sweep "
                "did not test those. These were reached by the fewest seeds:</p>\n",
                rows.never, rows.count, rows.never == 1 ? "was" : "were");
        put_shares(page, rows.all + rows.never, met < RAREST_SHOWN ? met : RAREST_SHOWN, out);
        put_all(page, WG_REACHED_SITUATIONS, "were reached", out);
        put_all(page, WG_REACHED_FAULTS, "took effect", out);
        put_all(page, WG_REACHED_JUDGES, "were checked", out);
        wg_html_fold_end(out);
    }
    free(rows.all);
}
