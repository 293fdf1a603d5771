/* Fills the result of a run: counts, duplicates, retention, violations, and the verdict after the
 * scenario's expectations. */
#include "sim/base/reasons.h"
#include "sim/run/result.h"

#include "reports/figures/figure_table.h"
#include "reports/figures/accounting.h"
#include "reports/figures/incident_causes.h"
#include "sim/base/counter_names.h"
#include "sim/base/pages.h"
#include "sim/base/scratch.h"
#include "sim/exporter_host/plugin_metrics.h"
#include "sim/exporter_host/refusals.h"
#include "sim/storage_checks/storage_checks.h"
#include "sim/judges/gauges.h"
#include "sim/judges/models/discards.h"
#include "sim/run/actions.h"
#include "sim/run/cluster/timer_phases.h"
#include "sim/run/expectations.h"
#include "sim/run/faults/active.h"
#include "sim/run/faults/spans.h"
#include "sim/run/model_limits.h"
#include "sim/run/operator/operator.h"
#include "sim/run/repeats.h"
#include "sim/run/scenario_end.h"
#include "sim/run/slow_clocks.h"
#include "sim/run/steady_state.h"
#include "sim/run/story/backlogs.h"
#include "sim/run/story/delays.h"
#include "sim/run/story/incident_marks.h"
#include "sim/run/story/log_sizes.h"
#include "sim/run/story/usage.h"
#include "sim/run/warnings.h"
#include "sim/sinks/services/services.h"
#include "sim/sinks/wire/wire.h"
#include "sim/world/spec/verdict_rules.h"
#include "waggle/codec/values.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

static char *copy_text(const char *text) {
    size_t len = strlen(text) + 1;
    return memcpy(sim_must_alloc(len), text, len);
}

static struct wg_result_violation *add_violation(struct wg_run_result *r) {
    r->violations =
        sim_must_realloc(r->violations, (r->violation_count + 1) * sizeof *r->violations);
    struct wg_result_violation *v = &r->violations[r->violation_count++];
    memset(v, 0, sizeof *v);
    return v;
}

/* --- counts -------------------------------------------------------------------------------------
 */

static void fill_reason(const struct sim_reason *reason, struct wg_result_violation *v) {
    const char *type = reason->has_record_type ? wg_record_type_name(reason->record_type) : NULL;
    v->reason = copy_text(reason->id);
    v->position = reason->position > 0 ? reason->position : 0;
    v->index = (int64_t)reason->index;
    v->record_type = type == NULL ? NULL : copy_text(type);
    v->line = reason->line;
    v->count = reason->count;
}

static void fill_place(const struct sim_place *place, struct wg_result_violation *v) {
    v->table = place->table[0] == '\0' ? NULL : copy_text(place->table);
    v->key = place->key[0] == '\0' ? NULL : copy_text(place->key);
    v->column = place->column[0] == '\0' ? NULL : copy_text(place->column);
    v->row = place->example[0] == '\0' ? NULL : copy_text(place->example);
    v->field = place->field[0] == '\0' ? NULL : copy_text(place->field);
    v->role = place->role[0] == '\0' ? NULL : copy_text(place->role);
    v->rows = place->rows;
}

static bool is_lack_of_progress(const struct sim_violation *violation) {
    return (sim_traits_of(violation->invariant, violation->reason.id) & TRAIT_NO_PROGRESS) != 0;
}

/* An exporter is not blamed for what follows from a limit of a simulated service. A full disk
 * excuses that it stands still, but not that it acknowledges rejected records. */
static void excuse(const struct sim_cluster *c, const struct sim_violation *from,
                   struct wg_result_violation *v) {
    if (from->blame != SIM_BLAME_PLUGIN || c->services == NULL || from->exporter < 0) {
        return;
    }
    const char *what = sim_services_not_simulated(c->services, (uint32_t)from->exporter);
    struct text message = {0};
    if (what[0] != '\0') {
        text_format(&message, "%s" SIM_NOT_SIMULATED_NOTE "%s", v->message, what);
    } else if (sim_services_found_full(c->services, (uint32_t)from->exporter) &&
               is_lack_of_progress(from)) {
        text_format(&message, "%s; its service is full: raise `diskSize`, or use retention",
                    v->message);
    } else {
        return;
    }
    free(v->message);
    free(v->blame);
    v->message = text_terminate(&message);
    v->blame = copy_text(sim_blame_text(SIM_BLAME_CONFIGURATION));
}

/* An exporter is not blamed for what follows its report that it is misconfigured. */
static bool follows_misconfiguration(const struct sim_cluster *c, uint32_t index) {
    const struct sim_violation *own = sim_judges_violation(c->judges, index);
    for (uint32_t i = 0; i < index && own->blame == SIM_BLAME_PLUGIN; i++) {
        const struct sim_violation *earlier = sim_judges_violation(c->judges, i);
        if (earlier->exporter == own->exporter && earlier->reason.id != NULL &&
            strcmp(earlier->reason.id, "misconfigured") == 0) {
            return true;
        }
    }
    return false;
}

