/* Errors from the database behind `sink.proxy`. They hit single operations;
 * sim/exporter_host/sink_access/proxy_database.c applies them. */
#include "sim/exporter_host/sink_access/database_rewind.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"
#include "sim/sinks/wire/wire.h"

#define OF_DATABASE(number, text)                                                                  \
    .kind = (number), .name = (text), .targets = SIM_TARGETS_EXPORTER, .by_name = true,            \
    .hits_operations = true, .needs_proxy = true

static const char *const errors[SIM_WIRE_READ_ONLY] = {
    [SIM_WIRE_OUT_OF_MEMORY] = "outOfMemory", [SIM_WIRE_DISK_FULL] = "diskFull",
    [SIM_WIRE_DEADLOCK] = "deadlock",         [SIM_WIRE_CONFLICT] = "conflict",
    [SIM_WIRE_TIMEOUT] = "timeout",           [SIM_WIRE_LOCK_TIMEOUT] = "lockTimeout",
    [SIM_WIRE_NO_REPLICAS] = "noReplicas",    [SIM_WIRE_PARTIAL_BATCH] = "partialBatch",
    [SIM_WIRE_UNCONFIRMED] = "unconfirmed"};

static void mark_connections(struct sim_cluster *c, struct sim_active_fault *fault) {
    sim_proxies_mark_connections(c->port, fault->action.exporter, SIM_FAULT_DB_READ_ONLY);
}

static bool rewinds(const struct sim_cluster *c, const struct sim_active_fault *fault,
                    uint32_t exporter) {
    return c->scenario->exporters[exporter].sink.has_rows &&
           c->scenario->exporters[exporter].sink.has_proxy &&
           (fault->action.exporter < 0 || (uint32_t)fault->action.exporter == exporter);
}

static void copy(struct sim_cluster *c, struct sim_active_fault *fault) {
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        if (rewinds(c, fault, i)) {
            sim_rewind_begin(c->port, i);
        }
    }
}

static void fail_over(struct sim_cluster *c, const struct sim_active_fault *fault) {
    for (uint32_t i = 0; i < c->scenario->exporter_count; i++) {
        if (rewinds(c, fault, i) && sim_rewind_end(c->port, i)) {
            sim_fault_felt(c, fault);
        }
    }
}

const struct sim_fault_row sim_faults_of_database[] = {
    {OF_DATABASE(SIM_FAULT_DB_ERROR, "db.error"),
     .effect = "The exporter's database rejects a statement, command or commit with a transient "
               "`error`. With `partialBatch`, only a part of a batch fails; with `unconfirmed`, "
               "the operation takes effect despite the error.",
     .healing = "The database accepts requests again.",
     .params = {SIM_PARAM_WORD("error", errors)}},
    {OF_DATABASE(SIM_FAULT_DB_READ_ONLY, "db.readOnly"),
     .effect = "Connections that were open when the fault began lead to a demoted primary, which "
               "rejects writes; new ones work.",
     .healing = "None for the connections that were hit.", .begin = mark_connections},
    {OF_DATABASE(SIM_FAULT_DB_SHUTDOWN, "db.shutdown"),
     .effect = "The database is shutting down: it ends each connection at its next operation, and "
               "rejects new ones.",
     .healing = "The database accepts connections again."},
    {OF_DATABASE(SIM_FAULT_DB_OVERLOADED, "db.overloaded"),
     .effect = "The database rejects new connections because it has too many; open ones work.",
     .healing = "The database accepts connections again."},
    {.kind = SIM_FAULT_DB_REWIND, .name = "db.rewind", .targets = SIM_TARGETS_EXPORTER,
     .by_name = true, .needs_proxy = true,
     .effect = "A replica of `sink.database` stops following; `for` is its lag at the failover.",
     .healing = "The replica takes over: all connections are reset, and later writes are lost.",
     .begin = copy, .end = fail_over},
    {.name = NULL}};
