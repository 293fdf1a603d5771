/* See quick.h. */
#include "sim/kit/quick.h"

#include "sim/kit/trials.h"

#include <string.h>

static const char *const names[] = {
    "steady", "sink-down", "content", "quiet-log", "re-delivery", "restart", "kill",
    "two-partitions", "close-without-open", "rejections", "every-type", "odd-texts",
    KIT_LOGS_CASE, "each-restart", "each-acknowledgement", "each-outage", "each-file-error",
    "each-power-loss", "each-reset", "each-lost-response", "each-db-error", "db-failover",
    "each-failed-request"};

bool kit_is_quick_case(const char *name) {
    for (size_t i = 0; i < KIT_COUNT(names); i++) {
        if (strcmp(names[i], name) == 0) {
            return true;
        }
    }
    return false;
}
