/* The table of named figures, and how each is read from a result. */
#include "reports/figures/figure_table.h"

#include "reports/figures/accounting.h"
#include "reports/figures/availability.h"
#include "reports/figures/figures.h"
#include "reports/figures/step_times.h"
#include "reports/verdict/steps.h"
#include "reports/figures/usage.h"
#include "reports/verdict/not_checked.h"
#include "sim/base/counter_names.h"

#include <stdio.h>
#include <string.h>

#define MILLION 1000000u

static const struct wg_figure unknown = {0, false}, zero = {0, true};

static struct wg_figure read_leaders(const struct wg_run_result *run, const char *exporter,
                                     uint32_t which) {
    struct wg_figure most = zero;
    (void)exporter, (void)which;
    for (uint32_t i = 0; i < run->availability->partition_count; i++) {
        most = wg_figure_max(most, wg_time_figure(run->availability->leaderless_ns[i]));
    }
    return most;
}

enum { FAILED, FAILED_SHARE, TIMED_OUT, REJECTED, REJECTED_CREATIONS };

static struct wg_figure read_requests(const struct wg_run_result *run, const char *exporter,
                                      uint32_t which) {
    const struct wg_request_usage *all = &run->usage->requests;
    (void)exporter;
    if (all->sent == 0) {
        return unknown;
    }
    uint64_t failed = all->timed_out + wg_rejected_total(all);
    const uint64_t values[] = {[FAILED] = failed,
                               [FAILED_SHARE] = (failed * MILLION + all->sent - 1) / all->sent,
                               [TIMED_OUT] = all->timed_out,
                               [REJECTED] = wg_rejected_total(all),
                               [REJECTED_CREATIONS] = all->rejected_creations};
    return (struct wg_figure){values[which], true};
}

static struct wg_figure read_disruption(const struct wg_run_result *run, const char *exporter,
                                        uint32_t which) {
    (void)exporter, (void)which;
    return wg_time_figure(run->availability->longest_disruption_ns);
}

enum { FROM_START, FROM_END };

static struct wg_figure slowest_recovery(const struct wg_availability *all,
                                         enum wg_activity activity, bool from_end) {
    struct wg_figure most = all->recovery_count > 0 ? zero : unknown;
    for (uint32_t i = 0; i < all->recovery_count; i++) {
        most = wg_figure_max(most, wg_recovery_time(&all->recoveries[i], activity, from_end));
    }
    return most;
}

static struct wg_figure read_processing(const struct wg_run_result *run, const char *exporter,
                                        uint32_t which) {
    (void)exporter;
    return slowest_recovery(run->availability, WG_OF_PROCESSING, which == FROM_END);
}

static struct wg_figure read_exporting(const struct wg_run_result *run, const char *exporter,
                                       uint32_t which) {
    (void)exporter;
    return slowest_recovery(run->availability, WG_OF_EXPORTING, which == FROM_END);
}

static struct wg_figure read_restarts(const struct wg_run_result *run, const char *exporter,
                                      uint32_t which) {
    struct wg_figure most = run->availability->restart_count > 0 ? zero : unknown;
    (void)exporter, (void)which;
    for (uint32_t i = 0; i < run->availability->restart_count; i++) {
        most = wg_figure_max(most, wg_time_figure(run->availability->restarts[i].catch_up_ns));
    }
    return most;
}

static struct wg_figure read_steps(const struct wg_run_result *run, const char *exporter,
                                   uint32_t which) {
    struct wg_figure most = run->step_time_count > 0 && !wg_step_has_failed(run) ? zero : unknown;
    (void)exporter, (void)which;
    for (uint32_t i = 0; i < run->step_time_count; i++) {
        most = wg_figure_max(most, wg_time_figure(run->step_times[i].duration_ns));
    }
    return most;
}

enum { COMMITTED, EXPORTED, FULL_TIME, LOG_PEAK, LOG_AT_END };

static struct wg_figure read_total(const struct wg_run_result *run, const char *exporter,
                                   uint32_t which) {
    const uint64_t values[] = {[COMMITTED] = run->committed - run->added_records,
                               [EXPORTED] = wg_run_deliveries(run),
                               [FULL_TIME] = (uint64_t)run->usage->full.total_ns,
                               [LOG_PEAK] = run->log_bytes_peak,
                               [LOG_AT_END] = run->log_bytes_final};
    (void)exporter;
    return (struct wg_figure){values[which], true};
}

