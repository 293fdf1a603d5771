/* See series.h. */
#include "sim/kit/cases/generator/series.h"

#include "sim/kit/cases/generator/feedback.h"
#include "sim/kit/cases/generator/hints.h"
#include "sim/kit/target/hostile.h"
#include "sim/kit/cases/order.h"

#include <inttypes.h>
#include <stdlib.h>

enum { SURVEY, BROAD, FIRST_DRAWN }; /* numbers of plans */
enum { MIX, HISTORY, VALUES, FAULTS, RECORDS, STREAMS };
enum { STREAM_BYTES = 512, NAME_BYTES = 64 };
enum { LEAST_LAG = 4, NEW_PROCESSES_EVERY = 64 };

struct pending {
    struct kit_plan plan;
    struct kit_hint_origin origin;
    struct pending *next;
};

struct kit_series {
    struct kit_command *command;
    const char *name;
    enum kit_variation variation;
    uint64_t made, taken;
    struct pending *oldest, *newest;
    struct wg_run_result survey; /* only its counters */
    struct kit_hints hints;
};

struct streams {
    uint8_t bytes[STREAMS][STREAM_BYTES];
    struct kit_input of[STREAMS];
};

static uint32_t rank_of(const char *name) {
    for (uint32_t i = 0; i < kit_family_count; i++) {
        if (strcmp(kit_families[i].name, name) == 0) {
            return kit_families[i].rank;
        }
    }
    return kit_case_named(name)->rank;
}

bool kit_may_draw(const struct kit_draw *draw, const char *name) {
    return (draw->skipped == NULL || !kit_is_listed(draw->skipped, name)) &&
           (!draw->is_quick || kit_is_quick(rank_of(name)));
}

/* --- one plan --------------------------------------------------------------------------------- */

static bool has_hints(const struct kit_series *series) {
    return series->command->target.feedback != NULL && !series->command->target.log_only;
}

/* On how many runs the next plan depends. */
static uint64_t runs_needed(const struct kit_series *series) {
    uint64_t lag = LEAST_LAG + series->made / 8;
    if (series->made < FIRST_DRAWN) {
        return 0;
    }
    return has_hints(series) && series->made > lag ? series->made - lag : 1;
}

/* These oracles need further reference runs. */
static void draw_contract(const struct kit_draw *draw, const struct kit_history *history,
                          struct kit_input *input, json_t *keys) {
    if (!kit_target_can_repeat(draw->target)) {
        return;
    }
    if (history->partitions > 1 && kit_may_draw(draw, "partition-order")) {
        KIT_SET(keys, "contract: partitionOrder");
    } else if (kit_one_in(input, 8) && kit_may_draw(draw, "batch-ends")) {
        KIT_SET(keys, "contract: batchEnds");
    }
}

static void draw_records(const struct kit_draw *draw, struct streams *streams, struct pending *p) {
    if (!kit_one_in(&streams->of[MIX], 5)) {
        kit_draw_values(draw, &p->origin.history, &streams->of[VALUES], p->plan.rewrite);
    } else if (kit_one_in(&streams->of[MIX], 2) && kit_may_draw(draw, "every-type") &&
               kit_may_draw_any_value(draw)) {
        p->plan.records = kit_records_of_other_types(draw->target, &streams->of[RECORDS]);
    }
}

/* Returns whether the hint is new, and should be tried without anything else. */
static bool follow_hint(struct kit_series *series, const struct kit_draw *draw,
                        struct streams *streams, struct pending *p) {
    struct kit_hint *hint = kit_hints_next(&series->hints, runs_needed(series));
    if (hint == NULL || (!kit_hint_is_fresh(hint) && !kit_one_in(&streams->of[MIX], 3))) {
        return false;
    }
    if (kit_hint_is_fresh(hint)) {
        p->origin.history = kit_hint_history(hint);
    }
    p->origin.rewrite = kit_hint_use(hint, draw, &p->origin.history, &streams->of[VALUES]);
    json_decref(p->plan.rewrite);
    p->plan.rewrite = json_deep_copy(p->origin.rewrite);
    return hint->uses <= 2;
}

static void draw_plan(struct kit_series *series, uint64_t number, struct pending *p) {
    const struct kit_command *command = series->command;
    struct kit_draw draw = {&command->target, &series->survey, command->skip, command->is_quick,
                            false};
    struct streams streams;
    struct kit_input *mix = &streams.of[MIX];
    for (uint64_t i = 0; i < STREAMS; i++) {
        uint64_t seed = wg_hash_mix(wg_hash_mix(command->seed, 0), number * STREAMS + i);
        streams.of[i] = kit_input_of_seed(seed, streams.bytes[i], STREAM_BYTES);
    }
    draw.may_be_slow = kit_one_in(mix, 8) && number >= KIT_CARD_PLANS;
    p->plan = (struct kit_plan){
        .seed = 1 + kit_choose(mix, 256),
        .rewrite = json_array(),
        .may_store_nothing = number != SURVEY || command->target.steady_unselected > 0,
        .checks_leaks = command->target.checks_leaks && kit_may_draw(&draw, "leaks")};
    enum kit_history_kind kind = number == SURVEY  ? KIT_HISTORY_SURVEY
                                 : number == BROAD ? KIT_HISTORY_BROAD
                                                   : KIT_HISTORY_DRAWN;
    p->origin.history = kit_draw_history(&draw, kind, &streams.of[HISTORY]);
    bool is_plain =
        number < FIRST_DRAWN || (number % 2 == 0 && follow_hint(series, &draw, &streams, p));
    kit_plan_history(draw.target, &p->origin.history, &p->plan);
    if (!is_plain && !draw.target->log_only) {
        draw_records(&draw, &streams, p);
    }
    if (!is_plain && kit_one_in(mix, 8)) {
        draw_contract(&draw, &p->origin.history, mix, p->plan.keys);
    } else if (!is_plain) {
        kit_draw_faults(&draw, &p->origin.history, &streams.of[FAULTS], &p->plan);
    }
}

