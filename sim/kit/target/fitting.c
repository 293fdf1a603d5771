/* See fitting.h. */
#include "sim/kit/target/fitting.h"

#include "sim/base/units.h"
#include "sim/kit/target/counters.h"
#include "sim/kit/target/input.h"
#include "sim/run/faults/fault.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

/* --- the load --------------------------------------------------------------------------------- */

enum { INSTANCES_PER_RECORD = 10 }; /* with more, most cases would have no record at all */

/* After `one-task`, in the order in which they are tried. */
static const struct load {
    const char *id, *process;
} loads[] = {
    {"review", "id: review, steps: [{ user: approve }, { timer: pause, after: 100ms }, "
               "{ message: paid, key: order }, { task: ship }]"},
    {"events", "bpmn: 'builtin:events'"},
};

static bool accepts(const struct kit_target *target, unsigned type) {
    return (target->traits.filter.value_types[type / 64] >> type % 64 & 1) != 0;
}

static bool accepts_waits(const struct kit_target *target) {
    return accepts(target, WG_VT_USER_TASK) || accepts(target, WG_VT_TIMER) ||
           accepts(target, WG_VT_MESSAGE);
}

static bool needs_incidents(const struct kit_target *target) {
    return accepts(target, WG_VT_INCIDENT) && !accepts_waits(target);
}

bool kit_needs_waiting_process(const struct kit_target *target) {
    return target->workload == NULL && accepts_waits(target) && !accepts(target, WG_VT_JOB) &&
           !accepts(target, WG_VT_PROCESS_INSTANCE) && !accepts(target, WG_VT_VARIABLE);
}

/* An exporter of definitions alone gets few records from any load. */
bool kit_needs_other_load(const struct kit_target *target, const struct wg_run_result *steady) {
    uint64_t records = kit_totals_of(steady, target).delivered;
    bool may_get_more = accepts_waits(target) || needs_incidents(target);
    bool has_few = records * (needs_incidents(target) ? 1 : INSTANCES_PER_RECORD) <
                   kit_counter(steady, KIT_INSTANCES);
    return target->workload == NULL && target->load < KIT_COUNT(loads) && has_few &&
           (records == 0 || (may_get_more && target->load == 0 && kit_target_can_repeat(target)));
}

void kit_fit_load(json_t *scenario, const struct kit_target *target) {
    if (target->load == 0 || json_object_get(scenario, "processes") != NULL ||
        kit_entry(scenario, "workload", 0) == NULL) {
        return;
    }
    if (target->load == 1 && needs_incidents(target)) {
        for (size_t i = 0; kit_entry(scenario, "workload", i) != NULL; i++) {
            KIT_SET(kit_entry(scenario, "workload", i), "failures: 100%%");
        }
        return;
    }
    const struct load *load = &loads[target->load - 1];
    KIT_ADD(scenario, "processes", "%s", load->process);
    KIT_SET(scenario, "cluster: { deployments: distributed }");
    for (size_t i = 0; kit_entry(scenario, "workload", i) != NULL; i++) {
        json_t *entry = KIT_SET(kit_entry(scenario, "workload", i), "process: %s", load->id);
        json_object_del(json_object_get(entry, "workers"), "until"); /* only for `one-task` */
    }
}

/* --- times ------------------------------------------------------------------------------------ */

enum { UNTIL_HIT_SECONDS = 600 };
enum { FLUSH_SECONDS = 3 };         /* in a case's own times */
#define INSTANT (10 * WG_MS)        /* a shorter time only orders two events */
#define LONGEST_DELAY (10 * WG_MINUTE) /* that the faults of services accept */

uint64_t kit_time_factor(const struct kit_target *target) {
    return MAX((target->flush_seconds + FLUSH_SECONDS - 1) / FLUSH_SECONDS, 1);
}

