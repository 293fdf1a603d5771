/* See inputs.h. */
#include "sim/kit/fuzzer/libfuzzer/inputs.h"

#include "sim/base/exit_codes.h"
#include "sim/base/utf16.h"
#include "sim/kit/fuzzer/libfuzzer/records.h"
#include "sim/kit/target/command.h"
#include "sim/kit/target/input.h"
#include "sim/os/files.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <sys/stat.h>

static bool is_folder(const char *path) {
    struct stat info;
    return stat(path, &info) == 0 && S_ISDIR(info.st_mode);
}

static bool is_regular(const char *path) {
    struct stat info;
    return stat(path, &info) == 0 && S_ISREG(info.st_mode);
}

/* A file with the name of a note is an input too if it begins like one. */
static bool is_input(const char *path) {
    static const char *const others[] = {".*", "*.bpmn", "*.md", "*.txt"};
    bool is_other = false;
    if (kit_is_scenario_file(path) || is_folder(path)) {
        return false;
    }
    for (uint32_t i = 0; i < KIT_COUNT(others); i++) {
        is_other |= fnmatch(others[i], basename(path), 0) == 0;
    }
    size_t len = 0;
    char *start =
        is_other && is_regular(path) ? sim_read_text_head(path, KIT_LIFE_BYTES, &len) : NULL;
    bool is_life = start != NULL && kit_is_life((text_view){start, len});
    free(start);
    return !is_other || is_life;
}

static bool visit_file(const char *path, bool (*visit)(void *, const char *, text_view),
                       void *ctx) {
    struct stat info;
    size_t len = 0;
    const char *problem = stat(path, &info) != 0          ? strerror(errno)
                          : !S_ISREG(info.st_mode)        ? "it is not a regular file"
                          : info.st_size > KIT_LIFE_BYTES ? "an input has at most 512 KiB"
                                                          : NULL;
    char *bytes = problem == NULL ? sim_read_file(path, KIT_LIFE_BYTES, &len) : NULL;
    if (bytes == NULL) {
        cli_usage_error("cannot read %s: %s", path, problem != NULL ? problem : strerror(errno));
        return false;
    }
    size_t text_len = 0;
    char *text = sim_utf8_copy((text_view){bytes, len}, &text_len);
    bool is_text = text != NULL && kit_resembles_life((text_view){text, text_len});
    bool continues =
        visit(ctx, path, is_text ? (text_view){text, text_len} : (text_view){bytes, len});
    free(text);
    free(bytes);
    return continues;
}

bool kit_visit_inputs(const char *path, bool (*visit)(void *ctx, const char *path, text_view input),
                      void *ctx) {
    struct sim_listing files = sim_list_folder(path, SIM_BY_BYTES);
    if (files.names == NULL && is_folder(path)) {
        cli_usage_error("cannot read %s: %s", path, strerror(errno));
        return false;
    }
    bool continues =
        files.names != NULL || kit_is_scenario_file(path) || visit_file(path, visit, ctx);
    for (size_t i = 0; files.names != NULL && i < files.count && continues; i++) {
        char *file = cli_text("%s/%s", path, files.names[i]);
        continues = !is_input(file) || visit_file(file, visit, ctx);
        free(file);
    }
    free(files.names);
    return continues;
}

/* --- checking --------------------------------------------------------------------------------- */

struct checker {
    const struct kit_target *target;
    struct kit_input_census *census;
};

static bool has_life_name(const char *path) { return fnmatch("*.life", path, FNM_CASEFOLD) == 0; }

static bool check_life(const struct kit_target *target, const char *path, text_view input) {
    struct kit_life life;
    struct sim_stand_in record;
    char why[KIT_LIFE_WHY_BYTES];
    if (!kit_life_parse(input, &life, why)) {
        const char *problem = sim_encoding_or_line_problem(input);
        cli_usage_error("%s: %s%s", path, problem != NULL ? "line 1: " : "",
                        problem != NULL ? problem : why);
        return false;
    }
    for (uint32_t i = 0; i < life.count; i++) {
        if (life.steps[i].verb != KIT_LIFE_RECORD) {
            continue;
        }
        if (!kit_life_import(target, life.steps[i].json, &record, why)) {
            cli_usage_error("%s: step %u is not a record: %s", path, i + 1, why);
            return false;
        }
        free(record.memory);
    }
    return true;
}

/* A damaged life must not pass for the random bytes of 0.7. */
static bool check_input(void *ctx, const char *path, text_view input) {
    const struct checker *checker = ctx;
    checker->census->count++;
    if (has_life_name(path) || kit_resembles_life(input)) {
        return check_life(checker->target, path, input);
    }
    if (checker->census->old_count++ == 0) {
        checker->census->first_old = wg_phrase("%s", path);
    }
    return true;
}

/* It may lie in the corpus, and has generated scenarios. */
static bool is_output_folder(const char *folder) {
    char *path = cli_text("%s/" KIT_COMMAND_TARGET ".yaml", folder);
    bool is_output = is_regular(path);
    free(path);
    return is_output;
}

/* Symbolic links to folders are followed, but only so far. */
static bool has_inputs(const char *folder, int depth) {
    if (is_output_folder(folder)) {
        return false;
    }
    struct sim_listing files = sim_list_folder(folder, SIM_BY_BYTES);
    bool has_any = false;
    for (size_t i = 0; !has_any && i < files.count; i++) {
        char *path = cli_text("%s/%s", folder, files.names[i]);
        has_any = files.names[i][0] != '.' &&
                  (is_folder(path) ? depth > 0 && has_inputs(path, depth - 1)
                                   : kit_is_scenario_file(path) || is_input(path));
        free(path);
    }
    free(files.names);
    return has_any;
}

static struct wg_phrase find_subfolder(const char *folder) {
    enum { DEPTH = 4 };
    struct sim_listing files = sim_list_folder(folder, SIM_BY_BYTES);
    struct wg_phrase found = {""};
    for (size_t i = 0; found.text[0] == '\0' && i < files.count; i++) {
        char *path = cli_text("%s/%s", folder, files.names[i]);
        if (files.names[i][0] != '.' && has_inputs(path, DEPTH)) {
            found = wg_phrase("%s", path);
        }
        free(path);
    }
    free(files.names);
    return found;
}

bool kit_check_inputs(const struct kit_target *target, const char *path,
                      struct kit_input_census *ret_census) {
    *ret_census = (struct kit_input_census){.subfolder = find_subfolder(path)};
    return kit_visit_inputs(path, check_input, &(struct checker){target, ret_census});
}
