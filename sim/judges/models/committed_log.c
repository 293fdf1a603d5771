/* The canonical committed log (see committed_log.h). */
#include "sim/judges/models/committed_log.h"

#include "sim/base/memory.h"
#include "sim/base/pages.h"
#include "sim/judges/models/models.h"
#include "sim/judges/restored.h"

#include <stdlib.h>
#include <string.h>

#define FARTHEST_CANDIDATE (1u << 20) /* an index beyond that is nonsense and not kept */

struct received {
    wg_term term;
    wg_position position;
    struct wg_command_origin origin;
};

void judge_canon_init(struct judge_canon *canon) {
    memset(canon, 0, sizeof *canon);
    canon->entries.elem = sizeof(struct judge_canon_entry);
    canon->records.elem = sizeof(struct judge_canon_record);
    canon->reigns.elem = sizeof(struct judge_canon_reign);
    canon->candidates.elem = sizeof(struct judge_entry *);
    canon->received.elem = sizeof(struct received);
    canon->first = 1;
    canon->first_position = 1;
    canon->chain_before = JUDGE_CHAIN_START;
}

/* --- candidates ------------------------------------------------------------------------------ */

static void free_entries(struct judge_entry *entry) {
    while (entry != NULL) {
        struct judge_entry *next = entry->next;
        free(entry->records);
        free(entry->jobs);
        free(entry->details);
        free(entry->values);
        free(entry);
        entry = next;
    }
}

/* Every frame that a disk stores first comes through here: no trip to malloc for each. */
static struct judge_entry *take_entry(struct judge_canon *canon) {
    struct judge_entry *entry = canon->spare;
    if (entry == NULL) {
        return sim_must_zeros(sizeof *entry);
    }
    canon->spare = entry->next;
    return entry;
}

static void release_candidates(struct judge_canon *canon, struct judge_entry *entry) {
    while (entry != NULL) {
        struct judge_entry *next = entry->next;
        entry->next = canon->spare;
        canon->spare = entry;
        entry = next;
    }
}

void judge_canon_free(struct judge_canon *canon) {
    for (uint32_t i = 0; i < canon->candidates.count; i++) {
        free_entries(*(struct judge_entry **)judge_deque_at(&canon->candidates, i));
    }
    free_entries(canon->spare);
    canon->spare = NULL;
    judge_deque_free(&canon->candidates);
    judge_deque_free(&canon->received);
    judge_deque_free(&canon->reigns);
    sim_paged_free(&canon->entries);
    sim_paged_free(&canon->records);
}

static void keep_job(void *ctx, int64_t key) {
    struct judge_entry *entry = ctx;
    if (entry->job_count == entry->job_cap) {
        entry->job_cap = entry->job_cap == 0 ? 8 : entry->job_cap * 2;
        entry->jobs = sim_must_realloc(entry->jobs, entry->job_cap * sizeof *entry->jobs);
    }
    entry->jobs[entry->job_count++] = key;
}

/* Which jobs were activated, and until when: the value is not at hand any more when it counts. */
static void keep_jobs(struct judge_entry *entry, struct judge_record *record) {
    record->first_job = entry->job_count;
    judge_map_ints(record->value, "jobKeys", keep_job, entry);
    record->jobs = entry->job_count - record->first_job;
    int64_t most = 0;
    judge_map_int(record->value, "maxJobsToActivate", &most);
    record->is_full = record->jobs >= most || judge_map_true(record->value, "truncated");
    if (!judge_map_first_int(record->value, "jobs", "deadline", &record->deadline)) {
        record->jobs = 0; /* without a deadline there is nothing to be late for */
    }
}

static void keep_detail(struct judge_entry *entry, struct judge_record *record) {
    if (entry->detail_count == entry->detail_cap) {
        entry->detail_cap = entry->detail_cap == 0 ? 8 : entry->detail_cap * 2;
        entry->details =
            sim_must_realloc(entry->details, entry->detail_cap * sizeof *entry->details);
    }
    entry->details[entry->detail_count++] = judge_detail_read(record);
    record->detail = entry->detail_count;
}

