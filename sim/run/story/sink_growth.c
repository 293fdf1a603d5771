/* The window starts one second into the load, which leaves out deployments, and ends with it. If
 * many instances outlast the load, it also takes in the records of the rest of their lives. */
#include "sim/run/story/sink_growth.h"

#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"
#include "sim/sinks/services/meter.h"
#include "sim/world/spec/load_end.h"

#include <stdlib.h>

#define SHORTEST_WINDOW (4 * WG_SECOND)

enum { FEW_INSTANCES = 3, NOTABLE_PERCENT = 10 };

enum stage { BEFORE_LOAD, UNDER_LOAD, DRAINING, AFTER_LOAD, CLOSED };

/* One end of the window. */
struct boundary {
    wg_time at;
    uint64_t instances;     /* created so far */
    uint64_t open;          /* instances */
    wg_position *committed; /* by partition - 1 */
};

struct sim_sink_growth {
    const struct sim_cluster *c;
    wg_time from; /* planned, in the scenario's time */
    enum stage stage;
    struct boundary start, end;
    struct sim_meter **meters; /* by exporter, as are the next */
    enum wg_growth_state *states;
    struct wg_sink_task *tasks;
};

static bool is_too_short(const struct sim_sink_growth *growth) {
    return sim_load_end(growth->c->scenario) - growth->from < SHORTEST_WINDOW;
}

struct sim_sink_growth *sim_sink_growth_new(const struct sim_cluster *c) {
    const struct sim_scenario *scenario = c->scenario;
    struct sim_sink_growth *growth = sim_must_zeros(sizeof *growth);
    growth->c = c;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        const struct sim_workload_options *load = &scenario->workloads[i];
        growth->from = i == 0 || load->from < growth->from ? load->from : growth->from;
    }
    growth->from += WG_SECOND;
    growth->stage = !sim_has_open_load(scenario) && is_too_short(growth) ? CLOSED : BEFORE_LOAD;
    growth->start.committed = sim_must_zeros(c->partition_count * sizeof(wg_position));
    growth->end.committed = sim_must_zeros(c->partition_count * sizeof(wg_position));
    growth->meters = sim_must_zeros((scenario->exporter_count + 1) * sizeof(struct sim_meter *));
    growth->states = sim_must_zeros((scenario->exporter_count + 1) * sizeof *growth->states);
    growth->tasks = sim_must_zeros((scenario->exporter_count + 1) * sizeof *growth->tasks);
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        growth->meters[e] = sim_meter_new(c->partition_count, &c->now);
        growth->states[e] = growth->stage == CLOSED ? WG_GROWTH_NO_LOAD : WG_GROWTH_MEASURED;
    }
    return growth;
}

void sim_sink_growth_free(struct sim_sink_growth *growth) {
    for (uint32_t e = 0; e < growth->c->scenario->exporter_count; e++) {
        sim_meter_free(growth->meters[e]);
    }
    free(growth->meters);
    free(growth->states);
    free(growth->tasks);
    free(growth->start.committed);
    free(growth->end.committed);
    free(growth);
}

void sim_sink_growth_attach(struct sim_sink_growth *growth) {
    const struct sim_cluster *c = growth->c;
    for (uint32_t e = 0; c->port != NULL && e < c->scenario->exporter_count; e++) {
        sim_plugin_port_set_meter(c->port, e, growth->meters[e]);
    }
    if (c->services != NULL) {
        sim_services_set_meters(c->services, growth->meters);
    }
}

static void enter(struct sim_sink_growth *growth, enum stage stage) {
    const struct sim_cluster *c = growth->c;
    growth->stage = stage;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        wg_position last = stage == UNDER_LOAD   ? WG_POSITION_MAX
                           : stage == AFTER_LOAD ? growth->end.committed[p - 1]
                                                 : 0;
        for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
            sim_meter_set_window(growth->meters[e], p, growth->start.committed[p - 1], last);
        }
    }
}

static void set_positions(const struct sim_cluster *c, struct boundary *boundary) {
    boundary->open = 0;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        boundary->committed[p - 1] = sim_judges_last_position(c->judges, p);
        boundary->open += sim_gauge_open_instances(c->judges, p);
    }
}

static void set_boundary(const struct sim_cluster *c, struct boundary *boundary) {
    boundary->at = c->now;
    boundary->instances = sim_workload_counters(c->workload).instances_created;
    set_positions(c, boundary);
}

/* Under a steady load, older instances make up for the records that new ones write after the
 * window. They do not if open instances accumulate. A few are open by chance. */
static bool instances_accumulate(const struct sim_sink_growth *growth) {
    if (growth->end.open <= growth->start.open) {
        return false;
    }
    uint64_t added = growth->end.open - growth->start.open;
    uint64_t created = growth->end.instances - growth->start.instances;
    return added > FEW_INSTANCES ? 100 * added > NOTABLE_PERCENT * created : 2 * added > created;
}

static bool has_exported_load(const struct sim_sink_growth *growth, uint32_t e, wg_partition_id p) {
    struct sim_export_gauge gauge = sim_gauge_export(growth->c->judges, p, e);
    wg_position last = growth->end.committed[p - 1];
    return growth->stage == AFTER_LOAD && (gauge.complete >= last || gauge.position >= last);
}

