/* Reads, replaces, copies and removes files. Links are never followed into other folders. */
#include "sim/os/files.h"

#include "sim/os/input_files.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

char *cli_text(const char *format, ...) {
    char *text = NULL;
    va_list args;
    va_start(args, format);
    int len = vasprintf(&text, format, args);
    va_end(args);
    if (len < 0) {
        abort();
    }
    return text;
}

void *cli_file_bytes(const char *path, size_t *ret_len) {
    struct stat info;
    FILE *in = stat(path, &info) == 0 && S_ISREG(info.st_mode) ? fopen(path, "rb") : NULL;
    void *bytes = in == NULL ? NULL : malloc((size_t)info.st_size + 1);
    *ret_len = bytes == NULL ? 0 : fread(bytes, 1, (size_t)info.st_size, in);
    if (in != NULL) {
        fclose(in);
    }
    return bytes;
}

bool cli_make_folders(const char *path) {
    char part[PATH_MAX];
    size_t len = strlen(path);
    if (len == 0 || len >= sizeof part) {
        errno = ENAMETOOLONG;
        return false;
    }
    memcpy(part, path, len + 1);
    for (size_t i = 1; i <= len; i++) {
        if (part[i] == '/' || part[i] == '\0') {
            char kept = part[i];
            part[i] = '\0';
            if (mkdir(part, 0777) != 0 && errno != EEXIST) {
                return false;
            }
            part[i] = kept;
        }
    }
    struct stat info;
    if (stat(path, &info) == 0 && !S_ISDIR(info.st_mode)) {
        errno = ENOTDIR;
        return false;
    }
    return true;
}

static bool has_bytes(const char *path, const void *bytes, size_t len) {
    size_t old_len = 0;
    void *old = cli_file_bytes(path, &old_len);
    bool same = old != NULL && old_len == len && memcmp(old, bytes, len) == 0;
    free(old);
    return same;
}

bool cli_replace_unless_input(const char *path, const void *bytes, size_t len) {
    if (!sim_input_is(path)) {
        return cli_replace_file(path, bytes, len);
    }
    bool same = has_bytes(path, bytes, len) || sim_input_allows_writing(path);
    errno = EEXIST;
    return same;
}

bool cli_make_parent_folders(const char *path) {
    const char *slash = strrchr(path, '/');
    char *parent = slash == NULL ? NULL : cli_text("%.*s/", (int)(slash - path), path);
    bool good = parent == NULL || cli_make_folders(parent);
    free(parent);
    return good;
}

bool cli_replace_file(const char *path, const void *bytes, size_t len) {
    char *part = cli_text("%s.%ld.part", path, (long)getpid());
    FILE *out = fopen(part, "wb");
    bool good = out != NULL && fwrite(bytes, 1, len, out) == len;
    good = out != NULL && fclose(out) == 0 && good && rename(part, path) == 0;
    int error = errno;
    if (!good && out != NULL) {
        remove(part);
    }
    free(part);
    errno = error;
    return good;
}

static bool copy_file(const char *from, const char *to) {
    FILE *in = fopen(from, "rb");
    if (in == NULL) {
        return false;
    }
    char bytes[16384];
    FILE *out = fopen(to, "wb");
    bool good = out != NULL;
    for (size_t n; good && (n = fread(bytes, 1, sizeof bytes, in)) > 0;) {
        good = fwrite(bytes, 1, n, out) == n;
    }
    good = out != NULL && fclose(out) == 0 && good && !ferror(in);
    fclose(in);
    return good;
}

static bool copy_entry(const char *from_folder, const char *to_folder, const char *name) {
    char *from = cli_text("%s/%s", from_folder, name);
    char *to = cli_text("%s/%s", to_folder, name);
    struct stat info;
    bool good = lstat(from, &info) == 0;
    if (good && S_ISDIR(info.st_mode)) {
        good = cli_copy_folder(from, to);
    } else if (good && S_ISREG(info.st_mode)) {
        good = copy_file(from, to);
    }
    free(from);
    free(to);
    return good;
}

bool cli_copy_folder(const char *from, const char *to) {
    DIR *dir = opendir(from);
    if (dir == NULL) {
        return errno == ENOENT;
    }
    bool good = cli_make_folders(to);
    for (struct dirent *entry; good && (entry = readdir(dir)) != NULL;) {
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0) {
            good = copy_entry(from, to, entry->d_name);
        }
    }
    closedir(dir);
    return good;
}

void cli_remove_files(const char *folder, const char *pattern) {
    DIR *dir = opendir(folder);
    if (dir == NULL) {
        return;
    }
    for (struct dirent *entry; (entry = readdir(dir)) != NULL;) {
        if (fnmatch(pattern, entry->d_name, 0) == 0) {
            unlinkat(dirfd(dir), entry->d_name, 0);
        }
    }
    closedir(dir);
}
