/* See sink_reading.h. A failure means "nothing is stored" if the command fails in the same way for
 * an empty sink. That response is noted whenever a shared sink has been emptied. Storage that is
 * named after the run needs no such note: the command is tried with a new folder and id. */
#include "sim/exporter_host/sink_access/sink_reading.h"

#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/os/scratch.h"
#include "sim/sinks/database/database.h"
#include "sim/world/spec/storage.h"
#include "waggle/base/hash.h"

#include <stdlib.h>

enum { NOT_EXECUTABLE = 126, NOT_FOUND = 127 }; /* exit codes of the shell */

struct response {
    int code; /* -1 = none */
    struct text errors;
    uint64_t hash; /* of the command, the code and the errors, without the names of the run */
};

static struct {
    uint64_t *hashes;
    size_t count, capacity;
} of_empty_sinks;

static uint64_t hash_without_run(const struct sim_sink_command *command, const char *errors,
                                 uint64_t hash) {
    const char *const names[] = {command->folder, command->run_id,
                                 command->database != NULL ? sim_database_name(command->database)
                                                           : NULL};
    while (*errors != '\0') {
        size_t skipped = 0;
        for (size_t i = 0; i < sizeof names / sizeof names[0] && skipped == 0; i++) {
            size_t len = names[i] != NULL ? strlen(names[i]) : 0;
            skipped = len > 0 && strncmp(errors, names[i], len) == 0 ? len : 0;
        }
        hash = wg_hash_mix(hash, skipped > 0 ? 0 : (unsigned char)*errors);
        errors += skipped > 0 ? skipped : 1;
    }
    return hash;
}

static struct response run(struct sim_sink_command command, struct text *ret_output, char *message,
                           size_t size) {
    struct response response = {0};
    command.errors = &response.errors;
    response.code = sim_sink_command_exit(&command, NULL, ret_output, message, size);
    response.hash = hash_without_run(
        &command, text_terminate(&response.errors),
        wg_hash_bytes(command.command, strlen(command.command), (uint64_t)response.code));
    return response;
}

static bool is_remembered(uint64_t hash) {
    size_t i = 0;
    while (i < of_empty_sinks.count && of_empty_sinks.hashes[i] != hash) {
        i++;
    }
    return i < of_empty_sinks.count;
}

static void remember(uint64_t hash) {
    if (!is_remembered(hash)) {
        of_empty_sinks.hashes = sim_must_grow(of_empty_sinks.hashes, &of_empty_sinks.capacity,
                                              of_empty_sinks.count + 1, sizeof hash);
        of_empty_sinks.hashes[of_empty_sinks.count++] = hash;
    }
}

/* No exporter stores anything under the fixed id. */
static bool fails_alike_for_new_run(struct sim_sink_command command, uint64_t hash) {
    bool is_on_server = command.database != NULL && !sim_database_uses_folder(command.database);
    char *folder = sim_names_run(command.command) && !is_on_server ? cli_scratch_folder() : NULL;
    if (folder == NULL) {
        return false;
    }
    struct text output = {0};
    char ignored[1];
    command.folder = folder;
    command.run_id = SIM_FIXED_RUN_ID;
    struct response response = run(command, &output, ignored, sizeof ignored);
    cli_remove_folder(folder);
    free(folder);
    text_free(&output);
    text_free(&response.errors);
    return response.hash == hash;
}

/* --- the phrases that are accepted without an experiment -------------------------------------- */

static bool has_phrase(const char *errors) {
    static const char *const phrases[] = {"no such file", "no such table", "does not exist",
                                          "doesn't exist"};
    bool is_found = false;
    for (size_t i = 0; i < sizeof phrases / sizeof phrases[0]; i++) {
        is_found |= strcasestr(errors, phrases[i]) != NULL;
    }
    return is_found;
}

/* Whether the errors name a file whose last component also occurs in `command`. */
static bool names_file_of(const char *errors, const char *command) {
    bool found = false;
    size_t len = 0;
    for (const char *at = errors; *at != '\0' && !found; at += len + (at[len] != '\0')) {
        len = strcspn(at, " \t\n'\"`:/");
        bool is_file =
            ((at > errors && at[-1] == '/') || memchr(at, '.', len) != NULL) && at[len] != '/';
        found = is_file && len > 1 && memmem(command, strlen(command), at, len) != NULL;
    }
    return found;
}

static bool names_sink(const struct sim_sink_command *command, const char *clear,
                       const char *errors) {
    return strcasestr(errors, "relation ") != NULL || strcasestr(errors, "table") != NULL ||
           (command->folder != NULL && strstr(errors, command->folder) != NULL) ||
           strstr(errors, command->run_id) != NULL ||
           (clear != NULL && names_file_of(errors, clear));
}

static enum sim_read_status status_of(const struct sim_sink_command *command,
                                      struct sim_reading_hints hints,
                                      const struct response *response) {
    if (response->code <= 0) {
        return response->code == 0 ? SIM_READ_OK : SIM_READ_FAILED;
    }
    if (response->code == NOT_EXECUTABLE || response->code == NOT_FOUND) {
        return SIM_READ_EXITED;
    }
    if (has_phrase(response->errors.ptr)) {
        return names_sink(command, hints.clear, response->errors.ptr) ? SIM_READ_ABSENT
                                                                      : SIM_READ_NO_FILE;
    }
    if (hints.is_empty) {
        remember(response->hash);
    }
    return is_remembered(response->hash) || fails_alike_for_new_run(*command, response->hash)
               ? SIM_READ_AS_EMPTY
               : SIM_READ_EXITED;
}

enum sim_read_status sim_sink_command_read(const struct sim_sink_command *command,
                                           struct sim_reading_hints hints, struct text *ret_output,
                                           char *message, size_t size) {
    struct response response = run(*command, ret_output, message, size);
    enum sim_read_status status = status_of(command, hints, &response);
    text_free(&response.errors);
    return status;
}
