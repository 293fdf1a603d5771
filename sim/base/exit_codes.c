/* Ranks exit codes and reports invalid input. */
#include "sim/base/exit_codes.h"

#include <stdarg.h>
#include <stdio.h>

int cli_worse(int a, int b) {
    static const int order[] = {CLI_INTERNAL, CLI_INTERRUPTED, CLI_TERMINATED, CLI_FAILED,
                                CLI_FOREIGN,  CLI_USAGE,       CLI_NOTHING,    CLI_OK};
    for (size_t i = 0; i < sizeof order / sizeof order[0]; i++) {
        if (a == order[i] || b == order[i]) {
            return order[i];
        }
    }
    return CLI_INTERNAL;
}

int cli_usage_error(const char *format, ...) {
    va_list args;
    va_start(args, format);
    fputs("waggle: ", stderr);
    vfprintf(stderr, format, args);
    fputc('\n', stderr);
    va_end(args);
    return CLI_USAGE;
}
