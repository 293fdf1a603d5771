/* The report card as JUnit XML: a suite with one test for each case. The first suite has the card's
 * summary as its output. */
#include "reports/verdict/verdict.h"
#include "reports/xml.h"
#include "sim/base/text.h"
#include "sim/kit/summary/card_notices.h"
#include "sim/kit/summary/card_summary.h"
#include "sim/kit/summary/story.h"
#include "sim/os/files.h"

#include <inttypes.h>

enum { OWN_TESTS = 4 };
enum { UNWRAPPED = 1 << 20 }; /* columns; readers of XML wrap lines themselves */

struct counts {
    uint32_t tests, failures, errors;
    int64_t wall_ns;
};

static void add_case(struct counts *counts, enum wg_verdict verdict, int64_t wall_ns) {
    counts->tests++;
    counts->failures += verdict == WG_FAILED;
    counts->errors += verdict == WG_ERROR;
    counts->wall_ns += wall_ns;
}

static void put_attribute(const char *name, const char *value, FILE *out) {
    fprintf(out, " %s=\"", name);
    wg_xml_text(value, out);
    fputc('"', out);
}

/* Readers of JUnit files merge tests of one name, so the class tells exporters apart. */
static void put_class(const struct kit_naming *naming, const char *name, FILE *out) {
    char *class_name = cli_text("%s.%s", naming->package, name);
    put_attribute("classname", class_name, out);
    free(class_name);
}

static void put_time(int64_t ns, FILE *out) {
    fprintf(out, " time=\"%" PRId64 ".%03" PRId64 "\"", ns / WG_SECOND, ns / 1000000 % 1000);
}

static void put_counts(struct counts counts, FILE *out) {
    fprintf(out, " tests=\"%u\" failures=\"%u\" errors=\"%u\"", counts.tests, counts.failures,
            counts.errors);
    put_time(counts.wall_ns, out);
}

/* Frees the summary. */
static void put_summary(struct wg_overview summary, FILE *out) {
    struct text text = {0};
    FILE *memory = sim_must(open_memstream(&text.ptr, &text.len));
    wg_overview_render(&summary, (struct wg_overview_style){.columns = UNWRAPPED}, memory);
    fclose(memory);
    wg_xml_text(text.ptr, out);
    text_free(&text);
    wg_overview_done(&summary);
}

static void put_problem(const struct kit_card *card, const struct kit_case_result *result,
                        FILE *out) {
    const struct wg_result_violation *violation = kit_result_violation(result);
    const char *element = result->verdict == WG_FAILED ? "failure" : "error";
    char *message = kit_result_evidence(result)->stall != WG_STALL_NONE
                        ? kit_story_headline(&card->naming, result)
                        : kit_with_name(&card->naming,
                                        violation != NULL ? violation->message : result->happened);
    fprintf(out, "      <%s", element);
    put_attribute("type", violation != NULL ? violation->invariant : element, out);
    struct wg_phrase rate = kit_result_flakiness(result);
    char *rated = cli_text("%s%s%s", rate.text, rate.text[0] != '\0' ? ": " : "", message);
    put_attribute("message", rated, out);
    fputc('>', out);
    if (result->cause.first != NULL) {
        wg_xml_text(wg_phrase("The same finding as in %s.", result->cause.first->name).text, out);
    } else if (result->job.scenario != NULL) {
        put_summary(kit_case_summary(card, result), out);
    }
    fprintf(out, "</%s>\n", element);
    free(rated);
    free(message);
}

static void put_suite(const struct kit_card *card, const struct kit_case_result *result,
                      const char *page, FILE *out) {
    struct counts counts = {0};
    add_case(&counts, result->verdict, result->job.result.wall_ns);
    fputs("  <testsuite", out);
    put_attribute("name", result->name, out);
    put_counts(counts, out);
    fprintf(out, " skipped=\"%d\">\n    <testcase", result->verdict == WG_SKIPPED);
    put_class(&card->naming, result->name, out);
    fprintf(out, " name=\"seed %" PRIu64 "\"", card->seed);
    put_time(counts.wall_ns, out);
    fputs(">\n", out);
    if (result->verdict == WG_SKIPPED) {
        fputs("      <skipped", out);
        put_attribute("message", result->happened, out);
        fputs("/>\n", out);
    } else if (result->verdict != WG_PASSED) {
        put_problem(card, result, out);
    }
    fputs("    </testcase>\n", out);
    if (page != NULL) {
        fputs("    <system-out>", out);
        put_summary(kit_card_summary(card, page), out);
        fputs("</system-out>\n", out);
    }
    fputs("  </testsuite>\n", out);
}

