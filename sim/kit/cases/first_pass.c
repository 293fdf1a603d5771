/* Builds the run of a mixed case from its parts (first_pass.h). */
#include "sim/kit/cases/first_pass.h"

#include "reports/findings/traits.h"
#include "sim/base/units.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/target/fitting.h"
#include "sim/kit/cases/order.h"
#include "sim/kit/cases/packs.h"
#include "sim/os/files.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

enum { MANY_EVENTS = 10 }; /* in `steady` */
enum { LONGER_RUNS = 2 };  /* each has twice the load of the one before */
enum { LOAD_SECONDS = 20, MAX_INSTANCES = 400, MAX_SWEEP = 12 };
enum { LAST_FAULT_SECONDS = 4 }; /* until the instances of the last burst have ended */
enum { ACTIVE_PERIODS = 3 }; /* of the load for faults in the sink, with quiet ones between them */

/* An exporter that batches by its own timer has few requests, but also few acknowledgements. A
 * fault at an event that most batches lack would hold up the others. */
static bool can_inject(const struct kit_injection *injection, const struct kit_target *target) {
    if (strcmp(injection->event, "exporter.export") == 0) {
        return true;
    }
    uint64_t events = kit_events_in_steady(injection, target);
    return events >= MANY_EVENTS ||
           (events > 0 && 4 * events >= kit_counter(target->steady, "reached.exporter.ack"));
}

static bool is_of_any(const struct kit_part *part, const char *list) {
    bool is_found = kit_is_listed(list, part->name);
    for (text_view rest = text_of(part->also != NULL ? part->also : ""); rest.len > 0;) {
        text_view name = text_cut(&rest, ',');
        is_found |= kit_is_listed(list, wg_phrase("%.*s", TEXT_ARG(name)).text);
    }
    return is_found;
}

static bool is_wanted(const struct kit_part *part, const struct kit_target *target) {
    const struct kit_case *single = kit_case_named(part->name);
    return (target->skipped == NULL || !is_of_any(part, target->skipped)) &&
           (single == NULL || kit_case_fit(single, target).kind == KIT_FITS);
}

static bool is_included(const struct kit_part *part, const struct kit_target *target) {
    return is_wanted(part, target) &&
           (part->injection.event == NULL || can_inject(&part->injection, target));
}

/* The faults that fit the sink, but whose events are too rare. */
static uint32_t count_left_out(const struct kit_case *mixed, const struct kit_target *target) {
    uint32_t count = 0;
    for (const struct kit_part *part = mixed->parts; part->name != NULL; part++) {
        count += is_wanted(part, target) && !is_included(part, target) &&
                 kit_events_in_steady(&part->injection, target) > 0;
    }
    return count;
}

struct kit_fit kit_mixed_fit(const struct kit_case *mixed, const struct kit_target *target) {
    const struct kit_part *part = mixed->parts;
    while (part->name != NULL && !is_included(part, target)) {
        part++;
    }
    return kit_require(part->name != NULL, KIT_UNRELATED,
                       "the cases that it mixes are skipped, or do not apply");
}

json_t *kit_mixed_records(const struct kit_case *mixed, const struct kit_target *target) {
    json_t *all = sim_must(json_array());
    for (const struct kit_part *part = mixed->parts; part->name != NULL; part++) {
        const struct kit_case *single = kit_case_named(part->name);
        if (single != NULL && single->records != NULL && is_included(part, target)) {
            json_t *records = single->records(target);
            json_array_extend(all, records);
            json_decref(records);
        }
    }
    return all;
}

static size_t count_records(const struct kit_case *mixed, const struct kit_target *target) {
    json_t *all = kit_mixed_records(mixed, target);
    size_t count = json_array_size(all);
    json_decref(all);
    return count;
}

/* Generated records replace the first ones of the log, and some of those must be left. */
static struct wg_phrase load_for(const struct kit_target *target, size_t generated) {
    uint64_t instances =
        MAX(kit_enough_instances(target), kit_instances_for(target, generated * 5 / 4));
    return wg_phrase("rate: %" PRIu64 "/m, until: %ds",
                     MIN(instances, MAX_INSTANCES) * 60 / LOAD_SECONDS, LOAD_SECONDS);
}

/* A single fault comes twice, so that it also follows a quiet period. The last one also hits the
 * last write, after which no new record prompts a retry. */
static json_t *keys_of_chain(struct kit_chain chain, const struct kit_injection *last,
                             const struct kit_target *target) {
    uint32_t active_ms = (uint32_t)(chain.length / WG_MS) / ACTIVE_PERIODS;
    if (chain.count == 1 && kit_time_factor(target) == 1) {
        KIT_ADD(chain.keys, "faults", "at: %ums, fault: %s", active_ms + KIT_QUIET_MS, last->fault);
    }
    json_t *keys = kit_chain_keys(chain, target, KIT_ONE_BROKER);
    kit_add_quiet_periods(keys, target, ACTIVE_PERIODS, active_ms);
    const char *until = kit_text_in(kit_entry(keys, "workload", 0), "until");
    int64_t last_burst_ms = sim_quantity_value(&sim_durations, until) / WG_MS - KIT_BURST_MS;
    json_t *fault = KIT_ADD(keys, "faults", "after: { event: %s, since: recovery }, fault: %s",
                            last->event, last->fault);
    KIT_SET(fault, "after: { from: %" PRId64 "ms }, for: %ds", last_burst_ms, LAST_FAULT_SECONDS);
    return keys;
}