static struct wg_figure read_records(const struct wg_run_result *run, const char *exporter,
                                     uint32_t which) {
    return wg_run_figures(run, exporter).of[which];
}

enum { LONGEST, PERCENTILE_99, MEDIAN };

static struct wg_figure read_latency(const struct wg_run_result *run, const char *exporter,
                                     uint32_t which) {
    for (uint32_t i = 0; i < run->latency_count; i++) {
        const struct wg_result_latency *own = &run->latencies[i];
        if (strcmp(own->exporter, exporter) == 0 && own->records > 0) {
            const int64_t times[] = {own->max_ns, own->p99_ns, own->median_ns};
            bool has_all = read_records(run, exporter, WG_FIGURE_LOST).value == 0;
            return (struct wg_figure){(uint64_t)times[which], has_all};
        }
    }
    return unknown;
}

static struct wg_figure percentile_of(const struct wg_percentiles *all, uint32_t which) {
    int64_t ns = which == MEDIAN ? all->median_ns : all->p99_ns;
    return all->count == 0 || ns < 0 ? unknown : (struct wg_figure){(uint64_t)ns, true};
}

static struct wg_figure read_responses(const struct wg_run_result *run, const char *,
                                       uint32_t which) {
    return percentile_of(&run->usage->service_levels.requests, which);
}

static struct wg_figure read_durations(const struct wg_run_result *run, const char *,
                                       uint32_t which) {
    return percentile_of(&run->usage->service_levels.instances, which);
}

static struct wg_figure read_failed_backups(const struct wg_run_result *run, const char *,
                                            uint32_t) {
    const struct wg_backup_levels *all = &run->usage->service_levels.backups;
    return (struct wg_figure){all->failed, all->requested > 0};
}

static struct wg_figure read_backup_age(const struct wg_run_result *run, const char *, uint32_t) {
    const struct wg_backup_levels *all = &run->usage->service_levels.backups;
    return (struct wg_figure){(uint64_t)all->greatest_age_ns, all->failed < all->requested};
}

static struct wg_figure read_incidents(const struct wg_run_result *run, const char *exporter,
                                       uint32_t which) {
    (void)which;
    for (uint32_t i = 0; i < run->latency_count; i++) {
        const struct wg_result_latency *own = &run->latencies[i];
        if (strcmp(own->exporter, exporter) == 0 && own->incidents > 0) {
            return (struct wg_figure){(uint64_t)own->incident_max_ns, own->unmarked_incidents == 0};
        }
    }
    return unknown;
}

enum { CATCH_UP, RECORDS_BEHIND };

static struct wg_figure read_backlog(const struct wg_run_result *run, const char *exporter,
                                     uint32_t which) {
    for (uint32_t i = 0; i < run->usage->backlog_count; i++) {
        const struct wg_backlog *own = &run->usage->backlogs[i];
        if (strcmp(own->exporter, exporter) == 0) {
            uint64_t ns = wg_time_figure(own->until_ns - own->recovery_ns).value;
            return (struct wg_figure){which == CATCH_UP ? ns : own->records, own->caught_up};
        }
    }
    return zero;
}

enum { DISK, LOGS, SNAPSHOTS, STATE };

static struct wg_figure read_brokers(const struct wg_run_result *run, const char *exporter,
                                     uint32_t which) {
    struct wg_figure most = zero;
    (void)exporter;
    for (uint32_t i = 0; i < run->usage->broker_count; i++) {
        const struct wg_broker_usage *own = &run->usage->brokers[i];
        const struct wg_bytes_used sizes[] = {own->disk, own->log, own->snapshots, own->state};
        most = wg_figure_max(most, (struct wg_figure){sizes[which].peak, true});
    }
    return most;
}

enum { PER_DAY, STEADY_SIZE, TASK_BACKLOG, TASK_DELAY, EXPIRED_EARLY, SHORTEST_RETENTION };

/* If nothing expired, it is at least the age of the oldest document; unless the settings will
 * delete the newest documents of an index sooner than that. */
