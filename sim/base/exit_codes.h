/* Exit codes, and the message that goes with invalid input. */
#ifndef SIM_CLI_EXIT_CODES_H
#define SIM_CLI_EXIT_CODES_H

#include <stdio.h>

/* Stable. Where several apply the first of 3, 130/143, 1, 5, 2, 4, 0 counts. */
enum cli_exit {
    CLI_OK = 0,        /* all was shown to hold */
    CLI_FAILED = 1,    /* an invariant or expectation failed */
    CLI_USAGE = 2,     /* usage or invalid input; nothing ran */
    CLI_INTERNAL = 3,  /* internal error or non-determinism */
    CLI_NOTHING = 4,   /* nothing selected, or a gap in the evidence */
    CLI_FOREIGN = 5,   /* foreign code could not be loaded */
    CLI_INTERRUPTED = 130,
    CLI_TERMINATED = 143
};

/* The one of the two that counts. */
int cli_worse(int a, int b);

struct cli {
    const char *program; /* argv[0]: how lines to paste must begin */
};

/* `waggle: ` and a message on stderr, and CLI_USAGE. */
int cli_usage_error(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
