/* Collects what the estimates assume or leave out, and in which direction each figure may err. */
#include "sim/sweep/capacity/answer.h"

#include "sim/base/memory.h"
#include "sim/run/cluster/costs.h"
#include "sim/sweep/capacity/variant.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define NOTABLE_LOAD 0.8   /* of the export rate */
#define NOTABLE_STATE 0.02 /* of the steady disk use */

constexpr enum sim_caveat_effect SAME = SIM_EFFECT_NONE;
constexpr enum sim_caveat_effect UP = SIM_EFFECT_HIGHER;
constexpr enum sim_caveat_effect DOWN = SIM_EFFECT_LOWER;
constexpr enum sim_caveat_effect ANY = SIM_EFFECT_UNKNOWN;

/* Disk use, longest outage, catch-up, duplicates, sink. */
typedef const enum sim_caveat_effect effects[SIM_CAVEAT_FIGURES];
static effects no_effect = {SAME, SAME, SAME, SAME, SAME};
static effects any_effect = {ANY, ANY, ANY, ANY, ANY};
static effects more_disk = {UP, DOWN, SAME, SAME, SAME};
static effects more_load = {UP, DOWN, UP, UP, UP};
static effects less_load = {DOWN, UP, DOWN, DOWN, DOWN};
static effects less_backlog = {DOWN, UP, DOWN, SAME, SAME};
static effects other_catch_up = {SAME, SAME, ANY, SAME, SAME};

/* A name such as disk.size keeps its spelling. */
static struct wg_phrase sentence_of(const char *text) {
    bool is_word = text[strspn(text, "abcdefghijklmnopqrstuvwxyz")] == ' ';
    bool has_stop = text[0] != '\0' && text[strlen(text) - 1] == '.';
    return wg_phrase("%s%s", is_word ? wg_sentence(text).text : text, has_stop ? "" : ".");
}

/* Caveats are often fragments; deployment_scenario.c writes those with a label. */
static struct wg_phrase caveat_sentence(const char *text) {
    static const char *const labels[][2] = {{"; ignored", "The estimate ignores"},
                                            {"; not read", "Waggle could not read"}};
    for (size_t i = 0; i < sizeof labels / sizeof labels[0]; i++) {
        const char *label = strstr(text, labels[i][0]);
        if (label != NULL) {
            return wg_phrase("%s %.*s%s.", labels[i][1], (int)(label - text), text,
                             label + strlen(labels[i][0]));
        }
    }
    bool is_sentence = isupper((unsigned char)text[0]) && text[strlen(text) - 1] == '.';
    return is_sentence || strncmp(text, "warning: ", 9) == 0
               ? wg_sentence(sentence_of(text).text)
               : sentence_of(wg_phrase("the estimate assumes %s", text).text);
}

static void add(struct capacity_answer *answer, effects on, const char *text) {
    answer->notes =
        sim_must(realloc(answer->notes, (answer->note_count + 1) * sizeof *answer->notes));
    struct capacity_note *note = &answer->notes[answer->note_count++];
    note->text = wg_phrase("%s", text);
    note->sentence = sentence_of(text);
    note->caveat = NULL;
    memcpy(note->effects, on, sizeof note->effects);
}

static void add_measurement_notes(struct capacity_answer *answer) {
    const struct capacity_rates *rates = &answer->rates;
    if (rates->is_sparse) {
        add(answer, any_effect,
            "the short runs had too few instances to measure the growth of the log reliably; "
            "estimate with a higher rate for an upper bound");
    }
    if (rates->rejected >= CAPACITY_NOTABLE_REJECTIONS) {
        add(answer, more_load,
            wg_phrase("backpressure rejects %.0f %% of new instances even without an outage; the "
                      "figures are for the load that is accepted", 100 * rates->rejected).text);
    }
    if (sim_exceeds_published_rate(&answer->scenario->cluster, rates->instances)) {
        add(answer, less_load, sim_published_rate_phrase(&answer->scenario->cluster).text);
    }
}

