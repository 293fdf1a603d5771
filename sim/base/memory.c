/* Allocation that cannot fail: a run without memory has nothing to say. */
#include "sim/base/memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void *sim_must_alloc(size_t size) { return sim_must_realloc(NULL, size); }

void *sim_must_zeros(size_t size) { return memset(sim_must_alloc(size), 0, size); }

void *sim_must_realloc(void *ptr, size_t size) {
    void *memory = realloc(ptr, size > 0 ? size : 1);
    if (memory == NULL) {
        fputs("waggle: out of memory\n", stderr);
        abort();
    }
    return memory;
}
