/* Judge distribution, in detail: what partition 1 deploys reaches every partition, once.
 *  1. DISTRIBUTING names each other partition once; ACKNOWLEDGED is for one that is pending;
 *     FINISHED comes when none is, in the batch of the last answer.
 *  2. Another partition takes a deployment, and creates a process of partition 1, once; a process
 *     has the same version everywhere.
 *  3. In a cluster that distributes, a deployment of partition 1 is STARTED in its batch.
 *  4. Every deployment that was acknowledged is on the partition that did so, and none
 *     is pending any more, once everything has been calm for as long as the pause between two
 *     attempts may be: as old as the distribution is, 5 min at most, and 60 s.
 *
 * Scope: committed records of clusters with `deployments: distributed`.
 * Sound: an answer leaves before its batch is committed, but its command is committed, so the next
 * leader takes the deployment over again. Attempts come at 10 s times 1, 2, 4, 8, 16, then every 5
 * min.
 * Evidence: committed records (facts DISK_WRITE, claim COMMIT), causes.h.
 * Memory: 100 to 200 bytes per deployment and partition, for ever. */
#include "sim/base/memory.h"
#include "sim/judges/rule.h"
#include "sim/judges/detail.h"
#include "waggle/intents.h"

#include <stdlib.h>

#define DEPLOYMENT_PARTITION 1u
#define LONGEST_PAUSE (5 * WG_MINUTE)
#define SLACK WG_MINUTE

struct part {
    wg_key key;
    wg_partition_id partition;
    bool acknowledged;
    bool is_settled; /* it has arrived, or was reported */
    wg_time since;
    wg_time too_large_at; /* when the partition last rejected it for its size; 0 = never */
};

struct distribution {
    struct judge_deque parts;   /* struct part */
    struct judge_map by_part;   /* key and partition -> number */
    struct judge_map pending;   /* key -> how many partitions */
    struct judge_map received;  /* deployment and partition -> 1 */
    struct judge_map processes; /* process and partition -> 1 */
    struct judge_map versions;  /* process -> version */
    uint32_t settled;               /* so many of the first parts are */
    wg_time next_check;
};

static void release(void *state) {
    struct distribution *own = state;
    judge_deque_free(&own->parts);
    judge_map_free(&own->by_part);
    judge_map_free(&own->pending);
    judge_map_free(&own->received);
    judge_map_free(&own->processes);
    judge_map_free(&own->versions);
}

/* Keys of partition 1 have room for a partition above their counter. */
static uint64_t at(wg_key key, wg_partition_id p) {
    return ((uint64_t)key & (uint64_t)WG_KEY_COUNTER_MASK) | (uint64_t)p << WG_KEY_PARTITION_SHIFT;
}

static void violate(struct sim_judges *b, wg_partition_id p, const struct judge_record *record,
                    const char *reason, const char *what) {
    judge_violate(b, RULE_DISTRIBUTION, judge_reason(reason, record), SIM_BLAME_ENGINE, p, -1,
                  "record %lld %s (key %lld)", (long long)record->position, what,
                  (long long)record->key);
}

static void distributing(struct sim_judges *b, struct distribution *own,
                         const struct judge_record *record, wg_partition_id to) {
    uint64_t known;
    uint64_t count = 0;
    if (judge_map_get(&own->by_part, at(record->key, to), &known)) {
        violate(b, DEPLOYMENT_PARTITION, record, "distributed-twice",
                "distributes a deployment to the same partition twice");
        return;
    }
    judge_map_get(&own->pending, (uint64_t)record->key, &count);
    judge_map_put(&own->pending, (uint64_t)record->key, count + 1);
    judge_map_put(&own->by_part, at(record->key, to), own->parts.count);
    own->parts.elem = sizeof(struct part);
    struct part *part = judge_deque_push(&own->parts);
    *part = (struct part){.key = record->key, .partition = to, .since = b->now};
}

/* Whether the batch has that event of that distribution. */
static bool has_event(const struct judge_entry *entry, wg_key key, uint8_t intent) {
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        if (record->record_type == WG_EVENT && record->value_type == WG_VT_COMMAND_DISTRIBUTION &&
            record->intent == intent && record->key == key) {
            return true;
        }
    }
    return false;
}

