/* Judge export-position, in detail: a replica's stored position of an exporter never falls while
 * its state lives; it moves by an acknowledgement only as far as the plugin acknowledged, by a
 * distribution only as far as some replica already was, never beyond the committed log; and a
 * director starts at a position that the live state or the replica's latest persisted snapshot
 * justifies.
 *
 * An exporter that was enabled anew begins anew: at -1, or as a copy of the one that the operator
 * named. One that was deleted keeps its version: when it returns, it starts at -1, or at its
 * position in a snapshot whose state was copied before the deletion.
 *
 * Scope: per exporter and replica; a new director may start over, and then the start is judged: it
 * is the live position, or -1 without a snapshot that has one, or lies between the exported
 * position of the latest snapshot (which is the lowest of all exporters) and the highest position
 * its row can have had when the snapshot was persisted.
 * Sound: the state is rebuilt from the latest snapshot or kept; rows only move forward in it. What
 * the plugin itself acknowledged too early is ack-soundness, not this.
 * Evidence: claims EXPORTER_POSITION, EXPORTER_START, EXPORTER_REMOVED, SNAPSHOT,
 * SNAPSHOT_RECEIVED, checked against facts PLUGIN_ACK and the committed log.
 * Memory: 120 bytes per replica and exporter. */
#include "sim/judges/rule.h"

enum cause { BY_ACK = 1, BY_SKIP = 2, BY_DISTRIBUTION = 3, BY_INIT = 4 };
enum { NOT_CONFIGURED = 2 }; /* and the log is not held for it */

/* The positions that a snapshot can hold for an exporter. */
struct range {
    bool none;
    wg_position lowest, highest;
};

struct row {
    struct range loaded; /* at the last transition: a snapshot may arrive before the start */
    bool starts;         /* no start has followed that transition */
    bool live;
    bool deleted; /* by this process, for an exporter that it lacks; no start has followed */
    uint64_t version;   /* of the metadata that it was started under last */
    wg_position version_since; /* the last committed position when that version started */
    wg_time started;    /* last */
    uint32_t source;    /* by the replica's setting: its number + 1, 0 = none */
    uint64_t snapshot_version;
    bool in_doubt;      /* the latest snapshot is another's, who may not have had the exporter */
    bool in_snapshot, in_previous;
    bool kept;          /* nothing has happened since its last start that discards the live state */
    bool follows;       /* that start was on a follower, and no transition has followed */
    wg_time offered;    /* when a snapshot was last sent to the replica; 0 = never */
    wg_position position;          /* of the live state */
    wg_position snapshot_highest;  /* highest that the latest snapshot can hold */
    wg_position previous_highest;  /* and the one before, if the latest is lost with its job */
    wg_position acked;             /* highest acknowledgement since its last start */
    wg_position unclaimed; /* in the last snapshot file, valid although no claim has named it */
};

static struct row *row_of(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                          uint32_t exporter) {
    uint32_t replica = judge_replica_number(b, node, p);
    return judge_state(b, RULE_EXPORT_POSITION, replica * b->setup->exporter_count + exporter);
}

/* Highest position that any replica has or had in its state for this exporter. */
static wg_position highest_anywhere(const struct sim_judges *b, wg_partition_id p,
                                    uint32_t exporter) {
    return judge_ledger(b, p, exporter)->stored_highest;
}

static void complain(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim,
                     const char *reason, const char *what, wg_position other) {
    /* Quirks can reset an exporter that was enabled again, or move one without a position to 0. */
    bool fits_quirk = claim->kind == WG_CLAIM_EXPORTER_START ? claim->d > 0 : claim->b == 0;
    judge_violate(b, RULE_EXPORT_POSITION,
                  JUDGE_WHERE(sim_reason_position(reason, (wg_position)claim->b),
                              judge_at_replica(node, claim->partition), b->now,
                              .except = fits_quirk ? 0 : SIM_BY(QUIRK)),
                  SIM_BLAME_ENGINE, claim->partition, (int32_t)claim->a,
                  "broker %u set the position of exporter %s to %lld, %s %lld", node,
                  judge_exporter_id(b, (uint32_t)claim->a), (long long)claim->b, what,
                  (long long)other);
}

/* An exporter that was enabled anew begins at -1 or as a copy of another one. */
static bool begins_anew(const struct sim_judges *b, const struct wg_claim *claim,
                        const struct row *row) {
    wg_position start = (wg_position)claim->b;
    bool newer = claim->kind == WG_CLAIM_EXPORTER_START &&
                 (claim->d > row->version || claim->d > row->snapshot_version);
    bool copied = start == WG_POSITION_NONE;
    for (uint32_t e = 0; newer && !copied && e < b->setup->exporter_count; e++) {
        copied = judge_enabled_copied(b, (uint32_t)claim->a, e) &&
                 start <= highest_anywhere(b, claim->partition, e);
    }
    return newer && copied;
}

