/* Memory of the simulator itself; out of memory ends the program. */
#ifndef SIM_CLUSTER_MEMORY_H
#define SIM_CLUSTER_MEMORY_H

#include <stddef.h>

void *sim_must_alloc(size_t size);
void *sim_must_zeros(size_t size);
void *sim_must_realloc(void *ptr, size_t size);

#endif
