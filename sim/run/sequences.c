/* See sequences.h. */
#include "sim/run/sequences.h"

#include "reports/phrase.h"
#include "sim/base/memory.h"
#include "sim/base/reasons.h"
#include "sim/judges/gauges.h"
#include "sim/run/convergence.h"
#include "sim/run/faults/active.h"
#include "sim/run/open_load.h"
#include "sim/run/operator/operator.h"
#include "sim/world/spec/step_table.h"
#include "waggle/inspect.h"

#include <stdlib.h>
#include <sys/param.h>

/* A fault or step that waits for others. */
struct link {
    struct sim_entry entry;
    uint32_t line;
    enum sim_milestone milestone;
    /* By partition from 0: its last position when the predecessors completed; NULL before. */
    wg_position *goals;
    uint64_t least_backlog; /* of all exporters, up to these goals */
};

struct sim_sequences {
    struct sim_cluster *c;
    struct link *links;
    uint32_t count;
    wg_time released_at, progressed_at; /* of any link; 0 = never */
};

struct sim_sequences *sim_sequences_new(struct sim_cluster *c) {
    const struct sim_scenario *scenario = c->scenario;
    struct sim_sequences *all = sim_must_zeros(sizeof *all);
    all->c = c;
    all->links =
        sim_must_zeros((scenario->fault_count + scenario->step_count + 1) * sizeof *all->links);
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct sim_fault_options *fault = &scenario->faults[i];
        if (fault->trigger == SIM_AFTER_PREVIOUS) {
            all->links[all->count++] = (struct link){
                .entry = {false, i}, .line = fault->line, .milestone = fault->milestone};
        }
    }
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        const struct sim_step_options *step = &scenario->steps[i];
        if (step->follows) {
            all->links[all->count++] =
                (struct link){.entry = {true, i}, .line = step->line, .milestone = step->milestone};
        }
    }
    return all;
}

void sim_sequences_free(struct sim_sequences *sequences) {
    for (uint32_t i = 0; i < sequences->count; i++) {
        free(sequences->links[i].goals);
    }
    free(sequences->links);
    free(sequences);
}

static bool is_held(const struct sim_cluster *c, struct sim_entry entry) {
    return entry.is_step ? sim_step_due_at(c, entry.index) == WG_TIME_NEVER
                         : sim_fault_plan_is_held(c->faults, entry.index);
}

/* Its predecessors that have not completed. */
static struct sim_predecessors awaited_by(const struct sim_cluster *c, struct sim_entry entry) {
    struct sim_predecessors links = sim_predecessors_of(c->scenario, entry), awaited = {};
    for (const struct sim_entry *link = links.all; link < links.all + links.count; link++) {
        if (link->is_step ? !sim_step_has_completed(c, link->index)
                          : !sim_fault_plan_has_completed(c->faults, link->index)) {
            awaited.all[awaited.count++] = *link;
        }
    }
    return awaited;
}

/* --- recovery --------------------------------------------------------------------------------- */

static bool is_paused(const struct wg_node *leader, wg_partition_id p) {
    const struct wg_exporter_metrics *metrics = wg_node_exporter_metrics(leader, p);
    return metrics != nullptr && metrics->state == WG_EXPORTING_PAUSED;
}

/* Every partition has a leader. A restore may have cut its log since the goal was set. A paused
 * exporter can only flush what it has received. */
static uint64_t backlog_of(const struct sim_cluster *c, const struct link *link,
                           uint32_t exporter) {
    uint64_t backlog = 0;
    for (wg_partition_id p = 1; p <= sim_cluster_partitions(c); p++) {
        struct wg_exporter_setting setting = {};
        const struct wg_node *leader = c->brokers[sim_cluster_leader(c, p)]->node;
        wg_node_exporter_setting(leader, exporter, &setting);
        struct sim_export_gauge gauge = sim_gauge_export(c->judges, p, exporter);
        wg_position goal = MIN(link->goals[p - 1], sim_judges_last_position(c->judges, p));
        goal = is_paused(leader, p) ? MIN(goal, gauge.delivered) : goal;
        wg_position reached = MAX(0, MAX(gauge.position, gauge.complete));
        if (goal > reached && setting.enabled) {
            backlog += (uint64_t)(goal - reached);
        }
    }
    return backlog;
}

/* Why the brokers have not recovered; empty if they have. */
static struct wg_phrase trouble_of_brokers(const struct sim_cluster *c) {
    struct sim_wait_reason why;
    if (sim_cluster_is_unsettled(c, &why)) {
        return wg_phrase("%s", why.text);
    }
    for (wg_partition_id p = 1; p <= sim_cluster_partitions(c); p++) {
        const struct wg_partition_options *partition = &c->partitions[p - 1];
        for (uint32_t m = 0; m < partition->member_count; m++) {
            struct sim_broker *broker = c->brokers[partition->members[m]];
            if (!sim_broker_is_back(c, broker) || !sim_broker_intact(broker)) {
                return wg_phrase("broker %u has not caught up", broker->id);
            }
        }
    }
    return (struct wg_phrase){};
}