static bool is_loss_by_failover(const struct sim_cluster *c, const struct sim_violation *loss) {
    if (strcmp(loss->reason.id, "lost-after-response") != 0 || loss->exporter < 0 ||
        !sim_services_has_position(c->services, (uint32_t)loss->exporter)) {
        return false;
    }
    uint32_t service = c->scenario->exporters[loss->exporter].service;
    const uint64_t *fired = sim_fault_plan_counters(c->faults)->fired;
    return c->scenario->services[service - 1].replication_lag > 0 &&
           fired[sim_fault_find("service.restart")] > 0 &&
           fired[sim_fault_find("service.restore")] == 0;
}

static void fill_violations(struct sim_cluster *c, struct wg_run_result *r) {
    for (uint32_t i = 0; i < sim_judges_violation_count(c->judges); i++) {
        const struct sim_violation *from = sim_judges_violation(c->judges, i);
        struct wg_result_violation *v = add_violation(r);
        v->invariant = copy_text(from->invariant);
        uint32_t blame = follows_misconfiguration(c, i) ? SIM_BLAME_CONFIGURATION : from->blame;
        v->blame = copy_text(sim_blame_text(blame));
        v->message = sim_refusals_explain(c->plugins.refusals, from, c->t0);
        excuse(c, from, v);
        fill_reason(&from->reason, v);
        fill_place(&from->place, v);
        v->cause = is_loss_by_failover(c, from) ? copy_text(WG_CAUSE_DATABASE_FAILOVER) : NULL;
        v->at_ns = from->at - c->t0;
        v->partition = from->partition;
        v->exporter = from->exporter < 0 ? NULL : copy_text(c->exporters[from->exporter].id);
    }
}

static void fill_not_checked(const struct sim_cluster *c, struct wg_run_result *r) {
    const struct sim_not_checked *from;
    for (uint32_t i = 0; (from = sim_judges_not_checked_at(c->judges, i)) != NULL; i++) {
        struct wg_result_not_checked **list = from->excused ? &r->excused : &r->not_checked;
        uint32_t *count = from->excused ? &r->excused_count : &r->not_checked_count;
        *list = sim_must_realloc(*list, (*count + 1) * sizeof **list);
        (*list)[(*count)++] = (struct wg_result_not_checked){
            .check = copy_text(from->check),
            .code = from->code,
            .reason = copy_text(from->reason),
            .exporter = from->exporter < 0 ? NULL : copy_text(c->exporters[from->exporter].id),
            .count = from->count,
            .evaluations = from->excused ? sim_judges_evaluations(c->judges, from->check) : 0};
    }
}

static uint32_t sink_of(const struct sim_cluster *c, uint32_t exporter,
                        const struct sim_export_stats *stats) {
    if (!stats->sink_unseen || stats->delivered == 0) {
        return WG_SINK_SIMULATED;
    }
    if (c->scenario->exporters[exporter].sink.lists_records &&
        !sim_plugin_port_saw_no_records(c->port, exporter)) {
        return WG_SINK_TOLD;
    }
    return sim_storage_checks_compared_state(c->plugins.storage_checks, exporter) ? WG_SINK_COMPARED
                                                                                  : WG_SINK_UNSEEN;
}

/* In a run that was stopped early, a missing record may still be on its way, and the other counts
 * are lower bounds. */
static void fill_record_figures(const struct sim_cluster *c, uint32_t exporter,
                                struct wg_result_export *e, struct wg_figures *figures) {
    struct sim_sink_count sink = sim_gauge_sink(c->judges, e->partition, exporter);
    struct wg_figure *of = figures->of;
    bool ended = c->phase == SIM_PHASE_END;
    if (ended) {
        e->lost = (struct wg_result_loss){sink.lost, sink.lost_acknowledged, sink.first_lost,
                                          sink.last_lost};
    }
    figures->extra_copies = sink.extra_copies;
    e->added.stored = sink.added_rows;
    e->added.stored_again = sink.added_copies;
    of[WG_FIGURE_DELIVERED_AGAIN] = (struct wg_figure){e->duplicates - e->added.duplicates, ended};
    of[WG_FIGURE_STORED_TWICE] =
        (struct wg_figure){sink.stored_twice, ended && sink.stored_twice_known};
    of[WG_FIGURE_SKIPPED] = (struct wg_figure){sink.skipped, ended};
    of[WG_FIGURE_LOST] = (struct wg_figure){e->lost.count, ended && sink.lost_known};
    of[WG_FIGURE_MISSED] = (struct wg_figure){ended ? sink.missed : 0, ended};
    bool is_built_in = c->scenario->exporters[exporter].type != NULL;
    figures->skipped_by_design = is_built_in ? sink.skipped - sink.skipped_by_configuration : 0;
}

