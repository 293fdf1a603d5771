/* Runs `sink.clear` and looks for leftovers (empty_sink.h).
 *
 * Any record that `contents` lists is a leftover. The output of `state` is free text, so only lines
 * that look like data count. Where the user has provided for an empty sink, a few of them are
 * allowed, such as a schema version. */
#include "sim/storage_checks/empty_sink.h"

#include "sim/exporter_host/sink_access/plugin_contents.h"
#include "sim/os/files.h"
#include "sim/sinks/database/database.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define DIGITS "0123456789"
enum { FIXED_LINES = 3 };

/* In a shared database, `clear` takes the place of this. */
bool sim_sink_reset_database(const struct sim_subject *subject, char *message, size_t size) {
    struct text error = {0};
    struct sim_database *database = subject->hosted->database;
    bool good = database == NULL || sim_database_is_listed(database) ||
                (sim_database_is_shared(database) && subject->options->clear != NULL) ||
                sim_database_reset(database, &error);
    if (!good) {
        snprintf(message, size, "exporter \"%s\": cannot empty sink.database: %s",
                 subject->options->id, text_terminate(&error));
    }
    text_free(&error);
    return good;
}

static bool create_file(const struct sim_subject *subject, const char *folder, char *message,
                        size_t size) {
    struct text error = {0};
    bool good = sim_database_create_file(subject->hosted->database, folder, &error);
    if (!good) {
        snprintf(message, size, "exporter \"%s\": cannot create sink.database: %s",
                 subject->options->id, text_terminate(&error));
    }
    text_free(&error);
    return good;
}

static bool lacks_file(const struct sim_subject *subject, const char *folder) {
    const char *file = subject->options->database_file;
    char *path = file != NULL ? cli_text("%s/%s", folder, file) : NULL;
    bool is_missing = path != NULL && access(path, F_OK) != 0;
    free(path);
    return is_missing;
}

bool sim_sink_prepares_folder(const struct sim_subject *subject) {
    return subject->options->clear != NULL || sim_database_uses_folder(subject->hosted->database);
}

bool sim_sink_clear(const struct sim_subject *subject, struct sim_run_names names, char *message,
                    size_t size) {
    if (!create_file(subject, names.folder, message, size)) {
        return false;
    }
    if (subject->options->clear == NULL) {
        return true;
    }
    struct sim_sink_command command = sim_subject_command(subject, subject->options->clear, names);
    struct text output = {0};
    char why[400];
    bool good = sim_sink_command_run(&command, &output, why, sizeof why);
    if (!good) {
        snprintf(message, size,
                 "exporter \"%s\": sink.clear must succeed, also before the sink exists, but %s",
                 subject->options->id, why);
    }
    if (good && lacks_file(subject, names.folder)) { /* `clear` has removed it, with the schema */
        good = create_file(subject, names.folder, message, size);
    }
    output.len = 0;
    if (good && subject->hosted->database != NULL &&
        !sim_database_note_initial_rows(subject->hosted->database, &output)) {
        snprintf(message, size, "exporter \"%s\": cannot read sink.database: %s",
                 subject->options->id, text_terminate(&output));
        good = false;
    }
    text_free(&output);
    return good;
}

static bool complain(const struct sim_subject *subject, const char *evidence, char *message,
                     size_t size) {
    bool is_cleared = subject->options->clear != NULL;
    snprintf(message, size, "the sink of exporter \"%s\" is not empty %s: %s. %s",
             subject->options->id, is_cleared ? "after sink.clear" : "at the start of the run",
             evidence,
             is_cleared ? "That command must remove everything that the exporter stores"
                        : "Configure a command that empties it (sink.clear, --clear), or name the "
                          "storage after ${run.id}");
    return false;
}

static bool lists_nothing(const struct sim_subject *subject, struct sim_run_names names,
                          char *message, size_t size) {
    struct sim_contents_options options = {
        .command = sim_subject_command(subject, subject->options->contents, names),
        .hints.is_empty = names.is_empty,
        .partitions = subject->scenario->cluster.partitions};
    struct sim_stored *list = NULL;
    size_t count = 0;
    char evidence[160];
    if (!sim_contents_read(&options, &list, &count, message, size) || count == 0) {
        free(list);
        return true;
    }
    snprintf(evidence, sizeof evidence,
             "sink.contents lists %zu record(s), such as position %" PRId64
             " of partition %" PRId64,
             count, list[0].position, list[0].partition);
    free(list);
    return complain(subject, evidence, message, size);
}

/* Whether its last number is neither 0 nor -1. */
static bool is_data(const char *line) {
    bool data = false;
    for (const char *at = line; *(at += strcspn(at, DIGITS)) != '\0';) {
        size_t len = strspn(at, DIGITS ".");
        bool is_minus_one = len == 1 && *at == '1' && at > line && at[-1] == '-';
        data = strspn(at, "0.") < len && !is_minus_one;
        at += len;
    }
    return data;
}

