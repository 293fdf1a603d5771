/* Judge replay-equal: the rule at the end says what it demands.
 *
 * In detail: claims PROCESSED of positions whose follow-up batch is committed. What a leader
 * computed counts only if the committed batch of that command is of that leader's term: a batch
 * that was lost is made again by the next leader, with other timestamps and so another state, and
 * the leader that lost it throws its state away. Within one term only one node leads, and it
 * handles a command once; if a batch of its term is committed, so are all its earlier ones, so
 * nothing lost hides in its state. A follower replays committed entries only, so its claims always
 * count.
 * Sound: applying an event depends on the event and the state alone; the state hash leaves out rows
 * that belong to the replica (exporter positions).
 * Evidence: claims PROCESSED (a=position, b=hash, c=mode) and TRANSITION/ROLE (the leader's term);
 * the term of the committed batch from facts DISK_WRITE.
 * Memory: 24 bytes per command above the rollback horizon, 32 per processed and uncommitted one. */
#include "sim/judges/rule.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RECENT 4u /* commands: a follower is seldom further behind */

struct known {
    wg_position source;
    uint64_t hash;
    wg_node_id node; /* whose claim it was first; WG_NODE_NONE = no claim yet */
    uint32_t unused;
};

struct ahead { /* what a leader computed and nobody has committed yet */
    wg_position source;
    uint64_t hash;
    wg_term term;
    wg_node_id node;
    uint32_t unused;
};

struct replays {
    struct sim_paged_deque known; /* struct known, in order of source */
    struct judge_deque ahead; /* struct ahead */
    bool has_differed;
    struct {
        uint32_t violation; /* its number + 1; 0 = none */
        wg_node_id nodes[2];
    } unnamed; /* the first difference, until its row is known */
};

static void release(void *state) {
    struct replays *replays = state;
    sim_paged_free(&replays->known);
    judge_deque_free(&replays->ahead);
}

static struct replays *replays_of(const struct sim_judges *b, wg_partition_id p) {
    struct replays *replays = judge_state(b, RULE_REPLAY_EQUAL, p - 1);
    replays->known.elem = sizeof(struct known);
    replays->ahead.elem = sizeof(struct ahead);
    return replays;
}

static struct known *find_known(struct replays *replays, wg_position source) {
    uint32_t high = replays->known.count;
    uint32_t low = high > RECENT ? high - RECENT : 0;
    if (low > 0 && ((const struct known *)sim_paged_at(&replays->known, low))->source > source) {
        low = 0;
    }
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        const struct known *known = sim_paged_at(&replays->known, middle);
        if (known->source < source) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    if (low == replays->known.count) {
        return NULL;
    }
    struct known *known = sim_paged_edit(&replays->known, low);
    return known->source == source ? known : NULL;
}

/* By the time a hash is compared, one of the replicas has often moved on. So the row is looked up
 * when both have next processed the same commands. */
static void __attribute__((noinline)) name_row(struct sim_judges *b, wg_partition_id p) {
    struct replays *replays = replays_of(b, p);
    const wg_node_id *nodes = replays->unnamed.nodes;
    if (judge_replica(b, nodes[0], p)->processed != judge_replica(b, nodes[1], p)->processed) {
        return;
    }
    struct wg_bytes files[2];
    struct judge_snapshot_state states[2];
    bool readable = true;
    for (uint32_t i = 0; i < 2; i++) {
        files[i] = b->setup->probe.state_file(b->setup->probe.ctx, nodes[i], p);
        readable = judge_snapshot_state_read(files[i], &states[i]) && readable;
    }
    if (readable && states[0].processed == states[1].processed) {
        char row[JUDGE_ROW_TEXT];
        struct sim_violation *violation = &b->violations[replays->unnamed.violation - 1];
        size_t len = strlen(violation->message);
        snprintf(
            violation->message + len, sizeof violation->message - len, "%s",
            judge_state_difference(states[0].shared, nodes[0], states[1].shared, nodes[1], row));
        replays->unnamed.violation = 0;
    }
    free((void *)(uintptr_t)files[0].ptr);
    free((void *)(uintptr_t)files[1].ptr);
}

