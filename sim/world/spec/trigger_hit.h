/* An event that happened, and whether a fault's `after` counts it. */
#ifndef SIM_SPEC_TRIGGER_HIT_H
#define SIM_SPEC_TRIGGER_HIT_H

#include "sim/world/spec/scenario.h"
#include "sim/world/spec/trigger_table.h"
#include "waggle/record.h"

/* Faults that wait for it begin when the actor step that caused it has ended. */
struct sim_trigger_hit {
    uint32_t event;
    int32_t exporter; /* -1 = does not apply */
    wg_node_id node;
    wg_partition_id partition;               /* 0 = does not apply */
    uint8_t record_type, value_type, intent; /* of SIM_TRIGGER_RECORD */
};

static inline bool sim_record_kind_matches(const struct sim_record_kind *kind,
                                           const struct sim_trigger_hit *hit) {
    return kind->value_type == hit->value_type && kind->intent == hit->intent &&
           (kind->record_type == SIM_RECORD_TYPE_ANY ? hit->record_type != WG_REJECTION
                                                     : hit->record_type == kind->record_type);
}

static inline bool sim_trigger_matches(const struct sim_fault_options *fault,
                                       const struct sim_trigger_hit *hit) {
    return fault->event == hit->event &&
           (fault->exporter < 0 || hit->exporter < 0 || fault->exporter == hit->exporter) &&
           (fault->partition == 0 || fault->partition == hit->partition) &&
           (hit->event != SIM_TRIGGER_RECORD || sim_record_kind_matches(&fault->record, hit));
}

#endif
