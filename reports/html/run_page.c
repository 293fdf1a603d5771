/* The order of the parts of a run's page, and which of them are folded away. */
#include "reports/html/run_page.h"

#include "reports/figures/place.h"
#include "reports/findings/failure.h"
#include "reports/findings/traits.h"
#include "reports/html/accounts.h"
#include "reports/html/availability.h"
#include "reports/html/head.h"
#include "reports/html/kinds.h"
#include "reports/html/overview.h"
#include "reports/html/places.h"
#include "reports/html/tables.h"
#include "reports/html/usage.h"
#include "reports/findings/replay_line.h"
#include "reports/html/why_charts.h"

#include <inttypes.h>
#include <stdlib.h>

static void put_replay(const struct wg_run_view *view) {
    const char *line = view->run->replay == NULL ? "" : view->run->replay;
    wg_html_copy(view->out, line);
    if (strstr(line, WG_ANSWERS_OPTION WG_STORED_ANSWERS) != NULL) {
        fputs("<p><small>The recording is in the run directory.</small></p>\n", view->out);
    }
}

static int64_t first_partition(const struct wg_run_view *view) {
    const json_t *first = json_array_get(json_object_get(view->files.story, "partitions"), 0);
    uint32_t notable = 1;
    wg_notable_partitions(view->run, &notable, 1);
    return first != NULL ? wg_int_field(first, "partition") : notable;
}

/* Whether the summary reports duplicates, a loss, a backlog or a log that was held. */
static bool is_about_exporting(const struct wg_summary *summary) {
    const struct wg_figure *of = summary->figures.of;
    return of[WG_FIGURE_DELIVERED_AGAIN].value > 0 || of[WG_FIGURE_LOST].value > 0 ||
           wg_usage_backlog_stands_out(&summary->usage) ||
           (summary->largest != NULL && wg_peak_is_held(&summary->largest->peak));
}

/* The roles in the first partition are drawn outside the fold. */
static void put_partitions(const struct wg_run_view *view) {
    const json_t *partitions = json_object_get(view->files.story, "partitions");
    int64_t all = wg_int_field(view->files.story, "partition_count");
    uint32_t shown = 0;
    if (all > 1) {
        wg_html(view->out, "<p class=\"apart soft\">Partition %d of %d:</p>\n",
                (int)first_partition(view), (int)all);
    }
    wg_run_roles(view, first_partition(view));
    for (; shown < json_array_size(partitions) && (shown == 0 || ftell(view->out) < WG_PAGE_ROOM);
         shown++) {
        const json_t *partition = json_array_get(partitions, shown);
        int64_t id = wg_int_field(partition, "partition");
        wg_html_fold_or_open(view->out,
                             wg_phrase("Exporting and log size in partition %d", (int)id).text,
                             shown == 0 && is_about_exporting(&view->summary));
        if (shown > 0) {
            wg_run_roles(view, id);
        }
        wg_run_effects(view, partition);
        wg_view_axis(view);
        wg_html_fold_end(view->out);
    }
    if (shown > 0 && shown < all) {
        wg_html(view->out,
                "<p><small>%u of %d partitions are shown. Figures and tables cover all "
                "partitions.</small></p>\n",
                shown, (int)all);
    }
}

static void put_charts(const struct wg_run_view *view) {
    if (view->files.timeline == NULL) {
        wg_html(view->out, "<p class=\"apart soft\">There are no charts: %s.</p>\n",
                view->run->hash == 0 ? "the run did not finish"
                                     : "the timeline of this run was not saved (waggle run "
                                       "--timelines all saves it)");
        return;
    }
    wg_run_faults_heading(view);
    wg_html(view->out, "<div class=\"chart\" data-seconds=\"%f\">\n", (double)view->shown / 1e9);
    wg_view_axis(view);
    wg_run_faults(view);
    wg_view_liveness_phase(view);
    wg_view_added_load(view);
    bool is_overloaded =
        view->summary.usage.full_runs > 0 || wg_usage_rejects_load(&view->summary.usage);
    if (is_overloaded) {
        wg_run_disks(view);
    }
    put_partitions(view);
    if (!is_overloaded && wg_run_has_disk_charts(view)) {
        wg_html_fold(view->out, "Disk use of each broker");
        wg_run_disks(view);
        wg_html_fold_end(view->out);
    }
    fputs("</div>\n", view->out);
}

