/* The evidence that the workload, faults, steps and scheduled backups of a run acted, and under
 * which load. This is `actions` in results. A run that ended early has none. */
#ifndef WG_REPORTS_ACTIONS_H
#define WG_REPORTS_ACTIONS_H

#include "reports/phrase.h"
#include "reports/result.h"

enum wg_action_kind {
    WG_ACTION_WORKLOAD,    /* all entries together */
    WG_ACTION_FAULT,       /* an entry of `faults` */
    WG_ACTION_NEMESIS,     /* all of its faults together */
    WG_ACTION_DRAWN_FAULT, /* a kind with a weight that the nemesis could not inject */
    WG_ACTION_STEP,        /* one that disturbs the cluster, and has not failed */
    WG_ACTION_BACKUPS,     /* the schedule */
    WG_ACTION_BURSTS,      /* of an entry of `workload` that has an end */
    WG_ACTION_KINDS
};

enum wg_load {
    WG_LOAD_NOT_NEEDED, /* or it has not acted */
    WG_LOAD_NONE,
    WG_LOAD_PARTIAL, /* a notable part of its time was without load */
    WG_LOAD_FULL,
    WG_LOADS
};

/* Why a fault that was injected had no effect. */
enum wg_idle_reason {
    WG_IDLE_UNEXPLAINED,
    WG_IDLE_BROKER_DOWN,
    WG_IDLE_UNUSED_TARGET,
    WG_IDLE_OTHER_STORAGE,
    WG_IDLE_REASONS
};

struct wg_action {
    enum wg_action_kind kind;
    const char *name; /* "broker.kill", "restoreBackup" */
    uint32_t number;  /* of a fault, step or workload in its list, from 1; otherwise 0 */
    int64_t at_ns, for_ns;
    bool acted;
    uint32_t line; /* of a fault that has not acted (scenario_line.h), or 0 */
    enum wg_idle_reason idle_reason;
    bool was_skipped; /* it was never injected, or never due */
    bool is_optional; /* the scenario tolerates `fault-target`, or only chance was against it */
    enum wg_load load;
    bool missed_bursts; /* it fell between the bursts of a workload */
    bool began_between_bursts; /* only of a fault that can cause a failover */
};

/* Copies the name. */
void wg_action_add(struct wg_run_result *run, struct wg_action action);
/* The first of that kind, or NULL. */
const struct wg_action *wg_action_find(const struct wg_run_result *run, enum wg_action_kind kind);

/* The listed fault of that kind which began then and had no effect; NULL if there is none, or if
 * one that began with it had an effect. */
const struct wg_action *wg_idle_fault_at(const struct wg_run_result *run, const char *name,
                                         int64_t at_ns);
/* " (line 9): its broker was already down", or as much of that as is known. */
struct wg_phrase wg_idle_fault_detail(const struct wg_action *fault);

#endif
