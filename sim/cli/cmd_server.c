/* `__server NAME [SCHEMA]`: the supervisor of a private server. */
#include "sim/cli/cli.h"
#include "sim/sinks/database/private/recipes.h"
#include "sim/sinks/database/private/supervisor.h"

#include <unistd.h>

static int run(const struct cli *cli, int argc, char **argv) {
    const struct sim_recipe *recipe = argc < 2 ? NULL : sim_recipe_named(argv[1]);
    (void)cli;
    if (recipe == NULL || (argc > 2 && recipe->dialect == NULL)) {
        return cli_usage_error(SIM_SUPERVISOR_COMMAND " is an internal command");
    }
    sim_supervise(argv[1], argv[2]);
    _exit(CLI_OK); /* LeakSanitizer cannot inspect a process that has changed its user */
}

const struct cli_command cli_command_server = {SIM_SUPERVISOR_COMMAND, "", NULL, NULL, 0, run};
