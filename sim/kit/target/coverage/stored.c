/* Stores the code coverage of a card's shard, and adds up that of several. Paths are stored
 * relative to the working directory, which may differ between the jobs. */
#include "sim/kit/target/coverage/coverage.h"

#include "reports/result_json.h"
#include "sim/scenario/paths.h"

#include <stdlib.h>
#include <unistd.h>

static json_t *stored_path(const char *path) { return wg_json_text(kit_coverage_short_path(path)); }

/* To be freed. */
static char *loaded_path(const char *stored) {
    char *here = sim_path_folder_of("");
    char *path = access(stored, F_OK) == 0 ? sim_path_join(here, stored) : sim_must_copy(stored);
    free(here);
    return path;
}

/* Its path, and a digit for each line. */
static json_t *store_file(const struct kit_lcov_file *file) {
    struct text digits = {0};
    for (size_t number = 0; number < file->lines.len; number++) {
        text_format(&digits, "%u", kit_lcov_line(file, number));
    }
    json_t *pair = json_pack("[os]", stored_path(file->path), text_terminate(&digits));
    text_free(&digits);
    return pair;
}

json_t *kit_coverage_store(const struct kit_coverage *coverage) {
    if (!coverage->is_wanted) {
        return json_null();
    }
    json_t *files = sim_must(json_array()), *handlers = json_deep_copy(coverage->handlers);
    for (size_t i = 0; i < coverage->lines.count; i++) {
        json_array_append_new(files, store_file(&coverage->lines.files[i]));
    }
    for (size_t i = 0; i < json_array_size(handlers); i++) {
        json_t *handler = json_array_get(handlers, i);
        json_object_set_new(handler, "file",
                            stored_path(json_string_value(json_object_get(handler, "file"))));
    }
    return json_pack("{so so so* sO*}", "problem", wg_json_text(coverage->problem), "files", files,
                     "handlers", handlers, "unmeasured", coverage->unmeasured);
}

static bool add_file(struct kit_lcov *lines, json_t *pair) {
    const char *stored, *digits;
    if (json_unpack(pair, "[ss]", &stored, &digits) != 0 ||
        digits[strspn(digits, "01234567")] != '\0') {
        return false;
    }
    char *path = loaded_path(stored);
    kit_lcov_add(lines, path, digits);
    free(path);
    return true;
}

/* Keeps `sorted` in order, and free of duplicates. */
static bool add_names(json_t *sorted, const json_t *names) {
    for (size_t i = 0; i < json_array_size(names); i++) {
        json_t *name = json_array_get(names, i);
        size_t at = 0;
        if (!json_is_string(name)) {
            return false;
        }
        while (at < json_array_size(sorted) &&
               strcmp(json_string_value(json_array_get(sorted, at)), json_string_value(name)) < 0) {
            at++;
        }
        if (!json_equal(json_array_get(sorted, at), name)) {
            json_array_insert(sorted, at, name);
        }
    }
    return true;
}

static bool share(const json_t *a, const json_t *b, const char *key) {
    return json_equal(json_object_get(a, key), json_object_get(b, key));
}

/* The entry for the same handler, which is appended if there is none. */
static json_t *entry_for(json_t *handlers, json_t *new) {
    for (size_t i = 0; i < json_array_size(handlers); i++) {
        json_t *old = json_array_get(handlers, i);
        if (share(old, new, "file") && share(old, new, "line") && share(old, new, "catches")) {
            return old;
        }
    }
    json_array_append(handlers, new);
    return new;
}

static bool add_handler(json_t *handlers, json_t *stored) {
    const char *file, *catches;
    int line;
    if (json_unpack(stored, "{ss si ss}", "file", &file, "line", &line, "catches", &catches) != 0) {
        return false;
    }
    char *path = loaded_path(file);
    json_t *new = sim_must(json_pack("{so si ss s[]}", "file", wg_json_text(path), "line", line,
                                     "catches", catches, "caught"));
    bool good = add_names(json_object_get(entry_for(handlers, new), "caught"),
                          json_object_get(stored, "caught"));
    json_decref(new);
    free(path);
    return good;
}

bool kit_coverage_add(struct kit_coverage *coverage, const json_t *stored) {
    const json_t *files = json_object_get(stored, "files");
    const json_t *handlers = json_object_get(stored, "handlers");
    const json_t *unmeasured = json_object_get(stored, "unmeasured");
    const char *problem = json_string_value(json_object_get(stored, "problem"));
    if (!json_is_array(files)) {
        return json_is_null(stored);
    }
    coverage->is_wanted = true;
    if (problem != NULL && coverage->problem == NULL) {
        coverage->problem = sim_must_copy(problem);
    }
    if (handlers != NULL && coverage->handlers == NULL) {
        coverage->handlers = sim_must(json_array());
    }
    if (unmeasured != NULL && coverage->unmeasured == NULL) {
        coverage->unmeasured = sim_must(json_array());
    }
    bool good = add_names(coverage->unmeasured, unmeasured);
    for (size_t i = 0; good && i < json_array_size(files); i++) {
        good = add_file(&coverage->lines, json_array_get(files, i));
    }
    for (size_t i = 0; good && i < json_array_size(handlers); i++) {
        good = add_handler(coverage->handlers, json_array_get(handlers, i));
    }
    return good;
}
