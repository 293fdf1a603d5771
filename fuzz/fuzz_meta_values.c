/* Raft's meta file, beginning with values: the term, vote, flushed index and configuration that
 * were stored last survive a loss of power. A damaged file, or another partition's, is refused. */
#include "fuzz/oracle/draw.h"
#include "tests/lib/mem_disk.h"
#include "waggle/seams/meta_store.h"

#define DIR "partitions/1"

static struct wg_meta draw_meta(void) {
    struct wg_meta meta;
    meta.term = (uint64_t)draw_int();
    meta.voted_for = draw_one_in(3) ? WG_NODE_NONE : (wg_node_id)draw_int();
    meta.last_flushed = (uint64_t)draw_int() & INT64_MAX;
    return meta;
}

static struct wg_membership draw_membership(void) {
    struct wg_membership m = {.count = 1 + draw_below(WG_MAX_MEMBERS)};
    uint32_t *sets[] = {&m.members, &m.voters, &m.old_members, &m.old_voters};
    m.epoch = (uint64_t)draw_int();
    m.index = (uint64_t)draw_int();
    m.term = (uint64_t)draw_int();
    m.is_forced = draw_one_in(2);
    for (size_t i = 0; i < COUNT_OF(sets); i++) {
        *sets[i] = draw_below(1U << m.count);
    }
    for (uint32_t i = 0; i < m.count; i++) {
        m.nodes[i] = (wg_node_id)draw_int();
    }
    return m;
}

static bool same_membership(struct wg_membership a, struct wg_membership b) {
    return a.count == b.count && a.epoch == b.epoch && a.index == b.index && a.term == b.term &&
           a.is_forced == b.is_forced && a.members == b.members && a.voters == b.voters &&
           a.old_members == b.old_members && a.old_voters == b.old_voters &&
           memcmp(a.nodes, b.nodes, a.count * sizeof *a.nodes) == 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    draw_begin(data, size);
    struct wg_env *env = test_env_new();
    struct wg_disk *disk = mem_disk_new(env, 1U << 20);
    struct wg_meta_store *store;
    struct wg_meta meta = {.voted_for = WG_NODE_NONE}, found;
    struct wg_membership membership = {0};
    for (uint32_t life = 0; life < 3; life++) {
        FUZZ_CHECK(wg_meta_open(env, DIR, 1, &store, &found) == WG_OK);
        FUZZ_CHECK(found.term == meta.term && found.voted_for == meta.voted_for &&
                   found.last_flushed == meta.last_flushed);
        FUZZ_CHECK(same_membership(wg_meta_membership(store), membership));
        for (uint32_t left = draw_below(4); left > 0; left--) {
            meta = draw_meta();
            if (draw_one_in(3)) {
                membership = draw_membership();
                FUZZ_CHECK(wg_meta_store_membership(store, &meta, &membership) == WG_OK);
            } else {
                FUZZ_CHECK(wg_meta_store(store, &meta) == WG_OK);
            }
        }
        wg_meta_close(store);
        mem_disk_power_loss(disk, MEM_DISK_LOSE_ALL, 0);
    }
    FUZZ_CHECK(wg_meta_open(env, DIR, 2, &store, &found) == WG_CORRUPT);
    uint32_t at = draw_below(256);
    mem_disk_flip(disk, DIR "/raft.meta", at, (uint8_t)(1U << draw_below(8)));
    FUZZ_CHECK(wg_meta_open(env, DIR, 1, &store, &found) == WG_CORRUPT);
    mem_disk_free(disk);
    test_env_free(env);
    draw_end();
    return 0;
}
