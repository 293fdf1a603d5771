/* See native_panic.h. */
#include "sim/exporter_host/evidence/native_panic.h"

#include "sim/os/files.h"

#include <fnmatch.h>
#include <stdlib.h>

enum { LINE_BYTES = 400 };

static const char *after(const char *line, const char *part) {
    return strstr(line, part) + strlen(part);
}

/* Since Rust 1.73, the message follows on the next line. */
static char *panic_in(const char *line, text_view next) {
    if (fnmatch("thread '*'* panicked at *:", line, 0) == 0) {
        return cli_text("panic at %s %.*s", after(line, " panicked at "),
                        (int)(next.len < LINE_BYTES ? next.len : LINE_BYTES), next.ptr);
    }
    if (fnmatch("thread '*' panicked at '*", line, 0) == 0) {
        return cli_text("panic: %s", after(line, " panicked at "));
    }
    if (fnmatch("panic: *", line, 0) == 0 || fnmatch("thread [0-9]* panic: *", line, 0) == 0) {
        return cli_text("panic: %s", after(line, "panic: "));
    }
    if (fnmatch("*terminating * uncaught exception of type *", line, 0) == 0) {
        return cli_text("uncaught %s", after(line, " exception of type "));
    }
    return NULL;
}

char *sim_last_panic(text_view output) {
    char *last = NULL, line[LINE_BYTES];
    while (output.len > 0) {
        text_view view = text_cut(&output, '\n'), rest = output;
        snprintf(line, sizeof line, "%.*s", TEXT_ARG(view));
        char *panic = panic_in(line, text_cut(&rest, '\n'));
        /* Rust panics a second time when the first one reaches a function of the C interface. */
        bool is_cause = panic != NULL && strstr(panic, "function that cannot unwind") == NULL;
        free(is_cause ? last : panic);
        last = is_cause ? panic : last;
    }
    return last;
}
