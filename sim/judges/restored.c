/* Going back to a checkpoint (see restored.h). */
#include "sim/judges/restored.h"

#include "sim/base/memory.h"
#include "sim/judges/rule.h"

#include <stdlib.h>
#include <string.h>

/* --- the log as it was heard ------------------------------------------------------------------ */

static void *copy_of(const void *from, size_t bytes) {
    return bytes == 0 ? NULL : memcpy(sim_must_zeros(bytes), from, bytes);
}

void judge_heard_keep(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (!b->setup->restores || b->goes_back) {
        return;
    }
    struct judge_entry *kept = copy_of(entry, sizeof *entry);
    kept->next = NULL;
    kept->cap = entry->count;
    kept->job_cap = entry->job_count;
    kept->detail_cap = entry->detail_count;
    kept->records = copy_of(entry->records, entry->count * sizeof *entry->records);
    kept->jobs = copy_of(entry->jobs, entry->job_count * sizeof *entry->jobs);
    kept->details = copy_of(entry->details, entry->detail_count * sizeof *entry->details);
    bool has_values = entry->values != NULL && entry->count > 0;
    kept->values = copy_of(entry->values, has_values ? entry->bytes : 0);
    for (uint32_t i = 0; has_values && i < kept->count; i++) {
        kept->records[i].value.ptr = kept->values + (entry->records[i].value.ptr - entry->values);
    }
    b->heard.elem = sizeof(struct judge_heard);
    *(struct judge_heard *)judge_deque_push(&b->heard) = (struct judge_heard){
        b->now, p, judge_canon_committed_in(judge_canon(b, p), entry->index), kept};
}

static void drop(struct judge_heard *heard) {
    free(heard->entry->records);
    free(heard->entry->jobs);
    free(heard->entry->details);
    free(heard->entry->values);
    free(heard->entry);
}

void judge_heard_free(struct sim_judges *b) {
    for (uint32_t i = 0; i < b->heard.count; i++) {
        drop(judge_deque_at(&b->heard, i));
    }
    judge_deque_free(&b->heard);
}

static bool makes_checkpoint(const struct judge_entry *entry, int64_t backup) {
    const struct judge_record *first = entry->records;
    return entry->count > 0 && first->value_type == WG_VT_CHECKPOINT &&
           first->record_type == WG_COMMAND && first->intent == WG_CHECKPOINT_CREATE &&
           first->checkpoint == backup;
}

/* Forgets what came behind the first command of each partition that asked for the checkpoint. A
 * partition without one keeps its log: judge restored-log says so. */
static void forget_behind(struct sim_judges *b, int64_t backup) {
    bool *behind = sim_must_zeros(b->setup->partition_count * sizeof *behind);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < b->heard.count; i++) {
        struct judge_heard heard = *(struct judge_heard *)judge_deque_at(&b->heard, i);
        if (backup == 0 || behind[heard.partition - 1]) {
            drop(&heard);
            continue;
        }
        behind[heard.partition - 1] = makes_checkpoint(heard.entry, backup);
        *(struct judge_heard *)judge_deque_at(&b->heard, kept++) = heard;
    }
    judge_deque_pop_back(&b->heard, b->heard.count - kept);
    free(behind);
}

/* --- going back ------------------------------------------------------------------------------- */

static void **renew_states(struct sim_judges *b) {
    void **old = copy_of(b->states, sizeof b->states);
    for (uint32_t rule = 0; rule < RULE_COUNT; rule++) {
        b->states[rule] = sim_must_zeros((size_t)b->copies[rule] * judge_rules[rule]->bytes);
    }
    b->open_cases = 0;
    return old;
}

static void hear_again(struct sim_judges *b) {
    wg_time now = b->now;
    for (uint32_t i = 0; i < b->heard.count; i++) {
        const struct judge_heard *heard = judge_deque_at(&b->heard, i);
        b->now = heard->at;
        judge_canon_again(b, heard->partition, heard->entry, heard->committed_in);
    }
    b->now = now;
}

/* A restored log comes without a raft.meta. Until one names it no replica has promised to keep it,
 * also where a broker has begun such a file and failed before it knew its log. */
static void nothing_is_promised(const struct sim_judges *b, wg_node_id node) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        struct judge_mirror *mirror = judge_mirror(b, node, p);
        mirror->promised = mirror->noted = 0;
        mirror->meta_failed = true;
    }
}

/* Finds out what the disks hold now, as after a power loss. */
static void read_disks(struct sim_judges *b) {
    for (wg_node_id node = 0; node < b->setup->brokers; node++) {
        struct sim_fact fact = {.kind = SIM_FACT_DISK_POWER_LOST, .node = node, .at = b->now};
        judge_deque_pop_front(&b->brokers[node].files, b->brokers[node].files.count);
        nothing_is_promised(b, node);
        judge_mirror_power_lost(b, &fact);
    }
}

/* What judges knew besides the log and what holds still. */
static void hand_over(struct sim_judges *b, void **old) {
    for (uint32_t rule = 0; rule < RULE_COUNT; rule++) {
        const struct judge_rule *own = judge_rules[rule];
        for (uint32_t i = 0; i < b->copies[rule]; i++) {
            uint8_t *from = (uint8_t *)old[rule] + (size_t)i * own->bytes;
            if (own->inherit != NULL) {
                own->inherit(judge_state(b, rule, i), from);
            }
            if (own->release != NULL) {
                own->release(from);
            }
        }
        free(old[rule]);
    }
    free(old);
}

void judge_restored(struct sim_judges *b, const struct sim_fact *fact) {
    uint64_t *judged = copy_of(b->judged, sizeof b->judged);
    forget_behind(b, (int64_t)fact->a);
    b->goes_back = true;
    void **old = renew_states(b);
    judge_models_go_back(b);
    if (fact->a == 0) {
        judge_enabled_purged(b);
    } else {
        judge_enabled_restored(b);
    }
    hear_again(b);
    read_disks(b);
    hand_over(b, old);
    b->goes_back = false;
    memcpy(b->judged, judged, sizeof b->judged);
    free(judged);
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
            judge_ledger_went_back(b, p, e);
        }
        b->verify_from[p - 1] = b->verify_from[p - 1] == WG_POSITION_NONE
                                    ? WG_POSITION_NONE
                                    : judge_canon(b, p)->last_position;
    }
    judge_tell_restored(b, (int64_t)fact->a);
}
