/* Draws the cluster, the processes and the load of a plan. Most have one or two short instances,
 * and every run adds one after healing. */
#include "sim/kit/cases/generator/draw.h"

#include "sim/kit/cases/cases.h"
#include "sim/kit/target/fitting.h"
#include "sim/kit/cases/order.h"
#include "sim/sweep/swarm/drawn_processes.h"

#include <stdlib.h>
#include <string.h>

enum { CLOSE_MS = 1000, APART_MS = 4000 }; /* between bursts; an instance usually ends in 4 s */
enum { DRAWN_RECORDS = 150, ONE_TASK_RECORDS = 45, RECORDS_OF_HISTORY = 180 }; /* of an instance */

#define ORDER_NAMES "order task review wait paid customer"
#define ORDER                                                                                      \
    "processes: [{ id: order, steps: [{ task: task }, { user: review }, "                          \
    "{ timer: wait, after: 100ms }, { message: paid, key: customer }] }]"

static void draw_size(const struct kit_draw *draw, struct kit_input *input, struct kit_history *h) {
    /* Each broker of an isolated exporter is a process, and each record a round trip. */
    uint32_t rarely = draw->target->exporter->isolated != 0 ? 24 : 3;
    if (kit_one_in(input, rarely) && kit_may_draw(draw, "failover")) {
        h->brokers = 3;
    }
    if (kit_one_in(input, 8) && kit_may_draw(draw, "two-partitions")) {
        h->partitions = kit_one_in(input, 4) && kit_may_draw(draw, "many-partitions") ? 4 : 2;
    }
    h->bursts = 1 + kit_choose(input, 2);
    h->burst_size = h->partitions / 2 + h->partitions % 2;
    if (kit_one_in(input, rarely)) {
        h->bursts = 1 + kit_magnitude(input, 4);
    } else if (kit_one_in(input, rarely) && kit_may_draw(draw, "burst")) {
        h->burst_size += kit_magnitude(input, 5);
    }
}

static uint32_t draw_share(struct kit_input *input, uint32_t one_in) {
    return kit_one_in(input, one_in) ? 50 + 50 * kit_choose(input, 2) : 0;
}

/* One or two of those whose test case may be drawn; 0 if there is none. */
static uint32_t draw_built_in(const struct kit_draw *draw, struct kit_input *input) {
    uint32_t allowed = (kit_may_draw(draw, "every-element") ? KIT_ELEMENT_HISTORIES : 0) |
                       (kit_may_draw(draw, "rejections") ? KIT_FAILURE_HISTORIES : 0);
    uint32_t set = 0;
    allowed &= sim_histories_of_version(draw->target->source->cluster.version);
    for (uint32_t left = 1 + kit_choose(input, 2); left > 0 && allowed != 0; left--) {
        uint32_t rest = allowed;
        for (uint32_t skipped = kit_choose(input, (uint32_t)__builtin_popcount(allowed));
             skipped > 0; skipped--) {
            rest &= rest - 1;
        }
        set |= rest & -rest;
    }
    return set;
}

static void draw_processes(const struct kit_draw *draw, struct kit_input *input,
                           struct kit_history *h) {
    static const enum kit_processes others[] = {KIT_ORDER,       KIT_BUILT_IN,    KIT_BUILT_IN,
                                                KIT_DRAWN_STEPS, KIT_DRAWN_STEPS, KIT_DRAWN_BPMN};
    if (!kit_one_in(input, 2) || draw->target->workload != NULL) {
        return;
    }
    enum kit_processes drawn = KIT_PICK(input, others);
    h->selection = drawn == KIT_BUILT_IN ? draw_built_in(draw, input) : kit_below(input, 1u << 30);
    bool is_allowed = drawn == KIT_BUILT_IN
                          ? h->selection != 0
                          : drawn == KIT_ORDER || kit_may_draw(draw, "every-element");
    h->processes = is_allowed ? drawn : KIT_ORDER;
}

/* Faults are placed as if it had as many records from instances of `one-task`. */
static void measure_built_in(const struct kit_target *target, struct kit_history *h) {
    struct text yaml = {0};
    h->length_ms = sim_histories_write(h->selection, target->source->cluster.version, &yaml);
    h->bursts = (uint32_t)__builtin_popcount(h->selection);
    h->burst_size = RECORDS_OF_HISTORY / ONE_TASK_RECORDS;
    h->interval_ms = CLOSE_MS / 2;
    text_free(&yaml);
}

struct kit_history kit_draw_history(const struct kit_draw *draw, enum kit_history_kind kind,
                                    struct kit_input *input) {
    bool is_broad = kind == KIT_HISTORY_BROAD || kit_needs_waiting_process(draw->target);
    struct kit_history h = {.processes = is_broad ? KIT_ORDER : KIT_ONE_TASK, .failures = 100};
    kit_history_make_pair(&h);
    if (kind != KIT_HISTORY_DRAWN) {
        return h;
    }
    draw_size(draw, input, &h);
    draw_processes(draw, input, &h);
    if (h.processes == KIT_BUILT_IN) {
        h.has_versions = false;
        measure_built_in(draw->target, &h);
        return h;
    }
    h.failures = draw_share(input, 3);
    h.interval_ms = kit_one_in(input, 6) && h.failures == 0 ? APART_MS : CLOSE_MS;
    h.backs_off = kit_one_in(input, 4) && h.failures > 0;
    if (kit_may_draw(draw, "rejections")) {
        h.errors = draw_share(input, h.processes >= KIT_DRAWN_STEPS ? 3 : 10) / 2;
        h.cancels = draw_share(input, h.processes >= KIT_DRAWN_STEPS ? 3 : 8);
        h.mistakes = draw_share(input, 12);
    }
    h.has_slow_workers = kit_one_in(input, 12);
    h.has_versions = kit_one_in(input, 2);
    h.deletes_versions = kit_one_in(input, 6) && h.has_versions && h.bursts <= 2;
    h.has_quirks = kit_one_in(input, 4) && kit_may_draw(draw, "close-without-open");
    if (kit_one_in(input, 4) && h.processes == KIT_ONE_TASK) {
        h.workers_until_ms = 1 + kit_below(input, kit_history_length_ms(&h));
    }
    h.has_quiet_periods = kit_one_in(input, 6) && h.bursts <= 2 && h.workers_until_ms == 0 &&
                          kit_time_factor(draw->target) == 1 && kit_may_draw(draw, "pause");
    return h;
}

