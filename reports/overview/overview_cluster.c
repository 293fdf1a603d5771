/* The row that says which version of Camunda and which preset the runs had, and whether they
 * compacted their logs. */
#include "reports/overview/overview_parts.h"

#include "reports/figures/figure_table.h"
#include "reports/result_parts.h"
#include "sim/base/text.h"

enum { CLUSTERS_NAMED = 3 };

static struct wg_phrase cluster_phrase(struct wg_result_cluster cluster) {
    bool is_generic = strcmp(cluster.version, "generic") == 0;
    struct wg_phrase phrase = wg_phrase("%s %s, preset %s", is_generic ? "version" : "Camunda",
                                        cluster.version, cluster.preset);
    if (cluster.written_for != nullptr) {
        wg_phrase_add(&phrase, ", defaults of Waggle %s", cluster.written_for);
    }
    return phrase;
}

uint32_t wg_compacting_runs(const struct wg_report *report) {
    uint32_t runs = 0;
    WG_FOR_RUNS(run, report->runs, report->run_count) {
        runs += wg_run_counter(run, "reached.log.compacted").value > 0;
    }
    return runs;
}

void wg_add_clusters(struct wg_overview *overview, const struct wg_report *report) {
    struct wg_phrase named[CLUSTERS_NAMED], text = {""};
    uint32_t count = 0;
    bool is_realistic = false;
    WG_FOR_RUNS(run, report->runs, report->run_count) {
        if (run->cluster.version == nullptr) {
            continue;
        }
        struct wg_phrase own = cluster_phrase(run->cluster);
        uint32_t known = 0;
        while (known < count && strcmp(named[known].text, own.text) != 0) {
            known++;
        }
        if (known == CLUSTERS_NAMED) {
            wg_phrase_add(&text, "; and others");
            break;
        }
        if (known == count) {
            wg_phrase_add(&text, "%s%s", count > 0 ? "; " : "", own.text);
            named[count++] = own;
            is_realistic = strcmp(run->cluster.preset, "zeebe") == 0;
        }
    }
    /* The purpose of the other preset is to fill segments. */
    if (count == 1 && is_realistic && wg_compacting_runs(report) == report->run_count) {
        wg_phrase_add(&text, "; the log was compacted");
    }
    if (count > 0) {
        wg_overview_add(overview, WG_ROW_FIGURE, "cluster", "%s", text.text)->priority =
            WG_ROW_PRIORITY(WG_ROW_KINDS);
    }
}
