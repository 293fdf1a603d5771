/* Recognises the folder of an earlier command, and lists the files with fixed names. */
#include "sim/kit/card/out_folder.h"

#include "sim/kit/summary/card.h"
#include "sim/kit/target/command.h"
#include "sim/kit/card/shards/shard.h"
#include "sim/os/files.h"
#include "sim/sweep/run_dir_guard.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define TARGET_FILE "target.yaml"
#define FIXED_NAMES                                                                                \
    TARGET_FILE, KIT_COMMAND_OUTPUT, KIT_CARD_FILE, "card-summary.txt", "finding.life",            \
        "finding.txt", KIT_UNREACHED_FILE

static bool has_file(const char *folder, const char *name) {
    char *path = cli_text("%s/%s", folder, name);
    bool exists = access(path, F_OK) == 0;
    free(path);
    return exists;
}

/* A command that stops before its first run leaves only this scenario. */
static bool has_generated_target(const char *folder) {
    size_t len;
    char *path = cli_text("%s/" TARGET_FILE, folder), *text = cli_file_bytes(path, &len);
    const char *name = "\nname: " KIT_COMMAND_TARGET "\n", *duration = "\nduration: 1s\n";
    bool is_generated = text != NULL && memmem(text, len, name, strlen(name)) != NULL &&
                        memmem(text, len, duration, strlen(duration)) != NULL;
    free(text);
    free(path);
    return is_generated;
}

/* As after a CI job has restored them without the scenarios. */
static bool has_only_reports(const char *folder) {
    struct sim_listing files = sim_list_folder(folder, SIM_BY_BYTES);
    bool has_scenario = false;
    for (size_t i = 0; files.names != NULL && i < files.count; i++) {
        has_scenario |= kit_is_scenario_file(files.names[i]);
    }
    free(files.names);
    return !has_scenario && has_file(folder, KIT_CARD_FILE) && has_file(folder, "card-summary.txt");
}

bool kit_out_folder_open(const char *folder, bool has_coverage) {
    static const char *const usual[] = {FIXED_NAMES, NULL};
    static const char *const with_coverage[] = {FIXED_NAMES, "lcov.info", "jacoco.exec", NULL};
    bool is_ours = has_generated_target(folder) || has_file(folder, KIT_SHARD_FILE) ||
                   (has_file(folder, TARGET_FILE) && has_file(folder, KIT_COMMAND_OUTPUT)) ||
                   has_only_reports(folder);
    return cli_out_folder_open(folder, is_ours, has_coverage ? with_coverage : usual);
}
