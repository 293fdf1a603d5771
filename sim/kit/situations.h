/* What `waggle plugin test` plays: things that happen to every exporter sooner or later. */
#ifndef SIM_KIT_SITUATIONS_H
#define SIM_KIT_SITUATIONS_H

#include "sim/kit/plan.h"

/* A counter of the result that shows that the situation came about. */
struct kit_proof {
    const char *counter;
    const char *otherwise; /* why it may stay 0 */
};

struct kit_situation {
    const char *name, *expected, *advice;
    const char *cluster;  /* its keys; NULL = one broker */
    const char *workload; /* its keys; NULL = a light one for 20 s */
    const char *yaml;     /* faults and steps, or NULL; as in a plan, and `neighbour` too */
    const char *neighbour;
    json_t *(*records)(const struct wg_record_filter *filter);
    struct kit_proof proof;
    /* What a pass shows unless the sink is seen to hold each record once; NULL = `expected`. */
    const char *without_duplicate_check;
    bool needs_simulated_sink; /* skipped with external storage, which a power loss cannot reach */
    bool checks_leaks;
    bool needs_service; /* played only if the exporter writes to a simulated one */
};

/* The first one has no faults. */
extern const struct kit_situation kit_situations[];
extern const uint32_t kit_situation_count;

struct kit_plan kit_situation_plan(const struct kit_situation *situation,
                                   const struct kit_target *target);

#endif