static struct range range_of(const struct judge_snapshot *snapshot, const struct row *row) {
    bool stored = snapshot->valid && row->in_snapshot;
    wg_position lowest = snapshot->exported == WG_POSITION_MAX ? 0 : snapshot->exported;
    return (struct range){!stored || lowest <= 0 || row->in_doubt || row->deleted, lowest,
                          stored ? row->snapshot_highest : WG_POSITION_NONE};
}

static bool includes(struct range range, wg_position start) {
    return start == WG_POSITION_NONE ? range.none : start >= range.lowest && start <= range.highest;
}

static bool justified(const struct sim_judges *b, wg_node_id node, const struct wg_claim *claim,
                      const struct row *row) {
    const struct judge_snapshot *snapshot = &judge_replica(b, node, claim->partition)->snapshot;
    wg_position start = (wg_position)claim->b;
    return (row->live && start == row->position) || begins_anew(b, claim, row) ||
           includes(range_of(snapshot, row), start) ||
           (row->starts && includes(row->loaded, start));
}

/* Checked only if the exporter is enabled beside its source, so that both rows are known. */
static void check_copy(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim,
                       const struct row *row) {
    if (row->live || row->source == 0 || claim->d <= row->version) {
        return;
    }
    const struct row *source = row_of(b, node, claim->partition, row->source - 1);
    const struct judge_setting *own =
        judge_enabled_on(b, node, claim->partition, (uint32_t)claim->a);
    if (source->live && source->kept && source->started < own->since && own->version == claim->d &&
        judge_enabled_on(b, node, claim->partition, row->source - 1)->since < source->started &&
        (wg_position)claim->b != source->position) {
        complain(b, node, claim, "not-copied", "although it is a copy of an exporter at",
                 source->position);
    }
}

static void on_setting(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    if (claim->a < b->setup->exporter_count && claim->d <= b->setup->exporter_count) {
        struct row *row = row_of(b, node, claim->partition, (uint32_t)claim->a);
        row->source = (uint32_t)claim->d;
        /* As in on_started: a new process says only now that its exporter was deleted. */
        row->live = row->live && (claim->b != NOT_CONFIGURED || row->kept);
    }
}

static void begin(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim,
                  struct row *row) {
    bool discarded = row->kept && row->live && (wg_position)claim->b < row->position &&
                     claim->kind == WG_CLAIM_EXPORTER_START && claim->d == row->version &&
                     (row->offered == 0 || b->now - row->offered > WG_MINUTE);
    if (discarded) {
        complain(b, node, claim, "live-position-discarded", "although its live state had",
                 row->position);
    } else if (!justified(b, node, claim, row)) {
        const struct judge_snapshot *snapshot = &judge_replica(b, node, claim->partition)->snapshot;
        judge_violate(b, RULE_EXPORT_POSITION,
                      sim_reason_position("wrong-start-position", (wg_position)claim->b),
                      SIM_BLAME_ENGINE, claim->partition, (int32_t)claim->a,
                      "broker %u starts exporter %s at position %lld, which matches neither its "
                      "live state (%lld) nor its latest snapshot (%lld to %lld)",
                      node, judge_exporter_id(b, (uint32_t)claim->a), (long long)claim->b,
                      (long long)(row->live ? row->position : WG_POSITION_NONE),
                      (long long)(snapshot->valid ? snapshot->exported : WG_POSITION_NONE),
                      (long long)(row->in_snapshot ? row->snapshot_highest : WG_POSITION_NONE));
    }
    if (claim->kind == WG_CLAIM_EXPORTER_START) {
        struct judge_ledger *ledger = judge_ledger(b, claim->partition, (uint32_t)claim->a);
        check_copy(b, node, claim, row);
        row->started = b->now;
        /* A state that is loaded from an older snapshot makes the copy a second time. */
        bool is_new = claim->d > row->version || begins_anew(b, claim, row);
        bool copy = is_new && (wg_position)claim->b > ledger->stored_highest;
        ledger->stored_highest = copy ? (wg_position)claim->b : ledger->stored_highest;
        if (claim->d != row->version) {
            row->version_since = judge_canon(b, claim->partition)->last_position;
        }
        row->version = claim->d;
        row->deleted = row->starts = false;
        row->acked = WG_POSITION_NONE;
        row->kept = true;
        row->follows = judge_replica(b, node, claim->partition)->director == 2;
    }
    row->live = true;
    row->position = (wg_position)claim->b;
}

