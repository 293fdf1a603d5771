/* Makes the plugin's own allocations fail. Those of Waggle and of shared libraries come from other
 * addresses, and never do. Each function ends in a tail call, so that it is in no stack trace. */
#include "exporters/fuzz-hook/interpose.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Of the latest failed allocation. */
static _Atomic uint32_t failed_site, failed_play;

static bool is_fatal(const struct wg_scarcity *scarcity, uint32_t site) {
    bool is_found = scarcity->fatal_count == WG_FATAL_SITES;
    for (uint32_t i = 0; i < scarcity->fatal_count; i++) {
        is_found |= scarcity->fatal_sites[i] == site;
    }
    return is_found;
}

/* Sets errno if it does. A fatal site counts like any other, so that a step keeps its meaning. */
static bool fails(uintptr_t caller) {
    struct wg_scarcity *scarcity = wg_hook.scarcity;
    uint32_t site = (uint32_t)(caller - wg_hook.start);
    if (!wg_hook.is_active || !is_in_plugin(caller) || !wg_outage_strikes(&scarcity->outage)) {
        return false;
    }
    if (is_fatal(scarcity, site)) {
        scarcity->outage.hits--;
        return false;
    }
    failed_site = site;
    failed_play = wg_hook.plays;
    errno = ENOMEM;
    return true;
}

/* Before version 2.34, glibc's dlsym calls calloc, and does without it if that fails. */
EXPORTED void *calloc(size_t count, size_t size) {
    static void *(*real)(size_t, size_t);
    static bool is_looked_up;
    if (!is_looked_up) {
        is_looked_up = true;
        *(void **)&real = dlsym(RTLD_NEXT, "calloc");
    }
    return real == NULL || fails(CALLER) ? NULL : real(count, size);
}

EXPORTED void *malloc(size_t size) {
    FIND_REAL(malloc)
    return fails(CALLER) ? NULL : real(size);
}

/* With the size 0, NULL would mean that the memory was freed. */
EXPORTED void *realloc(void *old, size_t size) {
    FIND_REAL(realloc)
    return size > 0 && fails(CALLER) ? NULL : real(old, size);
}

EXPORTED void *reallocarray(void *old, size_t count, size_t size) {
    FIND_REAL(reallocarray)
    return count > 0 && size > 0 && fails(CALLER) ? NULL : real(old, count, size);
}

EXPORTED void *aligned_alloc(size_t alignment, size_t size) {
    FIND_REAL(aligned_alloc)
    return fails(CALLER) ? NULL : real(alignment, size);
}

EXPORTED int posix_memalign(void **ret_memory, size_t alignment, size_t size) {
    FIND_REAL(posix_memalign)
    return fails(CALLER) ? ENOMEM : real(ret_memory, alignment, size);
}

EXPORTED char *strdup(const char *text) {
    FIND_REAL(strdup)
    return fails(CALLER) ? NULL : real(text);
}

EXPORTED char *strndup(const char *text, size_t most) {
    FIND_REAL(strndup)
    return fails(CALLER) ? NULL : real(text, most);
}

/* An abort for another reason recurs in the next process, where that allocation succeeds. */
EXPORTED void abort(void) {
    static void (*real)(void);
    struct wg_scarcity *scarcity = wg_hook.scarcity;
    if (wg_hook.is_active && is_in_plugin(CALLER) && failed_play == wg_hook.plays &&
        !wg_hook.is_reporting) {
        scarcity->aborted_site = failed_site;
        syscall(SYS_exit_group, 1);
    }
    *(void **)&real = dlsym(RTLD_NEXT, "abort");
    real();
    __builtin_unreachable();
}