static void acknowledged(struct sim_judges *b, struct distribution *own,
                         const struct judge_entry *entry, const struct judge_record *record,
                         wg_partition_id from) {
    uint64_t number;
    uint64_t count = 0;
    struct part *part = judge_map_get(&own->by_part, at(record->key, from), &number)
                            ? judge_deque_at(&own->parts, (uint32_t)number)
                            : NULL;
    if (part == NULL || part->acknowledged) {
        violate(b, DEPLOYMENT_PARTITION, record, "acknowledged-not-pending",
                "acknowledges a distribution that is not pending");
        return;
    }
    part->acknowledged = true;
    judge_map_get(&own->pending, (uint64_t)record->key, &count);
    judge_map_put(&own->pending, (uint64_t)record->key, count - 1);
    if (count == 1 && !has_event(entry, record->key, WG_DISTRIBUTION_FINISHED)) {
        violate(b, DEPLOYMENT_PARTITION, record, "not-finished",
                "is the last acknowledgement but does not finish the distribution");
    }
}

static void distribution_event(struct sim_judges *b, struct distribution *own,
                               const struct judge_entry *entry, const struct judge_record *record,
                               const struct judge_detail *detail) {
    judge_weigh(b, RULE_DISTRIBUTION);
    wg_partition_id partition = (wg_partition_id)detail->partition;
    uint64_t count = 0;
    if (record->intent == WG_DISTRIBUTION_DISTRIBUTING) {
        distributing(b, own, record, partition);
    } else if (record->intent == WG_DISTRIBUTION_ACKNOWLEDGED) {
        acknowledged(b, own, entry, record, partition);
    } else if (record->intent == WG_DISTRIBUTION_FINISHED &&
               judge_map_get(&own->pending, (uint64_t)record->key, &count) && count > 0) {
        violate(b, DEPLOYMENT_PARTITION, record, "finished-early",
                "finishes a distribution while a partition is still pending");
    }
}

static void received(struct sim_judges *b, wg_partition_id p, struct judge_map *known,
                     const struct judge_record *record, const char *reason, const char *what) {
    uint64_t before;
    if (judge_map_get(known, at(record->key, p), &before)) {
        violate(b, p, record, reason, what);
    }
    judge_map_put(known, at(record->key, p), 1);
}

static void same_version(struct sim_judges *b, wg_partition_id p, struct distribution *own,
                         const struct judge_record *record, int64_t version) {
    uint64_t known;
    if (judge_map_get(&own->versions, (uint64_t)record->key, &known) &&
        known != (uint64_t)version) {
        violate(b, p, record, "version-differs",
                "gives a process a different version than on another partition");
    }
    judge_map_put(&own->versions, (uint64_t)record->key, (uint64_t)version);
}

static void deployment_event(struct sim_judges *b, wg_partition_id p, struct distribution *own,
                             const struct judge_entry *entry, const struct judge_record *record) {
    bool foreign = wg_key_partition(record->key) != p;
    if (record->value_type == WG_VT_PROCESS) {
        if (record->detail > 0) {
            same_version(b, p, own, record, judge_entry_detail(entry, record)->version);
        }
        if (foreign) {
            received(b, p, &own->processes, record, "process-created-twice",
                     "creates a process that already exists");
        }
    } else if (foreign) {
        received(b, p, &own->received, record, "received-twice",
                 "applies a deployment a second time");
    } else if (p == DEPLOYMENT_PARTITION && judge_current_partitions(b) > 1 &&
               !has_event(entry, record->key, WG_DISTRIBUTION_STARTED)) {
        violate(b, p, record, "not-distributed", "creates a deployment without distributing it");
    }
}

/* A signal fails as a whole if it has too many subscribers for one batch, as in Zeebe (#16301). */
static void signal_too_large(const struct sim_judges *b, struct distribution *own, uint64_t part) {
    uint64_t number;
    if (judge_map_get(&own->by_part, part, &number)) {
        ((struct part *)judge_deque_at(&own->parts, (uint32_t)number))->too_large_at = b->now;
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p,
                            const struct judge_entry *entry) {
    struct distribution *own = judge_state(b, RULE_DISTRIBUTION, 0);
    if (!b->setup->distributes) {
        return;
    }
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        bool migrates = record->value_type == WG_VT_MESSAGE_SUBSCRIPTION &&
                        record->intent == WG_MESSAGE_SUBSCRIPTION_MIGRATE;
        if ((record->value_type == WG_VT_RESOURCE_DELETION || record->value_type == WG_VT_SIGNAL ||
             migrates) &&
            record->key > 0 && wg_key_partition(record->key) == DEPLOYMENT_PARTITION) {
            judge_map_put(&own->received, at(record->key, p), 1); /* handed on likewise */
            if (record->value_type == WG_VT_SIGNAL && record->record_type == WG_REJECTION &&
                record->rejection == WG_REJECT_EXCEEDED_BATCH_RECORD_SIZE) {
                signal_too_large(b, own, at(record->key, p));
            }
        }
        if (record->record_type != WG_EVENT) {
            continue;
        }
        if (record->value_type == WG_VT_COMMAND_DISTRIBUTION && record->detail > 0 &&
            p == DEPLOYMENT_PARTITION) {
            distribution_event(b, own, entry, record, judge_entry_detail(entry, record));
        } else if ((record->value_type == WG_VT_PROCESS && record->intent == WG_PROCESS_CREATED) ||
                   (record->value_type == WG_VT_DEPLOYMENT &&
                    record->intent == WG_DEPLOYMENT_CREATED)) {
            deployment_event(b, p, own, entry, record);
        }
    }
}

