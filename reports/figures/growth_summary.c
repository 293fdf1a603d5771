/* Finds the largest growth of each sink among runs, and gives it in lines. */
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

static struct wg_phrase growth_line(const struct wg_growth *growth) {
    struct wg_phrase line =
        wg_phrase("sink growth: %s %s", growth->exporter, wg_growth_phrase(growth).text);
    if (growth->state == WG_GROWTH_MEASURED) {
        wg_phrase_add(&line, " at %s instances/s; steady size %s",
                      wg_per_second_phrase(growth->instances_per_day).text,
                      wg_steady_phrase(growth).text);
    }
    return line;
}

void wg_growth_lines(const struct wg_growth_summary *summary,
                     void (*put)(const char *line, FILE *out), FILE *out) {
    for (uint32_t i = 0; i < summary->count; i++) {
        const struct wg_growth *growth = &summary->sinks[i];
        put(growth_line(growth).text, out);
        if (growth->task.kind != WG_TASK_NONE) {
            put(wg_task_pace_line(growth).text, out);
            put(wg_phrase("%s of %s: %s", wg_task_name(growth), growth->exporter,
                          wg_task_backlog_phrase(growth).text).text, out);
        }
    }
    struct wg_phrase note = wg_growth_note(summary);
    if (note.text[0] != '\0') {
        put(note.text, out);
    }
}
