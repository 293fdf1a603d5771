/* Draws the faults and steps of a plan. Those of the sink come from the card's own tables. */
#include "sim/kit/cases/generator/draw.h"

#include "sim/kit/target/counters.h"
#include "sim/kit/cases/fault_points.h"

#include <string.h>

#define LEADER ", target: { leaderOf: 1 }"
#define HEALTHY_NEIGHBOUR "mode: none"
enum { SURVEYED_INSTANCES = 2, UNCOUNTED_EVENTS = 3, FAULTS_MAX = 8 };

/* Faults of brokers and operators, each with the case that tests it. */
static const struct {
    const char *name, *fault;
    bool needs_replicas;
} life_cycle[] = {
    {"kill", "broker.kill" LEADER, false},
    {"restart", "broker.stop" LEADER, false},
    {"power-loss", "broker.powerLoss" LEADER, false},
    {"frozen-leader", "broker.pause" LEADER, false},
    {"leader-cut-off", "network.partition" LEADER, true},
    {"sink-down", "sink.down", false},
    {"sink-flaps", "sink.down", false},
    {"slow-sink", "sink.slow", false},
    {"neighbour-refuses", "exporter.error", false},
    {"pause", "exporting.pause", false},
    {"soft-pause", "exporting.softPause", false},
    {"disable-and-enable", "exporter.disable, exporter: tested", false},
    {"clock-jumps", "clock.jump, by: -1h" LEADER, false},
    {"clock-jumps", "clock.jump, by: 25h" LEADER, false},
};

struct drawer {
    const struct kit_draw *draw;
    const struct kit_history *history;
    struct kit_input *input;
    struct kit_plan *plan;
};

/* --- moments ---------------------------------------------------------------------------------- */

static uint32_t draw_time_ms(const struct drawer *d) {
    uint32_t idle_ms = kit_one_in(d->input, 4) ? 0 : d->history->interval_ms;
    return idle_ms + kit_below(d->input, kit_history_length_ms(d->history) - idle_ms);
}

static uint64_t surveyed(const struct drawer *d, const char *event) {
    char counter[64];
    snprintf(counter, sizeof counter, "reached.%s", event);
    return d->draw->survey == NULL ? UNCOUNTED_EVENTS : kit_counter(d->draw->survey, counter);
}

/* Returns a new entry of `faults` that has only its time. Early events are more likely, because
 * the plan may have fewer than the survey. */
static json_t *add_after(struct drawer *d, const char *event) {
    uint64_t instances = (uint64_t)d->history->bursts * d->history->burst_size;
    uint64_t count = surveyed(d, event);
    count = strstr(event, ".newKind") != NULL ? count : count * instances / SURVEYED_INSTANCES;
    uint32_t bound = 1 + (uint32_t)(kit_one_in(d->input, 2) ? count : count / 2);
    return KIT_ADD(d->plan->keys, "faults", "after: { event: %s, nth: %u }", event,
                   1 + kit_below(d->input, bound));
}

/* Takes `fault` over, which has no times. */
static void add_anywhere(struct drawer *d, json_t *fault, bool lasts) {
    static const char *const lengths[] = {"1s", "100ms", "1s", "3s", "8s", "20s"};
    uint32_t when = kit_choose(d->input, 4);
    json_t *entry = when < 2 ? KIT_ADD(d->plan->keys, "faults", "at: %ums", draw_time_ms(d))
                             : add_after(d, when == 2 ? "exporter.export" : "exporter.ack");
    kit_merge(entry, fault);
    if (lasts) {
        KIT_SET(entry, "for: %s", KIT_PICK(d->input, lengths));
    }
}

/* --- faults at operations --------------------------------------------------------------------- */

static bool can_inject(const struct drawer *d, const struct kit_injection *injection) {
    bool is_of_setup = (injection->logs >> KIT_LOG_RESTARTED & 1) != 0;
    return kit_injection_may_apply(injection, d->draw->target, d->draw->survey) &&
           (injection->logs != 1u << KIT_LOG_REPLICATED || d->history->brokers > 1) &&
           (is_of_setup || surveyed(d, injection->event) > 0 || d->draw->may_be_slow);
}

