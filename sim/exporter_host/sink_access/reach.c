/* Collects what an exporter's entry names (reach.h). */
#include "sim/exporter_host/sink_access/reach.h"

#include "sim/os/files.h"
#include "sim/os/secrets/environment.h"
#include "sim/sinks/database/database.h"
#include "sim/sinks/database/private/private_servers.h"
#include "sim/sinks/tcp_proxy/destination.h"
#include "sim/world/spec/scenario.h"

#include <jansson.h>
#include <stdlib.h>
#include <strings.h>

/* What ends a path in a command, a list or a URL. */
#define DELIMITERS " \t\r\n\"',;:=?&<>|()"

static void add_line(struct text *lines, const char *line) {
    char *whole = cli_text("\n%s\n", line);
    if (strstr(text_terminate(lines), whole) == nullptr) {
        text_add(lines, whole);
    }
    free(whole);
}

static void add_expanded(struct text *lines, const char *text) {
    if (text != nullptr) {
        char *expanded = sim_env_expand(text, SIM_ENV_PLAIN);
        add_line(lines, expanded);
        free(expanded);
    }
}

static bool ends_with(text_view name, const char *end) {
    size_t len = strlen(end);
    return name.len >= len && strncasecmp(name.ptr + name.len - len, end, len) == 0;
}

/* Whether a key, an option or a URL's scheme says that its value is a path. */
static bool announces_path(text_view name) {
    static const char *const ends[] = {"dir",    "dirs",    "directory", "directories",
                                       "folder", "folders", "path",      "paths"};
    bool is_found = text_is(name, "file");
    for (size_t i = 0; i < sizeof ends / sizeof ends[0]; i++) {
        is_found |= ends_with(name, ends[i]);
    }
    return is_found;
}

/* `folder` may be NULL, for that of this process. Many words, such as the name of a table, equal
 * that of a folder by chance. */
static void add_path(struct sim_reach *reach, const char *folder, text_view word,
                     bool is_announced) {
    if (word.len > 0 && word.len < PATH_MAX) {
        bool is_relative = word.ptr[0] != '/' && folder != nullptr;
        bool is_path = is_announced || memchr(word.ptr, '/', word.len) != nullptr;
        char *path = cli_text("%s%s%.*s", is_relative ? folder : "", is_relative ? "/" : "",
                              TEXT_ARG(word));
        sim_db_names_add(is_path ? &reach->paths : &reach->words, path);
        free(path);
    }
}

static void add_paths(struct sim_reach *reach, const char *folder, const char *text,
                      bool is_announced) {
    char *expanded = sim_env_expand(text, SIM_ENV_PLAIN);
    text_view previous = {};
    add_path(reach, folder, text_of(expanded), is_announced);
    for (const char *at = expanded; *at != '\0'; at += *at != '\0') {
        text_view word = {at, strcspn(at, DELIMITERS)};
        add_path(reach, folder, word, is_announced || announces_path(previous));
        if (strncmp(at, "///", 3) == 0) { /* sqlite:///NAME is relative */
            add_path(reach, folder, (text_view){at + 3, word.len - 3}, true);
        }
        previous = word.len > 0 ? word : previous;
        at += word.len;
    }
    free(expanded);
}

static bool is_path_option(const json_t *value) {
    const char *word = json_string_value(value);
    return word != nullptr && announces_path(text_of(word));
}

static void add_strings(struct sim_reach *reach, json_t *value, bool is_announced) {
    const char *key;
    json_t *each, *previous = nullptr;
    size_t index;
    if (json_is_string(value)) {
        add_paths(reach, reach->place, json_string_value(value), is_announced);
    }
    json_object_foreach(value, key, each) {
        add_strings(reach, each, announces_path(text_of(key)));
    }
    json_array_foreach(value, index, each) {
        add_strings(reach, each, is_announced || is_path_option(previous));
        previous = each;
    }
}

static void add_value(struct sim_reach *reach, json_t *value) {
    char *text = json_dumps(value, JSON_COMPACT);
    add_expanded(&reach->named, text);
    add_strings(reach, value, false);
    free(text);
}

static void add_args_and_program(struct sim_reach *reach) {
    const struct sim_plugin_exporter *exporter = reach->exporter;
    json_t *args = json_loads(exporter->args_json, JSON_ALLOW_NUL, nullptr);
    json_t *program = json_loads(exporter->program_json, 0, nullptr);
    const char *place = json_string_value(json_object_get(program, "directory"));
    free(reach->place);
    reach->place = place != nullptr ? sim_must_copy(place) : nullptr;
    if (!exporter->entry->from_file) { /* a broker's configuration names its production servers */
        add_expanded(&reach->named, exporter->args_json);
        add_strings(reach, args, false);
    }
    add_value(reach, json_object_get(program, "command"));
    add_value(reach, json_object_get(program, "environment"));
    json_decref(args);
    json_decref(program);
}

static void add_database(struct sim_reach *reach) {
    const struct sim_plugin_exporter *exporter = reach->exporter;
    if (exporter->database != nullptr && exporter->has_proxy) {
        struct sim_tcp_address server = sim_database_url(exporter->database)->address;
        bool is_v6 = strchr(server.host, ':') != nullptr;
        char *address = cli_text(is_v6 ? "[%s]:%u" : "%s:%u", server.host, server.port);
        add_line(&reach->database, address);
        add_expanded(&reach->database, exporter->proxy);
        free(address);
    }
}

void sim_reach_update(struct sim_reach *reach) {
    const struct sim_exporter_options *entry = reach->exporter->entry;
    const char *const commands[] = {entry->contents, entry->state, entry->rows, entry->clear,
                                    entry->assertion};
    for (uint32_t i = 0; i < entry->connects_to.count; i++) {
        add_expanded(&reach->listed, entry->connects_to.items[i]);
    }
    for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++) {
        if (commands[i] != nullptr) {
            add_expanded(&reach->named, commands[i]);
            add_paths(reach, entry->place, commands[i], false);
        }
    }
    add_expanded(&reach->named, entry->url);
    add_expanded(&reach->named, entry->proxy);
    add_database(reach);
    add_args_and_program(reach);
}

char *sim_reach_names(const struct sim_reach *reach) {
    return cli_text("%.*s%.*s", TEXT_ARG(text_all(&reach->listed)),
                    TEXT_ARG(text_all(&reach->named)));
}

/* References to the sink are not replaced in an entry, so they name nothing. */
bool sim_reach_has_outside_server(const struct sim_exporter_options *entry) {
    if (entry == nullptr || entry->url != nullptr || entry->proxy != nullptr ||
        entry->connects_to.count > 0 ||
        (entry->sink.has_server && sim_private_server_recipe(entry->database) == nullptr)) {
        return true;
    }
    const char *const texts[] = {entry->from_file ? nullptr : entry->args_json,
                                 entry->program_json,
                                 entry->contents,
                                 entry->state,
                                 entry->rows,
                                 entry->clear,
                                 entry->assertion};
    struct text all = {};
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        add_expanded(&all, texts[i]);
    }
    bool has_server = sim_destination_any_is_named(text_terminate(&all));
    text_free(&all);
    return has_server;
}

void sim_reach_done(struct sim_reach *reach) {
    text_free(&reach->listed);
    text_free(&reach->named);
    text_free(&reach->database);
    text_free(&reach->accepted);
    sim_db_names_free(&reach->paths);
    sim_db_names_free(&reach->words);
    free(reach->place);
}
