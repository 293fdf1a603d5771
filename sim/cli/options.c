/* Reads options by a table, so that parsing and help cannot disagree. */
#include "sim/cli/cli.h"
#include "sim/cli/help.h"

#include "sim/base/verbose.h"
#include "sim/os/bpmn_version.h"
#include "sim/os/output_files.h"
#include "waggle/zeebe_version.h"

#include <stdlib.h>
#include <string.h>

const struct cli_option *cli_find_option(const struct cli_command *command, text_view name) {
    for (size_t i = 0; i < command->option_count; i++) {
        if (text_is(name, command->options[i].name)) {
            return &command->options[i];
        }
    }
    return NULL;
}

static const struct cli_option *find_short(const struct cli_command *command, char letter) {
    for (size_t i = 0; i < command->option_count; i++) {
        if (command->options[i].letter == letter) {
            return &command->options[i];
        }
    }
    return NULL;
}

/* The option that `text` names and, if it is joined to it, its value. */
static const struct cli_option *match(const struct cli_command *command, const char *text,
                                      const char **ret_value) {
    *ret_value = NULL;
    if (text[1] != '-') {
        *ret_value = text[2] == '\0' ? NULL : text + 2;
        return find_short(command, text[1]);
    }
    const char *equals = strchr(text, '=');
    size_t length = equals == NULL ? strlen(text + 2) : (size_t)(equals - text) - 2;
    *ret_value = equals == NULL ? NULL : equals + 1;
    return cli_find_option(command, text_between(text + 2, text + 2 + length));
}

static bool parse_one(const struct cli_command *command, const char *first_word, int argc,
                      char **argv, int *i, cli_take take, void *ctx) {
    const char *text = argv[*i];
    const char *value;
    const struct cli_option *option = match(command, text, &value);
    if (option == NULL) {
        cli_reject_option(command, first_word, text);
        return false;
    }
    if (option->argument == NULL && value != NULL) {
        cli_usage_error("--%s takes no value", option->name);
        return false;
    }
    if (option->argument != NULL && value == NULL) {
        if (*i + 1 >= argc) {
            cli_usage_error("%s needs a value: %s", text, option->argument);
            return false;
        }
        value = argv[++*i];
    }
    /* Workers get the paths of scenarios as lines, and so do the lists of Waggle's own files. */
    if (value != NULL && strcmp(option->argument, "DIR") == 0 && strchr(value, '\n') != NULL) {
        cli_usage_error("--%s: the path has a line break", option->name);
        return false;
    }
    if (strcmp(option->name, "verbose") == 0) {
        sim_set_verbose();
        return true;
    }
    if (take(ctx, option, value)) {
        return true;
    }
    /* A comma between IDs is meant as a list. */
    if (value != NULL && strcmp(option->argument, "ID") != 0 && sim_number_hint(value) != NULL) {
        cli_usage_error("%s", sim_number_hint(value));
    }
    return false;
}

static void discard_report(const struct cli_option *option, const char *value) {
    static const char *const kinds[] = {
        [SIM_OUTPUT_JUNIT] = "junit", [SIM_OUTPUT_JSON] = "json",
        [SIM_OUTPUT_MARKDOWN] = "md", [SIM_OUTPUT_CSV] = "csv",
        [SIM_OUTPUT_HTML] = "html",   [SIM_OUTPUT_AUDIT_TEXT] = "human"};
    text_view path = text_of(value), kind = text_of(option->name);
    if (text_is(kind, "reporter")) {
        kind = text_cut(&path, '=');
    } else if (text_is(kind, "out") && option->letter == 'o') { /* of `report` */
        kind = text_of("html");
    }
    for (size_t i = 0; path.len > 0 && i < sizeof kinds / sizeof kinds[0]; i++) {
        if (text_is(kind, kinds[i])) {
            sim_output_discard_report(path.ptr, (enum sim_output_format)i);
        }
    }
}

/* This comes first, because any other argument may end the command. */
static void discard_earlier_reports(const struct cli_command *command, int argc, char **argv) {
    int end = 1;
    for (; end < argc && strcmp(argv[end], "--") != 0; end++) {
        if (strcmp(argv[end], "--help") == 0 || strcmp(argv[end], "-h") == 0) {
            return;
        }
    }
    for (int i = 1; i < end; i++) {
        const char *value = NULL;
        bool is_option = argv[i][0] == '-' && argv[i][1] != '\0';
        const struct cli_option *option = is_option ? match(command, argv[i], &value) : NULL;
        if (option != NULL && option->argument != NULL && (value != NULL || i + 1 < end)) {
            discard_report(option, value != NULL ? value : argv[++i]);
        }
    }
}

bool cli_parse(const struct cli_command *command, int argc, char **argv, cli_take take, void *ctx,
               int *ret_exit) {
    bool only_arguments = false;
    const char *first_word = NULL;
    *ret_exit = CLI_USAGE;
    discard_earlier_reports(command, argc, argv);
    for (int i = 1; i < argc; i++) {
        const char *text = argv[i];
        if (!only_arguments && strcmp(text, "--") == 0) {
            only_arguments = true;
        } else if (!only_arguments && (strcmp(text, "--help") == 0 || strcmp(text, "-h") == 0)) {
            cli_print_help(command, first_word, text[1] == 'h', stdout);
            *ret_exit = CLI_OK;
            return false;
        } else if (!only_arguments && text[0] == '-' && text[1] != '\0') {
            if (!parse_one(command, first_word, argc, argv, &i, take, ctx)) {
                return false;
            }
        } else if (!take(ctx, NULL, text)) {
            return false;
        } else if (first_word == NULL) {
            first_word = text;
        }
    }
    return true;
}

int cli_find_zeebe_version(const char *name) {
    int version = WG_ZEEBE_NEWEST;
    while (version >= 0 && strcmp(name, wg_zeebe_version_names[version]) != 0) {
        version--;
    }
    return version;
}

bool cli_take_bpmn_version(const char *value) {
    if (cli_find_zeebe_version(value) < 0) {
        cli_usage_error("--zeebe-version takes " CLI_ZEEBE_VERSIONS ", not '%s'", value);
        return false;
    }
    sim_bpmn_set_version(value);
    return true;
}
