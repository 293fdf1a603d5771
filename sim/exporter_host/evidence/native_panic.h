/* The message that a language's runtime prints before it aborts the process. */
#ifndef SIM_EXPORTER_HOST_NATIVE_PANIC_H
#define SIM_EXPORTER_HOST_NATIVE_PANIC_H

#include "sim/base/text.h"

/* The last panic of Rust, Go or Zig, or uncaught exception of libc++, in what a process printed
 * before it aborted. To be freed; NULL if there is none. */
char *sim_last_panic(text_view output);

#endif
