/* Plots in which a broker or an exporter is absent while the cluster moves on. */
#include "sim/sweep/swarm/plots.h"

#include "waggle/zeebe_version.h"

#include <stdio.h>

/* --- a broker catches up ---------------------------------------------------------------------- */

/* In each round a broker is away until just after a snapshot, and faults hit its return. */
#define ROUND_S 30U
#define LEAVES_S 2U
#define RETURNS_S 16U

static const char absences[] = "network.partition|network.partition|broker.kill, budget: keep|"
                               "broker.powerLoss, budget: keep|broker.pause|"
                               "broker.wipe, budget: keep";

static const char return_faults[] =
    "broker.crashAtCall, probability: 4%|broker.crashAtCall, probability: 10%|"
    "broker.crashAtCall, probability: 4%, by: powerLoss|"
    "broker.crashAtCall, probability: 10%, by: powerLoss|"
    "disk.callError, probability: 5%|disk.callError, probability: 20%|"
    "disk.syncError, probability: 40%|disk.slow, latency: 300ms|network.loss, probability: 15%";

static uint32_t rounds(const struct swarm_draw *d) {
    return d->faults_end / ROUND_S;
}

static void outline_catching_up(struct swarm_draw *d) {
    d->faults_end = ROUND_S * swarm_between(&d->w, 1, 3);
    d->needs.brokers = swarm_number(&d->w, "3|3|3|3|5");
    d->needs.partitions = swarm_number(&d->w, "1|1|1|2");
    d->needs.has_small_chunks = swarm_chance(&d->w, 50);
    d->needs.is_light = true;
}

/* A leader prefers a snapshot from 100 missing entries. Broker 0 usually leads at first, so a burst
 * when it leaves gives it a long log that the others do not have. */
static void load_absences(struct swarm_draw *d) {
    d->strands_leader = d->partitions == 1 && swarm_chance(&d->w, 25);
    if (d->strands_leader) {
        swarm_open_load(d, LEAVES_S, 1, 400);
        swarm_close(&d->w);
    }
    for (uint32_t round = 0; round < rounds(d); round++) {
        uint32_t instances = swarm_number(&d->w, "20|30|40") * d->partitions;
        swarm_open_load(d, round * ROUND_S + 7, RETURNS_S - 8, instances);
        /* The snapshot has hundreds of chunks, which a slow network cannot send in one period. */
        if (swarm_chance(&d->w, 25) && !d->has_slow_transfers) {
            swarm_put(&d->w, "variables", "8KiB");
            swarm_put(&d->w, "failures", "100%%");
            d->load_bytes += (uint64_t)instances << 18;
        }
        swarm_close(&d->w);
        swarm_open_load(d, round * ROUND_S + RETURNS_S, 5, 5); /* for newer snapshots */
        swarm_close(&d->w);
    }
}

static void put_exporter_step(struct swarm_draw *d, uint32_t at_ms, const char *actions) {
    d->stopped_exporters |= 1U;
    swarm_open_step(d, at_ms, actions);
    swarm_put(&d->w, "exporter", "%s", d->exporters[0]);
    swarm_close(&d->w);
}

static void act_in_absence(struct swarm_draw *d) {
    for (uint32_t round = 0; round < rounds(d); round++) {
        uint32_t start_ms = round * ROUND_S * 1000;
        if (d->exporter_count > 0 && swarm_chance(&d->w, 30)) {
            uint32_t at_ms = start_ms + swarm_number(&d->w, "0|0|1990|7000");
            put_exporter_step(d, at_ms, "disableExporter");
            put_exporter_step(d, at_ms + swarm_number(&d->w, "1000|1000|5000"), "enableExporter");
        }
        swarm_put_step(d, start_ms + RETURNS_S * 1000 - 500, "takeSnapshot");
        for (uint32_t left = swarm_number(&d->w, "0|0|1|3"); left > 0; left--) {
            swarm_put_step(d, start_ms + RETURNS_S * 1000 + swarm_below(&d->w, 5000),
                           "takeSnapshot");
        }
    }
}

