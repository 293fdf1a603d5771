/* See folder.h. Folders count as their name with a '/' behind it, so that names come in the byte
 * order of whole paths: "a-b/x" stands before "a/x". */
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/zeebe/store/folder.h"

#include "sim/zeebe/store/store.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PAGE_NAMES = 1000 };

struct listing {
    const char *prefix, *after;
    struct folder_page *page;
    char path[STORE_KEY_BYTES];
};

struct entries {
    char **names;
    size_t count, capacity;
};

bool folder_is_unfinished(const char *name) {
    return strncmp(name, FOLDER_UNFINISHED, sizeof FOLDER_UNFINISHED - 1) == 0;
}

static bool add(struct entries *entries, const char *name, const char *end) {
    if (entries->count == entries->capacity) {
        size_t capacity = entries->capacity == 0 ? 16 : 2 * entries->capacity;
        char **grown = realloc(entries->names, capacity * sizeof *grown);
        if (grown == NULL) {
            return false;
        }
        entries->names = grown;
        entries->capacity = capacity;
    }
    size_t size = strlen(name) + strlen(end) + 1;
    char *copy = malloc(size);
    if (copy == NULL) {
        return false;
    }
    snprintf(copy, size, "%s%s", name, end);
    entries->names[entries->count++] = copy;
    return true;
}

static void free_entries(struct entries *entries) {
    for (size_t i = 0; i < entries->count; i++) {
        free(entries->names[i]);
    }
    free(entries->names);
}

static int by_bytes(const void *a, const void *b) {
    return strcmp(*(char *const *)a, *(char *const *)b);
}

/* A link is listed like a file, which cannot be read: leaving it out would hide the backups behind
 * it. */
static bool add_if_listed(struct entries *entries, int dir, const char *name) {
    struct stat info;
    bool is_listed = !folder_is_unfinished(name) &&
                     fstatat(dir, name, &info, AT_SYMLINK_NOFOLLOW) == 0 &&
                     (S_ISREG(info.st_mode) || S_ISDIR(info.st_mode) || S_ISLNK(info.st_mode));
    return !is_listed || add(entries, name, S_ISDIR(info.st_mode) ? "/" : "");
}

/* Files and folders in `dir`, sorted. `wanted` is how their paths from there must begin; if it
 * names a folder, the others are not looked at. Closes `dir`. */
static bool read_folder(int dir, const char *wanted, struct entries *entries) {
    bool good = true;
    if (strchr(wanted, '/') != NULL) {
        char *name = sim_must(strndup(wanted, strcspn(wanted, "/")));
        good = strcmp(name, ".") == 0 || strcmp(name, "..") == 0 ||
               (faccessat(dir, ".", R_OK | X_OK, 0) == 0 && add_if_listed(entries, dir, name));
        free(name);
    } else {
        struct sim_listing found = sim_list_folder_at(dir, ".", SIM_BY_BYTES);
        good = found.names != NULL;
        for (size_t i = 0; i < found.count && good; i++) {
            good = add_if_listed(entries, dir, found.names[i]);
        }
        free(found.names);
    }
    close(dir);
    if (entries->count > 0) {
        qsort(entries->names, entries->count, sizeof *entries->names, by_bytes);
    }
    return good;
}

/* Whether the path, or for a folder anything in it, can be on the page. */
static bool may_be_meant(const struct listing *listing, bool folder) {
    size_t len = strlen(listing->path);
    size_t prefix = strlen(listing->prefix);
    size_t common = folder && len < prefix ? len : prefix;
    int order = folder ? strncmp(listing->path, listing->after, len)
                       : strcmp(listing->path, listing->after);
    return strncmp(listing->path, listing->prefix, common) == 0 &&
           (folder ? order >= 0 : order > 0);
}

static bool walk(struct listing *listing, int dir);

/* One entry, whose path is set. */
static bool visit(struct listing *listing, int dir, char *name) {
    size_t len = strlen(name);
    bool folder = name[len - 1] == '/';
    if (!may_be_meant(listing, folder)) {
        return true;
    }
    if (!folder) {
        struct folder_page *page = listing->page;
        page->more = page->count == PAGE_NAMES;
        if (!page->more) {
            page->names[page->count] = strdup(listing->path);
            page->count += page->names[page->count] != NULL;
        }
        return true;
    }
    name[len - 1] = 0;
    int inner = openat(dir, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    /* A volume's lost+found belongs to root. */
    return inner < 0 ? errno == ENOENT || strcmp(listing->path, "lost+found/") == 0
                     : walk(listing, inner);
}

/* Closes `dir`. */
static bool walk(struct listing *listing, int dir) {
    struct entries entries = {0};
    size_t len = strlen(listing->path);
    int here = fcntl(dir, F_DUPFD_CLOEXEC, 0);
    const char *wanted = listing->prefix + strnlen(listing->prefix, len);
    bool good = read_folder(dir, wanted, &entries) && here >= 0;
    for (size_t i = 0; i < entries.count && good && !listing->page->more; i++) {
        if (len + strlen(entries.names[i]) < sizeof listing->path) {
            memcpy(listing->path + len, entries.names[i], strlen(entries.names[i]) + 1);
            good = visit(listing, here, entries.names[i]);
        }
    }
    listing->path[len] = 0;
    free_entries(&entries);
    if (here >= 0) {
        close(here);
    }
    return good;
}

bool folder_list(int root, const char *prefix, const char *after, struct folder_page *page) {
    struct listing listing = {.prefix = prefix, .after = after == NULL ? "" : after, .page = page};
    *page = (struct folder_page){.names = calloc(PAGE_NAMES, sizeof *page->names)};
    int dir = openat(root, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return page->names != NULL && dir >= 0 && walk(&listing, dir);
}

void folder_page_free(struct folder_page *page) {
    for (uint32_t i = 0; i < page->count; i++) {
        free(page->names[i]);
    }
    free(page->names);
    *page = (struct folder_page){0};
}

void folder_drop_unfinished(int dir, const char *name) {
    int inner = openat(dir, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (inner < 0) {
        return;
    }
    struct sim_listing found = sim_list_folder_at(inner, ".", SIM_BY_BYTES);
    bool only_unfinished = true;
    for (size_t i = 0; i < found.count; i++) {
        only_unfinished = only_unfinished && folder_is_unfinished(found.names[i]);
    }
    for (size_t i = 0; i < found.count && only_unfinished; i++) {
        (void)unlinkat(inner, found.names[i], 0);
    }
    free(found.names);
    close(inner);
}
