/* Detects edits by a checksum in the file's last line. */
#include "sim/sweep/capacity/edits.h"

#include "sim/os/files.h"
#include "waggle/base/crc32c.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define LABEL "# Checksum, by which `waggle capacity` detects edits: "
#define LINE_BYTES (sizeof LABEL "12345678\n" - 1)

static char *checksum_line(const char *text, size_t len) {
    return cli_text(LABEL "%08" PRIx32 "\n", wg_crc32c(0, text, len));
}

bool capacity_append_checksum(const char *path) {
    size_t len;
    char *text = cli_file_bytes(path, &len);
    if (text == NULL) {
        return false;
    }
    char *line = checksum_line(text, len), *whole = cli_text("%.*s%s", (int)len, text, line);
    bool good = cli_replace_file(path, whole, strlen(whole));
    free(whole);
    free(line);
    free(text);
    return good;
}

static bool matches_checksum(const char *text, size_t len) {
    if (len < LINE_BYTES) {
        return false;
    }
    char *line = checksum_line(text, len - LINE_BYTES);
    bool matches = memcmp(text + len - LINE_BYTES, line, LINE_BYTES) == 0;
    free(line);
    return matches;
}

static bool back_up(const char *path, const char *text, size_t len) {
    bool is_saved = false, is_taken = true;
    for (unsigned number = 1; is_taken; number++) {
        char *copy = cli_text("%s.%u.bak", path, number);
        is_saved = cli_create_file(copy, text, len);
        is_taken = !is_saved && errno == EEXIST;
        if (is_saved) {
            fprintf(stderr, "waggle: %s may have your edits, so it was saved as %s\n", path, copy);
        }
        free(copy);
    }
    return is_saved;
}

bool capacity_back_up_edits(const char *path) {
    size_t len;
    char *text = cli_file_bytes(path, &len);
    if (text == NULL) {
        return errno == ENOENT;
    }
    bool good = len == 0 || matches_checksum(text, len) || back_up(path, text, len);
    free(text);
    return good;
}