/* --- what must happen eventually -------------------------------------------------------------- */

/* An attempt was due between then and SLACK ago, because no pause exceeds the part's age. */
static wg_time last_pause_began(const struct sim_judges *b, const struct part *part) {
    wg_time due = b->now - SLACK;
    return judge_later(due - LONGEST_PAUSE, part->since + (due - part->since) / 2);
}

static void check_part(struct sim_judges *b, const struct distribution *own, struct part *part,
                       bool is_finishing) {
    uint64_t known;
    part->is_settled = part->is_settled || !judge_knows(b, 0, part->partition) ||
                       (part->acknowledged &&
                        judge_map_get(&own->received, at(part->key, part->partition), &known));
    if (part->is_settled || b->now < part->since + SLACK) {
        if (is_finishing && !part->is_settled) {
            sim_judges_not_checked(
                b, SIM_UNCHECKED_UNFINISHED_WORK, judge_distribution_rule.id, -1,
                "a distribution had only just begun when the run ended", 1);
        }
        return;
    }
    /* At the end of the run the load is light, unless the distributions alone can fill the log. */
    bool is_light =
        is_finishing && (part->acknowledged || own->parts.count <= b->setup->append_limit);
    struct judge_context context = {.place =
                                        judge_at_partitions(DEPLOYMENT_PARTITION, part->partition),
                                    .since = last_pause_began(b, part),
                                    .except = is_light ? JUDGE_LOAD : 0};
    context.marks = part->too_large_at >= context.since ? SIM_BY(BATCH_SIZE) : 0;
    judge_weigh(b, RULE_DISTRIBUTION);
    if (part->acknowledged) {
        part->is_settled =
            judge_violate(b, RULE_DISTRIBUTION,
                          judge_in_context(sim_reason("acknowledged-but-missing"), &context),
                          SIM_BLAME_ENGINE, part->partition, -1,
                          "deployment %lld was acknowledged by partition %u but is missing from it",
                          (long long)part->key, part->partition);
    } else {
        part->is_settled = judge_violate(
            b, RULE_DISTRIBUTION, judge_in_context(sim_reason("never-acknowledged"), &context),
            SIM_BLAME_ENGINE, DEPLOYMENT_PARTITION, -1,
            "deployment %lld was never acknowledged by partition %u", (long long)part->key,
            part->partition);
    }
}

static void __attribute__((noinline)) check_parts(struct sim_judges *b, bool is_finishing) {
    struct distribution *own = judge_state(b, RULE_DISTRIBUTION, 0);
    own->next_check = judge_next_scan(b->now, own->parts.count - own->settled);
    for (uint32_t i = own->settled; i < own->parts.count; i++) {
        struct part *part = judge_deque_at(&own->parts, i);
        check_part(b, own, part, is_finishing);
        own->settled += i == own->settled && part->is_settled;
    }
}

static void on_progress(struct sim_judges *b, wg_partition_id p) {
    const struct distribution *own = judge_state(b, RULE_DISTRIBUTION, 0);
    (void)p;
    if (b->now >= own->next_check) {
        check_parts(b, false);
    }
}

static void on_finish(struct sim_judges *b) { check_parts(b, true); }

const struct judge_rule judge_distribution_rule = {
    .id = "distribution",
    .demand =
        "A deployment on partition 1 reaches every other partition exactly once, and a process has "
        "the same version on all partitions. Each partition gets one distribution and acknowledges "
        "it once. The distribution finishes when no partition is pending.",
    .scope =
        "Clusters with `deployments: distributed`. Pending distributions are checked during "
        "the run and at its end, if the time since the last disruption exceeds the retry interval "
        "and flow control cannot have dropped a command or an acknowledgement. A signal may stay "
        "pending while a partition rejects each attempt as too large for a batch.",
    .copies = JUDGE_PER_RUN,
    .bytes = sizeof(struct distribution),
    .release = release,
    .on = {.entry = on_entry, .progress = on_progress, .finish = on_finish},
};
