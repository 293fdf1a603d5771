/* Packed runs of the quick card. Most of a short run's cost is its set-up: an empty sink, a reset
 * of the exporter, and a reference run. So several fault points of one family share a run, and each
 * fault waits until the exporter has recovered from the one before. */
#ifndef SIM_KIT_PACKS_H
#define SIM_KIT_PACKS_H

#include "sim/kit/fault_points.h"
#include "sim/kit/trials.h"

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
    enum { KIT_PACK_DUE, KIT_PACK_JUST_STARTED, KIT_PACK_OVER } state;
};

struct kit_packs {
    struct kit_pack *items; /* to be freed */
    uint32_t count;
};

/* Borrows `points`, after they have been chosen. */
void kit_packs_add(struct kit_packs *packs, const struct kit_points *points,
                   const struct kit_family *family);
/* Runs those that are due as early runs (early_runs.h), up to a failure that should be confirmed
 * first. Returns whether there were any. */
bool kit_packs_run(struct kit_packs *packs, struct kit_test *test);
/* The same for one family, unless one of its packs has failed. None is due afterwards. */
void kit_packs_finish(struct kit_packs *packs, struct kit_test *test,
                      const struct kit_family *family);
/* How many points of the family have passed in a pack. */
uint64_t kit_packs_checked(const struct kit_packs *packs, const struct kit_family *family);
bool kit_packs_have_checked(const struct kit_packs *packs, const struct kit_point_group *group,
                            uint64_t index);
/* Of the family's packs whose run has failed and has not been taken: how many, and the first. */
uint32_t kit_packs_failed(const struct kit_packs *packs, const struct kit_test *test,
                          const struct kit_family *family);
const struct kit_pack *kit_failed_pack(const struct kit_packs *packs, const struct kit_test *test,
                                       const struct kit_family *family);
/* For a `make`. */
bool kit_pack_job(const struct kit_pack *pack, struct kit_test *test, struct cli_job *ret_job);

#endif
