/* Which events of the trigger table a fact or a claim stands for, and how often each has
 * happened. */
#include "sim/run/cluster/triggers.h"

#include "sim/judges/committed_record.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/cluster/session.h"

#include <stdlib.h>

void sim_triggers_init(struct sim_triggers *triggers, uint32_t exporters, uint32_t partitions) {
    size_t by_exporter = (size_t)(exporters + 1) * SIM_TRIGGER_COUNT;
    *triggers = (struct sim_triggers){.last_flush_at = -1};
    triggers->reached_by = sim_must_zeros(by_exporter * sizeof *triggers->reached_by);
    triggers->announced = sim_must_zeros(partitions * sizeof *triggers->announced);
}

void sim_triggers_done(struct sim_triggers *triggers) {
    free(triggers->reached_by);
    free(triggers->announced);
}

uint64_t sim_triggers_reached(const struct sim_triggers *triggers, uint32_t event,
                              int32_t exporter) {
    return exporter < 0 ? triggers->reached[event]
                        : triggers->reached_by[(size_t)exporter * SIM_TRIGGER_COUNT + event];
}

static void __attribute__((cold, noinline)) queue_hit(struct sim_cluster *c,
                                                      struct sim_trigger_hit hit) {
    struct sim_trigger_hit *kept = sim_must_alloc(sizeof *kept);
    *kept = hit;
    sim_cluster_push(c, c->now, SIM_ITEM_TRIGGER, hit.event, 0, kept);
}

void sim_cluster_trigger(struct sim_cluster *c, uint32_t event, int32_t exporter, wg_node_id node,
                         wg_partition_id partition) {
    SIM_ASSERT_ON(node, event < SIM_TRIGGER_COUNT);
    SIM_ASSERT_ON(node, exporter < (int32_t)c->scenario->exporter_count);
    if (c->phase == SIM_PHASE_WARMUP) {
        return;
    }
    c->triggers.reached[event]++;
    if (exporter >= 0) {
        c->triggers.reached_by[(size_t)exporter * SIM_TRIGGER_COUNT + event]++;
    }
    if (exporter == 0 && c->exposure != NULL) {
        uint64_t ms = (uint64_t)((c->now - c->t0) / WG_MS) + 1;
        sim_exposure_event(c->exposure, event, c->triggers.reached[event], ms, node, partition);
    }
    struct sim_trigger_hit hit = {event, exporter, node, partition, 0, 0, 0};
    if (c->visited) {
        sim_driver_observe(c->run, &hit);
    }
    if (c->hooks->wants_trigger(c, event)) {
        queue_hit(c, hit);
    }
}

static void __attribute__((cold, noinline))
queue_records(struct sim_cluster *c, wg_node_id node, wg_partition_id partition, wg_position last) {
    struct wg_record record;
    for (wg_position at = c->triggers.announced[partition - 1] + 1; at <= last; at++) {
        if (sim_committed_record(c->judges, partition, at, &record)) {
            struct sim_trigger_hit hit = {SIM_TRIGGER_RECORD, -1, node, partition,
                                          record.record_type, record.value_type, record.intent};
            sim_driver_observe(c->run, &hit);
            if (c->hooks->wants_trigger(c, SIM_TRIGGER_RECORD)) {
                queue_hit(c, hit);
            }
        }
    }
}

void sim_triggers_commit(struct sim_cluster *c, wg_node_id node, wg_partition_id partition) {
    wg_position last = sim_judges_last_position(c->judges, partition);
    if (last > c->triggers.announced[partition - 1] && c->phase != SIM_PHASE_WARMUP &&
        (c->hooks->wants_trigger(c, SIM_TRIGGER_RECORD) || sim_driver_awaits_record(c->run))) {
        queue_records(c, node, partition, last);
    }
    c->triggers.announced[partition - 1] = last; /* lower after a restore */
}

static void trigger_from_return(struct sim_cluster *c, const struct sim_fact *fact) {
    if (fact->c >> 8 != WG_PLUGIN_EXPORT) {
        return;
    }
    bool ok = (fact->c & 0xff) == WG_PLUGIN_OK;
    if (!ok && (fact->c & 0xff) != WG_PLUGIN_FAILED) {
        return; /* filtered, or its answer comes as another fact */
    }
    sim_cluster_trigger(c, ok ? SIM_TRIGGER_EXPORTER_EXPORT : SIM_TRIGGER_EXPORTER_ERROR,
                        (int32_t)fact->b, fact->node, fact->partition);
}

