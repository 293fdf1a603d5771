/* Record flow, beside the way: decides when this replica takes a snapshot of its state and what log
 * index it stands for. What it persists bounds what raft may compact.
 *
 * One run: id from P (processed) and E (lowest exporter position) -> checkpoint of the state ->
 * W (last written), read after the checkpoint so that it covers everything in it -> on a leader
 * wait until W is committed -> log flushed up to there -> persist -> tell raft the new bound.
 *
 * Invariants
 * - The snapshot of a leader holds no effect of a record that is not committed: results are written
 *   to the state before they are committed, and another leader may never know them.
 * - The id's index is below the entry that holds min(P, E): the processor and every exporter find
 *   in the log, or directly behind it, where they left off.
 * - With continuous backups it is also below the checkpoint of the newest confirmed backup.
 * - One run at a time; a tick during one is skipped. */
#include "snapshot/snapshot_director.h"

#include "seams/backup_row.h"
#include "waggle/base/assert.h"

#define TIMER_PERIOD 0u

struct wg_snapshot_director {
    struct wg_env *env;
    wg_partition_id partition;
    struct wg_log *log;
    struct wg_state *state;
    struct wg_snapshots *snapshots;
    const struct wg_stream_positions *positions;
    wg_term term; /* led in by the replica; 0 = it follows */
    const struct wg_node_options *options;

    bool armed;
    wg_time next_run;
    wg_index commit; /* highest heard of since creation; 0 = none */

    struct wg_state_checkpoint *checkpoint; /* of the run that waits; NULL = none */
    struct wg_snapshot_id id;
    wg_position last_written;
    uint64_t state_bytes;
};

struct wg_snapshot_director *
wg_snapshot_director_new(struct wg_env *env, const struct wg_node_options *options,
                         wg_partition_id partition, struct wg_log *log, struct wg_state *state,
                         struct wg_snapshots *snapshots,
                         const struct wg_stream_positions *positions, wg_term term) {
    WG_ASSERT(env, options->snapshot_period > 0);
    struct wg_snapshot_director *director = wg_alloc(env, sizeof *director);
    *director = (struct wg_snapshot_director){.env = env,
                                              .partition = partition,
                                              .log = log,
                                              .state = state,
                                              .snapshots = snapshots,
                                              .positions = positions,
                                              .term = term,
                                              .options = options};
    return director;
}

static void end_run(struct wg_snapshot_director *director) {
    if (director->checkpoint != NULL) {
        wg_state_checkpoint_free(director->checkpoint);
        director->checkpoint = NULL;
    }
}

void wg_snapshot_director_free(struct wg_snapshot_director *director) {
    if (director != NULL) {
        if (director->checkpoint != NULL) {
            wg_met(director->env, WG_MET_SNAPSHOT_DROPPED);
        }
        end_run(director);
        wg_free(director->env, director, sizeof *director);
    }
}

bool wg_snapshot_director_committed(struct wg_snapshot_director *director, wg_index commit) {
    if (commit > director->commit) {
        director->commit = commit;
    }
    return wg_snapshot_director_waits(director);
}

bool wg_snapshot_director_waits(const struct wg_snapshot_director *director) {
    return director->checkpoint != NULL;
}

/* --- when ------------------------------------------------------------------------------------- */

static void arm_at(struct wg_snapshot_director *director, wg_time at) {
    director->next_run = at;
    wg_emit_timer(director->env, director->partition, WG_ACTOR_SNAPSHOT, TIMER_PERIOD, at);
}

/* First run after whole minutes in [1 min, period), so that replicas do not all do it at once. */
static void arm_first(struct wg_snapshot_director *director) {
    wg_time delay = director->options->snapshot_period;
    if (delay > WG_MINUTE) {
        uint32_t choices = (uint32_t)((delay - 1) / WG_MINUTE);
        uint32_t choice = director->env->ops->choose(director->env, director->partition,
                                                     WG_CHOOSE_SNAPSHOT_PHASE, choices);
        delay = (1 + (wg_time)choice) * WG_MINUTE;
    }
    delay -= director->options->snapshot_head_start;
    delay += delay <= 0 ? director->options->snapshot_period : 0;
    director->armed = true;
    arm_at(director, director->env->now + delay);
}

