/* For how long a run's cluster was unavailable, and how soon it recovered from each fault. This is
 * `availability` in results; docs/reference/availability.md has the definitions. */
#ifndef WG_REPORTS_AVAILABILITY_H
#define WG_REPORTS_AVAILABILITY_H

#include "reports/figures/figure_table.h"

#define WG_UNKNOWN_TIME INT64_C(-1)

enum wg_activity { WG_OF_PROCESSING, WG_OF_EXPORTING, WG_ACTIVITIES };

struct wg_recovery {
    char *fault;
    uint32_t line;  /* in the scenario; 0 = drawn by the nemesis */
    uint32_t entry; /* of the scenario's faults, from 1, or 0; not stored */
    int32_t broker; /* -1 = none, or several */
    char *target;   /* an exporter or service; NULL = none, or several */
    uint32_t leader_of; /* the partition, if the scenario aimed the fault at its leader; or 0 */
    int64_t at_ns, for_ns;
    /* From the start of the outage, and from the end of the fault. 0 = unaffected, or recovered
     * before that end; or WG_UNKNOWN_TIME. */
    int64_t after_ns[WG_ACTIVITIES], after_end_ns[WG_ACTIVITIES];
    enum wg_absence absence[WG_ACTIVITIES]; /* of unknown times; only for limits, and not stored */
};

/* Of a broker's restarts, the one after which it took longest to catch up. */
struct wg_restart {
    uint32_t broker;
    int64_t at_ns, catch_up_ns; /* the latter may be WG_UNKNOWN_TIME */
};

struct wg_availability {
    int64_t *leaderless_ns; /* in total, by partition - 1 */
    uint32_t partition_count;
    int64_t longest_disruption_ns; /* or WG_UNKNOWN_TIME */
    struct wg_recovery *recoveries;
    uint32_t recovery_count;
    uint64_t unlisted; /* further faults, none of which had a slower recovery */
    struct wg_restart *restarts;
    uint32_t restart_count;
    /* These three explain a limit's state, and are stored only with that. */
    bool has_converged; /* so a disruption without an end only lacks a later request */
    char *leader_loss; /* a sentence about the longest time without a leader, or NULL */
    bool lacked_majority;
};

struct wg_figure wg_time_figure(int64_t ns);
/* From the start of the outage, or from the end of the fault. */
struct wg_figure wg_recovery_time(const struct wg_recovery *recovery, enum wg_activity activity,
                                  bool from_end);
/* The larger value, which is known only if both are. */
struct wg_figure wg_figure_max(struct wg_figure a, struct wg_figure b);

/* NULL is allowed. */
void wg_availability_free(struct wg_availability *availability);

#endif