/* One flush makes many documents durable at one moment. */
static void trigger_from_flush(struct sim_cluster *c, const struct sim_fact *fact) {
    struct sim_triggers *triggers = &c->triggers;
    if (triggers->last_flush_at != fact->at || triggers->last_flush_exporter != fact->a) {
        triggers->last_flush_at = fact->at;
        triggers->last_flush_exporter = fact->a;
        sim_cluster_trigger(c, SIM_TRIGGER_EXPORTER_FLUSH, (int32_t)fact->a, fact->node,
                            fact->partition);
    }
}

void sim_triggers_fact(struct sim_cluster *c, const struct sim_fact *fact) {
    switch (fact->kind) {
    case SIM_FACT_PLUGIN_RETURN:
        trigger_from_return(c, fact);
        break;
    case SIM_FACT_PLUGIN_ACK:
        sim_cluster_trigger(c, SIM_TRIGGER_EXPORTER_ACK, (int32_t)fact->b, fact->node,
                            fact->partition);
        break;
    case SIM_FACT_SINK_DURABLE:
        trigger_from_flush(c, fact);
        break;
    case SIM_FACT_BROKER_START:
        if (fact->a > 1) {
            sim_cluster_trigger(c, SIM_TRIGGER_BROKER_RESTART, -1, fact->node, 0);
        }
        break;
    case SIM_FACT_DISK_DAMAGED:
        if (fact->ptr == NULL) { /* not by a fault that harms files */
            sim_cluster_trigger(c, SIM_TRIGGER_DISK_SYNC_LOST, -1, fact->node, 0);
        }
        break;
    case SIM_FACT_BROKER_REFUSED:
        sim_cluster_trigger(c, SIM_TRIGGER_BROKER_REFUSED, -1, fact->node, 0);
        break;
    case SIM_FACT_RESTORED:
        if (fact->a != 0) {
            sim_cluster_trigger(c, SIM_TRIGGER_BACKUP_RESTORED, -1, fact->node, 0);
        }
        break;
    case SIM_FACT_FAULT_BEGIN:
        sim_cluster_trigger(c, SIM_TRIGGER_FAULT_BEGIN, -1, fact->node, 0);
        break;
    default:
        break;
    }
}

void sim_triggers_claim(struct sim_cluster *c, wg_node_id node, const struct wg_claim *claim) {
    uint32_t event;
    int32_t exporter = -1;
    switch (claim->kind) {
    case WG_CLAIM_SNAPSHOT:
        event = SIM_TRIGGER_SNAPSHOT_TAKEN;
        break;
    case WG_CLAIM_SNAPSHOT_RECEIVED:
        event = SIM_TRIGGER_SNAPSHOT_RECEIVED;
        break;
    case WG_CLAIM_SNAPSHOT_SEND:
        event = SIM_TRIGGER_SNAPSHOT_CHUNK;
        break;
    case WG_CLAIM_COMPACT:
        event = SIM_TRIGGER_LOG_COMPACTED;
        break;
    case WG_CLAIM_ROLE:
        if (claim->a != WG_ROLE_LEADER) {
            return;
        }
        event = SIM_TRIGGER_ROLE_LEADER;
        break;
    case WG_CLAIM_DIRECTOR:
        if (claim->a != 1) {
            return;
        }
        event = SIM_TRIGGER_DIRECTOR_RESTARTED;
        break;
    case WG_CLAIM_PROCESSING:
        event = claim->a != 0 ? SIM_TRIGGER_PROCESSING_PAUSED : SIM_TRIGGER_PROCESSING_RESUMED;
        break;
    case WG_CLAIM_EXPORTING_PHASE:
        if (claim->a == WG_EXPORTING || claim->b == 0) {
            return;
        }
        event = SIM_TRIGGER_EXPORTING_PAUSED;
        break;
    case WG_CLAIM_CHECKPOINT:
        event = SIM_TRIGGER_CHECKPOINT_CREATED;
        break;
    case WG_CLAIM_BACKUP:
        event = claim->b == WG_BACKUP_COMPLETED     ? SIM_TRIGGER_BACKUP_COMPLETED
                : claim->b == WG_BACKUP_IN_PROGRESS ? SIM_TRIGGER_BACKUP_STARTED
                                                    : SIM_TRIGGER_BACKUP_FAILED;
        break;
    case WG_CLAIM_PARTITION_FAILED:
        event = SIM_TRIGGER_PARTITION_FAILED;
        break;
    default:
        return;
    }
    sim_cluster_trigger(c, event, exporter, node, claim->partition);
}
