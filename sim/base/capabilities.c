/* See capabilities.h. */
#include "sim/base/capabilities.h"

const char *const sim_capability_names[SIM_CAPABILITY_COUNT] = {
    "acceptIntent", "purge", "acceptRecord", "requestReplay", "reopen", "strictConfiguration",
    "context"};
