/* Draws operator actions. A scenario uses a few activities, such as pausing or taking backups, and
 * uses them often. Steps lie in the period of the faults, some of them milliseconds apart. */
#include "sim/sweep/swarm/plots.h"

#include "waggle/zeebe_version.h"

#include <inttypes.h>

#define STEPS_MAX 30
#define BUILDS_MAX 2 /* each restarts all brokers */

struct step_draw {
    struct swarm_draw *d;
    struct swarm_writer *w;
    uint32_t at_ms;
    uint32_t version; /* after the upgrades so far */
    uint32_t last_backup;
    uint64_t backup_base; /* added to all backup IDs */
    uint32_t restores, builds;
    bool has_dump;
};

/* The caller closes the step. */
static void open_step(struct step_draw *o, const char *actions) {
    swarm_open_step(o->d, o->at_ms, actions);
}

/* The same for a step that is often aimed into a delay point. */
static void open_aimed_step(struct step_draw *o, const char *actions) {
    open_step(o, actions);
    if (o->d->has_delay_points && swarm_chance(o->w, 70)) {
        swarm_put(o->w, "waitFor", "thread.stalled");
    }
}

static void put_step(struct step_draw *o, const char *actions) {
    swarm_put_step(o->d, o->at_ms, actions);
}

static void put_replica_step(struct step_draw *o, const char *actions) {
    open_aimed_step(o, actions);
    uint32_t scope = swarm_below(o->w, 10);
    if (scope == 0) {
        swarm_put(o->w, "partition", "%u", swarm_between(o->w, 1, o->d->partitions));
    } else if (scope == 1) {
        swarm_put(o->w, "target", "{ broker: %u }", swarm_below(o->w, o->d->brokers));
    }
    swarm_close(o->w);
}

static void pause_exporting(struct step_draw *o) {
    put_replica_step(o, "pauseExporting|softPauseExporting|resumeExporting|resumeExporting");
}

static void pause_processing(struct step_draw *o) {
    put_replica_step(o, "pauseProcessing|resumeProcessing|resumeProcessing");
}

static void take_snapshot(struct step_draw *o) {
    put_replica_step(o, "takeSnapshot");
}

static void rebalance(struct step_draw *o) {
    open_aimed_step(o, "rebalance");
    swarm_close(o->w);
}

static void read_status(struct step_draw *o) {
    open_aimed_step(o, "partitionStatus|exporterStatus");
    swarm_close(o->w);
}

/* Unlike a step, a request does not wait for the change before it, and is not repeated. */
static void request_change(struct step_draw *o) {
    const struct swarm_draw *d = o->d;
    uint32_t exporter = swarm_below(o->w, d->exporter_count);
    const char *source = d->exporters[swarm_below(o->w, d->exporter_count)];
    bool enables = swarm_chance(o->w, 50);
    open_step(o, "request");
    swarm_put(o->w, "request", "\"POST /exporters/%s/%s%s\"", d->exporters[exporter],
              enables ? "enable" : "disable", swarm_chance(o->w, 10) ? "?dryRun=true" : "");
    o->d->stopped_exporters |= enables ? 0 : 1U << exporter;
    if (enables && swarm_chance(o->w, 50)) {
        swarm_put(o->w, "body", "'{\"initializeFrom\":\"%s\"}'", source);
    }
    swarm_close(o->w);
}

static void change_exporter(struct step_draw *o) {
    const struct swarm_draw *d = o->d;
    if (d->given == NULL && swarm_chance(o->w, 20)) {
        request_change(o);
        return;
    }
    uint32_t exporter = swarm_below(o->w, d->exporter_count);
    uint32_t source = swarm_below(o->w, d->exporter_count);
    bool enables = swarm_chance(o->w, 50);
    bool deletes = d->version >= WG_ZEEBE_8_8 && swarm_chance(o->w, 20);
    open_aimed_step(o, enables ? "enableExporter" : deletes ? "deleteExporter" : "disableExporter");
    swarm_put(o->w, "exporter", "%s", d->exporters[exporter]);
    o->d->stopped_exporters |= enables ? 0 : 1U << exporter;
    if (enables && source != exporter && swarm_chance(o->w, 60)) {
        swarm_put(o->w, "initializeFrom", "%s", d->exporters[source]);
    }
    swarm_close(o->w);
}

