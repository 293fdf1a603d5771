/* See notes.h. */
#include "sim/sinks/database/notes.h"

#include "sim/base/junit_caller.h"
#include "sim/os/shared_values.h"
#include "waggle/base/hash.h"

#include <stdio.h>
#include <stdlib.h>

static bool is_first_to_print(const char *line) {
    uint64_t key = wg_hash_bytes(line, strlen(line), 0);
    int lock = sim_shared_lock(key);
    char *known = sim_shared_get(key);
    bool is_first = known == NULL;
    if (is_first) {
        sim_shared_put(key, "");
    }
    sim_shared_unlock(lock);
    free(known);
    return is_first;
}

void sim_db_note(struct sim_db_notes *notes, const char *format, ...) {
    struct text line = {0};
    va_list arguments;
    va_start(arguments, format);
    if (sim_caller_is_junit()) { /* its user has not chosen the ID */
        text_add(&line, "waggle: database: ");
    } else {
        text_format(&line, "waggle: exporter %s: database: ", notes->exporter);
    }
    text_vformat(&line, format, arguments);
    va_end(arguments);
    for (size_t i = 0; i < line.len; i++) {
        line.ptr[i] = (char)((unsigned char)line.ptr[i] < ' ' ? '?' : line.ptr[i]);
    }
    text_add(&line, "\n");
    if (!sim_db_names_have(&notes->printed, text_terminate(&line))) {
        sim_db_names_add(&notes->printed, line.ptr);
        sim_secrets_mask_text(notes->secrets, line.ptr);
        if (is_first_to_print(line.ptr)) {
            fputs(line.ptr, stderr);
        }
    }
    text_free(&line);
}