static void move(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim,
                 struct row *row) {
    struct judge_ledger *ledger = judge_ledger(b, claim->partition, (uint32_t)claim->a);
    wg_position to = (wg_position)claim->b;
    wg_position last = judge_canon(b, claim->partition)->last_position;
    wg_position highest = highest_anywhere(b, claim->partition, (uint32_t)claim->a);
    if (row->live && to < row->position) {
        complain(b, node, claim, "position-lowered", "below the previous position", row->position);
    } else if (claim->c == BY_ACK && to > row->acked) {
        complain(b, node, claim, "beyond-acknowledged", "although the exporter acknowledged only",
                 row->acked);
    } else if (claim->c == BY_DISTRIBUTION && to > highest) {
        complain(b, node, claim, "beyond-all-replicas", "although no replica was beyond", highest);
    } else if (claim->c == BY_SKIP && to > last) {
        complain(b, node, claim, "beyond-committed", "beyond the last committed record", last);
    }
    row->live = true;
    row->position = to;
    ledger->stored_highest = to > ledger->stored_highest ? to : ledger->stored_highest;
}

/* EXPORTER_START, EXPORTER_POSITION, EXPORTER_REMOVED. */
static void on_claim(struct sim_judges *b, wg_node_id node,
                               const struct wg_claim *claim) {
    if (claim->a >= b->setup->exporter_count) {
        return;
    }
    judge_weigh(b, RULE_EXPORT_POSITION);
    struct row *row = row_of(b, node, claim->partition, (uint32_t)claim->a);
    if (claim->kind == WG_CLAIM_EXPORTER_REMOVED) {
        /* A restore loses the settings, so the next enabling may repeat the row's version. */
        uint64_t version = judge_enabled_on(b, node, claim->partition, (uint32_t)claim->a)->version;
        row->version = version < row->version ? version : row->version;
        row->live = false;
        row->deleted = judge_enabled_on(b, node, claim->partition, (uint32_t)claim->a)->absent &&
                       judge_enabled_changed(b, claim->partition, (uint32_t)claim->a);
    } else if (claim->kind == WG_CLAIM_EXPORTER_START || claim->c == BY_INIT) {
        begin(b, node, claim, row);
    } else {
        move(b, node, claim, row);
    }
}

static void on_ack(struct sim_judges *b, const struct sim_fact *fact) {
    struct row *row = row_of(b, fact->node, fact->partition, (uint32_t)fact->b);
    row->acked = (wg_position)fact->c > row->acked ? (wg_position)fact->c : row->acked;
}

/* A follower that becomes leader keeps its state. Any other transition may load a snapshot. */
static void on_change(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    bool promoted = claim->kind == WG_CLAIM_TRANSITION && claim->a == WG_ROLE_LEADER;
    if (claim->kind == WG_CLAIM_ROLE &&
        judge_replica(b, node, claim->partition)->role != WG_ROLE_LEADER) {
        return;
    }
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        struct row *row = row_of(b, node, claim->partition, e);
        row->kept = row->kept && row->follows && promoted;
        row->follows = false;
        if (claim->kind == WG_CLAIM_TRANSITION) {
            row->loaded = range_of(&judge_replica(b, node, claim->partition)->snapshot, row);
            row->starts = true;
        }
    }
}

/* A replica that begins to receive a snapshot drops its state, even if the transfer fails. */
static void on_send(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    (void)node;
    for (uint32_t e = 0; e < b->setup->exporter_count && claim->b < b->broker_count; e++) {
        row_of(b, (wg_node_id)claim->b, claim->partition, e)->offered = b->now;
    }
}

/* The highest position that a row can have in a snapshot of the live state. A job of the director
 * may have moved the row and not ended yet, so that no claim tells; but no row is below the lowest
 * one. */
static wg_position highest_in(const struct row *row, const struct wg_claim *snapshot) {
    wg_position lowest = (wg_position)snapshot->d;
    wg_position own = row->unclaimed > 0 && row->unclaimed > row->position ? row->unclaimed
                                                                           : row->position;
    return lowest != WG_POSITION_MAX && lowest > own ? lowest : own;
}

/* Whether the exporter's filters have rejected all committed records after `from`, up to `to`. */
static bool rejects_all(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                        wg_position from, wg_position to) {
    const struct judge_canon *canon = judge_canon(b, p);
    bool rejects = from + 1 >= canon->first_position && to <= canon->last_position;
    for (wg_position at = from + 1; rejects && at <= to; at++) {
        rejects = !judge_ledger_takes(b, p, judge_ledger(b, p, exporter), at);
    }
    return rejects;
}

/* A running step may have earned a position. Until a new director has started, the state may also
 * have one from the previous snapshot that no claim has named. */
