/* A line that names the format, the seed and the release, then entries: kind and length, four bytes
 * each, and the bytes. An entry with masked secrets is preceded by one of kind MATCHES that says
 * where they were. Numbers are in the byte order of the machine. */
#include "sim/exporter_host/isolation/plugin_tape.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/memory.h"
#include "sim/base/release.h"

#define FORMAT "waggle.answers/"
#define ENTRY_MAX (UINT32_C(1) << 30)
#define MATCHES UINT32_C(0x100) /* outside enum sim_tape_kind */

struct sim_plugin_tape {
    FILE *file;
    bool replays, is_abridged, is_paused;
    int64_t date_ms;
    uint8_t *bytes; /* of the entry taken last */
    size_t room;
    uint32_t head[2]; /* of the next entry, if it has been read */
    bool has_head;
    bool is_damaged; /* what follows cannot be told from entries */
    const struct sim_secrets *secrets;
    struct sim_secret_match *matches; /* in the next entry */
    size_t match_count;
    bool has_warned;
};

/* Returns the release, or 0 if that is no head. Formats 1 and 2 stand for their releases. */
static uint32_t read_first_line(FILE *file, uint64_t *ret_seed) {
    char line[80] = "", *end = line;
    const char *format = line + strlen(FORMAT);
    if (fgets(line, sizeof line, file) == NULL || strncmp(line, FORMAT, strlen(FORMAT)) != 0 ||
        *format < '1' || *format > '3' || strncmp(format + 1, " seed ", strlen(" seed ")) != 0) {
        return 0;
    }
    *ret_seed = strtoull(format + strlen("3 seed "), &end, 10);
    char *last = strchr(end, '\n');
    if (*format != '3' || last == NULL) {
        return end != last ? 0 : *format == '1' ? SIM_RELEASE_0_9 : SIM_RELEASE_0_10;
    }
    *last = '\0';
    return strncmp(end, " release ", strlen(" release ")) == 0
               ? sim_release_parse(end + strlen(" release "))
               : 0;
}

uint32_t sim_plugin_tape_release(const char *path) {
    uint64_t seed;
    FILE *file = fopen(path, "rbe");
    if (file == NULL) {
        return 0;
    }
    uint32_t release = read_first_line(file, &seed), kind = SIM_TAPE_ANSWER;
    bool is_dated = fread(&kind, sizeof kind, 1, file) == 1 && kind == SIM_TAPE_DATE;
    fclose(file);
    return release == SIM_RELEASE_0_9 && !is_dated ? SIM_RELEASE(0, 5, 0) : release;
}

/* What is wrong with the head; NULL = nothing. */
static const char *check_head(FILE *file, uint64_t seed) {
    uint64_t recorded = 0;
    return read_first_line(file, &recorded) == 0 ? "contains no recorded exporter responses"
           : seed != 0 && recorded != seed ? "was recorded with a different seed"
                                           : NULL;
}

static void read_preface(struct sim_plugin_tape *tape) {
    enum sim_tape_kind kind;
    const uint8_t *bytes;
    size_t len;
    if (sim_plugin_tape_next_is(tape, SIM_TAPE_DATE) &&
        sim_plugin_tape_take(tape, &kind, &bytes, &len) && len == sizeof tape->date_ms) {
        memcpy(&tape->date_ms, bytes, len);
    }
    if (sim_plugin_tape_next_is(tape, SIM_TAPE_ABRIDGED)) {
        tape->is_abridged = true;
        tape->has_head = false; /* that entry has no bytes */
    }
}

struct sim_plugin_tape *sim_plugin_tape_new(const char *path, bool replay, uint64_t seed,
                                            char *message, size_t size) {
    struct sim_plugin_tape *tape = sim_must_zeros(sizeof *tape);
    FILE *file = fopen(path, replay ? "rbe" : "wbe");
    *tape = (struct sim_plugin_tape){.file = file, .replays = replay};
    const char *wrong = file == NULL ? strerror(errno) : replay ? check_head(file, seed) : NULL;
    if (wrong != NULL) {
        snprintf(message, size, "%s: %s", path, wrong);
        sim_plugin_tape_free(tape);
        return NULL;
    }
    if (!replay) {
        fprintf(file, FORMAT "3 seed %" PRIu64 " release %s\n", seed,
                sim_simulator_name().text);
    } else {
        read_preface(tape);
    }
    return tape;
}

void sim_plugin_tape_free(struct sim_plugin_tape *tape) {
    if (tape != NULL) {
        if (tape->file != NULL) {
            fclose(tape->file);
        }
        free(tape->bytes);
        free(tape->matches);
        free(tape);
    }
}

bool sim_plugin_tape_replays(const struct sim_plugin_tape *tape) {
    return tape != NULL && tape->replays;
}

bool sim_plugin_tape_is_abridged(const struct sim_plugin_tape *tape) {
    return tape != NULL && tape->is_abridged;
}

int64_t sim_plugin_tape_date(const struct sim_plugin_tape *tape) {
    return tape->date_ms;
}

void sim_plugin_tape_pause(struct sim_plugin_tape *tape, bool is_paused) {
    if (tape != NULL) {
        tape->is_paused = is_paused;
    }
}