static void compare(struct sim_judges *b, wg_partition_id p, struct known *known, wg_node_id node,
                    uint64_t hash, const char *how) {
    if (known->node == WG_NODE_NONE) {
        known->node = node;
        known->hash = hash;
        return;
    }
    judge_weigh(b, RULE_REPLAY_EQUAL);
    if (known->hash == hash) {
        return;
    }
    struct replays *replays = replays_of(b, p);
    uint32_t before = b->violation_count;
    judge_violate(b, RULE_REPLAY_EQUAL, sim_reason_position("state-differs", known->source),
                  SIM_BLAME_ENGINE, p, -1,
                  "broker %u has a different state than broker %u after %s command %lld", node,
                  known->node, how, (long long)known->source);
    if (!replays->has_differed && b->violation_count > before &&
        b->setup->probe.state_file != NULL) {
        replays->has_differed = true;
        replays->unnamed.violation = b->violation_count;
        replays->unnamed.nodes[0] = node;
        replays->unnamed.nodes[1] = known->node;
    }
}

static void after_processed(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    (void)node;
    if (replays_of(b, claim->partition)->unnamed.violation != 0) {
        name_row(b, claim->partition);
    }
}

/* Settles what leaders claimed for this command and for those before it. */
static void settle_ahead(struct sim_judges *b, wg_partition_id p, struct replays *replays,
                         struct known *known, wg_term term) {
    uint32_t kept = 0;
    for (uint32_t i = 0; i < replays->ahead.count; i++) {
        struct ahead *ahead = judge_deque_at(&replays->ahead, i);
        if (ahead->source == known->source && ahead->term == term) {
            compare(b, p, known, ahead->node, ahead->hash, "processing");
        }
        if (ahead->source > known->source) {
            *(struct ahead *)judge_deque_at(&replays->ahead, kept++) = *ahead;
        }
    }
    judge_deque_pop_back(&replays->ahead, replays->ahead.count - kept);
}

static void on_entry(struct sim_judges *b, wg_partition_id p,
                            const struct judge_entry *entry) {
    struct replays *replays = replays_of(b, p);
    wg_position source = entry->count == 0 ? WG_POSITION_NONE : entry->records[0].source;
    if (source < 0 || source >= entry->lowest) {
        return;
    }
    uint32_t count = replays->known.count;
    const struct known *last = count == 0 ? NULL : sim_paged_at(&replays->known, count - 1);
    if (last != NULL && last->source >= source) {
        return; /* once has complained */
    }
    struct known *known = sim_paged_push(&replays->known);
    known->source = source;
    known->node = WG_NODE_NONE;
    settle_ahead(b, p, replays, known, entry->term);
}

static void on_processed(struct sim_judges *b, wg_node_id node,
                                const struct wg_claim *claim) {
    struct replays *replays = replays_of(b, claim->partition);
    wg_position source = (wg_position)claim->a;
    struct known *known = find_known(replays, source);
    if (claim->c != 0) {
        if (known != NULL) {
            compare(b, claim->partition, known, node, claim->b, "replaying");
        }
        return;
    }
    wg_term term = judge_replica(b, node, claim->partition)->processing_term;
    if (known == NULL) {
        struct ahead *ahead = judge_deque_push(&replays->ahead);
        *ahead = (struct ahead){source, claim->b, term, node, 0};
    }
}

/* Up to the checkpoint the restored replicas must come to the states that there were. */
static void inherit(void *state, void *old) {
    struct replays *replays = state;
    for (uint32_t i = 0; i < replays->known.count; i++) {
        const struct known *known = sim_paged_at(&replays->known, i);
        const struct known *before = find_known(old, known->source);
        if (before != NULL) {
            *(struct known *)sim_paged_edit(&replays->known, i) = *before;
        }
    }
}

static void on_forget(struct sim_judges *b, wg_partition_id p, wg_position below) {
    struct replays *replays = replays_of(b, p);
    uint32_t drop = 0;
    while (drop < replays->known.count &&
           ((const struct known *)sim_paged_at(&replays->known, drop))->source < below) {
        drop++;
    }
    sim_paged_pop_front(&replays->known, drop);
}

const struct judge_rule judge_replay_equal_rule = {
    .id = "replay-equal",
    .demand =
        "After the same command, every replica has the same state, whether it processed the "
        "command or replayed its results.",
    .scope =
        "Every command whose results are committed. Results that a leader lost before their commit "
        "do not count.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct replays),
    .release = release,
    .inherit = inherit,
    .on = {.claim_before[WG_CLAIM_PROCESSED] = on_processed,
           .claim[WG_CLAIM_PROCESSED] = after_processed,
           .entry = on_entry,
           .forget = on_forget},
};
