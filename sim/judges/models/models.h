/* All that judges and models know of a run, in one place, and the ways to it. */
#ifndef SIM_JUDGES_MODELS_MODELS_H
#define SIM_JUDGES_MODELS_MODELS_H

#include "sim/base/paged_bytes.h"
#include "sim/judges/events.h"
#include "sim/judges/judge.h"
#include "sim/judges/lookup.h"
#include "sim/judges/models/causes.h"
#include "sim/judges/models/commit_lag.h"
#include "sim/judges/models/committed_log.h"
#include "sim/judges/models/discards.h"
#include "sim/judges/models/disk_mirror.h"
#include "sim/judges/models/disk_room.h"
#include "sim/judges/models/export_ledger.h"
#include "sim/judges/models/exporter_instances.h"
#include "sim/judges/models/exporter_settings.h"
#include "sim/judges/models/exporting_phase.h"
#include "sim/judges/models/finished_log.h"
#include "sim/judges/models/kept_logs.h"
#include "sim/judges/models/membership.h"
#include "sim/judges/models/missing_capabilities.h"
#include "sim/judges/models/replicas.h"
#include "sim/judges/models/stored_backups.h"
#include "sim/judges/models/unannounced_snapshots.h"
#include "sim/judges/paths.h"

#define JUDGE_BLAMES 5u /* enum sim_blame */
#define JUDGE_MOST_RULES 112u

struct judge_filed {
    uint32_t count;
    wg_partition_id partition; /* of the unkept ones; 0 and -1 = several */
    int32_t exporter;
};

struct sim_judges {
    const struct sim_judge_setup *setup;
    uint32_t broker_count, partition_count, exporter_count; /* the setup's, one load nearer */
    uint32_t added_partitions; /* by the committed SCALING_UP events */
    struct sim_disk_reader disks;
    bool has_listeners, has_compensation, has_ad_hoc; /* some element of the setup */
    wg_time now;
    uint32_t phase;
    wg_position *verify_from; /* per partition: last committed when VERIFY began, -1 = not yet */
    struct judge_broker *brokers;
    struct judge_replica *replicas; /* judge_replica_number */
    struct judge_mirror *mirrors;   /* same */
    struct judge_room *rooms;       /* same */
    struct judge_canon *canons;     /* by partition - 1 */
    struct judge_ledger *ledgers;   /* judge_stream_number */
    struct judge_causes causes;
    struct judge_membership membership;
    struct judge_replica_life *lives; /* judge_replica_number */
    bool shares_directory; /* two processes have run in one, after which anything can happen */
    wg_time restored_at;   /* 0 = never */
    wg_time tick_at;       /* of the previous tick */
    struct judge_pace *paces;       /* by partition - 1 */
    struct judge_enabled enabled;
    struct judge_exporting *exporting;     /* judge_replica_number */
    struct judge_instance *instances;      /* [replica * exporters + exporter] */
    struct judge_finished *finished_logs;  /* by partition - 1 */
    struct judge_kept *kept;               /* judge_replica_number */
    struct judge_deque backups;            /* struct judge_backup */
    struct judge_deque cancelled_backups;  /* struct judge_backup: deleted before they completed */
    void *states[JUDGE_MOST_RULES]; /* by number of the rule */
    uint32_t copies[JUDGE_MOST_RULES]; /* same: how many states there are */
    /* Votes and removals that wait for the next claim of a raft actor: while there are none, nobody
     * asks for the claims that come with every entry. */
    uint32_t open_cases;
    /* Violations filed by rule and blame, the unkept ones included, and what all unkept ones concern. */
    struct judge_filed filed[JUDGE_MOST_RULES][JUDGE_BLAMES];
    struct sim_violation *violations;
    uint32_t violation_count, violation_cap;
    struct judge_deque not_checked; /* struct sim_not_checked */
    uint8_t *backlog_excused; /* by partition - 1: who else is to blame, + 1; 0 = nobody */
    bool *disks_full;         /* by partition - 1: see sim_judges_note_full_disks */
    struct judge_missing *missing; /* by exporter; NULL = no capability was missing */
    bool finished;
    struct sim_paged_deque heard;       /* struct judge_heard (restored.h) */
    struct sim_paged_bytes heard_bytes; /* their entries */
    bool goes_back;           /* to a checkpoint: whatever judges hear now was judged before */
    uint64_t judged[JUDGE_MOST_RULES]; /* by number of the rule: judge_weigh */
    struct judge_last_path last_path;
    struct judge_audience audience;
    struct sim_discards discards;
    uint64_t purged_records;
};

/* The cluster was restored: nothing is known of the log, and nothing of brokers but what is so
 * outside of them. */
void judge_models_go_back(struct sim_judges *b);
/* The replica is being deleted: if the broker gets one again, that starts from nothing.
 * Returns the mirror of its log, which the caller frees. */
struct judge_mirror judge_forget_replica(struct sim_judges *b, wg_node_id node, wg_partition_id p);

/* --- who is who ------------------------------------------------------------------------------ */

