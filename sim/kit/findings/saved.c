/* See saved.h. */
#include "sim/kit/findings/saved.h"

#include "reports/findings/failure.h"
#include "sim/base/version.h"
#include "sim/scenario/migration.h"
#include "sim/base/text.h"
#include "sim/kit/findings/needs.h"
#include "sim/os/files.h"
#include "sim/scenario/scenario_dump.h"
#include "sim/scenario/yaml_write.h"
#include "sim/sweep/shrink/shrinking.h"
#include "sim/world/spec/storage.h"
#include "waggle/base/hash.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

/* A failure that one run in four has is then missed by one replay in a thousand. */
enum { FLAKY_REPLAYS = 24 };

static void remove_unchanged(json_t *args, json_t *usual) {
    const char *name;
    json_t *value;
    json_object_foreach(usual, name, value) {
        if (json_equal(json_object_get(args, name), value)) {
            json_object_del(args, name);
        } else {
            remove_unchanged(json_object_get(args, name), value);
        }
    }
}

/* The keys in which the plan's exporter differs from the target. */
static void put_changes(const struct sim_scenario *found, const struct kit_target *target,
                        FILE *out) {
    json_t *args = json_loads(found->exporters->args_json, JSON_ALLOW_NUL, NULL);
    json_t *usual = json_loads(target->exporter->args_json, JSON_ALLOW_NUL, NULL);
    remove_unchanged(args, usual);
    if (json_object_size(args) > 0) {
        char *json = sim_must(json_dumps(args, JSON_COMPACT));
        fputs("    args: ", out);
        sim_yaml_write_json(json, found->secrets, out);
        fputc('\n', out);
        free(json);
    }
    if (found->exporters->selects_by.count > target->exporter->selects_by.count) {
        fputs("    sink: { selectsBy: [" SIM_ALWAYS_SELECTABLE "] }\n", out);
    }
    json_decref(usual);
    json_decref(args);
}

/* In a dump, all that belongs to a key or an entry is indented further. */
static char *text_of_finding(const struct sim_scenario *found, const struct kit_target *target) {
    char *dump = sim_scenario_text(found, NULL);
    struct text text = {0};
    FILE *out = sim_must(open_memstream(&text.ptr, &text.len));
    size_t deepest = SIZE_MAX;
    for (text_view rest = text_of(dump), before = TEXT_NONE; rest.len > 0;) {
        text_view line = text_cut(&rest, '\n');
        size_t depth = strspn(line.ptr, " ");
        if (text_is(line, "services:")) {
            deepest = 0;
        } else if (depth <= deepest) {
            fprintf(out, "%.*s\n", TEXT_ARG(line));
            deepest = SIZE_MAX;
        }
        if (text_is(before, "exporters:")) {
            put_changes(found, target, out);
            deepest = depth;
        }
        before = line;
    }
    free(dump);
    fclose(out);
    return text.ptr;
}

/* A new release must not rename the findings that users have saved, so its line is replaced. */
static uint32_t hash_of_finding(const char *text) {
    static const char line[] = SIM_WRITTEN_FOR ": " CLI_VERSION "\n";
    const char *at = strstr(text, line);
    char *neutral = cli_text("%.*s" SIM_WRITTEN_FOR ": 0.11.0\n%s", (int)(at - text), text,
                             at + strlen(line));
    uint64_t hash = wg_hash_bytes(neutral, strlen(neutral), 0);
    free(neutral);
    return (uint32_t)hash;
}

char *kit_save_finding(const struct kit_command *command, const struct cli_job *job,
                       const char *invariant) {
    struct sim_scenario found = *job->scenario;
    char *needs = kit_needs_of(&found, true);
    char neutral[] = "finding";
    found.name = neutral; /* the number of its run must not change the hash */
    found.description = cli_text("Is %s still violated? Inputs: %s", invariant, needs);
    found.origin = NULL;
    found.cluster.date_ms = command->target.source->cluster.date_ms; /* it must not age */
    found.finding_seed = job->seed;
    found.finding_replays = wg_is_flaky(&job->result) ? FLAKY_REPLAYS : found.finding_replays;
    char *unnamed = text_of_finding(&found, &command->target);
    found.name = cli_text("%s-%08" PRIx32, invariant, hash_of_finding(unnamed));
    char *text = text_of_finding(&found, &command->target);
    char *path = cli_text("%s/%s.yaml", command->save, found.name);
    bool is_new = cli_make_folders(command->save) && cli_create_file(path, text, strlen(text));
    if (is_new ? !cli_shrink_write_bpmn(&found, NULL, path) : access(path, F_OK) != 0) {
        fprintf(stderr, "waggle: cannot save the finding as %s: %s\n", path, strerror(errno));
        free(path);
        path = NULL;
    }
    free(text);
    free(unnamed);
    free(found.name);
    free(found.description);
    free(needs);
    return path;
}
