/* The rows of a summary with the few figures that matter in a scenario. */
#include "reports/overview/overview_parts.h"

#include "reports/figures/cluster_changes.h"
#include "reports/figures/figure_table.h"
#include "reports/figures/place.h"
#include "reports/findings/replay_line.h"
#include "reports/figures/summary.h"
#include "reports/result_parts.h"
#include "reports/verdict/actions.h"

#include <stdlib.h>
#include <string.h>

#define OUTAGES_LISTED 3u
#define EXPORTERS_NAMED 3u

/* Added to the priority of figures. Warnings outrank limits that held. */
enum {
    MINOR = -20,
    USUAL = 0,
    HELD_LOG = 10,
    OUTAGE = 20,
    WORST_OUTAGE,
    CHANGE = 30,
    WARNING = 150
};

static void add(struct wg_overview *overview, int rank, const char *label, struct wg_phrase text) {
    wg_overview_add(overview, WG_ROW_FIGURE, label, "%s", text.text)->priority += rank;
}

static const struct wg_run_result *first_measured(const struct wg_report *part) {
    for (uint32_t i = 0; i < part->run_count; i++) {
        if (part->runs[i].availability != NULL) {
            return &part->runs[i];
        }
    }
    return NULL;
}

/* --- outages and changes ---------------------------------------------------------------------- */

/* Faults that start together, in one run. */
struct fault_group {
    const struct wg_availability *all;
    uint32_t first, end;
};

static bool has_random_fault(const struct wg_availability *all) {
    for (uint32_t i = 0; i < all->recovery_count; i++) {
        if (all->recoveries[i].line == 0) {
            return true;
        }
    }
    return false;
}

static bool is_alike(const struct wg_recovery *a, const struct wg_recovery *b) {
    return a->line == b->line && strcmp(a->fault, b->fault) == 0;
}

/* A line can have several faults, also of one kind. This counts the earlier ones of that kind. */
static uint32_t ordinal_of(const struct wg_availability *all, uint32_t index) {
    uint32_t ordinal = 0;
    for (uint32_t i = 0; i < index; i++) {
        ordinal += is_alike(&all->recoveries[i], &all->recoveries[index]);
    }
    return ordinal;
}

/* Whether the group has the counterpart of a fault of any run. */
static bool has_fault(const struct fault_group *faults, const struct wg_availability *all,
                      uint32_t index) {
    for (uint32_t i = faults->first; i < faults->end; i++) {
        if (is_alike(&faults->all->recoveries[i], &all->recoveries[index]) &&
            ordinal_of(faults->all, i) == ordinal_of(all, index)) {
            return true;
        }
    }
    return false;
}

/* Of any run from these faults, or (NULL) from any. */
static struct wg_figure slowest_recovery(const struct wg_report *part,
                                         const struct fault_group *faults,
                                         enum wg_activity activity, bool is_from_end) {
    struct wg_figure slowest = {0, true};
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        for (uint32_t i = 0; run->availability && i < run->availability->recovery_count; i++) {
            const struct wg_recovery *own = &run->availability->recoveries[i];
            if (faults == NULL || has_fault(faults, run->availability, i)) {
                slowest = wg_figure_max(slowest, wg_recovery_time(own, activity, is_from_end));
            }
        }
    }
    return slowest;
}

/* An unknown time is the longest. */
static uint64_t longest_outage(const struct wg_report *part, const struct fault_group *faults) {
    struct wg_figure time = wg_figure_max(slowest_recovery(part, faults, WG_OF_PROCESSING, false),
                                          slowest_recovery(part, faults, WG_OF_EXPORTING, false));
    return time.known ? time.value : UINT64_MAX;
}

/* The text says whether it counts from the start or the end of the fault, because limits exist for
 * both. */
