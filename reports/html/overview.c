/* Renders the summary as a headline and a description list, which is stacked on a phone. */
#include "reports/html/overview.h"

#include "reports/html/html.h"
#include "reports/html/page.h"

void wg_html_overview_headline(const struct wg_overview *overview, const char *tag, FILE *out) {
    static const char *const verdicts[] = {[WG_OVERVIEW_PASSED] = "Passed",
                                           [WG_OVERVIEW_FAILED] = "Failed",
                                           [WG_OVERVIEW_ERROR] = "Error",
                                           [WG_OVERVIEW_NOT_TESTED] = "Not tested",
                                           [WG_OVERVIEW_INCOMPLETE] = "Incomplete"};
    wg_html(out, "<%s><span class=\"%s\">%s", tag,
            overview->verdict == WG_OVERVIEW_PASSED ? "good" : "bad", verdicts[overview->verdict]);
    if (overview->answer != NULL) {
        wg_html(out, ":</span> %-s.</%s>\n", wg_html_glued(overview->answer).text, tag);
    } else {
        wg_html(out, ".</span></%s>\n", tag);
    }
}

static const char *class_of_label(enum wg_row_kind kind) {
    return kind == WG_ROW_LIMIT_BROKEN || kind == WG_ROW_FINDING ? "bad"
           : kind == WG_ROW_LIMIT_HELD                           ? "good"
                                                                 : "soft";
}

static void put_row(const struct wg_overview_row *row, FILE *out) {
    wg_html(out, "<dt class=\"%s\">%s</dt>", class_of_label(row->kind), row->label);
    if (row->kind == WG_ROW_COMMAND) {
        fputs("<dd>", out);
        wg_html_copy(out, row->text);
        fputs("</dd>\n", out);
    } else if (row->value[0] != '\0' || row->bound[0] != '\0') {
        wg_html(out,
                "<dd class=\"limit\"><span>%-s</span> <b>%s</b> <span class=\"soft\">%s</span>"
                "</dd>\n",
                row->text, wg_html_glued(row->value).text, wg_html_glued(row->bound).text);
    } else {
        wg_html(out, "<dd>%-s</dd>\n", row->text);
    }
}

void wg_html_overview_rows(const struct wg_overview *overview, FILE *out) {
    uint32_t shown = 0, left_out = 0;
    for (uint32_t i = 0; i < overview->row_count; i++) {
        if (overview->rows[i].kind == WG_ROW_PAGE) {
            continue;
        }
        if (shown > 0 && ftell(out) > WG_PAGE_ROOM) {
            left_out++;
            continue;
        }
        fputs(shown++ == 0 ? "<dl class=\"overview\">\n" : "", out);
        put_row(&overview->rows[i], out);
    }
    fputs(shown > 0 ? "</dl>\n" : "", out);
    if (left_out > 0) {
        wg_html(out, "<p><small>And %s.</small></p>\n", wg_counted(left_out, "more line").text);
    }
}

void wg_html_stacks(const struct wg_evidence *evidence, FILE *out) {
    if (evidence != NULL && evidence->stacks != NULL) {
        wg_html_fold(out, "Stack traces");
        wg_html_copy(out, evidence->stacks);
        wg_html_fold_end(out);
    }
}
