/* Gives the command its records and the sink's address, and reads its result (assertions.h). */
#include "sim/storage_checks/assertions.h"

#include "sim/storage_checks/history_file.h"
#include "sim/storage_checks/test_output.h"
#include "sim/judges/stored.h"
#include "sim/os/files.h"
#include "sim/os/secrets/environment.h"
#include "sim/sinks/database/database.h"
#include "sim/sinks/model/values.h"

#include <ctype.h>
#include <errno.h>
#include <unistd.h>

#define FAIL "FAIL"
enum { KEY_BITS = 51, MESSAGE_WIDTH = 330, FAILURES_MAX = 100, NAME_BYTES = 32 };
enum { FIRST_CODE_OF_SHELL = 126 };

/* --- input ------------------------------------------------------------------------------------ */

static bool is_on_own_partition(const struct sim_offered_record *each) {
    return each->record.key >> KEY_BITS == each->partition;
}

static const char *entity_of(const struct wg_record *record, char name[static NAME_BYTES]) {
    snprintf(name, NAME_BYTES, "%u %lld", record->value_type, (long long)record->key);
    return name;
}

/* A definition has events on all partitions. Those of the partition that created it count. */
static struct sim_feed last_events_of(const struct sim_feed *feed) {
    struct sim_feed events = {sim_must_zeros((feed->count + 1) * sizeof(void *)), 0};
    json_t *indexes = sim_must(json_object());
    char name[NAME_BYTES];
    for (size_t i = 0; i < feed->count; i++) {
        const struct sim_offered_record *each = feed->records[i];
        const json_t *known = json_object_get(indexes, entity_of(&each->record, name));
        if (each->record.record_type == WG_EVENT && each->record.key >= 0 &&
            (known == NULL || is_on_own_partition(each) ||
             !is_on_own_partition(feed->records[json_integer_value(known)]))) {
            json_object_set_new(indexes, name, json_integer((json_int_t)i));
        }
    }
    for (size_t i = 0; i < feed->count; i++) {
        const json_t *last = json_object_get(indexes, entity_of(&feed->records[i]->record, name));
        if (last != NULL && json_integer_value(last) == (json_int_t)i) {
            events.records[events.count++] = feed->records[i];
        }
    }
    json_decref(indexes);
    return events;
}

static void set(struct sim_db_names *variables, const char *name, const char *value) {
    char *entry = cli_text("WAGGLE_%s=%s", name, value);
    sim_db_names_add(variables, entry);
    free(entry);
}

static bool provide(struct sim_db_names *variables, const char *name, const char *folder,
                    const struct sim_feed *feed) {
    char *path = cli_text("%s/%s.ndjson", folder, name);
    struct text json = {0};
    set(variables, name, path);
    FILE *out = fopen(path, "we");
    bool good = out != NULL;
    for (size_t i = 0; good && i < feed->count; i++) {
        sim_offered_json(feed->records[i], &json);
        good = json.len == 0 || fprintf(out, "%s\n", text_terminate(&json)) > 0;
    }
    text_free(&json);
    free(path);
    return out != NULL && fclose(out) == 0 && good;
}

static bool provide_documents(struct sim_db_names *variables, const char *folder,
                              const struct sim_subject *subject) {
    char *path = cli_text("%s/DOCUMENTS.ndjson", folder);
    const struct text *documents = &subject->documents;
    set(variables, "DOCUMENTS", path);
    bool good = cli_replace_file(path, documents->ptr, documents->len);
    free(path);
    return good;
}

static void set_address(struct sim_db_names *variables, const struct sim_tcp_address *address) {
    char port[8];
    snprintf(port, sizeof port, "%u", address->port);
    set(variables, "SINK_HOST", address->host);
    set(variables, "SINK_PORT", port);
}

static void set_database(struct sim_db_names *variables, const struct sim_subject *subject) {
    struct text name = {0}, url = {0};
    const struct sim_db_url *server =
        sim_database_locate(subject->hosted->database, subject->run.folder, &name, &url);
    set(variables, "SINK_URL", text_terminate(&url));
    set(variables, "SINK_DATABASE", text_terminate(&name));
    if (server != NULL) {
        set(variables, "SINK_USER", server->user);
        set(variables, "SINK_PASSWORD", server->password);
        set_address(variables, &server->address);
    }
    text_free(&name);
    text_free(&url);
}

static void set_sink(struct sim_db_names *variables, const struct sim_subject *subject) {
    const struct sim_exporter_options *options = subject->options;
    const char *written = options->url != NULL ? options->url : options->proxy;
    char *expanded = sim_env_expand(written != NULL ? written : "", SIM_ENV_PLAIN);
    struct sim_tcp_address address;
    if (subject->hosted->database != NULL && options->rows == NULL) {
        set_database(variables, subject);
    } else if (options->url != NULL) {
        set(variables, "SINK_URL", expanded);
    } else if (sim_tcp_address_parse(expanded, &address) == NULL) {
        set_address(variables, &address);
    }
    free(expanded);
}

/* These are meant for the tests around Waggle. They would hide failures, skip tests, or remove
 * Python's `assert`. */
static bool is_withheld(const char *entry) {
    static const char *const starts[] = {"CMOCKA_", "GTEST_", "PYTHONOPTIMIZE="};
    bool is_found = false;
    for (size_t i = 0; i < sizeof starts / sizeof starts[0]; i++) {
        is_found |= strncmp(entry, starts[i], strlen(starts[i])) == 0;
    }
    return is_found;
}

