/* Finds the settings because of which the disks fill without an outage, by estimating again with
 * their defaults. What describes the hardware, and what advice.c computes, stays as it is. */
#include "sim/base/exit_codes.h"
#include "sim/base/memory.h"
#include "sim/scenario/scenario_load.h"
#include "sim/scenario/writer.h"
#include "sim/sweep/capacity/answer.h"
#include "sim/sweep/halving.h"
#include "sim/sweep/progress.h"
#include "sim/world/spec/cluster_request.h"

#include <stdlib.h>
#include <string.h>

/* The short runs do not depend on these. */
#define MODELLED_KEYS "cluster.snapshotPeriod cluster.distributionInterval"

struct search {
    struct capacity_answer *answer;
    struct sim_settings settings;
    int64_t deadline_ns;
    int status;
};

static bool disks_fill(const struct sim_scenario *scenario, const struct capacity_forecast *f) {
    const struct sim_cluster_options *cluster = &scenario->cluster;
    return f->is_overloaded || f->full_without_outage >= 0 ||
           f->steady_at_most > (double)cluster->disk_bytes - (double)sim_disk_reserve(cluster);
}

/* User-supplied code is not run again. */
static bool may_blame_exporters(const struct capacity_answer *answer) {
    const struct capacity_forecast *f = &answer->forecast;
    bool may = f->is_overloaded || f->held[CAPACITY_EXPORTERS] > f->held[CAPACITY_SNAPSHOTS];
    for (uint32_t e = 0; e < answer->scenario->exporter_count; e++) {
        may = may && sim_exporter_is_simulated(&answer->scenario->exporters[e]);
    }
    return may;
}

static bool is_suspect(void *ctx, const struct sim_setting *setting) {
    const struct capacity_answer *answer = ((const struct search *)ctx)->answer;
    if (setting->kind == SIM_SETTING_ARGUMENT || setting->kind == SIM_SETTING_EXPORTER) {
        return may_blame_exporters(answer);
    }
    return sim_is_listed(MODELLED_KEYS, setting->key) && !answer->forecast.is_overloaded;
}

static enum cli_effect effect_of(const struct search *search, const struct sim_scenario *other,
                                 const struct capacity_rates *rates) {
    const struct capacity_answer *answer = search->answer;
    bool is_comparable = capacity_is_linear(rates) && rates->problem.text[0] == '\0' &&
                         rates->rejected < answer->rates.rejected + CAPACITY_NOTABLE_REJECTIONS;
    if (!is_comparable) {
        return CLI_EFFECT_OTHER;
    }
    struct capacity_forecast f = capacity_forecast_of(other, rates, 0);
    bool is_cured = answer->forecast.is_overloaded ? !f.is_overloaded : !disks_fill(other, &f);
    bool is_worse =
        rates->exported < 0.9 * answer->rates.exported || f.steady > answer->forecast.steady;
    return is_cured ? CLI_EFFECT_CURE : is_worse ? CLI_EFFECT_OTHER : CLI_EFFECT_NONE;
}

static enum cli_effect measure_again(struct search *search, const struct sim_scenario *other) {
    struct capacity_rates rates = {};
    int64_t time_left = search->deadline_ns - cli_monotonic_ns();
    search->status = capacity_measure_log(other, time_left, &rates);
    bool was_stopped = search->status != CLI_OK || cli_monotonic_ns() >= search->deadline_ns;
    enum cli_effect effect = was_stopped ? CLI_EFFECT_NOT_TRIED : effect_of(search, other, &rates);
    capacity_rates_done(&rates);
    return effect;
}

static enum cli_effect try_without(void *ctx, const char *choice) {
    struct search *search = ctx;
    struct sim_scenario *other = sim_scenario_without(search->answer->scenario, choice, nullptr);
    bool needs_runs = false;
    CLI_FOR_CHOSEN(one, &search->settings, choice) {
        needs_runs |= one->kind != SIM_SETTING_OF_CLUSTER;
    }
    enum cli_effect effect = CLI_EFFECT_OTHER;
    if (other != nullptr && (other->exporter_count > 0 || !needs_runs)) {
        struct capacity_rates rates = search->answer->rates;
        rates.first_snapshots = nullptr; /* they depend on the period */
        if (needs_runs) { /* a short run would take what was left out from that file again */
            free(other->exporters_from);
            other->exporters_from = nullptr;
        }
        other->cluster = sim_initial_cluster(&other->cluster);
        effect = needs_runs ? measure_again(search, other) : effect_of(search, other, &rates);
    }
    sim_scenario_free(other);
    return effect;
}

