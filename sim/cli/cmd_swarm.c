/* `waggle swarm`: a sweep in which each seed draws its own scenario. */
#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/cli/cmd_run.h"
#include "sim/os/bpmn_version.h"
#include "sim/os/files.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/swarm/swarm.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define SEEDS_DEMO 100
#define SEEDS_CI 1000
#define SEEDS_NIGHTLY 50000
#define USER_CODE_COST 10 /* such runs take that much longer */

struct arguments {
    struct cli_run_arguments run;
    bool prints;
};

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    if (option != NULL && strcmp(option->name, "print") == 0) {
        arguments->prints = true;
        return true;
    }
    return cli_run_take(&arguments->run, option, value);
}

static int check_arguments(const struct arguments *arguments) {
    if (arguments->run.path_count > 1) {
        return cli_usage_error("swarm takes at most one scenario");
    }
    if (arguments->prints && arguments->run.seed_source != CLI_SEED_LITERAL) {
        return cli_usage_error("--print needs --seed S");
    }
    return cli_run_check_resume(&arguments->run);
}

static int print(const struct swarm_source *source, const struct cli_run_arguments *arguments) {
    const char *folder = arguments->out;
    char *text = folder == NULL || cli_make_folders(folder)
                     ? swarm_scenario(source, arguments->seed, folder)
                     : NULL;
    if (text == NULL) {
        return cli_usage_error("cannot write to %s: %s", folder, strerror(errno));
    }
    fputs(text, stdout);
    if (folder == NULL && strstr(text, "bpmn: ") != NULL) {
        fputs("waggle: this scenario needs BPMN files; --out DIR writes them\n", stderr);
    }
    free(text);
    return CLI_OK;
}

static char *draw(void *ctx, uint64_t seed, const char *folder) {
    return swarm_scenario(ctx, seed, folder);
}

static char *command_for(const struct swarm_source *source) {
    if (source->given == NULL) {
        return sim_must_copy("waggle swarm");
    }
    char *word = wg_shell_word(source->given->path);
    char *command = cli_text("waggle swarm %s", word);
    free(word);
    return command;
}

/* The plan has one scenario, which stands for all that are drawn. */
static int sweep(const struct cli *cli, struct cli_run_arguments *arguments,
                 struct swarm_source *source, char *name) {
    struct sim_scenario planned =
        source->given != NULL ? *source->given : (struct sim_scenario){.path = name};
    struct sim_scenario *scenarios[] = {&planned};
    uint32_t cost =
        cli_is_foreign(&planned) || sim_scenario_is_isolated(&planned) ? USER_CODE_COST : 1;
    planned.name = name;
    planned.seeds_demo = SEEDS_DEMO / cost;
    planned.seeds_ci = SEEDS_CI / cost;
    planned.seeds_nightly = SEEDS_NIGHTLY / cost;
    char *command = command_for(source);
    struct cli_drawer drawer = {.draw = draw,
                                .ctx = source,
                                .command = command,
                                .keeps_passed = arguments->seed_source == CLI_SEED_LITERAL ||
                                                arguments->all_timelines || arguments->history ||
                                                arguments->keep_storage};
    arguments->drawer = &drawer;
    int status = cli_run_selection(cli, arguments, &(struct cli_selection){scenarios, 1, NULL});
    arguments->drawer = NULL;
    free(command);
    return status;
}

static int swarm(const struct cli *cli, struct arguments *arguments,
                 const struct sim_scenario *given) {
    char *name =
        given == NULL ? sim_must_copy(WG_SWARM_NAME) : cli_text("%.70s-swarm", given->name);
    struct swarm_source source = {.name = name, .given = given};
    int version = sim_bpmn_version() == NULL ? -1 : cli_find_zeebe_version(sim_bpmn_version());
    if (version >= 0) {
        source.has_version = true;
        source.version = (uint32_t)version;
    }
    int status = arguments->prints ? print(&source, &arguments->run)
                                   : sweep(cli, &arguments->run, &source, name);
    free(name);
    return status;
}

static int select_given(struct cli_run_arguments *arguments, struct cli_selection *selection) {
    int status = cli_select(arguments->paths, 1, selection);
    if (status == CLI_OK && selection->count != 1) {
        return cli_usage_error("swarm takes at most one scenario, and %s has %u",
                               arguments->paths[0], selection->count);
    }
    return status;
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct arguments *arguments = sim_must_zeros(sizeof *arguments);
    struct cli_selection selection = {0};
    int status = CLI_USAGE;
    cli_run_defaults(&arguments->run);
    if (cli_run_extras(&arguments->run) &&
        cli_parse(&cli_command_swarm, argc, argv, take, arguments, &status)) {
        status = check_arguments(arguments);
        if (status == CLI_OK && arguments->run.path_count == 1) {
            status = select_given(&arguments->run, &selection);
        }
        if (status == CLI_OK && arguments->run.debug) {
            status = cli_run_start_debugging(&arguments->run, &selection);
        }
        if (status == CLI_OK) {
            status = swarm(cli, arguments, selection.count == 1 ? selection.scenarios[0] : NULL);
        }
        if (status != CLI_OK) {
            cli_run_discard_earlier(&arguments->run);
        }
    }
    cli_selection_done(&selection);
    free(arguments);
    return status;
}

const struct cli_command cli_command_swarm = {
    "swarm",
    "[SCENARIO]",
    "Run random scenarios, optionally with the exporters and processes of your own",
    cli_run_options + CLI_RUN_ONLY,
    CLI_RUN_OPTIONS - CLI_RUN_ONLY + CLI_SWARM_ONLY,
    run};
