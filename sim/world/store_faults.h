/* What can go wrong with a call of the store of backups (sim_store.h), and whether it does. */
#ifndef SIM_WORLD_STORE_FAULTS_H
#define SIM_WORLD_STORE_FAULTS_H

#include "sim/world/kernel/choice.h"
#include "waggle/store.h"

/* What holds now. Chances are per million calls. */
struct sim_store_faults {
    wg_time latency;           /* on top of the usual one */
    uint64_t bytes_per_second; /* at most; 0 = as usual */
    wg_time slow_until;        /* when that limit ends; 0 = unknown */
    uint32_t busy, lost_answers, broken_uploads, damaged_writes, damaged_reads;
    bool away, denied, no_bucket;
};

enum sim_store_mishap {
    SIM_STORE_GOES_WELL,
    SIM_STORE_IS_AWAY,
    SIM_STORE_DENIES,
    SIM_STORE_HAS_NO_BUCKET,
    SIM_STORE_IS_BUSY,
    SIM_STORE_UPLOAD_BREAKS,
    SIM_STORE_LOSES_ANSWER, /* the call is carried out */
    SIM_STORE_DAMAGES,      /* the same: a byte is another one from now on, or in this answer */
    SIM_STORE_IS_SLOW,      /* the same; for counting only */
    SIM_STORE_MISHAPS
};

/* Draws only for faults that hold, so that runs without them stay as they are. */
enum sim_store_mishap sim_store_mishap(const struct sim_store_faults *faults,
                                       struct sim_stream *stream, const struct wg_store_call *call);
/* What the caller is told, and after what time; OK = it is carried out and answered as usual. */
struct sim_store_refusal {
    enum wg_store_result result;
    wg_time after;
    const char *reason;
};
struct sim_store_refusal sim_store_refusal(enum sim_store_mishap mishap);

#endif
