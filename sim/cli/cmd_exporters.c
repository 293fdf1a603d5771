/* `__exporters`: what our own binary does when a simulated broker needs a process for its
 * exporters. The channel to the simulator is descriptor 3. */
#include "exporters/process/sanitizer_setup.h"
#include "exporters/process/serve.h"
#include "sim/cli/cli.h"

#include <signal.h>
#include <string.h>
#include <sys/prctl.h>

#define CHANNEL_FD 3

static int run(const struct cli *cli, int argc, char **argv) {
    (void)cli;
    char *arguments[5] = {"waggle", "__exporters"};
    for (int from = 0, to = 2; from < argc && to < 4; from++) {
        if (strcmp(argv[from], "__exporters") != 0) {
            arguments[to++] = argv[from];
        }
    }
    prctl(PR_SET_PDEATHSIG, SIGKILL); /* it has no life but the simulator's */
    wg_sanitizer_set_up(arguments);
    if (wg_serve_exporters(CHANNEL_FD, wg_serve_has_argument(arguments, WG_SERVE_DEBUG)) != 0) {
        return cli_usage_error("__exporters is an internal command");
    }
    return CLI_OK;
}

const struct cli_command cli_command_exporters = {"__exporters", "", NULL, NULL, 0, run};
