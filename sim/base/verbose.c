/* Keeps the setting of --verbose in the environment. */
#include "sim/base/verbose.h"

#include <stdlib.h>
#include <string.h>

#define VARIABLE "WAGGLE_VERBOSE"

bool sim_is_verbose(void) {
    const char *value = getenv(VARIABLE);
    return value != NULL && value[0] != '\0' && strcmp(value, "0") != 0;
}

void sim_set_verbose(void) { setenv(VARIABLE, "1", 1); }
