/* Rows of the state. Their memory comes from the host and goes back to it at once: what one partition
 * gives back is still in the cache when another one asks next. */
#include "state/tree.h"

#include "seams/state_store.h"
#include "waggle/base/assert.h"
#include "waggle/base/bytes.h"
#include "waggle/base/hash.h"

#include <string.h>

#define LARGE_VALUE 512u /* bytes */

static size_t row_bytes(const struct wg_row *row) {
    return sizeof *row + row->key_len + row->value_len;
}

static inline uint64_t row_hash(const struct wg_row *row) {
    if (row->cf >= WG_CF_REPLICA_LOCAL) {
        return 0;
    }
    return wg_digest_bytes(row->bytes, (size_t)row->key_len + row->value_len,
                           (uint32_t)row->cf << 8 | row->key_len);
}

/* The equal row that another replica has just written, in place of `row`; or else `row`. */
static struct wg_row *__attribute__((noinline)) share(struct wg_env *env, struct wg_row *row) {
    struct wg_row **slot = row->value_len >= LARGE_VALUE
                               ? &env->recent_rows->by_hash[row->hash % WG_RECENT_ROWS]
                               : &env->recent_rows->small[row->hash % WG_RECENT_SMALL_ROWS];
    struct wg_row *known = *slot;
    if (known != NULL && known->hash == row->hash && known->cf == row->cf &&
        known->key_len == row->key_len && known->value_len == row->value_len &&
        memcmp(known->bytes, row->bytes, (size_t)row->key_len + row->value_len) == 0) {
        wg_row_unref(env, row);
        known->refs++;
        return known;
    }
    if (known != NULL) {
        wg_row_unref(env, known);
    }
    row->refs++;
    return *slot = row;
}

struct wg_row *wg_row_new(struct wg_env *env, uint8_t cf, struct wg_bytes key,
                          struct wg_bytes value, bool of_large_state) {
    struct wg_row *row = wg_alloc(env, sizeof *row + key.len + value.len);
    row->refs = 1;
    row->value_len = value.len;
    row->cf = cf;
    row->key_len = (uint8_t)key.len;
    wg_copy_short(row->bytes, key);
    wg_copy_short(row->bytes + key.len, value);
    row->hash = row_hash(row);
    bool is_worth_sharing = value.len >= LARGE_VALUE || of_large_state;
    return is_worth_sharing && env->recent_rows != NULL ? share(env, row) : row;
}

void wg_row_overwrite(struct wg_row *row, struct wg_bytes value) {
    if (value.len > 0) {
        memmove(row->bytes + row->key_len, value.ptr, value.len);
    }
    row->hash = row_hash(row);
}

void wg_row_unref(struct wg_env *env, struct wg_row *row) {
    WG_ASSERT(env, row->refs > 0);
    if (--row->refs == 0) {
        wg_free(env, row, row_bytes(row));
    }
}
