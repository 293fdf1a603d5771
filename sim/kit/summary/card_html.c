/* The report card as one HTML page: the summary, a diagram of each finding, then every case. */
#include "reports/html/html.h"
#include "reports/html/overview.h"
#include "reports/html/run_page.h"
#include "reports/logs.h"
#include "reports/report.h"
#include "sim/base/text.h"
#include "sim/base/version.h"
#include "sim/kit/summary/card_summary.h"
#include "sim/kit/summary/story.h"
#include "sim/os/files.h"
#include "sim/kit/findings/steps.h"
#include "sim/os/secrets/secrets.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/run_files.h"

#include <inttypes.h>

enum { LONGEST_SCENARIO = 256 << 10 };

static void put_links_to_findings(const struct kit_card *card, FILE *out) {
    fputs("<dl class=\"overview\">\n", out);
    for (uint32_t i = 0, number = 0; i < card->count; i++) {
        const struct kit_case_result *result = &card->results[i];
        if (kit_result_is_finding(card, result)) {
            char *headline = kit_story_headline(&card->naming, result);
            wg_html(out, "<dt class=\"bad\">finding %u</dt><dd><a href=\"#%s\">%s</a>: %-s</dd>\n",
                    ++number, result->name, result->name, headline);
            free(headline);
        }
    }
    fputs("</dl>\n", out);
}

static void put_summary(const struct kit_card *card, bool is_folded, FILE *out) {
    struct wg_overview summary = kit_card_outline(card);
    wg_html(out, "<p class=\"meta\">Report card · %s · Zeebe %s · %s · %s</p>\n", card->naming.name,
            card->zeebe_version, card->extent, wg_phrase("seed %" PRIu64, card->seed).text);
    wg_html_overview_headline(&summary, "h1", out);
    wg_html(
        out,
        "<p class=\"setup\">Each test case ran the exporter in a simulation of Camunda %s, with "
        "its own load and faults.</p>\n",
        card->zeebe_version);
    if (is_folded) {
        put_links_to_findings(card, out);
    }
    wg_html_overview_rows(&summary, out);
    wg_overview_done(&summary);
}

static void put_tile(const char *name, uint32_t count, const char *detail, FILE *out) {
    if (count > 0) {
        wg_html_figure(out, name, wg_count(count).text, detail);
    }
}

static void put_tiles(struct kit_card_totals totals, FILE *out) {
    fputs("<dl class=\"figures\">\n", out);
    put_tile("Passed", totals.passed, "", out);
    put_tile("Failed", totals.failed,
             totals.errors > 0 ? wg_phrase("%u ended in an error", totals.errors).text : "", out);
    put_tile("Not tested", totals.not_tested, "", out);
    put_tile("Known failures", totals.known, "", out);
    put_tile("Not applicable", totals.not_applicable, "", out);
    put_tile("Left out", totals.left_out, "the whole card runs them", out);
    fputs("</dl>\n", out);
}

static void put_entry(const char *term, const char *text, FILE *out) {
    wg_html(out, "<dt>%s</dt><dd>%s</dd>\n", term, text);
}

static void put_situation(const struct kit_card *card, const struct kit_case_result *result,
                          FILE *out) {
    uint32_t count;
    char *names = kit_result_group(card, result, &count);
    put_entry(count > 1 ? "Cases" : "Case", names, out);
    wg_html(out, "<dt>Expected</dt><dd>It %s.</dd>\n", result->expected);
    if (result->cause.needs != NULL) {
        put_entry(result->cause.is_minimal ? "Needs" : "Inputs", result->cause.needs, out);
    }
    free(names);
}

static struct wg_run_files files_in(void *folder, const struct wg_run_result *run) {
    (void)run;
    return cli_files_in(folder);
}

static void put_timeline(const struct kit_card *card, const struct kit_case_result *result,
                         FILE *out) {
    struct wg_page page = {
        .runs = {&result->job.result, 1}, .files_of = files_in, .ctx = result->cause.folder};
    if (result->cause.folder == NULL) {
        return;
    }
    wg_html_fold(out, "Its timeline");
    if (strcmp(card->naming.id, card->naming.name) != 0) {
        wg_html(out, "<p class=\"soft\">%s has the ID %s here and in the scenario.</p>\n",
                card->naming.name, card->naming.id);
    }
    wg_run_timeline(&page, out);
    wg_html_fold_end(out);
}

/* It is loaded for its secrets, which the scenarios of a merged card lack. */
static void put_scenario(const struct kit_case_result *result, FILE *out) {
    const char *path = result->job.scenario != NULL ? result->job.scenario->path : NULL;
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    size_t len = 0;
    char *text = path != NULL && sim_scenario_load(path, &scenario, &diagnostics) == 0
                     ? cli_file_bytes(path, &len)
                     : NULL;
    if (text != NULL && len < LONGEST_SCENARIO) {
        sim_secrets_mask(scenario->secrets, text, len);
        wg_html_fold(out, wg_phrase("Its scenario, %s", basename(path)).text);
        wg_html_copy(out, text);
        wg_html_fold_end(out);
    }
    free(text);
    sim_scenario_free(scenario);
    sim_diagnostics_done(&diagnostics);
}

