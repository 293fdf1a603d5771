/* What is done to the exporter in one run. Whatever the kit finds, it finds by running the plan as
 * an ordinary scenario before the ordinary judges: so every finding is a file that repeats it. */
#ifndef SIM_KIT_PLAN_H
#define SIM_KIT_PLAN_H

#include "reports/result.h"
#include "sim/kit/target/input.h"
#include "sim/kit/target/target.h"

#include <jansson.h>

struct kit_plan {
    uint64_t seed;
    /* The scenario's cluster, workload, faults, steps and so on (document.h). `exporter: tested`
     * in an entry means the target, and faults are chosen by kit_fault_for. */
    json_t *keys;
    const json_t *exporter; /* in place of the target's `setup`, or NULL */
    const char *neighbour; /* args of a `faulty` exporter behind it, or NULL */
    char *bpmn;            /* the file that all `bpmn` entries of `keys` stand for, or NULL */
    json_t *records;       /* list for `records:`, or NULL */
    /* For `rewrite:`, or NULL: objects with the `kind`, `name`, `value` and `except` of each. */
    json_t *rewrite;
    const json_t *variant; /* one of the target's, or NULL */
    uint32_t records_from;
    bool checks_leaks;
    bool follows_flushes;   /* see kit_fit_times; it also gets the target's `set_aside` */
    bool may_store_nothing; /* of this log; another run shows that the exporter stores something */
};

/* The file for a plan's `bpmn` is named like its scenario file, with this suffix. */
#define KIT_PLAN_BPMN ".drawn.bpmn"

void kit_plan_done(struct kit_plan *plan);
/* `fault` itself, unless it is `sink.down` or `sink.slow` and the sink is a service or files. */
const char *kit_fault_for(const struct kit_target *target, const char *fault);
/* The text of its scenario, to be freed. */
char *kit_plan_scenario(const struct kit_plan *plan, const struct kit_target *target,
                        const char *name);

#endif
