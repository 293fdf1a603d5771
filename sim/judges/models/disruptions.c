/* See disruptions.h. */
#include "sim/base/memory.h"
#include "sim/judges/models/models.h"
#include "waggle/store.h"

#include <stdlib.h>

void judge_disruptions_init(struct sim_judges *b) {
    struct judge_disruptions *t = &b->disruptions;
    t->leader_changed = sim_must_zeros(b->partition_count * sizeof *t->leader_changed);
    t->corrupt_manifest_gone = sim_must_zeros(b->partition_count * sizeof(wg_time));
    t->data_lost = sim_must_zeros(b->broker_count * sizeof *t->data_lost);
    t->uploaded = sim_must_zeros(b->broker_count * sizeof *t->uploaded);
    t->replicas =
        sim_must_zeros((size_t)b->broker_count * b->partition_count * sizeof *t->replicas);
}

void judge_disruptions_free(struct sim_judges *b) {
    free(b->disruptions.leader_changed);
    free(b->disruptions.corrupt_manifest_gone);
    free(b->disruptions.data_lost);
    free(b->disruptions.uploaded);
    free(b->disruptions.replicas);
}

bool judge_store_failed(const struct sim_judges *b, wg_time since) {
    const struct sim_store_reader *store = &b->setup->store;
    wg_time until = store->troubled_until == NULL ? 0 : store->troubled_until(store->ctx);
    return until != 0 && until >= since;
}

static void note_corrupted(void *ctx, const char *name, uint64_t size, bool damaged) {
    (void)name, (void)size;
    *(bool *)ctx |= damaged;
}

bool judge_store_corrupted(const struct sim_judges *b, const char *prefix) {
    bool corrupted = false;
    if (b->setup->store.look != NULL) {
        b->setup->store.look(b->setup->store.ctx, prefix, note_corrupted, &corrupted);
    }
    return corrupted;
}

wg_time judge_disk_failed(const struct sim_judges *b, wg_node_id node) {
    const struct judge_broker_troubles *broker = &b->troubles.brokers[node];
    return judge_later(broker->disk_failed, broker->disk_refused);
}

wg_time judge_unhindered_since(const struct sim_judges *b, wg_node_id node) {
    if (b->calm.faults > 0) {
        return WG_TIME_NEVER;
    }
    for (uint32_t i = 0; i < b->partition_count * b->exporter_count; i++) {
        const struct judge_slot *slot = &b->ledgers[i].slots[node];
        if (slot->call_began != 0 && b->now - slot->call_began >= JUDGE_LONG_CALL &&
            slot->incarnation == b->brokers[node].incarnation) {
            return WG_TIME_NEVER;
        }
    }
    return judge_later(judge_later(b->disruptions.fault_ended, judge_was_slow(b, node)),
                       judge_later(b->long_call_at, b->brokers[node].long_call_ends));
}

static void change_replica(struct sim_judges *b, wg_node_id node, wg_partition_id p, bool leads) {
    struct judge_replica_changes *replica =
        &b->disruptions.replicas[judge_replica_number(b, node, p)];
    if (leads || replica->leads) {
        b->disruptions.leader_changed[p - 1] = b->now;
    }
    *replica = (struct judge_replica_changes){.leads = leads, .changed = b->now};
}

/* Uploads of backups that complete quickly do not explain why another one is stuck. Deleting a
 * backup does not withdraw its queued uploads, so they still delay those of later backups. */
static bool is_slow_upload(const struct sim_judges *b, const struct sim_fact *fact) {
    bool uploads = (fact->a == WG_STORE_PUT || fact->a == WG_STORE_PART) && fact->b == WG_STORE_OK;
    const struct judge_backup *backup = uploads ? judge_backup_of_file(b, fact) : NULL;
    if (uploads && backup == NULL) {
        backup = judge_cancelled_backup_of_file(b, fact);
    }
    return backup != NULL && b->now - backup->begun >= WG_MINUTE;
}

void judge_disruptions_fact(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_disruptions *t = &b->disruptions;
    if (fact->kind == SIM_FACT_FAULT_END) {
        t->fault_ended = b->now;
    } else if (fact->kind == SIM_FACT_MESSAGE_LOST) {
        t->settings_lost = fact->b == WG_MSG_SETTINGS ? b->now : t->settings_lost;
    } else if (fact->kind == SIM_FACT_RESTORED) {
        t->restored = b->now;
    } else if (fact->node >= b->broker_count) {
        return;
    } else if (fact->kind == SIM_FACT_OBJECT) {
        t->uploaded[fact->node] = is_slow_upload(b, fact) ? b->now : t->uploaded[fact->node];
    } else if (fact->kind == SIM_FACT_DISK_DAMAGED || fact->kind == SIM_FACT_DISK_WIPED) {
        t->data_lost[fact->node] = b->now;
    } else {
        t->process_changed = b->now;
        for (wg_partition_id p = 1; p <= b->partition_count; p++) {
            change_replica(b, fact->node, p, false);
        }
    }
}

void judge_disruptions_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct judge_replica_changes *replica =
        &b->disruptions.replicas[judge_replica_number(b, node, claim->partition)];
    if (claim->kind == WG_CLAIM_REPLAY_DONE) {
        replica->processing_since = judge_services_fit(b, node, claim->partition) ? b->now : 0;
    } else {
        change_replica(b, node, claim->partition,
                       claim->kind == WG_CLAIM_ROLE ? claim->a == WG_ROLE_LEADER : replica->leads);
    }
}
