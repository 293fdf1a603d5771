/* Judge backup-cut: the rule at the end says what it demands.
 *
 * In detail: what partitions do for each other is a row of causes and effects in two logs: a
 * subscription is asked for and opened, a message offered and taken, a deployment distributed and
 * received, and each of these is answered. Both ends are told by the first command of their batch:
 * what follows from it in the same batch was done with the knowledge of that moment.
 * Sound: a message that follows from a command behind the checkpoint says so, and whoever receives
 * it makes the checkpoint first. What is sent again has the same cause, and only the first counts.
 * Evidence: committed records (facts DISK_WRITE, claim COMMIT), compared at the end of the run;
 * the checkpoint ID in each message, against what was committed when its sender was elected.
 * Memory: 80 bytes and two rows of a map per message, in runs with a store of backups only. */
#include "sim/judges/detail.h"
#include "sim/judges/rule.h"

#include "waggle/command_message.h"

enum matter { OPENING, OPENED, OFFER, TAKEN, CLOSING, CLOSED, DISTRIBUTION, RECEIVED };

/* The command of a partition that did it; position 0 = not seen. */
struct end {
    wg_partition_id partition;
    wg_position command, record;
};

struct message {
    struct end cause, effect;
};

struct cut {
    wg_partition_id partition;
    int64_t id;
    wg_position position;
};

struct cuts {
    struct judge_deque messages; /* struct message */
    struct judge_map numbers;    /* of messages, by what they are about */
    struct judge_deque cuts;     /* struct cut */
    /* By replica: the latest committed checkpoint at its last election, and at the election for
     * which it last started a stream processor. */
    struct judge_map elected_with, must_know;
};

static void release(void *state) {
    struct cuts *own = state;
    judge_deque_free(&own->messages);
    judge_map_free(&own->numbers);
    judge_deque_free(&own->cuts);
    judge_map_free(&own->elected_with);
    judge_map_free(&own->must_know);
}

static uint64_t mix(uint64_t a, uint64_t b) {
    uint64_t mixed = (a ^ UINT64_C(0x9E3779B97F4A7C15)) * UINT64_C(0xFF51AFD7ED558CCD);
    return (mixed ^ mixed >> 31 ^ b) * UINT64_C(0xC4CEB9FE1A85EC53);
}

static struct message *message_about(struct cuts *own, enum matter matter, uint64_t what,
                                     uint64_t more) {
    uint64_t key = mix(mix(what, more), matter);
    uint64_t number;
    if (!judge_map_get(&own->numbers, key, &number)) {
        number = own->messages.count;
        own->messages.elem = sizeof(struct message);
        (void)judge_deque_push(&own->messages);
        judge_map_put(&own->numbers, key, number);
    }
    return judge_deque_at(&own->messages, (uint32_t)number);
}

static void keep_first(struct end *end, const struct end *now) {
    if (end->record == 0) {
        *end = *now;
    }
}

/* --- who asks whom for what ------------------------------------------------------------------- */

struct about {
    uint64_t what, more;
};

static void cause(struct cuts *own, enum matter matter, struct about about, const struct end *end) {
    keep_first(&message_about(own, matter, about.what, about.more)->cause, end);
}

static void effect(struct cuts *own, enum matter matter, struct about about,
                   const struct end *end) {
    keep_first(&message_about(own, matter, about.what, about.more)->effect, end);
}

static void instance_side(struct cuts *own, uint32_t intent, const struct judge_detail *detail,
                          const struct end *end) {
    struct about waiter = {detail->waiter, 0};
    struct about message = {detail->waiter, (uint64_t)detail->message};
    if (intent == WG_PROCESS_SUBSCRIPTION_CREATING) {
        cause(own, OPENING, waiter, end);
    } else if (intent == WG_PROCESS_SUBSCRIPTION_CREATED) {
        effect(own, OPENED, waiter, end);
    } else if (intent == WG_PROCESS_SUBSCRIPTION_CORRELATED) {
        effect(own, OFFER, message, end);
        cause(own, TAKEN, message, end);
    } else if (intent == WG_PROCESS_SUBSCRIPTION_DELETING) {
        cause(own, CLOSING, waiter, end);
    } else if (intent == WG_PROCESS_SUBSCRIPTION_DELETED) {
        effect(own, CLOSED, waiter, end);
    }
}

