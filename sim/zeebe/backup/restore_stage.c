/* See restore_stage.h. */
#include "sim/zeebe/backup/restore_stage.h"

#include "sim/base/exit_codes.h"
#include "sim/os/files.h"
#include "sim/zeebe/store/selection.h"

#include "waggle/seams/restore_marker.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static bool complain(const char *dir) {
    cli_usage_error("%s: %s", dir, strerror(errno));
    return false;
}

/* --- checks ----------------------------------------------------------------------------------- */

/* The real path of the nearest folder that exists, at or above `path`. */
static bool nearest_existing(const char *path, char out[static PATH_MAX]) {
    char copy[PATH_MAX];
    snprintf(copy, sizeof copy, "%s", path);
    char *at = copy;
    while (realpath(at, out) == NULL) {
        if (errno != ENOENT || strcmp(at, ".") == 0) {
            return false;
        }
        at = dirname(at);
    }
    return true;
}

/* By inode, so that a second mount of a folder counts as that folder. */
static bool is_inside(const char *inner, const char *outer) {
    char path[PATH_MAX];
    struct stat wanted, here;
    if (stat(outer, &wanted) != 0 || !nearest_existing(inner, path)) {
        return false;
    }
    for (char *at = path;; at = dirname(at)) {
        if (stat(at, &here) == 0 && here.st_dev == wanted.st_dev && here.st_ino == wanted.st_ino) {
            return true;
        }
        if (strcmp(at, "/") == 0) {
            return false;
        }
    }
}

bool restore_stage_spares(const char *dir, const char *input, const char *what) {
    if (input == NULL || input[0] == 0) {
        return true;
    }
    bool dir_is_inside = is_inside(dir, input);
    if (dir_is_inside || is_inside(input, dir)) {
        cli_usage_error("the data directory %s %s %s %s; choose a separate directory", dir,
                        dir_is_inside ? "is inside" : "contains", what, input);
        return false;
    }
    return true;
}

/* What is there beside lost+found, which file systems make. */
struct content {
    bool stage, other;
    const char *root; /* the folder of the partitions, or NULL */
};

static void note_entry(const char *dir, const char *name, struct content *content) {
    struct stat info;
    if (strcmp(name, "lost+found") == 0) {
        return;
    }
    /* A restore empties its own folders, and must not follow a link to do so. */
    char *path = cli_text("%s/%s", dir, name);
    bool is_folder = lstat(path, &info) == 0 && S_ISDIR(info.st_mode);
    free(path);
    const char *root = strcmp(name, STORE_ROOT_UP_TO_8_9) == 0   ? STORE_ROOT_UP_TO_8_9
                       : strcmp(name, STORE_ROOT_FROM_8_10) == 0 ? STORE_ROOT_FROM_8_10
                                                                 : NULL;
    if (is_folder && strcmp(name, RESTORE_STAGE) == 0) {
        content->stage = true;
    } else if (is_folder && root != NULL && content->root == NULL) {
        content->root = root;
    } else {
        content->other = true;
    }
}

static bool check_empty(const char *dir, struct content *ret_content) {
    struct sim_listing listing = sim_list_folder(dir, SIM_BY_BYTES);
    *ret_content = (struct content){false, false, NULL};
    if (listing.names == NULL) {
        return complain(dir);
    }
    for (size_t i = 0; i < listing.count; i++) {
        note_entry(dir, listing.names[i], ret_content);
    }
    free(listing.names);
    if (ret_content->other || (ret_content->root != NULL && !ret_content->stage)) {
        fprintf(stderr, "waggle: %s: the data directory is not empty\n", dir);
        return false;
    }
    return true;
}

bool restore_stage_check(const char *dir) {
    struct content content;
    struct stat info;
    char parent[PATH_MAX];
    if (lstat(dir, &info) == 0) {
        return check_empty(dir, &content) && (access(dir, W_OK) == 0 || complain(dir));
    }
    snprintf(parent, sizeof parent, "%s", dir);
    return (errno == ENOENT && access(dirname(parent), W_OK | X_OK) == 0) || complain(dir);
}

/* --- changes ---------------------------------------------------------------------------------- */

/* Whatever lies in the stage, it is not whole: even a restore that had only the last steps before
 * it begins anew. */
static bool mark(int fd) {
    int marker =
        openat(fd, RESTORE_STAGE "/" WG_RESTORE_MARKER, O_CREAT | O_WRONLY | O_NOFOLLOW, 0644);
    bool good = marker >= 0 && fsync(marker) == 0;
    if (marker >= 0) {
        close(marker);
    }
    return good;
}

bool restore_stage_begin(struct restore_stage *stage) {
    const char *dir = stage->dir;
    struct content content;
    char staged[64];
    stage->made_dir = mkdir(dir, 0755) == 0;
    if (!stage->made_dir && errno != EEXIST) {
        return complain(dir);
    }
    if (!check_empty(dir, &content)) {
        return false;
    }
    snprintf(stage->path, sizeof stage->path, "%s/" RESTORE_STAGE, dir);
    snprintf(staged, sizeof staged, RESTORE_STAGE "/%s", content.root == NULL ? "" : content.root);
    int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool good = fd >= 0 && (mkdirat(fd, RESTORE_STAGE, 0755) == 0 || errno == EEXIST) &&
                mark(fd) && (content.root == NULL || renameat(fd, content.root, fd, staged) == 0) &&
                fsync(fd) == 0;
    if (fd >= 0) {
        close(fd);
    }
    return good || complain(dir);
}

bool restore_stage_finish(const struct restore_stage *stage, const char *root) {
    char staged[64];
    snprintf(staged, sizeof staged, RESTORE_STAGE "/%s", root);
    int fd = open(stage->dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool good = fd >= 0 && renameat(fd, staged, fd, root) == 0 && fsync(fd) == 0 &&
                unlinkat(fd, RESTORE_STAGE, AT_REMOVEDIR) == 0 && fsync(fd) == 0;
    if (fd >= 0) {
        close(fd);
    }
    return good || complain(stage->dir);
}

void restore_stage_drop(const struct restore_stage *stage) {
    (void)rmdir(stage->path);
    if (stage->made_dir) {
        (void)rmdir(stage->dir);
    }
}