static void put_evidence(const struct kit_card *card, const struct kit_case_result *result,
                         FILE *out) {
    const struct wg_run_result *run = &result->job.result;
    /* The diagram has the hit that caused the damage; the result has only the last ones. */
    for (uint32_t i = 0; i < run->hit_count && result->cause.steps.count == 0; i++) {
        char *hit = wg_hit_text(&run->hits[i]);
        put_entry("Injected", hit, out);
        free(hit);
    }
    if (result->cause.steps.handler != NULL) {
        put_entry("Handler", result->cause.steps.handler, out);
    }
    char *happened = kit_with_name(&card->naming, result->happened);
    put_entry("Happened", happened, out);
    free(happened);
    if (result->printed != NULL) {
        put_entry("Printed", result->printed, out);
    }
    for (uint32_t i = 0; i < run->log_count; i++) {
        if (wg_log_is_shown(run, i, KIT_LOGS_SHOWN)) {
            put_entry("Logged", run->logs[i].text, out);
        }
    }
}

static void put_finding(const struct kit_card *card, const struct kit_case_result *result,
                        FILE *out) {
    char *headline = kit_story_headline(&card->naming, result);
    kit_steps_html(&result->cause.steps, &card->naming, headline, out);
    fputs("<dl class=\"news apart\">\n", out);
    put_situation(card, result, out);
    put_evidence(card, result, out);
    if (result->failure != NULL) {
        wg_html(out,
                "<dt>Failure</dt><dd><code>%s</code>, its name for <code>--known-failure</code>%s"
                "</dd>\n",
                result->failure, result->failure[0] == '*' ? "; the * stands for any case" : "");
    }
    fputs("</dl>\n", out);
    wg_html_stacks(kit_result_evidence(result), out);
    kit_all_steps_html(&result->cause.steps, &card->naming, out);
    put_timeline(card, result, out);
    put_scenario(result, out);
    free(headline);
}

/* With its rows, for which the summary has only a link. */
static void put_folded_finding(const struct kit_card *card, const struct kit_case_result *result,
                               uint32_t number, FILE *out) {
    struct wg_overview summary = kit_case_summary(card, result);
    wg_html(out, "<details id=\"%s\"><summary>Finding %u: %s</summary>\n<h2>%-s.</h2>\n",
            result->name, number, result->name, summary.answer);
    wg_html_overview_rows(&summary, out);
    wg_html(out, "<h2>What happened in %s</h2>\n", result->name);
    put_finding(card, result, out);
    wg_html_fold_end(out);
    wg_overview_done(&summary);
}

static void put_model(const struct kit_card *card, FILE *out) {
    json_t *lines = kit_card_model(card);
    for (size_t i = 0; i < json_array_size(lines); i++) {
        fputs(i == 0 ? "<h2>What the exporter stores</h2>\n<ul class=\"seeds\">\n" : "", out);
        wg_html(out, "<li>%s</li>\n", json_string_value(json_array_get(lines, i)));
    }
    fputs(json_array_size(lines) > 0 ? "</ul>\n" : "", out);
    json_decref(lines);
}

static void put_case_row(const struct kit_card *card, const struct kit_case_result *result,
                         FILE *out) {
    const struct kit_case_result *finding = kit_finding_of(card, result);
    bool failed = result->verdict == WG_FAILED || result->verdict == WG_ERROR;
    char *happened = kit_with_name(&card->naming, result->happened);
    wg_html(out, "<tr><td class=\"%s\">%s</td><td>", failed ? "bad" : "", kit_result_word(result));
    if (finding != NULL) {
        wg_html(out, "<a href=\"#%s\">%s</a>", finding->name, result->name);
    } else {
        wg_html(out, "%s", result->name);
    }
    wg_html(out, "</td><td>%s<br><span class=\"soft\">%s", result->expected, happened);
    free(happened);
    if (result->option != NULL) {
        wg_html(out, "; use <code>%s</code>", result->option);
    }
    fputs("</span></td></tr>\n", out);
}

static void put_cases(const struct kit_card *card, bool is_folded, FILE *out) {
    fputs("<h2>All test cases</h2>\n", out);
    put_tiles(kit_card_totals(card), out);
    wg_html_fold_or_open(out, "The result of each case", !is_folded);
    fputs(WG_HTML_SCROLLER
          "<table class=\"cases\">\n"
          "<thead><tr><th>Result</th><th>Case</th><th>The exporter ...</th></tr></thead>\n",
          out);
    for (uint32_t i = 0; i < card->count; i++) {
        put_case_row(card, &card->results[i], out);
    }
    fputs("</table></div>\n", out);
    wg_html_fold_end(out);
    if (card->left_out.len > 0) {
        char *names = cli_text("%.*s", (int)card->left_out.len - 1, card->left_out.ptr + 1);
        wg_html(out, "<p class=\"apart\">This card leaves out%s.</p>\n", names);
        free(names);
    }
}

void kit_card_html(const struct kit_card *card, FILE *out) {
    wg_html_begin(out, wg_phrase("Report card of %s", card->naming.name).text);
    bool is_folded = kit_card_totals(card).findings > 1;
    put_summary(card, is_folded, out);
    for (uint32_t i = 0, number = 0; i < card->count; i++) {
        const struct kit_case_result *result = &card->results[i];
        if (kit_result_is_finding(card, result) && is_folded) {
            put_folded_finding(card, result, ++number, out);
        } else if (kit_result_is_finding(card, result)) {
            wg_html(out, "<h2 id=\"%s\">What happened in %s</h2>\n", result->name, result->name);
            put_finding(card, result, out);
        }
    }
    if (kit_card_totals(card).findings > 0) { /* otherwise the summary has it */
        put_model(card, out);
    }
    kit_coverage_html(card->coverage, out);
    put_cases(card, is_folded, out);
    wg_html_end(out, "waggle " CLI_VERSION);
}
