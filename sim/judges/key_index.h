/* A map from the keys of records to numbers. Unlike a judge_map, it needs little memory for very
 * many keys: neighbouring ones share a block, and blocks move to scratch storage. All-zero is
 * empty. */
#ifndef SIM_JUDGES_KEY_INDEX_H
#define SIM_JUDGES_KEY_INDEX_H

#include "sim/base/slab.h"
#include "sim/judges/lookup.h"

struct judge_key_index {
    struct judge_map block_of; /* by the key's upper bits */
    struct sim_slab blocks;
};

/* The key must be new, and the number below UINT32_MAX. */
void judge_key_index_add(struct judge_key_index *index, uint64_t key, uint32_t number);
bool judge_key_index_get(const struct judge_key_index *index, uint64_t key, uint32_t *ret_number);
/* The key must be there. */
void judge_key_index_remove(struct judge_key_index *index, uint64_t key);
void judge_key_index_free(struct judge_key_index *index);

#endif
