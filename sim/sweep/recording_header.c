/* See recording_header.h. */
#include "sim/sweep/recording_header.h"

#include "reports/phrase.h"
#include "sim/base/release.h"
#include "sim/exporter_host/isolation/plugin_tape.h"
#include "sim/os/files.h"
#include "sim/scenario/migration.h"
#include "sim/scenario/overrides.h"
#include "sim/sweep/run_dir.h"

#include <limits.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#define FLAG(name) offsetof(struct sim_old_behaviour, name)

/* Each flag, and the first release without it. Add a row for every change of a run that a recording
 * would notice. */
static const struct {
    size_t flag;
    uint32_t ended_with;
} old_behaviours[] = {
    {FLAG(continuous_load), SIM_RELEASE(0, 6, 0)},
    {FLAG(orderly_close), SIM_RELEASE_0_11},
    {FLAG(whole_segments), SIM_RELEASE_0_11},
    {FLAG(fixed_flush_phase), SIM_RELEASE_0_11},
    {FLAG(uniform_payloads), SIM_RELEASE_0_11},
    {FLAG(unpaced_ending), SIM_RELEASE_0_11},
    {FLAG(far_guesses), SIM_RELEASE_0_11},
    {FLAG(waits_for_failed_backup), SIM_RELEASE_0_11},
};

/* Earlier formats stand for their releases. */
static uint32_t release_of_choices(const char *path) {
    size_t len = 0;
    char *head = sim_read_text_head(path, 512, &len);
    if (head == nullptr) {
        return 0;
    }
    char *named = strstr(head, CLI_CHOICES_FORMAT);
    uint32_t release = strstr(head, " format 2") != nullptr ? SIM_RELEASE_0_10 : SIM_RELEASE_0_9;
    if (named != nullptr) {
        named[strcspn(named, "\r\n")] = '\0';
        release = sim_release_parse(named + strlen(CLI_CHOICES_FORMAT));
    }
    free(head);
    return release;
}

/* 0 without a recording. */
static uint32_t release_of(const char *answers_path, const char *choices_path) {
    return answers_path != nullptr   ? sim_plugin_tape_release(answers_path)
           : choices_path != nullptr ? release_of_choices(choices_path)
                                     : 0;
}

void cli_use_recorded_defaults(const char *answers_path, const char *choices_path,
                               const char *scenario_path, struct text *overrides) {
    uint32_t release = release_of(answers_path, choices_path);
    if (release == 0 || release >= SIM_RELEASE_0_11) { /* later files name their release */
        return;
    }
    release = release > SIM_RELEASE_0_9 ? release : SIM_RELEASE_0_9;
    if (release < sim_release_of_file(scenario_path)) {
        struct sim_release_name name = sim_release_name(release);
        fprintf(stderr, "waggle: note: the recording has the defaults of %s, so they apply\n",
                name.text);
        sim_overrides_add(overrides, wg_phrase(SIM_WRITTEN_FOR "=%s", name.text).text);
    }
}

/* Recorded responses fit only the load that they were recorded with. Run directories that were
 * written before `verify: sparse` or `light` became a default had another one. The copy of a
 * scenario names these two even where they are the default. */
static void use_recorded_load(const char *answers_path, struct sim_scenario *scenario) {
    bool is_light = scenario->verify == SIM_VERIFY_LIGHT;
    if (answers_path == nullptr || (!is_light && scenario->verify != SIM_VERIFY_SPARSE)) {
        return;
    }
    const char *slash = strrchr(answers_path, '/');
    int folder_len = slash == nullptr ? 0 : (int)(slash - answers_path) + 1;
    char *run_dir = cli_text("%.*s../../..", folder_len, answers_path), copy[PATH_MAX];
    cli_run_dir_scenario(run_dir, scenario->name, copy, sizeof copy);
    size_t len = 0;
    char *text = cli_file_bytes(copy, &len);
    static const char sparse[] = "\nverify: sparse", light[] = "\nverify: light";
    if (text != nullptr && memmem(text, len, light, strlen(light)) == nullptr) {
        bool was_sparse = memmem(text, len, sparse, strlen(sparse)) != nullptr;
        scenario->verify = was_sparse ? SIM_VERIFY_SPARSE : SIM_VERIFY_FULL;
    }
    free(text);
    free(run_dir);
}

static bool limits_backup_age(const struct sim_scenario *scenario) {
    bool found = false;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        const struct sim_expect_options *own = &scenario->expects[i];
        found |= own->kind == SIM_EXPECT_FIGURE && strcmp(own->figure, "backupAge") == 0;
    }
    return found;
}

void cli_use_recorded_behaviour(const char *answers_path, const char *choices_path,
                                struct sim_scenario *scenario) {
    uint32_t release = release_of(answers_path, choices_path);
    if (release == 0) {
        return;
    }
    /* 0.11 ran a scenario for an earlier release much as 0.10 did, and its header hides that. */
    if (release >= SIM_RELEASE_0_11 && release < SIM_RELEASE_0_12 &&
        scenario->defaults_of[0] != '\0') {
        release = SIM_RELEASE_0_10;
    }
    for (size_t i = 0; i < SIM_COUNT_OF(old_behaviours); i++) {
        *(bool *)((char *)&scenario->old + old_behaviours[i].flag) =
            release < old_behaviours[i].ended_with;
    }
    scenario->old.waits_for_failed_backup &= !limits_backup_age(scenario);
    use_recorded_load(answers_path, scenario);
}
