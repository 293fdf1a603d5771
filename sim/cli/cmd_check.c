/* `waggle check`: reads scenarios and says what is wrong with them. Built-in exporters are asked
 * about their args; no foreign code is loaded. */
#include "sim/cli/cli.h"
#include "sim/sweep/outcome.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/run_size.h"
#include "sim/sweep/selection.h"
#include "sim/world/spec/unsimulated.h"

#include <string.h>

#define PATHS_MAX 4096
#define EXPORTER_TIMEOUT_NS INT64_C(30000000000)

struct arguments {
    const char *paths[PATHS_MAX];
    uint32_t path_count;
    bool quiet;
};

static const struct cli_option options[] = {
    {"quiet", 0, NULL, "Print nothing if all scenarios are valid"},
};

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    if (option != NULL) {
        arguments->quiet = true;
        cli_progress_switch_off();
    } else if (arguments->path_count < PATHS_MAX) {
        arguments->paths[arguments->path_count++] = value;
    }
    return true;
}

/* The loader has warned of each step that is not simulated. */
static void print_verdict(const struct cli_selection *selection) {
    uint32_t unsimulated = 0;
    for (uint32_t i = 0; i < selection->count; i++) {
        const struct sim_scenario *scenario = selection->scenarios[i];
        for (uint32_t step = 0; step < scenario->step_count; step++) {
            unsimulated += sim_step_why_unsimulated(scenario, &scenario->steps[step]) != NULL;
        }
    }
    printf("%u %s valid", selection->count,
           selection->count == 1 ? "scenario is" : "scenarios are");
    if (unsimulated > 0) {
        printf(", but %u %s not simulated", unsimulated,
               unsimulated == 1 ? "step is" : "steps are");
    }
    putchar('\n');
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct arguments arguments = {.path_count = 0};
    struct cli_selection selection;
    int status;
    (void)cli;
    if (!cli_parse(&cli_command_check, argc, argv, take, &arguments, &status)) {
        return status;
    }
    if (arguments.path_count == 0) {
        return cli_usage_error("check needs scenario files or folders");
    }
    status = cli_select(arguments.paths, arguments.path_count, &selection);
    if (status == CLI_OK) {
        status = cli_validate_exporters(&selection, 1, EXPORTER_TIMEOUT_NS, true);
    }
    if (status == CLI_OK && !arguments.quiet) {
        for (uint32_t i = 0; i < selection.count; i++) {
            sim_run_size_print(selection.scenarios[i], stdout);
        }
        print_verdict(&selection);
    }
    cli_selection_done(&selection);
    return status;
}

const struct cli_command cli_command_check = {
    "check",
    "FILES-OR-FOLDERS...",
    "Validate scenarios and report every error with its line and column; estimate large runs",
    options,
    sizeof options / sizeof options[0],
    run};
