/* `__exporters`: what our own binary does when a simulated broker needs a process for its
 * exporters. The channel to the simulator is descriptor 3. */
#include "exporters/process/serve.h"
#include "sim/cli/cli.h"

#include <signal.h>
#include <sys/prctl.h>

#define CHANNEL_FD 3

static int run(const struct cli *cli, int argc, char **argv) {
    (void)cli;
    (void)argc;
    (void)argv;
    prctl(PR_SET_PDEATHSIG, SIGKILL); /* it has no life but the simulator's */
    if (wg_serve_exporters(CHANNEL_FD) != 0) {
        return cli_usage_error("__exporters is an internal command");
    }
    return CLI_OK;
}

const struct cli_command cli_command_exporters = {"__exporters", "", NULL, NULL, 0, run};
