/* Plots with hundreds of one thing: more than a byte counts, and more than the engine's batches and
 * tables hold. Everything else is small, so that the run stays short. */
#include "sim/sweep/swarm/plots.h"

static uint32_t hundreds(struct swarm_draw *d) {
    return swarm_between(&d->w, 270, 330);
}

static void outline_small(struct swarm_draw *d) {
    d->faults_end = 60;
    d->needs = (struct swarm_needs){
        .brokers = swarm_number(&d->w, "1|3"), .partitions = 1, .is_light = true};
}

/* --- backups ---------------------------------------------------------------------------------- */

static void outline_with_store(struct swarm_draw *d) {
    outline_small(d);
    d->needs.has_plain_store = true;
}

static void put_backup_step(struct swarm_draw *d, uint32_t at_ms, const char *actions,
                            uint32_t backup) {
    swarm_open_step(d, at_ms, actions);
    swarm_put(&d->w, "backup", "%u", backup);
    swarm_close(&d->w);
}

static void take_backups(struct swarm_draw *d) {
    uint32_t count = hundreds(d);
    for (uint32_t backup = 1; backup <= count; backup++) {
        put_backup_step(d, backup * 120, "takeBackup", backup);
    }
    for (uint32_t at_ms = 42000; at_ms < 58000; at_ms += 5000) {
        swarm_put_step(d, at_ms, "listBackups");
        put_backup_step(d, at_ms + 2000, "backupStatus|deleteBackup",
                        swarm_between(&d->w, 1, count));
    }
    if (d->service_kinds == 0 && swarm_chance(&d->w, 30)) {
        swarm_put_step(d, 59500, "restoreBackup");
    }
}

/* --- work that is due at once ----------------------------------------------------------------- */

#define PAUSES_S 8U

static void outline_backlog(struct swarm_draw *d) {
    outline_with_store(d);
    d->needs.has_large_batches = swarm_chance(&d->w, 70);
}

/* Hundreds of instances start together. Their jobs, timers and messages come due during a pause. */
static void load_backlog(struct swarm_draw *d) {
    struct swarm_writer *w = &d->w;
    const struct swarm_process *process = &d->processes[0];
    bool is_drawn = process->records <= 60 && swarm_chance(w, 50);
    uint32_t instances = swarm_chance(w, 50) ? hundreds(d) : 130;
    d->load_bytes += (uint64_t)instances << 16;
    swarm_open_mapping(w, NULL);
    swarm_put(w, "process", "%s", is_drawn ? process->id : "one-task");
    swarm_put(w, "burst", "{ size: %u, every: %ums }", instances,
              PAUSES_S * 1000 - swarm_number(w, "0|300|2000"));
    swarm_put(w, "until", "%us", PAUSES_S + 1);
    swarm_pick(w, "workers",
               "{ jobsPerRequest: 256, timeout: 5s, slow: 60%, slowBy: 9s }|"
               "{ jobsPerRequest: 256, timeout: 3s, crash: 5% }|{ jobsPerRequest: 256 }");
    swarm_close(w);
    swarm_open_load(d, PAUSES_S, 1, 30); /* commands that wait before the checkpoint */
    swarm_close(w);
}

/* A backup and a snapshot are taken while the backlog is processed. */
static void pause_and_resume(struct swarm_draw *d) {
    uint32_t resumes_ms = PAUSES_S * 1000 + swarm_number(&d->w, "2000|10000|35000");
    bool holds_positions = swarm_chance(&d->w, 50); /* so they do not rule the snapshot out */
    if (holds_positions) {
        swarm_put_step(d, PAUSES_S * 1000 - 20, "softPauseExporting");
    }
    swarm_put_step(d, PAUSES_S * 1000 - 10, "pauseProcessing");
    put_backup_step(d, resumes_ms - swarm_number(&d->w, "0|500"), "takeBackup", 1);
    swarm_put_step(d, resumes_ms, "resumeProcessing");
    swarm_put_step(d, resumes_ms + swarm_number(&d->w, "1|3|10|30"), "takeSnapshot");
    if (holds_positions) {
        swarm_put_step(d, resumes_ms + 5000, "resumeExporting");
    }
    if (d->service_kinds == 0 && swarm_chance(&d->w, 30)) {
        swarm_put_step(d, 55000, "restoreBackup");
    }
}

