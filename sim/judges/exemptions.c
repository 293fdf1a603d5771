/* Which recorded causes excuse which violations. A checker reports every deviation with its place
 * and period (JUDGE_WHERE), and this table decides. */
#include "sim/judges/rule.h"

#include <string.h>

#define MOST_REASONS 4U
#define QUIRK(name) (UINT64_C(1) << WG_QUIRK_##name)

#define DELAYS_RESPONSES (JUDGE_DELAYS_PROCESSING | SIM_BY(COMMIT_LAG))
#define DELAYS_DUE_WORK (DELAYS_RESPONSES | SIM_BY(CLOCK) | SIM_BY(COMMAND))
#define DELAYS_PEERS (DELAYS_DUE_WORK | JUDGE_LOAD | SIM_BY(PEER_FAULT) | JUDGE_MISSED_GOSSIP)
#define DELAYS_POSITIONS (JUDGE_DELAYS_EXPORTING | SIM_BY(POSITIONS_MESSAGE) | SIM_BY(COMMIT_LAG))
#define DELAYS_SETTINGS                                                                            \
    (SIM_BY(DOWN) | SIM_BY(SLOW) | JUDGE_DISK_CALLS | SIM_BY(SETTINGS_MESSAGE) |                   \
     SIM_BY(EXPORTER_CHANGE))

struct exemption {
    enum judge_rule_number rule;
    const char *reasons[MOST_REASONS]; /* none = all other reasons of that invariant */
    uint64_t causes;                   /* recorded at the place during the period, or as a mark */
    uint64_t marks;                    /* only as a mark on the very step or request */
    uint64_t quirks;
};

