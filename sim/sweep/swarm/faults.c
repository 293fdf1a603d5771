/* Draws the nemesis: a random subset of all faults that the scenario allows. Small subsets matter,
 * because one fault often hides the effect of another. */
#include "sim/run/faults/delay_points.h"
#include "sim/run/faults/fault.h"
#include "sim/sweep/swarm/plots.h"

#define RESERVED_MIB 4U /* for the watermarks and the segments in use */
#define LATER_MIB 4U    /* per partition: the load after healing, and repeating timers */

static const char failovers[] = "broker.kill|broker.kill|broker.stop|broker.powerLoss|"
                                "broker.crashAtCall|"
                                "network.partition|network.partition|cluster.rebalance";

static const char outages[] =
    "broker.kill, budget: keep|broker.powerLoss, budget: keep|broker.pause|network.partition|"
    "network.partition, direction: firstToSecond|network.partition, direction: secondToFirst|"
    "disk.full|disk.syncError, probability: 100%";

static const char cluster_events[] =
    "fault.begin|fault.begin|fault.begin|role.leader|role.leader|broker.restart|"
    "director.restarted|snapshot.storing|snapshot.taken|snapshot.chunk|snapshot.installing|"
    "snapshot.received|log.compacting|exporter.error|exporter.flush|exporting.paused|"
    "processing.paused|processing.resumed|partition.failed";
static const char backup_events[] =
    "checkpoint.creating|backup.started|backup.completed|backup.restoring|backup.restored";
static const char service_events[] = "http.sent|http.arrived|http.served|http.unanswered";

/* Faults that destroy what a service has confirmed, which no exporter can prevent. */
static const struct {
    const char *fault, *invariant;
} destructive[] = {
    {"service.restore", "sink-loss"},       {"service.restore", "operator-view"},
    {"service.expire", "sink-loss"},        {"service.expire", "operator-view"},
};

static bool is_in_family(const struct sim_fault_row *row, text_view family) {
    return strncmp(row->name, family.ptr, family.len) == 0;
}

static bool is_possible(const struct swarm_draw *d, const struct sim_fault_row *row) {
    switch (row->targets) {
    case SIM_TARGETS_SHARED:
        return d->has_store;
    case SIM_TARGETS_SERVICE:
        return (row->service.kinds & d->service_kinds) != 0;
    case SIM_TARGETS_EXPORTER:
        /* An exporter that is not configured during a purge keeps its rows. */
        return d->exporter_count > 0 && (d->has_proxy || !row->needs_proxy) &&
               strcmp(row->name, "db.rewind") != 0 && /* it would leave the sink unchecked */
               (d->has_user_code || !is_in_family(row, text_of("file."))) &&
               !(d->purges && d->service_kinds != 0 &&
                 strcmp(row->name, "exporter.unconfigure") == 0);
    default:
        return !row->destroys || !d->needs.keeps_data;
    }
}

/* If an index is lost with its template, the next write creates it with a dynamic mapping. The
 * `camunda` exporter then cannot open until an operator deletes that index. Such a mapping also
 * rejects a record for good if a variable has changed its type, as those of BPMN files do. */
static bool breaks_schema(const struct swarm_draw *d, const struct sim_fault_row *row,
                          const uint32_t *weights) {
    bool restores = strcmp(row->name, "service.restore") == 0;
    if (d->draws_bpmn && d->record_indexers != 0 &&
        (restores || strcmp(row->name, "service.templateLoss") == 0)) {
        return true;
    }
    return d->has_camunda_exporter &&
           (restores || (strcmp(row->name, "service.expire") == 0 &&
                         weights[SIM_FAULT_SERVICE_TEMPLATE_LOSS] > 0));
}

/* Faults whose names begin with this are frequent, so that they overlap on one component. */
static text_view draw_family(struct swarm_draw *d) {
    static const char *const families[SWARM_FOCUS_COUNT] = {
        [SWARM_ANYTHING] = "none|none|broker.|network.|disk.|clock.|exporter.|exporting.|sink.",
        [SWARM_ELECTIONS] = "network.|network.|broker.",
        [SWARM_DISKS] = "disk.|disk.|disk.|sink.",
        [SWARM_LIMITS] = "none|broker.|disk.|clock.|sink.",
        [SWARM_MESSAGES] = "network.|network.|network.|broker.",
        [SWARM_EXPORTING] = "exporter.|exporter.|export|sink.",
        [SWARM_SERVICES] = "service.",
        [SWARM_BACKUPS] = "store.|store.|broker.|network."};
    if (d->has_user_code && swarm_chance(&d->w, 40)) {
        return swarm_word(&d->w, d->has_proxy ? "tcp.|db." : "file.");
    }
    bool has_services = d->service_kinds != 0 && swarm_chance(&d->w, 60);
    return swarm_word(&d->w, families[has_services ? SWARM_SERVICES : d->focus]);
}

