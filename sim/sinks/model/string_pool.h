/* Keeps one copy of each string, and numbers the strings from 0 in the order of their arrival. */
#ifndef SIM_MODEL_STRING_POOL_H
#define SIM_MODEL_STRING_POOL_H

#include "sim/base/text.h"

#define SIM_NO_STRING UINT32_MAX

/* All-zero is empty. */
struct sim_string_pool {
    struct sim_pooled_string **strings;
    size_t count, capacity;
    uint32_t *slots; /* a hash table of the numbers */
    size_t slot_count;
};

uint32_t sim_string_pool_add(struct sim_string_pool *pool, text_view text);
/* SIM_NO_STRING if it was never added. */
uint32_t sim_string_pool_find(const struct sim_string_pool *pool, text_view text);
/* The copy ends with a NUL, is aligned for a uint32_t, and lasts as long as the pool. */
text_view sim_string_pool_get(const struct sim_string_pool *pool, uint32_t number);
void sim_string_pool_done(struct sim_string_pool *pool);

#endif
