/* The end of a process whose simulator has caught itself in a mistake. */
#include "sim/world/kernel/assert.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A process runs one cluster at a time. Nothing that happens in a run depends on it. */
static const struct sim_asserted_run *current;

void sim_assert_in_run(const struct sim_asserted_run *run) { current = run; }

/* As seen from the top of the project, wherever that was built. */
static const char *short_name(const char *file) {
    const char *name = file;
    for (const char *at = strstr(file, "sim/"); at != NULL; at = strstr(at + 1, "sim/")) {
        name = at;
    }
    return name;
}

void sim_assertion_failed(const char *file, int line, const char *what, wg_node_id node) {
    char text[400], broker[32] = "";
    if (node != WG_NODE_NONE) {
        snprintf(broker, sizeof broker, " on broker %u", node);
    }
    int used = snprintf(text, sizeof text, "%s:%d: %s does not hold%s", short_name(file), line,
                        what, broker);
    if (current != NULL && used > 0 && (size_t)used < sizeof text) {
        snprintf(text + used, sizeof text - (size_t)used,
                 " (seed %" PRIu64 ", %lld.%06lld s of virtual time)",
                 current->seed, (long long)(*current->now / WG_SECOND),
                 (long long)(*current->now % WG_SECOND / WG_US));
    }
    if (current != NULL && current->words != NULL) {
        snprintf(current->words, current->size, "%s", text);
    }
    fflush(stdout); /* the end of a trace */
    fprintf(stderr, "waggle: internal error: %s\n", text);
    abort();
}
