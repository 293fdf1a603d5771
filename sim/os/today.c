/* See today.h. */
#include "sim/os/today.h"

#include <stdlib.h>

const char *sim_today_get(void) {
    const char *date = getenv(SIM_TODAY_VARIABLE);
    return date != NULL && date[0] != '\0' ? date : NULL;
}

void sim_today_put(const char *date) {
    setenv(SIM_TODAY_VARIABLE, date, 1);
}
