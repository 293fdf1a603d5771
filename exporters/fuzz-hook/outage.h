/* A failure of the sink while a plugin is fuzzed. It is in shared memory, because whoever carries
 * out an operation asks it: the hook, the default sink, or the server in the parent process. */
#ifndef WG_FUZZ_HOOK_OUTAGE_H
#define WG_FUZZ_HOOK_OUTAGE_H

#include <stdatomic.h>
#include <stdint.h>

/* What each means for each kind of sink is in docs/reference/fuzzing.md. */
enum wg_outage_kind : int {
    WG_OUTAGE_DOWN,
    WG_OUTAGE_ERROR,
    WG_OUTAGE_BUSY,
    WG_OUTAGE_FULL,
    WG_OUTAGE_LOST,
    WG_OUTAGE_DENIED,
    WG_OUTAGE_GARBLED,
    WG_OUTAGE_REFUSED,
    WG_OUTAGE_SILENT,
    WG_OUTAGE_STALLED,
    WG_OUTAGE_KINDS
};

struct wg_outage {
    atomic_bool is_armed; /* configure and destroy meet no failures */
    _Atomic enum wg_outage_kind kind;
    atomic_int spared; /* operations that still succeed */
    atomic_int left;   /* operations that then fail */
    atomic_uint hits, operations;
};

enum { WG_FATAL_SITES = 256 };

/* A failure of the plugin's allocations. A site is the offset of a call in the plugin's image. */
struct wg_scarcity {
    struct wg_outage outage;       /* its operations are allocations */
    _Atomic uint32_t aborted_site; /* not 0: the plugin has called abort after a failure there */
    uint32_t fatal_sites[WG_FATAL_SITES], fatal_count; /* such sites, which fail no more */
};

/* Counts one operation, and returns whether it fails. */
static inline bool wg_outage_strikes(struct wg_outage *outage) {
    outage->operations++;
    if (!outage->is_armed || outage->left <= 0 || outage->spared-- > 0) {
        return false;
    }
    outage->left--;
    outage->hits++;
    return true;
}

#endif