static struct wg_figure shortest_retention(const struct wg_expiry *expiry) {
    if (expiry->documents > 0) {
        return (struct wg_figure){(uint64_t)expiry->shortest_ns, true};
    }
    int64_t ms = expiry->oldest_ns / MILLION;
    if (expiry->minimum_age_ms > 0 && expiry->minimum_age_ms - expiry->index_period_ms < ms) {
        ms = expiry->minimum_age_ms - expiry->index_period_ms;
    }
    return (struct wg_figure){ms > 0 ? (uint64_t)ms * MILLION : 0, false};
}

static struct wg_figure figure_of_sink(const struct wg_growth *sink, uint32_t which) {
    bool is_exact = sink->state == WG_GROWTH_MEASURED && !sink->is_lower_bound;
    bool has_task = sink->task.kind != WG_TASK_NONE && sink->task.largest_backlog > 0;
    switch (which) {
    case PER_DAY:
        return (struct wg_figure){sink->bytes_per_day, is_exact};
    case STEADY_SIZE:
        return wg_growth_steady(sink) == WG_STEADY_BOUNDED
                   ? (struct wg_figure){wg_growth_steady_bytes(sink), is_exact}
                   : unknown;
    case EXPIRED_EARLY:
        return (struct wg_figure){sink->expiry.early, sink->state != WG_GROWTH_NOT_SEEN};
    case SHORTEST_RETENTION:
        return shortest_retention(&sink->expiry);
    case TASK_BACKLOG:
        return (struct wg_figure){sink->task.largest_backlog, has_task};
    default:
        return (struct wg_figure){(uint64_t)sink->task.longest_delay_ns, has_task};
    }
}

static struct wg_figure read_sink(const struct wg_run_result *run, const char *exporter,
                                  uint32_t which) {
    for (uint32_t i = 0; i < run->usage->sink_count; i++) {
        if (strcmp(run->usage->sinks[i].exporter, exporter) == 0) {
            return figure_of_sink(&run->usage->sinks[i], which);
        }
    }
    return unknown;
}

/* Results without accounting are from a version that did not measure expiry. */
static struct wg_figure read_expiry(const struct wg_run_result *run, const char *exporter,
                                    uint32_t which) {
    return run->accounting == NULL ? unknown : read_sink(run, exporter, which);
}

static struct wg_figure read_fate(const struct wg_run_result *run, const char *exporter,
                                  uint32_t which) {
    const struct wg_account *own = wg_account_of(run, exporter);
    return own == NULL ? unknown
                       : (struct wg_figure){own->of[which], own->of[SIM_FATE_UNVERIFIED] == 0};
}

enum { DISCARDED_RECORDS, DISCARDED_INSTANCES, DISCARDED_TIME };

static struct wg_figure read_discards(const struct wg_run_result *run, const char *exporter,
                                      uint32_t which) {
    (void)exporter;
    if (run->accounting == NULL) {
        return unknown;
    }
    const struct sim_discards *all = &run->accounting->discards;
    const uint64_t values[] = {all->records, all->instances, (uint64_t)all->span_ns};
    bool is_whole = which == DISCARDED_RECORDS || !all->is_partial;
    return (struct wg_figure){values[which], is_whole && !wg_restore_has_failed(run)};
}

struct wg_figure wg_run_counter(const struct wg_run_result *run, const char *name) {
    for (uint32_t i = 0; i < run->counter_count; i++) {
        if (strcmp(run->counters[i].name, name) == 0) {
            return (struct wg_figure){run->counters[i].value, true};
        }
    }
    return unknown;
}

enum { OUT_OF_ORDER, SPLIT_INSTANCES };

static struct wg_figure read_order(const struct wg_run_result *run, const char *exporter,
                                   uint32_t which) {
    char name[160];
    snprintf(name, sizeof name, "queue.%s.%s", exporter,
             which == OUT_OF_ORDER ? "outOfOrder" : "splitInstances");
    return wg_run_counter(run, name);
}

enum { ATTEMPTS, LONGEST_PAUSE };

static struct wg_figure retry_counter(const struct wg_run_result *run, const char *exporter,
                                      const char *name) {
    return wg_run_counter(run, wg_phrase("retries.%s.%s", exporter, name).text);
}