/* NULL if the family has none for this exporter. */
static const struct kit_injection *draw_injection(const struct drawer *d,
                                                  const struct kit_family *family) {
    const struct kit_injection *fitting[KIT_INJECTIONS_MAX];
    uint32_t count = 0;
    for (const struct kit_injection *each = family->injections; each->event != NULL; each++) {
        if (can_inject(d, each)) {
            fitting[count++] = each;
        }
    }
    /* The clocks of a JAR can usually jump to its timeout. */
    bool may_stall = d->draw->may_be_slow || (kit_target_is_jar(d->draw->target) &&
                                              !d->draw->is_quick && kit_one_in(d->input, 4));
    bool is_wanted = count > 0 && kit_may_draw(d->draw, family->name) &&
                     (family->slow_points == 0 || may_stall);
    /* A family with a single fault should be rarer than one with twenty. */
    return is_wanted && kit_choose(d->input, 8) <= count ? fitting[kit_choose(d->input, count)]
                                                         : NULL;
}

static void add_injection(struct drawer *d, const struct kit_injection *injection, bool repeats) {
    if (surveyed(d, injection->event) == 0 && kit_may_draw(d->draw, "restart")) {
        KIT_ADD(d->plan->keys, "faults", "at: %ums, fault: broker.stop" LEADER ", for: 200ms",
                draw_time_ms(d)); /* it may occur in open and close */
    }
    json_t *entry = KIT_SET(add_after(d, injection->event), "fault: %s", injection->fault);
    if (repeats && strcmp(kit_text_in(entry, "times"), "1") == 0) {
        uint32_t times = 1 + kit_magnitude(d->input, d->draw->may_be_slow ? 11 : 3);
        KIT_SET(entry, "times: %u, for: %us", times, 2 * times);
    }
    if (injection->then != NULL) {
        KIT_ADD(d->plan->keys, "faults", "%s", injection->then);
    }
}

static void add_at_operation(struct drawer *d) {
    for (uint32_t attempt = 0; attempt < 2 * kit_family_count; attempt++) {
        const struct kit_family *family = &kit_families[kit_choose(d->input, kit_family_count)];
        const struct kit_injection *injection = draw_injection(d, family);
        if (injection != NULL) {
            bool repeats = kit_one_in(d->input, 4) && family->slow_points == 0 &&
                           kit_may_draw(d->draw, "sink-down-for-long");
            add_injection(d, injection, repeats);
            return;
        }
    }
}

/* --- the faults of single cases --------------------------------------------------------------- */

/* NULL unless the case's fault destroys stored data. */
static const json_t *tolerated_by(const struct kit_case *test) {
    return json_object_get(kit_case_yaml(test), "tolerate");
}

static const struct kit_case *draw_sink_case(const struct drawer *d, bool destroys) {
    const struct kit_case *drawn = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < kit_sink_cases.count; i++) {
        const struct kit_case *each = &kit_sink_cases.rows[i];
        bool waits = strcmp(each->name, "service-silent") == 0 && !d->draw->may_be_slow;
        bool is_of_sort = tolerated_by(each) != NULL
                              ? destroys
                              : !destroys && kit_case_service_fault(each) != NULL;
        if (is_of_sort && !waits && kit_case_fit(each, d->draw->target).kind == KIT_FITS &&
            kit_may_draw(d->draw, each->name) && kit_one_in(d->input, ++count)) {
            drawn = each;
        }
    }
    return drawn;
}

/* One of the case's faults with its parameters, at another time. */
static void add_of_case(struct drawer *d, const struct kit_case *test) {
    const json_t *faults = json_object_get(kit_case_yaml(test), "faults");
    size_t drawn = 0;
    uint32_t count = 1;
    for (size_t i = 1; i < json_array_size(faults); i++) {
        const char *name = kit_text_in(json_array_get(faults, i), "fault");
        if (strncmp(name, "service.", strlen("service.")) == 0 && kit_one_in(d->input, ++count)) {
            drawn = i;
        }
    }
    json_t *fault = json_deep_copy(json_array_get(faults, drawn));
    json_object_del(fault, "at");
    bool lasts = json_object_del(fault, "for") == 0;
    add_anywhere(d, fault, lasts);
}

