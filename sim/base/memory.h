/* Allocation that does not return failure: running out of memory ends the program. */
#ifndef SIM_CLUSTER_MEMORY_H
#define SIM_CLUSTER_MEMORY_H

#include <stddef.h>

__attribute__((cold, noreturn)) void sim_out_of_memory(void);

/* Checks the result of any function that returns NULL when it is out of memory. */
__attribute__((returns_nonnull)) static inline void *sim_must(void *memory) {
    if (memory == NULL) {
        sim_out_of_memory();
    }
    return memory;
}

/* These never return NULL, even for a size of 0. */
__attribute__((returns_nonnull)) void *sim_must_alloc(size_t size);
__attribute__((returns_nonnull)) void *sim_must_zeros(size_t size);
__attribute__((returns_nonnull)) void *sim_must_realloc(void *ptr, size_t size);
__attribute__((returns_nonnull)) char *sim_must_copy(const char *text);

#endif
