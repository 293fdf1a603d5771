/* Judge exporter-isolation: the rule at the end says what it demands.
 *
 * An exporter that an operator enabled as a copy of another one has that one's as well.
 * Sound: metadata is stored in the exporter's row together with its position, and copied only from
 * the leader's row of the same exporter; nobody but the plugin makes it.
 * Evidence: facts PLUGIN_ACK (ptr=metadata), PLUGIN_CALL open (ptr=metadata); the rows of state
 * files from facts DISK_WRITE (snapfile.h).
 * Memory: 16 bytes per acknowledgement with new metadata above the rollback horizon. */
#include "sim/judges/rule.h"
#include "sim/judges/snapfile.h"

#define KEPT_TEXTS 64u

struct metadata {
    uint64_t digest;
    wg_position position;
};

struct texts {
    struct sim_paged_deque acknowledged; /* struct metadata, in the order in which they came */
};

static void release(void *state) {
    sim_paged_free(&((struct texts *)state)->acknowledged);
}

static struct texts *texts_of(const struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    struct texts *texts = judge_state(b, RULE_EXPORTER_ISOLATION,
                                      judge_stream_number(b, p, exporter));
    texts->acknowledged.elem = sizeof(struct metadata);
    return texts;
}

static uint64_t digest_of(const void *ptr, uint32_t len) {
    return (uint64_t)len << 32 | judge_crc32c(ptr, len);
}

static bool knows(const struct texts *texts, uint64_t digest) {
    for (uint32_t i = texts->acknowledged.count; i > 0; i--) {
        const struct metadata *text = sim_paged_at(&texts->acknowledged, i - 1);
        if (text->digest == digest) {
            return true;
        }
    }
    return false;
}

/* The exporter of that partition, or of another one, that acknowledged this; NULL = nobody. */
static const char *owner_of(const struct sim_judges *b, uint64_t digest, wg_partition_id *ret_p) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
            if (knows(texts_of(b, p, e), digest)) {
                *ret_p = p;
                return judge_exporter_id(b, e);
            }
        }
    }
    return NULL;
}

__attribute__((noinline))
static void check(struct sim_judges *b, wg_node_id node, wg_partition_id p, uint32_t exporter,
                  uint64_t digest, const char *reason, const char *where) {
    judge_weigh(b, RULE_EXPORTER_ISOLATION);
    if (knows(texts_of(b, p, exporter), digest)) {
        return;
    }
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        if (judge_enabled_copied(b, exporter, e) && knows(texts_of(b, p, e), digest)) {
            return;
        }
    }
    wg_partition_id other = 0;
    const char *owner = owner_of(b, digest, &other);
    judge_violate(b, RULE_EXPORTER_ISOLATION, sim_reason(reason), SIM_BLAME_ENGINE, p,
                  (int32_t)exporter,
                  "broker %u: the metadata %s exporter %s was acknowledged by %s (partition %u), "
                  "not by this exporter and partition",
                  node, where, judge_exporter_id(b, exporter), owner != NULL ? owner : "nobody",
                  other);
}

static void on_ack(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->ptr == NULL || fact->len == 0 || !judge_knows(b, fact->node, fact->partition) ||
        fact->b >= b->setup->exporter_count) {
        return;
    }
    struct texts *texts = texts_of(b, fact->partition, (uint32_t)fact->b);
    uint64_t digest = digest_of(fact->ptr, fact->len);
    struct sim_paged_deque *all = &texts->acknowledged;
    struct metadata *last = all->count == 0 ? NULL : sim_paged_edit(all, all->count - 1);
    if (last != NULL && last->digest == digest) {
        last->position = (wg_position)fact->c;
        return;
    }
    *(struct metadata *)sim_paged_push(all) = (struct metadata){digest, (wg_position)fact->c};
}

static void on_call(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c != WG_PLUGIN_OPEN || !judge_knows(b, fact->node, fact->partition) ||
        fact->b >= b->setup->exporter_count || fact->ptr == NULL || fact->len == 0) {
        return;
    }
    check(b, fact->node, fact->partition, (uint32_t)fact->b, digest_of(fact->ptr, fact->len),
          "foreign-metadata-delivered", "passed to");
}

static void on_rows(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                                 const struct judge_snapshot_state *state) {
    for (uint32_t i = 0; state != NULL && i < state->count; i++) {
        const struct judge_exporter_row *row = &state->exporters[i];
        uint32_t exporter = judge_exporter_number(b, row->id);
        if (exporter < b->setup->exporter_count && row->metadata.len > 0) {
            check(b, node, p, exporter, digest_of(row->metadata.ptr, row->metadata.len),
                  "foreign-metadata-in-snapshot", "stored in a snapshot for");
        }
    }
}

/* Snapshots of the backup hold what was acknowledged before it. */
static void inherit(void *state, void *old) {
    struct texts texts = *(struct texts *)old;
    *(struct texts *)old = *(struct texts *)state;
    *(struct texts *)state = texts;
}

static void on_forget(struct sim_judges *b, wg_partition_id p, wg_position below) {
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        struct sim_paged_deque *all = &texts_of(b, p, e)->acknowledged;
        while (all->count > KEPT_TEXTS &&
               ((const struct metadata *)sim_paged_at(all, 1))->position < below) {
            sim_paged_pop_front(all, 1);
        }
    }
}

const struct judge_rule judge_exporter_isolation_rule = {
    .id = "exporter-isolation",
    .demand =
        "Metadata that an exporter stores with the broker is returned only to that exporter, in "
        "the same partition.",
    .scope =
        "All non-empty metadata, when exporters open and in snapshots. An exporter that was "
        "enabled as a copy of another one also has that exporter's metadata.",
    .copies = JUDGE_PER_STREAM,
    .bytes = sizeof(struct texts),
    .release = release,
    .inherit = inherit,
    .on = {.fact[SIM_FACT_PLUGIN_CALL] = on_call,
           .fact[SIM_FACT_PLUGIN_ACK] = on_ack,
           .snapshot_rows = on_rows,
           .forget = on_forget},
};