static void message_side(struct cuts *own, uint32_t intent, const struct judge_detail *detail,
                         const struct end *end) {
    struct about waiter = {detail->waiter, 0};
    struct about message = {detail->waiter, (uint64_t)detail->message};
    if (intent == WG_MESSAGE_SUBSCRIPTION_CREATED) {
        effect(own, OPENING, waiter, end);
        cause(own, OPENED, waiter, end);
    } else if (intent == WG_MESSAGE_SUBSCRIPTION_CORRELATING) {
        cause(own, OFFER, message, end);
    } else if (intent == WG_MESSAGE_SUBSCRIPTION_CORRELATED) {
        effect(own, TAKEN, message, end);
    } else if (intent == WG_MESSAGE_SUBSCRIPTION_DELETED) {
        effect(own, CLOSING, waiter, end);
        cause(own, CLOSED, waiter, end);
    }
}

static void deployment(struct cuts *own, const struct judge_record *record, const struct end *end) {
    if (wg_key_partition(record->key) != end->partition) {
        struct about about = {(uint64_t)record->key, end->partition};
        effect(own, DISTRIBUTION, about, end);
        cause(own, RECEIVED, about, end);
    }
}

static void distribution(struct cuts *own, const struct judge_record *record,
                         const struct judge_detail *detail, const struct end *end) {
    struct about about = {(uint64_t)record->key, (uint64_t)detail->partition};
    if (record->intent == WG_DISTRIBUTION_DISTRIBUTING) {
        cause(own, DISTRIBUTION, about, end);
    } else if (record->intent == WG_DISTRIBUTION_ACKNOWLEDGED) {
        effect(own, RECEIVED, about, end);
    }
}

static void checkpoint(struct cuts *own, wg_partition_id p, const struct judge_record *record,
                       const struct judge_detail *detail) {
    if (record->intent == WG_CHECKPOINT_CREATED) {
        own->cuts.elem = sizeof(struct cut);
        *(struct cut *)judge_deque_push(&own->cuts) =
            (struct cut){p, detail->checkpoint, record->source};
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (b->setup->store.look == NULL) {
        return;
    }
    struct cuts *own = judge_state(b, RULE_BACKUP_CUT, 0);
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        const struct judge_detail *detail =
            record->detail > 0 ? judge_entry_detail(entry, record) : NULL;
        struct end end = {p, entry->records[0].source, record->position};
        if (record->record_type != WG_EVENT) {
            continue;
        }
        if (record->value_type == WG_VT_DEPLOYMENT) {
            deployment(own, record, &end);
        } else if (detail != NULL && record->value_type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION) {
            instance_side(own, record->intent, detail, &end);
        } else if (detail != NULL && record->value_type == WG_VT_MESSAGE_SUBSCRIPTION) {
            message_side(own, record->intent, detail, &end);
        } else if (detail != NULL && record->value_type == WG_VT_COMMAND_DISTRIBUTION) {
            distribution(own, record, detail, &end);
        } else if (detail != NULL && record->value_type == WG_VT_CHECKPOINT) {
            checkpoint(own, p, record, detail);
        }
    }
}

/* --- what a message says ---------------------------------------------------------------------- */

static uint64_t replica_key(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    return judge_replica_number(b, node, p) + 1u;
}

static void on_role(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct cuts *own = judge_state(b, RULE_BACKUP_CUT, 0);
    for (uint32_t i = own->cuts.count; i > 0 && claim->a == WG_ROLE_LEADER; i--) {
        const struct cut *cut = judge_deque_at(&own->cuts, i - 1);
        if (cut->partition == claim->partition) {
            judge_map_put(&own->elected_with, replica_key(b, node, cut->partition),
                          (uint64_t)cut->id);
            return;
        }
    }
}

