/* The plugin port of a run: its exporters, and the guard around their code. */
#ifndef SIM_CLUSTER_PLUGINS_H
#define SIM_CLUSTER_PLUGINS_H

#include "sim/exporter_host/plugin_guard.h"
#include "sim/exporter_host/plugin_port.h"
#include "sim/exporter_host/sink_access/traced_files.h"
#include "sim/exporter_host/stand_ins.h"

struct sim_broker;
struct sim_cluster;

struct sim_plugins {
    struct sim_plugin_exporter *exporters;
    struct sim_callee *callees; /* by exporter too */
    struct sim_plugin_guard guard;
    struct sim_refusals *refusals;
    struct sim_stall_watch {      /* of sim/run/evidence.c */
        int64_t mark;             /* the black box's `stall_mark` */
        int64_t began, published; /* real time */
        uint32_t grants;
    } stall;
    struct sim_stand_ins *stand_ins; /* NULL = the scenario has no `records` */
    struct sim_storage_checks *storage_checks;
    uint32_t upgrades; /* after which `exporters` have their present builds */
    uint64_t opened_with_metadata;
    struct sim_files_report files; /* at the end of the run */
    uint32_t protocols; /* that the proxies have seen: bits by index into sim_wire_protocols */
};

struct sim_run_folder;
/* The exporter with that index, in a run with that folder, which may be NULL. The caller frees its
 * `args_json` and `program_json`. */
struct sim_plugin_exporter sim_hosted_exporter(const struct sim_exporter_options *e,
                                               const struct sim_run_folder *folder, uint32_t index);

/* Fills c->plugins and returns the port. */
struct sim_plugin_port *sim_plugins_init(struct sim_cluster *c);
void sim_plugins_done(struct sim_cluster *c);
/* Processes that start from now on have the exporters' builds after that many upgrades. */
void sim_plugins_use_builds(struct sim_cluster *c, uint32_t upgrades);
/* What a broker start does with the exporters, and nothing else; enum sim_run_status. */
int sim_plugins_validate(struct sim_cluster *c, char *message, size_t size);
/* Empties real sinks before the run, and checks what they hold once the exporters have ended. After
 * an error in the scenario, c->failed_start is set. */
void sim_plugins_prepare_sinks(struct sim_cluster *c);
void sim_plugins_check_sinks(struct sim_cluster *c);
/* A call that never returns: the exporter's fault. */
void sim_plugins_report_hang(struct sim_cluster *c, const struct sim_broker *broker,
                             const struct wg_plugin_call *call);

#endif
