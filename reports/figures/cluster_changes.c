/* Gives the costs of cluster changes in words and as JSON. */
#include "reports/figures/cluster_changes.h"

#include "reports/phrase.h"
#include "reports/result_parts.h"
#include "reports/stored/members.h"
#include "sim/base/memory.h"

#include <string.h>

uint32_t wg_next_change_cost(const struct wg_run_result *runs, uint32_t count, uint32_t after,
                             struct wg_change_cost *worst) {
    uint32_t found = 0;
    WG_FOR_RUNS(run, runs, count) {
        for (uint32_t i = 0; i < run->cluster_change_count; i++) {
            const struct wg_change_cost *cost = &run->cluster_changes[i];
            if (cost->step <= after || (found > 0 && cost->step > worst->step)) {
                continue;
            }
            if (found == 0 || cost->step < worst->step) {
                *worst = *cost;
                found = 0;
            }
            found++;
            worst->completed &= cost->completed;
            worst->sinks_equal &= cost->sinks_equal;
            worst->has_faults |= cost->has_faults;
            for (uint32_t kind = 0; kind < WG_COST_KINDS; kind++) {
                wg_change_cost_raise(worst, kind, cost->of[kind]);
            }
        }
    }
    return found;
}

struct wg_phrase wg_change_phrase(const struct wg_change_cost *cost) {
    const struct {
        uint32_t from, to;
        const char *noun;
    } sizes[] = {{cost->before.brokers, cost->planned.brokers, "broker"},
                 {cost->before.partitions, cost->planned.partitions, "partition"},
                 {cost->before.replication_factor, cost->planned.replication_factor, "replica"}};
    struct wg_phrase text = {""};
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        if (sizes[i].from != sizes[i].to) {
            wg_phrase_add(&text, "%s %u to %s", text.text[0] == '\0' ? "from" : ",", sizes[i].from,
                          wg_counted(sizes[i].to, sizes[i].noun).text);
        }
    }
    return text;
}

const char *wg_change_caveat(const struct wg_change_cost *cost) {
    return cost->moves_replicas && cost->completed ? " (real scaling takes 2 to 50 times as long)"
                                                   : "";
}

static struct wg_phrase line_of(const char *scenario, const struct wg_change_cost *cost,
                                uint32_t runs) {
    struct wg_phrase change = wg_change_phrase(cost);
    if (change.text[0] == '\0') {
        change = wg_phrase("a change with %s", wg_counted(cost->operations, "operation").text);
    }
    struct wg_phrase line = wg_phrase("step %u of %s (%s at %s)", cost->step, scenario,
                                      change.text, wg_clock(cost->at_ns).text);
    if (runs > 1) {
        wg_phrase_add(&line, ", at worst in %s,", wg_counted(runs, "run").text);
    }
    wg_phrase_add(&line, " %s %s%s%s: %s, %s without a leader, %s",
                  cost->completed ? "took" : "was incomplete after",
                  wg_span((int64_t)cost->of[WG_COST_DURATION]).text,
                  cost->has_faults ? " during faults" : "", wg_change_caveat(cost),
                  wg_counted(cost->of[WG_COST_DUPLICATES], "duplicate").text,
                  wg_span((int64_t)cost->of[WG_COST_WITHOUT_LEADER]).text,
                  wg_counted(cost->of[WG_COST_FAILED_REQUESTS], "failed request").text);
    wg_phrase_add(&line, "; extra disk space of %s on one broker and %s in total",
                  wg_size(cost->of[WG_COST_BROKER_DISK]).text,
                  wg_size(cost->of[WG_COST_CLUSTER_DISK]).text);
    return line;
}

void wg_add_change_details(struct wg_overview *overview, const struct wg_run_result *runs,
                           uint32_t count) {
    if (!wg_any_change_cost(runs, count)) {
        return;
    }
    for (uint32_t first = 0, end = 0; first < count; first = end) {
        struct wg_change_cost worst = {0};
        uint32_t found;
        while (end < count && strcmp(runs[end].scenario, runs[first].scenario) == 0) {
            end++;
        }
        while ((found = wg_next_change_cost(runs + first, end - first, worst.step, &worst)) > 0) {
            wg_overview_add_detail(overview, "%s",
                                   line_of(runs[first].scenario, &worst, found).text);
            if (worst.sinks_equal && found == end - first) {
                wg_overview_add_detail(
                    overview, "after the failback in %s, both sinks hold the same documents",
                    runs[first].scenario);
            }
        }
    }
}

bool wg_any_change_cost(const struct wg_run_result *runs, uint32_t count) {
    for (uint32_t r = 0; r < count; r++) {
        if (runs[r].cluster_change_count > 0 && (count == 1 || !runs[r].drawn)) {
            return true;
        }
    }
    return false;
}

#define OWNER struct wg_cluster_size
static const struct wg_shape size_shape = SHAPE(
    {FIELD(brokers)},
    {FIELD(partitions)},
    {FIELD(replication_factor)});
#undef OWNER

#define OWNER struct wg_change_cost
const struct wg_shape wg_change_cost_shape = SHAPE(
    {FIELD(step)},
    {FIELD(at_ns)},
    {FIELD(operations)},
    {FIELD(completed)},
    {NAMED("during_faults", has_faults)},
    {NAMED("duration_ns", of[WG_COST_DURATION])},
    {NAMED("duplicates", of[WG_COST_DUPLICATES])},
    {NAMED("without_leader_ns", of[WG_COST_WITHOUT_LEADER])},
    {NAMED("failed_requests", of[WG_COST_FAILED_REQUESTS])},
    {NAMED("broker_extra_bytes", of[WG_COST_BROKER_DISK])},
    {NAMED("cluster_extra_bytes", of[WG_COST_CLUSTER_DISK])},
    {STRUCT("before", before, size_shape), WITH(before.brokers)},
    {STRUCT("planned", planned, size_shape), WITH(before.brokers)},
    {FIELD(moves_replicas), OPTIONAL},
    {FIELD(sinks_equal), OPTIONAL});
#undef OWNER