/* The survey, the broad history with each variant, and then the numbered plans. */
static void draw_next(struct kit_series *series, struct pending *p) {
    const json_t *variants = series->command->target.variants;
    uint64_t count = series->variation == KIT_VARY_NONE ? 0 : json_array_size(variants);
    uint64_t run = series->made;
    uint64_t number = run == 0 ? SURVEY : run <= count ? BROAD : run - count;
    bool varies_all = series->variation == KIT_VARY_ALL;
    draw_plan(series, number + (varies_all && run > count), p);
    if (count > 0 && run > 0 && (run <= count || varies_all)) {
        p->plan.variant = json_array_get(variants, (run - 1) % count);
    } else if (count > 0 && number >= KIT_CARD_PLANS && number % 3 == 0) {
        p->plan.variant = json_array_get(variants, wg_hash_mix(number, 0) % count);
    }
}

/* --- the series ------------------------------------------------------------------------------- */

struct kit_series *kit_series_new(struct kit_command *command, const char *name,
                                  enum kit_variation variation) {
    struct kit_series *series = sim_must_alloc(sizeof *series);
    *series = (struct kit_series){.command = command, .name = name, .variation = variation};
    return series;
}

static struct kit_plan remove_oldest(struct kit_series *series) {
    struct pending *p = series->oldest;
    struct kit_plan plan = p->plan;
    series->oldest = p->next;
    json_decref(p->origin.rewrite);
    free(p);
    return plan;
}

void kit_series_free(struct kit_series *series) {
    while (series->oldest != NULL) {
        struct kit_plan plan = remove_oldest(series);
        kit_plan_done(&plan);
    }
    wg_run_result_done(&series->survey);
    kit_hints_done(&series->hints);
    free(series);
}

bool kit_series_must_wait(const struct kit_series *series) {
    return series->taken < runs_needed(series);
}

static void name_run(const struct kit_series *series, uint64_t run, char name[static NAME_BYTES]) {
    snprintf(name, NAME_BYTES, "%s-%" PRIu64, series->name, run + 1);
}

bool kit_series_next(struct kit_series *series, struct cli_job *ret_job) {
    char name[NAME_BYTES];
    struct pending *p = sim_must_zeros(sizeof *p);
    draw_next(series, p);
    p->origin.run = series->made++;
    *(series->oldest == NULL ? &series->oldest : &series->newest->next) = p;
    series->newest = p;
    name_run(series, p->origin.run, name);
    if (has_hints(series)) {
        kit_feedback_request(&series->command->target, name);
    }
    bool is_made = kit_command_job(series->command, &p->plan, name, true, ret_job);
    ret_job->is_fresh = series->made % NEW_PROCESSES_EVERY == 0;
    return is_made;
}

static void keep_counters(struct wg_run_result *copy, const struct wg_run_result *result) {
    copy->counters = sim_must_zeros(result->counter_count * sizeof *copy->counters);
    copy->counter_count = result->counter_count;
    for (uint32_t i = 0; i < result->counter_count; i++) {
        copy->counters[i].name = sim_must_copy(result->counters[i].name);
        copy->counters[i].value = result->counters[i].value;
    }
}

/* The exporter has seen the new text, but a further change must name the one in the log. */
static void restore_original(json_t *report, const json_t *rewrite) {
    for (size_t i = 0; i < json_array_size(rewrite); i++) {
        const json_t *change = json_array_get(rewrite, i);
        if (json_integer_value(json_object_get(change, "kind")) == SIM_REWRITE_TEXT &&
            json_equal(json_object_get(change, "value"), json_object_get(report, "seen"))) {
            json_object_set(report, "seen", json_object_get(change, "name"));
            return;
        }
    }
}

struct kit_plan kit_series_take(struct kit_series *series, const struct wg_run_result *result) {
    char name[NAME_BYTES];
    name_run(series, series->taken, name);
    json_t *reports = kit_feedback_take(&series->command->target, name);
    for (size_t i = 0; i < json_array_size(reports); i++) {
        restore_original(json_array_get(reports, i), series->oldest->plan.rewrite);
    }
    kit_hints_add(&series->hints, reports, &series->oldest->origin);
    json_decref(reports);
    if (series->taken++ == SURVEY) {
        keep_counters(&series->survey, result);
    }
    return remove_oldest(series);
}

uint64_t kit_series_hints_used(const struct kit_series *series) {
    uint64_t count = 0;
    for (size_t i = 0; i < series->hints.count; i++) {
        count += series->hints.items[i].uses > 0;
    }
    return count;
}
