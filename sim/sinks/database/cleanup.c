/* See cleanup.h. */
#include "sim/sinks/database/cleanup.h"

#include "sim/sinks/database/database.h"
#include "sim/sinks/database/driver.h"

#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

enum { NOTICE_MS = 300 }; /* for the server to notice that a worker's connection has ended */

static struct sim_db_names urls;
static pid_t owner;

static void clean_up(void) {
    for (size_t i = 0; getpid() == owner && i < urls.count; i++) {
        if (sim_database_remove_orphans(urls.items[i])) {
            poll(NULL, 0, NOTICE_MS);
            sim_database_remove_orphans(urls.items[i]);
        }
    }
    sim_db_names_free(&urls);
}

void sim_database_clean_up_at_exit(const char *url) {
    if (owner == 0) {
        owner = getpid();
        atexit(clean_up);
    }
    sim_db_names_add(&urls, url);
}

/* The latest handler runs first, and leaves nothing to do for the earlier ones. */
void sim_database_clean_up_first(void) {
    if (getpid() == owner) {
        atexit(clean_up);
    }
}
