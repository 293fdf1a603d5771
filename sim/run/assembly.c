/* Registers faults, the operator and the recorders for reports with the cluster. */
#include "sim/run/assembly.h"

#include "sim/run/faults/active.h"
#include "sim/run/faults/delay_points.h"
#include "sim/run/faults/fault.h"
#include "sim/run/observers/named_trace.h"
#include "sim/run/operator/backup_levels.h"
#include "sim/run/operator/operator.h"
#include "sim/run/scenario_end.h"
#include "sim/run/segment_ends.h"
#include "sim/run/story/availability.h"
#include "sim/run/story/delays.h"
#include "sim/run/story/incident_marks.h"
#include "sim/run/story/log_sizes.h"
#include "sim/run/story/sentences.h"
#include "sim/run/story/story.h"
#include "sim/run/story/timeline.h"
#include "sim/run/story/usage.h"

#include <stdlib.h>

static const char *fault_name(uint32_t kind) { return sim_fault_row(kind)->name; }

static void open_parts(struct sim_cluster *c) {
    if (c->run->trace != NULL && c->run->trace_filter != NULL) {
        c->named_trace =
            sim_named_trace_new(c->run->trace, c->run->trace_filter, c->scenario, fault_name);
    }
    c->timeline = c->run->timeline ? sim_timeline_new() : NULL;
    c->delays = sim_delays_new(c);
    c->log_sizes = sim_log_sizes_new(c);
    c->segment_ends = sim_segment_ends_new(c);
    c->usage = sim_usage_new(c);
    c->availability = sim_availability_new(c);
    c->incident_marks = sim_incident_marks_new(c);
    c->story = c->timeline != NULL ? sim_story_new(c) : NULL;
    c->fault_ports = sim_must_alloc(sizeof *c->fault_ports);
    *c->fault_ports = sim_cluster_fault_ports(c);
    c->faults = sim_fault_plan_new(c->scenario, c->choices, c->fault_ports);
}

static void stop_parts(struct sim_cluster *c) {
    sim_operator_free(c);
}

static void close_parts(struct sim_cluster *c) {
    free(c->active);
    sim_fault_plan_free(c->faults);
    free(c->fault_ports);
    sim_named_trace_free(c->named_trace);
    sim_timeline_free(c->timeline);
    sim_story_free(c->story);
    sim_delays_free(c->delays);
    sim_log_sizes_free(c->log_sizes);
    sim_segment_ends_free(c->segment_ends);
    sim_usage_free(c->usage);
    sim_availability_free(c->availability);
    sim_incident_marks_free(c->incident_marks);
    sim_scenario_end_free(c->scenario_end);
}

static void timeline_fact(struct sim_cluster *c, const struct sim_fact *fact) {
    sim_timeline_fact(c->timeline, fact);
    sim_story_fact(c->story, fact);
}

static void timeline_claim(struct sim_cluster *c, wg_node_id node, const struct wg_claim *claim) {
    sim_timeline_claim(c->timeline, c->now, node, claim);
    sim_story_claim(c->story, node, claim);
}

/* --- faults ----------------------------------------------------------------------------------- */

static void fault_is_due(struct sim_cluster *c, const struct sim_item *item) {
    sim_fault_plan_on_timer(c->faults, item->target, c->now);
}

static void fault_ticks(struct sim_cluster *c, const struct sim_item *item) {
    sim_fault_tick(c, item->target);
}

static bool wants_trigger(const struct sim_cluster *c, uint32_t event) {
    return sim_fault_plan_wants(c->faults, event) || sim_operator_awaits(c, event);
}

static void trigger_strikes(struct sim_cluster *c, const struct sim_item *item) {
    struct sim_trigger_hit *hit = item->ptr;
    sim_fault_plan_on_trigger(c->faults, hit, c->now);
    if (sim_operator_awaits(c, hit->event)) {
        sim_operator_stop_waiting(c);
    }
    free(hit);
}

/* --- the operator ----------------------------------------------------------------------------- */