void kit_history_make_pair(struct kit_history *history) {
    if (history->processes == KIT_BUILT_IN) {
        history->brokers = history->partitions = 1;
        return;
    }
    *history = (struct kit_history){.brokers = 1,
                                    .partitions = 1,
                                    .processes = history->processes,
                                    .selection = history->selection,
                                    .bursts = 2,
                                    .burst_size = 1,
                                    .interval_ms = history->failures > 0 ? CLOSE_MS : APART_MS,
                                    .failures = history->failures > 0 ? 100 : 0,
                                    .errors = history->errors,
                                    .cancels = history->cancels > 0 ? 100 : 0,
                                    .has_versions = true};
}

uint32_t kit_history_length_ms(const struct kit_history *history) {
    if (history->processes == KIT_BUILT_IN) {
        return history->length_ms;
    }
    if (history->has_quiet_periods) {
        return history->bursts * (KIT_QUIET_MS + history->interval_ms) + history->interval_ms;
    }
    return (history->bursts + 1) * history->interval_ms - 10; /* just before a further burst */
}

bool kit_history_has(const struct kit_history *history, const char *name) {
    bool is_of_one_task = kit_is_listed("one-task task", name);
    return history->processes == KIT_ONE_TASK ? is_of_one_task
           : history->processes == KIT_ORDER  ? kit_is_listed(ORDER_NAMES, name)
                                              : strcmp(name, "one-task") != 0;
}

static void add_drawn_processes(const struct kit_target *target, const struct kit_history *h,
                                struct kit_plan *plan) {
    bool may_take_days = kit_target_date(target) <= 0; /* tables may exist only for the present */
    struct swarm_processes drawn =
        swarm_processes_of_seed(h->selection, target->source->cluster.version,
                                h->processes == KIT_DRAWN_BPMN, DRAWN_RECORDS, may_take_days);
    kit_merge(plan->keys, kit_parse(drawn.yaml));
    KIT_SET(kit_entry(plan->keys, "workload", 0), "process: %s", drawn.started);
    plan->bpmn = drawn.bpmn;
    free(drawn.yaml);
    free(drawn.started);
}

static void shape_built_in_load(json_t *keys, const struct kit_history *h) {
    json_t *load = kit_entry(keys, "workload", 0);
    json_object_del(load, "trickle");
    if (h->processes == KIT_ORDER) {
        kit_merge(keys, kit_parse(ORDER));
        KIT_SET(load, "process: order");
    }
    if (h->has_slow_workers) {
        KIT_SET(load, "workers: { slow: 50%%, slowBy: 3s }");
    }
    if (h->workers_until_ms > 0) {
        KIT_SET(load, "workers: { until: %ums }", h->workers_until_ms);
    }
    KIT_SET(load, "failures: %u%%, errors: %u%%, cancels: %u%%, mistakes: %u%%", h->failures,
            h->errors, h->cancels, h->mistakes);
    if (h->processes != KIT_ONE_TASK) {
        KIT_SET(load, "messages: { early: 70%% }");
    }
    if (h->backs_off) {
        KIT_SET(load, "retryBackoff: 200ms");
    }
    if (h->has_versions) {
        KIT_SET(load, "redeploy: %ums", h->interval_ms * 3 / 2);
    }
    if (h->deletes_versions) { /* before the version has an instance, as brokers require */
        KIT_SET(load, "deleteAfter: 100ms");
    }
}

void kit_plan_history(const struct kit_target *target, const struct kit_history *history,
                      struct kit_plan *plan) {
    char cluster[80], load[80];
    snprintf(cluster, sizeof cluster, "brokers: %u, replicationFactor: %u, partitions: %u",
             history->brokers, history->brokers, history->partitions);
    snprintf(load, sizeof load, "burst: { size: %u, every: %ums }, until: %ums",
             history->burst_size, history->interval_ms, kit_history_length_ms(history));
    struct kit_case test = {.cluster = cluster,
                            .workload = load,
                            .histories =
                                history->processes == KIT_BUILT_IN ? history->selection : 0};
    json_t *keys = plan->keys = kit_case_keys(&test, target);
    if (history->has_quiet_periods) { /* the first period ends just before its burst */
        kit_add_quiet_periods(keys, target, history->bursts + 1, history->interval_ms);
    }
    if (history->has_quirks) {
        KIT_SET(keys, "cluster: { quirks: [unopened-exporters-are-closed, "
                      "failed-open-is-tried-again] }");
    }
    if (target->workload != NULL) {
        return;
    }
    KIT_SET(keys, "cluster: { deployments: distributed }");
    if (test.histories == 0) {
        shape_built_in_load(keys, history);
    }
    for (size_t i = 0; test.histories != 0 && kit_entry(keys, "workload", i) != NULL; i++) {
        KIT_SET(kit_entry(keys, "workload", i), "variables: 16B"); /* KIT_PAYLOAD */
    }
    if (history->processes >= KIT_DRAWN_STEPS) {
        add_drawn_processes(target, history, plan);
    }
}