static struct wg_figure read_retries(const struct wg_run_result *run, const char *exporter,
                                     uint32_t which) {
    if (wg_slow_clock_of(run) != nullptr) {
        return unknown;
    }
    if (which == LONGEST_PAUSE) {
        struct wg_figure ms = retry_counter(run, exporter, sim_counter_longest_pause);
        return (struct wg_figure){ms.value * MILLION, ms.known};
    }
    struct wg_figure exact = retry_counter(run, exporter, sim_counter_failed_attempts);
    uint64_t least = retry_counter(run, exporter, sim_counter_least_attempts).value;
    return exact.known ? exact : (struct wg_figure){least, false};
}

enum { COMPLETED, CANCELLED, OPEN, OPEN_INCIDENTS };

static struct wg_figure read_instances(const struct wg_run_result *run, const char *exporter,
                                       uint32_t which) {
    static const char *const names[] = {"completed", "terminated", "open", "openIncidents"};
    (void)exporter;
    struct wg_figure general = wg_run_counter(run, wg_phrase("bpmn.%s", names[which]).text);
    return general.known ? general
                         : wg_run_counter(run, wg_phrase("instances.%s", names[which]).text);
}

/* A run has the counter if a client retried. Older results have only the number of retries. */
static struct wg_figure read_retried(const struct wg_run_result *run, const char *exporter,
                                     uint32_t which) {
    struct wg_figure count = wg_run_counter(run, "instances.createdTwice");
    (void)exporter, (void)which;
    count.known = count.known ? !wg_run_counter(run, "instances.untraced").known
                              : !wg_run_counter(run, "client.retries").known;
    return count;
}

/* --- why a figure is unknown ------------------------------------------------------------------ */

static enum wg_absence explain_disruption(const struct wg_run_result *run, const char *) {
    return run->usage->requests.sent == 0     ? WG_NOTHING_TO_MEASURE
           : run->availability->has_converged ? WG_NOT_MEASURED
                                              : WG_NEVER_ENDED;
}

/* One recovery that never ended decides. The figure lacks a subject only if every fault does. */
static enum wg_absence absence_of_recovery(const struct wg_availability *all,
                                           enum wg_activity activity) {
    enum wg_absence absence = WG_NOTHING_TO_MEASURE;
    for (uint32_t i = 0; i < all->recovery_count && absence != WG_NEVER_ENDED; i++) {
        const struct wg_recovery *own = &all->recoveries[i];
        if (own->after_ns[activity] != WG_UNKNOWN_TIME) {
            absence = WG_NOT_MEASURED;
        } else if (own->absence[activity] != WG_NOTHING_TO_MEASURE) {
            absence = own->absence[activity];
        }
    }
    return absence;
}

static enum wg_absence explain_processing(const struct wg_run_result *run, const char *) {
    return absence_of_recovery(run->availability, WG_OF_PROCESSING);
}

static enum wg_absence explain_exporting(const struct wg_run_result *run, const char *) {
    return absence_of_recovery(run->availability, WG_OF_EXPORTING);
}

static enum wg_absence explain_restarts(const struct wg_run_result *run, const char *) {
    bool has_any = run->availability->restart_count > 0;
    return has_any ? WG_NEVER_ENDED : WG_NOTHING_TO_MEASURE;
}

static enum wg_absence explain_steps(const struct wg_run_result *run, const char *) {
    bool has_any = run->step_time_count > 0 || wg_step_has_failed(run);
    return has_any ? WG_NEVER_ENDED : WG_NOTHING_TO_MEASURE;
}

static enum wg_absence explain_incidents(const struct wg_run_result *run, const char *exporter) {
    for (uint32_t i = 0; i < run->latency_count; i++) {
        const struct wg_result_latency *own = &run->latencies[i];
        if (strcmp(own->exporter, exporter) == 0 && own->unmarked_incidents > 0) {
            return WG_NEVER_ENDED;
        }
    }
    return WG_NOTHING_TO_MEASURE;
}

static enum wg_absence explain_discards(const struct wg_run_result *run, const char *) {
    return wg_restore_has_failed(run) ? WG_NEVER_ENDED : WG_NOT_MEASURED;
}

static enum wg_absence explain_latency(const struct wg_run_result *run, const char *exporter) {
    bool is_owed = read_records(run, exporter, WG_FIGURE_LOST).value > 0 ||
                   !read_backlog(run, exporter, CATCH_UP).known;
    return is_owed ? WG_NEVER_ENDED : WG_NOTHING_TO_MEASURE;
}

