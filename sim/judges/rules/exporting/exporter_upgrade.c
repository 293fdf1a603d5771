/* Checker exporter-upgrade: the rule at the end says what it demands.
 *
 * Builds are numbered by the upgrade that brought them; the first is 0. Metadata is old for a build
 * until that build, or a later one, has stored some in the partition.
 * Sound: an open call may fail for a while because the sink is away, so only a build that has not
 * opened with old metadata since is reported, and only at the end. It must have failed without a
 * fault of a sink, because an exporter that is disabled during such a fault never tries again; and
 * twice, if it opened after the metadata was lost. A build that also fails without old metadata has
 * another problem, which liveness reports.
 * Evidence: facts BROKER_START, PLUGIN_CALL (open, with its metadata), PLUGIN_RETURN, PLUGIN_ACK,
 * FAULT_BEGIN, FAULT_END.
 * Memory: 96 bytes per partition and exporter. */
#include "sim/judges/rule.h"

#include <stdio.h>

#define SHOWN_BYTES 40u
#define CONCLUSIVE_FAILURES 2u

struct handover {
    wg_time called_at;       /* the last open call with old metadata began */
    wg_time explained_until; /* calls that began before may have met a fault of a sink */
    int32_t faults;          /* those that are active */
    uint32_t writer;   /* the newest build that has stored metadata */
    bool has_metadata; /* some build has */
    bool fails_anyway; /* a new build last failed to open without old metadata too */
    bool reported;
    bool lost;         /* since the last failure, the old metadata is gone */
    uint32_t reader;   /* the newest build that has opened with old metadata */
    uint32_t opening;  /* bit per member: its open call has old metadata */
    uint32_t failing;  /* the build whose last `failures` open calls had old metadata and failed */
    uint32_t failures;
    uint32_t unexplained; /* those of the failures that no fault of a sink explains */
    wg_node_id node;
    char shown[SHOWN_BYTES + 4];
};

static struct handover *handover_of(const struct sim_judges *b, wg_partition_id p, uint64_t e) {
    return judge_state(b, RULE_EXPORTER_UPGRADE, judge_stream_number(b, p, (uint32_t)e));
}

static uint32_t build_after(const struct sim_judges *b, uint32_t upgrades, uint64_t exporter) {
    while (upgrades > 0 && b->setup->upgraded[upgrades - 1] != (int32_t)exporter) {
        upgrades--;
    }
    return upgrades;
}

static uint32_t build_of(const struct sim_judges *b, const struct sim_fact *fact) {
    return build_after(b, b->brokers[fact->node].upgrades, fact->b);
}

bool sim_judges_metadata_is_old(const struct sim_judges *judges, wg_node_id node,
                                wg_partition_id partition, uint32_t exporter) {
    return handover_of(judges, partition, exporter)->writer <
           build_after(judges, judges->brokers[node].upgrades, exporter);
}

static uint32_t member_bit(const struct sim_judges *b, const struct sim_fact *fact) {
    return 1u << (judge_seat(b, fact->partition, fact->node) % 32);
}

static void on_started(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->node < b->setup->brokers) {
        b->brokers[fact->node].upgrades = (uint32_t)fact->d;
    }
}

__attribute__((cold, noinline))
static void note_metadata(struct sim_judges *b, const struct sim_fact *fact) {
    struct handover *own = handover_of(b, fact->partition, fact->b);
    own->has_metadata = true;
    own->writer = build_of(b, fact) > own->writer ? build_of(b, fact) : own->writer;
}

__attribute__((cold, noinline))
static void note_open(struct sim_judges *b, const struct sim_fact *fact) {
    struct handover *own = handover_of(b, fact->partition, fact->b);
    own->opening &= ~member_bit(b, fact);
    if (fact->len == 0 ||
        !sim_judges_metadata_is_old(b, fact->node, fact->partition, (uint32_t)fact->b)) {
        return;
    }
    own->opening |= member_bit(b, fact);
    own->called_at = b->now;
    const unsigned char *bytes = fact->ptr;
    uint32_t len = fact->len < SHOWN_BYTES ? fact->len : SHOWN_BYTES;
    for (uint32_t i = 0; i < len; i++) {
        own->shown[i] = (char)(bytes[i] >= ' ' && bytes[i] <= '~' ? bytes[i] : '?');
    }
    snprintf(own->shown + len, sizeof own->shown - len, "%s", len < fact->len ? "..." : "");
}

__attribute__((cold, noinline))
static void on_fault(struct sim_judges *b, const struct sim_fact *fact) {
    if (b->setup->is_sink_fault == NULL || !b->setup->is_sink_fault((uint32_t)fact->b)) {
        return;
    }
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
            struct handover *own = handover_of(b, p, e);
            if (fact->more != 0 && fact->more != e + 1) {
                continue; /* it is aimed at another exporter */
            }
            own->faults += fact->kind == SIM_FACT_FAULT_BEGIN ? 1 : own->faults > 0 ? -1 : 0;
            own->explained_until = b->now + JUDGE_AFTERMATH;
        }
    }
}

