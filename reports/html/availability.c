/* Tiles and tables for the time without a leader, failed requests and recovery. */
#include "reports/html/availability.h"

#include "reports/html/html.h"
#include "reports/verdict/actions.h"

#include <inttypes.h>

#define FAULTS_SHOWN 60u

void wg_put_availability_figures(const struct wg_availability_summary *summary, FILE *out) {
    for (uint32_t kind = 0; summary->is_eventful && kind < WG_AVAILABILITY_FIGURES; kind++) {
        const struct wg_distribution *all = &summary->of[kind];
        if (all->applies && (all->worst.value > 0 || !all->worst.known)) {
            wg_html_figure(out, wg_sentence(all->title).text, wg_worst_phrase(all).text,
                           wg_availability_detail(summary, kind).text);
        }
    }
}

void wg_put_recoveries(const struct wg_run_result *run, FILE *out) {
    const struct wg_availability *all = run->availability;
    if (all == NULL || all->recovery_count == 0) {
        return;
    }
    fputs("<h2>Time until recovery from each fault</h2>\n", out);
    struct wg_html_table table = wg_html_table(out, "Fault|>At|>Lasted|>Processing|>Exporting");
    uint32_t shown = 0;
    for (; shown < all->recovery_count && shown < FAULTS_SHOWN; shown++) {
        const struct wg_recovery *own = &all->recoveries[shown];
        struct wg_phrase cells[] = {wg_recovery_fault_phrase(own), wg_clock(own->at_ns),
                                    wg_span(own->for_ns), wg_recovery_phrase(own, WG_OF_PROCESSING),
                                    wg_recovery_phrase(own, WG_OF_EXPORTING)};
        if (wg_idle_fault_at(run, own->fault, own->at_ns) != NULL) {
            cells[3] = cells[4] = wg_phrase("no effect");
        }
        wg_html_row(&table, cells, NULL);
    }
    wg_html_table_end(&table, all->recovery_count - shown + all->unlisted);
}

void wg_put_availability_table(const struct wg_availability_summary *summary, FILE *out) {
    if (!summary->is_eventful) {
        return;
    }
    struct wg_html_table table = wg_html_table(out, "Figure|>Median|>p99|>Worst|>Worst seed");
    for (uint32_t kind = 0; kind < WG_AVAILABILITY_FIGURES; kind++) {
        const struct wg_distribution *all = &summary->of[kind];
        struct wg_phrase cells[5] = {
            wg_sentence(all->title), wg_amount_phrase(all->figure->unit, all->median),
            wg_amount_phrase(all->figure->unit, all->p99), wg_worst_phrase(all)};
        if (all->unknown_runs > 0) { /* it may never have recovered */
            cells[4] = wg_phrase("%" PRIu64 " (unknown value)", all->unknown_seed);
        } else if (all->worst.value > 0) {
            cells[4] = wg_phrase("%" PRIu64, all->worst_seed);
        }
        if (all->applies) {
            wg_html_row(&table, cells, NULL);
        }
    }
    wg_html_table_end(&table, 0);
}