static void add_recovery(struct wg_phrase *text, const struct wg_report *part,
                         const struct fault_group *faults, enum wg_activity activity) {
    struct wg_figure from_start = slowest_recovery(part, faults, activity, false);
    struct wg_figure from_end = slowest_recovery(part, faults, activity, true);
    const char *name = activity == WG_OF_PROCESSING ? "processing" : "exporting";
    const char *joint = text->text[0] == '\0' ? "" : ", ";
    if (from_start.known && from_start.value > 0) {
        wg_phrase_add(text, from_end.value > 0 ? "%s%s back %s after the end" : "%s%s back in %s",
                      joint, name,
                      wg_span((int64_t)(from_end.value > 0 ? from_end : from_start).value).text);
    } else if (!from_start.known) {
        wg_phrase_add(text, "%srecovery of %s unknown", joint, name);
    }
}

/* Whether these faults had no effect in any run. */
static bool are_idle(const struct wg_report *part, const struct fault_group *faults) {
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        for (uint32_t i = 0; run->availability && i < run->availability->recovery_count; i++) {
            const struct wg_recovery *own = &run->availability->recoveries[i];
            if ((faults == NULL || has_fault(faults, run->availability, i)) &&
                wg_idle_fault_at(run, own->fault, own->at_ns) == NULL) {
                return false;
            }
        }
    }
    return true;
}

static void add_outage(struct wg_overview *overview, const struct wg_report *part,
                       struct wg_phrase text, const struct fault_group *faults) {
    const struct wg_run_result *run = first_measured(part);
    if (are_idle(part, faults)) {
        wg_phrase_add(&text, ": no effect");
    } else if (run->usage != NULL && run->usage->requests.sent > 0) {
        struct wg_phrase recovery = {""};
        add_recovery(&recovery, part, faults, WG_OF_PROCESSING);
        if (run->export_count > 0) {
            add_recovery(&recovery, part, faults, WG_OF_EXPORTING);
        }
        wg_phrase_add(&text, ": %s%s", recovery.text,
                      recovery.text[0] == '\0'                ? "no interruption"
                      : part->run_count > 1 || faults == NULL ? " (at worst)"
                                                              : "");
    }
    bool is_worst = longest_outage(part, faults) == longest_outage(part, NULL);
    add(overview, is_worst ? WORST_OUTAGE : OUTAGE, faults == NULL ? "faults" : "fault", text);
}

static void add_outages(struct wg_overview *overview, const struct wg_report *part) {
    const struct wg_run_result *run = first_measured(part);
    struct wg_range faults = {0};
    uint32_t starts = 0;
    bool is_scripted = true;
    WG_FOR_RUNS(each, part->runs, part->run_count) {
        const struct wg_availability *all = each->availability;
        if (all != NULL) {
            wg_range_add(&faults, each,
                         (struct wg_figure){all->recovery_count + all->unlisted, true});
            is_scripted = is_scripted && !has_random_fault(all);
        }
    }
    if (run == NULL || faults.most == 0) {
        return;
    }
    const struct wg_availability *all = run->availability;
    for (uint32_t i = 0; i < all->recovery_count; i++) {
        starts += i == 0 || all->recoveries[i].at_ns != all->recoveries[i - 1].at_ns;
    }
    if (!is_scripted || starts > OUTAGES_LISTED || faults.least != faults.most) {
        struct wg_phrase text =
            wg_phrase("%s injected%s", wg_range_phrase(faults).text, wg_per_run(faults));
        add_outage(overview, part, text, NULL);
        return;
    }
    for (uint32_t first = 0, next; first < all->recovery_count; first = next) {
        struct wg_phrase text = wg_simultaneous_faults(all, first, faults.runs == 1, &next);
        if (starts > 1 && faults.runs == 1) {
            wg_phrase_add(&text, " at %s", wg_clock(all->recoveries[first].at_ns).text);
        }
        add_outage(overview, part, text, &(struct fault_group){all, first, next});
    }
}