static bool draw_weights(struct swarm_draw *d, uint32_t *ret_weights) {
    struct swarm_writer *w = &d->w;
    uint32_t percent = swarm_number(w, "3|6|6|12|25|50");
    text_view family = draw_family(d);
    text_view failover = swarm_chance(w, 75) ? swarm_word(w, failovers) : text_of("");
    bool any = false;
    for (uint32_t kind = 0; kind < sim_fault_count(); kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        if (!d->has_proxy && is_in_family(row, text_of("db."))) {
            continue; /* without a draw, so that they do not change what other seeds give */
        }
        bool is_drawn = swarm_chance(w, is_in_family(row, family) ? 45 : percent);
        uint32_t weight = swarm_between(w, 1, is_in_family(row, family) ? 8 : 4);
        if (text_is(failover, row->name)) {
            ret_weights[kind] = weight + percent / 4;
        } else if (is_drawn && is_possible(d, row) && !breaks_schema(d, row, ret_weights)) {
            ret_weights[kind] = weight;
        }
        any = any || ret_weights[kind] > 0;
    }
    return any;
}

static void draw_events(struct swarm_draw *d) {
    struct swarm_writer *w = &d->w;
    swarm_open_list(w, "after");
    if (d->has_delay_points) {
        swarm_put(w, NULL, "thread.stalled");
    }
    swarm_pick(w, NULL, cluster_events);
    if (swarm_chance(w, 50)) {
        swarm_pick(w, NULL, cluster_events);
    }
    if (d->has_store && swarm_chance(w, 60)) {
        swarm_pick(w, NULL, backup_events);
    }
    if (d->service_kinds != 0 && swarm_chance(w, 50)) {
        swarm_pick(w, NULL, service_events);
    }
    swarm_close(w);
}

static void draw_delay_points(struct swarm_draw *d) {
    struct swarm_writer *w = &d->w;
    uint32_t certain =
        d->needs.delays_management ? SIM_DELAY_MANAGEMENT : swarm_below(w, SIM_DELAY_POINT_COUNT);
    swarm_open_list(w, "delayPoints");
    for (uint32_t point = 0; point < SIM_DELAY_POINT_COUNT; point++) {
        if (point == certain || swarm_chance(w, 50)) {
            swarm_put(w, NULL, "%s", sim_delay_point_names[point]);
        }
    }
    swarm_close(w);
}

static void put_nemesis(struct swarm_draw *d, const uint32_t *weights) {
    struct swarm_writer *w = &d->w;
    swarm_open_mapping(w, "nemesis");
    swarm_pick(w, "from", "0s|2s|5s|10s");
    swarm_put(w, "until", "%us", d->faults_end);
    swarm_pick(w, "every", "{ mean: 2s }|{ mean: 4s }|{ mean: 6s }|{ mean: 10s }|{ mean: 20s }");
    swarm_pick(w, "strength", "usual|wide");
    if (swarm_chance(w, d->has_delay_points ? 85 : 60)) {
        draw_events(d);
    }
    if (d->has_delay_points) {
        draw_delay_points(d);
    }
    swarm_open_mapping(w, "weights");
    for (uint32_t kind = 0; kind < sim_fault_count(); kind++) {
        if (weights[kind] > 0) {
            swarm_put(w, sim_fault_row(kind)->name, "%u", weights[kind]);
        }
    }
    swarm_close(w);
    swarm_close(w);
}

static void tolerate_data_loss(struct swarm_draw *d, const char *fault, const char *invariant) {
    swarm_put(&d->w, NULL, "{ invariant: %s, blame: sink, max: 20, reason: \"%s destroys data\" }",
              invariant, fault);
}

/* After a rollover, a record that is exported again goes to a second index. */
static void tolerate_rollover(struct swarm_draw *d) {
    for (uint32_t i = 0; i < d->exporter_count; i++) {
        if ((d->record_indexers >> i & 1) != 0) {
            swarm_put(&d->w, NULL,
                      "{ invariant: sink-duplicates, exporter: %s, max: 20, "
                      "reason: \"service.rollover stores repeated records twice\" }",
                      d->exporters[i]);
        }
    }
}

