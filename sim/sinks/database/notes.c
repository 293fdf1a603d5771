/* See notes.h. The lines that were printed are kept in a file in memory, which workers find through
 * a variable, and which ends with the command. */
#include "sim/sinks/database/notes.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <unistd.h>

#define VARIABLE "WAGGLE_DATABASE_NOTES"

void sim_db_notes_share(void) {
    static int fd = -1;
    char path[64];
    if (fd < 0 && (fd = memfd_create("waggle-database-notes", MFD_CLOEXEC)) >= 0) {
        snprintf(path, sizeof path, "/proc/%ld/fd/%d", (long)getpid(), fd);
        setenv(VARIABLE, path, 1);
    }
}

static bool is_first_to_print(const char *line) {
    const char *path = getenv(VARIABLE);
    FILE *file = path == NULL ? NULL : fopen(path, "r+e");
    char *known = NULL;
    size_t capacity = 0;
    bool is_first = true;
    if (file == NULL) {
        return true;
    }
    flock(fileno(file), LOCK_EX);
    while (is_first && getline(&known, &capacity, file) > 0) {
        is_first = strcmp(known, line) != 0;
    }
    if (is_first) {
        fputs(line, file);
    }
    fclose(file);
    free(known);
    return is_first;
}

void sim_db_note(struct sim_db_notes *notes, const char *format, ...) {
    struct text line = {0};
    va_list arguments;
    va_start(arguments, format);
    text_format(&line, "waggle: exporter %s: database: ", notes->exporter);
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