static void fill_exports(struct sim_cluster *c, struct wg_run_result *r) {
    uint32_t count = c->scenario->exporter_count * c->partition_count;
    r->exports = sim_must_alloc((count + 1) * sizeof *r->exports);
    r->export_figures = sim_must_alloc((count + 1) * sizeof *r->export_figures);
    r->export_count = count;
    for (uint32_t i = 0; i < count; i++) {
        struct sim_export_stats stats;
        uint32_t exporter = i / c->partition_count;
        wg_partition_id partition = i % c->partition_count + 1;
        sim_judges_export_stats(c->judges, exporter, partition, &stats);
        struct wg_result_export *e = &r->exports[i];
        *e = (struct wg_result_export){.exporter = copy_text(c->exporters[exporter].id),
                                       .partition = partition,
                                       .sink = sink_of(c, exporter, &stats),
                                       .accepted = stats.accepted,
                                       .delivered = stats.delivered,
                                       .duplicates = stats.duplicates,
                                       .bursts = stats.bursts,
                                       .longest_burst = stats.longest_burst,
                                       .stored = stats.stored,
                                       .stored_again = stats.stored_again};
        e->largest_backlog =
            sim_backlogs_peaks(sim_usage_backlogs(c->usage), exporter, partition).backlog;
        for (uint32_t cause = 0; cause < SIM_DUP_CAUSES; cause++) {
            e->causes[cause] = stats.by_cause[cause];
        }
        e->added.delivered = stats.delivered - c->scenario_end->deliveries[i].all;
        e->added.duplicates = stats.duplicates - c->scenario_end->deliveries[i].again;
        fill_record_figures(c, exporter, e, &r->export_figures[i]);
        r->exported += stats.delivered;
        r->duplicates += stats.duplicates;
    }
}

static void fill_accounting(const struct sim_cluster *c, struct wg_run_result *r) {
    r->accounting = wg_accounting_new(c->scenario->exporter_count);
    r->accounting->discards = sim_gauge_discards(c->judges);
    for (uint32_t e = 0; e < r->accounting->count; e++) {
        struct sim_fates fates = sim_gauge_fates(c->judges, e);
        struct wg_account *account = &r->accounting->accounts[e];
        if (c->phase != SIM_PHASE_END) { /* a missing record may still be on its way */
            fates.of[SIM_FATE_UNVERIFIED] += fates.of[SIM_FATE_LOST];
            fates.of[SIM_FATE_LOST] = 0;
        }
        account->exporter = copy_text(c->exporters[e].id);
        account->orphans = (struct wg_figure){fates.orphans, !fates.are_orphans_unknown};
        memcpy(account->of, fates.of, sizeof account->of);
    }
}

/* The exporter with the lowest stored position of that replica, or NULL. */
static const char *holder(const struct sim_cluster *c, const struct sim_broker *broker,
                          wg_partition_id partition) {
    wg_position lowest = WG_POSITION_MAX;
    const char *id = NULL;
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        wg_position position;
        if (wg_node_exporter_position(broker->node, partition, e, &position) == WG_OK &&
            position < lowest) {
            lowest = position;
            id = c->exporters[e].id;
        }
    }
    return id;
}

static void fill_retention(struct sim_cluster *c, struct wg_run_result *r) {
    uint32_t capacity = c->broker_count * c->partition_count;
    sim_log_sizes_measure(c->log_sizes);
    r->retention = sim_must_alloc((capacity + 1) * sizeof *r->retention);
    for (wg_node_id n = 0; n < c->broker_count; n++) {
        for (wg_partition_id p = 1; p <= c->partition_count; p++) {
            const struct sim_broker *broker = c->brokers[n];
            struct wg_partition_view view;
            if (broker->node == NULL || wg_node_inspect(broker->node, p, &view) != WG_OK) {
                continue;
            }
            const char *id = holder(c, broker, p);
            r->retention[r->retention_count++] = (struct wg_result_retention){
                .broker = n,
                .partition = p,
                .log_bytes_final = view.log_bytes,
                .lowest_exporter_position = view.lowest_exported,
                .held_by = id == NULL ? NULL : copy_text(id)};
            sim_log_sizes_fill(c->log_sizes, &r->retention[r->retention_count - 1]);
            if (view.log_bytes > r->log_bytes_final) {
                r->log_bytes_final = view.log_bytes;
            }
        }
    }
    r->log_bytes_peak = sim_log_sizes_peak(c->log_sizes);
}

static void add_counter(struct wg_run_result *r, const char *prefix, const char *name,
                        uint64_t value) {
    char text[160];
    snprintf(text, sizeof text, "%s%s", prefix, name);
    r->counters = sim_must_realloc(r->counters, (r->counter_count + 1) * sizeof *r->counters);
    r->counters[r->counter_count++] = (struct wg_result_counter){copy_text(text), value};
}

