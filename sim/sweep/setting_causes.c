/* See setting_causes.h. */
#include "sim/sweep/setting_causes.h"

#include "reports/fields.h"
#include "reports/result_json.h"
#include "sim/base/memory.h"
#include "sim/sweep/halving.h"

#include <stdlib.h>
#include <string.h>

struct cli_setting_trial {
    struct cli_trial trial;
    struct cli_setting_trial *next;
};

struct question {
    struct cli_setting_search *search;
    const struct wg_why_subject *subject;
    json_t *answer;
    json_t *entries; /* of the answer's `settings`, by choice */
};

/* What a nemesis drew names brokers and partitions that another shape may lack. */
static bool is_suspect(void *ctx, const struct sim_setting *setting) {
    const struct question *question = ctx;
    if (setting->kind == SIM_SETTING_EXPORTER) {
        return wg_why_is_other_exporter(question->subject, setting->name);
    }
    return setting->kind != SIM_SETTING_OF_SHAPE ||
           !question->search->trials->original->scenario->nemesis.on;
}

/* NULL if it may not run. The checks after a scenario change no figure, but may change a limit. */
static const struct cli_trial *trial_for(const struct question *question, const char *choice,
                                         bool has_other_seed) {
    struct cli_setting_search *search = question->search;
    bool is_brief = question->subject->figure != nullptr;
    struct cli_setting_trial *made = search->made;
    for (; made != nullptr; made = made->next) {
        if (strcmp(made->trial.choice, choice) == 0 && made->trial.is_brief == is_brief &&
            made->trial.has_other_seed == has_other_seed) {
            return made->trial.was_run ? &made->trial : nullptr;
        }
    }
    made = sim_must_alloc(sizeof *made);
    *made = (struct cli_setting_trial){{.what = SIM_OMIT_SETTINGS,
                                        .choice = sim_must_copy(choice),
                                        .is_brief = is_brief,
                                        .has_other_seed = has_other_seed},
                                       search->made};
    search->made = made;
    return search->run(search->ctx, &made->trial) ? &made->trial : nullptr;
}

static json_t *entry_for(const struct sim_settings *settings, const char *choice) {
    json_t *keys = sim_must(json_array());
    const struct sim_setting *last = nullptr;
    CLI_FOR_CHOSEN(one, settings, choice) {
        json_array_append_new(keys, wg_json_text(one->key));
        last = one;
    }
    bool is_single = last != nullptr && json_array_size(keys) == 1;
    const char *kind = !is_single                           ? "group"
                       : last->kind == SIM_SETTING_EXPORTER ? "exporter"
                                                            : "setting";
    return sim_must(
        json_pack("{s:s, s:o, s:o, s:o*, s:s*}", "kind", kind, "name",
                  wg_json_text(cli_choice_phrase(settings, choice).text), "keys", keys, "stated",
                  is_single && last->value != nullptr ? wg_json_text(last->value) : nullptr,
                  "default", is_single ? last->standard : nullptr));
}

static enum cli_effect try_without(void *ctx, const char *choice) {
    struct question *question = ctx;
    const struct cli_trial *trial = trial_for(question, choice, false);
    if (trial == nullptr) {
        return CLI_EFFECT_NOT_TRIED;
    }
    json_t *entry = entry_for(&question->search->settings, choice);
    json_object_set(question->entries, choice, entry);
    const struct wg_run_result *result = cli_trial_result(question->search->trials, trial);
    wg_why_add_setting_trial(question->answer, entry, question->subject, result);
    return wg_why_is_cure(entry, question->subject)        ? CLI_EFFECT_CURE
           : wg_why_is_unchanged(entry, question->subject) ? CLI_EFFECT_NONE
                                                           : CLI_EFFECT_OTHER;
}

/* A setting changes the run from its start, so a fault may meet a better moment by chance, and the
 * seed was chosen for being the worst. Another seed must therefore show an effect too. */
static void confirm(void *ctx, const char *choice) {
    struct question *question = ctx;
    const struct cli_trials *trials = question->search->trials;
    json_t *entry = json_object_get(question->entries, choice);
    if (wg_why_depends_on_faults(question->answer)) {
        const struct cli_trial *with = trial_for(question, "-", true);
        const struct cli_trial *without = trial_for(question, choice, true);
        bool recurs = with != nullptr && without != nullptr &&
                      wg_why_is_better(question->subject, cli_trial_result(trials, with),
                                       cli_trial_result(trials, without));
        json_object_set_new(entry, "recurs", json_boolean(recurs));
        if (!recurs) {
            return;
        }
    }
    json_object_set_new(entry, "is_cause", json_true());
    json_object_set_new(entry, "curves",
                        cli_trial_curves(trial_for(question, choice, false), question->answer));
}

static struct cli_halving halving_for(struct question *question) {
    return (struct cli_halving){&question->search->settings, is_suspect, try_without, confirm,
                                question};
}

uint32_t cli_setting_suspects(struct cli_setting_search *search,
                              const struct wg_why_subject *subject) {
    struct question question = {.search = search, .subject = subject};
    struct cli_halving halving = halving_for(&question);
    return cli_suspect_count(&halving);
}

bool cli_add_setting_causes(struct cli_setting_search *search, const struct wg_why_subject *subject,
                            json_t *answer) {
    struct question question = {search, subject, answer, sim_must(json_object())};
    struct cli_halving halving = halving_for(&question);
    json_object_set_new(answer, "settings", json_array());
    bool is_complete = cli_halve(&halving);
    for (const struct cli_setting_trial *made = search->made; made != nullptr; made = made->next) {
        is_complete = is_complete && made->trial.was_run;
    }
    json_decref(question.entries);
    return is_complete;
}

void cli_setting_search_done(struct cli_setting_search *search) {
    while (search->made != nullptr) {
        struct cli_setting_trial *made = search->made;
        search->made = made->next;
        cli_trial_done(&made->trial);
        free(made);
    }
    sim_settings_done(&search->settings);
}