void sim_plugin_tape_set_secrets(struct sim_plugin_tape *tape, const struct sim_secrets *secrets) {
    tape->secrets = secrets;
}

static void write_entry(FILE *file, uint32_t kind, const void *bytes, size_t len) {
    uint32_t head[2] = {kind, (uint32_t)len};
    fwrite(head, sizeof head, 1, file);
    fwrite(bytes, 1, len, file);
}

static void write_masked(struct sim_plugin_tape *tape, uint32_t kind, const void *bytes,
                         size_t len) {
    struct sim_secret_match *matches;
    char *copy = sim_must_alloc(len);
    size_t count = sim_secrets_extract(tape->secrets, memcpy(copy, bytes, len), len, &matches);
    if (count > 0) {
        write_entry(tape->file, MATCHES, matches, count * sizeof *matches);
    }
    write_entry(tape->file, kind, copy, len);
    free(matches);
    free(copy);
}

void sim_plugin_tape_put(struct sim_plugin_tape *tape, enum sim_tape_kind kind, const void *bytes,
                         size_t len) {
    /* Contents are only numbers, and last words have been masked before. */
    bool has_text = len > 0 && kind != SIM_TAPE_CONTENTS && kind != SIM_TAPE_DEATH &&
                    kind != SIM_TAPE_FILES && kind != SIM_TAPE_PROXY && kind != SIM_TAPE_OUTAGE &&
                    kind != SIM_TAPE_BACK_OFF;
    if (tape == NULL || tape->is_paused || tape->replays) {
        return;
    }
    if (has_text && sim_secrets_count(tape->secrets) > 0) {
        write_masked(tape, kind, bytes, len);
    } else {
        write_entry(tape->file, kind, bytes, len);
    }
}

void sim_plugin_tape_flush(struct sim_plugin_tape *tape) {
    if (tape != NULL) {
        fflush(tape->file);
    }
}

/* A damaged length must not make us allocate more than the file has. */
static bool may_have(const struct sim_plugin_tape *tape, size_t bytes) {
    struct stat info;
    return bytes <= ENTRY_MAX && (fstat(fileno(tape->file), &info) != 0 || !S_ISREG(info.st_mode) ||
                                  bytes <= (uint64_t)info.st_size);
}

static bool read_matches(struct sim_plugin_tape *tape, size_t bytes) {
    size_t count = bytes / sizeof *tape->matches;
    free(tape->matches);
    tape->matches = may_have(tape, bytes) ? malloc(bytes + 1) : NULL;
    tape->match_count =
        tape->matches == NULL ? 0 : fread(tape->matches, sizeof *tape->matches, count, tape->file);
    return tape->match_count == count;
}

static bool read_head(struct sim_plugin_tape *tape) {
    while (!tape->has_head && !tape->is_damaged &&
           fread(tape->head, sizeof tape->head, 1, tape->file) == 1) {
        tape->has_head = tape->head[0] != MATCHES;
        tape->is_damaged = !tape->has_head && !read_matches(tape, tape->head[1]);
    }
    return tape->has_head;
}

static void restore_secrets(struct sim_plugin_tape *tape, size_t len) {
    for (size_t i = 0; i < tape->match_count && tape->secrets != NULL; i++) {
        const struct sim_secret_match *match = &tape->matches[i];
        if (!sim_secrets_restore(tape->secrets, match, (char *)tape->bytes, len) &&
            !tape->has_warned) {
            tape->has_warned = true;
            fprintf(stderr,
                    "waggle: the recording was made with the secret %.100s, which is missing or "
                    "different here; the replay uses asterisks and may differ from the run\n",
                    match->name);
        }
    }
    tape->match_count = 0;
}

bool sim_plugin_tape_next_is(struct sim_plugin_tape *tape, enum sim_tape_kind kind) {
    return read_head(tape) && tape->head[0] == kind;
}

bool sim_plugin_tape_take(struct sim_plugin_tape *tape, enum sim_tape_kind *ret_kind,
                          const uint8_t **ret_bytes, size_t *ret_len) {
    const uint32_t *head = tape->head;
    if (!read_head(tape) || (head[1] > tape->room && !may_have(tape, head[1]))) {
        return false;
    }
    tape->has_head = false;
    if (head[1] > tape->room || tape->bytes == NULL) {
        tape->room = head[1];
        tape->bytes = sim_must_realloc(tape->bytes, tape->room + 1);
    }
    *ret_kind = (enum sim_tape_kind)head[0];
    *ret_bytes = tape->bytes;
    *ret_len = head[1];
    bool is_whole = fread(tape->bytes, 1, head[1], tape->file) == head[1];
    restore_secrets(tape, is_whole ? head[1] : 0);
    return is_whole;
}

bool sim_plugin_tape_ends_in_death(const char *path) {
    char message[80];
    struct sim_plugin_tape *tape = sim_plugin_tape_new(path, true, 0, message, sizeof message);
    enum sim_tape_kind kind = SIM_TAPE_ANSWER;
    const uint8_t *bytes;
    size_t len;
    while (tape != NULL && sim_plugin_tape_take(tape, &kind, &bytes, &len)) {
    }
    sim_plugin_tape_free(tape);
    return kind == SIM_TAPE_DEATH;
}
