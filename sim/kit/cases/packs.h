/* Packed runs of the quick card. Most of a short run's cost is its set-up: an empty sink, a reset
 * of the exporter, and a reference run. So several fault points of one family share a run, and each
 * fault waits until the exporter has recovered from the one before. */
#ifndef SIM_KIT_PACKS_H
#define SIM_KIT_PACKS_H

#include "sim/kit/cases/fault_points.h"
#include "sim/kit/cases/trial.h"

#define KIT_PACK_POINTS 8u

struct kit_pack {
    const struct kit_family *family;
    char name[64]; /* of its run */
    struct kit_packed_point {
        const struct kit_point_group *group;
        uint64_t index; /* among the group's chosen points */
    } points[KIT_PACK_POINTS];
    uint32_t count;
    uint32_t checked; /* the number of leading points that need no run of their own */
};

/* Of one family. */
struct kit_packs {
    struct kit_pack *items; /* to be freed */
    uint32_t count;
};

/* How many of its chosen points need no run of their own. */
uint64_t kit_packable_points(const struct kit_point_group *group);
/* Borrows `points`, after they have been chosen. */
void kit_packs_add(struct kit_packs *packs, const struct kit_points *points,
                   const struct kit_family *family);
bool kit_pack_job(const struct kit_pack *pack, struct kit_command *command,
                  struct cli_job *ret_job);
/* Sets `checked` from the finished job. */
void kit_pack_conclude(struct kit_pack *pack, const struct kit_target *target,
                       const struct cli_job *job);
bool kit_packs_have_checked(const struct kit_packs *packs, const struct kit_point_group *group,
                            uint64_t index);

/* The faults of such a run. It begins with an empty object for `keys`. */
struct kit_chain {
    json_t *keys;
    uint32_t count;
    wg_time length;
};
/* `nth` counts the events after the recovery from the last fault. */
void kit_chain_add(struct kit_chain *chain, const struct kit_injection *injection, uint64_t nth);
/* Takes the chain over, and returns a plan's `keys` with a load that lasts as long. */
json_t *kit_chain_keys(struct kit_chain chain, const struct kit_target *target,
                       const char *cluster);
uint32_t kit_faults_begun(const struct wg_run_result *run);

#endif
