/* See help.h. */
#include "sim/cli/help.h"

#include "sim/cli/pages.h"

#include <ctype.h>
#include <string.h>

static const char *const headings[CLI_SUBJECT_COUNT] = {
    [CLI_ON_EXPORTER] = "The exporter",
    [CLI_ON_SINK] = "Its sink",
    [CLI_ON_SELECTION] = "What to run",
    [CLI_ON_SERVER] = "The server",
    [CLI_ON_EXECUTION] = "Execution and limits",
    [CLI_ON_VERDICT] = "Checks and failures",
    [CLI_ON_OUTPUT] = "Output",
    [CLI_ON_WAGGLE] = "Testing Waggle itself",
};

const struct cli_option *cli_option_shown(const struct cli_command *command, size_t index) {
    for (enum cli_subject subject = 0; subject < CLI_SUBJECT_COUNT; subject++) {
        for (size_t i = 0; i < command->option_count; i++) {
            const struct cli_option *option = &command->options[i];
            if (option->help != NULL && option->subject == subject && index-- == 0) {
                return option;
            }
        }
    }
    return NULL;
}

const char *cli_option_heading(const struct cli_option *option) {
    return headings[option->subject];
}

bool cli_option_applies(const struct cli_option *option, const char *subcommand) {
    return option->subcommands == NULL || strstr(option->subcommands, subcommand) != NULL;
}

static void print_option(const struct cli_option *option, bool names_subcommands, FILE *out) {
    char left[96];
    snprintf(left, sizeof left, "%s%s %s", strlen(option->name) == 1 ? "-" : "--", option->name,
             option->argument == NULL ? "" : option->argument);
    fprintf(out, "  %-28s ", left);
    if (names_subcommands && option->subcommands != NULL) {
        fprintf(out, "%s: ", option->subcommands);
    }
    fprintf(out, "%s\n", option->help);
}

static void print_options(const struct cli_command *command, const char *subcommand, FILE *out) {
    const struct cli_option *option;
    enum cli_subject subject = CLI_SUBJECT_COUNT;
    for (size_t i = 0; (option = cli_option_shown(command, i)) != NULL; i++) {
        if (subcommand != NULL && !cli_option_applies(option, subcommand)) {
            continue;
        }
        if (option->subject != subject) {
            subject = option->subject;
            fprintf(out, "\n%s:\n", subject == CLI_ON_ANYTHING ? "Options" : headings[subject]);
        }
        print_option(option, subcommand == NULL, out);
    }
}

static void print_subcommands(const struct cli_command *command, FILE *out) {
    const struct cli_subcommand *sub;
    for (size_t i = 0; (sub = cli_subcommand(command, i)) != NULL; i++) {
        if (i == 0) {
            fprintf(out, "\nSubcommands (`waggle help %s %s` shows the options of one):\n",
                    command->name, sub->name);
        }
        fprintf(out, "  %-8s %s\n", sub->name, sub->summary);
    }
}

void cli_print_help(const struct cli_command *command, const char *word, FILE *out) {
    const struct cli_subcommand *sub;
    for (size_t i = 0; word != NULL && (sub = cli_subcommand(command, i)) != NULL; i++) {
        if (strcmp(sub->name, word) == 0) {
            fprintf(out, "waggle %s %s %s\n", command->name, sub->name, sub->arguments);
            if (sub->has_short_form) {
                fprintf(out, "waggle %s %s\n", sub->name, sub->arguments);
            }
            fprintf(out, "%c%s\n%s", toupper((unsigned char)sub->summary[0]), sub->summary + 1,
                    sub->note == NULL ? "" : sub->note);
            print_options(command, sub->name, out);
            return;
        }
    }
    fprintf(out, "waggle %s %s\n%s\n", command->name, command->arguments, command->summary);
    print_subcommands(command, out);
    print_options(command, NULL, out);
}
