/* What the man page, the reference page and the completion need besides the table of commands. */
#include "sim/cli/pages.h"

#include <string.h>

static const struct cli_subcommand subcommands[] = {
    {"plugin", "info", "TARGET", "Load an exporter and print what it declares", CLI_TARGET_NOTE},
    {"plugin", "approve", "TARGET", "Store a history and what an exporter makes of it, for review",
     CLI_TARGET_NOTE},
    {"record", "decode", "[FILES...]", "Convert binary records to the JSON that exporters see"},
    {"record", "encode", "[FILES...]", "Convert that JSON to binary records"},
    {"journal", "dump", "DIR", "Print the records in a journal's segment files"},
    {"journal", "verify", "DIR", "Check a journal's segment files for damage"},
    {"journal", "import", "DUMP DIR", "Create segment files from a zdb dump"},
    {"backup", "list", "", "List the backups in a store"},
    {"backup", "status", "ID", "Show the state of one backup"},
    {"backup", "verify", "[ID]", "Check whether a restore could read the backups"},
};

static const struct cli_exit_meaning exit_meanings[] = {
    {CLI_OK, "Everything was shown to hold. A shard leaves gaps in the evidence to `merge`."},
    {CLI_FAILED, "A check failed, such as an invariant or an expectation."},
    {CLI_USAGE, "The command line or an input is invalid."},
    {CLI_INTERNAL,
     "An internal error occurred, a resource ran out, or a run was not deterministic."},
    {CLI_NOTHING, "Nothing failed, but the evidence has a gap, such as a fault that hit nothing or "
                  "a case that could not be tested; or there was nothing to check."},
    {CLI_FOREIGN, "An exporter's code could not be loaded."},
    {CLI_INTERRUPTED, "Interrupted by SIGINT (Ctrl-C). The partial result is valid."},
    {CLI_TERMINATED, "Terminated by SIGTERM. The partial result is valid."},
};

static const struct cli_command help_entry = {
    .name = "help",
    .arguments = "[COMMAND [SUBCOMMAND]]",
    .summary = "List the commands, or the options of one command",
};

const struct cli_command *cli_command_documented(size_t index) {
    const struct cli_command *command = cli_command_shown(index);
    bool follows_last = command == NULL && cli_command_shown(index - 1) != NULL;
    return follows_last ? &help_entry : command;
}

const struct cli_subcommand *cli_subcommand(const struct cli_command *command, size_t index) {
    for (size_t i = 0; i < sizeof subcommands / sizeof subcommands[0]; i++) {
        if (strcmp(subcommands[i].command, command->name) == 0 && index-- == 0) {
            return &subcommands[i];
        }
    }
    return NULL;
}

const struct cli_command *cli_owner_of_options(const struct cli_command *command) {
    const struct cli_command *each;
    for (size_t i = 0; command->option_count > 0 && (each = cli_command_shown(i)) != NULL; i++) {
        if (each->options == command->options && each->run == command->run) {
            return each;
        }
    }
    return command;
}

const struct cli_exit_meaning *cli_exit_meaning(size_t index) {
    return index < sizeof exit_meanings / sizeof exit_meanings[0] ? &exit_meanings[index] : NULL;
}
