/* The command line: commands, their options, exit codes. */
#ifndef SIM_CLI_CLI_H
#define SIM_CLI_CLI_H

#include "sim/base/exit_codes.h"
#include "sim/base/text.h"
#include "sim/base/units.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

/* Help groups options by subject, in this order (headings: help.c). */
enum cli_subject {
    CLI_ON_ANYTHING, /* for commands with few options */
    CLI_ON_EXPORTER,
    CLI_ON_SINK,
    CLI_ON_SELECTION,
    CLI_ON_SERVER,
    CLI_ON_EXECUTION,
    CLI_ON_VERDICT,
    CLI_ON_OUTPUT,
    CLI_ON_WAGGLE,
    CLI_SUBJECT_COUNT
};

struct cli_option {
    const char *name;     /* without the dashes */
    char letter;          /* short form or 0 */
    const char *argument; /* name of its argument, NULL = flag */
    const char *help;     /* NULL = for tests of waggle itself, not shown */
    enum cli_subject subject;
    /* Of the commands and subcommands that share its table, those that take it, as in
     * "test, fuzz"; NULL = all. */
    const char *subcommands;
};

struct cli_command {
    const char *name;
    const char *arguments; /* for the usage line */
    const char *summary;
    const struct cli_option *options;
    size_t option_count;
    int (*run)(const struct cli *cli, int argc, char **argv); /* argv[0] = its name */
    const char *note; /* further lines of its help; may be NULL */
};

extern const struct cli_command cli_command_run, cli_command_replay, cli_command_check,
    cli_command_list, cli_command_explain, cli_command_schema, cli_command_init, cli_command_diff,
    cli_command_doctor, cli_command_record, cli_command_journal, cli_command_backup,
    cli_command_restore, cli_command_live_api, cli_command_version, cli_command_worker,
    cli_command_exporters, cli_command_pages, cli_command_call, cli_command_server,
    cli_command_test, cli_command_fuzz, cli_command_plugin, cli_command_libfuzzer,
    cli_command_report, cli_command_audit;
extern const struct cli_command cli_command_shrink, cli_command_merge, cli_command_completion,
    cli_command_capacity, cli_command_swarm;

/* Those that `waggle help` shows; NULL after the last. */
const struct cli_command *cli_command_shown(size_t index);
/* The heading of the group that starts with this command, or NULL. */
const char *cli_command_heading(const struct cli_command *command);
/* What waggle does, and what its exit codes mean. */
extern const char cli_about[], cli_exit_codes[];

/* Runs what the arguments say; the process's exit code. */
int cli_main(int argc, char **argv);

/* By its name without dashes. NULL if the command has no such option. */
const struct cli_option *cli_find_option(const struct cli_command *command, text_view name);

/* Reads argv by the table. `take` gets each option with its value (NULL for a flag) and each other
 * argument with option NULL; it returns false after it has complained. `--help` prints the
 * command's help. *ret_exit is set when this returns false. */
typedef bool (*cli_take)(void *ctx, const struct cli_option *option, const char *value);
bool cli_parse(const struct cli_command *command, int argc, char **argv, cli_take take, void *ctx,
               int *ret_exit);

/* cli_parse handles this option itself; sim_is_verbose() returns the setting. */
#define CLI_VERBOSE_OPTION                                                                         \
    {"verbose", 'v', NULL, "Print all details before the summary (or set WAGGLE_VERBOSE=1)",       \
     CLI_ON_OUTPUT}

/* The argument of an option that takes test cases of the report card. */
#define CLI_CASE_NAMES "CASE,..."

/* --zeebe-version, for commands that take a BPMN file in place of a scenario. */
#define CLI_ZEEBE_VERSIONS "8.6|8.7|8.8|8.9|8.10"
#define CLI_BPMN_VERSION_OPTION                                                                    \
    {"zeebe-version", 0, CLI_ZEEBE_VERSIONS,                                                       \
     "Version of Zeebe for BPMN files (default: the newest)",                                      \
     CLI_ON_SELECTION}
/* The enum wg_zeebe_version with that name, or -1. */
int cli_find_zeebe_version(const char *name);
/* false after a complaint. */
bool cli_take_bpmn_version(const char *value);

#endif
