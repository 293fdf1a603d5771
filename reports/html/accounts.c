/* Draws one stacked bar for each exporter, with the counts in its key. */
#include "reports/html/accounts.h"

#include "reports/figures/accounting.h"
#include "reports/html/chart.h"
#include "reports/figures/usage.h"

#define EXPORTERS_SHOWN 32u
#define HEIGHT 20

static const char *const styles[SIM_FATES] = {
    [SIM_FATE_IN_SINK] = "e0",      [SIM_FATE_UNVERIFIED] = "e0 pale", [SIM_FATE_FILTERED] = "idle",
    [SIM_FATE_SKIPPED] = "mid",     [SIM_FATE_PENDING] = "e2",         [SIM_FATE_PURGED] = "ink",
    [SIM_FATE_MISSED] = "bad pale", [SIM_FATE_EXPIRED] = "e1",         [SIM_FATE_DISCARDED] = "e3",
    [SIM_FATE_LOST] = "bad"};

static struct wg_phrase part_phrase(const struct wg_run_result *run, uint32_t exporter,
                                    enum sim_fate fate) {
    uint64_t count = run->accounting->accounts[exporter].of[fate];
    struct wg_phrase text = wg_phrase("%s %s", wg_count(count).text, wg_fate_label(fate));
    if (fate == SIM_FATE_EXPIRED && run->usage != NULL && exporter < run->usage->sink_count &&
        run->usage->sinks[exporter].expiry.documents > 0) {
        uint64_t documents = run->usage->sinks[exporter].expiry.documents;
        if (documents != count) {
            wg_phrase_add(&text, " in %s", wg_counted(documents, "document").text);
        }
        wg_phrase_add(&text, ", the youngest after %s",
                      wg_span(run->usage->sinks[exporter].expiry.shortest_ns).text);
    }
    return text;
}

static void put_account(const struct wg_run_result *run, uint32_t exporter, FILE *out) {
    const struct wg_account *account = &run->accounting->accounts[exporter];
    double from = 0;
    wg_chart_row(out, account->exporter, "", HEIGHT, "shares of the committed records");
    for (uint32_t fate = 0; fate < SIM_FATES; fate++) {
        double to = from + 100 * (double)account->of[fate] / (double)run->committed;
        if (account->of[fate] > 0) {
            wg_chart_bar(out, styles[fate], from, to, 0, HEIGHT,
                         part_phrase(run, exporter, fate).text);
        }
        from = to;
    }
    wg_chart_row_end(out);
    fputs("<ul class=\"key\">", out);
    for (uint32_t fate = 0; fate < SIM_FATES; fate++) {
        if (account->of[fate] > 0) {
            wg_chart_key(out, styles[fate], part_phrase(run, exporter, fate).text);
        }
    }
    fputs("</ul>\n", out);
}

void wg_put_accounts(const struct wg_run_result *run, FILE *out) {
    if (run->accounting == NULL || run->accounting->count == 0 || run->committed == 0) {
        return;
    }
    wg_html(out, "<div class=\"accounts\"><h3>The run's %s, at its end</h3>\n",
            wg_counted(run->committed, "committed record").text);
    for (uint32_t e = 0; e < run->accounting->count && e < EXPORTERS_SHOWN; e++) {
        put_account(run, e, out);
    }
    if (run->added_records > 0) {
        wg_html(out, "<p><small>This includes %s from the checks after the scenario.</small></p>\n",
                wg_counted(run->added_records, "record").text);
    }
    fputs("</div>\n", out);
}
