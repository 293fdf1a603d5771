/* The renderers of the summary. */
#include "reports/overview/overview.h"

#include <jansson.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static char shown[8000];

static const char *render(struct wg_overview *overview, struct wg_overview_style style) {
    FILE *out = fmemopen(shown, sizeof shown, "w");
    wg_overview_render(overview, style, out);
    fclose(out);
    wg_overview_done(overview);
    return shown;
}

static struct wg_overview failure(void) {
    struct wg_overview overview = {.verdict = WG_OVERVIEW_FAILED};
    wg_overview_set_subject(&overview, "prod");
    wg_overview_set_answer(&overview, "%d limit broke", 1);
    return overview;
}

static void aligns_labels_and_limits(void **state) {
    (void)state;
    struct wg_overview overview = failure();
    wg_overview_add_limit(&overview, false, "delivered again", "1,144", "limit 1,000");
    wg_overview_add_limit(&overview, true, "recovery", "5 s", "limit 12 s");
    wg_overview_add_step(&overview, 5919000000, "a\tb\033[2J\xff");
    assert_string_equal(render(&overview, (struct wg_overview_style){100, false, 0}),
                        "FAILED  prod: 1 limit broke\n"
                        "  FAIL     delivered again  1,144  limit 1,000\n"
                        "  ok       recovery         5 s    limit 12 s\n"
                        "  5.919 s  a b?[2J?\n");
}

static void wraps_at_words_but_not_in_commands(void **state) {
    (void)state;
    struct wg_overview overview = failure();
    wg_overview_add(&overview, WG_ROW_ADVICE, "advice", "For longer outages, run `waggle a b` now");
    wg_overview_add(&overview, WG_ROW_COMMAND, "repeat", "waggle replay a-long-name.yaml --seed 7");
    assert_string_equal(render(&overview, (struct wg_overview_style){40, true, 0}),
                        "\033[1;31mFAILED\033[0m  prod: 1 limit broke\n"
                        "  advice  For longer outages, run\n"
                        "          `waggle a b` now\n"
                        "  repeat  waggle replay a-long-name.yaml --seed 7\n");
}

static void counts_the_rows_that_do_not_fit(void **state) {
    (void)state;
    struct wg_overview overview = failure();
    for (int i = 0; i < 30; i++) {
        wg_overview_add(&overview, WG_ROW_FINDING, "found", "bug %d", i);
    }
    wg_overview_add(&overview, WG_ROW_FIGURE, "disk", "1 GiB");
    wg_overview_add(&overview, WG_ROW_NOT_CHECKED, "unseen", "the sink");
    wg_overview_add(&overview, WG_ROW_COMMAND, "repeat", "%0100d", 0); /* takes two lines */
    render(&overview, (struct wg_overview_style){100, false, 8});
    assert_non_null(strstr(shown, "  found   bug 1\n  unseen  the sink\n  repeat  000"));
    assert_non_null(strstr(shown, "0\n  more    28 findings, 1 figure: add --verbose\n"));
}

static void shortens_a_long_text_only_if_necessary(void **state) {
    (void)state;
    char text[601] = "";
    for (size_t i = 0; i < sizeof text - 1; i++) {
        text[i] = i % 6 == 5 ? ' ' : 'x';
    }
    for (uint32_t lines = 6; lines <= 12; lines += 6) {
        struct wg_overview overview = failure();
        wg_overview_add(&overview, WG_ROW_FINDING, "found", "%s", text);
        render(&overview, (struct wg_overview_style){100, false, lines});
        assert_int_equal(strstr(shown, " ...\n  more   the full text: add") != NULL, lines == 6);
    }
}

static void escapes_markdown_and_json(void **state) {
    (void)state;
    struct wg_overview overview = failure();
    wg_overview_add(&overview, WG_ROW_FINDING, "found", "<b>[x]\xff");
    wg_overview_add(&overview, WG_ROW_COMMAND, "repeat", "echo ```");
    FILE *out = fmemopen(shown, sizeof shown, "w");
    wg_overview_markdown(&overview, 2, out);
    fclose(out);
    assert_string_equal(shown, "## FAILED prod\\: 1 limit broke\n\n"
                               "- **found** &#60;b&#62;\\[x\\]\xef\xbf\xbd\n\n"
                               "repeat:\n\n````sh\necho ```\n````\n");
    json_t *object = wg_overview_json(&overview);
    const json_t *row = json_array_get(json_object_get(object, "rows"), 0);
    assert_string_equal(json_string_value(json_object_get(object, "verdict")), "failed");
    assert_string_equal(json_string_value(json_object_get(row, "kind")), "finding");
    assert_string_equal(json_string_value(json_object_get(row, "text")), "<b>[x]?");
    json_decref(object);
    wg_overview_done(&overview);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(aligns_labels_and_limits),
                                       cmocka_unit_test(wraps_at_words_but_not_in_commands),
                                       cmocka_unit_test(counts_the_rows_that_do_not_fit),
                                       cmocka_unit_test(shortens_a_long_text_only_if_necessary),
                                       cmocka_unit_test(escapes_markdown_and_json)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