static void limit_writes(struct step_draw *o) {
    open_step(o, "request");
    swarm_put(o->w, "request", "POST /flowControl");
    swarm_pick(o->w, "body",
               "'{\"write\":{\"enabled\":true,\"limit\":150}}'|"
               "'{\"write\":{\"enabled\":true,\"limit\":2000}}'|'{\"write\":{\"enabled\":false}}'");
    swarm_close(o->w);
}

static void put_backup(struct step_draw *o, uint32_t number) {
    swarm_put(o->w, "backup", "%" PRIu64, o->backup_base + number);
}

/* IDs cross a power of ten or two, or are timestamps. */
static uint64_t draw_backup_base(struct swarm_draw *d) {
    static const uint64_t bases[] = {8,          98,         254,           65534,
                                     2147483646, 4294967294, 1700000000000, 9007199254740991};
    uint32_t i = swarm_below(&d->w, 3 * sizeof bases / sizeof bases[0]);
    return i < sizeof bases / sizeof bases[0] && !d->is_continuous ? bases[i] : 0;
}

/* Usually a recent one; sometimes one that does not exist yet. */
static void put_backup_id(struct step_draw *o) {
    uint32_t age = swarm_number(o->w, "0|1|1|1|1|2|2|3");
    put_backup(o, age > o->last_backup ? 1 : o->last_backup + 1 - age);
}

static void take_backup(struct step_draw *o) {
    open_aimed_step(o, "takeBackup");
    if (o->d->is_continuous) {
        o->last_backup++;
    } else if (o->last_backup > 0 && swarm_chance(o->w, 15)) {
        put_backup_id(o);
    } else {
        put_backup(o, ++o->last_backup);
    }
    swarm_close(o->w);
}

static void list_backups(struct step_draw *o) {
    if (o->d->version < WG_ZEEBE_8_8 || swarm_chance(o->w, 40)) {
        put_step(o, "listBackups");
        return;
    }
    open_step(o, "request");
    swarm_pick(o->w, "request", "GET /backupRuntime/1*|GET /backupRuntime/2*");
    swarm_close(o->w);
}

static void manage_backups(struct step_draw *o) {
    if (o->last_backup == 0) {
        take_backup(o);
    } else if (swarm_chance(o->w, 25)) {
        list_backups(o);
    } else {
        open_aimed_step(o, "deleteBackup|backupStatus");
        put_backup_id(o);
        swarm_close(o->w);
    }
}

/* In the procedure of the manual, the dump and the backup are taken during a soft pause. After any
 * other dump, a restore must choose a backup that fits or fail. */
static void dump_sinks(struct step_draw *o) {
    o->has_dump = true;
    if (swarm_chance(o->w, 40)) {
        put_step(o, "dumpSinks");
        if (swarm_chance(o->w, 60)) { /* a backup whose exporters are ahead of the dump */
            o->at_ms += swarm_number(o->w, "2000|6000");
            put_step(o, "takeSnapshot");
            o->at_ms += 1000;
            take_backup(o);
        }
        return;
    }
    put_step(o, "softPauseExporting");
    o->at_ms += swarm_number(o->w, "100|1000|3000");
    put_step(o, "dumpSinks");
    o->at_ms += swarm_number(o->w, "100|1000");
    take_backup(o);
    o->at_ms += swarm_number(o->w, "1000|5000");
    put_step(o, "resumeExporting");
}

/* A table that keeps its contents would take the restored log's new records for duplicates. So
 * would a database, whose position is not checked if the step names a backup. */
