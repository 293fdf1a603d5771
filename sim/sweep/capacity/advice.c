/* Whether the disks are large enough, and which values to change. */
#include "sim/sweep/capacity/answer.h"

#include "exporters/rdbms/options.h"
#include "reports/figures/expiry.h"
#include "reports/fields.h"
#include "reports/verdict/doubts.h"
#include "sim/run/cluster/actor.h"
#include "sim/run/cluster/costs.h"

#include <inttypes.h>

#define ARCHIVER_BATCH 100 /* the default */
#define HEADROOM 1.1       /* of a background task over its demand */
#define EXPORT_HEADROOM 1.25
#define HISTORY "camunda.data.secondary-storage.rdbms.history."
#define DAY 86400.0
#define MIB 1048576.0
#define GIB (1024 * MIB)

static struct capacity_verdict bad(struct wg_phrase text) {
    return (struct capacity_verdict){.is_bad = true, .text = text};
}

static struct capacity_verdict unknown(enum wg_doubt doubt, struct wg_phrase text) {
    return (struct capacity_verdict){.is_bad = true, .text = text, .doubt = doubt};
}

/* Why the disks cannot be called large enough; NULL if they can. */
static const char *doubt_of(const struct capacity_answer *answer) {
    if (answer->rates.problem.text[0] != '\0') {
        return "a short run failed";
    }
    if (answer->scenario->idle_settings.count > 0) {
        return answer->scenario->idle_settings.items[0];
    }
    if (answer->forecast.has_slow_backups) {
        return "backups may not keep up with the log";
    }
    return answer->forecast.peak < 0 ? "only the exact run simulates write throttling" : NULL;
}

static struct wg_phrase when_full(const struct capacity_forecast *f) {
    if (!f->is_borderline) {
        return wg_phrase("are full after %s", capacity_time(f->full_without_outage).text);
    }
    struct wg_phrase earliest = capacity_time(f->full_earliest);
    if (f->full_latest == CAPACITY_NEVER) {
        return wg_phrase("can be full after as little as %s", earliest.text);
    }
    return wg_phrase("are full after %s to %s", earliest.text, capacity_time(f->full_latest).text);
}

/* ", because ..." if the cause is more than the usual log, or else nothing. */
static struct wg_phrase cause_of_growth(const struct capacity_answer *answer) {
    const struct capacity_state *state = &answer->rates.state;
    const struct capacity_forecast *f = &answer->forecast;
    if (capacity_log_is_held(&answer->rates) ||
        (state->growth > 0 && !f->is_overloaded && f->held[CAPACITY_BACKUPS] != CAPACITY_NEVER)) {
        return wg_phrase(", because %s", capacity_unbounded_cause(answer).text);
    }
    return f->steady > 0 && state->steady > f->steady / 4
               ? wg_phrase(", because %s instances stay open", capacity_count(state->open).text)
               : (struct wg_phrase){""};
}

/* If everything levels off below the size of the disks. */
static struct capacity_verdict verdict_on_room(const struct capacity_answer *answer,
                                               const char *purpose) {
    const struct sim_cluster_options *cluster = &answer->scenario->cluster;
    const char *doubt = doubt_of(answer);
    if (capacity_note_against_disks(answer) != 0) {
        return unknown(DOUBT_IGNORED_SETTING,
                       wg_phrase("It is unknown whether the disks suffice for %s, because the "
                                 "estimate ignores a setting",
                                 purpose));
    }
    if (doubt != NULL) {
        return unknown(answer->rates.problem.text[0] != '\0' ? DOUBT_UNMEASURED_RATES
                                                             : DOUBT_INEXACT_ESTIMATE,
                       wg_phrase("It is unknown whether the %s disks suffice for %s, because %s",
                                 wg_size(cluster->disk_bytes).text, purpose, doubt));
    }
    return (struct capacity_verdict){.text = wg_phrase("The %s disks are large enough for %s",
                                                       wg_size(cluster->disk_bytes).text, purpose)};
}

