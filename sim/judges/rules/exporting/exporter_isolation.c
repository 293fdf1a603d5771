/* Checker exporter-isolation: the metadata that goes with a position is what the exporter last
 * stored up to that position.
 *
 * Each instance is followed from its opening: metadata holds from the position that it came with
 * until the next metadata. Instances repeat positions after a failover, so several values may be
 * right for one position.
 * Evidence: facts PLUGIN_ACK and PLUGIN_CALL (open); the rows of state files (snapfile.h).
 * Memory: 24 bytes per acknowledgement with new metadata, above the rollback horizon; all of them
 * if the cluster may be restored. */
#include "sim/base/memory.h"
#include "sim/judges/rule.h"
#include "sim/judges/snapfile.h"

#include <stdlib.h>

#define KEPT_SPANS 64u
#define EMPTY 0u

struct span {
    uint64_t digest;
    wg_position from, to; /* inclusive */
};

/* The instance on one broker. */
struct instance {
    struct judge_deque spans; /* that have no end yet; more than one if an ack may not count */
    uint32_t settled;         /* those behind it are from the call in progress */
    bool unsure;              /* whether the acknowledgements of that call count */
    bool open;
    uint64_t number;
    wg_position acked;
};

struct stream {
    struct sim_paged_deque ended; /* struct span */
    wg_position forgotten;        /* spans up to this position may be gone */
    struct instance *instances;   /* by broker */
    uint32_t brokers;
    bool has_stored; /* any metadata, ever */
};

static void release(void *state) {
    struct stream *stream = state;
    for (uint32_t i = 0; i < stream->brokers; i++) {
        judge_deque_free(&stream->instances[i].spans);
    }
    free(stream->instances);
    sim_paged_free(&stream->ended);
}

/* The backup's snapshots hold what was acknowledged before it. */
static void inherit(void *state, void *old) {
    struct stream stream = *(struct stream *)old;
    *(struct stream *)old = *(struct stream *)state;
    *(struct stream *)state = stream;
}

static struct stream *stream_of(const struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    struct stream *stream =
        judge_state(b, RULE_EXPORTER_ISOLATION, judge_stream_number(b, p, exporter));
    if (stream->instances == NULL) {
        stream->brokers = b->broker_count;
        stream->instances = sim_must_zeros(stream->brokers * sizeof *stream->instances);
        stream->ended.elem = sizeof(struct span);
    }
    return stream;
}

static uint64_t digest_of(const void *ptr, uint32_t len) {
    return len == 0 ? EMPTY : (uint64_t)len << 32 | judge_crc32c(ptr, len);
}

/* --- what was stored -------------------------------------------------------------------------- */

static void begin_span(struct instance *instance, uint64_t digest, wg_position from) {
    instance->spans.elem = sizeof(struct span);
    *(struct span *)judge_deque_push(&instance->spans) =
        (struct span){digest, from, WG_POSITION_MAX};
}

static void end_first_span(struct stream *stream, struct instance *instance, wg_position to) {
    struct span span = *(struct span *)judge_deque_at(&instance->spans, 0);
    span.to = to;
    *(struct span *)sim_paged_push(&stream->ended) = span;
    judge_deque_pop_front(&instance->spans, 1);
}

static void end_instance(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                         uint32_t exporter) {
    struct stream *stream = stream_of(b, p, exporter);
    struct instance *instance = &stream->instances[node];
    wg_position last = judge_canon(b, p)->last_position;
    last = last > instance->acked ? last : instance->acked;
    while (instance->spans.count > 0) {
        end_first_span(stream, instance, last);
    }
    *instance = (struct instance){.spans = instance->spans};
}

static void on_ack(struct sim_judges *b, const struct sim_fact *fact) {
    struct stream *stream = stream_of(b, fact->partition, (uint32_t)fact->b);
    struct instance *instance = &stream->instances[fact->node];
    const struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->b);
    const struct judge_slot *slot = &ledger->slots[fact->node];
    wg_position position = (wg_position)fact->c;
    bool counts = position > instance->acked && position > slot->stored;
    instance->acked = counts ? position : instance->acked;
    if (fact->len == 0 && fact->more == 0) {
        return;
    }
    uint64_t digest = digest_of(fact->ptr, fact->len);
    stream->has_stored = true;
    if (instance->spans.count == 1 &&
        ((struct span *)judge_deque_at(&instance->spans, 0))->digest == digest) {
        return;
    }
    /* In a soft pause, a skip that nobody sees may have passed a record that it did not take. */
    instance->unsure |= !judge_exporting_moves(b, fact->node, fact->partition) &&
                        (ledger->filters_more || !judge_ledger_was_offered(slot, position));
    if (counts) {
        begin_span(instance, digest, position);
    } else { /* it holds for no position, but is known as this exporter's */
        struct span none = {digest, position, position - 1};
        *(struct span *)sim_paged_push(&stream->ended) = none;
    }
}

