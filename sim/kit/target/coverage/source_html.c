/* Code coverage on the HTML card: the error handlers, then the source with its unreached lines. */
#include "sim/kit/target/coverage/coverage.h"

#include "reports/html/html.h"
#include "sim/os/files.h"

#include <stdlib.h>

static void put_handler(const json_t *handler, FILE *out) {
    const json_t *caught = json_object_get(handler, "caught");
    wg_html(out, "<tr><td><code>%s:%d</code></td><td><code>%s</code></td><td>",
            basename(json_string_value(json_object_get(handler, "file"))),
            (int)json_integer_value(json_object_get(handler, "line")),
            json_string_value(json_object_get(handler, "catches")));
    for (size_t i = 0; i < json_array_size(caught); i++) {
        wg_html(out, "<code>%s</code><br>", json_string_value(json_array_get(caught, i)));
    }
    fputs(json_array_size(caught) == 0 ? "<span class=\"bad\">never ran</span>" : "", out);
    fputs("</td></tr>\n", out);
}

static void put_handlers(const struct kit_coverage *coverage, FILE *out) {
    wg_html(out, "<h3>%u of %u error handlers never ran</h3>\n",
            (unsigned)kit_coverage_unreached_handlers(coverage),
            (unsigned)json_array_size(coverage->handlers));
    fputs("<div class=\"handlers\">\n", out);
    struct wg_html_table table = wg_html_table(out, "Handler|Catches|Exceptions that arrived");
    for (size_t i = 0; i < json_array_size(coverage->handlers); i++) {
        put_handler(json_array_get(coverage->handlers, i), out);
    }
    wg_html_table_end(&table, 0);
    fputs("</div>\n", out);
}

static const char *class_of(uint32_t bits) {
    if ((bits & (KIT_LINE_HAS_CODE | KIT_LINE_RAN)) == KIT_LINE_HAS_CODE) {
        return "unreached";
    }
    return (bits & KIT_LINE_MISSES_BRANCH) != 0 ? "partly" : "";
}

static void put_source(const struct kit_lcov_file *file, text_view source, FILE *out) {
    fputs("<ol class=\"source\">\n", out);
    for (size_t number = 1; source.len > 0; number++) {
        text_view line = text_cut(&source, '\n');
        line.len -= line.len > 0 && line.ptr[line.len - 1] == '\r';
        char *text = cli_text("%.*s", TEXT_ARG(line));
        wg_html(out, "<li class=\"%s\"><code>%s</code></li>\n",
                class_of(kit_lcov_line(file, number)), text);
        free(text);
    }
    fputs("</ol>\n", out);
}

static void put_numbers(const struct kit_lcov_file *file, FILE *out) {
    const char *before = " Lines that never ran: ";
    fputs("<p>The source file was not found.", out);
    for (size_t number = 1; number < file->lines.len; number++) {
        if (strcmp(class_of(kit_lcov_line(file, number)), "unreached") == 0) {
            fprintf(out, "%s%zu", before, number);
            before = ", ";
        }
    }
    fputs("</p>\n", out);
}

static void put_file(const struct kit_lcov_file *file, FILE *out) {
    size_t len;
    struct kit_line_totals lines = kit_lcov_totals(file, 1);
    char *source = cli_file_bytes(file->path, &len);
    wg_html(out, "<details><summary>%s: %u of %u lines never ran</summary>\n",
            kit_coverage_short_path(file->path), lines.unreached, lines.all);
    if (source != NULL) {
        put_source(file, (text_view){source, len}, out);
    } else {
        put_numbers(file, out);
    }
    fputs("</details>\n", out);
    free(source);
}

void kit_coverage_html(const struct kit_coverage *coverage, FILE *out) {
    if (!coverage->is_wanted) {
        return;
    }
    fputs("<h2>Code that never ran</h2>\n", out);
    if (coverage->problem != NULL) {
        wg_html(out, "<p>Code coverage was not measured: %s.</p>\n", coverage->problem);
        return;
    }
    fputs("<p>A pass says nothing about this code. Below, a solid bar marks a line that never ran, "
          "and a dotted one a line with a branch that was never taken.</p>\n",
          out);
    for (size_t i = 0; i < json_array_size(coverage->unmeasured); i++) {
        wg_html(out, "<p><code>%s</code> is left out, because JaCoCo cannot instrument it.</p>\n",
                json_string_value(json_array_get(coverage->unmeasured, i)));
    }
    if (json_array_size(coverage->handlers) > 0) {
        put_handlers(coverage, out);
    }
    for (size_t i = 0; i < coverage->lines.count; i++) {
        put_file(&coverage->lines.files[i], out);
    }
}
