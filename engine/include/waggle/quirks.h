/* Quirks: what Zeebe does differently from its documents, or from a careful reading of the
 * protocol, each as a switch with a name. sim/world/spec/quirk_releases.c says which releases have
 * each one, and docs/reference/quirks.md what it costs. */
#ifndef WAGGLE_QUIRKS_H
#define WAGGLE_QUIRKS_H

#include <stdbool.h>
#include <stdint.h>

/* name of the enumerator, name in scenarios, what Zeebe does */
#define WG_QUIRK_MAP(X)                                                                            \
    X(EMPTY_LOG_VOTES, "empty-log-votes",                                                          \
      "with an empty log after a snapshot, voters accept any candidate and candidates send 0,0")   \
    X(COMPACTED_TERM, "compacted-index-compares-first-entry",                                      \
      "a compacted previous index is compared with the first remaining entry")                     \
    X(KEPT_CHUNK_ID, "aborted-install-keeps-chunk-id",                                             \
      "the last chunk id survives an aborted install; that chunk is then acknowledged, not "       \
      "stored")                                                                                    \
    X(LATE_CHUNK_ABORTS, "late-chunk-aborts-install",                                              \
      "a duplicate of an earlier chunk discards the chunks received so far")                       \
    X(INSTALL_BY_ID, "install-resumes-by-id",                                                      \
      "chunks of two senders are mixed when their snapshots have the same id")                     \
    X(UNFLUSHED_HEARTBEAT, "heartbeat-acknowledges-unflushed",                                     \
      "an empty append acknowledges entries that were found at startup and never flushed")         \
    X(STORAGE_ERROR_ENDS_REPLICA, "storage-error-ends-replica",                                    \
      "a flush, term or vote that cannot be stored makes the replica inactive until a restart")    \
    X(FAILING_LEADER_FIRST, "failing-leader-campaigns-first",                                      \
      "a leader that could not write keeps its priority, and wins again while others could lead")  \
    X(DAMAGED_SNAPSHOT_EMPTY, "damaged-snapshot-starts-empty",                                     \
      "an empty log after a corrupt snapshot is treated as an interrupted install: the replica "   \
      "starts empty")                                                                              \
    X(DIRECTOR_STAYS_DOWN, "director-stays-down",                                                  \
      "a failed configure, open or timer stops all exporters until the role changes; that role "   \
      "change then fails too")                                                                     \
    X(PAUSED_RECORD_GOES_ON, "paused-record-goes-on",                                              \
      "a pause does not stop the record in flight: its retries continue")                          \
    X(RESUME_MAKES_ZERO, "resume-makes-zero",                                                      \
      "resume after a soft pause without acknowledgements turns position -1 into 0")               \
    X(LAST_ACK_WINS, "last-ack-wins",                                                              \
      "of the acknowledgements during a soft pause the last one counts, not the highest")          \
    X(METADATA_FORGOTTEN, "remembered-metadata-forgotten",                                         \
      "an acknowledgement without metadata during a soft pause drops the previous metadata")       \
    X(ACKS_REVERSED, "acks-of-one-call-reversed",                                                  \
      "acknowledgements made in one call are applied in reverse order")                            \
    X(HARD_PAUSE_FREEZES, "hard-after-soft-pause-freezes",                                         \
      "after soft pause, pause and resume, exporters keep running but their positions never "      \
      "advance")                                                                                   \
    X(SOFT_PAUSE_STALLS, "soft-after-hard-pause-stalls",                                           \
      "after pause and then soft pause, nothing is exported until the next commit")                \
    X(PAUSE_FILE_NOT_CUT, "pause-file-not-truncated",                                              \
      "soft pause and then pause leaves PAUSEDAUSED on disk, so the partition's next start fails") \
    X(PAUSE_UNSAVED_IS_OK, "unsaved-pause-is-ok",                                                  \
      "a pause that could not be persisted still returns OK, and takes effect at the next role "   \
      "change")                                                                                    \
    X(FULL_DISK_STOPS_REPLAY, "full-disk-stops-replay",                                            \
      "below the processing watermark replay pauses too, and rejected append requests do not "     \
      "advance the commit index, so a replica that starts in that state takes no snapshot and "    \
      "never compacts its log")                                                                    \
    X(IDLE_LEADER_NO_SNAPSHOT, "idle-leader-takes-no-snapshot",                                    \
      "a new leader takes its first snapshot only after the next commit, so it takes none while "  \
      "idle or on a full disk")                                                                    \
    X(LOCK_ACCEPTS_SAME_NODE, "lock-accepts-same-node",                                            \
      "the lock file names a node, not a process: a broker starts although its old process still " \
      "runs on the same directory")                                                                \
    X(FROZEN_UNION, "union-filter-frozen",                                                         \
      "records that no exporter accepted when the director started are also skipped for an "       \
      "exporter that is enabled later")                                                            \
    X(ENABLED_AT_MINUS_ONE, "enabled-exporter-pins-log",                                           \
      "an exporter enabled at run time stays at -1 until it acknowledges, which blocks log "       \
      "compaction")                                                                                \
    X(ENABLE_MISSES_IN_FLIGHT, "enabled-copy-misses-in-flight",                                    \
      "an exporter initialised from another never receives the records that one had in flight")    \
    X(ZOMBIE_ROW, "close-acknowledgement-revives-row",                                             \
      "an acknowledgement in close, while the exporter is being disabled, recreates its deleted "  \
      "state")                                                                                     \
    X(BROADCAST_REVIVES, "broadcast-revives-disabled",                                             \
      "a follower applies every exporter state that the leader distributes, including that of "    \
      "disabled exporters and of earlier enablings")                                               \
    X(CLOSES_UNOPENED, "disable-closes-unopened",                                                  \
      "disabling closes the instances of followers, which were never opened")                      \
    X(DISABLE_STARTS_RECORD_OVER, "disable-hands-record-out-again",                                \
      "disabling one exporter redelivers the record in flight to the exporters before it")         \
    X(RETURNED_STAYS_DISABLED, "returned-exporter-stays-disabled",                                 \
      "an exporter that was removed from the configuration and added back stays disabled until "   \
      "an operator enables it")                                                                    \
    X(CORRELATES_AGAIN, "repeated-correlate-is-refused",                                           \
      "a correlation that is retried after a lost response is rejected, and another instance of "  \
      "the process receives the message too")                                                      \
    X(EXPORTING_ANSWERS_OK, "exporting-always-answers-ok",                                         \
      "requests that pause or resume exporting always return 200; the real status is in the body") \
    X(COPIES_AFTER_REMOVAL, "copy-of-disabled-starts-empty",                                       \
      "an exporter initialised from one that is disabled by the time it starts begins at -1")      \
    X(ENABLED_IN_RECORD, "enabled-gets-record-under-way",                                          \
      "an exporter that is enabled while a record is being retried is opened at once and "         \
      "receives that record too")                                                                  \
    X(OPEN_TRIED_AGAIN, "failed-open-is-tried-again",                                              \
      "a failed open is retried on the same instance while the other exporters wait; the "         \
      "director does not fail")                                                                    \
    X(CLOSE_UNOPENED, "unopened-exporters-are-closed",                                             \
      "instances that were configured but never opened are closed: the one validated at broker "   \
      "startup, and those of followers when their role ends")                                      \
    X(BACK_OFF_STAYS, "disable-leaves-back-off",                                                   \
      "disabling a failing exporter does not cancel its retry backoff, so the others receive "     \
      "nothing until it expires")                                                                  \
    X(RESERVED_LATE, "backup-reserves-late",                                                       \
      "a backup reserves its snapshot only after listing the store, by which time a newer "        \
      "snapshot may have replaced it")                                                             \
    X(BACKUP_SKIPS_EXPORTERS, "backup-ignores-exporters",                                          \
      "a backup may contain a snapshot whose exporter positions are beyond the checkpoint, so "    \
      "exporters skip records after a restore")                                                    \
    X(BACKUP_UNSEEN, "backup-vanishes-unlisted",                                                   \
      "a backup that begins while the store cannot be listed leaves no trace, and its id cannot "  \
      "be reused")                                                                                 \
    X(BACKUP_UNFINISHED, "unfinished-backup-stays",                                                \
      "a leader that creates a checkpoint for the second time leaves its predecessor's "           \
      "unfinished backup in progress")                                                             \
    X(ONLY_LATEST_FAILS, "only-latest-backup-fails",                                               \
      "a new leader marks only the latest of a former leader's unfinished backups as failed")      \
    X(BACKUP_FAILS_OTHER, "refused-backup-fails-other",                                            \
      "a backup that finds its id already in use marks the existing backup as failed, even if it " \
      "is complete")                                                                               \
    X(UNREADY_NEVER_CAMPAIGNS, "unready-replica-never-campaigns",                                  \
      "a restarted follower campaigns only after a leader has confirmed its entries, even if no "  \
      "other replica can win")                                                                     \
    X(JOINER_VOTES_AT_ONCE, "joiner-votes-at-once",                                                \
      "a joining replica counts towards the majority before it has caught up, and a leaving one "  \
      "votes until it is removed")

enum wg_quirk {
#define WG_QUIRK_ENUM(name, text, what) WG_QUIRK_##name,
    WG_QUIRK_MAP(WG_QUIRK_ENUM)
#undef WG_QUIRK_ENUM
    WG_QUIRK_COUNT
};

/* The quirk's bit in wg_node_options.quirks. */
static inline uint64_t wg_quirk_bit(enum wg_quirk quirk) { return (uint64_t)1 << (unsigned)quirk; }
#define WG_ALL_QUIRKS (((uint64_t)1 << WG_QUIRK_COUNT) - 1)

/* Its name in scenarios, and one sentence; never NULL for quirk < WG_QUIRK_COUNT. */
const char *wg_quirk_name(enum wg_quirk quirk);
const char *wg_quirk_effect(enum wg_quirk quirk);
/* Number of the quirk called `name`, or -1. */
int wg_quirk_find(const char *name);

#endif
