/* Fills the folder of a merged card (merge.h), so that its commands and links need no shard. */
#include "sim/kit/card/shards/merge.h"

#include "reports/text.h"
#include "sim/kit/card/out_folder.h"
#include "sim/kit/findings/confirmation.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/os/own_files.h"
#include "sim/scenario/move_copy.h"
#include "sim/sweep/reporters.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/run_dir_guard.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdlib.h>

/* A copied scenario is read to adjust its paths, which must not protect it as an input. */
static bool write_into(const struct kit_command *command, const char *name, text_view bytes) {
    char *path = cli_text("%s/%s", command->folder, name);
    bool is_written = sim_own_claim(path) && cli_replace_file(path, bytes.ptr, bytes.len);
    if (!is_written && errno != EEXIST) {
        fprintf(stderr, "waggle: cannot write %s: %s\n", path, strerror(errno));
    }
    free(path);
    return is_written;
}

static void append_file(const char *folder, const char *name, struct text *out) {
    size_t len;
    char *path = cli_text("%s/%s", folder, name), *bytes = cli_file_bytes(path, &len);
    if (bytes != NULL) {
        text_put(out, (text_view){bytes, len});
    }
    free(bytes);
    free(path);
}

static bool copy_files(const struct kit_command *command, const char *shard, const char *pattern) {
    struct sim_listing listing = sim_list_folder(shard, SIM_BY_BYTES);
    bool good = true;
    for (size_t i = 0; good && i < listing.count; i++) {
        struct text bytes = {0};
        if (fnmatch(pattern, listing.names[i], 0) == 0) {
            append_file(shard, listing.names[i], &bytes);
        }
        good = bytes.len == 0 ||
               write_into(command, listing.names[i], (text_view){bytes.ptr, bytes.len});
        text_free(&bytes);
    }
    free(listing.names);
    return good;
}

/* The readers of LCOV and JaCoCo files add up repeated entries. */
static bool join_coverage(const struct kit_command *command, const struct cli_shards *shards,
                          const char *name) {
    struct text all = {0};
    bool is_measured = command->coverage.is_wanted && command->coverage.problem == NULL;
    for (uint32_t i = 0; is_measured && i < shards->count; i++) {
        append_file(shards->dirs[i].path, name, &all);
    }
    bool good = all.len == 0 || write_into(command, name, (text_view){all.ptr, all.len});
    text_free(&all);
    return good;
}

static bool may_use(const char *folder) {
    char *path = sim_output_path(folder);
    struct sim_listing listing = sim_list_folder(path, SIM_BY_BYTES);
    bool is_free = listing.count == 0 || cli_is_merged(&kit_shard_format, path);
    if (!is_free) {
        cli_usage_error("--out %s is neither empty nor a merged card", folder);
    }
    free(listing.names);
    free(path);
    return is_free;
}

bool kit_merged_folder_make(struct kit_command *command, const struct cli_shards *shards) {
    char *folder =
        command->out == NULL || may_use(command->out) ? cli_run_dir_new(command->out) : NULL;
    if (folder == NULL) {
        return false;
    }
    snprintf(command->folder, sizeof command->folder, "%s", folder);
    free(folder);
    bool good = cli_out_folder_open(command->folder) && kit_claim_card(command) &&
                write_into(command, KIT_SHARD_FILE, text_of("{\"merged\":true}\n"));
    for (uint32_t i = 0; good && i < shards->count; i++) {
        char *path = cli_text("%s/" KIT_SHARD_FILE, shards->dirs[i].path);
        sim_input_add(path);
        free(path);
        good = copy_files(command, shards->dirs[i].path, "*.bpmn");
    }
    return good &&
           (command->junit == NULL || cli_can_write_file(command->junit, SIM_OUTPUT_JUNIT)) &&
           (command->html == NULL || cli_can_write_file(command->html, SIM_OUTPUT_HTML)) &&
           join_coverage(command, shards, "lcov.info") &&
           join_coverage(command, shards, "jacoco.exec");
}

static bool copy_scenario(const struct kit_command *command, const char *shard,
                          const struct sim_scenario *scenario) {
    char *pattern = cli_text("%s.*", scenario->name);
    bool good = copy_files(command, shard, pattern);
    char *moved = good ? sim_moved_copy_text(scenario->path) : NULL;
    good = good && (moved == NULL || write_into(command, basename(scenario->path), text_of(moved)));
    free(moved);
    free(pattern);
    return good;
}

static bool copy_run(const struct kit_command *command, const char *shard,
                     struct kit_case_result *result) {
    char *from = cli_run_dir_of_run(shard, &result->job.result);
    char *to = cli_run_dir_of_run(command->folder, &result->job.result);
    bool good = cli_copy_folder(from, to);
    if (!good) {
        fprintf(stderr, "waggle: cannot copy %s to %s: %s\n", from, to, strerror(errno));
    }
    cli_remove_files(to, WG_PAGE_FILE); /* its commands name the shard's folder */
    if (good && result->verdict == WG_FAILED && result->cause.first == NULL &&
        result->job.has_sequence) {
        result->cause.folder = sim_must_copy(to);
    }
    free(to);
    free(from);
    return good;
}

bool kit_merged_folder_add(const struct kit_command *command, const char *shard,
                           struct kit_case_result *result) {
    if (result->job.result.scenario == NULL) {
        return true;
    }
    struct sim_scenario *scenario = sim_must_zeros(sizeof *scenario); /* only its name and path */
    scenario->name = sim_must_copy(result->job.result.scenario);
    scenario->path = cli_text("%s/%s.yaml", command->folder, scenario->name);
    result->job.scenario = scenario;
    bool good = cli_run_dir_claim_runs(command->folder, scenario->name) &&
                copy_scenario(command, shard, scenario) && copy_run(command, shard, result);
    result->repeat = kit_command_repeat_line(command, &result->job);
    result->replay = result->verdict == WG_FAILED ? kit_replay_line(command, &result->job) : NULL;
    return good;
}