static void on_rows(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                    const struct judge_snapshot_state *state) {
    for (uint32_t e = 0; e < b->exporter_count; e++) {
        row_of(b, node, p, e)->unclaimed = 0;
    }
    for (uint32_t i = 0; state != NULL && i < state->count; i++) {
        uint32_t e = judge_exporter_number(b, state->exporters[i].id);
        if (e < b->exporter_count) {
            struct row *row = row_of(b, node, p, e);
            wg_position at = state->exporters[i].position;
            bool is_earned = row->live && at > row->position &&
                             (at <= judge_ledger_earned(b, node, p, e) ||
                              rejects_all(b, p, e, row->position, at));
            bool is_loaded = row->starts && includes(row->loaded, at);
            row->unclaimed = is_earned || is_loaded ? at : 0;
        }
    }
}

/* SNAPSHOT: its rows were read from the live state, now or before. RECEIVED: from another's. */
static void on_snapshot(struct sim_judges *b, wg_node_id node,
                                  const struct wg_claim *claim) {
    for (uint32_t e = 0; e < b->setup->exporter_count && !judge_is_overtaken(b, node, claim); e++) {
        struct row *row = row_of(b, node, claim->partition, e);
        bool received = claim->kind == WG_CLAIM_SNAPSHOT_RECEIVED;
        row->in_previous = row->in_snapshot;
        row->previous_highest = row->snapshot_highest;
        row->in_snapshot = received || row->live || row->deleted; /* perhaps only since the copy */
        row->snapshot_highest = received ? highest_anywhere(b, claim->partition, e)
                                         : highest_in(row, claim);
        row->in_doubt = (received && judge_enabled_changed(b, claim->partition, e)) || row->deleted;
        row->in_doubt |= !received && row->position == WG_POSITION_NONE; /* added after the copy */
        if (!row->in_snapshot && row->unclaimed > 0) {
            row->in_snapshot = row->in_doubt = true;
        }
        /* Its rows may have been read before the exporter was enabled anew. */
        bool later = (wg_position)claim->c <= row->version_since;
        row->snapshot_version = received || later || !row->live ? 0 : row->version;
    }
}

static void on_adopted(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        struct row *row = row_of(b, node, p, e);
        row->in_previous = row->in_snapshot;
        row->previous_highest = row->snapshot_highest;
        row->in_snapshot = true;
        row->snapshot_highest = highest_anywhere(b, p, e);
        row->in_doubt = judge_enabled_changed(b, p, e); /* taken or received, who knows */
    }
}

/* A process that does not know the exporter builds its state without it. */
static void on_started(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; fact->node < b->setup->brokers && p <= b->setup->partition_count;
         p++) {
        for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
            struct row *row = row_of(b, fact->node, p, e);
            row->live = row->live && !judge_enabled_on(b, fact->node, p, e)->dropped;
            row->deleted = row->kept = false;
        }
    }
}

static void on_revert(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        struct row *row = row_of(b, node, p, e);
        row->in_snapshot = row->in_previous;
        row->snapshot_highest = row->previous_highest;
    }
}

static void on_wiped(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        struct row *row = row_of(b, node, p, e);
        row->live = row->in_snapshot = row->in_previous = false;
        row->version = row->snapshot_version = 0;
    }
}

const struct judge_rule judge_export_position_rule = {
    .id = "export-position",
    .demand =
        "The position that a replica stores for an exporter never decreases. It advances only to a "
        "position that the exporter acknowledged or another replica already stored, and never "
        "beyond the committed log. A new director starts at the position in the live state, or in "
        "the latest snapshot if a restart, a lost leadership or a received snapshot has discarded "
        "that state.",
    .scope =
        "Every exporter on every replica. An exporter that was enabled again starts at -1, or at "
        "the position of the exporter that it copies.",
    .copies = JUDGE_PER_REPLICA_STREAM,
    .bytes = sizeof(struct row),
    .on = {.fact[SIM_FACT_BROKER_START] = on_started,
           .fact[SIM_FACT_PLUGIN_ACK] = on_ack,
           .claim[WG_CLAIM_EXPORTER_START] = on_claim,
           .claim[WG_CLAIM_EXPORTER_POSITION] = on_claim,
           .claim[WG_CLAIM_EXPORTER_REMOVED] = on_claim,
           .claim[WG_CLAIM_EXPORTER_SETTING] = on_setting,
           .claim[WG_CLAIM_SNAPSHOT] = on_snapshot,
           .claim[WG_CLAIM_SNAPSHOT_RECEIVED] = on_snapshot,
           .claim[WG_CLAIM_SNAPSHOT_SEND] = on_send,
           .claim[WG_CLAIM_TRANSITION] = on_change,
           .claim_before[WG_CLAIM_ROLE] = on_change,
           .claim_before[WG_CLAIM_SNAPSHOT_RECEIVED] = on_change,
           .snapshot_rows = on_rows,
           .adopted = on_adopted,
           .reverted = on_revert,
           .wiped = on_wiped},
};