/* Any operation of a batch may write its dead letters. A burst is about two batches of `steady`. */
static void add_sweep(struct kit_chain *chain, const struct kit_part *part,
                      const struct kit_target *target) {
    while (part->name != NULL && !(part->sweeps && is_included(part, target))) {
        part++;
    }
    if (part->name == NULL || target->set_aside == NULL) {
        return;
    }
    uint64_t batches = MAX(kit_counter(target->steady, "reached.exporter.ack"), 1);
    uint64_t span = 2 * (kit_events_in_steady(&part->injection, target) / batches + 1);
    for (uint64_t i = 0, count = MIN(span, MAX_SWEEP); i < count; i++) {
        kit_chain_add(chain, &part->injection, 1 + i * span / count);
    }
}

json_t *kit_mixed_keys(const struct kit_case *mixed, const struct kit_target *target) {
    struct kit_case whole = *mixed;
    struct kit_chain chain = {.keys = sim_must(json_object())};
    const struct kit_injection *last = NULL;
    add_sweep(&chain, mixed->parts, target);
    for (const struct kit_part *part = mixed->parts; part->name != NULL; part++) {
        const struct kit_case *single = kit_case_named(part->name);
        if (!is_included(part, target)) {
            continue;
        }
        whole.histories |= single != NULL ? single->histories : 0;
        kit_merge(chain.keys, part->yaml != NULL ? kit_parse(part->yaml) : NULL);
        if (part->injection.event != NULL && part->yaml == NULL) {
            kit_chain_add(&chain, &part->injection, 1 + chain.count % 2);
            last = &part->injection;
        }
    }
    if (chain.count > 0) {
        chain.length <<= mixed->round;
        return keys_of_chain(chain, last, target);
    }
    struct wg_phrase load = load_for(target, count_records(mixed, target));
    whole.workload = whole.workload != NULL ? whole.workload : load.text;
    return kit_merge(kit_case_keys(&whole, target), chain.keys);
}

/* Ordinary records follow the generated ones, of which a filter may have dropped any number. */
static bool has_placed_all_records(const struct wg_run_result *run) {
    return 10 * kit_counter(run, KIT_GENERATED_RECORDS) < 9 * run->exported;
}

static bool has_tolerated_unused_faults(const struct wg_run_result *run) {
    bool any = false;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        any |= wg_violates(&run->violations[i], INVARIANT_FAULT_TARGET);
    }
    return any;
}

bool kit_mixed_again(struct kit_case *next, const struct kit_target *target,
                     const struct wg_run_result *run) {
    return next->round <= LONGER_RUNS && kit_target_can_repeat(target) &&
           kit_faults_begun(run) > 0 && has_tolerated_unused_faults(run);
}

void kit_mixed_decide(struct kit_case_result *result, const struct kit_case *mixed,
                      const struct kit_target *target) {
    const struct wg_run_result *run = &result->job.result;
    const char *excuse = kit_excuse_like(run, SIM_UNCHECKED_LONGER_TIMEOUT);
    if (target->skipped != NULL && kit_mixes_any(mixed->name, target->skipped) &&
        result->job.scenario->fault_count == 0 && run->exported > 0 &&
        kit_first_unmet(mixed->conditions, target, run) != NULL) {
        kit_result_not_applicable(result, "the cases that it needs are skipped");
        return;
    }
    if (excuse != NULL) {
        kit_result_not_tested(result, excuse, NULL);
        return;
    }
    kit_decide_by_conditions(result, mixed, target);
    struct kit_case next = *mixed;
    next.round++;
    if (result->verdict == WG_PASSED && mixed->next_run != NULL &&
        mixed->next_run(&next, target, run)) {
        kit_result_not_tested(result, "the load ended before its last faults", NULL);
        return;
    }
    uint32_t faults = result->job.scenario->fault_count + count_left_out(mixed, target);
    result->is_partial = kit_faults_begun(run) < faults || !has_placed_all_records(run);
    if (faults > 0) {
        kit_result_add_to_pass(
            result, cli_text("; %u of %u faults injected", kit_faults_begun(run), faults));
    }
}

bool kit_mixes_any(const char *mixed, const char *list) {
    const struct kit_case *row = kit_case_named(mixed);
    const struct kit_part *part = row == NULL ? NULL : row->parts;
    while (part != NULL && part->name != NULL && !is_of_any(part, list)) {
        part++;
    }
    return part != NULL && part->name != NULL;
}

const struct kit_case *kit_replacement_of(const char *name) {
    for (uint32_t i = 0; i < kit_mixed_cases.count; i++) {
        const struct kit_case *mixed = &kit_mixed_cases.rows[i];
        for (const struct kit_part *part = mixed->parts; part->name != NULL; part++) {
            if (part->replaces && strcmp(part->name, name) == 0) {
                return mixed;
            }
        }
    }
    return NULL;
}

bool kit_is_replaced(const struct kit_card *card, const struct kit_case *single,
                     const struct kit_target *target) {
    const struct kit_case *mixed = kit_replacement_of(single->name);
    const struct kit_case_result *result =
        mixed == NULL ? NULL : kit_card_result(card, mixed->name);
    if (result == NULL || result->verdict != WG_PASSED || result->is_partial) {
        return false;
    }
    const struct wg_run_result *run = &result->job.result;
    struct kit_case_result probe = {.job = result->job};
    kit_result_decide(&probe, single, target);
    free(probe.happened);
    return (probe.verdict == WG_PASSED || probe.does_not_apply) &&
           (single->records != NULL || kit_excuse(run, SIM_UNCHECKED_ASSERTION) == NULL);
}