static void set_quantity(json_t *mapping, const char *key, const struct sim_quantity *kind,
                         uint64_t value) {
    char text[SIM_QUANTITY_BYTES];
    sim_quantity_format(kind, value, text);
    json_object_set_new(mapping, key, json_string(text));
}

static void stretch(json_t *mapping, const char *key, uint64_t factor) {
    wg_time time = sim_quantity_value(&sim_durations, kit_text_in(mapping, key));
    if (time >= INSTANT) {
        set_quantity(mapping, key, &sim_durations, (uint64_t)time * factor);
    }
}

/* A delay of less than a second aims at an operation in progress, which takes no longer. */
static void stretch_delay(json_t *mapping, uint64_t factor, wg_time longest) {
    wg_time delay = sim_quantity_value(&sim_durations, kit_text_in(mapping, "delay"));
    if (delay >= WG_SECOND) {
        set_quantity(mapping, "delay", &sim_durations,
                     MIN((uint64_t)delay * factor, (uint64_t)longest));
    }
}

static void stretch_entry(json_t *entry, uint64_t factor) {
    static const char *const keys[] = {"at", "for", "from", "until", "redeploy", "deleteAfter"};
    for (size_t i = 0; i < KIT_COUNT(keys); i++) {
        stretch(entry, keys[i], factor);
    }
    stretch_delay(entry, factor, LONGEST_DELAY);
    stretch_delay(json_object_get(entry, "after"), factor, WG_TIME_NEVER);
    stretch(json_object_get(entry, "after"), "from", factor);
    stretch(json_object_get(entry, "burst"), "every", factor);
    stretch(json_object_get(entry, "workers"), "until", factor);
    int64_t rate = sim_quantity_value(&sim_rates, kit_text_in(entry, "rate"));
    if (rate > 0) {
        set_quantity(entry, "rate", &sim_rates, ((uint64_t)rate + factor - 1) / factor);
    }
}

/* A fault that waits for an operation on the sink has met that one already. */
static void last_until_hit(json_t *entry, const struct kit_target *target) {
    const char *event = kit_text_in(json_object_get(entry, "after"), "event");
    int kind = sim_fault_find(kit_text_in(entry, "fault"));
    if (kind >= 0 && sim_fault_meets_requests(sim_fault_row((uint32_t)kind)) &&
        json_object_get(entry, "for") != NULL &&
        (event[0] == '\0' || strcmp(event, "exporter.export") == 0)) {
        KIT_SET(entry, "untilHit: %" PRIu64 "s", UNTIL_HIT_SECONDS + target->flush_seconds);
    }
}

void kit_fit_times(json_t *scenario, const struct kit_target *target) {
    static const char *const lists[] = {"workload", "faults", "steps"};
    uint64_t factor = kit_time_factor(target);
    for (size_t i = 0; kit_entry(scenario, "faults", i) != NULL; i++) {
        last_until_hit(kit_entry(scenario, "faults", i), target);
    }
    if (factor == 1) {
        return;
    }
    for (size_t k = 0; k < KIT_COUNT(lists); k++) {
        for (size_t i = 0; kit_entry(scenario, lists[k], i) != NULL; i++) {
            stretch_entry(kit_entry(scenario, lists[k], i), factor);
        }
    }
    /* Cases rely on there being no snapshot but their own. */
    KIT_SET(scenario, "cluster: { snapshotPeriod: %" PRIu64 "m }", factor);
}

void kit_add_quiet_periods(json_t *keys, const struct kit_target *target, uint32_t periods,
                           uint32_t active_ms) {
    uint32_t every_ms = KIT_QUIET_MS + active_ms;
    for (size_t i = 0; kit_time_factor(target) == 1 && kit_entry(keys, "workload", i) != NULL;
         i++) {
        KIT_SET(kit_entry(keys, "workload", i),
                "burst: { quiet: { for: %ums, every: %ums } }, until: %ums", KIT_QUIET_MS, every_ms,
                periods * every_ms - KIT_QUIET_MS);
    }
}
