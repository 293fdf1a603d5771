/* See idle_processors.h. */
#include "sim/sweep/idle_processors.h"

#include "waggle/node.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PERIOD (2 * WG_SECOND)

enum { MORE_WORKERS_MAX = 2 };
enum { IDLE_PERCENT = 60, BUSY_PERCENT = 10 }; /* of one processor's time */

void cli_idle_check(struct cli_idle_watch *watch, int64_t now_ns, bool could_use_more,
                    int64_t (*idle_ns)(void)) {
    int64_t period = now_ns - watch->since_ns;
    if (!could_use_more || (watch->since_ns != 0 && period < PERIOD)) {
        watch->since_ns = could_use_more ? watch->since_ns : 0;
        return;
    }
    int64_t idle = idle_ns();
    if (watch->since_ns != 0 && idle >= 0) {
        int64_t percent = 100 * (idle - watch->idle_ns) / period;
        watch->more_workers += percent >= IDLE_PERCENT && watch->more_workers < MORE_WORKERS_MAX;
        watch->more_workers -= percent < BUSY_PERCENT && watch->more_workers > 0;
    }
    watch->since_ns = idle >= 0 ? now_ns : 0;
    watch->idle_ns = idle;
}

int64_t cli_machine_idle_ns(void) {
    char line[80];
    FILE *file = fopen("/proc/uptime", "re");
    const char *second = file != NULL && fgets(line, sizeof line, file) ? strchr(line, ' ') : NULL;
    if (file != NULL) {
        fclose(file);
    }
    return second != NULL ? (int64_t)(strtod(second, NULL) * (double)WG_SECOND) : -1;
}
