/* See output.h. A line of NDJSON includes the text of its part, so that a reader can show the card
 * without formatting it again. */
#include "sim/kit/summary/output.h"

#include "reports/result_json.h"
#include "reports/text.h"
#include "sim/base/junit_caller.h"
#include "sim/base/text.h"
#include "sim/base/verbose.h"
#include "sim/kit/summary/card_summary.h"
#include "sim/kit/summary/story.h"
#include "sim/os/files.h"
#include "sim/sweep/progress.h"

enum { VERDICT_WIDTH = 11 };

/* Frees `fields` and `text`, which people get only with --verbose. */
static void put_part(const struct kit_command *command, const char *type, json_t *fields,
                     char *text) {
    if (command->ndjson) {
        json_t *line = sim_must(json_pack("{ss}", "type", type));
        json_object_update(line, fields);
        json_object_set_new(line, "text", wg_json_text(text));
        json_dumpf(line, stdout, JSON_COMPACT);
        fputc('\n', stdout);
        json_decref(line);
    } else if (!command->json && sim_is_verbose()) {
        fputs(text, stdout);
    }
    fflush(stdout);
    json_decref(fields);
    free(text);
}

void kit_output_unchecked_sink(const struct kit_command *command, const struct kit_card *card) {
    if (card->unchecked_sink != NULL) {
        char *reason = wg_safe_copy(card->unchecked_sink);
        json_t *fields = json_pack("{so}", "reason", wg_json_text(card->unchecked_sink));
        put_part(command, "unchecked_sink", fields,
                 cli_text("This card cannot pass: %s\n", reason));
        free(reason);
    }
}

/* Its summary with all details. The verdict is as wide as that of other cases. To be freed. */
static char *text_of_finding(const struct kit_card *card, const struct kit_case_result *result) {
    struct wg_overview finding = kit_case_summary(card, result);
    const char *label = wg_overview_label(&finding);
    kit_story_add_details(&finding, result);
    char *rows = wg_overview_into_plain(finding), *rest = rows + strlen(label);
    char *text = cli_text("%-*s%s", VERDICT_WIDTH, label, rest + strspn(rest, " "));
    free(rows);
    return text;
}

/* To be freed. */
static char *text_of_case(const struct kit_card *card, const struct kit_case_result *result) {
    char *outcome;
    if (result->verdict == WG_PASSED) {
        outcome = cli_text("%s (%s)", result->expected, result->happened);
    } else if (result->verdict == WG_SKIPPED) {
        outcome = cli_text("%s%s%s", result->happened, result->option == NULL ? "" : "; use ",
                           result->option == NULL ? "" : result->option);
    } else if (result->cause.first != NULL) {
        outcome = cli_text("%s, as in %s", kit_result_violation(result)->invariant,
                           result->cause.first->name);
    } else {
        return text_of_finding(card, result);
    }
    char *safe = wg_safe_copy(outcome);
    char *text =
        cli_text("%-*s%-21s %s\n", VERDICT_WIDTH, kit_result_word(result), result->name, safe);
    free(safe);
    free(outcome);
    return text;
}

void kit_output_case(const struct kit_command *command, const struct kit_card *card,
                     const struct kit_case_result *result, bool has_text) {
    json_t *fields = kit_result_json(card, result);
    if (command->ndjson && kit_result_is_finding(card, result)) {
        char *story = wg_overview_into_plain(kit_case_summary(card, result));
        json_object_set_new(fields, "story", wg_json_text(story));
        free(story);
    }
    put_part(command, "case", fields, has_text ? text_of_case(card, result) : sim_must_copy(""));
}

void kit_output_unconfirmed(const struct kit_naming *naming, const struct kit_case_result *result) {
    struct wg_overview finding = {.verdict = WG_OVERVIEW_FAILED};
    struct text text = {0};
    char *headline = kit_story_headline(naming, result);
    wg_overview_set_subject(&finding, "%s", result->name);
    wg_overview_set_answer(&finding, "%s", headline);
    wg_add_errors(&finding, kit_result_evidence(result), WG_ROW_PRIORITY(WG_ROW_COMMAND));
    if (result->repeat != NULL && !sim_caller_is_junit()) {
        wg_overview_add(&finding, WG_ROW_COMMAND, "repeat", "%s", result->repeat);
    }
    FILE *out = sim_must(open_memstream(&text.ptr, &text.len));
    wg_overview_print_headline(&finding, "UNCONFIRMED", out);
    wg_overview_print_rows(&finding, out);
    fclose(out);
    cli_progress_line(text.ptr);
    text_free(&text);
    wg_overview_done(&finding);
    free(headline);
}