static void fill_contract_counters(const struct sim_cluster *c, struct wg_run_result *r) {
    struct sim_contract_counters counters = sim_plugin_port_counters(c->port).contract;
#define ADD_IF_USED(member, name)                                                                  \
    if (counters.member > 0) {                                                                     \
        add_counter(r, "exporter.", name, counters.member);                                        \
    }
    SIM_CONTRACT_COUNTERS(ADD_IF_USED)
#undef ADD_IF_USED
}

static void add_reached(void *ctx, const char *name, uint64_t count) {
    struct wg_run_result *r = ctx;
    r->coverage = sim_must_realloc(r->coverage, (r->coverage_count + 1) * sizeof *r->coverage);
    r->coverage[r->coverage_count++] = (struct wg_result_counter){copy_text(name), count};
}

static void fill_reached(struct sim_cluster *c, struct wg_run_result *r) {
    size_t bytes = SIM_SITUATION_COUNT * sizeof *r->situations;
    r->situation_count = SIM_SITUATION_COUNT;
    r->situations = memcpy(sim_must_alloc(bytes), sim_situations_counts(c->situations), bytes);
    r->judged_count = sim_judge_count();
    r->judged = sim_must_alloc(r->judged_count * sizeof *r->judged);
    for (uint32_t i = 0; i < r->judged_count; i++) {
        r->judged[i] = sim_judges_judged(c->judges, i);
    }
}

static void fill_figures(const struct sim_cluster *c, struct wg_run_result *r) {
    for (uint32_t service = 0; service < c->scenario->service_count; service++) {
        const struct sim_figure *figure;
        char prefix[80];
        snprintf(prefix, sizeof prefix, "service.%s.", c->scenario->services[service].id);
        for (uint32_t i = 0; (figure = sim_services_figure(c->services, service, i)) != NULL; i++) {
            add_counter(r, prefix, figure->name, figure->value);
        }
    }
}

static void fill_plugin_metrics(const struct sim_cluster *c, struct wg_run_result *r) {
    const struct sim_plugin_metric *metric;
    for (uint32_t i = 0; c->port != NULL && (metric = sim_plugin_metric(c->port, i)) != NULL; i++) {
        char prefix[80];
        snprintf(prefix, sizeof prefix, "metric.%s.", c->scenario->exporters[metric->exporter].id);
        add_counter(r, prefix, metric->name, metric->value);
    }
}

static void fill_file_counters(const struct sim_files_report *files, struct wg_run_result *r) {
    const struct {
        const char *name;
        uint64_t value;
    } counters[] = {{sim_counter_power_losses, files->power_losses},
                    {sim_counter_tracing_refused, files->is_refused},
                    {"file.mapped", files->has_mapping}};
    for (size_t i = 0; i < sizeof counters / sizeof counters[0]; i++) {
        if (counters[i].value > 0) {
            add_counter(r, "", counters[i].name, counters[i].value);
        }
    }
}

static void fill_order_counters(const struct sim_cluster *c, struct wg_run_result *r) {
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        struct sim_order_counters order = sim_storage_checks_order(c->plugins.storage_checks, i);
        char prefix[128];
        snprintf(prefix, sizeof prefix, "queue.%s.", c->scenario->exporters[i].id);
        if (order.records > 0) {
            add_counter(r, prefix, "records", order.records);
            add_counter(r, prefix, "outOfOrder", order.out_of_order);
            add_counter(r, prefix, "splitInstances", order.split_instances);
        }
    }
}

/* With several exporters, evidence about one must not count for another. */
static void fill_output_counters(const struct sim_cluster *c, struct wg_run_result *r) {
    for (uint32_t i = 0; c->scenario->exporter_count > 1 && i < c->scenario->exporter_count; i++) {
        struct sim_output_counters own = sim_storage_checks_output(c->plugins.storage_checks, i);
        char suffix[128];
        snprintf(suffix, sizeof suffix, ".%s", c->scenario->exporters[i].id);
        if (own.assertions_run > 0) {
            add_counter(r, sim_counter_assertions_run, suffix, own.assertions_run);
        }
        if (own.empty_states > 0) {
            add_counter(r, sim_counter_empty_states, suffix, own.empty_states);
        }
    }
}

static void fill_storage_counters(const struct sim_cluster *c, struct wg_run_result *r) {
    struct sim_storage_counters s = sim_storage_checks_counters(c->plugins.storage_checks);
    const char *const names[] = {sim_counter_documents_compared, sim_counter_large_keys_compared,
                                 "sink.referenceRuns", sim_counter_states_compared,
                                 sim_counter_tables_checked, sim_counter_queues,
                                 sim_counter_assertions_run, sim_counter_history_records,
                                 sim_counter_approved_rows, sim_counter_entity_tables,
                                 sim_counter_empty_states};
    const uint64_t values[] = {s.documents_compared, s.large_keys_compared, s.reference_runs,
                               s.states_compared, s.tables_checked, s.queues, s.assertions_run,
                               s.history_records, s.approved_rows, s.entity_tables, s.empty_states};
    const char *model = sim_storage_checks_model(c->plugins.storage_checks);
    r->sink_model = model == NULL ? NULL : copy_text(model);
    wg_sink_tables_merge(&r->sink_tables, sim_storage_checks_tables(c->plugins.storage_checks));
    fill_order_counters(c, r);
    fill_output_counters(c, r);
    for (unsigned i = 0; i < s.dead_example_count; i++) {
        add_counter(r, SIM_DEAD_EXAMPLE, wg_phrase("%u", i + 1).text, s.dead_examples[i]);
    }
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (values[i] > 0) {
            add_counter(r, "", names[i], values[i]);
        }
    }
}