static struct capacity_verdict verdict_on_brokers(const struct capacity_answer *answer) {
    const struct capacity_forecast *f = &answer->forecast;
    const struct sim_cluster_options *cluster = &answer->scenario->cluster;
    double room = (double)cluster->disk_bytes - (double)sim_disk_reserve(cluster);
    struct wg_phrase disks = wg_phrase("The %s disks", wg_size(cluster->disk_bytes).text);
    struct wg_phrase outage = wg_phrase("an outage of %s", capacity_time(f->outage).text);
    if (!answer->rates.known) {
        return unknown(DOUBT_UNMEASURED_RATES, wg_phrase("Nothing could be measured"));
    }
    if (answer->rates.endless_loop.text[0] != '\0') {
        return unknown(DOUBT_UNSTEADY_LOAD,
                       wg_phrase("It is unknown whether the disks suffice, because %s. A real "
                                 "broker would continue until its disk is full",
                                 answer->rates.endless_loop.text));
    }
    if (answer->rates.accelerates != NULL) {
        return unknown(DOUBT_UNSTEADY_LOAD,
                       wg_phrase("The log grows faster and faster, because %s; only a run can tell "
                                 "when the disks are full",
                                 answer->rates.accelerates));
    }
    const char *purpose = f->outage > 0 ? outage.text : "normal operation";
    if (capacity_note_against_size(answer) != 0) {
        return f->steady == CAPACITY_NEVER
                   ? bad(wg_phrase("The %s grows without limit, even without an outage",
                                   answer->rates.state.growth > 0 ? "state" : "log"))
                   : unknown(DOUBT_UNKNOWN_DISK_SIZE,
                             wg_phrase("It is unknown whether the disks suffice for %s, because "
                                       "their size is unknown",
                                       purpose));
    }
    if (f->rejects_from_start) {
        return bad(wg_phrase("These brokers reject every command from the start, because their %s "
                             "disks cannot keep %s free",
                             wg_size(cluster->disk_bytes).text,
                             wg_size(sim_disk_reserve(cluster)).text));
    }
    if (f->full_without_outage >= 0) {
        return bad(wg_phrase("%s %s, without any outage%s", disks.text, when_full(f).text,
                             cause_of_growth(answer).text));
    }
    if (f->steady_at_most > room) {
        return bad(wg_phrase("%s can fill up even without an outage", disks.text));
    }
    if (f->fills_disk) {
        return bad(wg_phrase("%s are full %s into %s", disks.text,
                             capacity_time(f->longest_outage).text, outage.text));
    }
    if (f->peak > room) {
        return bad(wg_phrase("%s can fill up just after %s", disks.text, outage.text));
    }
    if (f->full_in_years > 0) {
        return bad(wg_phrase("%s are full after %s%s", disks.text,
                             capacity_time(f->full_in_years).text, cause_of_growth(answer).text));
    }
    return verdict_on_room(answer, purpose);
}

/* A full search engine starts an outage that does not end. */
struct capacity_verdict capacity_verdict_of(const struct capacity_answer *answer) {
    struct capacity_verdict verdict = verdict_on_brokers(answer);
    const struct capacity_volume *volume = answer->stores.volumes;
    if (answer->stores.volume_count == 0) {
        return verdict;
    }
    struct wg_phrase engine =
        wg_phrase("search engine's %s", wg_size(volume->service->disk_bytes).text);
    struct wg_phrase when = capacity_time(volume->full_after);
    double outage = capacity_stated_forecast(answer).longest_outage;
    if (!capacity_is_too_small(volume)) {
        return verdict.is_bad || volume->full_after != CAPACITY_UNKNOWN
                   ? verdict
                   : unknown(DOUBT_UNKNOWN_SINK_GROWTH,
                             wg_phrase("%s, but it is unknown whether the %s suffice",
                                       verdict.text.text, engine.text));
    }
    if (verdict.is_bad && verdict.doubt == DOUBT_NONE) {
        return bad(wg_phrase("%s, and the %s are full after %s", verdict.text.text, engine.text,
                             when.text));
    }
    verdict =
        bad(wg_phrase("The %s are full after %s, which stops exporting", engine.text, when.text));
    if (outage > 0) {
        wg_phrase_add(&verdict.text, "; the brokers reject commands %s later",
                      capacity_time(outage).text);
    }
    return verdict;
}

/* These two use notations that both deployments and scenarios accept. */
static struct wg_phrase size_value(double bytes) {
    return fraction(bytes / GIB) == 0 ? wg_phrase("%.0fGi", bytes / GIB)
                                      : wg_phrase("%.0fMi", bytes / MIB);
}

static struct wg_phrase interval_value(double seconds) {
    if (seconds > DAY && fraction(seconds / DAY) == 0) {
        return wg_phrase("P%.0fD", seconds / DAY);
    }
    return seconds == 0                    ? wg_phrase("none")
           : fraction(seconds / 3600) == 0 ? wg_phrase("PT%.0fH", seconds / 3600)
           : fraction(seconds / 60) == 0   ? wg_phrase("PT%.0fM", seconds / 60)
                                           : wg_phrase("PT%.0fS", seconds);
}