/* A disk that the load has filled stays full if it has no room for a snapshot, or if continuous
 * or slow backups hold the log. The blame is `configuration` only if the engine could not free
 * space. */
static void tolerate_small_disks(struct swarm_draw *d) {
    static const char *const invariants[] = {"liveness", "export-at-least-once"};
    uint64_t later = d->bpmn.len > 0 ? 4 * LATER_MIB : LATER_MIB; /* its loops can multiply */
    uint64_t mib = (d->load_bytes >> 20) + d->partitions * later;
    bool is_log_held = d->is_continuous || d->has_slow_store;
    if (!d->has_fan_out && mib * (is_log_held ? 4 : 1) + RESERVED_MIB < d->disk_mib) {
        return;
    }
    for (size_t i = 0; i < sizeof invariants / sizeof invariants[0]; i++) {
        swarm_put(&d->w, NULL,
                  "{ invariant: %s, blame: configuration, reasonId: disks-full, max: 20, "
                  "reason: \"the disks may be too small for the load\" }",
                  invariants[i]);
    }
}

/* An exporter that waits for the replicas rewrites what a failover lost, unless it is disabled. */
static void tolerate_failover(struct swarm_draw *d, const uint32_t *weights) {
    bool may_stop_any = weights[SIM_FAULT_EXPORTER_DISABLE] > 0;
    uint32_t safe = may_stop_any ? 0 : d->waiting_exporters & ~d->stopped_exporters;
    for (uint32_t i = 0; i < d->exporter_count; i++) {
        if (((d->replicated_exporters & ~safe) >> i & 1) != 0) {
            swarm_put(&d->w, NULL,
                      "{ invariant: sink-loss, exporter: %s, blame: sink, max: 20, "
                      "reason: \"a failover loses commits that the replicas lack\" }",
                      d->exporters[i]);
        }
    }
}

static void put_tolerated(struct swarm_draw *d, const uint32_t *weights) {
    swarm_open_list(&d->w, "tolerate");
    swarm_put(&d->w, NULL,
              "{ invariant: expectation, blame: configuration, reasonId: records-lost, max: 20, "
              "reason: \"the drawn sinks and operations may lose records by design\" }");
    tolerate_small_disks(d);
    for (size_t i = 0; i < sizeof destructive / sizeof destructive[0]; i++) {
        if (weights[sim_fault_find(destructive[i].fault)] > 0) {
            tolerate_data_loss(d, destructive[i].fault, destructive[i].invariant);
        }
    }
    if (d->syncs_late && weights[SIM_FAULT_SERVICE_RESTART] > 0) {
        tolerate_data_loss(d, "service.restart", "sink-loss");
        tolerate_data_loss(d, "service.restart", "operator-view");
    } else if (weights[SIM_FAULT_SERVICE_RESTART] > 0) {
        tolerate_failover(d, weights);
    }
    if (weights[SIM_FAULT_SERVICE_ROLLOVER] > 0) {
        tolerate_rollover(d);
    }
    if (d->given != NULL) {
        swarm_keep_tolerated(d);
    }
    swarm_close(&d->w);
}

/* Few faults of the nemesis are both active at the end and severe enough to leave the stable core
 * on its own. Broker 0 is the first leader and the coordinator. */
static void draw_last_outage(struct swarm_draw *d) {
    uint32_t before_ms = swarm_number(&d->w, "1|300|3000|10000");
    wg_node_id broker = swarm_chance(&d->w, 40) ? 0 : swarm_below(&d->w, d->brokers);
    swarm_put_fault(d, d->end * 1000 - before_ms, before_ms + 5000, broker, outages);
}

void swarm_draw_faults(struct swarm_draw *d) {
    uint32_t weights[SIM_FAULT_KINDS_MAX] = {0};
    swarm_open_list(&d->w, "faults");
    if (d->plot->faults != NULL) {
        d->plot->faults(d);
    }
    if (d->replication >= 3 && !d->needs.has_no_nemesis && swarm_chance(&d->w, 40)) {
        draw_last_outage(d);
    }
    swarm_close(&d->w);
    /* Half of the plots unfold undisturbed. */
    bool has_nemesis = d->plot->per_mille == 0 || d->has_delay_points || d->needs.has_nemesis ||
                       swarm_chance(&d->w, 25);
    if (has_nemesis && !d->needs.has_no_nemesis && draw_weights(d, weights)) {
        put_nemesis(d, weights);
    }
    put_tolerated(d, weights);
}