static enum wg_absence explain_responses(const struct wg_run_result *run, const char *) {
    return run->usage->service_levels.requests.count > 0 ? WG_NEVER_ENDED : WG_NOTHING_TO_MEASURE;
}

static enum wg_absence explain_durations(const struct wg_run_result *run, const char *) {
    return run->usage->service_levels.instances.count > 0 ? WG_NEVER_ENDED : WG_NOTHING_TO_MEASURE;
}

static enum wg_absence explain_backup_age(const struct wg_run_result *run, const char *) {
    return run->usage->service_levels.backups.failed > 0 ? WG_NEVER_ENDED : WG_NOTHING_TO_MEASURE;
}

static enum wg_absence explain_attempts(const struct wg_run_result *run, const char *exporter) {
    bool has_failed = retry_counter(run, exporter, sim_counter_least_attempts).known;
    return has_failed ? WG_NOT_MEASURED : WG_NOTHING_TO_MEASURE;
}

static enum wg_absence explain_steady_size(const struct wg_run_result *run, const char *exporter) {
    bool is_unbounded = wg_figure_is_unbounded(wg_figure_named("sinkSteadySize"), run, exporter);
    return is_unbounded ? WG_NEVER_ENDED : WG_NOT_MEASURED;
}

/* --- the table -------------------------------------------------------------------------------- */

#define UNTESTED "the load ended before a partition served requests again"
#define NO_REQUEST "no request was sent, apart from polls and deployments"
#define NO_INSTANCE "no instance started, or all were cancelled"
#define NO_BACKUP "no backup was requested"

static const struct wg_figure_source
    leaders = {.read = read_leaders},
    requests = {read_requests, false, {[WG_NOTHING_TO_MEASURE] = "no request was sent"}, nullptr},
    median_responses = {read_responses,
                        false,
                        {"more than half of the requests failed", NO_REQUEST},
                        explain_responses},
    slow_responses = {read_responses,
                      false,
                      {"more than 1% of the requests failed", NO_REQUEST},
                      explain_responses},
    median_durations = {read_durations,
                        false,
                        {"more than half of the instances never completed", NO_INSTANCE},
                        explain_durations},
    long_durations = {read_durations,
                      false,
                      {"more than 1% of the instances never completed", NO_INSTANCE},
                      explain_durations},
    failed_backups = {read_failed_backups, false, {[WG_NOTHING_TO_MEASURE] = NO_BACKUP}, nullptr},
    backup_ages = {read_backup_age, false, {"no backup completed", NO_BACKUP}, explain_backup_age},
    disruptions = {read_disruption,
                   false,
                   {"the disruption did not end", "no request was sent", UNTESTED},
                   explain_disruption},
    processing = {read_processing,
                  false,
                  {"processing did not recover", "there was no fault, or no request followed one",
                   UNTESTED},
                  explain_processing},
    exporting = {read_exporting,
                 false,
                 {"exporting did not recover", "there was no fault, or nothing to export after one",
                  UNTESTED},
                 explain_exporting},
    restarts = {read_restarts,
                false,
                {"a broker did not catch up", "no broker restarted"},
                explain_restarts},
    steps = {read_steps,
             false,
             {"a step failed or did not finish", "no step was carried out"},
             explain_steps},
    incidents = {read_incidents,
                 true,
                 {"an incident was not marked", "no `camunda` exporter had an incident"},
                 explain_incidents},
    totals = {.read = read_total},
    deliveries = {.read = read_records, .is_per_exporter = true},
    contents = {read_records, true, {[WG_NOT_MEASURED] = WG_UNCOUNTED}, nullptr},
    fates = {read_fate, true, {[WG_NOT_MEASURED] = WG_UNCOUNTED}, nullptr},
    discards = {read_discards,
                false,
                {"a restore failed", [WG_NOT_MEASURED] = "the discarded records were not seen"},
                explain_discards},
    expiries = {read_expiry,
                true,
                {[WG_NOT_MEASURED] = "no document reached a simulated sink"},
                nullptr},
    ages = {read_expiry, true, {[WG_NOT_MEASURED] = "no document expired in `duration`"}, nullptr},
    queues = {read_order,
              true,
              {[WG_NOT_MEASURED] = "no stream, list or topic shows the positions of records"},
              nullptr},
    latencies = {read_latency,
                 true,
                 {"some records were never stored", "there was no record to store"},
                 explain_latency},
    attempts = {read_retries,
                true,
                {[WG_NOTHING_TO_MEASURE] = "no attempt of a user-supplied exporter failed",
                 "its own retries did not keep step with virtual time"},
                explain_attempts},
    pauses = {read_retries,
              true,
              {[WG_NOTHING_TO_MEASURE] = "no user-supplied exporter retried"},
              nullptr},
    backlogs = {read_backlog, true, {"the exporter did not catch up"}, nullptr},
    brokers = {.read = read_brokers},
    growth = {read_sink, true, {[WG_NOT_MEASURED] = "the growth could not be measured"}, nullptr},
    steady_sizes = {read_sink,
                    true,
                    {"the size is unbounded", [WG_NOT_MEASURED] = "the size could not be measured"},
                    explain_steady_size},
    tasks = {read_sink,
             true,
             {[WG_NOTHING_TO_MEASURE] = "nothing became due for an archiver or history cleanup"},
             nullptr},
    retried = {read_retried,
               false,
               {[WG_NOT_MEASURED] = "a client retried a message or signal that starts an instance"},
               nullptr},
    instances = {read_instances, false, {[WG_NOT_MEASURED] = "there is no workload"}, nullptr};

