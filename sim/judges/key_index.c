/* See key_index.h. */
#include "sim/judges/key_index.h"

enum { KEYS_PER_BLOCK = 64 };

struct key_block {
    uint32_t count;
    uint32_t numbers[KEYS_PER_BLOCK]; /* each plus 1; 0 = none */
};

void judge_key_index_add(struct judge_key_index *index, uint64_t key, uint32_t number) {
    uint64_t at;
    if (!judge_map_get(&index->block_of, key / KEYS_PER_BLOCK, &at)) {
        at = sim_slab_take(&index->blocks, sizeof(struct key_block));
        judge_map_put(&index->block_of, key / KEYS_PER_BLOCK, at);
    }
    struct key_block *block = sim_slab_at(&index->blocks, (uint32_t)at);
    block->numbers[key % KEYS_PER_BLOCK] = number + 1;
    block->count++;
}

bool judge_key_index_get(const struct judge_key_index *index, uint64_t key, uint32_t *ret_number) {
    uint64_t at;
    if (!judge_map_get(&index->block_of, key / KEYS_PER_BLOCK, &at)) {
        return false;
    }
    const struct key_block *block = sim_slab_at(&index->blocks, (uint32_t)at);
    *ret_number = block->numbers[key % KEYS_PER_BLOCK] - 1;
    return *ret_number != UINT32_MAX;
}

void judge_key_index_remove(struct judge_key_index *index, uint64_t key) {
    uint64_t at = 0;
    judge_map_get(&index->block_of, key / KEYS_PER_BLOCK, &at);
    struct key_block *block = sim_slab_at(&index->blocks, (uint32_t)at);
    block->numbers[key % KEYS_PER_BLOCK] = 0;
    if (--block->count == 0) {
        sim_slab_give(&index->blocks, (uint32_t)at);
        judge_map_remove(&index->block_of, key / KEYS_PER_BLOCK);
    }
}

void judge_key_index_free(struct judge_key_index *index) {
    judge_map_free(&index->block_of);
    sim_slab_free(&index->blocks);
}
