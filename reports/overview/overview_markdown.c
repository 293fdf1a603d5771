/* Renders a summary as Markdown: a heading, a list, and commands as code blocks. */
#include "reports/overview/overview.h"

#include "reports/markdown.h"

#include <stdlib.h>
#include <string.h>

#define ROWS_SHOWN 200u /* pull requests truncate long comments */

static void put_row(const struct wg_overview_row *row, FILE *out) {
    fputs("- ", out);
    if (row->label[0] != '\0') {
        fputs("**", out);
        wg_markdown_text(row->label, out);
        fputs("** ", out);
    }
    char *text = wg_overview_row_text(row);
    bool quotes_user = row->kind == WG_ROW_STEP || strcmp(row->label, "tolerated") == 0;
    (quotes_user ? wg_markdown_text : wg_markdown_prose)(text, out);
    free(text);
    fputc('\n', out);
}

void wg_overview_markdown(const struct wg_overview *overview, uint32_t level, FILE *out) {
    char *headline = wg_overview_headline(overview);
    fprintf(out, "%.*s %s ", (int)level, "######", wg_overview_label(overview));
    wg_markdown_text(headline, out);
    free(headline);
    fputc('\n', out);
    wg_overview_markdown_rows(overview, out);
}

void wg_overview_markdown_rows(const struct wg_overview *overview, FILE *out) {
    bool in_list = false;
    for (uint32_t i = 0; i < overview->row_count && i < ROWS_SHOWN; i++) {
        const struct wg_overview_row *row = &overview->rows[i];
        bool is_command = row->kind == WG_ROW_COMMAND;
        fputs(is_command || !in_list ? "\n" : "", out);
        if (is_command) {
            wg_markdown_text(row->label, out);
            fputs(row->label[0] == '\0' ? "" : ":\n\n", out);
            wg_markdown_code(row->text, out);
        } else {
            put_row(row, out);
        }
        in_list = !is_command;
    }
    if (overview->row_count > ROWS_SHOWN) {
        fprintf(out, "\n%u more lines are not shown.\n", overview->row_count - ROWS_SHOWN);
    }
}

void wg_overview_markdown_details(const struct wg_overview *overview, FILE *out) {
    for (uint32_t i = 0; i < overview->detail_count; i++) {
        if (wg_overview_begins_section(overview, i)) {
            fputs("\n## ", out);
            wg_markdown_text(overview->details[i].section, out);
            fputs("\n\n", out);
        }
        fputs("- ", out);
        wg_markdown_prose(overview->details[i].text, out);
        fputc('\n', out);
    }
}
