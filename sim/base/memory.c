/* Allocation that ends the program when memory runs out. */
#include "sim/base/memory.h"
#include "sim/base/limit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

__attribute__((noinline))
void sim_out_of_memory(void) {
    sim_memory_limit_reached();
    struct rlimit space = {RLIM_INFINITY, RLIM_INFINITY};
    getrlimit(RLIMIT_AS, &space);
    if (space.rlim_cur != RLIM_INFINITY) {
        sim_limit_reached("out of memory: the system allows %ju MiB. Raise that with `ulimit -v`",
                          (uintmax_t)space.rlim_cur >> 20);
    }
    sim_limit_reached("out of memory");
}

void *sim_must_alloc(size_t size) { return sim_must(malloc(size > 0 ? size : 1)); }

void *sim_must_zeros(size_t size) { return sim_must(calloc(1, size > 0 ? size : 1)); }

void *sim_must_realloc(void *ptr, size_t size) {
    return sim_must(realloc(ptr, size > 0 ? size : 1));
}

char *sim_must_copy(const char *text) { return sim_must(strdup(text)); }
