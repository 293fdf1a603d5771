/* Faults that an operator makes: pauses, rebalancing, exporters disabled or taken out of the
 * configuration. How requests reach replicas, and what becomes of them, is in sim/run/operator. */
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"

static void ask(struct sim_cluster *c, wg_node_id node, uint32_t kind) {
    for (wg_partition_id partition = 1; partition <= c->partition_count; partition++) {
        c->hooks->request(c, node, partition, kind);
    }
}

/* --- pauses: when one ends, the one that is left is asked for again, or else to resume -------- */

static void add_pause(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    (void)fault;
    sum->exporting_paused = true;
}

static void add_soft_pause(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    (void)fault;
    sum->exporting_soft_paused = true;
}

static void add_processing_pause(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    (void)fault;
    sum->processing_paused = true;
}

static void pause(struct sim_cluster *c, struct sim_active_fault *fault) {
    ask(c, fault->action.node, WG_ADMIN_PAUSE_EXPORTING);
}

static void soft_pause(struct sim_cluster *c, struct sim_active_fault *fault) {
    ask(c, fault->action.node, WG_ADMIN_SOFT_PAUSE_EXPORTING);
}

static void resume(struct sim_cluster *c, const struct sim_active_fault *fault) {
    wg_node_id node = fault->action.node;
    struct sim_conditions left = sim_conditions_of_broker(c, c->brokers[node]);
    uint32_t softly = left.exporting_soft_paused ? WG_ADMIN_SOFT_PAUSE_EXPORTING
                                                 : WG_ADMIN_RESUME_EXPORTING;
    ask(c, node, left.exporting_paused ? WG_ADMIN_PAUSE_EXPORTING : softly);
}

static void pause_processing(struct sim_cluster *c, struct sim_active_fault *fault) {
    ask(c, fault->action.node, WG_ADMIN_PAUSE_PROCESSING);
}

static void resume_processing(struct sim_cluster *c, const struct sim_active_fault *fault) {
    wg_node_id node = fault->action.node;
    struct sim_conditions left = sim_conditions_of_broker(c, c->brokers[node]);
    ask(c, node, left.processing_paused ? WG_ADMIN_PAUSE_PROCESSING : WG_ADMIN_RESUME_PROCESSING);
}

static uint64_t felt_pause(const struct sim_cluster *c) {
    return c->felt.admin[WG_ADMIN_PAUSE_EXPORTING];
}

static uint64_t felt_soft_pause(const struct sim_cluster *c) {
    return c->felt.admin[WG_ADMIN_SOFT_PAUSE_EXPORTING];
}

static uint64_t felt_processing_pause(const struct sim_cluster *c) {
    return c->felt.admin[WG_ADMIN_PAUSE_PROCESSING];
}

/* --- rebalancing ------------------------------------------------------------------------------ */

static void rebalance(struct sim_cluster *c, struct sim_active_fault *fault) {
    ask(c, fault->action.node, WG_ADMIN_REBALANCE);
}

static uint64_t felt_rebalance(const struct sim_cluster *c) {
    return c->felt.admin[WG_ADMIN_REBALANCE];
}

/* --- exporters: the first fault disables, the last one to end enables ------------------------- */

static void add_disabled(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    (void)fault;
    sum->disabled++;
}

static bool is_meant(const struct sim_active_fault *fault, uint32_t exporter) {
    return fault->action.exporter < 0 || (uint32_t)fault->action.exporter == exporter;
}

static void disable(struct sim_cluster *c, struct sim_active_fault *fault) {
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        if (is_meant(fault, e) && sim_conditions_of_exporter(c, e).disabled == 1) {
            c->hooks->change_exporter(c, WG_ADMIN_DISABLE_EXPORTER, (int32_t)e);
        }
    }
}

static void enable(struct sim_cluster *c, const struct sim_active_fault *fault) {
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        if (is_meant(fault, e) && sim_conditions_of_exporter(c, e).disabled == 0) {
            c->hooks->change_exporter(c, WG_ADMIN_ENABLE_EXPORTER, (int32_t)e);
        }
    }
}

static uint64_t felt_disabled(const struct sim_cluster *c) {
    return c->felt.admin[WG_ADMIN_DISABLE_EXPORTER];
}

static void add_unconfigured(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    (void)fault;
    sum->unconfigured = true;
}

static uint64_t felt_unconfigured(const struct sim_cluster *c) { return c->felt.unconfigured; }

const struct sim_fault_row sim_faults_of_management[] = {
    {.kind = SIM_FAULT_EXPORTING_PAUSE,
     .name = "exporting.pause",
     .effect = "An operator pauses exporting on all replicas that are up.",
     .healing = "The operator resumes exporting; replicas that were down are resumed when all "
                "faults are healed.",
     .targets = SIM_TARGETS_ALL,
     .begin = pause,
     .end = resume,
     .add = add_pause,
     .felt = felt_pause},
    {.kind = SIM_FAULT_EXPORTING_SOFT_PAUSE,
     .name = "exporting.softPause",
     .effect = "An operator soft-pauses exporting on all replicas that are up: records are "
               "exported, but exporter positions do not advance.",
     .healing = "The operator resumes exporting; replicas that were down are resumed when all "
                "faults are healed.",
     .targets = SIM_TARGETS_ALL,
     .begin = soft_pause,
     .end = resume,
     .add = add_soft_pause,
     .felt = felt_soft_pause},
    {.kind = SIM_FAULT_PROCESSING_PAUSE,
     .name = "processing.pause",
     .effect = "An operator pauses processing on all replicas that are up.",
     .healing = "The operator resumes processing; replicas that were down are resumed when all "
                "faults are healed.",
     .targets = SIM_TARGETS_ALL,
     .begin = pause_processing,
     .end = resume_processing,
     .add = add_processing_pause,
     .felt = felt_processing_pause},
    {.kind = SIM_FAULT_CLUSTER_REBALANCE,
     .name = "cluster.rebalance",
     .effect = "An operator asks every leader that is not its partition's primary to step down.",
     .healing = "None is needed: new leaders are elected.",
     .targets = SIM_TARGETS_ALL,
     .is_momentary = true,
     .begin = rebalance,
     .felt = felt_rebalance},
    {.kind = SIM_FAULT_EXPORTER_DISABLE,
     .name = "exporter.disable",
     .effect = "An operator disables the exporter on one broker after another; brokers that are "
               "down follow when they restart.",
     .healing = "The operator enables the exporter again; it does not receive the records written "
                "in between.",
     .targets = SIM_TARGETS_EXPORTER,
     .begin = disable,
     .end = enable,
     .add = add_disabled,
     .felt = felt_disabled},
    {.kind = SIM_FAULT_EXPORTER_UNCONFIGURE,
     .name = "exporter.unconfigure",
     .effect = "The exporter is removed from the brokers' configuration, which takes effect when "
               "each broker restarts. From version 8.8 its position still holds the log.",
     .healing = "The exporter is added back; at the end of the run an operator restarts the "
                "brokers that still use the old configuration.",
     .targets = SIM_TARGETS_EXPORTER,
     .add = add_unconfigured,
     .felt = felt_unconfigured},
    {.name = NULL}};