/* The acknowledgements of a failed open or timer call are dropped. */
static void on_return(struct sim_judges *b, const struct sim_fact *fact) {
    struct stream *stream = stream_of(b, fact->partition, (uint32_t)fact->b);
    struct instance *instance = &stream->instances[fact->node];
    uint64_t kind = fact->c >> 8;
    if ((fact->c & 0xff) != WG_PLUGIN_OK && kind != WG_PLUGIN_EXPORT && kind != WG_PLUGIN_CLOSE) {
        instance->unsure = true;
        instance->acked = WG_POSITION_NONE;
    }
    for (uint32_t next = instance->settled; !instance->unsure && next < instance->spans.count;
         next = 1) {
        wg_position from = ((struct span *)judge_deque_at(&instance->spans, next))->from;
        for (; next > 0; next--) {
            end_first_span(stream, instance, from - 1);
        }
    }
    instance->settled = instance->spans.count;
    instance->unsure = false;
}

static void on_end(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; judge_knows(b, fact->node, p); p++) {
        for (uint32_t e = 0; e < b->exporter_count; e++) {
            end_instance(b, fact->node, p, e);
        }
    }
}

static void on_forget(struct sim_judges *b, wg_partition_id p, wg_position below) {
    for (uint32_t e = 0; e < b->exporter_count && !b->setup->restores; e++) {
        struct stream *stream = stream_of(b, p, e);
        while (stream->ended.count > KEPT_SPANS) {
            wg_position to = ((const struct span *)sim_paged_at(&stream->ended, 0))->to;
            if (to >= below) {
                break;
            }
            stream->forgotten = to > stream->forgotten ? to : stream->forgotten;
            sim_paged_pop_front(&stream->ended, 1);
        }
    }
}

/* --- what is handed back ---------------------------------------------------------------------- */

enum match { NEVER_STORED, FORGOTTEN, OTHER_POSITION, MATCHES };

struct search {
    uint64_t digest;
    wg_position position;
    enum match match;
    wg_position stored_at; /* OTHER_POSITION */
    bool any_stored;     /* by one of the exporters searched */
    uint64_t searched;     /* a bit per exporter */
};

static void compare(struct search *search, const struct span *span) {
    if (span->digest != search->digest) {
        return;
    }
    if (search->position >= span->from && search->position <= span->to) {
        search->match = MATCHES;
    } else if (search->match < OTHER_POSITION) {
        search->match = OTHER_POSITION;
        search->stored_at = span->from;
    }
}

/* Also searches the exporters that this one was enabled as a copy of. */
static void search_in(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                      struct search *search) {
    const struct stream *stream = stream_of(b, p, exporter);
    search->any_stored |= stream->has_stored;
    search->searched |= UINT64_C(1) << exporter;
    for (uint32_t node = 0; node < stream->brokers; node++) {
        const struct judge_deque *spans = &stream->instances[node].spans;
        for (uint32_t i = 0; i < spans->count; i++) {
            compare(search, judge_deque_at(spans, i));
        }
    }
    for (uint32_t i = stream->ended.count; i > 0 && search->match != MATCHES; i--) {
        compare(search, sim_paged_at(&stream->ended, i - 1));
    }
    if (search->match != MATCHES && search->position > 0 && search->position <= stream->forgotten) {
        search->match = FORGOTTEN;
    }
    for (uint32_t e = 0; e < b->exporter_count && search->match != MATCHES; e++) {
        if (judge_enabled_copied(b, exporter, e) && (search->searched >> e & 1) == 0) {
            search_in(b, p, e, search);
        }
    }
}

static void report_foreign(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                           uint32_t exporter, uint64_t digest, bool in_snapshot) {
    const char *owner = "nobody";
    wg_partition_id other = 0;
    for (uint32_t i = 0; i < b->partition_count * b->exporter_count && other == 0; i++) {
        struct search search = {.digest = digest, .position = -1, .searched = UINT64_MAX};
        search_in(b, i / b->exporter_count + 1, i % b->exporter_count, &search);
        if (search.match >= OTHER_POSITION) {
            owner = judge_exporter_id(b, i % b->exporter_count);
            other = i / b->exporter_count + 1;
        }
    }
    judge_violate(
        b, RULE_EXPORTER_ISOLATION,
        sim_reason(in_snapshot ? "foreign-metadata-in-snapshot" : "foreign-metadata-delivered"),
        SIM_BLAME_ENGINE, p, (int32_t)exporter,
        "broker %u: the metadata %s exporter %s was acknowledged by %s (partition %u), not by this "
        "exporter and partition",
        node, in_snapshot ? "stored in a snapshot for" : "passed to",
        judge_exporter_id(b, exporter), owner, other);
}