void kit_card_junit(const struct kit_card *card, const char *page, FILE *out) {
    struct wg_unmet_list unmet = kit_card_unmet(card);
    struct wg_overview summary = kit_card_summary(card, NULL);
    bool lacks_evidence = wg_verdict_lacks_evidence(summary.verdict) &&
                          card->shard.text[0] == '\0' && card->unchecked_sink == NULL;
    struct wg_phrase unwritten =
        wg_phrase("cannot write %s", card->unwritten != NULL ? card->unwritten : "");
    /* Tests of the whole card, which are listed only if they fail. */
    struct kit_case_result own[OWN_TESTS + WG_REQUIREMENTS] = {
        {.name = "evidence",
         .verdict = WG_ERROR,
         .happened = lacks_evidence ? summary.answer : NULL},
        {.name = "waggle",
         .verdict = WG_ERROR,
         .happened = card->unwritten != NULL ? unwritten.text : NULL},
        {.name = "unchecked-sink", .verdict = WG_ERROR, .happened = card->unchecked_sink},
        {.name = "--require-handlers",
         .verdict = WG_FAILED,
         .happened = (char *)card->missed_handlers}};
    for (uint32_t i = 0; i < unmet.count; i++) {
        own[OWN_TESTS + i] = (struct kit_case_result){.name = unmet.items[i].option,
                                                      .verdict = WG_FAILED,
                                                      .happened = unmet.items[i].reason.text};
    }
    const size_t own_count = sizeof own / sizeof *own;
    struct counts counts = {0};
    for (size_t i = 0; i < own_count; i++) {
        if (own[i].happened != NULL) {
            add_case(&counts, own[i].verdict, 0);
        }
    }
    for (uint32_t i = 0; i < card->count; i++) {
        add_case(&counts, card->results[i].verdict, card->results[i].job.result.wall_ns);
    }
    fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"waggle\"", out);
    put_counts(counts, out);
    fputs(">\n", out);
    for (size_t i = 0; i < own_count + card->count; i++) {
        if (i >= own_count || own[i].happened != NULL) {
            put_suite(card, i < own_count ? &own[i] : &card->results[i - own_count], page, out);
            page = NULL;
        }
    }
    fputs("</testsuites>\n", out);
    wg_overview_done(&summary);
}

void kit_search_junit(const struct wg_overview *summary, const struct kit_naming *naming,
                      const char *name, uint64_t seed, const char *type, FILE *out) {
    bool has_failed = summary->verdict == WG_OVERVIEW_FAILED;
    bool is_error = !has_failed && summary->verdict != WG_OVERVIEW_PASSED;
    const char *element = has_failed ? "failure" : is_error ? "error" : NULL;
    char *headline = wg_overview_headline(summary), *rows = wg_overview_plain(summary);
    struct counts counts = {1, has_failed, is_error, 0};
    fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"waggle\"", out);
    put_counts(counts, out);
    fprintf(out, ">\n  <testsuite name=\"%s\"", name);
    put_counts(counts, out);
    fputs(" skipped=\"0\">\n    <testcase", out);
    put_class(naming, name, out);
    fprintf(out, " name=\"seed %" PRIu64 "\">\n", seed);
    fprintf(out, "      <%s", element != NULL ? element : "system-out");
    if (element != NULL) {
        put_attribute("type", type != NULL ? type : element, out);
        put_attribute("message", headline, out);
    }
    fputc('>', out);
    wg_xml_text(rows, out);
    fprintf(out, "</%s>\n    </testcase>\n  </testsuite>\n</testsuites>\n",
            element != NULL ? element : "system-out");
    free(rows);
    free(headline);
}