static void keep_record(void *ctx, const struct judge_record *record) {
    struct judge_entry *entry = ctx;
    if (entry->count == entry->cap) {
        entry->cap = entry->cap == 0 ? 8 : entry->cap * 2;
        entry->records = sim_must_realloc(entry->records, entry->cap * sizeof *entry->records);
    }
    entry->records[entry->count++] = *record;
    if (record->value_type == WG_VT_JOB_BATCH && record->record_type == WG_EVENT &&
        record->intent == WG_JOB_BATCH_ACTIVATED) {
        keep_jobs(entry, &entry->records[entry->count - 1]);
    } else if (judge_has_detail(record) ||
               (entry->follows_flow && judge_has_flow_detail(record))) {
        keep_detail(entry, &entry->records[entry->count - 1]);
    }
}

static struct judge_entry *decode(struct judge_canon *canon, const struct judge_frame *frame,
                                  bool records) {
    struct judge_entry *entry = take_entry(canon);
    entry->count = 0;
    entry->origin.partition = 0;
    entry->job_count = 0;
    entry->detail_count = 0;
    entry->follows_flow = canon->follows_flow;
    entry->index = frame->index;
    entry->term = frame->term;
    entry->lowest = frame->lowest;
    entry->highest = frame->highest;
    entry->asqn = frame->asqn;
    entry->checksum = frame->checksum;
    entry->kind = frame->kind;
    entry->bytes = frame->total;
    entry->readable = judge_frame_checksum_ok(frame);
    if (records && entry->readable && frame->kind == JUDGE_APPLICATION) {
        struct wg_bytes batch = frame->batch;
        if (canon->keeps_values) {
            entry->values = sim_must_realloc(entry->values, entry->bytes);
            batch.ptr = memcpy(entry->values, batch.ptr, batch.len);
        }
        entry->readable = judge_batch_read(batch, keep_record, entry);
    }
    return entry;
}

static struct judge_entry *candidate(struct judge_entry **head, wg_term term, uint32_t checksum) {
    struct judge_entry *entry = head == NULL ? NULL : *head;
    while (entry != NULL && (entry->term != term || entry->checksum != checksum)) {
        entry = entry->next;
    }
    return entry;
}

static inline struct judge_entry *add_candidate(struct sim_judges *b, wg_node_id node,
                                                wg_partition_id p, struct judge_entry **head,
                                                const struct judge_frame *frame, uint64_t chain) {
    struct judge_entry *entry = decode(judge_canon(b, p), frame, !b->setup->raft_only);
    entry->chain = chain;
    entry->identity = 0;
    entry->next = *head;
    *head = entry;
    if (frame->kind == JUDGE_CONFIGURATION && entry->readable) {
        judge_membership_written(b, p, frame);
    }
    if (node != WG_NODE_NONE) {
        judge_pace_written(b, node, p, entry);
        judge_tell_written(b, node, p, entry);
    }
    return entry;
}

struct judge_entry *judge_canon_offer_next(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                                           const struct judge_frame *frame, uint64_t chain) {
    struct judge_entry **head = judge_deque_push_blank(&judge_canon(b, p)->candidates);
    *head = NULL;
    return add_candidate(b, node, p, head, frame, chain);
}

/* A deposed leader goes by its own entry, although another one is committed at that index. */
static void note_late_configuration(struct sim_judges *b, wg_partition_id p,
                                    const struct judge_frame *frame) {
    const struct judge_canon_entry *committed = judge_canon_at(judge_canon(b, p), frame->index);
    if (committed != NULL && committed->term != frame->term && judge_frame_checksum_ok(frame)) {
        judge_membership_written(b, p, frame);
    }
}

bool judge_canon_offer(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                       const struct judge_frame *frame, uint64_t chain) {
    struct judge_canon *canon = judge_canon(b, p);
    wg_index last = judge_canon_last(canon);
    if (frame->index <= last || frame->index - last > FARTHEST_CANDIDATE) {
        canon->passed_over = canon->passed_over || frame->index > last;
        if (frame->kind == JUDGE_CONFIGURATION) {
            note_late_configuration(b, p, frame);
        }
        return false;
    }
    struct judge_entry *known =
        candidate(judge_canon_candidates(canon, frame->index), frame->term, frame->checksum);
    if (known != NULL) {
        known->chain = known->chain == chain ? chain : 0;
        return false;
    }
    while (canon->candidates.count < frame->index - last) {
        *(struct judge_entry **)judge_deque_push_blank(&canon->candidates) = NULL;
    }
    add_candidate(b, node, p, judge_canon_candidates(canon, frame->index), frame, chain);
    return false;
}

/* --- commands from other partitions ---------------------------------------------------------- */

