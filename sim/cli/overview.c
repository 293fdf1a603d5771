/* See overview.h. */
#include "sim/cli/overview.h"

#include "reports/phrase.h"
#include "sim/base/text.h"
#include "sim/cli/help_text.h"
#include "sim/cli/pages.h"

#define SUMMARY_COLUMN 20
#define NAMES_COLUMN 37

static void print_command(const char *name, const char *summary, FILE *out) {
    cli_help_row(wg_phrase("  waggle %s", name).text, SUMMARY_COLUMN, summary, out);
}

void cli_print_overview(FILE *out) {
    const struct cli_command *command;
    fputs(cli_about, out);
    for (size_t i = 0; (command = cli_command_shown(i)) != NULL; i++) {
        if (cli_command_heading(command) != NULL) {
            fprintf(out, "\n%s:\n", cli_command_heading(command));
        }
        print_command(command->name, command->summary, out);
    }
    fprintf(out,
            "\n`waggle COMMAND -h` shows examples, and `waggle help COMMAND` all options.\n%s",
            cli_exit_codes);
}

/* Prints the group that begins with the command at `first`, and returns where the next begins. */
static size_t print_group(size_t first, FILE *out) {
    struct text names = {0};
    const struct cli_command *command = cli_command_shown(first);
    struct wg_phrase heading = wg_phrase("  %s", cli_command_heading(command));
    size_t next = first;
    do {
        text_format(&names, "%s, ", command->name);
        command = cli_command_shown(++next);
    } while (command != NULL && cli_command_heading(command) == NULL);
    names.len -= strlen(", ");
    cli_help_row(heading.text, NAMES_COLUMN, text_terminate(&names), out);
    text_free(&names);
    return next;
}

void cli_print_short_overview(FILE *out) {
    fputs(cli_about, out);
    cli_help_examples(cli_examples_of("", NULL), out);
    fputs("\nCommands:\n", out);
    for (size_t i = 0; cli_command_shown(i) != NULL;) {
        i = print_group(i, out);
    }
    fputs("\n`waggle COMMAND -h` shows examples, and `waggle help` describes each command.\n", out);
}
