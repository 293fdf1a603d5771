#include "backup/snapshot_check.h"

#include "waggle/base/crc32c.h"
#include "waggle/base/paths.h"

#define PIECE_BYTES (1u << 20)
#define LARGEST_TEXT (1u << 20)

static wg_status sum_up(struct wg_env *env, const char *path, uint32_t *ret_crc) {
    wg_file file;
    wg_status status = env->disk_ops->open(env->disk, path, false, &file);
    if (status != WG_OK) {
        return status == WG_NOT_FOUND ? WG_CORRUPT : status;
    }
    uint32_t crc = 0, got = PIECE_BYTES;
    for (uint64_t at = 0; status == WG_OK && got == PIECE_BYTES; at += got) {
        struct wg_disk_view view;
        status = env->disk_ops->view(env->disk, file, at, PIECE_BYTES, &view);
        got = 0;
        if (status == WG_OK) {
            got = view.len;
            crc = wg_crc32c(crc, view.ptr, view.len);
            wg_buf_unref(view.buf);
        }
    }
    env->disk_ops->close(env->disk, file);
    *ret_crc = crc;
    return status;
}

static bool read_digit(uint8_t c, uint32_t *number) {
    uint8_t low = c | 0x20;
    bool is_digit = c >= '0' && c <= '9';
    if (!is_digit && (low < 'a' || low > 'f')) {
        return false;
    }
    *number = *number << 4 | (uint32_t)(is_digit ? c - '0' : low - 'a' + 10);
    return true;
}

/* Splits "NAME   CHECKSUM". */
static bool read_line(struct wg_bytes line, struct wg_bytes *ret_name, uint32_t *ret_crc) {
    uint32_t end = line.len;
    while (end > 0 && line.ptr[end - 1] != ' ') {
        end--;
    }
    uint32_t digits = line.len - end, name = end;
    *ret_crc = 0;
    for (uint32_t i = end; i < line.len; i++) {
        if (!read_digit(line.ptr[i], ret_crc)) {
            return false;
        }
    }
    while (name > 0 && line.ptr[name - 1] == ' ') {
        name--;
    }
    *ret_name = wg_bytes_of(line.ptr, name);
    return digits >= 1 && digits <= 8 && name > 0;
}

static wg_status check_line(struct wg_env *env, const char *folder, struct wg_bytes line) {
    struct wg_bytes name;
    uint32_t told, found = 0;
    if (!read_line(line, &name, &told) || strlen(folder) + name.len >= WG_PATH_MAX ||
        memchr(name.ptr, '/', name.len) != NULL) {
        return WG_CORRUPT;
    }
    struct wg_path path = wg_path_join(env, folder, "");
    wg_path_add_bytes(env, &path, (const char *)name.ptr, name.len);
    wg_status status = sum_up(env, path.text, &found);
    return status == WG_OK && found != told ? WG_CORRUPT : status;
}

static wg_status check_text(struct wg_env *env, const char *folder, struct wg_bytes text) {
    uint32_t files = 0;
    for (uint32_t at = 0; at < text.len;) {
        const uint8_t *start = text.ptr + at;
        const uint8_t *end = memchr(start, '\n', text.len - at);
        uint32_t len = end == NULL ? text.len - at : (uint32_t)(end - start);
        at += len + 1;
        len -= len > 0 && start[len - 1] == '\r';
        if (len > 0 && start[0] != ';') {
            wg_status status = check_line(env, folder, wg_bytes_of(start, len));
            if (status != WG_OK) {
                return status;
            }
            files++;
        }
    }
    return files > 0 ? WG_OK : WG_CORRUPT;
}

wg_status wg_backup_check_snapshot(struct wg_env *env, const char *folder,
                                   const char *checksum_file) {
    wg_file file;
    struct wg_disk_view view;
    wg_status status = env->disk_ops->open(env->disk, checksum_file, false, &file);
    if (status != WG_OK) {
        return status == WG_NOT_FOUND ? WG_CORRUPT : status;
    }
    status = env->disk_ops->view(env->disk, file, 0, LARGEST_TEXT, &view);
    env->disk_ops->close(env->disk, file);
    if (status != WG_OK) {
        return status;
    }
    status = check_text(env, folder, wg_bytes_of(view.ptr, view.len));
    wg_buf_unref(view.buf);
    return status;
}