const struct wg_named_figure wg_named_figures[] = {
    {"timeWithoutLeader", WG_UNIT_NS, &leaders, 0, "time without a leader"},
    {"failedRequests", WG_UNIT_COUNT, &requests, FAILED, "number of failed requests"},
    {"failedRequestShare", WG_UNIT_PER_MILLION, &requests, FAILED_SHARE,
     "share of failed requests"},
    {"timedOutRequests", WG_UNIT_COUNT, &requests, TIMED_OUT, "number of requests that timed out"},
    {"rejectedRequests", WG_UNIT_COUNT, &requests, REJECTED, "number of rejected requests"},
    {"rejectedCreations", WG_UNIT_COUNT, &requests, REJECTED_CREATIONS,
     "number of rejected requests to create an instance"},
    {"requestLatencyMedian", WG_UNIT_NS, &median_responses, MEDIAN, "median latency of requests"},
    {"requestLatencyP99", WG_UNIT_NS, &slow_responses, PERCENTILE_99,
     "99th percentile of the latency of requests"},
    {"instanceDurationMedian", WG_UNIT_NS, &median_durations, MEDIAN,
     "median duration of instances"},
    {"instanceDurationP99", WG_UNIT_NS, &long_durations, PERCENTILE_99,
     "99th percentile of the duration of instances"},
    {"longestDisruption", WG_UNIT_NS, &disruptions, 0, "longest disruption of processing"},
    {"processingRecovery", WG_UNIT_NS, &processing, FROM_START,
     "time from a fault until processing recovered"},
    {"exportingRecovery", WG_UNIT_NS, &exporting, FROM_START,
     "time from a fault until exporting recovered"},
    {"processingRecoveryAfterEnd", WG_UNIT_NS, &processing, FROM_END,
     "time from a fault's end until processing recovered"},
    {"exportingRecoveryAfterEnd", WG_UNIT_NS, &exporting, FROM_END,
     "time from a fault's end until exporting recovered"},
    {"brokerCatchUp", WG_UNIT_NS, &restarts, 0,
     "longest time from a broker's restart until it had caught up"},
    {"longestStep", WG_UNIT_NS, &steps, 0, "longest duration of a step"},
    {"failedBackups", WG_UNIT_COUNT, &failed_backups, 0, "number of failed backups"},
    {"backupAge", WG_UNIT_NS, &backup_ages, 0, "greatest age of the newest complete backup"},
    {"committed", WG_UNIT_COUNT, &totals, COMMITTED, "number of committed records"},
    {"exported", WG_UNIT_COUNT, &totals, EXPORTED, "number of deliveries to all exporters"},
    {"deliveredAgain", WG_UNIT_COUNT, &deliveries, WG_FIGURE_DELIVERED_AGAIN,
     "number of records delivered again"},
    {"storedTwice", WG_UNIT_COUNT, &contents, WG_FIGURE_STORED_TWICE,
     "number of records stored twice"},
    {"skipped", WG_UNIT_COUNT, &deliveries, WG_FIGURE_SKIPPED, "number of records skipped"},
    {"lost", WG_UNIT_COUNT, &contents, WG_FIGURE_LOST, "number of records lost"},
    {"missed", WG_UNIT_COUNT, &deliveries, WG_FIGURE_MISSED,
     "number of records missed while disabled"},
    {"discardedRecords", WG_UNIT_COUNT, &discards, DISCARDED_RECORDS,
     "number of committed records discarded from the log"},
    {"discardedInstances", WG_UNIT_COUNT, &discards, DISCARDED_INSTANCES,
     "number of instances discarded from the log"},
    {"discardedTime", WG_UNIT_NS, &discards, DISCARDED_TIME,
     "longest period of work that a restore discarded"},
    {"expired", WG_UNIT_COUNT, &fates, SIM_FATE_EXPIRED, "number of records deleted by retention"},
    {"expiredEarly", WG_UNIT_COUNT, &expiries, EXPIRED_EARLY,
     "number of documents deleted before their minimum age"},
    {"shortestRetention", WG_UNIT_NS, &ages, SHORTEST_RETENTION,
     "shortest time for which an expired document was kept"},
    {"outOfOrder", WG_UNIT_COUNT, &queues, OUT_OF_ORDER, "number of records stored out of order"},
    {"splitInstances", WG_UNIT_COUNT, &queues, SPLIT_INSTANCES,
     "number of instances in several partitions of a topic"},
    {"timeUntilStored", WG_UNIT_NS, &latencies, LONGEST, "longest time until a record was stored"},
    {"timeUntilStoredP99", WG_UNIT_NS, &latencies, PERCENTILE_99,
     "99th percentile of the time until a record was stored"},
    {"timeUntilStoredMedian", WG_UNIT_NS, &latencies, MEDIAN,
     "median time until a record was stored"},
    {"timeUntilIncidentVisible", WG_UNIT_NS, &incidents, 0,
     "longest time until an incident was visible"},
    {"catchUp", WG_UNIT_NS, &backlogs, CATCH_UP, "time to catch up with the longest backlog"},
    {"backlog", WG_UNIT_COUNT, &backlogs, RECORDS_BEHIND,
     "number of records in the longest backlog"},
    {"failedAttempts", WG_UNIT_COUNT, &attempts, ATTEMPTS,
     "number of failed attempts in one outage"},
    {"longestRetryPause", WG_UNIT_NS, &pauses, LONGEST_PAUSE, "longest pause between two attempts"},
    {"diskFullTime", WG_UNIT_NS, &totals, FULL_TIME, "time for which a disk was full"},
    {"diskPeak", WG_UNIT_BYTES, &brokers, DISK, "peak disk use of a broker"},
    {"brokerLogPeak", WG_UNIT_BYTES, &brokers, LOGS, "peak size of all logs of a broker"},
    {"snapshotPeak", WG_UNIT_BYTES, &brokers, SNAPSHOTS, "peak size of a broker's snapshots"},
    {"statePeak", WG_UNIT_BYTES, &brokers, STATE, "peak size of a broker's state"},
    {"logPeak", WG_UNIT_BYTES, &totals, LOG_PEAK, "peak size of a replica's log"},
    {"logAtEnd", WG_UNIT_BYTES, &totals, LOG_AT_END, "final size of the largest replica's log"},
    {"sinkGrowthPerDay", WG_UNIT_BYTES, &growth, PER_DAY, "daily growth of the sink"},
    {"sinkSteadySize", WG_UNIT_BYTES, &steady_sizes, STEADY_SIZE, "steady size of the sink"},
    {"cleanupBacklog", WG_UNIT_COUNT, &tasks, TASK_BACKLOG,
     "largest backlog of the archiver or history cleanup"},
    {"cleanupDelay", WG_UNIT_NS, &tasks, TASK_DELAY,
     "longest delay of the archiver or history cleanup"},
    {"createdTwice", WG_UNIT_COUNT, &retried, 0,
     "number of extra instances that retried requests created"},
    {"completedInstances", WG_UNIT_COUNT, &instances, COMPLETED, "number of completed instances"},
    {"cancelledInstances", WG_UNIT_COUNT, &instances, CANCELLED, "number of cancelled instances"},
    {"openInstances", WG_UNIT_COUNT, &instances, OPEN, "number of open instances at the end"},
    {"openIncidents", WG_UNIT_COUNT, &instances, OPEN_INCIDENTS,
     "number of open incidents at the end"},
};
const uint32_t wg_named_figure_count = sizeof wg_named_figures / sizeof *wg_named_figures;

