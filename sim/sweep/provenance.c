/* Reads the plans of run directories leniently: those of every version are of interest here. */
#include "sim/sweep/provenance.h"

#include "sim/base/release.h"
#include "sim/base/version.h"
#include "sim/os/files.h"
#include "sim/sweep/fingerprint.h"
#include "sim/sweep/recording_header.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/sweep_plan.h"

#include <inttypes.h>
#include <jansson.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define MAY_DIFFER "a seed reproduces a run within one version only, so this run may differ"

/* The plan of the run directory that holds `path`, or NULL. */
static json_t *plan_around(const char *path) {
    /* The directory itself, its results, and the files that it keeps for scenarios and runs. */
    static const char *const subfolders[] = {"", "", "/scenarios/", NULL, "/runs/"};
    char *real = realpath(path, NULL);
    size_t len = real == NULL ? 0 : strlen(real);
    json_t *plan = NULL;
    for (size_t up = 0; up < sizeof subfolders / sizeof subfolders[0] && len > 0 && !plan; up++) {
        if (subfolders[up] != NULL &&
            strncmp(real + len, subfolders[up], strlen(subfolders[up])) == 0) {
            char *file = cli_text("%.*s/" CLI_RUN_DIR_MARK, (int)len, real);
            plan = json_load_file(file, 0, NULL);
            free(file);
        }
        len = (size_t)((char *)memrchr(real, '/', len) - real);
    }
    free(real);
    return plan;
}

json_t *cli_variation_of(const char *run_dir) {
    json_t *plan = cli_is_run_dir(run_dir) ? plan_around(run_dir) : NULL;
    json_t *variation = json_incref(json_object_get(plan, "variation"));
    json_decref(plan);
    return variation;
}

static const char *text_at(const json_t *object, const char *key) {
    const char *text = json_string_value(json_object_get(object, key));
    return text == NULL ? "" : text;
}

/* `build` is empty if it is not known. */
static bool warn_about_build(const char *path, const char *version, const char *build) {
    uint64_t ours = cli_fingerprint_build();
    if (strcmp(version, CLI_VERSION) != 0) {
        fprintf(stderr, "waggle: warning: %s was written by version %.20s and this is %s; %s\n",
                path, version, CLI_VERSION, MAY_DIFFER);
        return true;
    }
    if (build[0] != '\0' && strtoull(build, NULL, 16) != ours) {
        fprintf(stderr,
                "waggle: warning: %s was written by another build of version %s (%.16s, this is "
                "%016" PRIx64 "); this run may differ if their sources do\n",
                path, CLI_VERSION, build, ours);
        return true;
    }
    return false;
}

bool cli_warn_about_run_dir(const char *path) {
    json_t *plan = plan_around(path);
    const char *version = text_at(plan, "version");
    bool warned = version[0] != '\0' && warn_about_build(path, version, text_at(plan, "build"));
    json_decref(plan);
    return warned;
}

/* A replay may be given the scenario as it was written, or the copy in the run directory. */
char *cli_choices_header(const struct sim_scenario *scenario, const char *run_dir) {
    char copy[PATH_MAX];
    if (run_dir != NULL) {
        cli_run_dir_scenario(run_dir, scenario->name, copy, sizeof copy);
    }
    return cli_text("# waggle %s build %016" PRIx64 "\n"
                    "# scenario %s file %016" PRIx64 " copy %016" PRIx64 CLI_CHOICES_FORMAT "%s\n",
                    CLI_VERSION, cli_fingerprint_build(), scenario->name,
                    cli_fingerprint_file(scenario->path),
                    cli_fingerprint_file(run_dir != NULL ? copy : scenario->path),
                    sim_simulator_name().text);
}

void cli_warn_about_choices(const char *path, const struct sim_scenario *scenario) {
    char head[512], version[32], build[32], name[128], file[32], copy[32];
    size_t len = 0;
    char *bytes =
        sim_is_special_file(path) ? NULL : sim_read_text_head(path, sizeof head - 1, &len);
    snprintf(head, sizeof head, "%.*s", (int)len, bytes == NULL ? "" : bytes);
    free(bytes);
    if (sscanf(head, " # waggle %31s build %31s # scenario %127s file %31s copy %31s", version,
               build, name, file, copy) != 5) {
        if (len > 0 && !cli_warn_about_run_dir(path)) {
            fprintf(stderr,
                    "waggle: warning: %s does not name its build and scenario, as files of version "
                    "0.1.0 do not; this run may differ from the recorded one\n",
                    path);
        }
        return;
    }
    warn_about_build(path, version, build);
    uint64_t hash = cli_fingerprint_file(scenario->path);
    if (strcmp(name, scenario->name) != 0) {
        fprintf(stderr, "waggle: warning: %s was recorded with the scenario %s, not %s\n", path,
                name, scenario->name);
    } else if (hash != strtoull(file, NULL, 16) && hash != strtoull(copy, NULL, 16)) {
        fprintf(stderr, "waggle: warning: the scenario %s has changed since %s was recorded\n",
                scenario->path, path);
    }
}

static bool differs(const json_t *a, const json_t *b, const char *key) {
    const char *left = text_at(a, key), *right = text_at(b, key);
    return left[0] != '\0' && right[0] != '\0' && strcmp(left, right) != 0;
}

static const json_t *scenario_named(const json_t *plan, const char *name) {
    const json_t *list = json_object_get(plan, "scenarios");
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (strcmp(text_at(json_array_get(list, i), "name"), name) == 0) {
            return json_array_get(list, i);
        }
    }
    return NULL;
}

/* The `inputs` of a plan without `base_files` may include those files. */
static bool has_comparable_inputs(const json_t *a, const json_t *b) {
    return (json_object_get(a, "base_files") == NULL) == (json_object_get(b, "base_files") == NULL);
}

void cli_print_provenance_changes(const char *before, const char *after, FILE *out) {
    json_t *old_plan = plan_around(before), *new_plan = plan_around(after);
    const json_t *list = json_object_get(old_plan, "scenarios");
    bool same_version = !differs(old_plan, new_plan, "version"); /* else fingerprints differ */
    if (same_version && differs(old_plan, new_plan, "build")) {
        fprintf(out, "build: %.16s -> %.16s\n", text_at(old_plan, "build"),
                text_at(new_plan, "build"));
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *first = json_array_get(list, i);
        const char *name = text_at(first, "name");
        const json_t *second = scenario_named(new_plan, name);
        if (differs(first, second, "hash")) {
            fprintf(out, "scenario %s: its file has changed\n", name);
        }
        if (cli_changed_base_file(first, second) != NULL) {
            fprintf(out, "scenario %s: its base file %s has changed\n", name,
                    cli_changed_base_file(first, second));
        }
        if (same_version && has_comparable_inputs(first, second) &&
            differs(first, second, "inputs")) {
            fprintf(out, "scenario %s: its exporter code or BPMN files have changed\n", name);
        }
    }
    json_decref(old_plan);
    json_decref(new_plan);
}
