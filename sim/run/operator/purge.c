/* A purge: all partitions stop, every exporter empties its sink, and the partitions start again
 * without data, so that positions and keys recur. The exporters' settings stay.
 *
 * A real broker leaves its partitions and keeps running; here its process restarts. A real purge
 * is retried until it succeeds; here it waits until nothing is known to be in its way. */
#include "sim/run/operator/scaling.h"

#include "sim/exporter_host/purge.h"
#include "sim/run/faults/active.h"
#include "sim/sinks/services/services.h"
#include "sim/world/spec/step_table.h"
#include "waggle/query_boolean.h"

#define LOOK_EVERY (250 * WG_MS)

/* --- carrying it out -------------------------------------------------------------------------- */

/* A fault that keeps a broker down or may make an exporter's purge fail, or a backup that nobody
 * would finish afterwards. */
static bool is_hindered(const struct sim_cluster *c) {
    wg_partition_id partition;
    int64_t backup;
    bool hindered = sim_judges_backup_goes_on(c->judges, &partition, &backup) ||
                    sim_judges_backup_is_slow(c->judges);
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        hindered = hindered || sim_broker_is_held_down(c, node);
    }
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        hindered = hindered || sim_conditions_of_exporter(c, e).sink_down ||
                   (c->scenario->exporters[e].isolated != 0 && c->active_count > 0);
    }
    return hindered;
}

bool sim_purge_waits_for_upload(const struct sim_cluster *c) {
    return c->operator->purge.phase == SIM_PURGE_WAITS && sim_judges_backup_is_slow(c->judges);
}

static bool stop_brokers(struct sim_cluster *c) {
    bool is_late = c->now >= c->operator->purge.stop_began + SIM_STOP_GRACE, all_down = true;
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        struct sim_broker *broker = c->brokers[node];
        sim_broker_kill_older(broker, SIM_END_KILL);
        if (is_late) {
            sim_broker_kill(broker, SIM_END_KILL);
        }
        sim_broker_stop(broker);
        all_down = all_down && broker->node == NULL;
    }
    /* A request that is still on its way would store old records after the purge. */
    return all_down && (c->services == NULL || !sim_services_are_busy(c->services));
}

static void start_brokers(struct sim_cluster *c) {
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        if (!sim_broker_is_held_down(c, node)) {
            sim_cluster_push(c, c->now, SIM_ITEM_BROKER_START, node, 0, NULL);
        }
    }
}

/* On broker 0, whose exporters stay loaded. Returns a bit for each sink that is empty. */
static uint32_t purge_sinks(struct sim_cluster *c) {
    struct sim_broker *broker = c->brokers[0];
    uint32_t emptied = 0;
    if (!sim_broker_load_exporters(broker)) {
        return 0;
    }
    for (uint32_t e = 0; e < c->scenario->exporter_count && !c->failed_start; e++) {
        enum sim_purge_outcome outcome =
            sim_plugin_purge(c->port, broker->process, e, sim_broker_wall_ms(broker));
        bool is_absent = (broker->unconfigured >> e & 1) != 0;
        const char *excuse =
            is_absent ? "the exporter was not in the configuration" : sim_purge_excuse(outcome);
        sim_judges_not_checked_because(
            c->judges, is_absent ? SIM_UNCHECKED_NOT_PURGED : sim_purge_excuse_code(outcome),
            (int32_t)e, excuse, excuse != NULL);
        emptied |= outcome == SIM_PURGE_EMPTIED ? 1u << e : 0;
    }
    return emptied;
}

static void tell_emptied(struct sim_cluster *c, uint32_t exporter) {
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        struct sim_fact fact = {.kind = SIM_FACT_SINK_RESTORED,
                                .node = WG_NODE_NONE,
                                .partition = p,
                                .a = exporter,
                                .b = (uint64_t)WG_POSITION_NONE};
        sim_cluster_fact(c, &fact);
    }
}

static void delete_data(struct sim_cluster *c) {
    uint32_t emptied = purge_sinks(c);
    if (c->services != NULL) {
        sim_services_purged(c->services);
    }
    sim_schedule_breaks_off(c);
    sim_cluster_empty_disks(c, "partitions/");
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        if ((emptied >> e & 1) != 0) {
            tell_emptied(c, e);
        }
    }
    sim_dump_restored(c, NULL);
    /* This lists external storage, which must not happen before the checkers know of the purge. */
    sim_plugin_port_end_broker(c->port, c->brokers[0]->process);
    c->operator->purge.last_backup = c->operator->forgotten_backups = sim_past_next(c) - 1;
}

static bool have_leaders(const struct sim_cluster *c) {
    for (wg_partition_id p = 1; p <= sim_cluster_partitions(c); p++) {
        if (sim_cluster_leader(c, p) == WG_NODE_NONE) {
            return false;
        }
    }
    return c->brokers[0]->node != NULL;
}

