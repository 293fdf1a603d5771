/* What concerns open files is file_disk.c's; here are the names. */
#include "sim/os/tree_disk.h"

#include "sim/base/exit_codes.h"
#include "sim/base/memory.h"
#include "sim/os/file_disk.h"
#include "sim/os/files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PATH_BYTES = 4096 };

static int root = -1;

static wg_status status_of(bool good) {
    if (good) {
        return WG_OK;
    }
    return errno == ENOENT ? WG_NOT_FOUND : errno == ENOSPC ? WG_NO_SPACE : WG_IO;
}

/* Makes the folders of `path`, each durable in the one above. */
static bool make_folders(const char *path) {
    char folder[PATH_BYTES];
    bool good = strlen(path) < sizeof folder;
    for (const char *at = strchr(path, '/'); good && at != NULL; at = strchr(at + 1, '/')) {
        memcpy(folder, path, (size_t)(at - path));
        folder[at - path] = 0;
        good = mkdirat(root, folder, 0755) == 0 || errno == EEXIST;
    }
    return good;
}

/* Folders that are empty now. */
static void drop_folders(const char *path) {
    char folder[PATH_BYTES];
    snprintf(folder, sizeof folder, "%s", path);
    for (char *slash = strrchr(folder, '/'); slash != NULL; slash = strrchr(folder, '/')) {
        *slash = 0;
        if (unlinkat(root, folder, AT_REMOVEDIR) != 0) {
            return;
        }
    }
}

static wg_status tree_open(struct wg_disk *disk, const char *path, bool create, wg_file *ret_file) {
    (void)disk;
    int flags = O_RDWR | O_CLOEXEC | O_NOFOLLOW | (create ? O_CREAT : 0);
    if (create && !make_folders(path)) {
        return status_of(false);
    }
    int fd = openat(root, path, flags, 0644);
    if (fd >= 0) {
        *ret_file = (wg_file)fd;
    }
    return status_of(fd >= 0);
}

/* The folder's own name must last as well: those above it are synced with it. */
static wg_status tree_sync_dir(struct wg_disk *disk, const char *dir) {
    (void)disk;
    char folder[PATH_BYTES];
    snprintf(folder, sizeof folder, "%s", dir);
    for (bool more = true; more;) {
        int fd = openat(root, folder[0] == 0 ? "." : folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        bool good = fd >= 0 && fsync(fd) == 0;
        if (fd >= 0) {
            close(fd);
        }
        if (!good) {
            return status_of(false);
        }
        char *slash = strrchr(folder, '/');
        more = folder[0] != 0;
        *(slash == NULL ? folder : slash) = 0;
    }
    return WG_OK;
}

static wg_status tree_rename(struct wg_disk *disk, const char *from, const char *to) {
    (void)disk;
    bool good = make_folders(to) && renameat(root, from, root, to) == 0;
    if (good) {
        drop_folders(from);
    }
    return status_of(good);
}

static wg_status tree_remove(struct wg_disk *disk, const char *path) {
    (void)disk;
    size_t len = strlen(path);
    bool is_folder = len > 0 && path[len - 1] == '/';
    bool good = unlinkat(root, path, is_folder ? AT_REMOVEDIR : 0) == 0;
    if (good && !is_folder) {
        drop_folders(path);
    }
    return status_of(good);
}

/* --- listing ---------------------------------------------------------------------------------- */

struct names {
    char **names;
    size_t count, room;
};

static void add_name(struct names *names, const char *path) {
    if (names->count == names->room) {
        names->room = names->room * 2 + 16;
        names->names = sim_must_realloc(names->names, names->room * sizeof *names->names);
    }
    names->names[names->count++] = sim_must_copy(path);
}

static bool is_folder(const char *path) {
    struct stat info;
    return fstatat(root, path, &info, AT_SYMLINK_NOFOLLOW) == 0 && S_ISDIR(info.st_mode);
}

/* `folder` is "" or ends in '/'. Returns how many entries it has. */
static size_t collect(struct names *names, const char *folder) {
    struct sim_listing listing =
        sim_list_folder_at(root, folder[0] == 0 ? "." : folder, SIM_BY_BYTES);
    size_t entries = 0;
    for (size_t i = 0; i < listing.count; i++) {
        if (folder[0] == 0 && strcmp(listing.names[i], "lost+found") == 0) {
            continue;
        }
        entries++;
        char *path = cli_text("%s%s", folder, listing.names[i]), *inner = cli_text("%s/", path);
        if (!is_folder(path)) {
            add_name(names, path);
        } else if (collect(names, inner) == 0) {
            add_name(names, inner);
        }
        free(inner);
        free(path);
    }
    free(listing.names);
    return entries;
}

static int by_text(const void *a, const void *b) {
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static void tree_list(struct wg_disk *disk, const char *prefix,
                      void (*each)(void *, const char *path), void *ctx) {
    struct names names = {0};
    (void)disk;
    (void)collect(&names, "");
    if (names.count > 0) {
        qsort(names.names, names.count, sizeof *names.names, by_text);
    }
    for (size_t i = 0; i < names.count; i++) {
        if (strncmp(names.names[i], prefix, strlen(prefix)) == 0) {
            each(ctx, names.names[i]);
        }
        free(names.names[i]);
    }
    free(names.names);
}

/* --- opening ---------------------------------------------------------------------------------- */

bool cli_tree_disk_open(struct wg_env *env, const char *dir) {
    static struct wg_disk_ops ops;
    if (!cli_file_disk_open(env, dir)) {
        return false;
    }
    root = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    ops = *env->disk_ops;
    ops.open = tree_open;
    ops.sync_dir = tree_sync_dir;
    ops.rename = tree_rename;
    ops.remove = tree_remove;
    ops.list = tree_list;
    env->disk_ops = &ops;
    return true;
}

void cli_tree_disk_close(struct wg_env *env) {
    close(root);
    root = -1;
    cli_file_disk_close(env);
}
