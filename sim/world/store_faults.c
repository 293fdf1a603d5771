/* See store_faults.h. Times are those after which HTTP clients give up (sim/os/http.c). */
#include "sim/world/store_faults.h"

#define SITE_BUSY 1u
#define SITE_BREAK 2u
#define SITE_LOST 3u
#define SITE_DAMAGE 4u

#define NO_CONNECTION (10 * WG_SECOND)
#define NO_ANSWER (30 * WG_SECOND)

static bool happens(struct sim_stream *stream, uint32_t site, uint32_t per_million) {
    return per_million > 0 && sim_chance(stream, site, per_million);
}

enum sim_store_mishap sim_store_mishap(const struct sim_store_faults *faults,
                                       struct sim_stream *stream,
                                       const struct wg_store_call *call) {
    bool writes = call->kind == WG_STORE_PUT || call->kind == WG_STORE_FINISH;
    uint32_t damage = writes                       ? faults->damaged_writes
                      : call->kind == WG_STORE_GET ? faults->damaged_reads
                                                   : 0;
    if (faults->away) {
        return SIM_STORE_IS_AWAY;
    }
    if (faults->denied) {
        return SIM_STORE_DENIES;
    }
    if (faults->no_bucket) {
        return SIM_STORE_HAS_NO_BUCKET;
    }
    if (happens(stream, SITE_BUSY, faults->busy)) {
        return SIM_STORE_IS_BUSY;
    }
    if (call->content != NULL && happens(stream, SITE_BREAK, faults->broken_uploads)) {
        return SIM_STORE_UPLOAD_BREAKS;
    }
    if (happens(stream, SITE_LOST, faults->lost_answers)) {
        return SIM_STORE_LOSES_ANSWER;
    }
    return happens(stream, SITE_DAMAGE, damage) ? SIM_STORE_DAMAGES : SIM_STORE_GOES_WELL;
}

struct sim_store_refusal sim_store_refusal(enum sim_store_mishap mishap) {
    static const struct sim_store_refusal refusals[SIM_STORE_MISHAPS] = {
        [SIM_STORE_IS_AWAY] = {WG_STORE_UNAVAILABLE, NO_CONNECTION, "no connection"},
        [SIM_STORE_DENIES] = {WG_STORE_DENIED, 0, "the credentials are wrong"},
        [SIM_STORE_HAS_NO_BUCKET] = {WG_STORE_DENIED, 0, "there is no such bucket"},
        [SIM_STORE_IS_BUSY] = {WG_STORE_UNAVAILABLE, 0, "too many requests: slow down"},
        [SIM_STORE_UPLOAD_BREAKS] = {WG_STORE_UNKNOWN, 0, "the connection broke"},
        [SIM_STORE_LOSES_ANSWER] = {WG_STORE_UNKNOWN, NO_ANSWER, "no answer came"}};
    return refusals[mishap];
}
