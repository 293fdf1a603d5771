/* A line that names the format and the seed, then entries: kind and length, four bytes each, and
 * the bytes. Made and read on the same machine. */
#include "sim/world/plugin_tape.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HEAD "waggle.answers/1 seed "
#define ENTRY_MAX (UINT32_C(1) << 30)

struct sim_plugin_tape {
    FILE *file;
    bool replays;
    uint8_t *bytes; /* of the entry taken last */
    size_t room;
    uint32_t head[2]; /* of the next entry, if it has been read */
    bool has_head;
};

/* What is wrong with the head; NULL = nothing. */
static const char *check_head(FILE *file, uint64_t seed) {
    char line[80] = "", *end = line;
    if (fgets(line, sizeof line, file) == NULL || strncmp(line, HEAD, sizeof HEAD - 1) != 0) {
        return "holds no answers of exporters";
    }
    uint64_t recorded = strtoull(line + sizeof HEAD - 1, &end, 10);
    return *end != '\n'                     ? "holds no answers of exporters"
           : seed != 0 && recorded != seed ? "holds the answers of a run with another seed"
                                           : NULL;
}

struct sim_plugin_tape *sim_plugin_tape_new(const char *path, bool replay, uint64_t seed,
                                            char *message, size_t size) {
    struct sim_plugin_tape *tape = calloc(1, sizeof *tape);
    FILE *file = fopen(path, replay ? "rbe" : "wbe");
    if (tape == NULL) {
        abort();
    }
    *tape = (struct sim_plugin_tape){.file = file, .replays = replay};
    const char *wrong = file == NULL ? strerror(errno) : replay ? check_head(file, seed) : NULL;
    if (wrong != NULL) {
        snprintf(message, size, "%s: %s", path, wrong);
        sim_plugin_tape_free(tape);
        return NULL;
    }
    if (!replay) {
        fprintf(file, HEAD "%" PRIu64 "\n", seed);
    }
    return tape;
}

void sim_plugin_tape_free(struct sim_plugin_tape *tape) {
    if (tape != NULL) {
        if (tape->file != NULL) {
            fclose(tape->file);
        }
        free(tape->bytes);
        free(tape);
    }
}

bool sim_plugin_tape_replays(const struct sim_plugin_tape *tape) {
    return tape != NULL && tape->replays;
}

void sim_plugin_tape_put(struct sim_plugin_tape *tape, enum sim_tape_kind kind, const void *bytes,
                         size_t len) {
    uint32_t head[2] = {(uint32_t)kind, (uint32_t)len};
    if (tape != NULL) {
        fwrite(head, sizeof head, 1, tape->file);
        fwrite(bytes, 1, len, tape->file);
    }
}

void sim_plugin_tape_flush(struct sim_plugin_tape *tape) {
    if (tape != NULL) {
        fflush(tape->file);
    }
}

static bool read_head(struct sim_plugin_tape *tape) {
    tape->has_head = tape->has_head || fread(tape->head, sizeof tape->head, 1, tape->file) == 1;
    return tape->has_head;
}

bool sim_plugin_tape_next_is(struct sim_plugin_tape *tape, enum sim_tape_kind kind) {
    return read_head(tape) && tape->head[0] == kind;
}

bool sim_plugin_tape_take(struct sim_plugin_tape *tape, enum sim_tape_kind *ret_kind,
                          const uint8_t **ret_bytes, size_t *ret_len) {
    const uint32_t *head = tape->head;
    if (!read_head(tape) || head[1] > ENTRY_MAX) {
        return false;
    }
    tape->has_head = false;
    if (head[1] > tape->room) {
        tape->room = head[1];
        tape->bytes = realloc(tape->bytes, tape->room);
        if (tape->bytes == NULL) {
            abort();
        }
    }
    *ret_kind = (enum sim_tape_kind)head[0];
    *ret_bytes = tape->bytes;
    *ret_len = head[1];
    return fread(tape->bytes, 1, head[1], tape->file) == head[1];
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
