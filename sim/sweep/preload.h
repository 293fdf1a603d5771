/* The runtime of a sanitizer has to be in a process from its start. */
#ifndef SIM_CLI_PRELOAD_H
#define SIM_CLI_PRELOAD_H

#include "sim/sweep/selection.h"

/* Starts the command anew with the runtime that its plugins were built for, or with LeakSanitizer
 * for `leaks: check`. Returns if there is no need, or after a message with the exit code. */
int cli_preload_sanitizer(const struct cli_selection *selection);
/* Call it before the exec of a process that checks for leaks. It slows down each allocation. */
void cli_prepare_leak_check(void);
/* Whether cli_prepare_leak_check has an effect. */
bool cli_leak_check_needs_setup(void);
/* Whether LeakSanitizer is there and works: it needs ptrace, which some containers forbid. */
bool cli_can_find_leaks(void);
/* Puts `value` in front of a list with colons in the environment. */
void cli_prepend_variable(const char *name, const char *value);
/* The same at its end, where a sanitizer's option overrides the others. */
void cli_append_variable(const char *name, const char *value);

#endif
