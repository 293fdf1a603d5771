/* `waggle completion`: prints the completion script for a shell. */
#include "sim/cli/pages.h"

#include <string.h>

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    const char **shell = ctx;
    (void)option;
    if (*shell != NULL || (strcmp(value, "bash") != 0 && strcmp(value, "zsh") != 0)) {
        cli_usage_error("unexpected argument \"%s\"; completion takes bash or zsh", value);
        return false;
    }
    *shell = value;
    return true;
}

static int run(const struct cli *cli, int argc, char **argv) {
    const char *shell = NULL;
    int status;
    (void)cli;
    if (!cli_parse(&cli_command_completion, argc, argv, take, (void *)&shell, &status)) {
        return status;
    }
    if (shell != NULL && strcmp(shell, "zsh") == 0) {
        fputs("(( $+functions[compdef] )) || { autoload -U compinit && compinit; }\n"
              "autoload -U bashcompinit && bashcompinit\n",
              stdout);
    }
    cli_bash_completion(stdout);
    return CLI_OK;
}

const struct cli_command cli_command_completion = {
    .name = "completion",
    .arguments = "[bash|zsh]",
    .summary = "Print a script for tab completion in bash (the default) or zsh",
    .run = run,
};