/* From the end of this job on: what held it up, or how long it took, moves all later runs. */
static void arm_next(struct wg_snapshot_director *director) {
    wg_time period = director->options->snapshot_period;
    arm_at(director, director->env->now + director->env->cost + period);
}

/* --- what ------------------------------------------------------------------------------------- */

/* The entry before the one that holds `position`, or NULL. */
static const struct wg_log_entry *entry_before(const struct wg_log *log, wg_position position) {
    wg_index index = wg_log_index_of_position(log, position);
    return index == 0 ? NULL : wg_log_entry(log, index - 1);
}

/* An exporter whose row is not there yet, or is that of the time before it was enabled anew, has
 * taken nothing: services are installed one after the other, and a snapshot may fall in between. */
static wg_position lowest_exported(const struct wg_snapshot_director *director) {
    const struct wg_node_options *options = director->options;
    for (uint32_t i = 0; i < options->exporter_count; i++) {
        struct wg_exporter_setting setting = wg_setting_of(options, i);
        struct wg_exporter_row row;
        if ((setting.enabled || setting.held) &&
            (!wg_exporter_row_get(director->state, options->exporters[i].id, &row) ||
             row.metadata_version < setting.version)) {
            return WG_POSITION_NONE;
        }
    }
    return wg_exporter_rows_lowest(director->state);
}

/* The id of a snapshot taken now; false = there is nothing to take, or no index for it. */
static bool next_id(const struct wg_snapshot_director *director, struct wg_snapshot_id *ret_id) {
    const struct wg_snapshot_id *latest = wg_snapshots_latest(director->snapshots);
    wg_position processed = director->positions->last_processed;
    wg_position exported = lowest_exported(director);
    if (processed == WG_POSITION_NONE) {
        return false;
    }
    struct wg_snapshot_id id = {.processed = processed, .exported = exported};
    if (latest != NULL) {
        id.index = latest->index;
        id.term = latest->term;
    }
    if (exported == WG_POSITION_NONE) {
        /* Some exporter has taken nothing yet. The log may not be cut further, but state is worth
         * keeping all the same: restarts would have to replay everything. */
        id.exported = 0;
        *ret_id = id;
        return true;
    }
    wg_position needed = exported < processed ? exported : processed;
    if (director->options->backup.continuous) {
        wg_position backed_up = wg_backup_row_get(director->state);
        if (backed_up == WG_POSITION_NONE) {
            *ret_id = id;
            return true;
        }
        needed = backed_up < needed ? backed_up : needed;
    }
    const struct wg_log_entry *entry = entry_before(director->log, needed);
    if (entry != NULL) {
        id.index = entry->index;
        id.term = entry->term;
    } else if (latest == NULL) {
        return false;
    }
    /* Else it is compacted or was never received: the latest snapshot's place holds. */
    *ret_id = id;
    return true;
}

static bool is_known(const struct wg_snapshot_director *director, const struct wg_snapshot_id *id) {
    const struct wg_snapshot_id *latest = wg_snapshots_latest(director->snapshots);
    return latest != NULL && wg_snapshot_id_compare(id, latest) == 0;
}

/* Whether record `position`, as this replica wrote it, is committed as far as the director has heard.
 * A leader whose close is held up may see the next leader's record of the same position committed in
 * place of its own. */
static bool is_committed(const struct wg_snapshot_director *director, wg_position position) {
    wg_index at = wg_log_last_index(director->log);
    if (at > director->commit) {
        at = director->commit;
    }
    const struct wg_log_entry *entry = wg_log_entry(director->log, at);
    while (entry != NULL && entry->kind != WG_ENTRY_APPLICATION) {
        entry = wg_log_entry(director->log, entry->index - 1);
    }
    if (entry == NULL || entry->highest < position) {
        return false;
    }
    const struct wg_log_entry *holder =
        wg_log_entry(director->log, wg_log_index_of_position(director->log, position));
    return holder == NULL || holder->term <= director->term; /* NULL: compacted */
}

/* The log must hold durably what the snapshot counts as processed and written. Raft flushes before
 * it announces a commit, so usually it does. Not flushing then matters: what this job syncs is
 * durable only when it ends, and raft, which runs beside it, would take it as done at once. A state
 * from a received snapshot can be ahead of the commit index; the log is not flushed for it either.
 * If a crash then leaves a log that ends before the new snapshot, raft resets the log. */
