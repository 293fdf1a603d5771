/* Plots in which an operator follows a procedure, and faults hit its critical moments. */
#include "sim/sweep/swarm/plots.h"

#include "waggle/zeebe_version.h"

#include <stdio.h>

/* The fault budget would never allow a crash of the only broker. */
static const char *crashes(const struct swarm_draw *d) {
    return d->brokers == 1 ? "broker.kill|broker.powerLoss|broker.stop"
                           : "broker.kill, budget: keep|broker.powerLoss, budget: keep|"
                             "broker.stop, budget: keep";
}

static void load_steadily(struct swarm_draw *d) {
    swarm_open_load(d, 0, d->faults_end, d->faults_end * swarm_between(&d->w, 1, 2));
    swarm_close(&d->w);
}

/* --- exporters take over from each other ------------------------------------------------------ */

/* In each round one exporter is disabled, and enabled again as a copy of another. */
#define ROUND_MS 15000U
#define ENABLES_MS 6000U

static void outline_handover(struct swarm_draw *d) {
    d->faults_end = ROUND_MS / 1000 * swarm_between(&d->w, 2, 4);
    d->focus = SWARM_EXPORTING;
    d->needs.brokers = swarm_number(&d->w, "1|3|3");
    d->needs.partitions = swarm_number(&d->w, "1|1|2");
    d->needs.is_light = true;
    d->needs.has_twin_exporters = true;
}

static void put_change(struct swarm_draw *d, uint32_t at_ms, const char *action, uint32_t exporter,
                       const char *source) {
    d->stopped_exporters |= 1U << exporter;
    swarm_open_step(d, at_ms, action);
    swarm_put(&d->w, "exporter", "%s", d->exporters[exporter]);
    if (source != NULL) {
        swarm_put(&d->w, "initializeFrom", "%s", source);
    }
    swarm_close(&d->w);
}

static void hand_over(struct swarm_draw *d) {
    struct swarm_writer *w = &d->w;
    for (uint32_t start = 0; start < d->faults_end * 1000; start += ROUND_MS) {
        uint32_t target = swarm_below(w, 2), enables = start + ENABLES_MS;
        bool pauses = swarm_chance(w, 35);
        put_change(d, start + 2000, "disableExporter", target, NULL);
        if (swarm_chance(w, 30)) {
            swarm_put_step(d, enables - 2000, "takeSnapshot");
        }
        if (pauses) {
            swarm_put_step(d, enables - 1000, "softPauseExporting|softPauseExporting|"
                                              "pauseExporting");
        }
        put_change(d, enables, "enableExporter", target,
                   swarm_chance(w, 75) ? d->exporters[1 - target] : NULL);
        if (swarm_chance(w, 25)) {
            put_change(d, enables + 1, "disableExporter", 1 - target, NULL);
            put_change(d, enables + 6000, "enableExporter", 1 - target, NULL);
        }
        if (swarm_chance(w, 50)) {
            swarm_put_step(d, enables + swarm_number(w, "5|500|3000"), "takeSnapshot");
        }
        if (pauses && swarm_chance(w, 40)) {
            swarm_put_step(d, enables + 2500, "softPauseExporting|pauseExporting");
        }
        if (pauses) {
            swarm_put_step(d, enables + 5000, "resumeExporting");
        }
    }
}

static void disturb_handover(struct swarm_draw *d) {
    char fault[SWARM_ID_BYTES + 40];
    for (uint32_t start = 0; start < d->faults_end * 1000; start += ROUND_MS) {
        if (swarm_chance(&d->w, 50)) {
            uint32_t at_ms = start + swarm_number(&d->w, "500|4000|7000|11000");
            snprintf(fault, sizeof fault, "sink.down, exporter: %s",
                     d->exporters[swarm_below(&d->w, 2)]);
            swarm_put_fault(d, at_ms, swarm_number(&d->w, "1500|3000"), WG_NODE_NONE, fault);
        }
        if (swarm_chance(&d->w, 50)) {
            uint32_t at_ms = start + ENABLES_MS + swarm_number(&d->w, "3|100|2000|4000");
            swarm_put_fault(d, at_ms, 3000, swarm_below(&d->w, d->brokers), crashes(d));
        }
    }
}

/* --- a restore or a deletion is interrupted --------------------------------------------------- */

#define BACKS_UP_MS 20000U
#define RESTORES_MS 27000U

static void outline_restore(struct swarm_draw *d) {
    d->faults_end = 35;
    d->needs.brokers = swarm_number(&d->w, "1|1|3");
    d->needs.partitions = swarm_between(&d->w, 1, 2);
    d->needs.has_plain_store = d->needs.has_many_segments = d->needs.is_light = true;
    /* All brokers are down during a restore, so its crash is outside the fault budget. */
    d->needs.has_no_nemesis = d->needs.brokers > 1;
}

/* Some backups have more than ten segments. */
static void load_before_backup(struct swarm_draw *d) {
    load_steadily(d);
    if (swarm_chance(&d->w, 50)) {
        swarm_open_load(d, 1, BACKS_UP_MS / 1000 + 4, 36 * d->partitions);
        swarm_put(&d->w, "variables", "12KiB");
        swarm_close(&d->w);
    }
}

static void back_up_and_restore(struct swarm_draw *d) {
    if (swarm_chance(&d->w, 70)) {
        swarm_put_step(d, swarm_between(&d->w, 3000, BACKS_UP_MS), "takeSnapshot");
    }
    if (swarm_chance(&d->w, 40)) { /* the saved log continues beyond the checkpoint */
        swarm_put_step(d, BACKS_UP_MS - 10, "pauseProcessing");
        swarm_put_step(d, BACKS_UP_MS + 4000, "resumeProcessing");
    }
    swarm_open_step(d, BACKS_UP_MS, "takeBackup");
    swarm_put(&d->w, "backup", "1");
    swarm_close(&d->w);
    bool restores = d->service_kinds == 0 && swarm_chance(&d->w, 80);
    swarm_open_step(d, RESTORES_MS, restores ? "restoreBackup" : "deleteBackup");
    swarm_put(&d->w, "backup", "1");
    swarm_close(&d->w);
}

static void disturb_restore(struct swarm_draw *d) {
    if (swarm_chance(&d->w, 50)) { /* while files are transferred or deleted */
        uint32_t at_ms = swarm_chance(&d->w, 30) ? BACKS_UP_MS : RESTORES_MS;
        swarm_put_fault(d, at_ms + swarm_between(&d->w, 40, 200), 500, WG_NODE_NONE,
                        "store.damage, when: read, probability: 20%|store.busy, probability: 30%|"
                        "store.damage, probability: 20%|store.denied|store.denied");
    }
    if (swarm_chance(&d->w, 75)) {
        uint32_t at_ms = RESTORES_MS + swarm_between(&d->w, 30, 450);
        swarm_put_fault(d, at_ms, 1000, swarm_below(&d->w, d->brokers),
                        "broker.kill|broker.powerLoss");
    }
}

const struct swarm_plot swarm_operation_plots[] = {
    {35, outline_handover, load_steadily, hand_over, disturb_handover, true},
    {20, outline_restore, load_before_backup, back_up_and_restore, disturb_restore, true},
    {0}};
