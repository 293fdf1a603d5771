/* Finds the largest growth of each sink among runs. */
#include "reports/figures/growth_summary.h"

#include "sim/base/memory.h"

#include <string.h>

static void merge(struct wg_growth *most, const struct wg_growth *other) {
    struct wg_sink_task task = most->task.kind == WG_TASK_NONE ? other->task : most->task;
    if ((double)other->task.demand_per_day * (double)task.limit_per_day >
        (double)task.demand_per_day * (double)other->task.limit_per_day) {
        task.limit_per_day = other->task.limit_per_day;
        task.instances = other->task.instances;
        task.demand_per_day = other->task.demand_per_day;
    }
    if (other->task.largest_backlog > task.largest_backlog) {
        task.largest_backlog = other->task.largest_backlog;
    }
    if (other->task.longest_delay_ns > task.longest_delay_ns) {
        task.longest_delay_ns = other->task.longest_delay_ns;
    }
    if (other->state == WG_GROWTH_MEASURED && other->bytes_per_day >= most->bytes_per_day) {
        *most = *other;
    }
    most->task = task;
}

static void add_sink(struct wg_growth_summary *summary, const struct wg_growth *sink) {
    for (uint32_t i = 0; i < summary->count; i++) {
        if (strcmp(summary->sinks[i].exporter, sink->exporter) == 0) {
            merge(&summary->sinks[i], sink);
            return;
        }
    }
    summary->sinks = sim_must_realloc(summary->sinks, (summary->count + 1) * sizeof *sink);
    summary->sinks[summary->count++] = *sink;
}

void wg_growth_summary_add(struct wg_growth_summary *summary, const struct wg_usage *usage) {
    summary->runs += usage != NULL;
    for (uint32_t i = 0; usage != NULL && i < usage->sink_count; i++) {
        add_sink(summary, &usage->sinks[i]);
    }
}

struct wg_phrase wg_growth_note(const struct wg_growth_summary *summary) {
    for (uint32_t i = 0; i < summary->count; i++) {
        if (summary->sinks[i].state == WG_GROWTH_MEASURED) {
            return wg_phrase(WG_SINK_BYTES_NOTE "%s",
                             summary->runs > 1 ? "; each figure is the largest of any seed" : "");
        }
    }
    return (struct wg_phrase){""};
}

const struct wg_growth *wg_growth_first_behind(const struct wg_growth_summary *summary) {
    for (uint32_t i = 0; i < summary->count; i++) {
        if (wg_growth_falls_behind(&summary->sinks[i])) {
            return &summary->sinks[i];
        }
    }
    return NULL;
}

struct wg_phrase wg_task_pace_line(const struct wg_growth *growth) {
    return wg_phrase("%s of %s %s", wg_task_name(growth), growth->exporter,
                     wg_task_pace_phrase(growth).text);
}