static bool has_recovered(struct sim_sequences *all, struct link *link) {
    if (trouble_of_brokers(all->c).text[0] != '\0') {
        return false;
    }
    uint64_t backlog = 0;
    for (uint32_t e = 0; e < all->c->scenario->exporter_count; e++) {
        backlog += backlog_of(all->c, link, e);
    }
    if (backlog < link->least_backlog) {
        link->least_backlog = backlog;
        all->progressed_at = all->c->now;
    }
    return backlog == 0;
}

/* --- every second ----------------------------------------------------------------------------- */

static void note_completion(struct sim_sequences *all, struct link *link) {
    const struct sim_cluster *c = all->c;
    link->goals = sim_must_zeros(c->partition_count * sizeof *link->goals);
    for (wg_partition_id p = 1; p <= sim_cluster_partitions(c); p++) {
        link->goals[p - 1] = sim_judges_last_position(c->judges, p);
    }
    link->least_backlog = UINT64_MAX;
    all->progressed_at = c->now;
}

static bool may_start(struct sim_sequences *all, struct link *link) {
    if (link->goals == nullptr && awaited_by(all->c, link->entry).count == 0) {
        note_completion(all, link);
    }
    return link->goals != nullptr && (link->milestone != SIM_RECOVERED || has_recovered(all, link));
}

void sim_sequences_tick(struct sim_sequences *sequences) {
    struct sim_cluster *c = sequences->c;
    for (uint32_t i = 0; i < sequences->count; i++) {
        struct link *link = &sequences->links[i];
        if (!is_held(c, link->entry) || !may_start(sequences, link)) {
            continue;
        }
        sequences->released_at = c->now;
        if (link->entry.is_step) {
            sim_step_release(c, link->entry.index);
        } else {
            sim_fault_plan_release(c->faults, link->entry.index, c->now);
        }
    }
}

bool sim_sequences_continue(const struct sim_sequences *sequences, wg_time planned_end) {
    const struct sim_cluster *c = sequences->c;
    bool is_any_held = false;
    for (uint32_t i = 0; i < sequences->count; i++) {
        is_any_held |= is_held(c, sequences->links[i].entry);
    }
    if (!is_any_held) {
        return sequences->released_at == c->now; /* that entry is still in the queue */
    }
    wg_time since = MAX(planned_end, sim_fault_plan_busy_until(c->faults));
    return c->now < MAX(since, sequences->progressed_at) + sim_patience_for_steps(c->scenario);
}

/* --- stalls ----------------------------------------------------------------------------------- */

static struct wg_phrase name_of(const struct sim_scenario *scenario, struct sim_entry entry) {
    uint32_t index = entry.index;
    if (!entry.is_step) {
        return wg_phrase("fault %u (%s)", index + 1,
                         sim_fault_row(scenario->faults[index].kind)->name);
    }
    const struct sim_step_options *step = &scenario->steps[index];
    return wg_phrase("step %u (%.40s)", index + 1,
                     step->request != nullptr ? step->request : sim_step_name(step->action));
}

static struct wg_phrase trouble_of(const struct sim_cluster *c, const struct link *link) {
    struct wg_phrase trouble = trouble_of_brokers(c);
    for (uint32_t e = 0; trouble.text[0] == '\0' && e < c->scenario->exporter_count; e++) {
        if (backlog_of(c, link, e) > 0) {
            trouble = wg_phrase("exporter \"%s\" has not caught up", c->exporters[e].id);
        }
    }
    return trouble;
}

static void report_stall(struct sim_cluster *c, const struct link *link) {
    struct sim_predecessors awaited = awaited_by(c, link->entry);
    struct wg_phrase previous = name_of(
        c->scenario,
        (awaited.count > 0 ? awaited : sim_predecessors_of(c->scenario, link->entry)).all[0]);
    struct wg_phrase cause = link->goals == nullptr
                                 ? wg_phrase("%s never completed", previous.text)
                                 : wg_phrase("the cluster never recovered from %s: %s",
                                             previous.text, trouble_of(c, link).text);
    struct sim_violation violation = {.invariant = "fault-target",
                                      .blame = SIM_BLAME_CONFIGURATION,
                                      .at = c->now,
                                      .exporter = -1};
    snprintf(violation.message, sizeof violation.message, "%.60s did not start, because %.170s",
             name_of(c->scenario, link->entry).text, cause.text);
    struct sim_reason reason = {.id = sim_reason_name(REASON_SEQUENCE_STALLED), .line = link->line};
    sim_judges_report(c->judges, reason, &violation);
}

bool sim_waits_behind_stall(const struct sim_cluster *c, struct sim_entry entry) {
    struct sim_predecessors links = sim_predecessors_of(c->scenario, entry);
    bool waits = false;
    for (uint32_t i = 0; i < links.count; i++) {
        waits |= is_held(c, links.all[i]);
    }
    return waits;
}

void sim_sequences_report(const struct sim_sequences *sequences) {
    struct sim_cluster *c = sequences->c;
    for (uint32_t i = 0; i < sequences->count; i++) {
        const struct link *link = &sequences->links[i];
        if (is_held(c, link->entry) && !sim_waits_behind_stall(c, link->entry)) {
            report_stall(c, link);
        }
    }
}