static inline bool judge_knows(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    return node < b->broker_count && p - 1 < b->partition_count;
}
static inline uint32_t judge_replica_number(const struct sim_judges *b, wg_node_id node,
                                            wg_partition_id p) {
    return (p - 1) * b->broker_count + node; /* replicas of a partition are used together */
}
static inline uint32_t judge_stream_number(const struct sim_judges *b, wg_partition_id p,
                                           uint32_t exporter) {
    return (p - 1) * b->exporter_count + exporter;
}
static inline struct judge_replica *judge_replica(const struct sim_judges *b, wg_node_id node,
                                                  wg_partition_id p) {
    return &b->replicas[judge_replica_number(b, node, p)];
}
static inline struct judge_mirror *judge_mirror(const struct sim_judges *b, wg_node_id node,
                                                wg_partition_id p) {
    return &b->mirrors[judge_replica_number(b, node, p)];
}
static inline struct judge_canon *judge_canon(const struct sim_judges *b, wg_partition_id p) {
    return &b->canons[p - 1];
}
static inline struct judge_ledger *judge_ledger(const struct sim_judges *b, wg_partition_id p,
                                                uint32_t exporter) {
    return &b->ledgers[judge_stream_number(b, p, exporter)];
}
static inline const struct wg_partition_options *judge_members(const struct sim_judges *b,
                                                               wg_partition_id p) {
    return &b->setup->partitions[p - 1];
}
static inline bool judge_members_change(const struct sim_judges *b) {
    return b->membership.partitions != NULL;
}
/* Below JUDGE_SEATS. */
static inline uint32_t judge_seat(const struct sim_judges *b, wg_partition_id p, wg_node_id node) {
    return node < b->broker_count ? b->membership.seats[judge_replica_number(b, node, p)] : 0;
}
#define JUDGE_DEFAULT_ELECTION_TIMEOUT (2500 * WG_MS)
static inline wg_time judge_election_timeout(const struct sim_judges *b) {
    wg_time timeout = b->setup->election_timeout;
    return timeout > 0 ? timeout : JUDGE_DEFAULT_ELECTION_TIMEOUT;
}
/* A time limit that suits the default election timeout, extended for a longer one. */
static inline wg_time judge_raft_time(const struct sim_judges *b, wg_time limit) {
    wg_time timeout = judge_election_timeout(b);
    return timeout <= JUDGE_DEFAULT_ELECTION_TIMEOUT
               ? limit
               : limit / (JUDGE_DEFAULT_ELECTION_TIMEOUT / WG_MS) * (timeout / WG_MS);
}
/* How long after a disruption all brokers know the leaders. Each tells the others in turn, every
 * 10 s, so a lost message is repeated after a whole round. */
static inline wg_time judge_leaders_known(const struct sim_judges *b) {
    return judge_raft_time(b, JUDGE_AFTERMATH) +
           10 * WG_SECOND * (b->broker_count > 3 ? b->broker_count - 1 : 2);
}
static inline bool judge_has_probe(const struct sim_judges *b) {
    return b->setup->probe.ctx != NULL;
}
/* Whether facts carry the content of messages, and each replica is one process. */
static inline bool judge_sees_raft(const struct sim_judges *b) {
    return judge_has_probe(b) && !b->shares_directory;
}
static inline bool judge_has_quirk(const struct sim_judges *b, enum wg_quirk quirk) {
    return (b->setup->quirks & wg_quirk_bit(quirk)) != 0;
}
static inline struct judge_replica_life *judge_life(const struct sim_judges *b, wg_node_id node,
                                                    wg_partition_id p) {
    return &b->lives[judge_replica_number(b, node, p)];
}
static inline struct judge_path judge_path_of(struct sim_judges *b, const struct sim_fact *fact) {
    return judge_path_recall(&b->last_path, fact->ptr, fact->len);
}

/* Whether a broker may have lost its exporter settings. */
static inline bool judge_has_lost_data(const struct sim_judges *b, wg_node_id node) {
    return judge_disturbed(b, judge_at_broker(node), JUDGE_DATA_LOSS).until != JUDGE_LONG_AGO;
}

const char *judge_exporter_id(const struct sim_judges *b, uint32_t exporter);
/* Whether the limits of flow control let that command pass at any time. */
bool judge_frees_resources(uint32_t value_type, uint32_t intent);
/* Writes what a record is, [rejection type << 24 |] record type << 16 | value type << 8 | intent,
 * as Zeebe calls it. */
enum { JUDGE_KIND_TEXT = 96 };
const char *judge_kind_name(const struct sim_judges *b, uint32_t kind, char *text);
/* Number of the exporter with that id; exporter_count = none has it. */
uint32_t judge_exporter_number(const struct sim_judges *b, struct wg_bytes id);
#define JUDGE_NO_MEMBER UINT32_MAX
/* Which member of the partition that broker is. */
static inline uint32_t judge_member(const struct sim_judges *b, wg_partition_id p,
                                    wg_node_id node) {
    const struct wg_partition_options *members = judge_members(b, p);
    for (uint32_t i = 0; i < members->member_count; i++) {
        if (members->members[i] == node) {
            return i;
        }
    }
    return JUDGE_NO_MEMBER;
}

static inline uint32_t judge_initial_partitions(const struct sim_judges *b) {
    return b->partition_count - b->setup->spare_partitions;
}
/* Including those that are being added. The others will inherit partition 1's definitions. */
static inline uint32_t judge_current_partitions(const struct sim_judges *b) {
    return judge_initial_partitions(b) + b->added_partitions;
}

#endif