static void add_changes(struct wg_overview *overview, const struct wg_report *part) {
    struct wg_change_cost cost = {0};
    uint32_t runs;
    while ((runs = wg_next_change_cost(part->runs, part->run_count, cost.step, &cost)) > 0) {
        struct wg_phrase text = wg_change_phrase(&cost);
        const char *caveat = wg_change_caveat(&cost);
        bool is_in_answer = overview->answer != NULL && strstr(overview->answer, caveat) != NULL;
        if (text.text[0] == '\0') {
            text = wg_phrase("step %u", cost.step);
        }
        wg_phrase_add(&text, " %s %s%s", cost.completed ? "in" : "incomplete after",
                      wg_span((int64_t)cost.of[WG_COST_DURATION]).text, is_in_answer ? "" : caveat);
        wg_phrase_add(&text, ": %s", wg_counted(cost.of[WG_COST_DUPLICATES], "duplicate").text);
        if (cost.of[WG_COST_WITHOUT_LEADER] > 0) {
            wg_phrase_add(&text, ", %s without a leader",
                          wg_span((int64_t)cost.of[WG_COST_WITHOUT_LEADER]).text);
        }
        wg_phrase_add(&text, ", %s%s",
                      wg_counted(cost.of[WG_COST_FAILED_REQUESTS], "failed request").text,
                      runs > 1 ? " (at worst)" : "");
        add(overview, cost.completed ? CHANGE : WARNING, "change", text);
    }
}

/* --- records, disks and instances ------------------------------------------------------------- */

static struct wg_phrase by_exporter(const struct wg_report *part, const struct wg_summary *summary,
                                    enum wg_figure_kind kind) {
    struct wg_range all = wg_records_range(part, kind, NULL);
    uint32_t count = summary->exporter_count, affected = 0;
    if (count <= 1 || all.most == 0) {
        return wg_range_phrase(all);
    }
    struct wg_phrase text = {""};
    for (uint32_t i = 0; i < count; i++) {
        const char *id = summary->exporters[i].id;
        struct wg_range own = wg_records_range(part, kind, id);
        affected += own.most > 0;
        if (own.most > 0 || own.unknown_runs > 0 || count <= EXPORTERS_NAMED) {
            wg_phrase_add(&text, "%s%s (%s)", text.text[0] == '\0' ? "" : ", ",
                          wg_range_phrase(own).text, id);
        }
    }
    return affected <= EXPORTERS_NAMED ? text
           : affected == count
               ? wg_phrase("%s in all exporters", wg_range_phrase(all).text)
               : wg_phrase("%s in %u of %u exporters", wg_range_phrase(all).text, affected, count);
}

static void add_duplicates(struct wg_overview *overview, const struct wg_report *part,
                           const struct wg_summary *summary) {
    struct wg_range again = wg_records_range(part, WG_FIGURE_DELIVERED_AGAIN, NULL);
    struct wg_range twice = wg_records_range(part, WG_FIGURE_STORED_TWICE, NULL);
    if (again.most > 0 && !wg_has_limit_on(part, "deliveredAgain")) {
        struct wg_phrase causes = wg_duplicate_causes(part->runs, part->run_count, NULL);
        struct wg_phrase count =
            summary->exporter_count == 1 && wg_answer_has_range(overview, again)
                ? wg_phrase("delivered again")
                : wg_phrase("delivered again%s: %s", wg_per_run(again),
                            by_exporter(part, summary, WG_FIGURE_DELIVERED_AGAIN).text);
        add(overview, USUAL, "duplicates",
            wg_phrase("%s%s%s", count.text, causes.text[0] == '\0' ? "" : ", due to ",
                      causes.text));
    }
    if (twice.most > 0 && summary->exporter_count > 1 && !wg_has_limit_on(part, "storedTwice")) {
        add(overview, USUAL, "duplicates",
            wg_phrase("stored twice%s: %s", wg_per_run(twice),
                      by_exporter(part, summary, WG_FIGURE_STORED_TWICE).text));
    }
}

