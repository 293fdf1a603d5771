/* See packs.h. A pack only saves runs: a point that it could not check gets a run of its own. */
#include "sim/kit/cases/packs.h"

#include "sim/base/memory.h"
#include "sim/base/units.h"
#include "sim/kit/target/advice.h"
#include "sim/run/faults/fault.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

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
uint64_t kit_packable_points(const struct kit_point_group *group) {
    bool fits = group->family->slow_points == 0 &&
                group->family->requirement == KIT_REQUIRES_STORED && group->log == KIT_LOG_SHORT &&
                group->injection->last_commit_in == NULL && is_brief_hit(group->injection);
    return fits ? MIN(group->chosen, events_in_burst(group)) : 0;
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
    for (uint32_t i = 0; i < points->count; i++) {
        const struct kit_point_group *group = &points->groups[i];
        for (uint64_t k = 0; group->family == family && k < kit_packable_points(group); k++) {
            if (pack == NULL || pack->count == KIT_PACK_POINTS) {
                pack = add_pack(packs, family, packs->count + 1);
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

void kit_chain_add(struct kit_chain *chain, const struct kit_injection *injection, uint64_t nth) {
    json_t *fault =
        KIT_ADD(chain->keys, "faults", "after: { event: %s, nth: %" PRIu64 "%s }, fault: %s",
                injection->event, nth, chain->count > 0 ? ", since: recovery" : "",
                injection->fault);
    KIT_SET(fault, "for: %s", duration_text(injection));
    chain->length += duration_of(injection) + RECOVERY;
    chain->count++;
}

json_t *kit_chain_keys(struct kit_chain chain, const struct kit_target *target,
                       const char *cluster) {
    json_t *keys = kit_short_log_keys(target, cluster, (uint32_t)(chain.length / WG_SECOND));
    KIT_ADD(chain.keys, "tolerate",
            "invariant: fault-target, blame: configuration, max: 1, "
            "reason: \"the load may end before the last faults\"");
    return kit_merge(keys, chain.keys);
}

bool kit_pack_job(const struct kit_pack *pack, struct kit_command *command,
                  struct cli_job *ret_job) {
    struct kit_chain chain = {.keys = sim_must(json_object())};
    for (uint32_t i = 0; i < pack->count; i++) {
        kit_chain_add(&chain, pack->points[i].group->injection,
                      nth_of(pack->points[i], command->seed));
    }
    struct kit_plan plan = {.keys = kit_chain_keys(chain, &command->target, KIT_TWO_PARTITIONS),
                            .seed = command->seed,
                            .follows_flushes = true};
    bool is_made = kit_command_job(command, &plan, pack->name, true, ret_job);
    kit_plan_done(&plan);
    return is_made;
}

/* --- what they have shown --------------------------------------------------------------------- */

uint32_t kit_faults_begun(const struct wg_run_result *run) {
    static const char prefix[] = "fault.fired.";
    uint64_t sum = 0;
    for (uint32_t i = 0; i < run->counter_count; i++) {
        bool counts = strncmp(run->counters[i].name, prefix, strlen(prefix)) == 0;
        sum += counts ? run->counters[i].value : 0;
    }
    return (uint32_t)sum;
}

static bool has_met_requirement(const struct kit_pack *pack, const struct kit_target *target,
                                const struct cli_job *job) {
    const struct wg_run_result *run = &job->result;
    struct kit_case_result unused = {0};
    bool is_checked = kit_outcome_of(job) == KIT_NOTHING_SEEN &&
                      kit_counter(run, "exposed.outagesThatHit") >= kit_faults_begun(run) &&
                      kit_first_unmet(pack->family->conditions, target, run) == NULL &&
                      kit_not_checked(run, SIM_UNCHECKED_DB_ERROR_HIDDEN) == NULL &&
                      kit_excuse(run, SIM_UNCHECKED_KEEP_ALIVE) == NULL &&
                      kit_excuse(run, SIM_UNCHECKED_LONGER_TIMEOUT) == NULL &&
                      kit_result_can_check(&unused, pack->family->requirement, target, run);
    free(unused.happened);
    return is_checked;
}

void kit_pack_conclude(struct kit_pack *pack, const struct kit_target *target,
                       const struct cli_job *job) {
    if (has_met_requirement(pack, target, job)) {
        pack->checked = kit_faults_begun(&job->result); /* they begin in their order */
    }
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
