/* The command `waggle`. */
#include "sim/cli/cli.h"
#include "sim/os/user_setup.h"

#include <fcntl.h>
#include <unistd.h>

/* Otherwise a file would get the number of a closed stream, and output would overwrite it. Each
 * placeholder is open in the wrong direction, so using the stream still fails. */
static void occupy_closed_streams(void) {
    for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++) {
        if (fcntl(fd, F_GETFD) < 0) {
            open("/dev/null", fd == STDIN_FILENO ? O_WRONLY : O_RDONLY);
        }
    }
}

int main(int argc, char **argv) {
    occupy_closed_streams();
    sim_user_setup_save();
    return cli_main(argc, argv);
}
