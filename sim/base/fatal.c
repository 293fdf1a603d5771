/* Ends the process at a bug of Waggle, and leaves the message for the parent process. */
#include "sim/base/fatal.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

static char *shared_message;
static size_t shared_size;

void sim_fatal_report_to(char *message, size_t size) {
    shared_message = message;
    shared_size = size;
}

void sim_fatal(const char *format, ...) {
    char text[400];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof text, format, args);
    va_end(args);
    if (shared_message != NULL) {
        snprintf(shared_message, shared_size, "%s", text);
    }
    fflush(stdout); /* the end of a trace */
    fprintf(stderr, "waggle: internal error: %s\n", text);
    abort();
}