void sim_operator_look_at_purge(struct sim_cluster *c) {
    struct sim_purge *purge = &c->operator->purge;
    if (purge->phase == SIM_PURGE_WAITS && c->phase != SIM_PHASE_LIVENESS && !is_hindered(c)) {
        purge->phase = SIM_PURGE_STOPS;
        purge->stop_began = c->now;
    } else if (purge->phase == SIM_PURGE_WAITS) {
        sim_step_note_wait(c, purge->step, LOOK_EVERY,
                           "it waited for a fault or another operation to end");
    }
    if (purge->phase == SIM_PURGE_STOPS && stop_brokers(c)) {
        purge->phase = is_hindered(c) ? SIM_PURGE_WAITS : SIM_PURGE_STARTS;
        if (purge->phase == SIM_PURGE_STARTS) {
            delete_data(c);
        }
        start_brokers(c);
    } else if (purge->phase == SIM_PURGE_STARTS && have_leaders(c)) {
        purge->phase = SIM_NO_PURGE;
        sim_cluster_change_ends(c);
        return;
    }
    sim_cluster_push(c, c->now + LOOK_EVERY, SIM_ITEM_PURGE, 0, 0, NULL);
}

/* --- the request ------------------------------------------------------------------------------ */

static void plan_for_replicas(const struct sim_cluster *c, bool leaving, json_t *plan) {
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        const struct wg_partition_options *partition = &c->partitions[p - 1];
        for (uint32_t m = 0; m < partition->member_count; m++) {
            const char *name = leaving  ? "PARTITION_LEAVE"
                               : m == 0 ? "PARTITION_BOOTSTRAP"
                                        : "PARTITION_JOIN";
            json_t *priority = leaving ? NULL : json_integer(partition->priorities[m]);
            json_array_append_new(plan, json_pack("{sssisiso*s[]}", "operation", name, "brokerId",
                                                  (int)partition->members[m], "partitionId",
                                                  (int)p, "priority", priority, "brokers"));
        }
    }
}

json_t *sim_purge_operations_json(const struct sim_cluster *c) {
    json_t *plan = json_array();
    plan_for_replicas(c, true, plan);
    json_array_append_new(plan, json_pack("{sss[]}", "operation", "DELETE_HISTORY", "brokers"));
    plan_for_replicas(c, false, plan);
    return plan;
}

static json_t *plan_json(const struct sim_cluster *c, uint64_t id) {
    return json_pack("{sIsososo}", "changeId", (json_int_t)id, "currentTopology",
                     sim_topology_json(c), "plannedChanges", sim_purge_operations_json(c),
                     "expectedTopology", sim_topology_json(c));
}

/* Camunda's page on purging spells the parameter with a hyphen, unlike its other pages. */
static bool read_dry_run(const char *request, bool *ret_dry_run) {
    bool usual = false, hyphenated = false;
    bool valid = wg_query_boolean(request, "dryRun", &usual) &&
                 wg_query_boolean(request, "dry-run", &hyphenated);
    *ret_dry_run = usual || hyphenated;
    return valid;
}

static void begin(struct sim_cluster *c, uint64_t id) {
    struct sim_purge *purge = &c->operator->purge;
    json_decref(purge->topology);
    purge->topology = sim_topology_json(c);
    purge->phase = SIM_PURGE_WAITS;
    c->operator->change.id_offset = id;
    sim_cluster_change_begins(c, (struct sim_change){.id = id, .step = purge->step});
    sim_cluster_push(c, c->now, SIM_ITEM_PURGE, 0, 0, NULL);
}

void sim_route_purge(struct sim_cluster *c, uint32_t step) {
    const char *request = c->scenario->steps[step].request;
    uint64_t id = c->operator->change.last.id + 1;
    bool dry_run = false;
    if (request != NULL && !read_dry_run(request, &dry_run)) {
        sim_respond_message(c, step, 400, "`dryRun` must be true or false");
    } else if (!sim_gateway_traits(c)->purge) {
        sim_respond(c, step, 404, NULL); /* the upgrade has not reached broker 0 yet */
    } else if (sim_exporter_change_is_pending(c)) {
        sim_respond_message(c, step, 409, "Another change is in progress");
    } else if (c->layout_is_outdated || c->restored_bootstraps.len > 0) {
        sim_respond_message(c, step, 501,
                            "Waggle does not simulate a purge after a change of the cluster");
    } else if (c->brokers[0]->node == NULL) {
        sim_respond_message(c, step, 502, "The coordinator cannot take requests at present");
    } else {
        sim_respond(c, step, 202, plan_json(c, id));
        if (!dry_run) {
            c->operator->purge.step = step;
            begin(c, id);
        }
    }
}
