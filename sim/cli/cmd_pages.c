/* `__pages`: writes the man page when Waggle is built. */
#include "sim/cli/cli.h"
#include "sim/cli/pages.h"

#include <string.h>

static int run(const struct cli *cli, int argc, char **argv) {
    (void)cli;
    if (argc == 2 && strcmp(argv[1], "man") == 0) {
        cli_man_page(stdout);
        return CLI_OK;
    }
    return cli_usage_error("__pages takes man");
}

const struct cli_command cli_command_pages = {"__pages", "", NULL, NULL, 0, run};
