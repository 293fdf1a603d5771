/* Counts fault points, chooses among them, and turns one into a plan. */
#include "sim/kit/cases/fault_points.h"

#include "sim/base/units.h"
#include "sim/kit/target/fitting.h"
#include "sim/kit/cases/case_result.h"
#include "sim/run/observers/commits.h"

#include <inttypes.h>

#define SHORT_RECORDS 64u
#define FULL_RECORDS 1200u
#define SHORT_SECONDS 4u
#define SLOW_STARTS 4u /* points of a group, while there are cheaper ones */
#define DATABASE_SHARE 64u /* each group of a database raises the budget by this part of it */
#define REQUEST_KINDS 24u /* so many kinds of request are tried in any case */
#define FIRST_SNAPSHOT_MS 1350u
#define SNAPSHOT_EVERY_MS 500u
#define SNAPSHOT_MOMENTS 4u /* of KIT_REPLAY_EACH: one each second of the short log */
#define BACKLOG_RECORDS 2500u /* more than two batches of 1,000 */
#define BACKLOG_FROM_MS 2900u

/* A timer may flush just after the backlog has begun to arrive, but not after both pauses. */
static const uint32_t backlog_pauses_ms[] = {3030, 3370};

static uint64_t clamp(uint64_t value, uint64_t least, uint64_t most) {
    return value < least ? least : value > most ? most : value;
}

static json_t *full_keys(const struct kit_target *target) {
    char load[80];
    snprintf(load, sizeof load, "burst: { size: %" PRIu64 ", every: 1s }, until: 1500ms",
             clamp(kit_instances_for(target, FULL_RECORDS), 10, 200));
    return kit_case_keys(&(struct kit_case){.cluster = KIT_TWO_PARTITIONS, .workload = load},
                         target);
}

json_t *kit_short_log_keys(const struct kit_target *target, const char *cluster, uint32_t seconds) {
    char load[80];
    uint64_t instances = clamp(kit_instances_for(target, SHORT_RECORDS), 3, 60);
    snprintf(load, sizeof load, "burst: { size: %" PRIu64 ", every: %dms }, until: %us",
             (instances + 2) / 3, KIT_BURST_MS, seconds);
    return kit_case_keys(&(struct kit_case){.cluster = cluster, .workload = load}, target);
}

struct kit_plan kit_log_plan(const struct kit_target *target, enum kit_log log) {
    static const struct kit_case history = {.cluster = KIT_HISTORY_CLUSTER("1"),
                                            .histories = KIT_ENTITY_HISTORIES};
    const char *cluster =
        log == KIT_LOG_REPLICATED ? "brokers: 3, partitions: 2" : KIT_TWO_PARTITIONS;
    json_t *keys = log == KIT_LOG_HISTORY ? kit_case_keys(&history, target)
                   : log == KIT_LOG_FULL  ? full_keys(target)
                                          : kit_short_log_keys(target, cluster, SHORT_SECONDS);
    if (log == KIT_LOG_RESTARTED) {
        KIT_ADD(keys, "faults", "at: 2600ms, fault: broker.stop, target: all, for: 200ms");
    }
    return (struct kit_plan){.keys = keys, .follows_flushes = log != KIT_LOG_HISTORY};
}

struct kit_plan kit_database_log_plan(const struct kit_target *target, enum kit_log log) {
    struct kit_plan plan = kit_log_plan(target, log);
    KIT_ADD(plan.keys, "faults", "at: 1ms, fault: db.overloaded, for: 1us");
    return plan;
}

/* --- counting --------------------------------------------------------------------------------- */

const char *kit_injection_fault(const struct kit_injection *injection) {
    return kit_text_in(kit_literal("{ fault: %s }", injection->fault), "fault");
}

static bool begins_with(const char *name, const char *prefix) {
    return strncmp(name, prefix, strlen(prefix)) == 0;
}

static bool fits(const struct kit_injection *injection, const struct kit_target *target) {
    const char *fault = kit_injection_fault(injection);
    if (injection->in_pairs && target->exporter->isolated != 0) {
        return false;
    }
    if (strcmp(fault, "sink.down") == 0) { /* the others have families of their own */
        return !target->has_external_storage && target->exporter->service == 0;
    }
    return !begins_with(fault, "service.") || kit_target_fits_fault(target, fault);
}

bool kit_family_needs_database(const struct kit_family *family) {
    return begins_with(family->injections[0].event, "db.");
}

static bool may_occur(const char *event, const struct kit_target *target) {
    text_view source = {event, strcspn(event, ".")};
    if (text_is(source, "file")) {
        return target->writes_files || kit_target_has_files(target);
    }
    if (text_is(source, "http")) {
        return target->exporter->service != 0 || target->exporter->url != NULL;
    }
    return text_is(source, "exporter") || target->exporter->sink.has_proxy;
}