static bool met_sink_fault(const struct handover *own) {
    return own->faults > 0 || own->called_at < own->explained_until;
}

__attribute__((cold, noinline))
static void note_opened(struct sim_judges *b, const struct sim_fact *fact) {
    struct handover *own = handover_of(b, fact->partition, fact->b);
    uint32_t build = build_of(b, fact);
    bool is_old = (own->opening & member_bit(b, fact)) != 0;
    if (build == 0 || build < own->failing) {
        return;
    }
    if (is_old) {
        judge_weigh(b, RULE_EXPORTER_UPGRADE);
    }
    if ((fact->c & 0xff) == WG_PLUGIN_OK) {
        own->reader = is_old && build > own->reader ? build : own->reader;
        own->failures = is_old || build > own->failing ? 0 : own->failures;
        own->lost = true;
        own->fails_anyway = false;
    } else if (is_old) {
        own->failures = build == own->failing ? own->failures + 1 : 1;
        own->unexplained = (own->failures > 1 ? own->unexplained : 0) + !met_sink_fault(own);
        own->lost = false;
        own->failing = build;
        own->node = fact->node;
    } else {
        own->fails_anyway = true;
    }
}

static void on_ack(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->len > 0 && b->setup->upgrade_count > 0) {
        note_metadata(b, fact);
    }
}

static void on_call(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c == WG_PLUGIN_OPEN && b->setup->upgrade_count > 0) {
        note_open(b, fact);
    }
}

static void on_return(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c >> 8 == WG_PLUGIN_OPEN && b->setup->upgrade_count > 0) {
        note_opened(b, fact);
    }
}

static bool has_only_failed(const struct handover *own) {
    return own->failures > 0 && own->reader < own->failing;
}

static void report(struct sim_judges *b, wg_partition_id p, uint32_t e) {
    struct handover *own = handover_of(b, p, e);
    if (!has_only_failed(own) || own->fails_anyway || own->reported ||
        own->unexplained < (own->lost ? CONCLUSIVE_FAILURES : 1)) {
        return;
    }
    own->reported = true;
    judge_violate(b, RULE_EXPORTER_UPGRADE, sim_reason("old-metadata-unreadable"),
                  SIM_BLAME_PLUGIN, p, (int32_t)e,
                  "the new build of exporter %s cannot open with the metadata that its predecessor "
                  "stored (`%s`): %u open call%s failed, the last on broker %u",
                  judge_exporter_id(b, e), own->shown, own->failures,
                  own->failures == 1 ? "" : "s", own->node);
}

void sim_judges_report_failed_upgrades(struct sim_judges *judges) {
    uint32_t exporters = judges->setup->exporter_count;
    for (uint32_t i = 0; i < judges->setup->partition_count * exporters; i++) {
        report(judges, i / exporters + 1, i % exporters);
    }
}

static void on_finish(struct sim_judges *b) {
    sim_judges_report_failed_upgrades(b);
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        uint32_t newest = build_after(b, b->setup->upgrade_count, e);
        bool has_metadata = false, was_given = false, is_undecided = false;
        for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
            const struct handover *own = handover_of(b, p, e);
            has_metadata |= own->has_metadata;
            was_given |= own->reader == newest || own->reported;
            is_undecided |= has_only_failed(own) && !own->reported;
        }
        sim_judges_not_checked_because(
            b, SIM_UNCHECKED_METADATA_UNREAD, (int32_t)e,
            "the new build never opened with its predecessor's metadata",
            newest > 0 && has_metadata && (!was_given || is_undecided));
    }
}

/* What a build has shown before a restore still counts. */
static void inherit(void *state, void *old) {
    struct handover *own = state;
    *own = *(const struct handover *)old;
    own->lost = true;
}

const struct judge_rule judge_exporter_upgrade_rule = {
    .id = "exporter-upgrade",
    .demand = "A new build of an exporter opens with the metadata that its predecessor stored.",
    .scope = "Exporters that store metadata and get a new build in an `upgrade` step. A build that "
             "opens but misreads the metadata is caught only by its effects on other invariants.",
    .blame = "plugin",
    .copies = JUDGE_PER_STREAM,
    .bytes = sizeof(struct handover),
    .inherit = inherit,
    .on = {.fact[SIM_FACT_BROKER_START] = on_started,
           .fact[SIM_FACT_FAULT_BEGIN] = on_fault,
           .fact[SIM_FACT_FAULT_END] = on_fault,
           .fact[SIM_FACT_PLUGIN_ACK] = on_ack,
           .fact[SIM_FACT_PLUGIN_CALL] = on_call,
           .fact[SIM_FACT_PLUGIN_RETURN] = on_return,
           .finish = on_finish},
};