/* The last moments before an unmet expectation are only the end of the run. */
static bool has_relevant_moments(const struct wg_run_result *run) {
    const struct wg_result_violation *cause = wg_failure_cause(run);
    return !wg_violates(cause, INVARIANT_EXPECTATION);
}

static void put_story(const struct wg_run_view *view) {
    wg_put_places(view->run, view->out);
    wg_put_why_charts(view);
    wg_put_accounts(view->run, view->out);
    put_charts(view);
    if (has_relevant_moments(view->run)) {
        wg_run_moments(view);
    }
    wg_html_stacks(view->run->evidence, view->out);
    if (view->files.shrunk != NULL) {
        wg_html_fold(view->out, "A smaller scenario that fails in the same way");
        wg_html_copy(view->out, view->files.shrunk);
        wg_html_fold_end(view->out);
    }
    if (view->run->violation_count > 0 || view->run->log_count > 0) {
        wg_html_fold(view->out, view->run->log_count == 0         ? "All violations"
                                : view->run->violation_count == 0 ? "Exporter logs"
                                                                  : "All violations, and logs");
        wg_put_violations(view->run, view->out);
        wg_put_logs(view->run, view->out);
        wg_html_fold_end(view->out);
    }
}

static void put_tables(const struct wg_run_view *view) {
    wg_html_fold(view->out, "All figures");
    wg_put_figures(&view->summary, wg_int_field(view->files.story, "disk_bytes"), view->out);
    wg_put_recoveries(view->run, view->out);
    wg_put_repeats(&view->summary, json_object_get(view->files.story, "bursts"), view->out);
    wg_put_latencies(&view->summary, view->out);
    wg_put_usage_tables(&view->summary.usage, view->out);
    wg_put_growth_table(&view->summary.growth, view->out);
    wg_put_replicas(view->run, view->out);
    wg_put_services(view->run, 1, view->out);
    wg_html(view->out, "<p class=\"apart\"><small>Run hash %s</small></p>\n",
            wg_phrase("%016" PRIx64, view->run->hash).text);
    put_replay(view);
    wg_html_fold_end(view->out);
}

void wg_run_page(const struct wg_page *page, FILE *out) {
    const struct wg_run_result *run = page->runs.all;
    struct wg_run_view view = wg_run_view_of(page, run, out);
    struct wg_page alone = *page;
    const struct wg_run_result *before = wg_runs_find(page->before, run);
    alone.before = before == NULL ? page->before : (struct wg_runs){before, 1};
    struct wg_overview overview = wg_page_overview(page);
    wg_put_head(page, &overview, out);
    wg_overview_done(&overview);
    if (before != NULL && before->verdict == WG_PASSED && wg_run_is_red(run)) {
        fputs("<p class=\"lead\">This is new: the previous sweep passed with the same seed.</p>\n",
              out);
    } else {
        struct wg_kinds kinds = wg_kinds_of(&alone);
        wg_kinds_news(&alone, &kinds, out);
        free(kinds.all);
    }
    put_story(&view);
    put_tables(&view);
    wg_put_not_checked(run, 1, out);
    wg_run_view_done(&view);
}

void wg_run_article(const struct wg_page *page, const struct wg_run_result *run, bool is_summarised,
                    FILE *out) {
    struct wg_run_view view = wg_run_view_of(page, run, out);
    fputs("<article>\n", out);
    if (!is_summarised) {
        struct wg_overview overview = wg_page_overview(&(struct wg_page){.runs = {run, 1}});
        wg_html_overview_headline(&overview, "h2", out);
        wg_html_overview_rows(&overview, out);
        wg_overview_done(&overview);
    }
    if (is_summarised || ftell(out) < WG_PAGE_ROOM) {
        put_story(&view);
    }
    if (!wg_run_is_red(run)) {
        put_replay(&view);
    }
    fputs("</article>\n", out);
    wg_run_view_done(&view);
}

void wg_run_timeline(const struct wg_page *page, FILE *out) {
    struct wg_run_view view = wg_run_view_of(page, page->runs.all, out);
    put_charts(&view);
    wg_run_view_done(&view);
}
