/* What a notice means for the verdict. Each doubt is declared once (sim/base/doubt_table.h), and is
 * a gap unless its row says why it is harmless. */
#ifndef WG_REPORTS_DOUBTS_H
#define WG_REPORTS_DOUBTS_H

#include "reports/verdict/notices.h"
#include "sim/base/unchecked.h"

enum wg_doubt : uint8_t {
    DOUBT_NONE, /* a notice with it aborts a debug build, and is a gap in any other */
#define DOUBT(constant, ...) DOUBT_##constant,
#define SKIPPED DOUBT
#include "sim/base/doubt_table.h"
#undef SKIPPED
#undef DOUBT
    DOUBTS
};

/* The subject of a warning that runs store under the name of its doubt (warnings.h). */
enum wg_warns : uint8_t {
    WG_WARNS_NEVER,
    WG_WARNS_OF_CLUSTER, /* brokers, faults or steps, which Waggle chooses in its own scenarios */
    WG_WARNS_OF_SET_UP,
    WG_WARNS_OF_LIMITS /* limit_notices.h weighs it */
};

/* Which runs must have skipped a check before that is a gap. */
enum wg_gap_after : uint8_t {
    WG_ALL_RUNS, /* of a user's scenario or a swarm */
    WG_ONE_RUN,  /* of those, because the skip may hide a defect that only this run had */
    WG_ANY_RUN   /* even one that a card or the fuzzer wrote */
};

struct wg_doubt_row {
    const char *name, *meaning;
    const char *harmless; /* why it cannot overturn a pass */
    enum wg_notice_kind kind;
    enum wg_notice_effect effect;
    enum wg_gap untested;               /* the name by which a scenario tolerates it, if it can */
    const char *label, *brief, *remedy; /* defaults for its notices; each may be NULL */
    enum wg_gap_after gap_after;
    enum wg_warns warns;
    bool voids_random_run; /* a run of the fuzzer with it is among the `unchecked-runs` */
};

const struct wg_doubt_row *wg_doubt_row(enum wg_doubt doubt);
/* Whether it fails a command, instead of leaving it incomplete. */
bool wg_doubt_is_finding(enum wg_doubt doubt);
bool wg_doubt_is_gap(enum wg_doubt doubt);
enum wg_doubt wg_doubt_of_code(enum sim_unchecked code);
/* DOUBT_NONE if no row has that name, which may be NULL. */
enum wg_doubt wg_doubt_named(const char *name);

#endif
