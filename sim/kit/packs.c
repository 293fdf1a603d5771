/* See packs.h. A pack only saves runs: a point that it could not check gets a run of its own. */
#include "sim/kit/packs.h"

#include "sim/base/memory.h"
#include "sim/base/units.h"
#include "sim/kit/advice.h"
#include "sim/kit/early_runs.h"
#include "sim/run/faults/fault.h"

#include <inttypes.h>
#include <stdlib.h>

#define SINGLE_HIT_LASTS "500ms" /* its event holds the operation that it hits */
#define LONGEST_FAULT (3 * WG_SECOND)
#define RECOVERY (3 * WG_SECOND) /* usual, until the next fault; the load allows for it */

enum { BURSTS_OF_LOG = 3 };

/* --- which points are packed ------------------------------------------------------------------ */

static const json_t *keys_of(const struct kit_injection *injection) {
    return kit_literal("{ fault: %s }", injection->fault);
}

static const char *duration_text(const struct kit_injection *injection) {
    bool hits_once = strcmp(kit_text_in(keys_of(injection), "times"), "1") == 0;
    return hits_once ? SINGLE_HIT_LASTS : kit_text_in(keys_of(injection), "for");
}

static wg_time duration_of(const struct kit_injection *injection) {
    return sim_quantity_value(&sim_durations, duration_text(injection));
}

/* A restart would deliver records again, and so repair what an earlier fault has lost. */
static bool is_brief_hit(const struct kit_injection *injection) {
    const char *probability = kit_text_in(keys_of(injection), "probability");
    const struct sim_fault_row *row =
        sim_fault_row((uint32_t)sim_fault_find(kit_injection_fault(injection)));
    return row->targets != SIM_TARGETS_BROKER && injection->then == NULL && !injection->in_pairs &&
           (probability[0] == '\0' || strcmp(probability, "100%") == 0) &&
           duration_of(injection) <= LONGEST_FAULT;
}

static uint64_t events_in_burst(const struct kit_point_group *group) {
    return group->events / BURSTS_OF_LOG;
}

/* The other points need a full batch, a restart or a quiet log, or would repeat an operation. */
static bool can_pack(const struct kit_point_group *group, uint64_t index) {
    return group->log == KIT_LOG_SHORT && index < group->chosen && index < events_in_burst(group) &&
           group->injection->last_commit_in == NULL && is_brief_hit(group->injection);
}

static struct kit_pack *add_pack(struct kit_packs *packs, const struct kit_family *family,
                                 uint32_t number) {
    packs->items = sim_must_realloc(packs->items, (packs->count + 1) * sizeof *packs->items);
    struct kit_pack *pack = &packs->items[packs->count++];
    *pack = (struct kit_pack){.family = family};
    snprintf(pack->name, sizeof pack->name, "%s-%u-packed", family->name, (unsigned)number);
    return pack;
}

void kit_packs_add(struct kit_packs *packs, const struct kit_points *points,
                   const struct kit_family *family) {
    struct kit_pack *pack = NULL;
    uint32_t before = packs->count;
    if (family->slow_points != 0 || family->claim != KIT_CLAIM_STORED) {
        return;
    }
    for (uint32_t i = 0; i < points->count; i++) {
        const struct kit_point_group *group = &points->groups[i];
        for (uint64_t k = 0; group->family == family && can_pack(group, k); k++) {
            if (pack == NULL || pack->count == KIT_PACK_POINTS) {
                pack = add_pack(packs, family, packs->count - before + 1);
            }
            pack->points[pack->count++] = (struct kit_packed_point){group, k};
        }
    }
    packs->count -= pack != NULL && pack->count == 1;
}

/* --- their runs ------------------------------------------------------------------------------- */

/* A recovery ends with a batch, so consecutive numbers hit different operations of the next. */
static uint64_t nth_of(struct kit_packed_point point, uint64_t seed) {
    uint64_t span = events_in_burst(point.group);
    uint64_t own = (uint64_t)(point.group->injection - point.group->family->injections);
    return (wg_hash_mix(seed, own) % span + point.index) % span + 1;
}

static struct kit_plan plan_of(const struct kit_pack *pack, const struct cli_bench *bench) {
    wg_time length = 0;
    for (uint32_t i = 0; i < pack->count; i++) {
        length += duration_of(pack->points[i].group->injection) + RECOVERY;
    }
    json_t *keys = kit_prolonged_log_keys(&bench->target, (uint32_t)(length / WG_SECOND));
    for (uint32_t i = 0; i < pack->count; i++) {
        const struct kit_injection *injection = pack->points[i].group->injection;
        json_t *fault =
            KIT_ADD(keys, "faults", "after: { event: %s, nth: %" PRIu64 "%s }, fault: %s",
                    injection->event, nth_of(pack->points[i], bench->seed),
                    i > 0 ? ", since: recovery" : "", injection->fault);
        KIT_SET(fault, "for: %s", duration_text(injection));
    }
    KIT_ADD(keys, "tolerate",
            "invariant: fault-target, blame: configuration, max: 1, "
            "reason: \"the load may end before the last faults\"");
    return (struct kit_plan){.keys = keys, .seed = bench->seed};
}

bool kit_pack_job(const struct kit_pack *pack, struct kit_test *test, struct cli_job *ret_job) {
    if (kit_take_early_run(test, pack->name, ret_job)) {
        return true;
    }
    struct kit_plan plan = plan_of(pack, test->bench);
    bool is_made = cli_bench_job(test->bench, &plan, pack->name, true, ret_job);
    kit_plan_done(&plan);
    return is_made;
}

static bool is_due(const struct kit_pack *pack, const struct kit_family *family) {
    return pack->state == KIT_PACK_DUE && (family == NULL || pack->family == family);
}

