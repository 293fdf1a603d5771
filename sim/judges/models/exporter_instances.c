/* Follows exporter instances from their configuration to their end (see exporter_instances.h). */
#include "sim/base/memory.h"
#include "sim/judges/models/models.h"

#include <stdlib.h>

#define ROW_WITHIN (10 * WG_SECOND)

void judge_instances_init(struct sim_judges *b) {
    size_t count = (size_t)b->setup->brokers * b->setup->partition_count * b->setup->exporter_count;
    b->instances = sim_must_zeros(count * sizeof *b->instances);
}

void judge_instances_free(struct sim_judges *b) { free(b->instances); }

static struct judge_instance *instance_of(const struct sim_judges *b, wg_node_id node,
                                          wg_partition_id p, uint32_t exporter) {
    uint32_t replica = judge_replica_number(b, node, p);
    return &b->instances[replica * b->setup->exporter_count + exporter];
}

bool judge_instance_has_row(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                            uint32_t exporter) {
    const struct judge_instance *instance = instance_of(b, node, p, exporter);
    return instance->configured != 0 && b->now >= instance->configured + ROW_WITHIN;
}

bool judge_instance_may_be_newer(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                                 uint32_t exporter, wg_position processed) {
    return processed <= instance_of(b, node, p, exporter)->processed_when_configured;
}

bool judge_instance_was_gone(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                             uint32_t exporter, wg_position processed) {
    const struct judge_instance *instance = instance_of(b, node, p, exporter);
    return instance->configured == 0 && b->now - ROW_WITHIN >= instance->gone &&
           processed > instance->processed_when_gone;
}

void judge_instance_call(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c == WG_PLUGIN_DESTROY && judge_knows(b, fact->node, fact->partition) &&
        fact->b < b->setup->exporter_count) {
        const struct judge_replica *replica = judge_replica(b, fact->node, fact->partition);
        *instance_of(b, fact->node, fact->partition, (uint32_t)fact->b) = (struct judge_instance){
            .gone = replica->director == 0 ? WG_TIME_NEVER : b->now, /* then until its restart */
            .processed_when_gone = replica->processed};
    }
}

void judge_instance_return(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c == (WG_PLUGIN_CONFIGURE << 8 | WG_PLUGIN_OK) &&
        judge_knows(b, fact->node, fact->partition) && fact->b < b->setup->exporter_count) {
        instance_of(b, fact->node, fact->partition, (uint32_t)fact->b)->gone = WG_TIME_NEVER;
    }
}

/* A director makes a row when it starts an exporter, and removes stale ones when it starts. The
 * row of an exporter that is not configured has no instance. */
void judge_instance_start(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    wg_position processed = judge_replica(b, node, claim->partition)->processed;
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        struct judge_instance *one = instance_of(b, node, claim->partition, e);
        if (claim->kind == WG_CLAIM_DIRECTOR) {
            one->gone = claim->a == 0 ? WG_TIME_NEVER : b->now;
            one->processed_when_gone = processed;
        } else if (claim->a == e && !judge_enabled_on(b, node, claim->partition, e)->absent) {
            one->configured = judge_later(b->now, 1); /* without costs, the first call is at 0 */
            one->processed_when_configured = processed;
        }
    }
}

static void nothing_configured(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        *instance_of(b, node, p, e) = (struct judge_instance){.gone = WG_TIME_NEVER};
    }
}

void judge_instance_transition(struct sim_judges *b, wg_node_id node,
                               const struct wg_claim *claim) {
    nothing_configured(b, node, claim->partition);
}

void judge_instance_end(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; fact->node < b->setup->brokers && p <= b->setup->partition_count;
         p++) {
        nothing_configured(b, fact->node, p);
    }
}
