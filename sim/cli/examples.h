/* The examples and the common options of each command, which `-h` shows. */
#ifndef SIM_CLI_EXAMPLES_H
#define SIM_CLI_EXAMPLES_H

#define CLI_EXAMPLES_MAX 3

struct cli_example {
    const char *arguments; /* of `waggle`; NULL after the last example */
    const char *purpose;
};

struct cli_examples {
    const char *topic; /* a command, or a command and its subcommand; "" for waggle itself */
    struct cli_example items[CLI_EXAMPLES_MAX + 1];
    const char *common_options; /* their names, separated by spaces */
};

/* Those of the subcommand if it has its own, or else of the command. `subcommand` may be NULL. */
const struct cli_examples *cli_examples_of(const char *command, const char *subcommand);

#endif