static wg_status flush_log(struct wg_snapshot_director *director) {
    wg_position needed = director->id.processed;
    if (director->last_written > needed) {
        needed = director->last_written;
    }
    wg_index index = wg_log_index_of_position(director->log, needed);
    bool flushed = wg_log_last_flushed(director->log) >= index;
    return flushed || index > director->commit ? WG_OK : wg_log_flush(director->log);
}

static void allow_compaction(struct wg_snapshot_director *director) {
    wg_emit_post(director->env, director->partition, WG_ACTOR_RAFT, WG_POST_SNAPSHOT_PERSISTED,
                 true, wg_snapshots_compaction_bound(director->snapshots), 0, NULL);
}

static void persist(struct wg_snapshot_director *director) {
    struct wg_env *env = director->env;
    wg_time per_kib = director->options->costs.snapshot_per_kib;
    wg_charge(env, per_kib * (wg_time)(director->state_bytes / 1024));
    wg_status status = flush_log(director);
    if (status == WG_OK) {
        status = wg_snapshots_persist(director->snapshots, &director->id, director->checkpoint,
                                      director->last_written);
    }
    end_run(director);
    if (status != WG_OK) {
        wg_met(env, WG_MET_SNAPSHOT_FAILED);
        /* What a finished backup has released may be the space that this snapshot needed. */
        wg_snapshots_remove_released(director->snapshots);
    }
    allow_compaction(director);
}

static void persist_when_committed(struct wg_snapshot_director *director) {
    bool wait = director->term != 0 && director->last_written != WG_POSITION_NONE;
    if (!wait || is_committed(director, director->last_written)) {
        persist(director);
    }
}

static void run(struct wg_snapshot_director *director) {
    struct wg_snapshot_id id;
    if (director->checkpoint != NULL) {
        wg_met(director->env, WG_MET_SNAPSHOT_BUSY);
        return;
    }
    if (wg_snapshots_exporter_hold(director->snapshots).blocks_snapshots ||
        !next_id(director, &id)) {
        return;
    }
    if (is_known(director, &id)) {
        wg_met(director->env, WG_MET_SNAPSHOT_NO_NEWS);
        /* A disk error or a backup may have stopped the last compaction, and a replica with a full
         * disk has nothing new until it has compacted. */
        wg_snapshots_remove_released(director->snapshots);
        allow_compaction(director);
        return;
    }
    wg_charge(director->env, director->options->costs.snapshot_base);
    if (id.exported == 0) {
        wg_met(director->env, WG_MET_SNAPSHOT_UNACKED);
    }
    director->id = id;
    director->state_bytes = wg_state_bytes(director->state);
    director->checkpoint = wg_state_checkpoint_take(director->state);
    director->last_written = director->positions->last_written;
    persist_when_committed(director);
    if (director->checkpoint != NULL) {
        wg_met(director->env, WG_MET_SNAPSHOT_WAITS);
    }
}

/* --- events ----------------------------------------------------------------------------------- */

/* Not what the director before this one had armed. */
static bool is_due(const struct wg_snapshot_director *director) {
    return director->armed && director->env->now >= director->next_run;
}

static void on_post(struct wg_snapshot_director *director, uint32_t what, uint64_t value) {
    if (what == WG_POST_WAKE && !director->armed) {
        arm_first(director);
    } else if (what == WG_POST_COMMIT) {
        director->commit = value > director->commit ? value : director->commit;
        if (director->checkpoint != NULL) {
            persist_when_committed(director);
        }
    } else if (what == WG_POST_TAKE_SNAPSHOT) {
        run(director);
    }
}

void wg_snapshot_director_step(struct wg_snapshot_director *director,
                               const struct wg_event *event) {
    WG_ASSERT(director->env, event->actor == WG_ACTOR_SNAPSHOT);
    if (event->kind == WG_EVENT_POST) {
        on_post(director, event->u.post.what, event->u.post.value);
    } else if (event->kind == WG_EVENT_TIMER && event->u.timer == TIMER_PERIOD &&
               is_due(director)) {
        run(director);
        arm_next(director);
    }
}
