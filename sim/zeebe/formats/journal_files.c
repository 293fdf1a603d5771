/* See journal_files.h. Besides segments a journal's directory holds deleted ones, which do not end
 * in .log, and raft's meta file (<name>.meta: SBE message 6 of schema 8 with term and last flushed
 * index), which says what was promised. */
#include "sim/zeebe/formats/journal_files.h"

#include "sim/base/exit_codes.h"
#include "sim/base/memory.h"
#include "sim/base/units.h"
#include "sim/os/files.h"
#include "waggle/base/bytes.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum { FILES_MAX = 1 << 20 };

/* Number of a segment file's name, and the length of what stands before it; 0 if it is none. */
static uint64_t segment_number(const char *name, size_t *ret_prefix) {
    const char *dash = strrchr(name, '-');
    const char *dot = strrchr(name, '.');
    if (dash == NULL || dot == NULL || dash == name || dot < dash || strcmp(dot, ".log") != 0) {
        return 0;
    }
    char digits[24];
    size_t len = (size_t)(dot - dash) - 1;
    uint64_t number = 0;
    if (len == 0 || len >= sizeof digits) {
        return 0;
    }
    memcpy(digits, dash + 1, len);
    digits[len] = '\0';
    *ret_prefix = (size_t)(dash - name);
    return cli_parse_u64(digits, INT64_MAX, &number) ? number : 0;
}

static bool push(struct cli_journal_files *files, uint64_t number, const char *name) {
    if ((files->count & (files->count - 1)) == 0) {
        size_t capacity = files->count == 0 ? 1 : 2 * (size_t)files->count;
        void *grown = realloc(files->files, capacity * sizeof *files->files);
        if (grown == NULL) {
            return false;
        }
        files->files = grown;
    }
    char *copy = strdup(name);
    uint32_t at = files->count;
    if (copy == NULL || at == FILES_MAX) {
        free(copy);
        return false;
    }
    files->count++;
    files->files[at] = (struct cli_segment_file){number, copy};
    return true;
}

static int by_number(const void *a, const void *b) {
    uint64_t first = ((const struct cli_segment_file *)a)->number;
    uint64_t second = ((const struct cli_segment_file *)b)->number;
    return first < second ? -1 : first > second;
}

static bool one_journal(const struct cli_journal_files *files) {
    size_t first = 0;
    for (uint32_t i = 0; i < files->count; i++) {
        size_t prefix = 0;
        (void)segment_number(files->files[i].name, &prefix);
        first = i == 0 ? prefix : first;
        if (prefix != first ||
            strncmp(files->files[i].name, files->files[0].name, prefix) != 0) {
            cli_usage_error("%s: segments of two journals: %s and %s", files->dir,
                            files->files[0].name, files->files[i].name);
            return false;
        }
    }
    return true;
}

static char *join(const char *dir, const char *name) {
    size_t size = strlen(dir) + strlen(name) + 2;
    char *path = malloc(size);
    if (path != NULL) {
        snprintf(path, size, "%s/%s", dir, name);
    }
    return path;
}

static void read_meta(struct cli_journal_files *files, const char *name) {
    enum { META_BYTES = 24, VERSION_BYTES = 1, TEMPLATE = 6, SCHEMA = 8 };
    char *path = join(files->dir, name);
    FILE *in = path == NULL ? NULL : fopen(path, "rb");
    uint8_t bytes[VERSION_BYTES + META_BYTES] = {0};
    size_t got = in == NULL ? 0 : fread(bytes, 1, sizeof bytes, in);
    /* A version byte may stand in front of the message. */
    for (size_t at = 0; at <= VERSION_BYTES && got >= at + META_BYTES; at++) {
        if (wg_load_le(bytes + at + 2, 2) == TEMPLATE && wg_load_le(bytes + at + 4, 2) == SCHEMA) {
            uint64_t flushed = wg_load_le(bytes + at + 16, 8);
            files->last_flushed = flushed == UINT64_MAX ? 0 : flushed;
        }
    }
    if (in != NULL) {
        fclose(in);
    }
    free(path);
}

bool cli_journal_list(const char *dir, struct cli_journal_files *ret_files) {
    struct cli_journal_files files = {.dir = dir};
    struct sim_listing listing = sim_list_folder(dir, SIM_BY_BYTES);
    if (listing.names == NULL) {
        cli_usage_error("%s: %s", dir, strerror(errno));
        return false;
    }
    bool good = true;
    for (size_t i = 0; i < listing.count && good; i++) {
        const char *name = listing.names[i];
        size_t prefix = 0;
        size_t len = strlen(name);
        uint64_t number = segment_number(name, &prefix);
        if (number > 0) {
            good = push(&files, number, name);
        } else if (len > 5 && strcmp(name + len - 5, ".meta") == 0) {
            read_meta(&files, name);
        }
    }
    free(listing.names);
    if (files.count > 0) {
        qsort(files.files, files.count, sizeof *files.files, by_number);
    }
    if (!good) {
        cli_usage_error("%s: too many files", dir);
    }
    if (!good || !one_journal(&files)) {
        cli_journal_free(&files);
        return false;
    }
    *ret_files = files;
    return true;
}

static void close_segment(struct cli_journal_files *files) {
    if (files->in != NULL) {
        fclose(files->in);
    }
    files->in = NULL;
    cli_window_free(&files->window);
}

struct wg_bytes cli_journal_content(struct cli_journal_files *files, uint32_t at, uint64_t offset,
                                    uint32_t len) {
    if (files->failed) {
        return wg_bytes_of(NULL, 0);
    }
    if (offset == 0) {
        char *path = sim_must(join(files->dir, files->files[at].name));
        close_segment(files);
        files->in = fopen(path, "rbe");
        files->window.source = cli_file_source(files->in);
        free(path);
    }
    struct wg_bytes bytes =
        files->in == NULL ? wg_bytes_of(NULL, 0) : cli_window_at(&files->window, offset, len);
    if (files->in == NULL || ferror(files->in)) {
        cli_usage_error("%s/%s: %s", files->dir, files->files[at].name, strerror(errno));
        files->failed = true;
    }
    return bytes;
}

void cli_journal_free(struct cli_journal_files *files) {
    for (uint32_t i = 0; i < files->count; i++) {
        free(files->files[i].name);
    }
    free(files->files);
    close_segment(files);
    *files = (struct cli_journal_files){0};
}
