/* Reads, replaces, copies and removes files. Links are never followed into other folders. */
#include "sim/cli/files.h"

#include "sim/cli/run_dir.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <ftw.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define OPEN_FOLDERS 16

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

bool cli_replace_file(const char *path, const void *bytes, size_t len) {
    char *part = cli_text("%s.part", path);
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

char *cli_scratch_folder(void) {
    const char *top = getenv("TMPDIR");
    char *path = cli_text("%s/waggle-XXXXXX", top == NULL || top[0] == '\0' ? P_tmpdir : top);
    if (mkdtemp(path) == NULL) {
        free(path);
        return NULL;
    }
    return path;
}

static int remove_one(const char *path, const struct stat *info, int kind, struct FTW *place) {
    (void)info, (void)kind, (void)place;
    remove(path);
    return 0;
}

void cli_remove_folder(const char *path) {
    nftw(path, remove_one, OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS);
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
