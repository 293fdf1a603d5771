/* When each thing last happened that can explain a failed backup or management request, besides
 * the problems in troubles.h. A checker compares these times with the start of the operation.
 * 0 = it never happened. */
#ifndef SIM_JUDGES_MODELS_DISRUPTIONS_H
#define SIM_JUDGES_MODELS_DISRUPTIONS_H

#include "sim/base/facts.h"
#include "waggle/trace.h"

#include <stdbool.h>

struct sim_judges;

struct judge_replica_changes {
    bool leads;
    wg_time changed;          /* its role or its services, or it failed */
    wg_time processing_since; /* as leader, after replay; 0 = it does not */
};

struct judge_disruptions {
    wg_time fault_ended;
    wg_time process_changed; /* a broker started or ended */
    wg_time restored;
    wg_time settings_lost; /* a message with the settings of exporters */
    wg_time settings_late; /* when one that took SIM_SLOW_MESSAGE or more arrives */
    wg_time *leader_changed; /* by partition - 1 */
    wg_time *corrupt_manifest_gone; /* by partition - 1: one was replaced or deleted */
    wg_time *data_lost;      /* by broker: a file was corrupted, or the disk was wiped */
    wg_time *uploaded;       /* by broker: the store accepted data of a backup that is slow */
    struct judge_replica_changes *replicas; /* judge_replica_number */
};

void judge_disruptions_init(struct sim_judges *b);
void judge_disruptions_free(struct sim_judges *b);
/* When a call to that disk last failed or found no room. */
wg_time judge_disk_failed(const struct sim_judges *b, wg_node_id node);
/* Whether a fault has affected a call to the backup store that ended at `since` or later. */
bool judge_store_failed(const struct sim_judges *b, wg_time since);
/* Whether the store has corrupted an object whose name begins with `prefix`. */
bool judge_store_corrupted(const struct sim_judges *b, const char *prefix);
/* Since when no fault and no long exporter call has delayed that broker; WG_TIME_NEVER = one may
 * delay it now. */
wg_time judge_unhindered_since(const struct sim_judges *b, wg_node_id node);

/* Handlers. */
void judge_disruptions_fact(struct sim_judges *b, const struct sim_fact *fact);
void judge_disruptions_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim);

#endif
