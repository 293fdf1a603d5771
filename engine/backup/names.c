/* See names.h. */
#include "backup/names.h"

#include "waggle/base/paths.h"
#include "waggle/codec/json.h"

static void put(struct wg_text *key, const char *text) { wg_text_put(key, text, strlen(text)); }

static void end(struct wg_text *key) {
    wg_text_put(key, "", 1);
    key->len--; /* the NUL is behind the text */
}

static void begin(const struct backup_names *names, const char *folder, struct wg_text *key) {
    key->len = 0;
    if (names->base.len > 0) {
        wg_text_put(key, names->base.ptr, names->base.len);
    }
    if (names->dialect == WG_MANIFEST_STORE) {
        put(key, folder);
    }
}

static void put_numbers(struct wg_backup_key backup, struct wg_text *key) {
    uint64_t numbers[] = {backup.partition, backup.checkpoint, backup.node};
    for (uint32_t i = 0; i < 3 && numbers[i] != WG_BACKUP_ANY; i++) {
        wg_text_int(key, (int64_t)numbers[i]);
        put(key, "/");
    }
    end(key);
}

void backup_manifest_prefix(const struct backup_names *names, struct wg_backup_key backup,
                            struct wg_text *key) {
    begin(names, "manifests/", key);
    put_numbers(backup, key);
}

void backup_content_prefix(const struct backup_names *names, struct wg_backup_key backup,
                           struct wg_text *key) {
    begin(names, "contents/", key);
    put_numbers(backup, key);
}

void backup_manifest_key(const struct backup_names *names, struct wg_backup_key backup,
                         struct wg_text *key) {
    backup_manifest_prefix(names, backup, key);
    put(key, "manifest.json");
    end(key);
}

void backup_file_key(const struct backup_names *names, struct wg_backup_key backup,
                     enum backup_set set, struct wg_bytes file, struct wg_text *key) {
    backup_content_prefix(names, backup, key);
    put(key, set == BACKUP_SNAPSHOT ? "snapshot/" : "segments/");
    wg_text_put(key, (const char *)file.ptr, file.len);
    end(key);
}

/* Not above what a key may name: WG_BACKUP_ANY is none. */
static bool read_number(const char **at, uint64_t *ret_number) {
    return wg_path_read_number(at, ret_number) && *ret_number <= INT64_MAX;
}

bool backup_read_manifest_key(const struct backup_names *names, const char *key,
                              struct wg_backup_key *ret_backup) {
    const char *at = key;
    if (names->base.len > 0) {
        if (strncmp(at, names->base.ptr, names->base.len) != 0) {
            return false;
        }
        at += names->base.len;
    }
    struct wg_backup_key backup;
    if ((names->dialect == WG_MANIFEST_STORE && !wg_path_read_word(&at, "manifests/")) ||
        !read_number(&at, &backup.partition) || !wg_path_read_word(&at, "/") ||
        !read_number(&at, &backup.checkpoint) || !wg_path_read_word(&at, "/") ||
        !read_number(&at, &backup.node) || strcmp(at, "/manifest.json") != 0) {
        return false;
    }
    *ret_backup = backup;
    return true;
}

bool backup_key_means(struct wg_backup_key meant, struct wg_backup_key backup) {
    return (meant.partition == WG_BACKUP_ANY || meant.partition == backup.partition) &&
           (meant.checkpoint == WG_BACKUP_ANY || meant.checkpoint == backup.checkpoint) &&
           (meant.node == WG_BACKUP_ANY || meant.node == backup.node);
}