/* Once a newer leader writes, nothing that an older one adds can be committed. */
void sim_judges_command_written(struct sim_judges *judges, const struct wg_message *message,
                                wg_term term, wg_position position) {
    struct judge_deque *all = &judge_canon(judges, message->partition)->received;
    if (all->count == 0 || ((struct received *)judge_deque_at(all, all->count - 1))->term <= term) {
        *(struct received *)judge_deque_push_blank(all) = (struct received){
            term, position, ((const struct wg_command_message *)message)->origin};
    }
}

static void find_origin(struct judge_canon *canon, struct judge_entry *entry) {
    for (; canon->received.count > 0; judge_deque_pop_front(&canon->received, 1)) {
        const struct received *next = judge_deque_at(&canon->received, 0);
        bool is_same_term = next->term == entry->term;
        if (next->term > entry->term || (is_same_term && next->position > entry->lowest)) {
            return;
        }
        if (is_same_term && next->position == entry->lowest) {
            entry->origin = next->origin;
        }
    }
}

/* --- looking up ------------------------------------------------------------------------------ */

uint64_t judge_canon_chain(const struct judge_canon *canon, wg_index index) {
    const struct judge_canon_entry *entry = judge_canon_at(canon, index);
    if (entry != NULL) {
        return entry->chain;
    }
    return index + 1 == canon->first ? canon->chain_before : 0;
}

static struct judge_canon_reign *reign_at(const struct judge_canon *canon, uint32_t i) {
    return judge_deque_at(&canon->reigns, i);
}

wg_term judge_canon_committed_in(const struct judge_canon *canon, wg_index index) {
    uint32_t i = canon->reigns.count;
    while (i > 0 && reign_at(canon, i - 1)->first > index) {
        i--;
    }
    return i == 0 ? 0 : reign_at(canon, i - 1)->term;
}

/* --- taking entries in ----------------------------------------------------------------------- */

static void keep_meta(struct judge_canon *canon, const struct judge_record *record) {
    if (record->position <= canon->last_position) {
        return; /* judge positions says so */
    }
    if (record->position != canon->last_position + 1) {
        sim_paged_pop_front(&canon->records, canon->records.count);
        canon->first_position = record->position;
    }
    struct judge_canon_record *kept = sim_paged_push_blank(&canon->records);
    bool sourced = record->source >= 0 && record->source < record->position;
    *kept = (struct judge_canon_record){
        .key = record->key,
        .hash = record->hash,
        .back = sourced ? (uint32_t)(record->position - record->source) : 0,
        .record_type = record->record_type,
        .value_type = record->value_type,
        .intent = record->intent,
        .skip = record->skip};
    canon->last_position = record->position;
}

__attribute__((noinline))
static void tell_clients(const struct sim_judge_setup *setup, wg_partition_id p,
                         const struct judge_entry *entry) {
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        if (record->record_type == WG_EVENT) {
            struct wg_record event = {.position = record->position,
                                      .key = record->key,
                                      .timestamp_ms = record->timestamp_ms,
                                      .value_type = record->value_type,
                                      .intent = record->intent,
                                      .value = record->value};
            setup->committed(setup->committed_ctx, p, &event);
        }
    }
}

__attribute__((noinline))
static void note_scaling(struct sim_judges *b, const struct judge_record *first) {
    if (first->value_type == WG_VT_SCALE && first->record_type == WG_EVENT &&
        first->target > judge_current_partitions(b) && first->target <= b->partition_count) {
        b->added_partitions = (uint32_t)first->target - judge_initial_partitions(b);
    }
}

__attribute__((noinline))
static void tell_judges(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    struct judge_canon *canon = judge_canon(b, p);
    judge_tell_new_entry(b, p, entry);
    if (entry->kind == JUDGE_CONFIGURATION) {
        judge_membership_committed(b, p, entry);
    } else if (b->setup->spare_partitions > 0 && entry->count > 0) {
        note_scaling(b, entry->records);
    }
    for (uint32_t i = 0; i < entry->count; i++) {
        keep_meta(canon, &entry->records[i]);
    }
    judge_pace_entry(b, p, entry);
    judge_finished_entry(b, p, entry);
    sim_pages_unpin_all(); /* no checker holds a row between entries */
    judge_tell_entry(b, p, entry);
    judge_tell_progress(b, p);
    for (uint32_t i = 0; i < entry->count; i++) {
        judge_tell_record(b, p, &entry->records[i]);
    }
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        judge_ledger_advance(b, p, e);
    }
}

