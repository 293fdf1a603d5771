/* See search.h. */
#include "backup/search.h"

#include "backup/change.h"

/* Room for one more of `count` items; the new array replaces the old one. */
static void *room(struct wg_env *env, void *items, uint32_t count, uint32_t *capacity,
                  size_t size) {
    if (count < *capacity) {
        return items;
    }
    uint32_t more = *capacity == 0 ? 8 : 2 * *capacity;
    void *grown = wg_alloc(env, more * size);
    if (count > 0) {
        memcpy(grown, items, count * size);
    }
    wg_free(env, items, *capacity * size);
    *capacity = more;
    return grown;
}

static void add_key(struct wg_backup_task *task, struct backup_search *search,
                    struct wg_backup_key key) {
    search->keys = room(task->env, search->keys, search->key_count, &search->key_capacity,
                        sizeof key);
    search->keys[search->key_count++] = key;
}

void backup_search_begin(struct wg_backup_task *task, struct backup_search *search,
                         struct wg_backup_key meant) {
    search->meant = meant;
    search->after.env = task->env;
    if (meant.node != WG_BACKUP_ANY && meant.partition != WG_BACKUP_ANY &&
        meant.checkpoint != WG_BACKUP_ANY) {
        search->listed = true; /* its name is known */
        add_key(task, search, meant);
    }
}

bool backup_search_advance(struct wg_backup_task *task, struct backup_search *search) {
    while (!search->failed && search->begun < search->key_count && backup_may_call(task)) {
        struct backup_call *call = backup_call_new(task, WG_STORE_GET, search->begun);
        backup_manifest_key(&task->names, search->keys[search->begun++], &call->key);
        call->call.length = WG_MANIFEST_MAX_BYTES + 1;
    }
    if (!search->failed && !search->listed && !search->listing && backup_may_call(task)) {
        struct backup_call *call = backup_call_new(task, WG_STORE_LIST, 0);
        backup_manifest_prefix(&task->names, search->meant, &call->key);
        call->call.after = search->after.len > 0 ? search->after.ptr : "";
        search->listing = true;
    }
    return search->failed || (search->listed && search->read == search->key_count);
}

static void take_names(struct wg_backup_task *task, struct backup_search *search,
                       const struct wg_store_answer *answer) {
    struct wg_backup_key key;
    for (uint32_t i = 0; i < answer->name_count; i++) {
        if (backup_read_manifest_key(&task->names, answer->names[i], &key) &&
            backup_key_means(search->meant, key)) {
            add_key(task, search, key);
        }
    }
    search->listing = false;
    search->listed = backup_page_end(task, answer, &search->after);
}

static bool is_behind(const struct wg_backup_manifest *a, const struct wg_backup_manifest *b) {
    return a->partition_id != b->partition_id     ? a->partition_id > b->partition_id
           : a->checkpoint_id != b->checkpoint_id ? a->checkpoint_id > b->checkpoint_id
                                                  : a->node_id > b->node_id;
}

static void take_manifest(struct wg_backup_task *task, struct backup_search *search,
                          const struct backup_call *call, struct wg_bytes text) {
    struct wg_backup_manifest manifest;
    struct wg_manifest_error error = {WG_MANIFEST_NONE, 0, "it is another backup's"};
    bool good = wg_backup_manifest_decode(task->env, text, &manifest, &error) == WG_OK;
    if (good && !backup_key_means(backup_key_of(&manifest), search->keys[call->item])) {
        wg_backup_manifest_done(&manifest);
        good = false;
    }
    if (!good) {
        if (!search->forgiving) {
            BACKUP_NOTE(task, WG_CORRUPT, call->key.ptr, " cannot be read: ", error.what);
        }
        return;
    }
    search->found = room(task->env, search->found, search->found_count, &search->found_capacity,
                         sizeof manifest);
    uint32_t at = search->found_count++;
    for (; at > 0 && is_behind(&search->found[at - 1], &manifest); at--) {
        search->found[at] = search->found[at - 1];
    }
    search->found[at] = manifest;
}

void backup_search_answered(struct wg_backup_task *task, struct backup_search *search,
                            const struct backup_call *call, const struct wg_store_answer *answer) {
    bool list = call->call.kind == WG_STORE_LIST;
    search->read += list ? 0 : 1;
    if (answer->result == WG_STORE_OK && list) {
        take_names(task, search, answer);
    } else if (answer->result == WG_STORE_OK) {
        struct wg_bytes text = wg_bytes_of(answer->content->bytes, answer->content->len);
        take_manifest(task, search, call, text);
    } else if (answer->result != WG_STORE_NOT_FOUND || list) {
        if (task->status == WG_CORRUPT) {
            task->status = WG_OK; /* CORRUPT would say that all other manifests were found */
        }
        backup_note_answer(task, call, answer);
        search->failed = true;
    }
}

void backup_search_done(struct wg_backup_task *task, struct backup_search *search) {
    for (uint32_t i = 0; i < search->found_count; i++) {
        wg_backup_manifest_done(&search->found[i]);
    }
    wg_free(task->env, search->found, search->found_capacity * sizeof *search->found);
    wg_free(task->env, search->keys, search->key_capacity * sizeof *search->keys);
    wg_text_free(&search->after);
}