static void add_fault(struct drawer *d) {
    uint32_t sort = kit_choose(d->input, 6);
    const struct kit_case *test = sort == 5 ? draw_sink_case(d, false) : NULL;
    uint32_t row = kit_choose(d->input, KIT_COUNT(life_cycle));
    if (test != NULL) {
        add_of_case(d, test);
    } else if (sort < 2 && kit_may_draw(d->draw, life_cycle[row].name) &&
               (d->history->brokers > 1 || !life_cycle[row].needs_replicas)) {
        add_anywhere(d, kit_keys("fault: %s", life_cycle[row].fault), true);
    } else {
        add_at_operation(d);
    }
}

/* --- steps ------------------------------------------------------------------------------------ */

/* Snapshots decide from which position records are delivered again. */
static void add_steps(struct drawer *d) {
    for (uint32_t count = kit_choose(d->input, 4); count > 0; count--) {
        KIT_ADD(d->plan->keys, "steps", "at: %ums, do: takeSnapshot", 500 + draw_time_ms(d));
    }
    if (d->history->partitions > 1 && kit_one_in(d->input, 3) &&
        kit_may_draw(d->draw, "partition-order")) {
        uint32_t partition = 1 + kit_choose(d->input, 2), from_ms = draw_time_ms(d) / 2;
        KIT_ADD(d->plan->keys, "steps", "at: %ums, do: pauseExporting, partition: %u", from_ms,
                partition);
        KIT_ADD(d->plan->keys, "steps", "at: %ums, do: resumeExporting, partition: %u",
                from_ms + kit_history_length_ms(d->history), partition);
    }
}

/* The exporter's log ends at any record, so no later one repairs a row. Its timers still flush. */
static void add_early_end(struct drawer *d) {
    KIT_SET(add_after(d, "exporter.export"), "fault: exporting.pause");
    KIT_ADD(d->plan->keys, "steps", "at: %ums, do: disableExporter, exporter: tested",
            kit_history_length_ms(d->history) + 20000);
    d->plan->neighbour = HEALTHY_NEIGHBOUR;
}

static bool has_fault(const json_t *keys, const char *name) {
    bool any = false;
    for (size_t i = 0; kit_entry(keys, "faults", i) != NULL; i++) {
        any |= strcmp(kit_text_in(kit_entry(keys, "faults", i), "fault"), name) == 0;
    }
    return any;
}

static void add_mixture(struct drawer *d) {
    uint32_t count = 1 + kit_choose(d->input, kit_one_in(d->input, 6) ? FAULTS_MAX : 3);
    for (; count > 0; count--) {
        add_fault(d);
    }
    add_steps(d);
    if (has_fault(d->plan->keys, "exporter.disable")) {
        d->plan->neighbour = kit_one_in(d->input, 2) ? HEALTHY_NEIGHBOUR : NULL;
    } else if (kit_one_in(d->input, 12) && kit_may_draw(d->draw, "neighbour-refuses")) {
        d->plan->neighbour = "mode: fails, chance: 3, mendAfter: 20s";
    } else if (kit_one_in(d->input, 24) && kit_may_draw(d->draw, "neighbour-open-fails")) {
        d->plan->neighbour = "mode: open-fails, mendAfter: 2s";
    } else if (kit_one_in(d->input, 10) && kit_may_draw(d->draw, "open-entities")) {
        add_early_end(d);
    }
}

void kit_draw_faults(const struct kit_draw *draw, const struct kit_history *history,
                     struct kit_input *input, struct kit_plan *plan) {
    struct drawer d = {draw, history, input, plan};
    /* What it tolerates would hide the damage of other faults, so it comes alone. */
    const struct kit_case *destructive = kit_one_in(input, 32) ? draw_sink_case(&d, true) : NULL;
    if (destructive != NULL) {
        add_of_case(&d, destructive);
        json_object_set_new(plan->keys, "tolerate", json_deep_copy(tolerated_by(destructive)));
    } else {
        add_mixture(&d);
    }
}