static void fill_growth_counters(struct sim_growth_finding growth, struct wg_run_result *r) {
    if (growth.verdict == SIM_GROWTH_BOUNDED) {
        add_counter(r, "", sim_counter_memory_growth_below, (uint64_t)growth.tolerance);
    } else if (growth.verdict != SIM_GROWTH_UNMEASURED) {
        add_counter(r, "", sim_counter_memory_growth, (uint64_t)growth.rate);
    }
    if (growth.is_heap) {
        add_counter(r, "", sim_counter_live_heap_measured, 1);
    }
}

static void fill_timing_counters(struct sim_plugin_counters seen, struct wg_run_result *r) {
    const struct {
        const char *name;
        uint64_t value;
    } rows[] = {{sim_counter_flush_seconds, (uint64_t)(seen.flush_interval / WG_SECOND)},
                {sim_counter_timed_outages, seen.outage.timed},
                {sim_counter_retries_counted, seen.outage.counted},
                {sim_counter_retries_copied, seen.outage.with_copies},
                {sim_counter_retries_unreadable,
                 seen.outage.was_retried && !seen.outage.is_readable},
                {sim_counter_slow_attempts, seen.outage.was_too_slow},
                {sim_counter_seconds_not_accepting,
                 (uint64_t)(seen.outage.not_accepting / WG_SECOND)},
                {sim_counter_growing_backlog, seen.outage.memory == SIM_BACKLOG_GROWS},
                {sim_counter_flat_backlog, seen.outage.memory == SIM_BACKLOG_FLAT}};
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (rows[i].value > 0) {
            add_counter(r, "", rows[i].name, rows[i].value);
        }
    }
}

static void fill_retry_counters(const struct sim_cluster *c, struct wg_run_result *r) {
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        struct sim_retry_figures seen = sim_plugin_port_retries(c->port, e);
        struct wg_phrase prefix = wg_phrase("retries.%s.", c->exporters[e].id);
        if (seen.has_failed) {
            add_counter(r, prefix.text,
                        seen.is_lower_bound ? sim_counter_least_attempts
                                            : sim_counter_failed_attempts,
                        seen.attempts);
        }
        if (seen.has_pause) {
            add_counter(r, prefix.text, sim_counter_longest_pause,
                        (uint64_t)(seen.longest_pause / WG_MS));
        }
    }
}

static void fill_call_counters(const struct sim_cluster *c, struct wg_run_result *r) {
    if (c->plugins.stand_ins != NULL) {
        add_counter(r, "", sim_counter_stand_ins, sim_stand_ins_count(c->plugins.stand_ins));
    }
    if (c->scenario->checks_close != 0) {
        add_counter(r, "", sim_counter_resources_checked,
                    sim_plugin_port_counters(c->port).resources_checked);
    }
    if (c->exposure != NULL && c->port != NULL &&
        !sim_plugin_port_counters(c->port).has_real_clocks) {
        add_counter(r, "", sim_counter_virtual_clocks, 1);
    }
    if (c->port != NULL) {
        fill_growth_counters(sim_plugin_port_growth(c->port, 0), r);
        fill_timing_counters(sim_plugin_port_counters(c->port), r);
        fill_retry_counters(c, r);
    }
    if (c->plugins.opened_with_metadata > 0) {
        add_counter(r, "", sim_counter_opened_with_metadata, c->plugins.opened_with_metadata);
    }
}

static void add_commit_counter(void *ctx, const char *name, uint64_t value) {
    add_counter(ctx, "", name, value);
}

static void fill_exposure_counters(const struct sim_cluster *c, struct wg_run_result *r) {
    for (uint32_t kind = 0; c->exposure != NULL && kind < SIM_EXPOSED_COUNT; kind++) {
        uint64_t count = sim_exposure_count(c->exposure, kind);
        if (count > 0) {
            add_counter(r, "exposed.", sim_exposure_name(kind), count);
        }
    }
    if (c->exposure != NULL) {
        sim_commits_count(sim_exposure_commits(c->exposure), add_commit_counter, r);
    }
}

static void count_incident(struct wg_run_result *r, const char *cause) {
    for (uint32_t i = r->counter_count; i-- > 0;) {
        const char *counted = wg_incident_cause_of(&r->counters[i]);
        if (counted != NULL && strcmp(counted, cause) == 0) {
            r->counters[i].value++;
            return;
        }
    }
    add_counter(r, WG_INCIDENT_COUNTER, cause, 1);
}

