/* `waggle report`: one HTML file from run directories. */
#include "sim/base/memory.h"
#include "sim/cli/cli.h"
#include "sim/os/output_files.h"
#include "sim/sweep/report_page.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/run_dir_guard.h"

#include <stdlib.h>
#include <string.h>

struct arguments {
    struct cli_page_request request;
    const char **paths;
    uint32_t count;
    uint64_t seed;
};

static const struct cli_option options[] = {
    {"out", 'o', "FILE", "Output file; - for stdout (default: a file in the last RUN)"},
    {"scenario", 0, "NAME", "Include only the runs of this scenario"},
    {"seed", 0, "S", "Include only the run with this seed"},
};

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    if (option == NULL) {
        arguments->paths[arguments->count++] = value;
    } else if (strcmp(option->name, "out") == 0) {
        arguments->request.out = value;
    } else if (strcmp(option->name, "scenario") == 0) {
        arguments->request.scenario = value;
    } else if (cli_parse_u64(value, INT64_MAX, &arguments->seed)) {
        arguments->request.seed = &arguments->seed;
    } else {
        cli_usage_error("--seed takes a whole number, not %s", value);
        return false;
    }
    return true;
}

static int report(struct arguments *arguments) {
    for (uint32_t i = 0; i < arguments->count && arguments->request.out != NULL; i++) {
        cli_run_dir_add_as_input(arguments->paths[i]);
    }
    const char *out = arguments->request.out;
    bool is_file = out != NULL && strcmp(out, "-") != 0;
    bool good = !is_file || sim_output_may_replace(out, SIM_OUTPUT_HTML);
    for (uint32_t i = 0; good && is_file && i < arguments->count; i++) {
        good = strcmp(basename(out), WG_PAGE_FILE) != 0 ||
               cli_out_folder_take_report(arguments->paths[i], out);
    }
    if (!good) {
        return CLI_USAGE;
    }
    arguments->request.run = arguments->paths[arguments->count - 1];
    arguments->request.earlier = arguments->paths;
    arguments->request.earlier_count = arguments->count - 1;
    arguments->request.says_where = true;
    return cli_page_write(&arguments->request);
}

static int report_on_last_run(struct arguments *arguments) {
    char *last = cli_page_last_run();
    if (last == NULL) {
        return cli_usage_error("there is no run in ./" CLI_OUT_FOLDER ": start one with `waggle "
                               "run`, or name a run directory with `waggle report DIR`");
    }
    arguments->paths[arguments->count++] = last;
    int status = report(arguments);
    free(last);
    return status;
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct arguments arguments = {.paths = sim_must_zeros((size_t)argc * sizeof *arguments.paths)};
    int status;
    (void)cli;
    if (cli_parse(&cli_command_report, argc, argv, take, &arguments, &status)) {
        status = arguments.count == 0 ? report_on_last_run(&arguments) : report(&arguments);
    }
    free(arguments.paths);
    return status;
}

const struct cli_command cli_command_report = {
    "report",
    "[RUN...]",
    "Open the HTML report of the latest run or of RUN; several RUNs are compared",
    options,
    sizeof options / sizeof options[0],
    run};
