/* Draws the cluster, the process and the load of a plan. Most have one or two short instances,
 * and every run adds one after healing. */
#include "sim/kit/generator/draw.h"

#include "sim/kit/cases.h"

#include <string.h>

enum { CLOSE_MS = 1000, APART_MS = 4000 }; /* between bursts; an instance usually ends in 4 s */
enum { ONE_TASK, BROAD };

#define CHOICE                                                                                     \
    "{ choose: route, variable: size, cases: [{ equals: 1, steps: [{ task: task }] }], "           \
    "otherwise: [{ task: ship }] }"
#define CATCHING "{ task: task, boundary: [{ error: fraud, code: FRAUD, steps: [] }] }"
#define MESSAGE "{ message: paid, key: customer }"

/* The steps of the built-in process `one-task`, and those of the process `order`. */
static const char *const processes[] = {
    [ONE_TASK] = "{ task: task }",
    [BROAD] = "{ task: task }, { user: review }, { timer: wait, after: 100ms }, " MESSAGE,
    "{ user: review }",
    MESSAGE,
    CHOICE,
    CATCHING,
    "{ timer: wait, after: 7s }", /* so that cancellations arrive in time */
    "{ parallel: fork, branches: [[{ task: task }], [{ task: ship, type: shipping }]] }",
    "{ subprocess: inner, steps: [{ task: task }], "
    "boundary: [{ timer: late, after: 300ms, steps: [] }] }",
    "{ task: task, forEach: items, item: item, output: results, result: result }",
};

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

struct kit_history kit_draw_history(const struct kit_draw *draw, enum kit_history_kind kind,
                                    struct kit_input *input) {
    struct kit_history h = {.process = kind == KIT_HISTORY_BROAD ? BROAD : ONE_TASK,
                            .failures = 100};
    kit_history_make_pair(&h);
    if (kind != KIT_HISTORY_DRAWN) {
        return h;
    }
    draw_size(draw, input, &h);
    h.process = kit_one_in(input, 2) ? kit_choose(input, KIT_COUNT(processes)) : ONE_TASK;
    h.failures = draw_share(input, 3);
    h.interval_ms = kit_one_in(input, 6) && h.failures == 0 ? APART_MS : CLOSE_MS;
    h.backs_off = kit_one_in(input, 4) && h.failures > 0;
    if (kit_may_draw(draw, "rejections")) {
        h.errors = draw_share(input, kit_history_has(&h, "FRAUD") ? 1 : 10) / 2;
        h.cancels = draw_share(input, kit_history_has(&h, "wait") ? 1 : 8);
        h.mistakes = draw_share(input, 12);
    }
    h.has_slow_workers = kit_one_in(input, 12);
    h.has_versions = kit_one_in(input, 2);
    h.deletes_versions = kit_one_in(input, 6) && h.has_versions && h.bursts <= 2;
    h.has_quirks = kit_one_in(input, 4) && kit_may_draw(draw, "close-without-open");
    if (kit_one_in(input, 4) && h.process == ONE_TASK) {
        h.workers_until_ms = 1 + kit_below(input, kit_history_length_ms(&h));
    }
    return h;
}

void kit_history_make_pair(struct kit_history *history) {
    *history = (struct kit_history){.brokers = 1,
                                    .partitions = 1,
                                    .process = history->process,
                                    .bursts = 2,
                                    .burst_size = 1,
                                    .interval_ms = history->failures > 0 ? CLOSE_MS : APART_MS,
                                    .failures = history->failures > 0 ? 100 : 0,
                                    .errors = history->errors,
                                    .cancels = history->cancels > 0 ? 100 : 0,
                                    .has_versions = true};
}

uint32_t kit_history_length_ms(const struct kit_history *history) {
    return (history->bursts + 1) * history->interval_ms - 10; /* just before a further burst */
}

static bool has_value(json_t *data, const char *text) {
    bool any = json_is_string(data) && strcmp(json_string_value(data), text) == 0;
    const char *key;
    json_t *member;
    json_object_foreach(data, key, member) { any |= has_value(member, text); }
    for (size_t i = 0; i < json_array_size(data); i++) {
        any |= has_value(json_array_get(data, i), text);
    }
    return any;
}

static const json_t *process_of(const struct kit_history *history) {
    return kit_literal("processes: [{ id: %s, steps: [%s] }]",
                       history->process == ONE_TASK ? "one-task" : "order",
                       processes[history->process]);
}

bool kit_history_has(const struct kit_history *history, const char *name) {
    return has_value(kit_entry(process_of(history), "processes", 0), name);
}

static void shape_built_in_load(json_t *keys, const struct kit_history *h) {
    json_t *load = kit_entry(keys, "workload", 0);
    json_object_del(load, "trickle");
    if (h->process != ONE_TASK) {
        kit_merge(keys, json_deep_copy(process_of(h)));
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
    if (kit_history_has(h, "paid")) {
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

json_t *kit_history_keys(const struct kit_target *target, const struct kit_history *history) {
    char cluster[80], load[80];
    snprintf(cluster, sizeof cluster, "brokers: %u, replicationFactor: %u, partitions: %u",
             history->brokers, history->brokers, history->partitions);
    snprintf(load, sizeof load, "burst: { size: %u, every: %ums }, until: %ums",
             history->burst_size, history->interval_ms, kit_history_length_ms(history));
    json_t *keys = kit_case_keys(&(struct kit_case){.cluster = cluster, .workload = load}, target);
    if (history->has_quirks) {
        KIT_SET(keys, "cluster: { quirks: [unopened-exporters-are-closed, "
                      "failed-open-is-tried-again] }");
    }
    if (target->workload == NULL) {
        shape_built_in_load(KIT_SET(keys, "cluster: { deployments: distributed }"), history);
    }
    return keys;
}
