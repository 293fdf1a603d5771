/* See approved_file.h. An empty line separates the header from the rows. */
#include "sim/storage_checks/approved_file.h"

#include "reports/text.h"
#include "sim/base/sort.h"
#include "sim/base/units.h"
#include "sim/base/utf16.h"
#include "sim/storage_checks/history_file.h"
#include "sim/storage_checks/patterns.h"
#include "sim/os/files.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#define RECORDS "records: "
#define GENERATED "generated: "
#define QUOTED "\"" SIM_GENERATED "\""

/* Editors change control characters, invalid UTF-8, and white space at the end of a line. */
static void put_protected(struct text *out, text_view line) {
    for (size_t at = 0, len; at < line.len; at += len > 0 ? len : 1) {
        unsigned char byte = (unsigned char)line.ptr[at];
        len = byte < 0x80 ? byte > ' ' || (byte == ' ' && at + 1 < line.len)
                          : wg_utf8_length(line.ptr + at, line.len - at);
        if (len > 0) {
            text_put(out, (text_view){line.ptr + at, len});
        } else {
            text_format(out, "\\x%02x", byte);
        }
    }
}

/* Format 1 has no quotes around the placeholder of a number, and its own one for MongoDB's IDs. */
void sim_approved_add(struct sim_rowset *rows, text_view line, const struct sim_row *like) {
    static const char *const changes[][2] = {{"\"an ObjectId\"", "{\"$oid\":" QUOTED "}"},
                                             {QUOTED, SIM_GENERATED},
                                             {SIM_GENERATED, QUOTED}};
    struct text protected = {0};
    put_protected(&protected, line);
    char *text = text_terminate(&protected);
    for (size_t i = 0; i < sizeof changes / sizeof changes[0]; i++) {
        char *changed = sim_replace_all(text, changes[i][0], changes[i][1]);
        free(text);
        text = changed;
    }
    sim_rows_parse(rows, text, like);
    free(text);
}

static bool is_before(const void *one, const void *other) {
    return strcmp(*(const char *const *)one, *(const char *const *)other) < 0;
}

/* Frees `lines`. */
static void put_sorted(struct text *out, const char *prefix, const char **lines, size_t count) {
    sim_sort((void *)lines, count, sizeof *lines, is_before);
    for (size_t i = 0; i < count; i++) {
        text_add(out, prefix);
        put_protected(out, text_of(lines[i]));
        text_add(out, "\n");
    }
    free((void *)lines);
}

void sim_approved_write(const struct sim_approved *approved, struct text *out) {
    const char **columns = sim_must_zeros(json_object_size(approved->generated) * sizeof(char *));
    const char **rows = sim_must_zeros(approved->rows.count * sizeof(char *)), *column;
    size_t count = 0;
    json_t *unused;
    json_object_foreach(approved->generated, column, unused) {
        columns[count++] = column;
    }
    for (size_t i = 0; i < approved->rows.count; i++) {
        rows[i] = approved->rows.items[i]->head.line;
    }
    text_format(out, SIM_APPROVED_FORMAT "%d\n" RECORDS "%" PRIu64 "\n", SIM_APPROVED_VERSION,
                approved->records);
    put_sorted(out, GENERATED, columns, count);
    text_add(out, "\n");
    put_sorted(out, "", rows, approved->rows.count);
}

/* NULL if the line does not begin with `key`. */
static const char *value_of(const char *line, const char *key) {
    return strncmp(line, key, strlen(key)) == 0 ? line + strlen(key) : NULL;
}

static const char *take_header(struct sim_approved *approved, const char *line, size_t number) {
    const char *value =
        value_of(line, number == 1 ? SIM_APPROVED_FORMAT : number == 2 ? RECORDS : GENERATED);
    if (number == 1) {
        bool is_valid = value != NULL && cli_parse_u64(value, INT64_MAX, &approved->version);
        return !is_valid || approved->version == 0 ? "expected `" SIM_APPROVED_FORMAT "VERSION`"
               : approved->version > SIM_APPROVED_VERSION
                   ? "this format needs a newer version of Waggle"
                   : NULL;
    }
    if (number == 2) {
        bool is_valid = value != NULL && cli_parse_u64(value, INT64_MAX, &approved->records);
        return is_valid ? NULL : "expected `" RECORDS "NUMBER`";
    }
    if (value == NULL) {
        return "expected `" GENERATED "COLUMN` or an empty line";
    }
    sim_set_add(approved->generated, value);
    return NULL;
}