/* --- the others ------------------------------------------------------------------------------- */

static void load_steadily(struct swarm_draw *d) {
    swarm_open_load(d, 0, d->faults_end, 120);
    swarm_close(&d->w);
}

static void take_snapshots(struct swarm_draw *d) {
    for (uint32_t i = 1, count = hundreds(d); i <= count; i++) {
        swarm_put_step(d, i * 180, "takeSnapshot");
    }
}

/* The operator makes one change at a time, and would not be done if faults delayed them. */
static void outline_changes(struct swarm_draw *d) {
    outline_small(d);
    d->faults_end = 560;
    d->needs.has_no_nemesis = true;
}

static void change_exporters(struct swarm_draw *d) {
    for (uint32_t i = 1; i <= 270 && d->exporter_count > 0; i++) {
        d->stopped_exporters |= 1U;
        swarm_open_step(d, i * 2000, i % 2 == 1 ? "disableExporter" : "enableExporter");
        swarm_put(&d->w, "exporter", "%s", d->exporters[0]);
        swarm_close(&d->w);
    }
}

static void outline_deployments(struct swarm_draw *d) {
    outline_small(d);
    d->faults_end = 300;
    d->needs.partitions = swarm_between(&d->w, 1, 2);
    d->needs.distributes = true;
}

static void redeploy(struct swarm_draw *d) {
    swarm_open_load(d, 0, d->faults_end, 20);
    swarm_put(&d->w, "redeploy", "1s");
    swarm_options(&d->w, (struct swarm_option[]){{"deleteAfter", 30, "10ms|100s"}, {0}});
    swarm_close(&d->w);
}

/* A single replica wins an election whenever it starts. */
static void outline_terms(struct swarm_draw *d) {
    outline_small(d);
    d->needs.brokers = 1;
}

static void restart_often(struct swarm_draw *d) {
    for (uint32_t i = 1, count = hundreds(d); i <= count; i++) {
        swarm_put_fault(d, i * 170, 10, 0, "broker.kill|broker.powerLoss");
    }
}

static void outline_partitions(struct swarm_draw *d) {
    outline_small(d);
    d->faults_end = 30;
    d->needs.partitions = swarm_number(&d->w, d->needs.brokers == 1 ? "10|17|33|65" : "10|17");
}

/* The log is not compacted while exporting is paused, and each instance fills a segment. */
static void load_segments(struct swarm_draw *d) {
    swarm_open_load(d, 0, 40, 240);
    swarm_put(&d->w, "variables", "15000B");
    swarm_close(&d->w);
    d->load_bytes += 64U << 20;
}

static void outline_segments(struct swarm_draw *d) {
    outline_small(d);
    d->needs.has_many_segments = true;
}

static void hold_log(struct swarm_draw *d) {
    swarm_put_step(d, 0, "softPauseExporting");
    swarm_put_step(d, 50000, "resumeExporting");
}

const struct swarm_plot swarm_quantity_plots[] = {
    {20, outline_backlog, load_backlog, pause_and_resume, NULL, true},
    {4, outline_with_store, NULL, take_backups, NULL, true},
    {3, outline_small, load_steadily, take_snapshots, NULL, false},
    {3, outline_changes, NULL, change_exporters, NULL, true},
    {3, outline_deployments, redeploy, NULL, NULL, false},
    {3, outline_terms, NULL, NULL, restart_often, false},
    {4, outline_partitions, NULL, NULL, NULL, false},
    {3, outline_segments, load_segments, hold_log, NULL, false},
    {0}};
