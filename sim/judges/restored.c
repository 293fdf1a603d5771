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

static bool asks_for_checkpoint(const struct judge_entry *entry) {
    const struct judge_record *first = entry->records;
    return entry->count > 0 && first->value_type == WG_VT_CHECKPOINT &&
           first->record_type == WG_COMMAND && first->intent == WG_CHECKPOINT_CREATE;
}

static size_t value_bytes(const struct judge_entry *entry) {
    return entry->values != NULL && entry->count > 0 ? entry->bytes : 0;
}

void judge_heard_keep(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (!b->setup->restores || b->goes_back) {
        return;
    }
    struct sim_paged_bytes *bytes = &b->heard_bytes;
    bool asks = asks_for_checkpoint(entry);
    b->heard.elem = sizeof(struct judge_heard);
    *(struct judge_heard *)sim_paged_push(&b->heard) = (struct judge_heard){
        .at = b->now,
        .partition = p,
        .committed_in = judge_canon_committed_in(judge_canon(b, p), entry->index),
        .asks_for_checkpoint = asks,
        .checkpoint = asks ? entry->records[0].checkpoint : 0,
        .offset = bytes->size};
    sim_paged_append(bytes, entry, sizeof *entry);
    sim_paged_append(bytes, entry->records, entry->count * sizeof *entry->records);
    sim_paged_append(bytes, entry->jobs, entry->job_count * sizeof *entry->jobs);
    sim_paged_append(bytes, entry->details, entry->detail_count * sizeof *entry->details);
    sim_paged_append(bytes, entry->values, value_bytes(entry));
}

static void *load_part(const struct sim_judges *b, uint64_t *offset, size_t size) {
    void *part = size == 0 ? NULL : sim_must_alloc(size);
    sim_paged_copy(&b->heard_bytes, *offset, size, part);
    *offset += size;
    return part;
}

static struct judge_entry *load_entry(const struct sim_judges *b, uint64_t offset) {
    struct judge_entry *entry = load_part(b, &offset, sizeof *entry);
    uintptr_t old_values = (uintptr_t)entry->values;
    entry->next = NULL;
    entry->records = load_part(b, &offset, entry->count * sizeof *entry->records);
    entry->jobs = load_part(b, &offset, entry->job_count * sizeof *entry->jobs);
    entry->details = load_part(b, &offset, entry->detail_count * sizeof *entry->details);
    entry->values = load_part(b, &offset, value_bytes(entry));
    for (uint32_t i = 0; entry->values != NULL && i < entry->count; i++) {
        struct wg_bytes *value = &entry->records[i].value;
        value->ptr = entry->values + ((uintptr_t)value->ptr - old_values);
    }
    return entry;
}

static void free_entry(struct judge_entry *entry) {
    free(entry->records);
    free(entry->jobs);
    free(entry->details);
    free(entry->values);
    free(entry);
}

void judge_heard_free(struct sim_judges *b) {
    sim_paged_free(&b->heard);
    sim_paged_bytes_free(&b->heard_bytes);
}

/* Forgets what came behind the first command of each partition that asked for the checkpoint. A
 * partition without one keeps its log: judge restored-log says so. */
static struct judge_removal forget_behind(struct sim_judges *b, int64_t backup) {
    struct judge_removal removal = {0};
    bool *behind = sim_must_zeros(b->setup->partition_count * sizeof *behind);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < b->heard.count; i++) {
        struct judge_heard heard = *(const struct judge_heard *)sim_paged_at(&b->heard, i);
        if (backup == 0 || behind[heard.partition - 1] ||
            judge_members(b, heard.partition)->member_count == 0) {
            struct judge_entry *entry = load_entry(b, heard.offset);
            judge_removal_add(&removal, entry, heard.at);
            free_entry(entry);
            continue;
        }
        behind[heard.partition - 1] = heard.asks_for_checkpoint && heard.checkpoint == backup;
        *(struct judge_heard *)sim_paged_edit(&b->heard, kept++) = heard;
    }
    sim_paged_pop_back(&b->heard, b->heard.count - kept);
    free(behind);
    return removal;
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
        struct judge_heard heard = *(const struct judge_heard *)sim_paged_at(&b->heard, i);
        struct judge_entry *entry = load_entry(b, heard.offset);
        b->now = heard.at;
        judge_canon_again(b, heard.partition, entry, heard.committed_in);
        free_entry(entry);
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
    wg_position *ends = sim_must_zeros(b->partition_count * sizeof *ends);
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        ends[p - 1] = judge_canon(b, p)->last_position;
    }
    struct judge_removal removal = forget_behind(b, (int64_t)fact->a);
    b->goes_back = true;
    void **old = renew_states(b);
    judge_models_go_back(b);
    if (fact->a == 0 && fact->b == 0) {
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
    judge_discards_restored(b, fact, ends, removal);
    free(ends);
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
