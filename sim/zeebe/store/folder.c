/* A folder as a store: each object is a file of its name. Several processes may use it at once,
 * also brokers with Zeebe's own store in a directory, whose layout it has.
 *
 * A file is written under another name beside its place, synced and then renamed, so whoever reads
 * finds all of it or nothing. Conditions are checked under a lock on its folder. Names that would
 * lead out of the store are refused, links too. */
#include "sim/zeebe/store/folder.h"

#include "sim/zeebe/store/store.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

enum { NAME_BYTES = 256, VERSION_BYTES = 96, MOST_TRIES = 8 };

struct folder {
    struct store store;
    int root;
    struct folder_page page;
    struct wg_buf *content;
    char reason[STORE_REASON_BYTES], version[VERSION_BYTES];
};

/* --- answers ---------------------------------------------------------------------------------- */

static uint8_t say(struct folder *folder, uint8_t result, const char *what, const char *detail) {
    snprintf(folder->reason, sizeof folder->reason, "%s%s%s", what, detail[0] == 0 ? "" : ": ",
             detail);
    return result;
}

/* What errno stands for, where nothing was done. A folder that is missing was removed by another
 * process, just when it was to be used. */
static uint8_t fail(struct folder *folder, const char *what) {
    int number = errno;
    bool passes = number == ENOENT || number == EAGAIN || number == EBUSY || number == EINTR ||
                  number == ETIMEDOUT || number == EMFILE || number == ENFILE || number == ENOMEM ||
                  number == ESTALE;
    return say(folder, passes ? WG_STORE_UNAVAILABLE : WG_STORE_DENIED, what, strerror(number));
}

/* --- places ----------------------------------------------------------------------------------- */

/* The open folder that an object stands in, and its name there. */
struct place {
    int dir;
    char name[NAME_BYTES];
};

/* Length of the part of a path that begins at `at`. */
static size_t part_of(const char *at) { return strcspn(at, "/"); }

bool folder_key_ok(const char *key) {
    for (const char *at = key;; at++) {
        size_t len = part_of(at);
        bool dots = (len == 1 && at[0] == '.') || (len == 2 && at[0] == '.' && at[1] == '.');
        if (len == 0 || len >= NAME_BYTES || dots || folder_is_unfinished(at)) {
            return false;
        }
        at += len;
        if (*at == 0) {
            return (size_t)(at - key) < STORE_KEY_BYTES;
        }
    }
}

/* Opens the folder `name` in `dir`; makes it, durably, if asked to. Closes `dir`. */
static int enter(int dir, const char *name, bool make) {
    const int flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
    int inner = openat(dir, name, flags);
    if (inner < 0 && errno == ENOENT && make) {
        bool made = mkdirat(dir, name, 0755) == 0;
        if ((made && fsync(dir) == 0) || errno == EEXIST) {
            inner = openat(dir, name, flags);
        }
    }
    int number = errno;
    close(dir);
    errno = number;
    return inner;
}

