/* See bpmn_version.h. */
#include "sim/os/bpmn_version.h"

#include <stdlib.h>

#define VERSION_VARIABLE "WAGGLE_BPMN_ZEEBE_VERSION"

void sim_bpmn_set_version(const char *version) { setenv(VERSION_VARIABLE, version, 1); }

const char *sim_bpmn_version(void) { return getenv(VERSION_VARIABLE); }
