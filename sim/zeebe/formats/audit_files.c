/* Walks folders, and unwraps what is around the text of a file: gzip, a byte-order mark, UTF-16. */
#include "sim/zeebe/formats/audit_files.h"

#include "reports/audit/dump_input.h"
#include "sim/base/utf16.h"
#include "sim/os/files.h"
#include "sim/os/inflate.h"
#include "sim/os/input_files.h"
#include "sim/zeebe/formats/journal_audit.h"

#include <errno.h>
#include <fnmatch.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* In a folder. The logs of RocksDB, which lie near journals, have no dash in their names. */
#define DATA_NAME "@(*.json|*.ndjson|*.jsonl|*.csv|*.tsv|*-json.log|*-+([0-9]).log)"
#define COMPRESSED "@(gz|xz|zst|bz2)"
#define WANTED "@(" DATA_NAME "?(." COMPRESSED "|.zip)|+([!.])." COMPRESSED ")"

/* Both objects map the identity of a file to its path, so that each file counts once. */
struct search {
    json_t *found;   /* a folder's value is null */
    json_t *skipped; /* NULL if they are of no interest */
    struct wg_phrase *error;
};

struct input {
    FILE *in;
    char head[8];
    size_t head_at, head_len;
};

static size_t read_input(void *ctx, char *out, size_t most) {
    struct input *input = ctx;
    size_t len = input->head_len - input->head_at;
    memcpy(out, input->head + input->head_at, len);
    input->head_at = input->head_len;
    return len + fread(out + len, 1, most - len, input->in);
}

static const char *packer_of(const char *head) {
    static const char *const packers[][2] = {
        {"\x28\xb5\x2f\xfd", "zstd"}, {"PK\3\4", "zip"}, {"\3757zXZ", "xz"}, {"BZh", "bzip2"}};
    for (size_t i = 0; i < sizeof packers / sizeof *packers; i++) {
        if (memcmp(head, packers[i][0], strlen(packers[i][0])) == 0) {
            return packers[i][1];
        }
    }
    return NULL;
}

static void read_stream(struct wg_audit *audit, const char *path, FILE *in) {
    struct input input = {.in = in};
    struct wg_byte_source source = {read_input, &input};
    input.head_len = fread(input.head, 1, sizeof input.head, in);
    if (packer_of(input.head) != NULL) {
        audit->error =
            wg_phrase("%s is compressed with %s: unpack it, or pipe it into `waggle audit -`", path,
                      packer_of(input.head));
    } else if (cli_is_segment(path, input.head)) {
        audit->files[audit->file_count - 1].is_segment = true;
        cli_audit_segment(audit, path, source);
    } else {
        input = (struct input){.in = sim_utf8_stream(in, input.head, input.head_len, NULL)};
        wg_audit_read_dump(audit, source);
        fclose(input.in);
    }
}

static void fail(struct wg_phrase *error, const char *path) {
    *error = wg_phrase("%s: %s", path, strerror(errno));
}

static void read_file(struct wg_audit *audit, const char *path) {
    FILE *in = strcmp(path, "-") == 0 ? stdin : fopen(path, "rb");
    bool damaged;
    if (in == NULL) {
        fail(&audit->error, path);
        return;
    }
    sim_input_add_descriptor(fileno(in));
    in = cli_gunzip(in, &damaged);
    if (in == NULL) {
        audit->error = wg_phrase("%s is compressed with gzip, and zlib is not installed", path);
        return;
    }
    wg_audit_begin_file(audit, path);
    read_stream(audit, path, in);
    if (ferror(in)) {
        fail(&audit->error, path);
    } else if (damaged) {
        audit->files[audit->file_count - 1].is_cut_short = true;
        wg_audit_broken(audit, 0, "the gzip stream is damaged or truncated; the rest was not read");
    }
    wg_audit_end_file(audit);
    fclose(in);
}

static struct wg_phrase identity_of(const struct stat *info) {
    return wg_phrase("%ju:%ju", (uintmax_t)info->st_dev, (uintmax_t)info->st_ino);
}

static void skip(const struct search *search, const char *path) {
    struct stat info;
    if (search->skipped != NULL && (stat(path, &info) == 0 || lstat(path, &info) == 0)) {
        json_object_set_new(search->skipped, identity_of(&info).text, json_string_nocheck(path));
    }
}

/* The shell creates it in advance for `waggle audit . > report.json`. */
static bool is_own_output(const char *path) {
    struct stat file, output;
    bool is_own = false;
    for (int fd = STDOUT_FILENO; fd <= STDERR_FILENO && stat(path, &file) == 0; fd++) {
        is_own |= fstat(fd, &output) == 0 && output.st_dev == file.st_dev &&
                  output.st_ino == file.st_ino && file.st_size == 0;
    }
    return is_own;
}