bool kit_family_may_apply(const struct kit_family *family, const struct kit_target *target) {
    bool any = false;
    for (const struct kit_injection *each = family->injections; each->event != NULL; each++) {
        any |= may_occur(each->event, target) && fits(each, target);
    }
    return any;
}

static bool fits_protocol(const struct kit_injection *injection, const struct wg_run_result *run) {
    bool any = false;
    for (uint32_t i = 0; i < sim_wire_protocol_count; i++) {
        const struct sim_wire_protocol *protocol = sim_wire_protocols[i];
        uint32_t faults = protocol->faults[injection->database.request];
        char counter[64];
        snprintf(counter, sizeof counter, "db.protocol.%s", protocol->name);
        any |= kit_counter(run, counter) > 0 && (faults >> injection->database.fault & 1) != 0;
    }
    return any;
}

bool kit_injection_may_apply(const struct kit_injection *injection, const struct kit_target *target,
                             const struct wg_run_result *run) {
    bool needs_protocol = run != NULL && begins_with(kit_injection_fault(injection), "db.") &&
                          kit_counter(run, "reached.db.write") > 0;
    return injection->last_commit_in == NULL && may_occur(injection->event, target) &&
           fits(injection, target) && (!needs_protocol || fits_protocol(injection, run));
}

static uint64_t points_of(const struct kit_injection *injection, uint64_t events) {
    if (injection->last_commit_in != NULL) {
        return 1;
    }
    if (injection->after_backlog) {
        return KIT_COUNT(backlog_pauses_ms);
    }
    if (injection->in_pairs) {
        return events * (events + 1) / 2; /* a retry adds an occurrence */
    }
    return injection->replay == KIT_REPLAY_EACH ? events * SNAPSHOT_MOMENTS : events;
}

static uint64_t commit_counter(const struct wg_run_result *run,
                               const struct kit_injection *injection, const char *what) {
    char counter[SIM_COMMIT_NAME_BYTES];
    snprintf(counter, sizeof counter, SIM_COMMIT_COUNTER, injection->last_commit_in, what);
    return kit_counter(run, counter);
}

static uint64_t count_of(const struct wg_run_result *run, const char *event) {
    char counter[64];
    snprintf(counter, sizeof counter, "reached.%s", event);
    return kit_counter(run, counter);
}

/* Up to the last one at which the fault is injected. */
static uint64_t events_in(const struct wg_run_result *run, const struct kit_injection *injection) {
    if (injection->last_commit_in != NULL) {
        return commit_counter(run, injection, injection->event);
    }
    bool applies = injection->only_with == NULL || count_of(run, injection->only_with) > 0;
    return applies ? count_of(run, injection->event) : 0;
}

uint64_t kit_events_in_steady(const struct kit_injection *injection,
                              const struct kit_target *target) {
    const struct wg_run_result *steady = target->steady;
    bool applies = steady != NULL && kit_injection_may_apply(injection, target, steady);
    return applies ? events_in(steady, injection) : 0;
}

static void add_groups(struct kit_points *points, const struct kit_family *family,
                       const struct kit_injection *injection,
                       const struct wg_run_result *const runs[KIT_LOG_COUNT]) {
    for (uint32_t log = 0; log < KIT_LOG_COUNT; log++) {
        uint64_t events = (injection->logs >> log & 1) == 0 ? 0 : events_in(runs[log], injection);
        if (events > 0 &&
            (!kit_family_needs_database(family) || fits_protocol(injection, runs[log]))) {
            points->groups =
                sim_must_realloc(points->groups, (points->count + 1) * sizeof *points->groups);
            points->groups[points->count++] =
                (struct kit_point_group){family, injection, (enum kit_log)log, events,
                                         .points = points_of(injection, events)};
            if (injection->last_commit_in != NULL) {
                points->groups[points->count - 1].last_ms =
                    clamp(commit_counter(runs[log], injection, SIM_COMMIT_TIME), 1, UINT64_MAX);
                return;
            }
        }
    }
}

struct kit_points kit_points_of(const struct kit_target *target,
                                const struct wg_run_result *const runs[KIT_LOG_COUNT]) {
    struct kit_points points = {0};
    for (const struct kit_family *family = kit_families; family < kit_families + kit_family_count;
         family++) {
        for (const struct kit_injection *each = family->injections; each->event != NULL; each++) {
            if (fits(each, target)) {
                add_groups(&points, family, each, runs);
            }
        }
    }
    return points;
}

void kit_points_add_of_database(struct kit_points *points,
                                const struct wg_run_result *const runs[KIT_LOG_COUNT]) {
    for (const struct kit_family *family = kit_families; family < kit_families + kit_family_count;
         family++) {
        for (const struct kit_injection *each = family->injections;
             kit_family_needs_database(family) && each->event != NULL; each++) {
            add_groups(points, family, each, runs);
        }
    }
}

