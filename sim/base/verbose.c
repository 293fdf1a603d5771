/* Keeps the settings about output in the environment. No decision in a run depends on them. */
#include "sim/base/verbose.h"

#include <stdlib.h>
#include <string.h>

#define VARIABLE "WAGGLE_VERBOSE"

bool sim_is_verbose(void) {
    const char *value = getenv(VARIABLE);
    return value != NULL && value[0] != '\0' && strcmp(value, "0") != 0;
}

void sim_set_verbose(void) { setenv(VARIABLE, "1", 1); }

bool sim_allows_color(void) {
    const char *no_color = getenv("NO_COLOR"), *term = getenv("TERM");
    return (no_color == NULL || no_color[0] == '\0') && (term == NULL || strcmp(term, "dumb") != 0);
}
