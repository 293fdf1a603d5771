/* See halving.h. */
#include "sim/sweep/halving.h"

#include "sim/base/memory.h"

#include <jansson.h>
#include <stdlib.h>

#define SETTINGS_NAMED 3u

struct search {
    const struct cli_halving *halving;
    json_t *effects; /* by choice */
    bool was_stopped;
};

struct group {
    const uint32_t *numbers;
    uint32_t count;
};

static struct group first_half(struct group group) {
    return (struct group){group.numbers, group.count / 2};
}

static struct group second_half(struct group group) {
    return (struct group){group.numbers + group.count / 2, group.count - group.count / 2};
}

static void mark(char *choice, struct group group, bool is_chosen) {
    for (uint32_t i = 0; i < group.count; i++) {
        choice[group.numbers[i]] = is_chosen ? SIM_CHOSEN : '-';
    }
}

static enum cli_effect effect_of(struct search *search, const char *choice) {
    if (json_object_get(search->effects, choice) == nullptr && !search->was_stopped) {
        enum cli_effect effect = search->halving->try_without(search->halving->ctx, choice);
        search->was_stopped = effect == CLI_EFFECT_NOT_TRIED;
        json_object_set_new(search->effects, choice, json_integer(effect));
    }
    return (enum cli_effect)json_integer_value(json_object_get(search->effects, choice));
}

/* `choice` is a cure, and has the whole group. Takes out what it does not need. */
static void narrow(struct search *search, char *choice, struct group group) {
    const struct group halves[] = {first_half(group), second_half(group)};
    for (size_t i = 0; group.count > 1 && i < SIM_COUNT_OF(halves); i++) {
        mark(choice, halves[i], false);
        if (effect_of(search, choice) != CLI_EFFECT_CURE) {
            mark(choice, halves[i], true);
            narrow(search, choice, halves[i]);
        }
    }
}

/* Returns whether it has found a cause. */
static bool examine(struct search *search, struct group group) {
    if (group.count == 0) {
        return false;
    }
    char *choice = sim_choice_new(search->halving->settings);
    mark(choice, group, true);
    enum cli_effect effect = effect_of(search, choice);
    bool has_cause = false;
    if (group.count > 1 && effect > CLI_EFFECT_NONE) {
        has_cause = examine(search, first_half(group));
        has_cause |= examine(search, second_half(group));
    }
    if (!has_cause && effect == CLI_EFFECT_CURE) {
        narrow(search, choice, group);
        has_cause = group.count == 1 || !search->was_stopped;
        if (has_cause) {
            search->halving->found(search->halving->ctx, choice);
        }
    }
    free(choice);
    return has_cause;
}

uint32_t cli_suspect_count(const struct cli_halving *halving) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < halving->settings->count; i++) {
        count += halving->is_suspect(halving->ctx, &halving->settings->all[i]);
    }
    return count;
}

/* Another shape changes every figure, and would hide the others. So each has its own run. */
bool cli_halve(const struct cli_halving *halving) {
    const struct sim_setting *all = halving->settings->all;
    uint32_t *numbers = sim_must_zeros((halving->settings->count + 1) * sizeof *numbers);
    struct search search = {halving, sim_must(json_object()), false};
    uint32_t count = 0;
    for (uint32_t i = 0; i < halving->settings->count; i++) {
        if (all[i].kind != SIM_SETTING_OF_SHAPE && halving->is_suspect(halving->ctx, &all[i])) {
            numbers[count++] = all[i].number;
        }
    }
    examine(&search, (struct group){numbers, count});
    for (uint32_t i = 0; i < halving->settings->count; i++) {
        if (all[i].kind == SIM_SETTING_OF_SHAPE && halving->is_suspect(halving->ctx, &all[i])) {
            examine(&search, (struct group){&all[i].number, 1});
        }
    }
    json_decref(search.effects);
    free(numbers);
    return !search.was_stopped;
}

struct wg_phrase cli_setting_phrase(const struct sim_setting *setting) {
    if (setting->kind == SIM_SETTING_EXPORTER) {
        return wg_phrase("the exporter %s", setting->name);
    }
    return setting->owner != nullptr ? wg_phrase("%s of %s", setting->name, setting->owner)
                                     : wg_phrase("%s", setting->name);
}

struct wg_phrase cli_choice_phrase(const struct sim_settings *settings, const char *choice) {
    uint32_t count = 0, named = 0;
    CLI_FOR_CHOSEN(one, settings, choice) {
        count++;
    }
    struct wg_phrase text = {""};
    CLI_FOR_CHOSEN(one, settings, choice) {
        if (named < SETTINGS_NAMED) {
            wg_phrase_add(&text, "%s%s", wg_joint(named++, count), cli_setting_phrase(one).text);
        }
    }
    if (count > named) {
        wg_phrase_add(&text, " and %u more", count - named);
    }
    return text;
}
