/* Writing a snapshot and making it the latest.
 *
 * zeebe.metadata is one JSON object: version (1), processedPosition, exportedPosition,
 * lastFollowupEventPosition (the last record written when the checkpoint was taken, -1 = unknown).
 *
 * Order, each step durable before the next: files; their directory; the checksum file under a
 * temporary name; its rename. Only then is the snapshot told to anyone, and only then do older
 * ones go, checksum files first: a directory that is half removed must not count. */
#include "snapshot/snapshot_internal.h"

#define METADATA_VERSION 1u
#define OTHERS_AT_ONCE 3u /* one more than a snapshot's directory holds */

/* --- files ------------------------------------------------------------------------------------ */

/* A new file with these bytes, synced. Drops the reference on `buf`. */
static wg_status write_file(struct wg_env *env, const char *path, struct wg_buf *buf) {
    const struct wg_disk_ops *ops = env->disk_ops;
    wg_file file;
    wg_status status = ops->open(env->disk, path, true, &file);
    if (status == WG_OK) {
        status = ops->resize(env->disk, file, 0);
        if (status == WG_OK) {
            status = ops->write(env->disk, file, 0, buf, 0, buf->len);
        }
        if (status == WG_OK) {
            status = ops->sync(env->disk, file);
        }
        ops->close(env->disk, file);
    }
    wg_buf_unref(buf);
    return status;
}

static void add_position(struct wg_env *env, struct wg_path *text, const char *key,
                         wg_position position) {
    wg_path_add(env, text, key);
    if (position < 0) {
        wg_path_add(env, text, "-");
    }
    wg_path_add_number(env, text, position < 0 ? 0 - (uint64_t)position : (uint64_t)position);
}

static struct wg_buf *metadata(struct wg_env *env, const struct wg_snapshot_id *id,
                               wg_position last_followup) {
    struct wg_path text = wg_path_join(env, "{\"version\":", "");
    wg_path_add_number(env, &text, METADATA_VERSION);
    add_position(env, &text, ",\"processedPosition\":", id->processed);
    add_position(env, &text, ",\"exportedPosition\":", id->exported);
    add_position(env, &text, ",\"lastFollowupEventPosition\":", last_followup);
    wg_path_add(env, &text, "}");
    return wg_buf_copy(env, text.text, text.len);
}

/* --- the latest ------------------------------------------------------------------------------- */

/* Whether `name` is a file, or the checksum file, of the latest snapshot or of a reserved one. */
static bool is_kept(const struct wg_snapshots *store, const char *name) {
    const char *at = name;
    struct wg_snapshot_id id;
    if (!snapshot_read_id(&at, &id) || (*at != '/' && strcmp(at, ".checksum") != 0)) {
        return false;
    }
    return (store->has_latest && wg_snapshot_id_equal(&id, &store->latest)) || snapshot_is_reserved(store, &id);
}

/* A directory may not change while it is listed: the next few files that are to go. */
struct others {
    const struct wg_snapshots *store;
    uint32_t prefix_len, count;
    bool inside; /* those in the snapshots' own directories too */
    struct wg_path after, *paths;
};

static void note_other(void *ctx, const char *path) {
    struct others *others = ctx;
    const char *name = path + others->prefix_len;
    if (others->count < OTHERS_AT_ONCE && (others->inside || strchr(name, '/') == NULL) &&
        !is_kept(others->store, name) && strcmp(path, others->after.text) > 0) {
        others->paths[others->count++] = wg_path_join(others->store->env, path, "");
    }
}

/* Returns false if a removal failed. */
static bool remove_others(struct wg_snapshots *store, const struct wg_path *prefix, bool inside) {
    struct wg_env *env = store->env;
    struct wg_path paths[OTHERS_AT_ONCE];
    struct others others = {store, prefix->len, 0, inside, wg_path_join(env, "", ""), paths};
    bool failed = false;
    do {
        others.count = 0;
        env->disk_ops->list(env->disk, prefix->text, note_other, &others);
        for (uint32_t i = 0; i < others.count; i++) {
            failed |= env->disk_ops->remove(env->disk, others.paths[i].text) != WG_OK;
            others.after = others.paths[i];
        }
    } while (others.count == OTHERS_AT_ONCE);
    return !failed;
}

static bool has_others(struct wg_snapshots *store, const struct wg_path *prefix) {
    struct wg_path paths[OTHERS_AT_ONCE];
    struct others others = {store, prefix->len, 0, true, wg_path_join(store->env, "", ""), paths};
    store->env->disk_ops->list(store->env->disk, prefix->text, note_other, &others);
    return others.count > 0;
}

