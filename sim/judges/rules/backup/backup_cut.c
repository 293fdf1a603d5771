/* Judge backup-cut: the rule at the end says what it demands.
 *
 * Sound: a partition that has processed a checkpoint puts its ID into every command that it sends,
 * and the receiver writes that checkpoint before the command.
 * Evidence: committed commands with the origins of their messages (committed_log.h), compared at
 * the end of the run; the checkpoint ID in each message.
 * Memory: 24 bytes per message, in runs with a backup store only. */
#include "sim/judges/detail.h"
#include "sim/judges/rule.h"

struct message {
    wg_partition_id from, to;
    wg_position cause, effect; /* the sender's last processed command, and the receiver's new one */
};

struct cut {
    wg_partition_id partition;
    int64_t id;
    wg_position position;
};

struct cuts {
    struct judge_deque messages; /* struct message */
    struct judge_deque cuts;     /* struct cut */
};

static void release(void *state) {
    struct cuts *own = state;
    judge_deque_free(&own->messages);
    judge_deque_free(&own->cuts);
}

/* Commands that only a message can have brought. Distributed ones look like those of clients. */
static bool needs_origin(const struct judge_record *record) {
    return record->record_type == WG_COMMAND && record->source <= 0 &&
           (record->value_type == WG_VT_MESSAGE_SUBSCRIPTION ||
            record->value_type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION ||
            record->value_type == WG_VT_COMMAND_DISTRIBUTION);
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (b->setup->store.look == NULL || entry->count == 0) {
        return;
    }
    struct cuts *own = judge_state(b, RULE_BACKUP_CUT, 0);
    const struct judge_record *record = entry->records;
    if (entry->origin.partition != 0 && record->value_type != WG_VT_CHECKPOINT) {
        own->messages.elem = sizeof(struct message);
        *(struct message *)judge_deque_push(&own->messages) =
            (struct message){entry->origin.partition, p, entry->origin.processed, record->position};
    } else if (record->detail > 0 && record->value_type == WG_VT_CHECKPOINT &&
               record->intent == WG_CHECKPOINT_CREATED) {
        own->cuts.elem = sizeof(struct cut);
        *(struct cut *)judge_deque_push(&own->cuts) =
            (struct cut){p, judge_entry_detail(entry, record)->checkpoint, record->source};
    } else if (needs_origin(record)) {
        sim_judges_not_checked(
            b, SIM_UNCHECKED_UNKNOWN_ORIGIN, judge_backup_cut_rule.id, -1,
            "the sender of a command between partitions is unknown", 1);
    }
}

/* The latest checkpoint that the sender had processed, or NULL. */
static const struct cut *cut_before(const struct cuts *own,
                                    const struct wg_command_origin *origin) {
    for (uint32_t i = own->cuts.count; i > 0; i--) {
        const struct cut *cut = judge_deque_at(&own->cuts, i - 1);
        if (cut->partition == origin->partition && cut->position <= origin->processed) {
            return cut;
        }
    }
    return NULL;
}

__attribute__((noinline))
static void check_stamp(struct sim_judges *b, const struct sim_fact *fact) {
    const struct wg_command_message *message = fact->ptr;
    const struct cuts *own = judge_state(b, RULE_BACKUP_CUT, 0);
    const struct cut *cut = judge_sees_raft(b) ? cut_before(own, &message->origin) : NULL;
    if (cut == NULL) {
        return;
    }
    judge_weigh(b, RULE_BACKUP_CUT);
    if (message->checkpoint < cut->id && !b->setup->budget_exceeded) {
        judge_violate(b, RULE_BACKUP_CUT, sim_reason("checkpoint-not-passed-on"), SIM_BLAME_ENGINE,
                      cut->partition, -1,
                      "broker %u sent a command with checkpoint ID %lld to partition %u, although "
                      "it had processed checkpoint %lld",
                      fact->node, (long long)message->checkpoint, fact->partition,
                      (long long)cut->id);
    }
}

static void on_sent(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->b == WG_MSG_COMMAND) {
        check_stamp(b, fact);
    }
}

static void compare(struct sim_judges *b, const struct cuts *own, const struct cut *from,
                    const struct cut *to) {
    for (uint32_t i = 0; i < own->messages.count; i++) {
        const struct message *message = judge_deque_at(&own->messages, i);
        if (message->from != from->partition || message->to != to->partition) {
            continue;
        }
        judge_weigh(b, RULE_BACKUP_CUT);
        if (message->cause > from->position && message->effect < to->position) {
            judge_violate(b, RULE_BACKUP_CUT,
                          sim_reason_position("effect-without-cause", message->effect),
                          SIM_BLAME_ENGINE, to->partition, -1,
                          "record %lld precedes checkpoint %lld, but partition %u sent it after "
                          "processing record %lld, which comes after that checkpoint",
                          (long long)message->effect, (long long)to->id, from->partition,
                          (long long)message->cause);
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
    .scope = "Every command between partitions, including repeated and rejected ones, in clusters "
             "with a backup store.",
    .bytes = sizeof(struct cuts),
    .release = release,
    .on = {.fact[SIM_FACT_MESSAGE_SENT] = on_sent,
           .entry = on_entry,
           .finish = on_finish}};