/* The first row that matches applies. */
static const struct exemption exemptions[] = {
    {RULE_COMMIT_PROGRESS, .causes = JUDGE_DELAYS_RAFT},
    {RULE_ELECTION_PROTOCOL, .causes = SIM_BY(DISK_ERROR)},
    {RULE_FOLLOWER_PROGRESS, {"commit-not-learned"}, .causes = JUDGE_DELAYS_RAFT},
    {RULE_FOLLOWER_PROGRESS, .causes = (JUDGE_DELAYS_SERVICES & ~SIM_BY(LEADER_CHANGE)) |
                                       SIM_BY(OVERLOAD) | SIM_BY(PAUSE) | SIM_BY(WATERMARK)},
    {RULE_LEADER_STABILITY,
     {"stepped-down-without-cause"},
     .causes = JUDGE_DELAYS_RAFT | SIM_BY(REBALANCE)},
    {RULE_LEADER_STABILITY,
     {"election-without-cause", "no-leader-elected"},
     .causes = JUDGE_DELAYS_RAFT | SIM_BY(NO_MAJORITY)},
    {RULE_LEADER_STABILITY, .causes = JUDGE_SLOWNESS | SIM_BY(CLUSTER_CHANGE)},
    {RULE_REPLICATION_PROGRESS,
     .causes = (JUDGE_DELAYS_RAFT & ~SIM_BY(OVERLOAD)) | SIM_BY(LEADER_CHANGE) | SIM_BY(CONFLICT)},
    {RULE_REPLICATION_PROTOCOL, .quirks = QUIRK(UNFLUSHED_HEARTBEAT)},

    {RULE_DISK_LEAKS,
     {"reservation-kept"},
     .causes = JUDGE_DELAYS_PROCESSING | SIM_BY(OVERLOAD) | SIM_BY(STORE)},
    {RULE_DISK_LEAKS, {"removed-file-open"}, .causes = SIM_BY(WIPED)},
    {RULE_DISK_LEAKS, .causes = SIM_BY(DISK_ERROR) | SIM_BY(CORRUPTED)},
    {RULE_DISK_SPACE,
     {"processing-not-resumed"},
     .causes = JUDGE_DELAYS_PROCESSING,
     .marks = SIM_BY(COMMIT_LAG)},
    {RULE_DISK_SPACE, {"exporting-stopped"}, .causes = JUDGE_DELAYS_EXPORTING},
    {RULE_DISK_SPACE, .causes = JUDGE_SLOWNESS},
    {RULE_GIVING_UP, .causes = SIM_BY(CORRUPTED) | SIM_BY(DISK_SHORT), .marks = JUDGE_DISK_CALLS},
    {RULE_RETENTION,
     .causes = (JUDGE_DELAYS_PROCESSING & ~SIM_BY(DISK_SHORT)) | SIM_BY(SETTINGS_MESSAGE) |
               (DELAYS_POSITIONS & ~SIM_BY(LONG_CALL)) | SIM_BY(STALLED_CALL)},
    {RULE_SNAPSHOT_INSTALL,
     .causes = JUDGE_DELAYS_RAFT | SIM_BY(LEADER_CHANGE) | SIM_BY(INSTALL_MESSAGE)},
    {RULE_SNAPSHOT_PROGRESS, .causes = JUDGE_DISK_CALLS | JUDGE_SLOWNESS,
     .quirks = QUIRK(IDLE_LEADER_NO_SNAPSHOT)},
    {RULE_SNAPSHOT_TRANSFER, {"restarted-without-cause"}, .causes = JUDGE_BAD_DISK},
    {RULE_SNAPSHOT_TRANSFER,
     {"chunk-rejected"},
     .causes = JUDGE_BAD_DISK,
     .quirks = QUIRK(LATE_CHUNK_ABORTS) | QUIRK(KEPT_CHUNK_ID) | QUIRK(INSTALL_BY_ID)},

    {RULE_ANSWERS, .causes = DELAYS_RESPONSES | SIM_BY(RAFT_NETWORK),
     .marks = SIM_BY(CLIENT_MESSAGE)},
    {RULE_COMMAND_RESULTS, .marks = SIM_BY(COMMAND) | SIM_BY(BATCH_SIZE)},
    {RULE_DISTRIBUTION, .causes = DELAYS_PEERS | SIM_BY(LOG_FULL) | SIM_BY(PEER_NETWORK),
     .marks = SIM_BY(BATCH_SIZE)},
    {RULE_ERROR_RESPONSES,
     {"append-limit-not-reached", "disk-not-full", "internal-error", "leader-rejects"},
     .causes = DELAYS_RESPONSES},
    {RULE_MESSAGE_CORRELATION,
     .causes = DELAYS_PEERS | SIM_BY(LOG_FULL) | SIM_BY(PEER_NETWORK) | SIM_BY(RAFT_NETWORK)},
    {RULE_TIMERS, .causes = DELAYS_DUE_WORK | SIM_BY(CROWDED)},

    {RULE_EXPORT_POSITION, {"live-position-discarded"}, .quirks = QUIRK(BROADCAST_REVIVES)},
    {RULE_EXPORT_POSITION, {"beyond-acknowledged"}, .quirks = QUIRK(RESUME_MAKES_ZERO)},
    {RULE_EXPORTER_CONTROLLER, .causes = JUDGE_SLOWNESS},
    {RULE_EXPORTER_ISOLATION, .quirks = QUIRK(LAST_ACK_WINS) | QUIRK(ACKS_REVERSED) |
                                        QUIRK(METADATA_FORGOTTEN) | QUIRK(ZOMBIE_ROW) |
                                        QUIRK(OPEN_TRIED_AGAIN)},
    {RULE_POSITION_DISTRIBUTION, .causes = DELAYS_POSITIONS | SIM_BY(OVERLOAD)},
    {RULE_POSITION_PROGRESS, .causes = SIM_BY(SLOW) | SIM_BY(LONG_CALL)},
    {RULE_SEARCH_LAYOUT, .causes = JUDGE_DELAYS_EXPORTER_TASKS},

    {RULE_CONFIGURATION_FIDELITY, {"exporter-not-opened"}, .causes = JUDGE_DELAYS_EXPORTING},
    {RULE_CONFIGURATION_FIDELITY, .causes = DELAYS_SETTINGS},
    {RULE_MANAGEMENT_REQUESTS,
     {"failed-without-cause"},
     .causes = SIM_BY(DOWN) | JUDGE_SLOWNESS | SIM_BY(SETTINGS_MESSAGE) | SIM_BY(STORE) |
               SIM_BY(WATERMARK),
     .marks = JUDGE_DISK_CALLS},
    {RULE_MANAGEMENT_REQUESTS,
     .causes = DELAYS_RESPONSES | SIM_BY(OVERLOAD) | SIM_BY(LONG_CALL) | SIM_BY(STORE)},
    {RULE_MANAGEMENT_STATUS, .causes = DELAYS_SETTINGS, .marks = SIM_BY(DAMAGED)},
    {RULE_PROCESSING_PAUSE, .causes = JUDGE_DELAYS_PROCESSING},

    {RULE_BACKUP_CONFIRMATION,
     .causes = JUDGE_DELAYS_PROCESSING | JUDGE_LOAD | SIM_BY(LOG_FULL) | SIM_BY(STORE)},
    {RULE_BACKUP_END, .causes = SIM_BY(DOWN) | SIM_BY(SLOW) | SIM_BY(LEADER_CHANGE) |
                                SIM_BY(ROLE_CHANGE) | SIM_BY(STORE)},
    {RULE_BACKUP_FAILURE, {"never-started"}, .causes = SIM_BY(LEADER_CHANGE) | SIM_BY(STORE)},
    {RULE_BACKUP_FAILURE,
     {"restore-failed-without-cause"},
     .marks = SIM_BY(DISK_ERROR) | SIM_BY(STORE)},
    {RULE_BACKUP_FAILURE, .causes = SIM_BY(LEADER_CHANGE) | SIM_BY(STORE) | JUDGE_DISK_CALLS |
                                    JUDGE_DATA_LOSS | SIM_BY(CORRUPTED)},
    {RULE_BACKUP_RESERVED, .causes = SIM_BY(SLOW)},
};

static const struct exemption *find_exemption(enum judge_rule_number rule, const char *reason) {
    for (size_t i = 0; i < sizeof exemptions / sizeof *exemptions; i++) {
        const char *const *reasons = exemptions[i].reasons;
        for (uint32_t k = 0; exemptions[i].rule == rule && k < MOST_REASONS; k++) {
            if (reasons[k] == NULL ? k == 0 : strcmp(reasons[k], reason) == 0) {
                return &exemptions[i];
            }
        }
    }
    return NULL;
}

bool judge_is_exempt(struct sim_judges *b, enum judge_rule_number rule, struct sim_reason reason) {
    const struct judge_context *context = reason.context;
    const struct exemption *row = context == NULL ? NULL : find_exemption(rule, reason.id);
    if (row == NULL) {
        return false;
    }
    uint64_t marks = context->marks & (row->marks | row->causes);
    marks |= (row->quirks & b->setup->quirks) != 0 ? SIM_BY(QUIRK) : 0;
    marks &= ~context->except;
    struct judge_disturbance found =
        marks != 0 ? (struct judge_disturbance){b->now, (enum sim_cause)__builtin_ctzll(marks)}
                   : judge_disturbed(b, context->place, row->causes & ~context->except);
    if (found.until < context->since && found.until < b->now) {
        return false;
    }
    b->causes.excused_until = found.until;
    judge_excuse(b, rule, judge_cause_text(found.cause));
    return true;
}