wg_status snapshot_sync_names(struct wg_snapshots *store) {
    struct wg_path dir = wg_path_join(store->env, store->dir, "/snapshots");
    return store->env->disk_ops->sync_dir(store->env->disk, dir.text);
}

void snapshot_remove_others(struct wg_snapshots *store) {
    struct wg_path prefix = wg_path_join(store->env, store->dir, "/snapshots/");
    /* Checksum files go first: one that outlived its snapshot would look like damage. */
    if (has_others(store, &prefix) && remove_others(store, &prefix, false) &&
        snapshot_sync_names(store) == WG_OK) {
        remove_others(store, &prefix, true);
    } /* else tried again with the next snapshot, or at the next open */
}

wg_status snapshot_remove_attempt(struct wg_snapshots *store, const struct wg_snapshot_id *id) {
    struct wg_env *env = store->env;
    struct wg_path dir = snapshot_path(store, "/snapshots/", id, "/");
    struct wg_path marker = snapshot_path(store, "/snapshots/", id, ".checksum");
    struct wg_path found = wg_path_join(env, "", ""), file = found;
    bool has_marker =
        wg_path_next(env, marker.text, &found) && strcmp(found.text, marker.text) == 0;
    if (!has_marker && !wg_path_next(env, dir.text, &file)) {
        return WG_OK;
    }
    wg_status status = has_marker ? env->disk_ops->remove(env->disk, marker.text) : WG_OK;
    if (status == WG_OK) {
        status = snapshot_sync_names(store);
    }
    if (status == WG_OK) {
        snapshot_remove_all(env, dir.text);
    }
    return status;
}

static wg_status write_marker(struct wg_snapshots *store, const struct wg_snapshot_id *id,
                              const struct snapshot_manifest *manifest) {
    struct wg_env *env = store->env;
    struct wg_path files = snapshot_path(store, "/snapshots/", id, "");
    struct wg_path marker = wg_path_join(env, files.text, ".checksum");
    struct wg_path temporary = wg_path_join(env, marker.text, ".tmp");
    wg_status status = env->disk_ops->sync_dir(env->disk, files.text);
    if (status == WG_OK) {
        status = write_file(env, temporary.text, snapshot_manifest_encode(env, manifest));
    }
    if (status == WG_OK) {
        status = env->disk_ops->rename(env->disk, temporary.text, marker.text);
    }
    return status == WG_OK ? snapshot_sync_names(store) : status;
}

wg_status snapshot_publish(struct wg_snapshots *store, const struct wg_snapshot_id *id,
                           const struct snapshot_manifest *manifest) {
    wg_status status = write_marker(store, id, manifest);
    if (status == WG_OK) {
        store->has_latest = true;
        store->latest = *id;
        store->manifest = *manifest;
        snapshot_drop_released(store);
    }
    /* Older ones after a success; what there is of the new one after a failure. */
    snapshot_remove_others(store);
    return status;
}

wg_status wg_snapshots_persist(struct wg_snapshots *store, const struct wg_snapshot_id *id,
                               const struct wg_state_checkpoint *checkpoint,
                               wg_position last_followup) {
    struct wg_env *env = store->env;
    int order = store->has_latest ? wg_snapshot_id_compare(id, &store->latest) : 1;
    if (order <= 0) {
        return order == 0 ? WG_EXISTS : WG_STALE;
    }
    struct wg_path dir = snapshot_path(store, "/snapshots/", id, "/");
    wg_status status = snapshot_remove_attempt(store, id);
    if (status != WG_OK) {
        return status;
    }
    struct wg_path path = wg_path_join(env, dir.text, SNAPSHOT_STATE_FILE);
    status = write_file(env, path.text, wg_state_checkpoint_encode(checkpoint));
    if (status == WG_OK) {
        path = wg_path_join(env, dir.text, SNAPSHOT_METADATA_FILE);
        status = write_file(env, path.text, metadata(env, id, last_followup));
    }
    struct snapshot_manifest manifest;
    if (status == WG_OK) {
        status = snapshot_manifest_read(env, dir.text, &manifest);
    }
    if (status != WG_OK) {
        snapshot_remove_all(env, dir.text);
        return status;
    }
    status = snapshot_publish(store, id, &manifest);
    if (status == WG_OK) {
        wg_claim(env, WG_CLAIM_SNAPSHOT, store->partition, id->index, id->term,
                 (uint64_t)id->processed, (uint64_t)id->exported);
    }
    return status;
}