static void report_stale(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                         uint32_t exporter, const struct search *search, bool in_snapshot) {
    const char *where = in_snapshot ? "took a snapshot of" : "opened";
    const char *id = judge_exporter_id(b, exporter);
    if (search->digest == EMPTY) {
        judge_violate(b, RULE_EXPORTER_ISOLATION,
                      JUDGE_WHERE(sim_reason_position("metadata-lost", search->position),
                                  judge_at_replica(node, p), b->now),
                      SIM_BLAME_ENGINE, p, (int32_t)exporter,
                      "broker %u %s exporter %s at position %lld without the metadata that it had "
                      "stored",
                      node, where, id, (long long)search->position);
        return;
    }
    judge_violate(b, RULE_EXPORTER_ISOLATION,
                  JUDGE_WHERE(sim_reason_position("metadata-of-another-position", search->position),
                              judge_at_replica(node, p), b->now),
                  SIM_BLAME_ENGINE, p, (int32_t)exporter,
                  "broker %u %s exporter %s at position %lld with the metadata of position %lld, "
                  "which is not the last that it had stored by then",
                  node, where, id, (long long)search->position, (long long)search->stored_at);
}

__attribute__((noinline)) static void check(struct sim_judges *b, wg_node_id node,
                                            wg_partition_id p, uint32_t exporter,
                                            struct search search, bool in_snapshot) {
    if (search.digest == EMPTY && search.position <= 0) {
        return;
    }
    judge_weigh(b, RULE_EXPORTER_ISOLATION);
    search_in(b, p, exporter, &search);
    if (search.match == MATCHES || (search.digest == EMPTY && !search.any_stored)) {
        return;
    }
    if (search.match == FORGOTTEN) {
        judge_excuse(b, RULE_EXPORTER_ISOLATION,
                     "metadata from before the start of every log was not compared");
    } else if (search.match == NEVER_STORED && search.digest != EMPTY) {
        report_foreign(b, node, p, exporter, search.digest, in_snapshot);
    } else {
        report_stale(b, node, p, exporter, &search, in_snapshot);
    }
}

__attribute__((noinline)) static void on_open(struct sim_judges *b, const struct sim_fact *fact) {
    uint32_t exporter = (uint32_t)fact->b;
    struct instance *instance = &stream_of(b, fact->partition, exporter)->instances[fact->node];
    struct search given = {
        .digest = digest_of(fact->ptr, fact->len),
        .position = judge_ledger(b, fact->partition, exporter)->slots[fact->node].stored};
    check(b, fact->node, fact->partition, exporter, given, false);
    if (instance->open && instance->number == fact->a) {
        return; /* reopened */
    }
    end_instance(b, fact->node, fact->partition, exporter);
    begin_span(instance, given.digest, given.position);
    instance->settled = 1;
    instance->open = true;
    instance->number = fact->a;
    instance->acked = given.position;
}

static void on_call(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c == WG_PLUGIN_OPEN) {
        on_open(b, fact);
    } else if (fact->c == WG_PLUGIN_DESTROY) {
        end_instance(b, fact->node, fact->partition, (uint32_t)fact->b);
    }
}

static void on_rows(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                    const struct judge_snapshot_state *state) {
    for (uint32_t i = 0; state != NULL && i < state->count; i++) {
        const struct judge_exporter_row *row = &state->exporters[i];
        uint32_t exporter = judge_exporter_number(b, row->id);
        struct search stored = {.digest = digest_of(row->metadata.ptr, row->metadata.len),
                                .position = row->position};
        if (exporter < b->exporter_count) {
            check(b, node, p, exporter, stored, true);
        }
    }
}

const struct judge_rule judge_exporter_isolation_rule = {
    .id = "exporter-isolation",
    .demand = "The metadata that goes with an exporter's position is exactly what that exporter "
              "last stored in that partition, up to that position.",
    .scope = "Whenever an exporter opens, and in every snapshot. An exporter that was enabled as a "
             "copy of another one starts with that exporter's metadata.",
    .copies = JUDGE_PER_STREAM,
    .bytes = sizeof(struct stream),
    .release = release,
    .inherit = inherit,
    .on = {.fact[SIM_FACT_PLUGIN_CALL] = on_call,
           .fact[SIM_FACT_PLUGIN_RETURN] = on_return,
           .fact[SIM_FACT_PLUGIN_ACK] = on_ack,
           .fact[SIM_FACT_BROKER_END] = on_end,
           .snapshot_rows = on_rows,
           .forget = on_forget},
};