const struct wg_named_figure *wg_figure_named(const char *name) {
    for (uint32_t i = 0; i < wg_named_figure_count; i++) {
        if (strcmp(wg_named_figures[i].name, name) == 0) {
            return &wg_named_figures[i];
        }
    }
    return NULL;
}

const char *wg_record_figure_name(enum wg_figure_kind kind) {
    const struct wg_named_figure *figure = wg_named_figures;
    while (figure->source->read != read_records || figure->which != kind) {
        figure++;
    }
    return figure->name;
}

struct wg_figure wg_figure_read(const struct wg_named_figure *figure,
                                const struct wg_run_result *run, const char *exporter) {
    bool is_complete = run->availability != NULL && run->usage != NULL;
    return is_complete ? figure->source->read(run, exporter, figure->which) : unknown;
}

struct wg_measurement wg_figure_measure(const struct wg_named_figure *figure,
                                        const struct wg_run_result *run, const char *exporter) {
    const struct wg_figure_source *source = figure->source;
    struct wg_measurement measurement = {.value = wg_figure_read(figure, run, exporter)};
    if (measurement.value.known) {
        return measurement;
    }
    if (run->availability == NULL || run->usage == NULL) {
        return (struct wg_measurement){unknown, WG_NOT_MEASURED, "the run ended early"};
    }
    while (measurement.absence < WG_NOT_MEASURED &&
           source->unknown_if[measurement.absence] == NULL) {
        measurement.absence++;
    }
    if (source->explain != NULL) {
        measurement.absence = source->explain(run, exporter);
    }
    const char *cause = source->unknown_if[measurement.absence];
    measurement.cause = cause != NULL ? cause : WG_UNCOUNTED;
    return measurement;
}

