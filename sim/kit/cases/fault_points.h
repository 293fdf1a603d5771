/* The enumerated test cases of `waggle test`: one fault at each operation of a short run.
 *
 * A fault-free run of each log counts the events at which a fault can begin. A fault point is then
 * an ordinary scenario that waits for the nth such event. */
#ifndef SIM_KIT_FAULT_POINTS_H
#define SIM_KIT_FAULT_POINTS_H

#include "sim/kit/cases/cases.h"
#include "sim/sinks/wire/wire.h"

#define KIT_TWO_PARTITIONS KIT_ONE_BROKER ", partitions: 2"
#define KIT_BURST_MS 1200 /* between the bursts of the short log */

enum kit_log {
    KIT_LOG_SHORT,     /* three or more instances in two partitions: at least 64 records */
    KIT_LOG_RESTARTED, /* the same with a restart, so that close and open have operations */
    KIT_LOG_FULL,      /* a burst that fills batches */
    KIT_LOG_HISTORY,   /* versions, a deletion, incidents and a cancellation */
    KIT_LOG_REPLICATED, /* the short one on three brokers */
    KIT_LOG_COUNT
};

/* What the broker has stored of the acknowledgements when it restarts. */
enum kit_replay {
    KIT_REPLAY_ALL,    /* no snapshot: every record is delivered again */
    KIT_REPLAY_LATEST, /* frequent snapshots: only unacknowledged ones are */
    KIT_REPLAY_EACH    /* one snapshot, at each of several earlier moments */
};

/* One fault at each occurrence of an event. */
struct kit_injection {
    const char *event;
    const char *fault; /* name, and further keys */
    uint32_t logs;     /* bit per enum kit_log */
    enum kit_replay replay;
    const char *then; /* the keys of a further entry of `faults`, or NULL */
    bool in_pairs;    /* every pair of occurrences; only where runs are cheap */
    bool is_essential;     /* the quick card always has one of its points */
    const char *only_with; /* a further event that the log must have, or NULL */
    /* Not at each occurrence, but at the first one after a backlog of several batches. */
    bool after_backlog;
    /* Only at the last commit in this kind of call (observers/commits.h), if that is such an event.
     * No load follows it. The first of the logs that has one is used. May be NULL. */
    const char *last_commit_in;
    /* At a `db.*` event. The injection exists if the protocol has this fault for this request. */
    struct {
        enum sim_wire_request request;
        enum sim_wire_fault fault;
    } database;
};

#define KIT_INJECTIONS_MAX 32

struct kit_family {
    const char *name, *expected;
    const char *limits; /* these two as in struct kit_case */
    uint32_t rank;
    enum kit_requirement requirement;
    /* Each point waits for a client's timeout in real time: only so many by default. 0 = none. */
    uint32_t slow_points;
    /* A point counts as tried only if its fault took effect, and its run also meets these. */
    struct kit_condition conditions[KIT_CONDITIONS_MAX];
    struct kit_injection injections[KIT_INJECTIONS_MAX]; /* up to the first without an event */
};

extern const struct kit_family kit_families[];
extern const uint32_t kit_family_count;

/* The name of its fault. */
const char *kit_injection_fault(const struct kit_injection *injection);

bool kit_family_needs_database(const struct kit_family *family);
/* Whether the exporter's kind of sink can have such fault points. Only the logs show if it does. */
bool kit_family_may_apply(const struct kit_family *family, const struct kit_target *target);

/* Likewise, for a drawn plan. `run` may be NULL; if it shows a database's protocol, that must have
 * the fault. */
bool kit_injection_may_apply(const struct kit_injection *injection, const struct kit_target *target,
                             const struct wg_run_result *run);

/* How often `steady` had its event; 0 if it does not apply. */
uint64_t kit_events_in_steady(const struct kit_injection *injection,
                              const struct kit_target *target);

/* All points of one injection on one log. */
struct kit_point_group {
    const struct kit_family *family;
    const struct kit_injection *injection;
    enum kit_log log;
    uint64_t events, points;
    uint64_t chosen; /* how many of the points are to be tried */
    uint64_t last_ms; /* with `last_commit_in`: the time of that commit */
};

struct kit_points {
    struct kit_point_group *groups; /* those of one family are adjacent */
    uint32_t count;
};

/* The plan of the fault-free run of a log. */
struct kit_plan kit_log_plan(const struct kit_target *target, enum kit_log log);
/* The keys of KIT_LOG_SHORT with a load that continues for so long. */
json_t *kit_short_log_keys(const struct kit_target *target, const char *cluster, uint32_t seconds);
/* The plan of a log with a `db.*` fault that is too short to matter. */
struct kit_plan kit_database_log_plan(const struct kit_target *target, enum kit_log log);
/* `runs`: the fault-free run of each log. The caller frees `groups`. */
struct kit_points kit_points_of(const struct kit_target *target,
                                const struct wg_run_result *const runs[KIT_LOG_COUNT]);
/* Adds only the points of the families that need a database. */
void kit_points_add_of_database(struct kit_points *points,
                                const struct wg_run_result *const runs[KIT_LOG_COUNT]);
/* Whether `run` had fewer events than the group expects, as when an exporter's thread forms batches
 * in real time. `ret_group` then has one chosen point well before the last of them. */
bool kit_earlier_point(const struct kit_point_group *group, const struct wg_run_result *run,
                       struct kit_point_group *ret_group);
void kit_points_drop(struct kit_points *points, const struct kit_family *family);
#define KIT_ONE_ROUND 0u /* as a budget: the fewest points that try every group */
/* Chooses `budget` points, evenly over the groups; UINT64_MAX = all. Those of a database, and one
 * at each kind of request, come on top, so that they do not thin out the others. Returns how many.
 * `starts_slowly`: prefers points at which no further process is started. */
uint64_t kit_points_choose(struct kit_points *points, uint64_t budget, bool starts_slowly);
/* The plan of the group's chosen point number `index`; the seed decides which points are chosen. */
struct kit_plan kit_point_plan(const struct kit_target *target, const struct kit_point_group *group,
                               uint64_t index, uint64_t seed);

#endif