/* Empty if no file describes the run. After --set, only the copy in the run directory does. */
static struct wg_phrase capacity_command(const struct wg_report *part,
                                         const struct wg_run_result *run) {
    bool needs_copy = run->replay != NULL && strstr(run->replay, WG_SET_OPTION) != NULL;
    if (run->drawn || (needs_copy ? part->run_dir : run->scenario_path) == NULL) {
        return (struct wg_phrase){""};
    }
    struct wg_phrase file = needs_copy
                                ? wg_phrase("%s/scenarios/%s.yaml", part->run_dir, run->scenario)
                                : wg_phrase("%s", run->scenario_path);
    char *word = wg_shell_word(file.text);
    struct wg_phrase command =
        wg_phrase("`%s capacity %s`", part->program == NULL ? "waggle" : part->program, word);
    free(word);
    return command;
}

/* The row about the disk may name that command already. */
static void add_capacity_hint(struct wg_overview *overview, const struct wg_report *part) {
    struct wg_phrase command = capacity_command(part, part->runs);
    bool is_wanted = wg_records_range(part, WG_FIGURE_DELIVERED_AGAIN, NULL).most > 0 &&
                     !part->is_replay && command.text[0] != '\0';
    for (uint32_t i = 0; is_wanted && i < overview->row_count; i++) {
        is_wanted = strstr(overview->rows[i].text, " capacity ") == NULL;
    }
    if (is_wanted) {
        add(overview, MINOR - 1, "estimate",
            wg_phrase("duplicates and retention: %s", command.text));
    }
}

static struct wg_phrase size(uint64_t bytes) {
    return wg_short_amount(WG_UNIT_BYTES, (struct wg_figure){bytes, true});
}

static struct wg_phrase compaction_phrase(const struct wg_report *part, uint32_t runs_made) {
    uint32_t runs = wg_compacting_runs(part);
    return runs == 0          ? wg_phrase("and never compacted")
           : runs < runs_made ? wg_phrase("then compacted in %u of %u runs", runs, runs_made)
                              : wg_phrase("then compacted");
}

static void add_disk(struct wg_overview *overview, const struct wg_report *part,
                     const struct wg_summary *summary) {
    const struct wg_run_result *run = summary->usage.largest;
    bool stands_out = wg_usage_disk_stands_out(&summary->usage);
    bool shows_disk = run != NULL && (stands_out || run->question != NULL);
    if (shows_disk) {
        struct wg_phrase text =
            wg_phrase("%s of %s used at most",
                      size(run->usage->brokers[summary->usage.largest_broker].disk.peak).text,
                      size(run->usage->disk_bytes).text);
        struct wg_phrase command = capacity_command(part, run);
        if (command.text[0] != '\0') {
            wg_phrase_add(&text, "; to size it: %s", command.text);
        }
        add(overview, stands_out ? CHANGE : USUAL, "disk", text);
    }
    if (summary->largest == NULL || !summary->largest->peak.known) {
        return;
    }
    bool is_held = wg_peak_is_held(&summary->largest->peak);
    if (is_held || !shows_disk) {
        add(overview, is_held ? HELD_LOG : MINOR, "log",
            wg_phrase("%s at most in one replica%s; %s, %s",
                      size(summary->largest->log_bytes_peak).text,
                      is_held && wg_partition_count(wg_first_completed(part)) > 1
                          ? wg_phrase(" of partition %u", summary->largest->partition).text
                          : "",
                      wg_holder_phrase(&summary->largest->peak).text,
                      compaction_phrase(part, summary->runs).text));
    }
}

static void add_instances(struct wg_overview *overview, const struct wg_report *part,
                          const struct wg_summary *summary) {
    struct wg_range completed = wg_named_range(part, "completedInstances");
    struct wg_phrase fates = wg_instance_fates_phrase(part);
    if (fates.text[0] != '\0') {
        add(overview, CHANGE, "instances", fates);
    }
    if (summary->instances.version == NULL) {
        return;
    }
    add(overview, CHANGE, "instances",
        wg_phrase("%s completed%s, %s cancelled, %s still open; open incidents: %s",
                  wg_range_phrase(completed).text, wg_per_run(completed),
                  wg_range_phrase(wg_named_range(part, "cancelledInstances")).text,
                  wg_range_phrase(wg_named_range(part, "openInstances")).text,
                  wg_range_phrase(wg_named_range(part, "openIncidents")).text));
    if (summary->instances.incident_causes.text[0] != '\0') {
        add(overview, OUTAGE, "incidents",
            wg_phrase("%s%s", completed.runs > 1 ? "in all runs together, " : "",
                      summary->instances.incident_causes.text));
    }
}

