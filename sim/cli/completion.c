/* Completion for bash, from the tables of commands and options: commands, their first words,
 * options, their values where the table lists them, and the words that `waggle explain` knows. */
#include "sim/cli/cli.h"
#include "sim/cli/explain_results.h"
#include "sim/cli/help.h"
#include "sim/cli/pages.h"
#include "sim/cli/words.h"

#include <string.h>

static const char letters[] = "abcdefghijklmnopqrstuvwxyz-";
static const char letters_or_bar[] = "abcdefghijklmnopqrstuvwxyz-|";

/* "json|md" names the values themselves, "FILE" and "junit=F" do not. */
static bool lists_values(const char *argument) {
    return argument != NULL && strchr(argument, '|') != NULL &&
           argument[strspn(argument, letters_or_bar)] == '\0';
}

static void put_values(const char *text, FILE *out) {
    for (; *text != '\0'; text++) {
        fputc(*text == '|' ? ' ' : *text, out);
    }
}

/* The words in "[bash|zsh]"; none in "[--format json|md]". */
static void put_first_words(const char *arguments, FILE *out) {
    while (*arguments != '\0' && strncmp(arguments, "[-", 2) != 0) {
        size_t len = strcspn(arguments, " |[]");
        if (len > 0 && arguments[0] != '-' && strspn(arguments, letters) == len) {
            fprintf(out, "%.*s ", (int)len, arguments);
        }
        arguments += len;
        arguments += *arguments != '\0';
    }
}

static void put_options(const struct cli_command *command, FILE *out) {
    const struct cli_option *option;
    for (size_t i = 0; (option = cli_option_shown(command, i)) != NULL; i++) {
        if (cli_command_takes(command, option)) {
            fprintf(out, "%s%s ", strlen(option->name) == 1 ? "-" : "--", option->name);
        }
    }
    fputs("--help", out);
}

static void put_word(void *ctx, const char *word) {
    fprintf(ctx, "%s ", word);
}

/* What may follow an option that takes an argument: values, or any file. */
static void put_arguments(const struct cli_command *command, FILE *out) {
    for (size_t i = 0; i < command->option_count; i++) {
        const struct cli_option *option = &command->options[i];
        if (option->help == NULL || option->argument == NULL) {
            continue;
        }
        fprintf(out, "    '%s %s%s') choices='", command->name,
                strlen(option->name) == 1 ? "-" : "--", option->name);
        if (lists_values(option->argument)) {
            put_values(option->argument, out);
        } else if (strcmp(option->argument, CLI_CASE_NAMES) == 0) {
            cli_case_names_walk(put_word, out);
        }
        fputs("' ;;\n", out);
    }
}

static void put_command(const struct cli_command *command, FILE *out) {
    fprintf(out, "    '%s '*' -'*) choices='", command->name);
    put_options(command, out);
    fprintf(out, "' ;;\n    '%s 2 '*) choices='", command->name);
    const struct cli_subcommand *sub;
    for (size_t i = 0; (sub = cli_subcommand(command, i)) != NULL; i++) {
        put_word(out, sub->name);
    }
    if (cli_subcommand(command, 0) == NULL) {
        put_first_words(command->arguments, out);
    }
    if (strcmp(command->name, "explain") == 0) {
        cli_words_walk(put_word, out);
    }
    fputs("' ;;\n", out);
}

void cli_bash_completion(FILE *out) {
    const struct cli_command *command;
    fputs("# Tab completion for waggle.\n"
          "_waggle() {\n"
          "  local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD-1]} choices=''\n"
          "  local command=${COMP_WORDS[1]}\n"
          "  if [ \"$COMP_CWORD\" -eq 1 ] || [ \"$COMP_CWORD$before\" = 2help ]; then\n"
          "    choices='",
          out);
    for (size_t i = 0; (command = cli_command_documented(i)) != NULL; i++) {
        put_word(out, command->name);
    }
    fputs("'\n  else\n    case \"$command $before\" in\n", out);
    for (size_t i = 0; (command = cli_command_documented(i)) != NULL; i++) {
        put_arguments(command, out);
    }
    fputs("    *) case \"$command $COMP_CWORD $word\" in\n", out);
    for (size_t i = 0; (command = cli_command_documented(i)) != NULL; i++) {
        put_command(command, out);
    }
    fputs("    esac ;;\n    esac\n  fi\n"
          "  local last=${word##*,}\n"
          "  COMPREPLY=($(compgen -P \"${word%\"$last\"}\" -W \"$choices\" -- \"$last\"))\n"
          "}\n"
          "complete -o bashdefault -o default -F _waggle waggle\n",
          out);
}
