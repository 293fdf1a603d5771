/* What has become of every committed record, for each exporter. This is `accounting` in results. */
#ifndef WG_REPORTS_ACCOUNTING_H
#define WG_REPORTS_ACCOUNTING_H

#include "reports/result.h"
#include "sim/base/fates.h"

struct wg_account {
    char *exporter;
    uint64_t of[SIM_FATES];   /* they add up to the run's `committed` */
    struct wg_figure orphans; /* discarded records that the sink still had right afterwards */
};

struct wg_accounting {
    struct sim_discards discards;
    uint32_t count;
    struct wg_account *accounts;
};

/* All-zero, with `count` accounts. */
struct wg_accounting *wg_accounting_new(uint32_t count);
/* NULL if the run has none for that exporter. */
const struct wg_account *wg_account_of(const struct wg_run_result *run, const char *exporter);

/* "in the sink" */
const char *wg_fate_label(enum sim_fate fate);
/* "a restore" */
const char *wg_discard_cause_label(enum sim_discard_cause cause);

#endif