static void add_state_notes(struct capacity_answer *answer) {
    const struct capacity_state *state = &answer->rates.state;
    if (answer->forecast.full_in_years > 0) {
        add(answer, more_disk, "the state never levels off; the figures are for the first year");
    }
    if (state->unsimulated > NOTABLE_STATE * answer->forecast.steady &&
        answer->forecast.steady > 0) {
        add(answer, no_effect,
            wg_phrase("the exact run has %s less state per broker, because %s",
                      capacity_size(state->unsimulated).text,
                      state->is_stated ? "it does not simulate the stated lifetime"
                                       : "a simulated instance is smaller than a real one").text);
    }
}

static void add_workload_notes(struct capacity_answer *answer) {
    const struct sim_scenario *scenario = answer->scenario;
    bool ramps = false, differs = false, bursts = false, changes = false;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        const struct sim_workload_options *one = &scenario->workloads[i];
        ramps = ramps || one->ramp > 0;
        differs = differs || one->from != scenario->workloads[0].from ||
                  one->until != scenario->workloads[0].until;
        bursts = bursts || one->burst_size > 0;
        changes = changes || one->redeploy > 0;
    }
    if (ramps) {
        add(answer, less_load, "a workload with `ramp` always runs at its highest rate");
    }
    if (differs) {
        add(answer, any_effect,
            "the workloads that create most instances together run all the time, and any others "
            "are left out");
    }
    if (bursts) {
        add(answer, (effects){UP, DOWN, UP, UP, SAME}, "bursts are spread evenly");
    }
    if (changes) {
        add(answer, any_effect,
            "`redeploy` counts only as far as it occurs in the short runs");
    }
}

static void add_event_notes(struct capacity_answer *answer) {
    const struct sim_scenario *scenario = answer->scenario;
    if (scenario->nemesis.on || scenario->fault_count > 1 ||
        (scenario->fault_count == 1 && !capacity_is_outage(&scenario->faults[0]))) {
        add(answer, (effects){UP, DOWN, UP, UP, SAME},
            "the scenario's faults are left out; the figures are for one outage or one failed "
            "broker");
    }
    if (scenario->step_count > 0) {
        add(answer, (effects){ANY, ANY, ANY, UP, ANY},
            "the scenario's steps are left out");
    }
}

static void add_full_disk_notes(struct capacity_answer *answer) {
    const struct sim_cluster_options *cluster = &answer->scenario->cluster;
    const struct capacity_forecast *f = &answer->forecast;
    double room = (double)cluster->disk_bytes - (double)sim_disk_reserve(cluster);
    if (f->full_without_outage < 0 && f->steady_at_most > room) {
        add(answer, (effects){SAME, DOWN, ANY, SAME, SAME},
            "the disks can fill up even without an outage");
    }
    if (f->is_unguarded && f->peak > room) {
        add(answer, other_catch_up,
            "disk.freeSpace.processing is less than a segment, or disk monitoring is off; a leader "
            "whose disk is full then steps down, and exporting may never resume");
    }
    if (!f->fills_disk && f->catch_up >= 0 && f->peak > room) {
        uint32_t effect = f->catch_up < f->catch_up_with_room ? ANY : DOWN;
        add(answer, (effects){SAME, SAME, effect, SAME, SAME},
            "the disks can fill up while exporters catch up, which stops the load");
    }
    if (f->is_borderline && !f->is_overloaded) {
        add(answer, (effects){SAME, ANY, SAME, SAME, SAME},
            "instances arrive and snapshots begin at random times, which decides when the disks "
            "are full");
    }
}

static void add_backup_notes(struct capacity_answer *answer) {
    const struct sim_cluster_options *cluster = &answer->scenario->cluster;
    if (answer->forecast.has_slow_backups) {
        add(answer, more_disk,
            wg_phrase("at %s/s (cluster.backup.bandwidth), a backup takes more than half of its "
                      "interval; each upload then enlarges the next, possibly without limit",
                      wg_size(cluster->store.bytes_per_second).text).text);
    } else if (cluster->store.on != 0 && cluster->store.every > 0) {
        bool continuous = cluster->store.continuous != 0;
        add(answer, more_disk,
            wg_phrase("every backup succeeds, at %s/s (cluster.backup.bandwidth); %s",
                      wg_size(cluster->store.bytes_per_second).text,
                      continuous ? "each one that fails holds the log for another interval"
                                 : "a snapshot during a backup frees no space").text);
    }
}