/* Adds the other variables of this process, and the final NULL. */
static char **environment_of(struct sim_db_names *variables) {
    size_t own = variables->count;
    for (char **each = environ; *each != NULL; each++) {
        size_t i = 0;
        while (i < own && strncmp(variables->items[i], *each, strcspn(*each, "=") + 1) != 0) {
            i++;
        }
        if (i == own && !is_withheld(*each)) {
            sim_db_names_add(variables, *each);
        }
    }
    variables->items =
        sim_must_grow(variables->items, &variables->capacity, variables->count + 1, sizeof(char *));
    variables->items[variables->count] = NULL;
    return variables->items;
}

/* --- result ----------------------------------------------------------------------------------- */

/* Messages that differ only in numbers come from one assertion, and must not crowd out others.
 * A line number, as in `(Test.java:17)`, does tell assertions apart. */
static bool is_new_kind(struct sim_db_names *kinds, const char *message) {
    size_t before = kinds->count, len = 0;
    char *words = sim_must_zeros(strlen(message) + 1);
    for (bool is_place = false; *message != '\0'; message++) {
        is_place |= *message == ':' && strcmp(message + strspn(message, ":0123456789"), ")") == 0;
        if (is_place || !isdigit((unsigned char)*message)) {
            words[len++] = *message;
        }
    }
    sim_db_names_add(kinds, words);
    free(words);
    return kinds->count > before;
}

static bool report_failures(const struct sim_subject *subject, text_view output) {
    struct sim_db_names kinds = {0};
    struct text text = {0};
    while (output.len > 0 && kinds.count < FAILURES_MAX) {
        text_view line = sim_plain_line(text_cut(&output, '\n'));
        const char *start = line.ptr + strspn(line.ptr, " \t");
        if (strncmp(start, FAIL, strlen(FAIL)) == 0) {
            start += strncmp(start, FAIL ": ", strlen(FAIL ": ")) == 0 ? strlen(FAIL ": ") : 0;
            text.len = 0;
            sim_put_printable(&text, text_between(start, line.ptr + line.len), MESSAGE_WIDTH);
            if (is_new_kind(&kinds, text_terminate(&text))) {
                sim_subject_find(subject, SIM_FOUND_MISMATCH, SIM_MISMATCH_ASSERTION, text.ptr);
            }
        }
    }
    bool has_any = kinds.count > 0;
    sim_db_names_free(&kinds);
    text_free(&text);
    return has_any;
}

static bool run(const struct sim_subject *subject, struct sim_db_names *variables, char *message,
                size_t size) {
    struct sim_sink_command command =
        sim_subject_command(subject, subject->options->assertion, subject->run);
    struct text output = {0}, errors = {0}, lines = {0};
    char why[420];
    command.errors = &errors;
    int code = sim_sink_command_exit(&command, environment_of(variables), &output, why, sizeof why);
    sim_secrets_mask(command.secrets, output.ptr, output.len);
    text_terminate(&errors);
    text_put(&lines, code == 0 || code == 1 ? text_all(&output) : text_of(""));
    text_add(&lines, "\n");
    text_put(&lines, code == 0 ? text_all(&errors) : text_of("")); /* it must not pass */
    if (code >= 0 && code < FIRST_CODE_OF_SHELL) { /* cmocka returns the number of failures */
        sim_failed_tests(text_all(&output), text_all(&errors), &lines);
    }
    text_terminate(&lines);
    bool has_failures = report_failures(subject, text_all(&lines));
    const char *problem = sim_unfinished_tests(text_all(&output), text_all(&errors));
    bool is_skipped = !has_failures && sim_all_tests_skipped(text_all(&output), text_all(&errors));
    text_free(&lines);
    text_free(&errors);
    text_free(&output);
    if (code == 0 && !has_failures && problem != NULL) {
        snprintf(message, size, "the test's assertions have an error: %s", problem);
        return false;
    }
    if (code != 0 && !has_failures) {
        snprintf(message, size, "the test's assertions have an error%s: %s",
                 code == 1 ? " (a failed one prints a line that begins with " FAIL ")" : "", why);
        return false;
    }
    if (is_skipped) {
        sim_subject_find(subject, SIM_FOUND_STATE_NOT_CHECKED, SIM_UNCHECKED_ASSERTION,
                         "`sink.assert` skipped all of its tests, or has none");
    } else {
        sim_subject_find(subject, SIM_FOUND_ASSERTED, 1, "");
    }
    return true;
}

bool sim_run_assertions(const struct sim_subject *subject, const struct sim_feed *records,
                        char *message, size_t size) {
    if (records == NULL) {
        return true;
    }
    struct sim_db_names variables = {0};
    struct sim_feed events = last_events_of(records);
    char *folder = cli_scratch_folder();
    bool good = folder != NULL && provide(&variables, "RECORDS", folder, records) &&
                provide(&variables, "LAST_EVENTS", folder, &events) &&
                (subject->documents.ptr == NULL || provide_documents(&variables, folder, subject));
    if (good) {
        set_sink(&variables, subject);
        good = run(subject, &variables, message, size);
    } else {
        snprintf(message, size, "cannot write the records for sink.assert in %s (TMPDIR): %s",
                 sim_scratch_root(), strerror(errno));
    }
    if (folder != NULL) {
        cli_remove_folder(folder);
    }
    sim_db_names_free(&variables);
    free(events.records);
    free(folder);
    return good;
}