static bool is_limit_of_card(const struct wg_overview_row *row) {
    return row->kind == WG_ROW_NOT_CHECKED && strcmp(row->label, "cannot pass") != 0 &&
           strcmp(row->label, "known") != 0;
}

/* Beside a finding, the notes on what was left out share one line. */
static void print_summary(const struct wg_overview *summary, FILE *out) {
    struct wg_overview brief = *summary;
    struct wg_phrase labels = {""}, text;
    char label[] = "not checked";
    uint32_t notes = 0;
    bool has_finding = false;
    brief.rows = sim_must_alloc((summary->row_count + 1) * sizeof *brief.rows);
    brief.row_count = 0;
    for (uint32_t i = 0; i < summary->row_count; i++) {
        struct wg_overview_row row = summary->rows[i];
        bool is_note = is_limit_of_card(&row);
        has_finding |= row.kind == WG_ROW_STEP && summary->verdict == WG_OVERVIEW_FAILED;
        if (is_note && strstr(labels.text, row.label) == NULL && strcmp(row.label, label) != 0) {
            wg_phrase_add(&labels, "%s%s", labels.text[0] != '\0' ? ", " : ": ", row.label);
        }
        row.label = is_note ? label : row.label;
        row.text = is_note ? text.text : row.text;
        if (!is_note || notes++ == 0) {
            brief.rows[brief.row_count++] = row;
        }
    }
    text = wg_phrase("%u notes%s; %s", notes, labels.text,
                     summary->verbose_hint != NULL ? summary->verbose_hint : "add --verbose");
    bool collapses = has_finding && notes > 1 && !sim_is_verbose();
    wg_overview_print(collapses ? &brief : summary, kit_summary_lines(summary), out);
    free(brief.rows);
}

static void print_end(const struct wg_overview *summary, const char *closing_line, FILE *out) {
    print_summary(summary, out);
    fprintf(out, "%s\n", closing_line);
}

void kit_output_overview(const struct kit_command *command, const struct wg_overview *summary,
                         json_t *fields, const char *closing_line) {
    char *headline = wg_overview_headline(summary);
    json_object_set_new(fields, "headline", wg_json_text(headline));
    json_object_set_new(fields, "summary", wg_overview_json(summary));
    free(headline);
    cli_progress_clear();
    if (command->json) {
        kit_command_print_json(fields);
    } else if (command->ndjson) {
        struct text text = {0};
        FILE *out = sim_must(open_memstream(&text.ptr, &text.len));
        print_end(summary, closing_line, out);
        fclose(out);
        put_part(command, "summary", fields, text.ptr);
    } else {
        print_end(summary, closing_line, stdout);
        json_decref(fields);
    }
    fflush(stdout);
}

static struct wg_phrase closing_line_of(const struct kit_card *card) {
    struct kit_card_totals totals = kit_card_totals(card);
    return wg_phrase("%u passed, %u failed, %u skipped", totals.passed, totals.failed,
                     totals.skipped);
}

static struct wg_overview summary_with_details(const struct kit_card *card, const char *page) {
    struct wg_overview summary = kit_card_summary(card, page);
    if (!sim_is_verbose()) {
        return summary;
    }
    json_t *model = kit_card_model(card);
    wg_overview_set_section(&summary, "The exporter");
    wg_overview_add_detail(&summary, "tested with Zeebe %s", card->zeebe_version);
    for (size_t i = 0; i < json_array_size(model); i++) {
        wg_overview_add_if_new(&summary, "stores", json_string_value(json_array_get(model, i)));
    }
    json_decref(model);
    kit_coverage_add_details(&summary, card->coverage);
    return summary;
}

void kit_output_end(const struct kit_card *card, const char *page, FILE *out) {
    struct wg_overview summary = summary_with_details(card, page);
    print_end(&summary, closing_line_of(card).text, out);
    wg_overview_done(&summary);
}

void kit_output_summary(const struct kit_command *command, const struct kit_card *card,
                        const char *page) {
    struct kit_card_totals totals = kit_card_totals(card);
    struct wg_overview summary = summary_with_details(card, page);
    json_t *fields = kit_card_json(card);
    if (command->ndjson) {
        json_object_del(fields, "situations");
    }
    json_object_update_new(
        fields, json_pack("{sisisisisisisisi}", "passed", (int)totals.passed, "failed",
                          (int)totals.failed, "skipped", (int)totals.skipped, "not_tested",
                          (int)totals.not_tested, "not_applicable", (int)totals.not_applicable,
                          "known", (int)totals.known, "left_out", (int)totals.left_out, "findings",
                          (int)totals.findings));
    kit_output_overview(command, &summary, fields, closing_line_of(card).text);
    wg_overview_done(&summary);
}