static bool limits_instances(const struct sim_scenario *scenario) {
    const struct wg_figure_source *instances = wg_figure_named("openInstances")->source;
    bool found = false;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        const struct sim_expect_options *own = &scenario->expects[i];
        found |=
            own->kind == SIM_EXPECT_FIGURE && wg_figure_named(own->figure)->source == instances;
    }
    return found;
}

static void fill_instance_counters(const struct sim_cluster *c, struct wg_run_result *r) {
    struct sim_instance_counts n = c->scenario_end->instances;
    if (c->scenario_end->has_instances) {
        add_counter(r, "bpmn.zeebe.", wg_zeebe_version_names[c->scenario->cluster.version], 1);
        add_counter(r, "bpmn.", "completed", n.completed);
        add_counter(r, "bpmn.", "terminated", n.terminated);
        add_counter(r, "bpmn.", "open", n.open);
        add_counter(r, "bpmn.", "openIncidents", n.open_incidents);
    } else if (c->scenario->workload_count > 0 && limits_instances(c->scenario)) {
        add_counter(r, "instances.", "completed", n.completed);
        add_counter(r, "instances.", "terminated", n.terminated);
        add_counter(r, "instances.", "open", n.open);
        add_counter(r, "instances.", "openIncidents", n.open_incidents);
    }
    const struct {
        const char *name;
        uint64_t value;
    } fates[] = {{"looping", n.looping},
                 {"waiting", n.waiting},
                 {"banned", c->scenario_end->banned},
                 {"untraced", c->scenario_end->untraced_retries}};
    for (size_t i = 0; i < sizeof fates / sizeof *fates; i++) {
        if (fates[i].value > 0) {
            add_counter(r, "instances.", fates[i].name, fates[i].value);
        }
    }
    if (sim_workload_retry(c->workload, 0) != NULL) {
        add_counter(r, "instances.", "createdTwice", c->scenario_end->created_twice);
    }
    for (uint32_t i = 0; i < c->scenario_end->incident_count; i++) {
        count_incident(r, c->scenario_end->incident_causes[i]);
    }
}

static void fill_protocol_counters(uint32_t protocols, struct wg_run_result *r) {
    for (uint32_t i = 0; i < sim_wire_protocol_count; i++) {
        if ((protocols >> i & 1) != 0) {
            add_counter(r, "db.protocol.", sim_wire_protocols[i]->name, 1);
        }
    }
}

static void fill_fault_counters(struct sim_cluster *c, struct wg_run_result *r) {
    const struct sim_fault_counters *f = sim_fault_plan_counters(c->faults);
    for (uint32_t kind = 0; kind < sim_fault_count(); kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        if (f->fired[kind] == 0 && f->skipped[kind] == 0) {
            continue;
        }
        add_counter(r, "fault.fired.", row->name, f->fired[kind]);
        add_counter(r, "fault.effect.", row->name, sim_fault_effects(c, kind));
        add_counter(r, "fault.skipped.", row->name, f->skipped[kind]);
    }
}

static void fill_counters(struct sim_cluster *c, struct wg_run_result *r) {
    fill_fault_counters(c, r);
    for (uint32_t event = 0; event < SIM_TRIGGER_COUNT; event++) {
        if (c->triggers.reached[event] > 0) {
            add_counter(r, "reached.", sim_trigger_row(event)->name, c->triggers.reached[event]);
        }
    }
    fill_file_counters(&c->plugins.files, r);
    fill_protocol_counters(c->plugins.protocols, r);
    struct sim_workload_counters w = sim_workload_counters(c->workload);
    add_counter(r, "client.", "requests", w.requests);
    add_counter(r, "client.", "replies", w.replies);
    add_counter(r, "client.", "timeouts", w.timeouts);
    add_counter(r, "", sim_counter_instances_created, w.instances_created);
    add_counter(r, "client.", "jobsCompleted", w.jobs_completed);
    add_counter(r, "client.", "jobsFailed", w.jobs_failed);
    add_counter(r, "client.", "incidentsResolved", w.incidents_resolved);
    const struct {
        const char *name;
        uint64_t value;
    } more[] = {{"retries", w.retries},     {"givenUp", w.given_up}, {"jobsSlow", w.slow_jobs},
                {"jobsLost", w.lost_jobs}, {"workersCrashed", w.crashes},
                {"overLimit", w.over_limit}, {"mistakes", w.mistakes},
                {"migrations", w.migrations}, {"modifications", w.modifications},
                {"skippedMs", (uint64_t)(c->skipped / WG_MS)}};
    for (size_t i = 0; i < sizeof more / sizeof more[0]; i++) {
        if (more[i].value > 0) {
            add_counter(r, "client.", more[i].name, more[i].value);
        }
    }
    if (c->scenario->cluster.store.every > 0) {
        struct sim_schedule_counters s = sim_schedule_counters(c);
        add_counter(r, "schedule.", "begun", s.begun);
        add_counter(r, "schedule.", "refused", s.refused);
        add_counter(r, "schedule.", "failed", s.failed);
        add_counter(r, "schedule.", "deleted", s.deleted);
    }
    fill_call_counters(c, r);
    fill_contract_counters(c, r);
    fill_storage_counters(c, r);
    fill_exposure_counters(c, r);
    add_counter(r, "engine.", "steps", c->steps);
    add_counter(r, "engine.", "work", sim_cluster_work(c));
    if (c->assertions > 0) {
        add_counter(r, "engine.", "assertionsReported", c->assertions);
    }
    add_counter(r, "memory.", "peakBytes", sim_pool_stats(c->pool).peak_bytes);
    if (sim_scratch_usage().peak_bytes > 0) {
        add_counter(r, "memory.", "scratchBytes", sim_scratch_usage().peak_bytes);
    }
    uint64_t loads = sim_pages_take_load_count();
    if (loads > 0) {
        add_counter(r, "memory.", "pagesLoaded", loads);
    }
}