static void step_is_due(struct sim_cluster *c, const struct sim_item *item) {
    if (item->a != 0) {
        sim_operator_request_is_over(c, item->target);
        return;
    }
    sim_operator_step(c, item->target);
}

static void requests_are_repeated(struct sim_cluster *c, const struct sim_item *item) {
    (void)item;
    sim_operator_repeat_requests(c);
}

static void exporter_change_is_looked_at(struct sim_cluster *c, const struct sim_item *item) {
    (void)item;
    sim_operator_look_at_change(c);
}

static void upgrade_is_looked_at(struct sim_cluster *c, const struct sim_item *item) {
    (void)item;
    sim_operator_look_at_upgrade(c);
}

static void purge_is_looked_at(struct sim_cluster *c, const struct sim_item *item) {
    (void)item;
    sim_operator_look_at_purge(c);
}

static void change_exporter(struct sim_cluster *c, uint32_t kind, int32_t exporter) {
    sim_operator_change_exporter(c, kind, exporter, -1, SIM_NO_STEP);
}

static const struct sim_cluster_hooks hooks = {
    .open = open_parts,
    .stop = stop_parts,
    .close = close_parts,
    .items = {[SIM_ITEM_FAULT_TIMER] = fault_is_due,
              [SIM_ITEM_FAULT_TICK] = fault_ticks,
              [SIM_ITEM_TRIGGER] = trigger_strikes,
              [SIM_ITEM_DUPLICATE] = sim_fault_second_process_is_due,
              [SIM_ITEM_STEP] = step_is_due,
              [SIM_ITEM_STEP_WAIT] = sim_operator_wait_expires,
              [SIM_ITEM_REQUESTS] = requests_are_repeated,
              [SIM_ITEM_EXPORTER_CHANGE] = exporter_change_is_looked_at,
              [SIM_ITEM_UPGRADE] = upgrade_is_looked_at,
              [SIM_ITEM_PURGE] = purge_is_looked_at,
              [SIM_ITEM_BACKUP] = sim_operator_backup_is_due,
              [SIM_ITEM_RESTORE] = sim_operator_restore_goes_on,
              [SIM_ITEM_SCHEDULE] = sim_operator_keeps_schedule},
    .wants_trigger = wants_trigger,
    .visit_delay_point = sim_delay_point_visit,
    .fault_hits = sim_fault_hits,
    .fault_may_hit = sim_fault_may_hit,
    .fault_always_hits = sim_fault_always_hits,
    .take_service_hit = sim_faults_take_service_hit,
    .work_begins = sim_work_begins,
    .has_exporter = sim_operator_has_exporter,
    .admin_replied = sim_operator_replied,
    .restore_dies = sim_operator_restore_dies,
    .restore_again = sim_operator_restore_again,
    .request = sim_operator_request,
    .change_exporter = change_exporter,
    .volume_deleted = sim_operator_volume_deleted,
    .delays_fact = sim_delays_fact,
    .delays_commit = sim_delays_commit,
    .delays_call = sim_delays_call,
    .log_sizes_fact = sim_log_sizes_fact,
    .log_sizes_snapshot = sim_log_sizes_snapshot,
    .usage_fact = sim_usage_fact,
    .store_fact = sim_backup_levels_fact,
    .usage_snapshot = sim_usage_snapshot,
    .availability_fact = sim_availability_fact,
    .availability_claim = sim_availability_claim,
    .time_without_leader = sim_time_without_leader,
    .availability_fault = sim_availability_fault,
    .incident_marks_fact = sim_incident_marks_fact,
    .box_fact = sim_box_fact,
    .box_claim = sim_box_claim,
    .timeline_fact = timeline_fact,
    .timeline_claim = timeline_claim,
};

struct sim_cluster *sim_assemble_cluster(const struct sim_run_options *run) {
    struct sim_cluster *c = sim_cluster_new(run, &hooks);
    c->actors.has_delay_points = run->scenario->nemesis.delay_points != 0;
    c->operator = sim_operator_new(c);
    sim_usage_attach(c->usage);
    return c;
}