struct wg_phrase wg_figure_unknown_if(const struct wg_named_figure *figure) {
    struct wg_phrase text = {""};
    for (uint32_t i = 0; i < WG_ABSENCES; i++) {
        const char *cause = figure->source->unknown_if[i];
        if (cause != NULL) {
            wg_phrase_add(&text, "%s%s", text.text[0] == '\0' ? "" : "; or if ", cause);
        }
    }
    return text;
}

bool wg_figure_is_unbounded(const struct wg_named_figure *figure, const struct wg_run_result *run,
                            const char *exporter) {
    if (figure->source->read == read_responses || figure->source->read == read_durations) {
        struct wg_measurement measured = wg_figure_measure(figure, run, exporter);
        return !measured.value.known && measured.absence == WG_NEVER_ENDED;
    }
    bool is_size = figure->source == &steady_sizes && run->usage != NULL;
    for (uint32_t i = 0; is_size && i < run->usage->sink_count; i++) {
        if (strcmp(run->usage->sinks[i].exporter, exporter) == 0) {
            return wg_growth_steady(&run->usage->sinks[i]) == WG_STEADY_UNBOUNDED;
        }
    }
    return false;
}

static const struct {
    const char *key, *name;
} units[] = {[WG_UNIT_COUNT] = {"count", "number"},
             [WG_UNIT_NS] = {"ns", "duration"},
             [WG_UNIT_BYTES] = {"bytes", "size"},
             [WG_UNIT_PER_MILLION] = {"per_million", "percentage"}};

const char *wg_unit_key(enum wg_unit unit) { return units[unit].key; }

const char *wg_unit_name(enum wg_unit unit) { return units[unit].name; }

struct wg_phrase wg_amount_phrase(enum wg_unit unit, struct wg_figure amount) {
    if (unit == WG_UNIT_COUNT || (!amount.known && amount.value == 0)) {
        return wg_figure_phrase(amount);
    }
    struct wg_phrase value = unit == WG_UNIT_NS      ? wg_span((int64_t)amount.value)
                             : unit == WG_UNIT_BYTES ? wg_size(amount.value)
                                                     : wg_phrase("%.3g%%",
                                                                 (double)amount.value / 1e4);
    return wg_phrase("%s%s", amount.known ? "" : "at least ", value.text);
}
