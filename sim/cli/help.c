/* See help.h. */
#include "sim/cli/help.h"

#include "sim/cli/help_text.h"
#include "sim/cli/pages.h"

#include <string.h>

#define OPTION_COLUMN 28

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

/* What the user asked about: a command, or one of its subcommands. */
struct topic {
    const struct cli_command *command;
    const struct cli_subcommand *sub; /* may be NULL */
    struct wg_phrase name;            /* as it is typed, in its short form if it has one */
};

static struct topic topic_of(const struct cli_command *command, const char *word) {
    struct topic topic = {.command = command, .name = wg_phrase("%s", command->name)};
    const struct cli_subcommand *sub;
    for (size_t i = 0; word != NULL && (sub = cli_subcommand(command, i)) != NULL; i++) {
        if (strcmp(sub->name, word) == 0) {
            topic.sub = sub;
            topic.name = cli_subcommand_name(sub);
        }
    }
    return topic;
}

static bool has_option(const struct topic *topic, const struct cli_option *option) {
    return topic->sub == NULL || cli_option_applies(option, topic->sub->name);
}

static void print_option(const struct topic *topic, const struct cli_option *option, FILE *out) {
    struct text left = {0}, right = {0};
    text_format(&left, "  %s%s%s%s", strlen(option->name) == 1 ? "-" : "--", option->name,
                option->argument == NULL ? "" : " ",
                option->argument == NULL ? "" : option->argument);
    if (topic->sub == NULL && option->subcommands != NULL) {
        text_format(&right, "%s: ", option->subcommands);
    }
    text_add(&right, option->help);
    cli_help_row(text_terminate(&left), OPTION_COLUMN, text_terminate(&right), out);
    text_free(&left);
    text_free(&right);
}

static void print_all_options(const struct topic *topic, FILE *out) {
    const struct cli_option *option;
    enum cli_subject subject = CLI_SUBJECT_COUNT;
    for (size_t i = 0; (option = cli_option_shown(topic->command, i)) != NULL; i++) {
        if (!has_option(topic, option)) {
            continue;
        }
        if (option->subject != subject) {
            subject = option->subject;
            fprintf(out, "\n%s:\n", subject == CLI_ON_ANYTHING ? "Options" : headings[subject]);
        }
        print_option(topic, option, out);
    }
}

static size_t count_options(const struct topic *topic) {
    const struct cli_option *option;
    size_t count = 0;
    for (size_t i = 0; (option = cli_option_shown(topic->command, i)) != NULL; i++) {
        count += has_option(topic, option);
    }
    return count;
}

static void print_common_options(const struct topic *topic, const char *names, FILE *out) {
    size_t shown = 0, count = count_options(topic);
    for (text_view rest = text_of(names); rest.len > 0;) {
        const struct cli_option *option = cli_find_option(topic->command, text_cut(&rest, ' '));
        if (has_option(topic, option)) {
            fputs(shown++ == 0 ? "\nOptions:\n" : "", out);
            print_option(topic, option, out);
        }
    }
    if (shown < count) {
        fprintf(out, "\n`waggle %s --help` lists all %zu options.\n", topic->name.text, count);
    }
}

static void print_subcommands(const struct cli_command *command, FILE *out) {
    const struct cli_subcommand *sub;
    for (size_t i = 0; (sub = cli_subcommand(command, i)) != NULL; i++) {
        fprintf(out, "%s  %-8s %s\n", i == 0 ? "\nSubcommands:\n" : "", sub->name, sub->summary);
    }
}

static void print_usage(const struct topic *topic, FILE *out) {
    const struct cli_subcommand *sub = topic->sub;
    struct wg_phrase start = wg_phrase("waggle %s", topic->name.text);
    cli_help_row(start.text, (int)strlen(start.text) + 1,
                 sub != NULL ? sub->arguments : topic->command->arguments, out);
    cli_help_row("", 0, sub != NULL ? sub->summary : topic->command->summary, out);
    if (sub == NULL) {
        print_subcommands(topic->command, out);
    } else if (sub->note != NULL) {
        fputs(sub->note, out);
    }
}

void cli_print_help(const struct cli_command *command, const char *word, bool is_short, FILE *out) {
    struct topic topic = topic_of(command, word);
    const struct cli_examples *examples =
        cli_examples_of(command->name, topic.sub != NULL ? topic.sub->name : NULL);
    print_usage(&topic, out);
    cli_help_examples(examples, out);
    if (is_short) {
        print_common_options(&topic, examples->common_options, out);
    } else {
        print_all_options(&topic, out);
    }
}

void cli_reject_option(const struct cli_command *command, const char *word, const char *option) {
    struct topic topic = topic_of(command, word);
    cli_usage_error("%s has no option %s; see `waggle help %s`", topic.name.text, option,
                    topic.name.text);
}