static bool waited_for(const struct wg_backlog *backlog, const char *exporter) {
    return backlog->waited_for != NULL && strcmp(backlog->waited_for, exporter) == 0;
}

/* One row for all exporters that waited for the same one. */
static void add_waiting(struct wg_overview *overview, const struct wg_usage *usage) {
    const struct wg_backlog *all = usage->backlogs, *end = all + usage->backlog_count;
    for (const struct wg_backlog *first = all; first < end; first++) {
        uint32_t count = 0, named = 0;
        uint64_t most = 0;
        bool is_first = first->waited_for != NULL;
        for (const struct wg_backlog *own = all; is_first && own < end; own++) {
            is_first = own >= first || !waited_for(own, first->waited_for);
            count += waited_for(own, first->waited_for);
        }
        struct wg_phrase names = {""};
        for (const struct wg_backlog *own = first; is_first && own < end; own++) {
            if (waited_for(own, first->waited_for)) {
                wg_phrase_add(&names, "%s%s", wg_joint(named++, count), own->exporter);
                most = own->records > most ? own->records : most;
            }
        }
        if (is_first) {
            add(overview, WARNING, "blocked",
                wg_phrase("%s waited for %s, and fell %s%s behind", names.text, first->waited_for,
                          count > 1 ? "up to " : "", wg_counted(most, "record").text));
        }
    }
}

/* No step has their responses. The run with the most failures is shown. */
static void add_scheduled_backups(struct wg_overview *overview, const struct wg_report *part) {
    uint64_t most = 0, begun = 0;
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        uint64_t own = wg_run_counter(run, "schedule.begun").value;
        uint64_t failed = own > 0 ? wg_run_counter(run, "reached.backup.failed").value : 0;
        begun = failed > most ? own : begun;
        most = failed > most ? failed : most;
    }
    if (most > 0) {
        add(overview, OUTAGE, "backups",
            wg_phrase("the schedule began %s, and a partition's backup failed %s%s",
                      wg_counted(begun, "backup").text, wg_counted(most, "time").text,
                      part->run_count > 1 ? " (at worst)" : ""));
    }
}

void wg_add_figures(struct wg_overview *overview, const struct wg_report *part) {
    if (wg_scenarios_vary(part)) {
        add(overview, USUAL, "scenarios", wg_drawn_phrase(wg_first_completed(part)));
        return;
    }
    struct wg_summary summary = wg_summary_of(part->runs, part->run_count);
    add_outages(overview, part);
    add_changes(overview, part);
    add_scheduled_backups(overview, part);
    wg_add_times(overview, part);
    add_instances(overview, part, &summary);
    add_disk(overview, part, &summary);
    add_duplicates(overview, part, &summary);
    add_capacity_hint(overview, part);
    if (wg_usage_backlog_stands_out(&summary.usage)) {
        add(overview, summary.usage.backlog->caught_up ? MINOR : WARNING, "backlog",
            wg_phrase("%s%s", wg_backlog_phrase(summary.usage.backlog).text,
                      summary.runs > 1 ? " (at worst)" : ""));
        add_waiting(overview, summary.usage.slowest->usage);
    }
    wg_summary_done(&summary);
}

void wg_add_rejected_load(struct wg_overview *overview, const struct wg_report *part) {
    struct wg_summary summary = wg_summary_of(part->runs, part->run_count);
    if (wg_usage_rejects_load(&summary.usage)) {
        struct wg_range rejected = wg_named_range(part, "rejectedRequests");
        add(overview, OUTAGE, "requests",
            wg_phrase("%s rejected%s", wg_range_phrase(rejected).text, wg_per_run(rejected)));
    }
    wg_summary_done(&summary);
}