/* An exporter that is disabled never gets the records that it has not exported yet. */
static void note_disabled_exporters(struct sim_sink_growth *growth) {
    const struct sim_cluster *c = growth->c;
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        for (wg_partition_id p = 1; p <= c->partition_count; p++) {
            if (!sim_judges_owes(c->judges, p, e) && !has_exported_load(growth, e, p)) {
                growth->states[e] = WG_GROWTH_UNFINISHED;
            }
        }
    }
}

static void end_load(struct sim_sink_growth *growth) {
    bool is_short = is_too_short(growth);
    set_boundary(growth->c, &growth->end);
    if (!is_short && instances_accumulate(growth)) {
        growth->stage = DRAINING;
        return;
    }
    enter(growth, is_short ? CLOSED : AFTER_LOAD);
    for (uint32_t e = 0; is_short && e < growth->c->scenario->exporter_count; e++) {
        growth->states[e] = WG_GROWTH_NO_LOAD;
    }
}

/* A session moves the end of open-ended load while it drives the run. */
void sim_sink_growth_tick(struct sim_sink_growth *growth) {
    const struct sim_cluster *c = growth->c;
    if (c->phase == SIM_PHASE_WARMUP || growth->stage == CLOSED || c->now < c->t0 + growth->from) {
        return;
    }
    if (growth->stage == BEFORE_LOAD) {
        set_boundary(c, &growth->start);
        enter(growth, UNDER_LOAD);
    } else if (growth->stage == UNDER_LOAD &&
               c->now + WG_SECOND > c->t0 + sim_load_end(c->scenario)) {
        end_load(growth);
    }
    if (growth->stage != CLOSED) {
        note_disabled_exporters(growth);
    }
}

/* `state`: of the exporters that have not exported the load by now. */
static void close_window(struct sim_sink_growth *growth, enum wg_growth_state state) {
    const struct sim_cluster *c = growth->c;
    for (uint32_t e = 0; growth->stage != CLOSED && e < c->scenario->exporter_count; e++) {
        for (wg_partition_id p = 1; p <= c->partition_count; p++) {
            growth->states[e] = has_exported_load(growth, e, p) ? growth->states[e] : state;
        }
    }
    enter(growth, CLOSED);
}

void sim_sink_growth_restored(struct sim_sink_growth *growth) {
    if (growth->stage != BEFORE_LOAD) {
        close_window(growth, WG_GROWTH_INTERRUPTED);
    }
}

static bool ignores_sink_setting(const struct sim_scenario *scenario) {
    bool found = false;
    for (uint32_t i = 0; i < scenario->caveat_count; i++) {
        found = found || sim_caveat_undermines(&scenario->caveats[i], SIM_CAVEAT_SINK);
    }
    return found;
}

void sim_sink_growth_end_scenario(struct sim_sink_growth *growth) {
    if (growth->stage == DRAINING) {
        struct sim_instance_counts general;
        (void)sim_workload_instances(growth->c->workload, &general);
        set_positions(growth->c, &growth->end);
        growth->end.open += general.waiting; /* which would never have ended */
        enter(growth, AFTER_LOAD);
    }
    for (uint32_t e = 0; e < growth->c->scenario->exporter_count; e++) {
        struct wg_growth so_far = {0};
        sim_meter_read(growth->meters[e], 0, &so_far);
        growth->tasks[e] = so_far.task;
    }
}

void sim_sink_growth_fill(struct sim_sink_growth *growth, struct wg_usage *usage) {
    const struct sim_cluster *c = growth->c;
    close_window(growth, WG_GROWTH_UNFINISHED);
    usage->sink_count = c->scenario->exporter_count;
    usage->sinks = sim_must_zeros((usage->sink_count + 1) * sizeof *usage->sinks);
    for (uint32_t e = 0; e < usage->sink_count; e++) {
        struct wg_growth *sink = &usage->sinks[e];
        sink->exporter = sim_must_copy(c->exporters[e].id);
        sink->state =
            sim_meter_saw_documents(growth->meters[e]) ? growth->states[e] : WG_GROWTH_NOT_SEEN;
        wg_time window = sink->state == WG_GROWTH_MEASURED ? growth->end.at - growth->start.at : 0;
        sink->instances_per_day =
            sim_per_day(growth->end.instances - growth->start.instances, window);
        sink->is_lower_bound = window > 0 && instances_accumulate(growth);
        sim_meter_read(growth->meters[e], window, sink);
        if (sink->retention == WG_STEADY_BOUNDED && ignores_sink_setting(c->scenario)) {
            sink->retention = WG_STEADY_UNKNOWN;
            sink->kept_ms = sink->expiry.index_period_ms = 0;
        }
        if (c->scenario->exporters[e].service == 0 || sink->state == WG_GROWTH_INTERRUPTED) {
            sink->expiry.oldest_ns = 0; /* it has no retention, or that document may be gone */
        }
        sink->task.largest_backlog = growth->tasks[e].largest_backlog;
        sink->task.longest_delay_ns = growth->tasks[e].longest_delay_ns;
    }
}