static void add_disk_changes(const struct capacity_answer *answer,
                             struct capacity_changes *changes) {
    const struct capacity_forecast *f = &answer->forecast;
    const struct sim_cluster_options *cluster = &answer->scenario->cluster;
    double disk = (double)cluster->disk_bytes, every = in_seconds(cluster->store.every);
    double needed =
        capacity_disk_for(cluster, answer->rates.replicas, most(f->peak, f->steady_at_most));
    double unit = needed > GIB ? GIB : MIB;
    bool grows = f->steady >= 0 && needed > disk && capacity_note_against_size(answer) == 0;
    if (grows) {
        struct wg_phrase outage = wg_phrase("for an outage of %s", capacity_time(f->outage).text);
        const char *usual = f->held[CAPACITY_BACKUPS] > f->outage ? "the log between two backups"
                                                                  : "normal operation";
        changes->all[changes->count++] = (struct capacity_change){
            "cluster.disk.size", "pvcSize", size_value(disk),
            size_value(round_up(needed / unit) * unit),
            f->peak > 1.01 * f->steady_at_most ? outage : wg_phrase("for %s", usual)};
    }
    bool is_unscheduled = f->held[CAPACITY_BACKUPS] == CAPACITY_NEVER;
    if (is_unscheduled || (grows && f->backup_every > 0 && f->backup_every < every)) {
        changes->all[changes->count++] = (struct capacity_change){
            "cluster.backup.every", "camunda.data.primary-storage.backup.schedule",
            interval_value(every), interval_value(f->backup_every > 0 ? f->backup_every : 3600),
            wg_phrase("%s", is_unscheduled ? "so that the log is compacted; then estimate again"
                                           : "as an alternative to larger disks")};
    }
}

static void add_volume_change(const struct capacity_answer *answer,
                              struct capacity_changes *changes) {
    const struct capacity_volume *volume = answer->stores.volumes;
    if (answer->stores.volume_count > 0 && capacity_is_too_small(volume) && volume->needed > 0) {
        double unit = volume->needed > GIB ? GIB : MIB;
        changes->all[changes->count++] = (struct capacity_change){
            "services.diskSize", "all volumes of the search engine",
            size_value((double)volume->service->disk_bytes),
            size_value(round_up(HEADROOM * volume->needed / unit) * unit),
            wg_phrase("for the documents of the service %s, or shorten their retention",
                      volume->service->id)};
    }
}

static void add_count(struct capacity_changes *changes, const char *key, const char *deployment_key,
                      double from, double to, struct wg_phrase reason) {
    if (to > from) {
        changes->all[changes->count++] = (struct capacity_change){
            key, deployment_key, wg_phrase("%.0f", from), wg_phrase("%.0f", to), reason};
    }
}

static void add_archiver_change(const struct sim_exporter_options *exporter,
                                const struct wg_sink_task *task, struct capacity_changes *changes) {
    json_t *args = json_loads(exporter->args_json, 0, NULL);
    int64_t given = wg_int_field(json_object_get(args, "history"), "rolloverBatchSize");
    double size = given > 0 ? (double)given : ARCHIVER_BATCH;
    double factor = (double)task->demand_per_day / most(1, (double)task->limit_per_day);
    json_decref(args);
    add_count(changes, "args.history.rolloverBatchSize", "history.rolloverBatchSize", size,
              size * round_up(HEADROOM * factor),
              wg_phrase("so that the archiver of %s keeps up", exporter->id));
}

static struct wg_phrase age_value(int64_t ms) {
    return ms % 86400000 == 0  ? wg_phrase("%" PRId64 "d", ms / 86400000)
           : ms % 3600000 == 0 ? wg_phrase("%" PRId64 "h", ms / 3600000)
                               : wg_phrase("%" PRId64 "s", ms / 1000);
}

/* Returns whether it has added one. More indices cost more than one further period of documents. */
static bool add_age_change(const struct sim_exporter_options *exporter,
                           const struct wg_growth *sink, struct capacity_changes *changes) {
    const char *key = sink->task.kind == WG_TASK_ARCHIVER ? "args.history.retention.minimumAge"
                                                          : "args.retention.minimumAge";
    int64_t better_ms = wg_expiry_better_age_ms(sink);
    if (better_ms > 0) {
        changes->all[changes->count++] = (struct capacity_change){
            key, key + strlen("args."), age_value(sink->expiry.minimum_age_ms),
            age_value(better_ms),
            wg_phrase("so that the documents of %s do not expire early", exporter->id)};
    }
    return better_ms > 0;
}

