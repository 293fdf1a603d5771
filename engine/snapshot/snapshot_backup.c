/* What a backup asks of the store of snapshots: which there are, what they hold, and their files.
 */
#include "snapshot/snapshot_internal.h"

#include "seams/exporter_rows.h"
#include "waggle/codec/json_reader.h"

static void sort_in(struct wg_snapshot_id *ids, uint32_t count, const struct wg_snapshot_id *id) {
    while (count > 0 && wg_snapshot_id_compare(&ids[count - 1], id) < 0) {
        ids[count] = ids[count - 1];
        count--;
    }
    ids[count] = *id;
}

uint32_t wg_snapshots_available(const struct wg_snapshots *store,
                                struct wg_snapshot_id ret_ids[WG_SNAPSHOTS_MAX]) {
    uint32_t count = 0;
    if (store->has_latest) {
        ret_ids[count++] = store->latest;
    }
    for (uint32_t i = 0; i < store->reserved_count; i++) {
        const struct wg_snapshot_id *id = &store->reserved[i].id;
        if (!store->has_latest || !wg_snapshot_id_equal(id, &store->latest)) {
            sort_in(ret_ids, count++, id);
        }
    }
    return count;
}

/* The last record written when the snapshot was taken, from its metadata. */
static wg_status read_followup(struct wg_bytes text, wg_position *ret_position) {
    struct wg_json_reader in = wg_json_reader_on(text);
    struct wg_bytes key;
    bool first = true;
    bool found = false;
    if (wg_json_open_object(&in)) {
        while (wg_json_next_member(&in, &first, &key)) {
            bool meant = wg_json_raw_is(key, "lastFollowupEventPosition");
            found = meant ? wg_json_int64(&in, ret_position) : wg_json_skip_value(&in) && found;
        }
    }
    return found && in.error == NULL ? WG_OK : WG_CORRUPT;
}

static void keep_highest(void *ctx, const char *id, const struct wg_exporter_row *row) {
    wg_position *highest = ctx;
    (void)id;
    *highest = row->position > *highest ? row->position : *highest;
}

static wg_status read_exported(struct wg_env *env, struct wg_bytes bytes,
                               wg_position *ret_position) {
    struct wg_state *state;
    wg_status status = wg_state_decode(env, bytes, &state);
    if (status == WG_OK) {
        wg_exporter_row_each(state, keep_highest, ret_position);
        wg_state_free(state);
    }
    return status;
}

wg_status wg_snapshots_reach(const struct wg_snapshots *store, const struct wg_snapshot_id *id,
                             struct wg_snapshot_reach *ret_reach) {
    struct wg_env *env = store->env;
    struct wg_disk_view view;
    struct wg_path path = snapshot_path(store, "/snapshots/", id, "/" SNAPSHOT_METADATA_FILE);
    wg_status status = snapshot_view_file(env, path.text, &view);
    *ret_reach = (struct wg_snapshot_reach){WG_POSITION_NONE, WG_POSITION_NONE};
    if (status != WG_OK) {
        return status;
    }
    status = read_followup(wg_bytes_of(view.ptr, view.len), &ret_reach->last_followup);
    wg_buf_unref(view.buf);
    path = snapshot_path(store, "/snapshots/", id, "/" SNAPSHOT_STATE_FILE);
    if (status == WG_OK) {
        status = snapshot_view_file(env, path.text, &view);
    }
    if (status == WG_OK) {
        status = read_exported(env, wg_bytes_of(view.ptr, view.len), &ret_reach->exported);
        wg_buf_unref(view.buf);
    }
    return status;
}

void wg_snapshots_files(const struct wg_snapshots *store, const struct wg_snapshot_id *id,
                        void (*each)(void *ctx, const char *path, const char *name), void *ctx) {
    struct wg_path dir = snapshot_path(store, "/snapshots/", id, "/");
    struct wg_path path = wg_path_join(store->env, "", "");
    while (wg_path_next(store->env, dir.text, &path)) {
        each(ctx, path.text, path.text + dir.len);
    }
    path = snapshot_path(store, "/snapshots/", id, ".checksum");
    each(ctx, path.text, path.text + strlen(store->dir) + strlen("/snapshots/"));
}