static void add_write_limit_notes(struct capacity_answer *answer) {
    const struct sim_cluster_options *cluster = &answer->scenario->cluster;
    if (answer->forecast.held[CAPACITY_BACKUPS] > 0 &&
        capacity_is_at_write_limit(cluster, &answer->rates)) {
        add(answer, more_disk,
            "the write limit can reject the record that confirms a backup; the worst case allows "
            "for one such backup, but not for two in a row");
    }
    if (cluster->write_limit.enabled != 0 && cluster->write_limit.ramp_up > 0) {
        add(answer, less_load,
            "the lower write limit during a new leader's `rampUp` is left out");
    }
}

static void add_export_notes(struct capacity_answer *answer) {
    const struct sim_scenario *scenario = answer->scenario;
    const struct capacity_rates *rates = &answer->rates;
    const struct wg_write_limit_options *limit = &scenario->cluster.write_limit;
    bool has_records = false, has_sizes = false;
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        has_records = has_records || capacity_receives_records(scenario, rates, e);
        has_sizes = has_sizes || rates->exporters[e].sink.state == WG_GROWTH_MEASURED;
    }
    if (limit->enabled != 0 && limit->throttled != 0) {
        add(answer, less_backlog,
            "write throttling lowers the load while exporters are behind, which only the exact "
            "run can simulate");
    }
    if (!has_records) {
        add(answer, less_backlog,
            "the filters pass hardly any records, and an outage holds the log only from the first "
            "that they pass");
    }
    if (rates->exported == 0) {
        add(answer, more_disk,
            "no short run left a backlog that was large enough to measure the export rate; the "
            "sizes assume that exporters keep up");
    } else if (scenario->cluster.export_per_hour == 0) {
        add(answer, other_catch_up,
            "the export rate is a typical one; set cluster.exportRate to the one you measure");
    }
    if (rates->exported > rates->records && rates->records > NOTABLE_LOAD * rates->exported) {
        add(answer, (effects){UP, DOWN, ANY, UP, SAME},
            "the load is close to the export rate, so exporters can fall behind even without an "
            "outage, and the catch-up time is very uncertain");
    }
    if (answer->forecast.is_overloaded && rates->exported > NOTABLE_LOAD * rates->records) {
        add(answer, (effects){ANY, ANY, ANY, SAME, SAME},
            "the load is only just above the export rate, so it is very uncertain when the disks "
            "are full");
    }
    if (has_sizes) {
        add(answer, (effects){SAME, SAME, SAME, SAME, ANY}, WG_SINK_BYTES_NOTE);
    }
}

static void add_wait_notes(struct capacity_answer *answer) {
    for (uint32_t e = 0; e < answer->scenario->exporter_count; e++) {
        if (answer->rates.exporters[e].poll > 0) {
            add(answer, (effects){SAME, SAME, SAME, DOWN, SAME},
                "there are fewer duplicates if the polls of `asyncReplication` always come just "
                "before positions are distributed or saved");
            return;
        }
    }
}

void capacity_add_notes(struct capacity_answer *answer) {
    const struct sim_scenario *scenario = answer->scenario;
    if (answer->rates.problem.text[0] != '\0') {
        add(answer, answer->rates.known ? any_effect : no_effect,
            answer->rates.problem.text);
    }
    if (!answer->rates.known) {
        return;
    }
    for (uint32_t i = 0; i < scenario->caveat_count; i++) {
        const struct sim_caveat *caveat = &scenario->caveats[i];
        add(answer, caveat->effects, caveat->text);
        answer->notes[answer->note_count - 1].sentence = caveat_sentence(caveat->text);
        answer->notes[answer->note_count - 1].caveat = caveat;
    }
    add_measurement_notes(answer);
    add_state_notes(answer);
    add_workload_notes(answer);
    add_event_notes(answer);
    if (capacity_note_against_size(answer) == 0) {
        add_full_disk_notes(answer);
    }
    add_backup_notes(answer);
    add_write_limit_notes(answer);
    if (scenario->exporter_count > 0) {
        add_export_notes(answer);
        add_wait_notes(answer);
    }
    if (answer->forecast.is_shortened) {
        add(answer, no_effect, "the exact run is shortened, and may not reach the peak");
    }
}