/* --- metrics, under the names that Zeebe's director publishes ------------------------ */

static void add_metric(struct wg_run_result *r, uint64_t value, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

static void add_metric(struct wg_run_result *r, uint64_t value, const char *format, ...) {
    char text[300];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof text, format, args);
    va_end(args);
    r->metrics = sim_must_realloc(r->metrics, (r->metric_count + 1) * sizeof *r->metrics);
    r->metrics[r->metric_count++] = (struct wg_result_counter){copy_text(text), value};
}

static void add_events(struct wg_run_result *r, wg_node_id n, wg_partition_id p,
                       const char *action, const uint64_t *by_type) {
    for (uint32_t type = 0; type < 256; type++) {
        const char *name = wg_value_type_name((uint8_t)type);
        if (by_type[type] > 0 && name != NULL) {
            add_metric(r, by_type[type],
                       "zeebe_exporter_events_total{broker=\"%u\",partition=\"%u\",action=\"%s\","
                       "valueType=\"%s\"}", n, p, action, name);
        }
    }
}

static void add_gauge(const struct sim_cluster *c, struct wg_run_result *r, wg_node_id n,
                      wg_partition_id p, const char *name, const wg_position *by_exporter) {
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        if (by_exporter[e] != WG_POSITION_NONE) {
            add_metric(r, (uint64_t)by_exporter[e],
                       "%s{broker=\"%u\",exporter=\"%s\",partition=\"%u\"}", name, n,
                       c->exporters[e].id, p);
        }
    }
}

/* Of the processes that run at the end, since they started, as a scrape would find them. */
static void fill_metrics(const struct sim_cluster *c, struct wg_run_result *r) {
    for (wg_node_id n = 0; n < c->broker_count; n++) {
        for (wg_partition_id p = 1; p <= c->partition_count && c->brokers[n]->node != NULL; p++) {
            const struct wg_exporter_metrics *m = wg_node_exporter_metrics(c->brokers[n]->node, p);
            if (m == NULL) {
                continue;
            }
            add_events(r, n, p, "exported", m->exported);
            add_events(r, n, p, "skipped", m->skipped);
            add_gauge(c, r, n, p, "zeebe_exporter_last_exported_position", m->last_exported);
            add_gauge(c, r, n, p, "zeebe_exporter_last_updated_exported_position", m->last_updated);
            add_metric(r, m->state, "zeebe_exporter_state{broker=\"%u\",partition=\"%u\"}", n, p);
        }
    }
}

/* It cannot be tolerated, because the final checks were not made. */
static void add_work_limit(const struct sim_cluster *c, struct wg_run_result *r) {
    struct wg_phrase message =
        wg_phrase("the run exceeded its `maxWork` of %s events, and was stopped before its final "
                  "checks", wg_count(c->scenario->max_work).text);
    r->violations =
        sim_must_realloc(r->violations, (r->violation_count + 1) * sizeof *r->violations);
    r->violations[r->violation_count++] =
        (struct wg_result_violation){.invariant = copy_text("expectation"),
                                     .reason = copy_text("work-limit"),
                                     .blame = copy_text("configuration"),
                                     .message = copy_text(message.text)};
}

/* The checkers follow only those records that have documents of their own. */
static void expire_merged_records(struct wg_run_result *r) {
    for (uint32_t e = 0; e < r->accounting->count && e < r->usage->sink_count; e++) {
        uint64_t *fates = r->accounting->accounts[e].of;
        uint64_t merged = r->usage->sinks[e].expiry.merged_records;
        merged = merged < fates[SIM_FATE_IN_SINK] ? merged : fates[SIM_FATE_IN_SINK];
        fates[SIM_FATE_IN_SINK] -= merged;
        fates[SIM_FATE_EXPIRED] += merged;
    }
}

