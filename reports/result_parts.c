/* One walk over everything that a result owns serves both to free it and to move it to a file. */
#include "reports/result_parts.h"

#include "reports/stored/shape.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

/* The blocks of a result, each after those that it points to. */
struct owned {
    bool is_only_heap; /* what an offloaded block points to is offloaded too */
    struct owned_block {
        void *member; /* the address of the pointer to it */
        void *block;
        size_t size, offset; /* the latter in a copy of all blocks */
    } *all;
    size_t count, capacity, bytes;
};

static bool is_listed(const struct owned *owned, const void *block) {
    return block != NULL && !(owned->is_only_heap && sim_is_offloaded(block));
}

static void own(struct owned *owned, void *member, size_t size, size_t alignment) {
    size_t offset = (owned->bytes + alignment - 1) / alignment * alignment;
    owned->all = sim_must_grow(owned->all, &owned->capacity, owned->count + 1, sizeof *owned->all);
    owned->all[owned->count++] = (struct owned_block){member, *(void **)member, size, offset};
    owned->bytes = offset + size;
}

static void own_members(struct owned *owned, const struct wg_shape *shape, char *owner,
                        enum wg_member_home home);

static void own_items(struct owned *owned, const struct wg_shape *shape, void *member,
                      uint32_t count) {
    char *items = *(char **)member;
    if (is_listed(owned, items)) {
        bool has_blocks = !shape->is_scalar || shape->members->type == WG_MEMBER_TEXT;
        for (uint32_t i = 0; has_blocks && i < count; i++) {
            own_members(owned, shape, items + i * shape->size, WG_HOME_FILE);
        }
        own(owned, member, count * shape->size, sizeof(uint64_t));
    }
}

static void own_members(struct owned *owned, const struct wg_shape *shape, char *owner,
                        enum wg_member_home home) {
    WG_FOR_MEMBERS(each, shape) {
        void *at = owner + each->offset;
        if (each->home != home) {
            continue;
        }
        if (each->type == WG_MEMBER_TEXT && is_listed(owned, *(char **)at)) {
            own(owned, at, strlen(*(char **)at) + 1, sizeof(char));
        } else if (each->type == WG_MEMBER_STRUCT) {
            own_members(owned, each->shape, at, WG_HOME_FILE);
        } else if (each->type == WG_MEMBER_POINTER) {
            own_items(owned, each->shape, at, 1);
        } else if (each->type == WG_MEMBER_LIST || each->type == WG_MEMBER_COUNTERS) {
            own_items(owned, each->shape, at, *(uint32_t *)(void *)(owner + each->count_offset));
        }
    }
}

static struct owned owned_by(struct wg_run_result *run, bool is_only_heap) {
    struct owned owned = {.is_only_heap = is_only_heap};
    own_members(&owned, &wg_run_shape, (char *)run, WG_HOME_FILE);
    /* The rest is up to half of a result, and no summary reads it. It stays where it was moved
     * first, which keeps it out of the pages that each pass maps. */
    owned.is_only_heap = true;
    own_members(&owned, &wg_run_shape, (char *)run, WG_HOME_RARELY_READ);
    return owned;
}

static void free_owned(struct owned *owned) {
    for (size_t i = 0; i < owned->count; i++) {
        sim_offload_free(owned->all[i].block);
    }
    free(owned->all);
}

void wg_run_result_done(struct wg_run_result *result) {
    struct owned owned = owned_by(result, true);
    own_members(&owned, &wg_run_shape, (char *)result, WG_HOME_HEAP);
    free_owned(&owned);
    wg_sink_tables_done(&result->sink_tables);
    json_decref(result->why);
    memset(result, 0, sizeof *result);
}

static void point_at(void *member, const char *target) {
    memcpy(member, (const void *)&target, sizeof target);
}

/* Changes the run only if the copy was written. */
static bool move_owned(const struct owned *owned, const char *target) {
    char *copy = sim_must_zeros(owned->bytes + 1);
    size_t *orphans = sim_must_alloc(owned->count * sizeof *orphans); /* their parents come later */
    size_t orphan_count = 0;
    for (size_t i = 0; i < owned->count; i++) {
        const struct owned_block *parent = &owned->all[i];
        memcpy(copy + parent->offset, parent->block, parent->size);
        for (; orphan_count > 0; orphan_count--) {
            const struct owned_block *child = &owned->all[orphans[orphan_count - 1]];
            size_t at = (uintptr_t)child->member - (uintptr_t)parent->block;
            if (at >= parent->size) {
                break;
            }
            point_at(copy + parent->offset + at, target + child->offset);
        }
        orphans[orphan_count++] = i;
    }
    bool is_written = sim_offload_write(copy, owned->bytes + 1);
    for (size_t i = 0; is_written && i < orphan_count; i++) { /* members of the run itself */
        point_at(owned->all[orphans[i]].member, target + owned->all[orphans[i]].offset);
    }
    free(orphans);
    free(copy);
    return is_written;
}

void wg_run_offload(struct wg_run_result *run) {
    wg_run_read(run);
    struct owned owned = owned_by(run, false);
    /* One more byte, so that an empty array at the end lies in the file too. */
    char *target = owned.count == 0 ? NULL : sim_offload_reserve(owned.bytes + 1);
    if (target == NULL || !move_owned(&owned, target)) {
        owned.count = 0;
    }
    free_owned(&owned);
}
