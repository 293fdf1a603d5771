/* The command `waggle`. */
#include "sim/cli/cli.h"
#include "sim/os/user_setup.h"

int main(int argc, char **argv) {
    sim_user_setup_save();
    return cli_main(argc, argv);
}