/* Records that were merged into entities cannot be told apart, so none of them is verified. */
static void doubt_damaged_views(struct wg_run_result *r) {
    for (uint32_t i = 0; i < r->violation_count; i++) {
        const struct wg_result_violation *violation = &r->violations[i];
        for (uint32_t e = 0; violation->exporter != NULL && e < r->accounting->count; e++) {
            struct wg_account *account = &r->accounting->accounts[e];
            if (strcmp(violation->invariant, "operator-view") == 0 &&
                strcmp(violation->exporter, account->exporter) == 0) {
                account->of[SIM_FATE_UNVERIFIED] += account->of[SIM_FATE_IN_SINK];
                account->of[SIM_FATE_IN_SINK] = 0;
            }
        }
    }
}

static void fill_cluster(const struct sim_scenario *scenario, struct wg_result_cluster *ret) {
    const struct sim_cluster_options *cluster = &scenario->cluster;
    ret->version =
        sim_must_copy(cluster->has_version ? wg_zeebe_version_names[cluster->version] : "generic");
    ret->preset = sim_must_copy(cluster->preset == SIM_PRESET_SMALL ? "small" : "zeebe");
    if (scenario->defaults_of[0] != '\0') {
        ret->written_for = sim_must_copy(scenario->defaults_of);
    }
}

static void fill_measurements(struct sim_cluster *c, struct wg_run_result *r) {
    sim_end_scenario(c); /* of a run that ended early */
    struct sim_scenario_end *end = c->scenario_end;
    r->scenario_end_ns = end->at - c->t0;
    r->added_records = r->committed > end->committed ? r->committed - end->committed : 0;
    fill_exports(c, r);
    fill_accounting(c, r);
    sim_delays_fill(c->delays, r);
    sim_incident_marks_fill(c->incident_marks, r);
    fill_retention(c, r);
    sim_usage_finish(c->usage, end->usage);
    r->usage = end->usage;
    end->usage = NULL;
    sim_steady_state_fill(c, r);
    expire_merged_records(r);
    doubt_damaged_views(r);
    if (c->phase == SIM_PHASE_END) {
        r->availability = end->availability;
        end->availability = NULL;
    }
    sim_model_limits_fill(c->scenario, r);
    sim_timer_phases_warn(c, r);
    fill_cluster(c->scenario, &r->cluster);
}

void sim_outcome_fill(struct sim_cluster *c, int status, const char *message,
                      struct wg_run_result *r) {
    char replay[1200];
    r->scenario = copy_text(c->scenario->name);
    r->scenario_path = copy_text(c->scenario->path == NULL ? "" : c->scenario->path);
    r->question = c->scenario->description == NULL ? NULL : copy_text(c->scenario->description);
    r->seed = c->run->seed;
    snprintf(replay, sizeof replay, "waggle replay %s --seed %llu", r->scenario_path,
             (unsigned long long)r->seed);
    r->replay = copy_text(replay);
    sim_exporter_log_fill(&c->run->black_box->log, c->scenario, r);
    if (status != SIM_RUN_OK) {
        r->verdict = WG_ERROR;
        r->error = copy_text(message);
        sim_hit_log_fill(&c->run->black_box->log.hits, c->t0, c->scenario, r);
        return;
    }
    r->hash = c->hash.value;
    r->claim_hash = c->claim_hash.value;
    r->sim_ns = c->now;
    r->events = c->events;
    r->committed = sim_judges_committed(c->judges, 0);
    fill_violations(c, r);
    sim_slow_clocks_excuse(c->port, r);
    fill_not_checked(c, r);
    fill_measurements(c, r);
    sim_slow_clocks_withdraw(r);
    fill_counters(c, r);
    fill_instance_counters(c, r);
    fill_figures(c, r);
    fill_plugin_metrics(c, r);
    fill_reached(c, r);
    sim_warnings_fill(c, r);
    if (c->run->coverage) {
        sim_coverage_each(c->coverage, add_reached, r);
    }
    fill_metrics(c, r);
    sim_operator_end(c, r);
    sim_actions_fill(c, r);
    uint32_t judged = r->violation_count;
    if (c->until.reached[0] == '\0') {
        sim_expectations_check(c, r);
        sim_steady_state_check(c, r);
    } else {
        r->stopped = copy_text(c->until.reached); /* expectations are about whole runs */
    }
    sim_tolerations_check(c, r);
    sim_tolerate_repeats(c->judges, r);
    sim_losses_check(c, r);
    if (c->is_out_of_work) {
        add_work_limit(c, r);
    }
    for (uint32_t i = judged; i < r->violation_count; i++) {
        r->violations[i].at_ns = c->now - c->t0; /* what is missing is missing at the end */
    }
    r->verdict = WG_PASSED;
    for (uint32_t i = 0; i < r->violation_count; i++) {
        sim_reason_require(r->violations[i].invariant, r->violations[i].reason);
        if (wg_violation_counts(&r->violations[i])) {
            r->verdict = WG_FAILED;
        }
    }
    sim_hit_log_fill(&c->run->black_box->log.hits, c->t0, c->scenario, r);
}
