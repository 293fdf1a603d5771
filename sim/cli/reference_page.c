/* docs/reference/cli.md, from the tables that `waggle help` prints. */
#include "sim/cli/help.h"
#include "sim/cli/pages.h"

#include <ctype.h>
#include <string.h>

static const char introduction[] =
    "# Command line\n\n"
    "`waggle schema --format cli` generates this page, and a test keeps it up to date.\n"
    "`waggle help COMMAND` and `man waggle` show the same options.\n\n"
    "An option's value follows a space or `=`. Everything after `--` is an argument, even if it\n"
    "starts with a dash. `-h` shows a command's examples and common options, and `--help` all of\n"
    "them.\n";

/* Text for a paragraph or a table cell. What stands between backquotes is already code. */
static void put_text(const char *text, FILE *out) {
    bool in_code = false;
    for (; *text != '\0'; text++) {
        in_code ^= *text == '`';
        if (!in_code && strchr("|<*", *text) != NULL) {
            fprintf(out, "&#%d;", *text);
        } else {
            fputc(*text, out);
        }
    }
}

static void put_sentence(const char *text, FILE *out) {
    fputc(toupper((unsigned char)text[0]), out);
    put_text(text + 1, out);
    fputs(text[strlen(text) - 1] == '.' ? "" : ".", out);
}

/* Markdown dialects disagree about a bar in code in a table, so each alternative is a span. */
static void put_alternatives(const char *argument, FILE *out) {
    while (*argument != '\0') {
        size_t length = strcspn(argument, "|");
        fprintf(out, "`%.*s`%s", (int)length, argument, argument[length] == '|' ? ", " : "");
        argument += length + (argument[length] == '|');
    }
}

static void put_options(const struct cli_command *command, FILE *out) {
    const char *heading = NULL;
    const struct cli_option *option;
    const char *owner = cli_owner_of_options(command)->name;
    if (owner != command->name) {
        fprintf(out, "\nIts options are listed under [waggle %s](#waggle-%s).\n", owner, owner);
        return;
    }
    for (size_t i = 0; (option = cli_option_shown(command, i)) != NULL; i++) {
        bool starts_group = cli_option_heading(option) != heading;
        heading = cli_option_heading(option);
        if (starts_group) {
            fprintf(out, "\n**%s**\n", heading);
        }
        if (starts_group || i == 0) {
            fputs("\n| Option | Value | Description |\n|---|---|---|\n", out);
        }
        fprintf(out, "| `%s%s` | ", strlen(option->name) == 1 ? "-" : "--", option->name);
        put_alternatives(option->argument == NULL ? "" : option->argument, out);
        fputs(" | ", out);
        if (option->subcommands != NULL) {
            fprintf(out, "%s: ", option->subcommands);
        }
        put_text(option->help, out);
        fputs(" |\n", out);
    }
}

static void put_subcommands(const struct cli_command *command, FILE *out) {
    const struct cli_subcommand *sub;
    for (size_t i = 0; (sub = cli_subcommand(command, i)) != NULL; i++) {
        fprintf(out, "%s- `waggle %s %s%s%s`: ", i == 0 ? "\n" : "", command->name, sub->name,
                sub->arguments[0] == '\0' ? "" : " ", sub->arguments);
        put_text(sub->summary, out);
        fputs(".\n", out);
    }
}

static void put_command(const struct cli_command *command, FILE *out) {
    fprintf(out, "\n## waggle %s\n\n", command->name);
    put_sentence(command->summary, out);
    fprintf(out, "\n\n```text\nwaggle %s%s%s\n```\n", command->name,
            command->arguments[0] == '\0' ? "" : " ", command->arguments);
    put_subcommands(command, out);
    put_options(command, out);
}

static void put_index_row(const struct cli_command *command, FILE *out) {
    fprintf(out, "| [`%s`](#waggle-%s) | ", command->name, command->name);
    put_sentence(command->summary, out);
    fputs(" |\n", out);
}

void cli_reference_page(FILE *out) {
    const struct cli_command *command;
    const struct cli_exit_meaning *status;
    fputs(introduction, out);
    for (size_t i = 0; (command = cli_command_documented(i)) != NULL; i++) {
        if (cli_command_heading(command) != NULL) {
            fprintf(out, "\n**%s**\n\n| Command | Description |\n|---|---|\n",
                    cli_command_heading(command));
        }
        put_index_row(command, out);
    }
    fputs("\n## Exit codes\n\n| Code | Meaning |\n|---|---|\n", out);
    for (size_t i = 0; (status = cli_exit_meaning(i)) != NULL; i++) {
        fprintf(out, "| %d | %s |\n", status->code, status->meaning);
    }
    fputs("\n" CLI_EXIT_PRECEDENCE "\n", out);
    for (size_t i = 0; (command = cli_command_documented(i)) != NULL; i++) {
        put_command(command, out);
    }
}