static bool undermines(const struct capacity_note *note, enum sim_caveat_figure figure) {
    return note->caveat != NULL && sim_caveat_undermines(note->caveat, figure);
}

uint32_t capacity_note_against(const struct capacity_answer *answer,
                               enum sim_caveat_figure figure) {
    for (uint32_t i = 0; i < answer->note_count; i++) {
        if (undermines(&answer->notes[i], figure)) {
            return i + 1;
        }
    }
    return 0;
}

uint32_t capacity_note_against_disks(const struct capacity_answer *answer) {
    uint32_t note = capacity_note_against(answer, SIM_CAVEAT_DISK);
    return note != 0 ? note : capacity_note_against(answer, SIM_CAVEAT_OUTAGE);
}

/* If disks that are used the same may last for any other time, it is their size that is unknown. */
uint32_t capacity_note_against_size(const struct capacity_answer *answer) {
    for (uint32_t i = 0; i < answer->note_count; i++) {
        const struct capacity_note *note = &answer->notes[i];
        if (undermines(note, SIM_CAVEAT_OUTAGE) && note->effects[SIM_CAVEAT_OUTAGE] == ANY &&
            note->effects[SIM_CAVEAT_DISK] == SAME) {
            return i + 1;
        }
    }
    return 0;
}

struct capacity_forecast capacity_stated_forecast(const struct capacity_answer *answer) {
    struct capacity_forecast f = answer->forecast;
    if (capacity_note_against_size(answer) != 0) {
        f.longest_outage = f.safe_outage = f.full_without_outage = f.catch_up = CAPACITY_UNKNOWN;
        f.rejects_from_start = f.fills_disk = f.is_borderline = false;
        f.ranges[CAPACITY_LONGEST_OUTAGE].is_wide = f.ranges[CAPACITY_CATCH_UP].is_wide = false;
    }
    return f;
}

bool capacity_note_is_decisive(const struct capacity_note *note) {
    return undermines(note, SIM_CAVEAT_DISK) || undermines(note, SIM_CAVEAT_OUTAGE) ||
           undermines(note, SIM_CAVEAT_SINK);
}

static bool affects(const struct capacity_answer *answer, const struct capacity_note *note,
                    uint32_t figure, uint32_t effect) {
    bool is_shown = figure == SIM_CAVEAT_DISK || answer->scenario->exporter_count > 0;
    bool is_at_zero =
        figure == SIM_CAVEAT_OUTAGE && effect == DOWN && answer->forecast.longest_outage == 0;
    return is_shown && !is_at_zero && note->effects[figure] == effect;
}

struct wg_phrase capacity_effects_phrase(const struct capacity_answer *answer,
                                         const struct capacity_note *note) {
    static const char *const names[SIM_CAVEAT_FIGURES] = {
        "disk use", "longest outage", "catch-up time", "number of duplicates", "sink size"};
    static const char *const directions[] = {"", "be higher", "be lower", "differ"};
    struct wg_phrase phrase = {""};
    for (uint32_t effect = UP; effect <= ANY; effect++) {
        const char *affected[SIM_CAVEAT_FIGURES];
        uint32_t count = 0;
        for (uint32_t i = 0; i < SIM_CAVEAT_FIGURES; i++) {
            if (affects(answer, note, i, effect)) {
                affected[count++] = names[i];
            }
        }
        if (count == SIM_CAVEAT_FIGURES) {
            affected[0] = "figures";
            count = 1;
        }
        for (uint32_t i = 0; i < count; i++) {
            wg_phrase_add(&phrase, "%s%s", i == 0 ? " The real " : wg_joint(i, count), affected[i]);
        }
        if (count > 0) {
            wg_phrase_add(&phrase, " may %s.", directions[effect]);
        }
    }
    return phrase;
}