/* Its clients still reach it. */
static void cut_from_brokers(struct swarm_draw *d, uint32_t at_s, wg_node_id broker) {
    struct swarm_writer *w = &d->w;
    swarm_open_mapping(w, NULL);
    swarm_put(w, "at", "%us", at_s);
    swarm_put(w, "for", "%us", RETURNS_S - LEAVES_S);
    swarm_put(w, "fault", "network.partition");
    swarm_open_list(w, "between");
    swarm_put(w, NULL, "[%u]", broker);
    swarm_open_list(w, NULL);
    for (wg_node_id other = 0; other < d->brokers; other++) {
        if (other != broker) {
            swarm_put(w, NULL, "%u", other);
        }
    }
    swarm_close(w);
    swarm_close(w);
    swarm_close(w);
}

static void disturb_return(struct swarm_draw *d, uint32_t at_s, wg_node_id broker) {
    uint32_t from_ms = (at_s - 1) * 1000, for_ms = (ROUND_S - RETURNS_S) * 1000;
    if (swarm_chance(&d->w, 30)) { /* copies of chunks arrive during a later attempt */
        swarm_put_fault(d, from_ms, for_ms, broker, "network.duplicate, probability: 70%");
        swarm_put_fault(d, from_ms, for_ms, broker,
                        "network.reorder, probability: 30%, delay: 300ms|"
                        "network.reorder, probability: 20%, delay: 800ms|"
                        "network.reorder, probability: 20%, delay: 4s");
    }
    for (uint32_t left = swarm_number(&d->w, "0|1|1|2|2|3"); left > 0; left--) {
        swarm_put_fault(d, from_ms, for_ms, broker, return_faults);
    }
}

static void leave_and_return(struct swarm_draw *d) {
    for (uint32_t round = 0; round < rounds(d); round++) {
        uint32_t start = round * ROUND_S;
        bool strands = round == 0 && d->strands_leader;
        wg_node_id broker = strands ? 0 : swarm_below(&d->w, d->brokers);
        if (strands || swarm_chance(&d->w, 20)) {
            cut_from_brokers(d, start + LEAVES_S, broker);
        } else {
            swarm_put_fault(d, (start + LEAVES_S) * 1000, (RETURNS_S - LEAVES_S) * 1000, broker,
                            absences);
        }
        disturb_return(d, start + RETURNS_S, broker);
    }
}

/* --- an exporter is removed from the configuration -------------------------------------------- */

static void outline_removal(struct swarm_draw *d) {
    d->faults_end = 60;
    d->focus = SWARM_EXPORTING;
    d->needs.version = WG_ZEEBE_8_8;
}

static void act_on_removed(struct swarm_draw *d) {
    for (uint32_t left = swarm_between(&d->w, 1, 3); left > 0 && d->exporter_count > 0; left--) {
        put_exporter_step(d, swarm_between(&d->w, 15000, 50000),
                          "disableExporter|deleteExporter|enableExporter");
    }
}

/* Brokers read their configuration when they start. */
static void remove_and_restart(struct swarm_draw *d) {
    char fault[SWARM_ID_BYTES + 40];
    if (d->exporter_count == 0) {
        return;
    }
    snprintf(fault, sizeof fault, "exporter.unconfigure, exporter: %s", d->exporters[0]);
    swarm_put_fault(d, 5000, swarm_number(&d->w, "25000|55000"), WG_NODE_NONE, fault);
    for (wg_node_id broker = 0; broker < d->brokers; broker++) {
        swarm_put_fault(d, 6000 + broker * 2000, 1000, broker, "broker.kill, budget: keep");
    }
}

const struct swarm_plot swarm_absence_plots[] = {
    {100, outline_catching_up, load_absences, act_in_absence, leave_and_return, false},
    {15, outline_removal, NULL, act_on_removed, remove_and_restart, true},
    {0}};
