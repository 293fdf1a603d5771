/* See help_text.h. */
#include "sim/cli/help_text.h"

#include "reports/overview/overview.h"

#include <string.h>

void cli_help_row(const char *left, int indent, const char *text, FILE *out) {
    int column = fprintf(out, "%s", left);
    bool is_first = true;
    while (*text != '\0') {
        int length = (int)strcspn(text, " ");
        if (is_first ? column > 0 && column >= indent : column + 1 + length > WG_OVERVIEW_COLUMNS) {
            fputc('\n', out);
            column = 0;
            is_first = true;
        }
        column += fprintf(out, "%*s%.*s", is_first ? indent - column : 1, "", length, text);
        is_first = false;
        text += length + (int)strspn(text + length, " ");
    }
    fputc('\n', out);
}

void cli_help_examples(const struct cli_examples *examples, FILE *out) {
    int width = 0;
    for (const struct cli_example *each = examples->items; each->arguments != NULL; each++) {
        width = (int)strlen(each->arguments) > width ? (int)strlen(each->arguments) : width;
    }
    fputs("\nExamples:\n", out);
    for (const struct cli_example *each = examples->items; each->arguments != NULL; each++) {
        int room = WG_OVERVIEW_COLUMNS - (int)(strlen("  waggle   # ") + strlen(each->purpose));
        fprintf(out, "  waggle %-*s  # %s\n", width < room ? width : room, each->arguments,
                each->purpose);
    }
}