bool kit_earlier_point(const struct kit_point_group *group, const struct wg_run_result *run,
                       struct kit_point_group *ret_group) {
    uint64_t events = events_in(run, group->injection);
    *ret_group = *group;
    /* Slow points leave a margin already, and must stay clear of the login. */
    ret_group->events = group->family->slow_points != 0 ? events : (events + 1) / 2;
    ret_group->points = points_of(group->injection, ret_group->events);
    ret_group->chosen = 1;
    return events > 0 && events < group->events && !group->injection->after_backlog;
}

void kit_points_drop(struct kit_points *points, const struct kit_family *family) {
    uint32_t kept = 0;
    for (uint32_t i = 0; i < points->count; i++) {
        if (points->groups[i].family != family) {
            points->groups[kept++] = points->groups[i];
        }
    }
    points->count = kept;
}

/* Whether its points are the first operations of their kind, among which are the rare ones. */
static bool is_by_kind(const struct kit_point_group *group) {
    return strstr(group->injection->event, ".newKind") != NULL;
}

/* Single faults at the operations of the short log are the cheapest runs, and find the most.
 * Rare operations have few points, and should all be tried. */
static uint64_t share_of(const struct kit_point_group *group) {
    bool is_at_operation = !begins_with(group->injection->event, "exporter.");
    if (kit_family_needs_database(group->family)) {
        return 1; /* there are many groups, one for each error */
    }
    if (is_by_kind(group)) {
        return 4;
    }
    return group->log == KIT_LOG_SHORT && group->injection->then == NULL && is_at_operation ? 3 : 1;
}

static bool starts_process(const struct kit_point_group *group) {
    const char *then = group->injection->then != NULL ? group->injection->then : "";
    return group->log == KIT_LOG_RESTARTED ||
           begins_with(kit_injection_fault(group->injection), "broker.") ||
           begins_with(kit_text_in(kit_literal("{ %s }", then), "fault"), "broker.");
}

/* Adds rounds over all groups. Returns what is left of the budget. */
static uint64_t deal(struct kit_points *points, uint64_t budget, uint64_t most_with_start) {
    uint64_t before;
    do {
        before = budget;
        for (struct kit_point_group *group = points->groups;
             group < points->groups + points->count; group++) {
            uint64_t most = group->family->slow_points != 0 ? group->family->slow_points
                            : starts_process(group)         ? most_with_start
                                                            : UINT64_MAX;
            uint64_t left = clamp(most, group->chosen, group->points) - group->chosen;
            uint64_t more = clamp(clamp(share_of(group), 0, left), 0, budget);
            group->chosen += more;
            budget -= more;
        }
    } while (budget < before);
    return budget;
}

static bool has_few_kinds(const struct kit_point_group *group) {
    return is_by_kind(group) && !begins_with(group->injection->event, "file.");
}

static uint64_t least_of(const struct kit_point_group *group, uint64_t budget, bool starts_slowly) {
    if (budget == UINT64_MAX || group->injection->last_commit_in != NULL) {
        return group->points;
    }
    if (has_few_kinds(group)) {
        return REQUEST_KINDS;
    }
    bool is_slow = starts_slowly || group->family->slow_points != 0;
    return budget != KIT_ONE_ROUND ? 0 : is_slow ? 1 : share_of(group);
}

uint64_t kit_points_choose(struct kit_points *points, uint64_t budget, bool starts_slowly) {
    uint64_t total = 0, for_databases = 0;
    for (uint32_t i = 0; i < points->count; i++) {
        struct kit_point_group *group = &points->groups[i];
        total += group->chosen = clamp(least_of(group, budget, starts_slowly), 0, group->points);
        if (!has_few_kinds(group) && kit_family_needs_database(group->family)) {
            for_databases += clamp(budget / DATABASE_SHARE, 1, 4);
        }
    }
    if (budget == UINT64_MAX || budget == KIT_ONE_ROUND) {
        return total;
    }
    budget += for_databases;
    uint64_t left = starts_slowly ? deal(points, budget, SLOW_STARTS) : budget;
    return total + budget - deal(points, left, UINT64_MAX);
}

/* --- one point -------------------------------------------------------------------------------- */

static uint64_t common_divisor(uint64_t a, uint64_t b) {
    return b == 0 ? a : common_divisor(b, a % b);
}

/* The few slow points come from the third quarter of the run. The first requests set up a
 * connection, for which drivers have timeouts of their own, and the last ones may close it. */
static uint64_t slow_point_at(const struct kit_point_group *group, uint64_t index, uint64_t seed) {
    uint64_t span = clamp(group->points / 4, group->chosen, group->points);
    uint64_t first = clamp(group->points / 2, 0, group->points - span);
    return first + (seed % span + index) % span;
}

