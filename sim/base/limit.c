/* Ends the process at a limit, and leaves a message that says which. */
#include "sim/base/limit.h"
#include "sim/base/exit_codes.h"

#include <stdarg.h>
#include <unistd.h>

static char *shared_message;

void sim_limit_report_to(char message[static SIM_LIMIT_MESSAGE_BYTES]) { shared_message = message; }

void sim_limit_reached(const char *format, ...) {
    char own[SIM_LIMIT_MESSAGE_BYTES];
    va_list args;
    va_start(args, format);
    vsnprintf(shared_message != NULL ? shared_message : own, sizeof own, format, args);
    va_end(args);
    if (shared_message == NULL) {
        fprintf(stderr, "waggle: %s\n", own);
    }
    fflush(stdout);
    _exit(CLI_INTERNAL); /* exit handlers of plugins must not run in the middle of a call */
}