/* After a slow failure, such as a hang, each further pack might take as long. */
static bool should_pause(const struct kit_packs *packs, const struct kit_test *test) {
    bool should = false;
    for (uint32_t i = 0; i < packs->count; i++) {
        const struct cli_job *job = kit_early_run(test, packs->items[i].name);
        should |= packs->items[i].state == KIT_PACK_JUST_STARTED && job != NULL &&
                  kit_outcome_of(job) >= KIT_ERROR &&
                  (test->bench->fails_fast || job->result.wall_ns >= test->bench->run_timeout_ns);
    }
    return should;
}

static bool make_pack(struct kit_test *test, const struct kit_trials *trials,
                      struct kit_trial *trial) {
    struct kit_packs *packs = trials->ctx;
    struct kit_pack *pack = &packs->items[trial->index];
    if (!is_due(pack, trials->subject) || should_pause(packs, test)) {
        return false;
    }
    pack->state = KIT_PACK_JUST_STARTED;
    return kit_pack_job(pack, test, &trial->job);
}

static uint32_t faults_begun(const struct wg_run_result *run) {
    static const char prefix[] = "fault.fired.";
    uint64_t sum = 0;
    for (uint32_t i = 0; i < run->counter_count; i++) {
        bool counts = strncmp(run->counters[i].name, prefix, strlen(prefix)) == 0;
        sum += counts ? run->counters[i].value : 0;
    }
    return (uint32_t)sum;
}

static bool has_checked_claim(const struct kit_pack *pack, const struct kit_target *target,
                              const struct cli_job *job) {
    const struct wg_run_result *run = &job->result;
    struct kit_mark unused = {0};
    bool is_checked = kit_outcome_of(job) == KIT_NOTHING_SEEN &&
                      kit_counter(run, "exposed.outagesThatHit") >= faults_begun(run) &&
                      kit_first_unmet(pack->family->conditions, target, run) == NULL &&
                      kit_not_checked(run, SIM_UNCHECKED_DB_ERROR_HIDDEN) == NULL &&
                      kit_excuse(run, SIM_UNCHECKED_KEEP_ALIVE) == NULL &&
                      kit_excuse(run, SIM_UNCHECKED_LONGER_TIMEOUT) == NULL &&
                      kit_mark_can_check(&unused, pack->family->claim, target, run);
    free(unused.happened);
    return is_checked;
}

static void conclude(struct kit_pack *pack, const struct kit_test *test) {
    const struct cli_job *job = kit_early_run(test, pack->name);
    pack->state = KIT_PACK_OVER;
    if (job != NULL && has_checked_claim(pack, &test->bench->target, job)) {
        pack->checked = faults_begun(&job->result); /* they begin in their order */
    }
}

/* `family`: NULL = all. */
static bool run_due(struct kit_packs *packs, struct kit_test *test,
                    const struct kit_family *family) {
    struct kit_trials trials = kit_early_trials((struct kit_trials){
        .count = packs->count, .make = make_pack, .subject = family, .ctx = packs});
    bool is_any_due = false;
    for (uint32_t i = 0; i < packs->count; i++) {
        is_any_due |= is_due(&packs->items[i], family);
    }
    if (!is_any_due || kit_test_is_over(test)) {
        return false;
    }
    kit_run_trials(test, &trials, 1);
    for (uint32_t i = 0; i < packs->count; i++) {
        if (packs->items[i].state == KIT_PACK_JUST_STARTED) {
            conclude(&packs->items[i], test);
        }
    }
    return true;
}

bool kit_packs_run(struct kit_packs *packs, struct kit_test *test) {
    return run_due(packs, test, NULL);
}

void kit_packs_finish(struct kit_packs *packs, struct kit_test *test,
                      const struct kit_family *family) {
    if (kit_failed_pack(packs, test, family) == NULL) {
        run_due(packs, test, family);
    }
    for (uint32_t i = 0; i < packs->count; i++) {
        if (packs->items[i].family == family) {
            packs->items[i].state = KIT_PACK_OVER;
        }
    }
}

/* --- what they have shown --------------------------------------------------------------------- */

uint64_t kit_packs_checked(const struct kit_packs *packs, const struct kit_family *family) {
    uint64_t sum = 0;
    for (uint32_t i = 0; i < packs->count; i++) {
        sum += packs->items[i].family == family ? packs->items[i].checked : 0;
    }
    return sum;
}

bool kit_packs_have_checked(const struct kit_packs *packs, const struct kit_point_group *group,
                            uint64_t index) {
    bool is_found = false;
    for (uint32_t i = 0; i < packs->count; i++) {
        const struct kit_pack *pack = &packs->items[i];
        for (uint32_t k = 0; k < pack->checked; k++) {
            is_found |= pack->points[k].group == group && pack->points[k].index == index;
        }
    }
    return is_found;
}

static bool has_failed(const struct kit_pack *pack, const struct kit_test *test,
                       const struct kit_family *family) {
    const struct cli_job *job = kit_early_run(test, pack->name);
    return pack->family == family && job != NULL && kit_outcome_of(job) >= KIT_ERROR;
}

uint32_t kit_packs_failed(const struct kit_packs *packs, const struct kit_test *test,
                          const struct kit_family *family) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < packs->count; i++) {
        count += has_failed(&packs->items[i], test, family);
    }
    return count;
}

const struct kit_pack *kit_failed_pack(const struct kit_packs *packs, const struct kit_test *test,
                                       const struct kit_family *family) {
    for (uint32_t i = 0; i < packs->count; i++) {
        if (has_failed(&packs->items[i], test, family)) {
            return &packs->items[i];
        }
    }
    return NULL;
}
