/* What many runs together have reached: which faults took effect, which situations were met, and
 * which judges had something to judge. A zero says that a green sweep proves nothing of it. */
#ifndef WG_REPORTS_REACHED_H
#define WG_REPORTS_REACHED_H

#include "reports/result.h"

#include <stdio.h>

enum wg_reached_kind {
    WG_REACHED_FAULTS,
    WG_REACHED_SITUATIONS,
    WG_REACHED_JUDGES,
    WG_REACHED_KINDS
};

struct wg_reached_row {
    const char *name; /* borrowed */
    uint64_t count;
    uint32_t runs;    /* in how many it was reached */
};

/* All that there is, reached or not. Zeroed is fine: then nothing is known and nothing told. */
struct wg_reached {
    struct wg_reached_row *rows[WG_REACHED_KINDS];
    uint32_t counts[WG_REACHED_KINDS];
};

/* Makes room for `count` rows whose names the caller fills in. */
void wg_reached_make(struct wg_reached *reached, enum wg_reached_kind kind, uint32_t count);
void wg_reached_done(struct wg_reached *reached);
/* Adds what the run has reached and takes its numbers away: a long sweep keeps the sums only. */
void wg_reached_add(struct wg_reached *reached, struct wg_run_result *run);
uint32_t wg_reached_zeros(const struct wg_reached *reached, enum wg_reached_kind kind);
/* "faults", "situations", "judges" */
const char *wg_reached_kind_name(enum wg_reached_kind kind);
/* For people: "faults", "coverage points", "invariants" */
const char *wg_reached_kind_label(enum wg_reached_kind kind);
/* One line with the counts; with `list`, also the names of all that no run reached. */
void wg_reached_print(const struct wg_reached *reached, bool list, FILE *out);

#endif