static struct capacity_change change_of(const struct sim_setting *setting,
                                        struct wg_phrase reason) {
    bool is_exporter = setting->kind == SIM_SETTING_EXPORTER;
    const char *standard = setting->standard != nullptr ? setting->standard : "its default";
    const char *name = setting->kind != SIM_SETTING_OF_CLUSTER ? setting->name
                                                               : setting->name + strlen("cluster.");
    return (struct capacity_change){setting->key, name,
                                    wg_phrase("%s", is_exporter ? "configured" : setting->value),
                                    wg_phrase("%s", is_exporter ? "removed" : standard), reason};
}

/* An exporter is only blamed as a whole if no setting is a cause. */
static void add_cause(void *ctx, const char *choice) {
    struct search *search = ctx;
    struct capacity_causes *causes = &search->answer->causes;
    bool is_first = causes->count == 0, changes_settings = false;
    CLI_FOR_CHOSEN(one, &search->settings, choice) {
        changes_settings |= one->kind != SIM_SETTING_EXPORTER;
    }
    if (!changes_settings && causes->has_setting) {
        return;
    }
    const char *purpose = search->answer->forecast.is_overloaded ? "so that exporting keeps up"
                                                                 : "so that the disks last";
    struct wg_phrase reason =
        wg_phrase("%s; then estimate again", is_first ? purpose : "as an alternative");
    CLI_FOR_CHOSEN(one, &search->settings, choice) {
        if (causes->count < CAPACITY_CAUSES) {
            causes->changes[causes->count++] = change_of(one, reason);
        }
    }
    if (is_first) {
        causes->names = cli_choice_phrase(&search->settings, choice);
        causes->is_one_setting = changes_settings && causes->count == 1;
    }
    causes->has_setting |= changes_settings;
}

int capacity_find_causes(struct capacity_answer *answer, int64_t deadline_ns) {
    const struct capacity_forecast *f = &answer->forecast;
    bool is_known_cause = capacity_log_is_held(&answer->rates) || f->rejects_from_start;
    bool has_problem = f->is_overloaded ||
                       (disks_fill(answer->scenario, f) && capacity_note_against_size(answer) == 0);
    if (!capacity_is_linear(&answer->rates) || is_known_cause || !has_problem) {
        return CLI_OK;
    }
    struct search search = {answer, sim_settings_of(answer->scenario), deadline_ns, CLI_OK};
    struct cli_halving halving = {&search.settings, is_suspect, try_without, add_cause, &search};
    answer->causes.suspects = cli_suspect_count(&halving);
    answer->causes.is_incomplete = !cli_halve(&halving);
    answer->causes.settings = sim_must_alloc(sizeof search.settings);
    *answer->causes.settings = search.settings;
    return search.status;
}

struct wg_phrase capacity_causes_phrase(const struct capacity_answer *answer) {
    const struct capacity_causes *causes = &answer->causes;
    const char *outcome = answer->forecast.is_overloaded ? "exporting keeps up" : "the disks last";
    const struct capacity_change *only = causes->changes;
    if (causes->count > 0) {
        return causes->is_one_setting ? wg_phrase("%s is %s; with the default, %s",
                                                  causes->names.text, only->from.text, outcome)
                                      : wg_phrase("%s without %s", outcome, causes->names.text);
    }
    if (causes->is_incomplete) {
        return wg_phrase("unknown, because the experiments need a larger --time-budget");
    }
    return causes->suspects == 0
               ? (struct wg_phrase){""}
               : wg_phrase("no cause was found by leaving out %s",
                           causes->suspects == 1
                               ? "1 setting or exporter"
                               : wg_phrase("%u settings and exporters", causes->suspects).text);
}

void capacity_causes_done(struct capacity_causes *causes) {
    if (causes->settings != nullptr) {
        sim_settings_done(causes->settings);
    }
    free(causes->settings);
}