/* Services may start for a term that is already over. */
static void on_transition(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct cuts *own = judge_state(b, RULE_BACKUP_CUT, 0);
    uint64_t key = replica_key(b, node, claim->partition), id;
    if (claim->a == WG_ROLE_LEADER && claim->b == judge_replica(b, node, claim->partition)->term &&
        judge_map_get(&own->elected_with, key, &id)) {
        judge_map_put(&own->must_know, key, id);
    }
}

__attribute__((noinline))
static void check_stamp(struct sim_judges *b, const struct sim_fact *fact) {
    const struct wg_command_message *message = fact->ptr;
    struct cuts *own = judge_state(b, RULE_BACKUP_CUT, 0);
    uint64_t id;
    if (own->cuts.count == 0 || !judge_sees_raft(b) ||
        !judge_map_get(&own->must_know, replica_key(b, fact->node, message->source), &id)) {
        return;
    }
    judge_weigh(b, RULE_BACKUP_CUT);
    if (message->checkpoint < (int64_t)id && !b->setup->budget_exceeded) {
        judge_violate(b, RULE_BACKUP_CUT, sim_reason("checkpoint-not-passed-on"), SIM_BLAME_ENGINE,
                      message->source, -1,
                      "broker %u sent a command with checkpoint ID %lld to partition %u, although "
                      "checkpoint %llu was committed before it became leader",
                      fact->node, (long long)message->checkpoint, fact->partition,
                      (unsigned long long)id);
    }
}

static void on_sent(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->b == WG_MSG_COMMAND) {
        check_stamp(b, fact);
    }
}

/* --- the comparison --------------------------------------------------------------------------- */

static void compare(struct sim_judges *b, const struct cuts *own, const struct cut *from,
                    const struct cut *to) {
    for (uint32_t i = 0; i < own->messages.count; i++) {
        const struct message *message = judge_deque_at(&own->messages, i);
        if (message->cause.partition != from->partition ||
            message->effect.partition != to->partition) {
            continue;
        }
        judge_weigh(b, RULE_BACKUP_CUT);
        if (message->cause.command > from->position && message->effect.command < to->position) {
            judge_violate(
                b, RULE_BACKUP_CUT,
                sim_reason_position("effect-without-cause", message->effect.record),
                SIM_BLAME_ENGINE, to->partition, -1,
                "record %lld precedes checkpoint %lld, but was caused by record %lld of partition "
                "%u, which comes after that checkpoint",
                (long long)message->effect.record, (long long)to->id,
                (long long)message->cause.record, from->partition);
        }
    }
}

static void on_finish(struct sim_judges *b) {
    const struct cuts *own = judge_state(b, RULE_BACKUP_CUT, 0);
    for (uint32_t i = 0; i < own->cuts.count * own->cuts.count; i++) {
        const struct cut *from = judge_deque_at(&own->cuts, i / own->cuts.count);
        const struct cut *to = judge_deque_at(&own->cuts, i % own->cuts.count);
        if (from->id == to->id && from->partition != to->partition) {
            compare(b, own, from, to);
        }
    }
}

const struct judge_rule judge_backup_cut_rule = {
    .id = "backup-cut",
    .demand = "A checkpoint is consistent across all partitions: nothing that one partition does "
              "before the checkpoint is caused by something that another partition does after it. "
              "Commands between partitions carry the checkpoint ID, also after a change of leader.",
    .scope = "Subscriptions, correlated messages, distributed deployments and their responses, in "
             "clusters with a backup store.",
    .bytes = sizeof(struct cuts),
    .release = release,
    .on = {.fact[SIM_FACT_MESSAGE_SENT] = on_sent,
           .claim[WG_CLAIM_ROLE] = on_role,
           .claim[WG_CLAIM_TRANSITION] = on_transition,
           .entry = on_entry,
           .finish = on_finish}};