/* The next one in the canonical log, whose digest is `chain` with it. */
static inline void add(struct sim_judges *b, wg_partition_id p, struct judge_canon *canon,
                       uint64_t chain, const struct judge_entry *entry) {
    struct judge_canon_entry *kept = sim_paged_push_blank(&canon->entries);
    kept->chain = chain;
    kept->term = entry->term;
    kept->checksum = entry->checksum;
    kept->count = entry->count;
    /* Judges that are told look it up. */
    kept->highest = entry->highest > canon->last_position ? entry->highest : canon->last_position;
    if (b->setup->raft_only) {
        canon->last_position = kept->highest;
        return;
    }
    judge_heard_keep(b, p, entry);
    tell_judges(b, p, entry);
    if (b->setup->committed != NULL) {
        tell_clients(b->setup, p, entry);
    }
    kept->highest = canon->last_position;
}

static inline uint64_t chain_with(uint64_t chain, const struct judge_entry *entry) {
    return judge_chain_next(chain, entry->index, entry->term, entry->checksum);
}

/* Entries from `first` on are announced by a replica of this term. */
static void note_reign(struct judge_canon *canon, wg_index first, wg_term term) {
    uint32_t count = canon->reigns.count;
    if (count > 0 && reign_at(canon, count - 1)->term == term) {
        return;
    }
    struct judge_canon_reign *reign = judge_deque_push(&canon->reigns);
    *reign = (struct judge_canon_reign){first, term};
}

void judge_canon_again(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry,
                       wg_term committed_in) {
    struct judge_canon *canon = judge_canon(b, p);
    note_reign(canon, entry->index, committed_in);
    add(b, p, canon, chain_with(judge_canon_chain(canon, entry->index - 1), entry), entry);
}

/* Makes everything up to `index` canonical as it stands on `node`'s disk. */
static void adopt(struct sim_judges *b, wg_node_id node, wg_partition_id p, wg_index index) {
    struct judge_canon *canon = judge_canon(b, p);
    const struct judge_mirror *mirror = judge_mirror(b, node, p);
    note_reign(canon, judge_canon_last(canon) + 1, mirror->term);
    uint64_t chain = judge_canon_chain(canon, judge_canon_last(canon));
    for (wg_index i = judge_canon_last(canon) + 1; i <= index; i++) {
        const struct judge_mirror_frame *frame = judge_mirror_at(mirror, i);
        struct judge_entry **all = judge_canon_candidates(canon, judge_canon_last(canon) + 1);
        struct judge_entry *entry =
            frame == NULL ? NULL : candidate(all, frame->term, frame->checksum);
        if (entry == NULL) {
            judge_tell_unstored(b, node, p, index, i);
            return;
        }
        struct judge_entry *waited = *all;
        judge_deque_pop_front(&canon->candidates, 1);
        canon->committed += b->setup->raft_only ? 1 : entry->count;
        chain = chain_with(chain, entry);
        find_origin(canon, entry);
        add(b, p, canon, chain, entry);
        release_candidates(canon, waited);
    }
}

/* --- claims ---------------------------------------------------------------------------------- */

enum held { HELD, HELD_BUT_OWN_SYNC, NOT_HELD };

static inline bool is_durable_in(const struct judge_mirror *mirror, wg_index index,
                                 const struct judge_mirror_frame *claimed) {
    const struct judge_mirror_frame *frame = judge_mirror_at(mirror, index);
    bool sound = mirror->damaged == 0 || mirror->damaged > index;
    return frame != NULL && sound && mirror->durable >= index && frame->term == claimed->term &&
           frame->checksum == claimed->checksum;
}

/* Whether that replica has the claimer's entry `index` durable. */
static bool has_durable(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                        wg_index index, const struct judge_mirror_frame *claimed) {
    if (is_durable_in(judge_mirror(b, node, p), index, claimed)) {
        return true;
    }
    const struct judge_replica *replica = judge_replica(b, node, p);
    return replica->snapshot.valid && replica->snapshot.index >= index;
}

/* A leader that has missed a forced change can still receive the acknowledgement of a replica that
 * has since been deleted. membership-change checks that the survivors keep the entry. */
__attribute__((noinline))
static bool had_until_forced_out(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                                 wg_index index, const struct judge_mirror_frame *claimed) {
    const struct judge_replica_membership *replica = judge_replica_membership(b, node, p);
    return judge_membership(b, p)->current.is_forced && replica->is_removed &&
           (is_durable_in(replica->deleted_log, index, claimed) ||
            replica->deleted_snapshot >= index);
}