size_t sim_data_rows(const struct sim_rowset *rows, struct sim_rowset *ret_data) {
    struct text line = {0};
    size_t count = 0;
    for (size_t i = 0; i < rows->count; i++, line.len = 0) {
        struct sim_row *row = rows->items[i];
        sim_row_write(row, SIM_FORM_PLAIN, &line);
        bool counts = is_data(row->head.line != NULL ? row->head.line : text_terminate(&line));
        count += counts;
        if (counts && ret_data != NULL) {
            sim_rows_share(ret_data, row);
        }
    }
    text_free(&line);
    return count;
}

static bool shows_nothing(const struct sim_subject *subject, struct sim_run_names names,
                          const struct sim_rowset *after_run, struct sim_rowset *ret_state,
                          char *message, size_t size) {
    if (sim_sink_read(subject, names, ret_state, message, size) != SIM_READ_OK) {
        return true;
    }
    bool is_suspect = subject->options->sink.storage == SIM_STORAGE_SHARED ||
                      (after_run != NULL && sim_rows_equal(after_run, ret_state));
    struct sim_rowset data = {0};
    bool is_empty = sim_data_rows(ret_state, &data) <= (is_suspect ? 0 : FIXED_LINES);
    if (!is_empty) {
        struct text evidence = {0};
        text_format(&evidence, "it has %zu row(s) with data, such as ", data.count);
        sim_rows_quote(&data, subject->scenario->secrets, &evidence);
        text_add(&evidence, " (sink.stateIgnore excludes lines that an empty sink has too)");
        complain(subject, text_terminate(&evidence), message, size);
        text_free(&evidence);
    }
    sim_rows_free(&data);
    return is_empty;
}

/* Nothing can be left in a new folder or under a new id, so the command need not run. The path of
 * the folder, used as a key elsewhere, is not new: a run's output folder may be used again. */
static bool may_have_leftovers(const struct sim_subject *subject, const char *command) {
    if (subject->options->database != NULL && !sim_database_is_shared(subject->hosted->database)) {
        return false;
    }
    command = command != NULL ? command : subject->options->rows;
    if (command == NULL) {
        return subject->options->sink.has_rows;
    }
    return strstr(command, SIM_RUN_ID) == NULL && !sim_names_file_in_run(command);
}

/* Shows how the command responds to an empty sink, where a new folder or id cannot. */
static void learn_empty_response(const struct sim_subject *subject, const char *text) {
    const struct sim_exporter_options *options = subject->options;
    if (text == NULL || may_have_leftovers(subject, text) || sim_names_file_in_run(text) ||
        sim_database_uses_folder(subject->hosted->database) ||
        (options->clear == NULL && !options->sink.has_server)) {
        return;
    }
    struct sim_sink_command command = sim_subject_command(subject, text, subject->run);
    struct text output = {0};
    char ignored[1];
    sim_sink_command_read(&command, (struct sim_reading_hints){.is_empty = true}, &output, ignored,
                          sizeof ignored);
    text_free(&output);
}

bool sim_external_open(const struct sim_subject *subject, char *message, size_t size) {
    struct sim_run_names names = subject->run;
    struct sim_rowset state = {0};
    names.is_empty = true;
    bool is_empty = (!sim_database_is_shared(subject->hosted->database) ||
                     sim_sink_reset_database(subject, message, size)) &&
                    sim_sink_clear(subject, names, message, size) &&
                    (!may_have_leftovers(subject, subject->options->contents) ||
                     lists_nothing(subject, names, message, size)) &&
                    (!may_have_leftovers(subject, subject->options->state) ||
                     shows_nothing(subject, names, NULL, &state, message, size));
    if (is_empty) {
        learn_empty_response(subject, subject->options->contents);
        learn_empty_response(subject, subject->options->state);
    }
    sim_rows_free(&state);
    return is_empty;
}

bool sim_external_empty(const struct sim_subject *subject, struct sim_run_names names,
                        const struct sim_rowset *after_run, struct sim_rowset *ret_state,
                        char *message, size_t size) {
    if (!sim_sink_reset_database(subject, message, size) ||
        !sim_sink_clear(subject, names, message, size)) {
        return false;
    }
    if (subject->sink.source == SIM_SOURCE_DATABASE &&
        !sim_database_is_shared(subject->hosted->database)) {
        return true; /* a copy has no new rows yet */
    }
    /* A state that stays as it was is no sign of leftovers in a new folder or under a new id. */
    const struct sim_rowset *earlier =
        may_have_leftovers(subject, subject->options->state) ? after_run : NULL;
    names.is_empty = true;
    return (!may_have_leftovers(subject, subject->options->contents) ||
            lists_nothing(subject, names, message, size)) &&
           (!subject->options->sink.has_state ||
            shows_nothing(subject, names, earlier, ret_state, message, size));
}

bool sim_state_reads_empty_folder(const struct sim_subject *subject, struct sim_run_names names) {
    struct sim_listing files = sim_list_folder(names.folder, SIM_BY_BYTES);
    free(files.names);
    return files.count == 0 && sim_names_run_folder(subject->options->state);
}