static void restore(struct step_draw *o) {
    bool has_database = (o->d->service_kinds >> SIM_SERVICE_DATABASE & 1) != 0;
    bool needs_dump = (o->d->service_kinds >> SIM_SERVICE_TABLE & 1) != 0;
    if (!o->has_dump && (needs_dump || swarm_chance(o->w, has_database ? 80 : 30))) {
        dump_sinks(o);
    } else if (o->last_backup == 0 || o->restores == 2 || o->d->purges) {
        take_backup(o);
    } else {
        open_step(o, "restoreBackup");
        if (needs_dump || (o->has_dump && swarm_chance(o->w, 70))) {
            swarm_put(o->w, "sinks", "dump");
        } else if (!has_database && swarm_chance(o->w, 40)) {
            put_backup_id(o);
        } else if (o->d->is_continuous && swarm_chance(o->w, 50)) {
            const char *key = swarm_chance(o->w, 50) ? "from" : "to";
            swarm_put(o->w, key, "%ums", 1 + swarm_below(o->w, o->at_ms + 1));
        }
        swarm_close(o->w);
        o->restores++;
    }
}

static void upgrade(struct step_draw *o) {
    if (o->version + 1 == WG_ZEEBE_VERSION_COUNT || swarm_chance(o->w, 30)) {
        put_step(o, "prepareUpgrade");
        o->at_ms += swarm_number(o->w, "100|3000");
        put_step(o, "resumeProcessing");
        put_step(o, "resumeExporting");
        return;
    }
    open_step(o, "upgrade");
    swarm_put(o->w, "version", "\"%s\"", wg_zeebe_version_names[++o->version]);
    swarm_close(o->w);
}

static void reconfigure(struct step_draw *o) {
    if (o->builds == BUILDS_MAX) {
        take_snapshot(o);
        return;
    }
    o->builds++;
    open_step(o, "upgrade");
    swarm_draw_search_build(o->d);
    swarm_close(o->w);
}

static void purge(struct step_draw *o) {
    put_step(o, o->d->purges ? "partitionStatus" : "purge");
    o->d->purges = true;
}

typedef void (*activity)(struct step_draw *o);

static uint32_t draw_activities(struct swarm_draw *d, activity *ret_activities) {
    const struct {
        activity act;
        uint32_t percent;
        enum swarm_focus focus; /* in which it is more likely */
        bool is_possible;
    } all[] = {
        {take_snapshot, 45, SWARM_DISKS, true},
        {pause_exporting, 25, SWARM_EXPORTING, true},
        {pause_processing, 15, SWARM_LIMITS, true},
        {rebalance, 15, SWARM_ELECTIONS, true},
        {read_status, 15, SWARM_ANYTHING, true},
        {limit_writes, 5, SWARM_LIMITS, true},
        {change_exporter, 30, SWARM_EXPORTING, d->exporter_count > 0},
        {take_backup, 80, SWARM_BACKUPS, d->has_store},
        {manage_backups, 40, SWARM_BACKUPS, d->has_store},
        {restore, 35, SWARM_BACKUPS, d->has_store},
        {upgrade, d->search_exporter_count > 0 ? 15 : 6, SWARM_ANYTHING, d->has_version},
        {reconfigure, 20, SWARM_SERVICES, d->search_exporter_count > 0},
        {purge, 6, SWARM_SERVICES, d->version >= WG_ZEEBE_8_8 && !d->cannot_purge},
    };
    uint32_t count = 0;
    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        if (swarm_favour(d, all[i].focus, 2 * all[i].percent, all[i].percent) &&
            all[i].is_possible) {
            ret_activities[count++] = all[i].act;
        }
    }
    return count;
}

void swarm_draw_steps(struct swarm_draw *d) {
    struct step_draw o = {.d = d, .w = &d->w, .version = d->version};
    activity activities[SWARM_LIST_MAX];
    uint32_t count = d->plot->has_all_steps ? 0 : draw_activities(d, activities);
    o.backup_base = draw_backup_base(d);
    uint32_t mean_ms = d->faults_end * 1000 / (count * swarm_between(o.w, 2, 5) + 1);
    swarm_open_list(o.w, "steps");
    if (d->plot->steps != NULL) {
        d->plot->steps(d);
    }
    for (uint32_t i = 0; i < STEPS_MAX && count > 0; i++) {
        o.at_ms += swarm_chance(o.w, 20) ? swarm_number(o.w, "0|1|5|30|200")
                                         : swarm_below(o.w, 2 * mean_ms);
        if (o.at_ms >= d->faults_end * 1000) {
            break;
        }
        activities[swarm_below(o.w, count)](&o);
    }
    swarm_close(o.w);
}
