/* waggle(1), from the tables that `waggle help` prints. */
#include "sim/base/version.h"
#include "sim/cli/cli.h"
#include "sim/cli/examples.h"
#include "sim/cli/help.h"
#include "sim/cli/pages.h"

#include <string.h>

/* Text as roff takes it. What stands between backquotes is typed, and so is bold. */
static void put(const char *text, FILE *out) {
    bool typed = false;
    bool at_start = true;
    for (; *text != '\0'; text++) {
        if (*text == '`') {
            typed = !typed;
            fputs(typed ? "\\fB" : "\\fR", out);
        } else if (*text == '\\') {
            fputs("\\e", out);
        } else if (*text == '-') {
            fputs("\\-", out);
        } else {
            fprintf(out, "%s%c", at_start && (*text == '.' || *text == '\'') ? "\\&" : "", *text);
        }
        at_start = *text == '\n';
    }
}

static void put_option(const struct cli_option *option, FILE *out) {
    bool is_short = option->letter != 0 && strlen(option->name) == 1;
    fprintf(out, ".TP\n\\fB%s", is_short ? "\\-" : "\\-\\-");
    put(option->name, out);
    fputs("\\fR", out);
    if (option->argument != NULL) {
        fputs(" \\fI", out);
        put(option->argument, out);
        fputs("\\fR", out);
    }
    fputc('\n', out);
    if (option->subcommands != NULL) {
        fprintf(out, "%s: ", option->subcommands);
    }
    put(option->help, out);
    fputc('\n', out);
}

static void put_subcommands(const struct cli_command *command, FILE *out) {
    const struct cli_subcommand *sub;
    for (size_t i = 0; (sub = cli_subcommand(command, i)) != NULL; i++) {
        fprintf(out, ".TP\n\\fBwaggle %s %s\\fR %s\n", command->name, sub->name, sub->arguments);
        put(sub->summary, out);
        fputc('\n', out);
    }
}

static void put_exit_codes(FILE *out) {
    const struct cli_exit_meaning *status;
    for (size_t i = 0; (status = cli_exit_meaning(i)) != NULL; i++) {
        fprintf(out, ".TP\n.B %d\n", status->code);
        put(status->meaning, out);
        fputc('\n', out);
    }
    fputs(".PP\n" CLI_EXIT_PRECEDENCE "\n", out);
}

static void put_command(const struct cli_command *command, FILE *out) {
    fprintf(out, ".SS waggle %s ", command->name);
    put(command->arguments, out);
    fputc('\n', out);
    put(command->summary, out);
    fputc('\n', out);
    put_subcommands(command, out);
    if (cli_owner_of_options(command) != command) {
        fprintf(out, ".PP\nIts options are listed under \\fBwaggle %s\\fR.\n",
                cli_owner_of_options(command)->name);
        return;
    }
    const char *heading = NULL;
    const struct cli_option *option;
    for (size_t i = 0; (option = cli_option_shown(command, i)) != NULL; i++) {
        if (cli_option_heading(option) != heading) {
            heading = cli_option_heading(option);
            fprintf(out, ".PP\n%s:\n", heading);
        }
        put_option(option, out);
    }
}

static void put_examples(const struct cli_examples *examples, FILE *out) {
    fputs(".SH EXAMPLES\n", out);
    for (const struct cli_example *each = examples->items; each->arguments != NULL; each++) {
        fputs(".TP\n.B waggle ", out);
        put(each->arguments, out);
        fprintf(out, "\n%s\n", each->purpose);
    }
}

void cli_man_page(FILE *out) {
    const struct cli_command *command;
    fputs(".TH WAGGLE 1 \"\" \"Waggle " CLI_VERSION "\" \"User Commands\"\n"
          ".SH NAME\n"
          "waggle \\- chaos simulator for Zeebe and Camunda exporters\n"
          ".SH SYNOPSIS\n"
          "\\fBwaggle\\fR \\fICOMMAND\\fR [\\fIARGUMENTS\\fR]\n"
          ".SH DESCRIPTION\n",
          out);
    put(cli_about, out);
    fputs(".SH COMMANDS\n", out);
    for (size_t i = 0; (command = cli_command_documented(i)) != NULL; i++) {
        put_command(command, out);
    }
    put_examples(cli_examples_of("", NULL), out);
    fputs(".SH EXIT STATUS\n", out);
    put_exit_codes(out);
    fputs(".SH FILES\nExporter templates and example scenarios are in share/waggle, and the\n"
          "manual is in share/doc/waggle. Both paths are relative to the installation prefix.\n",
          out);
}
