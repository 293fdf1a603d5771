/* Lets faults meet the requests of an exporter that sends rarely. Its own timers need only virtual
 * time. Those of a client library follow real time, in which a whole fault passes at once. */
#include "sim/exporter_host/clock/flush_timers.h"
#include "sim/exporter_host/clock/library_timers.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/judges/stored.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"
#include "sim/run/faults/plan_internal.h"
#include "sim/world/spec/load_end.h"
#include "sim/world/spec/trigger_table.h"

#include <sys/param.h>

enum { FIRST_WAIT_SECONDS = 4 }; /* most exporters have flushed by then */

/* The earliest last acknowledgement among the exporters that owe another, or WG_TIME_NEVER. */
static wg_time owed_since(const struct sim_cluster *c) {
    wg_time earliest = WG_TIME_NEVER;
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        wg_time since = sim_judges_stalled_since(c->judges, i);
        earliest = since < 0 ? earliest : MIN(earliest, since);
    }
    return earliest;
}

/* A client behind a proxy may need real time, so its own timers get their turn first. */
bool sim_fault_awaits_hit(void *ctx, const struct sim_fault_action *action) {
    struct sim_cluster *c = ctx;
    const struct sim_fault_options *fault = &c->scenario->faults[action->entry - 1];
    wg_time overdue = c->now - action->begin - fault->duration;
    bool is_owed = owed_since(c) != WG_TIME_NEVER;
    bool awaits = overdue < fault->until_hit && !sim_fault_span_of(c, action->entry - 1).has_hit &&
                  (is_owed || c->now < c->t0 + sim_load_end(c->scenario));
    if (overdue > SIM_RARE_FLUSH + sim_plugin_port_counters(c->port).flush_interval) {
        if (!awaits) {
            sim_proxies_note_progress(c->port); /* the recovery gets its own real time */
        } else if (is_owed) {
            sim_proxies_grant_time(c->port);
        }
    }
    return awaits;
}

static bool needs_request(uint32_t event) {
    return (event >= SIM_TRIGGER_HTTP_SENT && event <= SIM_TRIGGER_HTTP_UNANSWERED) ||
           event == SIM_TRIGGER_HTTP_NEW_KIND || event == SIM_TRIGGER_EXPORTER_ACK ||
           event == SIM_TRIGGER_EXPORTER_FLUSH || sim_trigger_is_of_files(event);
}

/* Since when some fault has been waiting for a request, or WG_TIME_NEVER. */
static wg_time awaited_since(const struct sim_cluster *c) {
    wg_time since = WG_TIME_NEVER;
    for (uint32_t i = 0; i < c->scenario->fault_count; i++) {
        const struct sim_fault_options *fault = &c->scenario->faults[i];
        struct sim_fault_span span = sim_fault_span_of(c, i);
        if (span.active > 0 && !span.has_hit &&
            sim_fault_meets_requests(sim_fault_row(fault->kind))) {
            return span.from;
        }
        if (fault->trigger == SIM_AFTER_EVENT && !c->faults->faults[i].triggered &&
            c->active_count == 0 &&
            (needs_request(fault->event) || fault->counts_from == SIM_FROM_RECOVERY)) {
            since = MAX(c->t0, c->faults->last_end);
        }
    }
    return since;
}

/* The waits double, because the exporter may be stuck. */
void sim_faults_await_requests(struct sim_cluster *c) {
    wg_time awaited = awaited_since(c);
    wg_time since = awaited == WG_TIME_NEVER ? awaited : MAX(awaited, owed_since(c));
    int64_t seconds = since == WG_TIME_NEVER ? 0 : (c->now - since) / WG_SECOND;
    if (seconds >= (c->faults->has_library_timer ? 1 : FIRST_WAIT_SECONDS) &&
        (seconds & (seconds - 1)) == 0) {
        c->faults->has_library_timer |= sim_library_timers_hurry(c->port);
    }
}