/* A permutation with steps of about 0.618 of the range. Any prefix of it is spread over the run,
 * and does not fall into step with an exporter's repeating sequence of operations. */
static uint64_t point_at(const struct kit_point_group *group, uint64_t index, uint64_t seed) {
    uint64_t step = group->points * 618 / 1000 + 1;
    if (group->chosen == group->points) {
        return index;
    }
    if (group->family->slow_points != 0) {
        return slow_point_at(group, index, seed);
    }
    while (common_divisor(step, group->points * 6) != 1) {
        step++;
    }
    return (wg_hash_mix(seed, group->points) % group->points + index * step) % group->points;
}

static void add_fault(json_t *keys, const struct kit_injection *injection, uint64_t nth) {
    KIT_ADD(keys, "faults", "after: { event: %s, nth: %" PRIu64 " }, fault: %s",
            injection->event, nth, injection->fault);
}

static void add_pair(json_t *keys, const struct kit_injection *injection, uint64_t point) {
    uint64_t second = 1;
    for (; point >= second; second++) {
        point -= second;
    }
    add_fault(keys, injection, point + 1);
    add_fault(keys, injection, second + 1);
}

static void add_snapshots(json_t *keys, uint32_t first_ms, uint32_t count) {
    for (uint32_t i = 0; i < count; i++) {
        KIT_ADD(keys, "steps", "at: %ums, do: takeSnapshot", first_ms + i * SNAPSHOT_EVERY_MS);
    }
}

/* A light load first lets the client connect. A burst then waits in the log of one partition. */
static json_t *backlog_keys(const struct kit_target *target, const struct kit_injection *injection,
                            uint32_t pause_ms) {
    char load[80];
    snprintf(load, sizeof load, "rate: 2/s, burst: { size: %" PRIu64 ", every: 3s }, until: 3500ms",
             clamp(kit_instances_for(target, BACKLOG_RECORDS), 10, 1000));
    json_t *keys = kit_case_keys(&(struct kit_case){.workload = load}, target);
    KIT_ADD(keys, "faults", "at: %ums, fault: exporting.pause, for: %ums", BACKLOG_FROM_MS,
            pause_ms);
    KIT_ADD(keys, "faults", "at: %ums, fault: %s", BACKLOG_FROM_MS + pause_ms, injection->fault);
    return keys;
}

/* Until then, the run stays the same. Every poll of a worker would write records too, but workers
 * can be stopped only under a single workload of the built-in process. */
static void end_load_at(json_t *keys, const struct kit_target *target, uint64_t ms) {
    const struct sim_scenario *own = target->source;
    bool can_stop_workers =
        target->workload == NULL ||
        (own->workload_count == 1 && own->workloads[0].process == SIM_PROCESS_ONE_TASK);
    for (size_t i = 0; kit_entry(keys, "workload", i) != NULL; i++) {
        json_t *entry = kit_entry(keys, "workload", i);
        if (can_stop_workers) {
            KIT_SET(entry, "workers: { until: %" PRIu64 "ms }", ms);
        }
        if (sim_quantity_value(&sim_durations, kit_text_in(entry, "until")) > (wg_time)ms * WG_MS) {
            KIT_SET(entry, "until: %" PRIu64 "ms", ms);
        }
    }
}

struct kit_plan kit_point_plan(const struct kit_target *target, const struct kit_point_group *group,
                               uint64_t index, uint64_t seed) {
    const struct kit_injection *injection = group->injection;
    uint64_t point = point_at(group, index, seed);
    if (injection->after_backlog) {
        return (struct kit_plan){.keys = backlog_keys(target, injection, backlog_pauses_ms[point]),
                                 .seed = seed,
                                 .follows_flushes = true};
    }
    struct kit_plan plan = kit_log_plan(target, group->log);
    json_t *keys = plan.keys;
    plan.seed = seed;
    if (injection->in_pairs) {
        add_pair(keys, injection, point);
    } else if (injection->last_commit_in != NULL) {
        add_fault(keys, injection, group->events);
        end_load_at(keys, target, (group->last_ms - 1) / kit_time_factor(target) + 1);
    } else {
        add_fault(keys, injection, point % group->events + 1);
    }
    if (injection->then != NULL) {
        KIT_ADD(keys, "faults", "%s", injection->then);
    }
    if (injection->replay == KIT_REPLAY_LATEST) {
        add_snapshots(keys, FIRST_SNAPSHOT_MS, (SHORT_SECONDS + 1) * 1000 / SNAPSHOT_EVERY_MS);
    } else if (injection->replay == KIT_REPLAY_EACH) {
        add_snapshots(keys, FIRST_SNAPSHOT_MS + (uint32_t)(point / group->events) * 1000, 1);
    }
    return plan;
}