const char *sim_approved_parse(text_view text, struct sim_approved *ret_approved,
                               size_t *ret_line) {
    struct text line = {0};
    const char *problem = NULL;
    bool is_header = true;
    *ret_approved = (struct sim_approved){.generated = sim_must(json_object())};
    for (*ret_line = 0; problem == NULL && text.len > 0; line.len = 0) {
        ++*ret_line;
        text_put(&line, sim_plain_line(text_cut(&text, '\n')));
        while (line.len > 0 && strchr(" \t\r", line.ptr[line.len - 1]) != NULL) {
            line.len--;
        }
        if (strlen(text_terminate(&line)) < line.len) {
            problem = "it has a NUL byte; the file must be UTF-8";
        } else if (value_of(line.ptr, "<<<<<<< ") != NULL) {
            problem = "it has a merge conflict; approve the state again";
        } else if (line.len == 0 && *ret_line > 2) {
            is_header = false;
        } else if (is_header) {
            problem = take_header(ret_approved, line.ptr, *ret_line);
        } else {
            sim_approved_add(&ret_approved->rows, text_all(&line), NULL);
        }
    }
    sim_rows_sort(&ret_approved->rows);
    text_free(&line);
    return problem == NULL && ret_approved->rows.count == 0 ? "the file has no rows" : problem;
}

bool sim_approved_load(const char *path, struct sim_approved *ret_approved, char *message,
                       size_t size) {
    size_t len = 0, line = 1;
    char *text = cli_file_bytes(path, &len);
    *ret_approved = (struct sim_approved){0};
    if (text == NULL) {
        snprintf(message, size, "%s: %s", path, strerror(errno));
        return false;
    }
    sim_make_utf8(&text, &len);
    const char *problem = sim_encoding_or_line_problem((text_view){text, len});
    if (problem == NULL) {
        problem = sim_approved_parse((text_view){text, len}, ret_approved, &line);
    }
    if (problem != NULL) {
        snprintf(message, size, "%s:%zu: %s", path, line, problem);
    }
    free(text);
    return problem == NULL;
}

void sim_approved_done(struct sim_approved *approved) {
    json_decref(approved->generated);
    sim_rows_free(&approved->rows);
}

static bool equals_except_asterisks(const char *masked, const char *line) {
    while (*line != '\0' && (*masked == *line || *masked == '*')) {
        masked++;
        line++;
    }
    return *masked == *line;
}

static void add_masked_word(struct sim_secrets *words, const char *masked, text_view asterisks,
                            const struct sim_rowset *rows) {
    char length[24];
    snprintf(length, sizeof length, "%zu", (size_t)asterisks.len);
    for (size_t i = 0; i < rows->count && sim_secrets_named(words, length) == NULL; i++) {
        const char *line = rows->items[i]->head.line;
        if (equals_except_asterisks(masked, line) && line[asterisks.ptr - masked] != '*') {
            sim_secrets_add(words, length, line + (asterisks.ptr - masked), asterisks.len, false);
        }
    }
}

struct sim_secrets *sim_approved_masked_words(const struct sim_approved *approved,
                                              const struct sim_rowset *rows) {
    struct sim_secrets *words = sim_secrets_new();
    for (size_t i = 0; i < approved->rows.count; i++) {
        const char *masked = approved->rows.items[i]->head.line;
        for (const char *at = masked; (at = strstr(at, "****")) != NULL; at += strspn(at, "*")) {
            add_masked_word(words, masked, (text_view){at, strspn(at, "*")}, rows);
        }
    }
    return words;
}