static void add_period_change(const struct sim_exporter_options *exporter,
                              const struct wg_growth *sink, struct capacity_changes *changes) {
    static const struct setting {
        const char *key, *section, *name, *standard;
    } interval = {"args.history.rolloverInterval", "history", "rolloverInterval", "1d"},
      pattern = {"args.index.indexSuffixDatePattern", "index", "indexSuffixDatePattern",
                 "yyyy-MM-dd"};
    bool is_alternative = add_age_change(exporter, sink, changes);
    const char *better = wg_expiry_better_period(sink);
    if (better == NULL) {
        return;
    }
    const struct setting *setting = sink->task.kind == WG_TASK_ARCHIVER ? &interval : &pattern;
    json_t *args = json_loads(exporter->args_json, 0, NULL);
    const char *given = wg_text_field(json_object_get(args, setting->section), setting->name);
    changes->all[changes->count++] = (struct capacity_change){
        setting->key, setting->key + strlen("args."),
        wg_phrase("%s", given[0] != '\0' ? given : setting->standard), wg_phrase("%s", better),
        is_alternative
            ? wg_phrase("as an alternative, with more indices")
            : wg_phrase("so that the documents of %s do not expire early", exporter->id)};
    json_decref(args);
}

/* The changes hold together, whichever source is right about the defaults, and none is a step back
 * from the default of either. */
static void add_cleanup_changes(const struct sim_exporter_options *exporter,
                                const struct wg_cleanup_pace *pace, uint32_t partitions,
                                struct capacity_changes *changes) {
    struct rdbms_options old = rdbms_options_parse(exporter->args_json), next = old;
    struct rdbms_options reported = rdbms_with_reported_defaults(old);
    struct wg_phrase reason = wg_phrase("so that history cleanup of %s keeps up", exporter->id);
    double demand = HEADROOM * (double)pace->demand_per_day / partitions;
    double width = HEADROOM * (double)pace->rows_per_thousand / 1000;
    next.min_cleanup_interval = reported.min_cleanup_interval;
    if (next.min_cleanup_interval < old.min_cleanup_interval) {
        changes->all[changes->count++] = (struct capacity_change){
            "args.history.minHistoryCleanupInterval", HISTORY "min-history-cleanup-interval",
            interval_value(in_seconds(old.min_cleanup_interval)),
            interval_value(in_seconds(next.min_cleanup_interval)), reason};
    }
    double instances = demand / DAY * in_seconds(next.min_cleanup_interval);
    if (instances > (double)old.instance_batch) {
        next.instance_batch =
            (int64_t)most((double)reported.instance_batch, 100 * round_up(instances / 100));
    }
    add_count(changes, "args.history.historyCleanupProcessInstanceBatchSize",
              HISTORY "history-cleanup-process-instance-batch-size", (double)old.instance_batch,
              (double)next.instance_batch, reason);
    if (rdbms_cleanup_limit(&next, width) < demand) {
        add_count(changes, "args.history.historyCleanupBatchSize",
                  HISTORY "history-cleanup-batch-size", (double)old.cleanup_batch,
                  1000 * round_up((double)next.instance_batch * width / 1000), reason);
    }
}

/* The partitions that a broker leads share its threads for exporting. */
static void add_partitions(const struct capacity_answer *answer, struct capacity_changes *changes) {
    const struct sim_cluster_options *cluster = &answer->scenario->cluster;
    double load = cluster->partitions * answer->rates.records;
    double partitions = round_up(EXPORT_HEADROOM * load / answer->rates.exported);
    double led = most(SIM_THREADS, sim_partitions_led(cluster));
    add_count(changes, "cluster.partitions", "partitionCount", cluster->partitions, partitions,
              wg_phrase("if the sink can sustain the same export rate for each; then estimate "
                        "again"));
    add_count(changes, "cluster.brokers", "clusterSize", cluster->brokers,
              round_up(partitions / led), wg_phrase("to export that many partitions"));
}

struct capacity_changes capacity_changes_of(const struct capacity_answer *answer) {
    const struct sim_scenario *scenario = answer->scenario;
    struct capacity_changes changes = {.count = 0};
    if (!answer->rates.known) {
        return changes;
    }
    for (; changes.count < answer->causes.count; changes.count++) {
        changes.all[changes.count] = answer->causes.changes[changes.count];
    }
    add_disk_changes(answer, &changes);
    add_volume_change(answer, &changes);
    if (answer->forecast.is_overloaded && !answer->causes.has_setting) {
        add_partitions(answer, &changes);
    }
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        const struct wg_growth *sink = &answer->rates.exporters[e].sink;
        add_period_change(&scenario->exporters[e], sink, &changes);
        if (!wg_growth_falls_behind(sink) && !wg_growth_is_disputed(sink)) {
            continue;
        }
        if (sink->task.kind == WG_TASK_ARCHIVER) {
            add_archiver_change(&scenario->exporters[e], &sink->task, &changes);
        } else {
            add_cleanup_changes(&scenario->exporters[e], &sink->task.instances,
                                scenario->cluster.partitions, &changes);
        }
    }
    return changes;
}