static enum held examine(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                         wg_index index, uint32_t *ret_holders) {
    const struct judge_mirror_frame *claimed = judge_mirror_at(judge_mirror(b, node, p), index);
    const struct wg_partition_options *members = judge_members_at(b, node, p);
    uint32_t holders = 0;
    for (uint32_t i = 0; i < members->member_count && claimed != NULL; i++) {
        bool has = members->members[i] < b->setup->brokers &&
                   (has_durable(b, members->members[i], p, index, claimed) ||
                    (judge_members_change(b) &&
                     had_until_forced_out(b, members->members[i], p, index, claimed)));
        holders |= (uint32_t)has << i;
    }
    *ret_holders = holders;
    if (claimed == NULL || sim_is_quorum(members, holders)) {
        return HELD; /* without an entry `adopt` complains */
    }
    uint32_t with_own = holders | sim_member_bit(members, node);
    return sim_is_quorum(members, with_own) ? HELD_BUT_OWN_SYNC : NOT_HELD;
}

/* Takes the claim in, makes it wait, or complains and takes it in. */
__attribute__((noinline))
static void weigh(struct sim_judges *b, wg_node_id node, wg_partition_id p, wg_index index,
                  bool may_wait) {
    struct judge_replica *replica = judge_replica(b, node, p);
    uint32_t holders;
    enum held held = examine(b, node, p, index, &holders);
    if (held == HELD_BUT_OWN_SYNC && may_wait) {
        replica->waiting_since = replica->waiting == 0 ? b->now : replica->waiting_since;
        replica->waiting = index;
        judge_canon(b, p)->awaits_sync = true;
        return;
    }
    replica->waiting = 0;
    if (held != HELD) {
        judge_tell_undurable(b, node, p, index, sim_set_size(holders));
    }
    adopt(b, node, p, index);
    judge_tell_announced(b, node, p, index);
}

void judge_canon_settle(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    struct judge_replica *replica = judge_replica(b, node, p);
    if (replica->waiting != 0) {
        weigh(b, node, p, replica->waiting, false);
    }
}

static void __attribute__((noinline)) weigh_waiting(struct sim_judges *b, wg_partition_id p) {
    judge_canon(b, p)->awaits_sync = false;
    const struct wg_partition_options *members = judge_members(b, p);
    for (uint32_t i = 0; i < members->member_count; i++) {
        wg_node_id node = members->members[i];
        if (node < b->setup->brokers && judge_replica(b, node, p)->waiting != 0) {
            weigh(b, node, p, judge_replica(b, node, p)->waiting, true);
        }
    }
}

void judge_canon_synced(struct sim_judges *b, wg_partition_id p) {
    if (judge_canon(b, p)->awaits_sync) {
        weigh_waiting(b, p);
    }
}

void judge_canon_commit(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    wg_partition_id p = claim->partition;
    struct judge_replica *replica = judge_replica(b, node, p);
    wg_index index = claim->a;
    /* A later job of the claimer: the sync of the earlier one is over. */
    if (replica->waiting != 0 && b->now > replica->waiting_since) {
        judge_canon_settle(b, node, p);
    }
    replica->commit = index > replica->commit ? index : replica->commit;
    if (index > judge_canon_last(judge_canon(b, p))) {
        weigh(b, node, p, index > replica->waiting ? index : replica->waiting, true);
    } else {
        judge_tell_announced(b, node, p, index);
    }
}

void judge_canon_forget(struct judge_canon *canon, wg_index index, wg_position position) {
    if (index > canon->first) {
        wg_index last = judge_canon_last(canon);
        index = index <= last ? index : last;
        canon->chain_before = judge_canon_chain(canon, index - 1);
        sim_paged_pop_front(&canon->entries, (uint32_t)(index - canon->first));
        canon->first = index;
        while (canon->reigns.count > 1 && reign_at(canon, 1)->first <= index) {
            judge_deque_pop_front(&canon->reigns, 1);
        }
    }
    if (position > canon->first_position && canon->records.count > 0) {
        wg_position drop = position - canon->first_position;
        uint32_t most = canon->records.count - 1;
        uint32_t count = drop < most ? (uint32_t)drop : most;
        sim_paged_pop_front(&canon->records, count);
        canon->first_position += count;
    }
}