/* Finds the files at `path`, each once: twice, all its records would be duplicates. */
static void find_files(const struct search *search, const char *path, bool wanted) {
    struct stat info = {0};
    bool exists = strcmp(path, "-") == 0 || stat(path, &info) == 0;
    bool is_folder = exists && S_ISDIR(info.st_mode);
    if (!wanted && !is_folder) {
        skip(search, path);
        return;
    }
    if (!exists) {
        fail(search->error, path);
        return;
    }
    struct wg_phrase id = identity_of(&info);
    json_t *found = search->found;
    if (json_object_get(found, id.text) != NULL) {
        return;
    }
    json_object_set_new(found, id.text, is_folder ? json_null() : json_string_nocheck(path));
    if (!is_folder) {
        return;
    }
    struct sim_listing listing = sim_list_folder(path, SIM_BY_VERSION);
    if (listing.names == NULL) {
        fail(search->error, path);
    }
    for (size_t i = 0; i < listing.count; i++) {
        /* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): an empty listing has the count 0 */
        const char *name = listing.names[i];
        char *inside = cli_text("%s%s%s", path, path[strlen(path) - 1] == '/' ? "" : "/", name);
        bool is_hidden = name[0] == '.' || strcmp(name, "lost+found") == 0;
        if (!is_hidden && !is_own_output(inside)) {
            find_files(search, inside, fnmatch(WANTED, name, FNM_EXTMATCH) == 0);
        } else if (is_hidden && strcmp(name, ".") != 0 && strcmp(name, "..") != 0) {
            skip(search, inside);
        }
        free(inside);
    }
    free(listing.names);
}

json_t *cli_find_dumps(const char *path, struct wg_phrase *error) {
    json_t *found = json_object();
    find_files(&(struct search){.found = found, .error = error}, path, true);
    return found;
}

static bool is_within(const char *path, const char *given) {
    size_t len = strlen(given);
    return strncmp(path, given, len) == 0 &&
           (path[len] == '\0' || path[len] == '/' || given[len - 1] == '/');
}

/* A journal keeps an empty segment ready, a folder may hold files with other content beside dumps,
 * and the last page of a scroll is an empty list. Any other file must have records, and so must the
 * sink as a whole. */
static void mark_empty_files(struct wg_audit *audit, const char *given) {
    bool sink_is_empty = wg_audit_sink_copies(audit) == 0;
    for (uint32_t i = 0; i < audit->file_count; i++) {
        struct wg_audit_file *file = &audit->files[i];
        if (file->copies == 0 && !file->is_segment && is_within(file->path, given)) {
            bool is_dump = strcmp(file->path, given) == 0 || file->is_cut_short;
            file->empty |= file->broken > 0 ? is_dump : !file->has_list || sink_is_empty;
        }
    }
}

static uint32_t count_files(json_t *found) {
    uint32_t count = 0;
    for (void *at = json_object_iter(found); at != NULL; at = json_object_iter_next(found, at)) {
        count += json_is_string(json_object_iter_value(at));
    }
    return count;
}

/* A folder without any file to read stands in the report as an empty file. */
static void mark_empty_folder(struct wg_audit *audit, const char *given) {
    struct stat info;
    if (stat(given, &info) != 0 || !S_ISDIR(info.st_mode)) {
        return;
    }
    json_t *found = cli_find_dumps(given, &audit->error);
    if (count_files(found) == 0) {
        wg_audit_begin_file(audit, given);
        audit->files[audit->file_count - 1].empty = true;
        wg_audit_end_file(audit);
    }
    json_decref(found);
}

static void list_damaged_files(struct wg_audit *audit) {
    for (uint32_t i = 0; i < audit->file_count; i++) {
        const struct wg_audit_file *file = &audit->files[i];
        const char *why = file->is_cut_short  ? "the gzip stream is damaged or truncated"
                          : file->is_segment  ? "the journal segment is damaged"
                          : file->copies == 0 ? "its content is not recognized as records"
                                              : "it has malformed lines";
        if (file->broken > 0) {
            wg_audit_add_unread(audit, file->path, why, file->copies > 0);
        }
    }
}

static void list_skipped_files(struct wg_audit *audit, const struct search *search) {
    json_t *all = search->skipped;
    for (void *at = json_object_iter(all); at != NULL; at = json_object_iter_next(all, at)) {
        if (json_object_get(search->found, json_object_iter_key(at)) == NULL) {
            wg_audit_add_unread(audit, json_string_value(json_object_iter_value(at)),
                                "its name is not that of a data file; pass it to have it read",
                                false);
        }
    }
}

void cli_audit_paths(struct wg_audit *audit, const char *const *paths, uint32_t count) {
    json_t *found = json_object();
    struct search search = {found, json_object(), &audit->error};
    for (uint32_t i = 0; i < count; i++) {
        find_files(&search, paths[i], true);
    }
    for (void *at = json_object_iter(found); at != NULL; at = json_object_iter_next(found, at)) {
        const char *path = json_string_value(json_object_iter_value(at));
        if (path != NULL && audit->error.text[0] == '\0') {
            read_file(audit, path);
        }
    }
    list_damaged_files(audit);
    list_skipped_files(audit, &search);
    json_decref(search.skipped);
    json_decref(found);
    bool has_records = audit->error.text[0] == '\0' && audit->positions.count > 0;
    for (uint32_t i = 0; i < count && has_records; i++) {
        mark_empty_files(audit, paths[i]);
        mark_empty_folder(audit, paths[i]);
    }
}