/* False: errno says why. End it by leave. */
static bool find_place(const struct folder *folder, const char *key, bool make,
                       struct place *ret_place) {
    struct place place = {.dir = openat(folder->root, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
    const char *at = key;
    while (place.dir >= 0) {
        size_t len = part_of(at);
        memcpy(place.name, at, len);
        place.name[len] = 0;
        if (at[len] == 0) {
            *ret_place = place;
            return true;
        }
        place.dir = enter(place.dir, place.name, make);
        at += len + 1;
    }
    return false;
}

static void leave(const struct place *place) {
    int number = errno;
    close(place->dir); /* and its lock */
    errno = number;
}

static void version_of(const struct stat *info, char version[VERSION_BYTES]) {
    snprintf(version, VERSION_BYTES, "%" PRIu64 "-%lld.%09ld-%lld", (uint64_t)info->st_ino,
             (long long)info->st_mtim.tv_sec, info->st_mtim.tv_nsec, (long long)info->st_size);
}

/* --- writing ---------------------------------------------------------------------------------- */

static bool write_all(int fd, const struct wg_buf *content, uint64_t offset) {
    uint32_t done = 0;
    while (done < content->len) {
        ssize_t n = pwrite(fd, content->bytes + done, content->len - done,
                           (off_t)(offset + done));
        if (n < 0 && errno != EINTR) {
            return false;
        }
        done += n > 0 ? (uint32_t)n : 0;
    }
    return true;
}

static void unfinished_name(uint64_t number, char name[NAME_BYTES]) {
    snprintf(name, NAME_BYTES, FOLDER_UNFINISHED "%016" PRIx64, number);
}

/* A new file beside the place, under a number that nobody has. */
static int make_unfinished(const struct place *place, uint64_t *ret_number) {
    char name[NAME_BYTES];
    int fd = -1;
    errno = EEXIST;
    while (fd < 0 && errno == EEXIST) {
        if (getrandom(ret_number, sizeof *ret_number, 0) != sizeof *ret_number) {
            return -1;
        }
        *ret_number |= 1; /* not 0 */
        unfinished_name(*ret_number, name);
        fd = openat(place->dir, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
    }
    return fd;
}

/* Whether what the call demands of the object holds; the lock is held. */
static uint8_t check_condition(struct folder *folder, const struct place *place,
                               const struct wg_store_call *call) {
    struct stat info;
    char version[VERSION_BYTES];
    bool there = fstatat(place->dir, place->name, &info, AT_SYMLINK_NOFOLLOW) == 0;
    if (call->if_absent && there) {
        return say(folder, WG_STORE_EXISTS, "the file already exists", "");
    }
    if (call->if_version != NULL && !there) {
        return say(folder, WG_STORE_NOT_FOUND, "the file no longer exists", "");
    }
    if (call->if_version != NULL) {
        version_of(&info, version);
        if (strcmp(version, call->if_version) != 0) {
            return say(folder, WG_STORE_EXISTS, "the file has changed", "");
        }
    }
    return WG_STORE_OK;
}

/* Gives a synced file its name. It is there from the rename on, but may be lost until the folder is
 * synced. */
static uint8_t publish(struct folder *folder, const struct place *place, const char *unfinished,
                       const struct wg_store_call *call) {
    while (flock(place->dir, LOCK_EX) != 0 && errno == EINTR) {
    }
    uint8_t result = check_condition(folder, place, call);
    if (result != WG_STORE_OK) {
        return result;
    }
    if (renameat(place->dir, unfinished, place->dir, place->name) != 0) {
        return errno == ENOENT && call->kind == WG_STORE_FINISH
                   ? say(folder, WG_STORE_NOT_FOUND, "there is no such upload", "")
                   : fail(folder, "cannot rename the file");
    }
    return fsync(place->dir) == 0
               ? WG_STORE_OK
               : say(folder, WG_STORE_UNKNOWN, "cannot sync the folder", strerror(errno));
}

static uint8_t put_at(struct folder *folder, const struct place *place,
                      const struct wg_store_call *call) {
    char name[NAME_BYTES];
    uint64_t number;
    int fd = make_unfinished(place, &number);
    if (fd < 0) {
        return fail(folder, "cannot create a file");
    }
    bool good = write_all(fd, call->content, 0) && fsync(fd) == 0;
    uint8_t result = good ? WG_STORE_OK : fail(folder, "cannot write the file");
    close(fd);
    unfinished_name(number, name);
    if (good) {
        result = publish(folder, place, name, call);
    }
    if (result != WG_STORE_OK) {
        (void)unlinkat(place->dir, name, 0);
    }
    return result;
}

static uint8_t begin_at(struct folder *folder, const struct place *place,
                        struct wg_store_answer *answer) {
    int fd = make_unfinished(place, &answer->upload);
    if (fd < 0) {
        return fail(folder, "cannot create a file");
    }
    close(fd);
    return WG_STORE_OK;
}

static uint8_t add_part(struct folder *folder, const struct place *place, const char *unfinished,
                        const struct wg_store_call *call) {
    int fd = openat(place->dir, unfinished, O_WRONLY | O_NOFOLLOW | O_CLOEXEC);
    if (fd < 0) {
        return errno == ENOENT ? say(folder, WG_STORE_NOT_FOUND, "there is no such upload", "")
                               : fail(folder, "cannot open the upload");
    }
    bool sync = call->kind == WG_STORE_FINISH;
    bool good = sync ? fsync(fd) == 0 : write_all(fd, call->content, call->offset);
    uint8_t result = good ? WG_STORE_OK : fail(folder, "cannot write the upload");
    close(fd);
    return result;
}

/* PUT and what belongs to uploads, which stand beside the place of their object. */
static uint8_t change(struct folder *folder, const struct wg_store_call *call,
                      struct wg_store_answer *answer) {
    struct place place;
    char name[NAME_BYTES];
    bool make = call->kind == WG_STORE_PUT || call->kind == WG_STORE_BEGIN;
    if (!find_place(folder, call->key, make, &place)) {
        return errno == ENOENT && !make ? say(folder, WG_STORE_NOT_FOUND, "no such upload", "")
                                        : fail(folder, "cannot open the folder");
    }
    uint8_t result = WG_STORE_OK;
    unfinished_name(call->upload, name);
    if (call->kind == WG_STORE_PUT) {
        result = put_at(folder, &place, call);
    } else if (call->kind == WG_STORE_BEGIN) {
        result = begin_at(folder, &place, answer);
    } else if (call->kind == WG_STORE_ABORT) {
        (void)unlinkat(place.dir, name, 0);
    } else {
        result = add_part(folder, &place, name, call);
        if (result == WG_STORE_OK && call->kind == WG_STORE_FINISH) {
            result = publish(folder, &place, name, call);
        }
    }
    leave(&place);
    return result;
}

/* --- reading ---------------------------------------------------------------------------------- */

static uint8_t read_open(struct folder *folder, int fd, const struct wg_store_call *call,
                         struct wg_store_answer *answer) {
    struct stat info;
    if (fstat(fd, &info) != 0) {
        return fail(folder, "cannot read the file");
    }
    if (!S_ISREG(info.st_mode)) {
        return say(folder, WG_STORE_NOT_FOUND, "there is no such file", "");
    }
    uint64_t size = (uint64_t)info.st_size;
    uint64_t left = call->offset < size ? size - call->offset : 0;
    uint32_t length = left < call->length ? (uint32_t)left : call->length;
    folder->content = wg_buf_new(folder->store.env, length);
    uint32_t done = 0;
    while (done < length) {
        ssize_t n = pread(fd, folder->content->bytes + done, length - done,
                          (off_t)(call->offset + done));
        if (n == 0 || (n < 0 && errno != EINTR)) {
            return n == 0 ? say(folder, WG_STORE_UNAVAILABLE, "the file became shorter", "")
                          : fail(folder, "cannot read the file");
        }
        done += n > 0 ? (uint32_t)n : 0;
    }
    version_of(&info, folder->version);
    answer->version = folder->version;
    answer->size = size;
    answer->content = folder->content;
    return WG_STORE_OK;
}

static uint8_t get(struct folder *folder, const struct wg_store_call *call,
                   struct wg_store_answer *answer) {
    struct place place;
    int fd = -1;
    if (find_place(folder, call->key, false, &place)) {
        fd = openat(place.dir, place.name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
        leave(&place);
    }
    if (fd < 0) {
        return errno == ENOENT || errno == ENOTDIR
                   ? say(folder, WG_STORE_NOT_FOUND, "there is no such file", "")
                   : fail(folder, "cannot open the file");
    }
    uint8_t result = read_open(folder, fd, call, answer);
    close(fd);
    return result;
}

/* Folders have no objects of their own: they go with their last file. */
static void remove_empty(const struct folder *folder, const char *key) {
    char path[STORE_KEY_BYTES];
    struct place place;
    snprintf(path, sizeof path, "%s", key);
    for (char *slash = strrchr(path, '/'); slash != NULL; slash = strrchr(path, '/')) {
        *slash = 0;
        if (!find_place(folder, path, false, &place)) {
            return;
        }
        folder_drop_unfinished(place.dir, place.name);
        bool removed = unlinkat(place.dir, place.name, AT_REMOVEDIR) == 0;
        leave(&place);
        if (!removed) {
            return;
        }
    }
}

static uint8_t delete_file(struct folder *folder, const struct wg_store_call *call) {
    struct place place;
    if (!find_place(folder, call->key, false, &place)) {
        return errno == ENOENT || errno == ENOTDIR ? WG_STORE_OK
                                                   : fail(folder, "cannot open the folder");
    }
    bool gone = unlinkat(place.dir, place.name, 0) == 0 || errno == ENOENT;
    uint8_t result = gone ? WG_STORE_OK : fail(folder, "cannot remove the file");
    if (gone && fsync(place.dir) != 0) {
        result = say(folder, WG_STORE_UNKNOWN, "cannot sync the folder", strerror(errno));
    }
    leave(&place);
    if (result == WG_STORE_OK) {
        remove_empty(folder, call->key);
    }
    return result;
}

static uint8_t list(struct folder *folder, const struct wg_store_call *call,
                    struct wg_store_answer *answer) {
    if (!folder_list(folder->root, call->key, call->after, &folder->page)) {
        return fail(folder, "cannot list the folder");
    }
    answer->names = (const char *const *)folder->page.names;
    answer->name_count = folder->page.count;
    answer->more = folder->page.more;
    return WG_STORE_OK;
}

/* --- the store -------------------------------------------------------------------------------- */

static uint8_t serve(struct folder *folder, const struct wg_store_call *call,
                     struct wg_store_answer *answer) {
    if (call->kind == WG_STORE_LIST) {
        return list(folder, call, answer);
    }
    if (!folder_key_ok(call->key)) {
        return say(folder, WG_STORE_DENIED, "invalid name for a file in the store", "");
    }
    if (call->kind == WG_STORE_GET) {
        return get(folder, call, answer);
    }
    if (call->kind == WG_STORE_DELETE) {
        return delete_file(folder, call);
    }
    uint8_t result = WG_STORE_UNAVAILABLE;
    for (uint32_t i = 0; i < MOST_TRIES && result == WG_STORE_UNAVAILABLE; i++) {
        result = change(folder, call, answer);
    }
    if (call->kind == WG_STORE_ABORT) {
        remove_empty(folder, call->key);
    }
    return result;
}

static void folder_call(struct store *store, const struct wg_store_call *call,
                        struct wg_store_answer *answer) {
    struct folder *folder = (struct folder *)store;
    wg_buf_unref(folder->content);
    folder->content = NULL;
    folder_page_free(&folder->page);
    *answer = (struct wg_store_answer){.call_id = call->call_id};
    answer->result = serve(folder, call, answer);
    answer->reason = answer->result == WG_STORE_OK ? NULL : folder->reason;
    wg_buf_unref(call->content);
}

static void folder_free(struct store *store) {
    struct folder *folder = (struct folder *)store;
    wg_buf_unref(folder->content);
    folder_page_free(&folder->page);
    close(folder->root);
    free(folder);
}

struct store *store_open_folder(struct wg_env *env, const char *dir,
                                char why[static STORE_REASON_BYTES]) {
    struct folder *folder = calloc(1, sizeof *folder);
    int root = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (folder == NULL || root < 0) {
        snprintf(why, STORE_REASON_BYTES, "%s: %s", dir, strerror(errno));
        free(folder);
        return NULL;
    }
    folder->store = (struct store){env, folder_call, folder_free};
    folder->root = root;
    return &folder->store;
}
