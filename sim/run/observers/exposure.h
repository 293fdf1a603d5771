/* Counts what the first exporter of a scenario was exposed to. A test case of `waggle test`
 * passes only if these counts show that its situation occurred. They do not affect the run. */
#ifndef SIM_OBSERVERS_EXPOSURE_H
#define SIM_OBSERVERS_EXPOSURE_H

#include "sim/base/facts.h"
#include "sim/run/observers/commits.h"

/* X(constant, name in results). A record counts once the exporter has accepted it. */
#define SIM_EXPOSURE_MAP(X)                                                                        \
    X(PARTITIONS, "partitions")             /* with records */                                     \
    X(BURST, "recordsInOneSecond")          /* the most, by their timestamps */                    \
    X(BYTES, "recordBytes")                 /* of their values */                                  \
    X(BATCH_BYTES, "batchBytes")            /* the most of those between two acknowledgements */   \
    X(BATCH_RECORDS, "batchRecords")        /* the most records between two acknowledgements */    \
    X(GAPS, "gaps")                         /* between the positions that one instance got */      \
    X(CLOCK_BACK, "clockJumpsBack")         /* by over 30 minutes, between two records */          \
    X(CLOCK_AHEAD, "clockJumpsAhead")       /* the same forward */                                 \
    X(UNUSUAL, "unusualRecords")            /* rejections, incidents and cancellations */          \
    X(ACKED_AGAIN, "acknowledgedRecordsAgain")                                                     \
    X(QUIET_ENDS, "quietEnds")              /* partitions whose last batch no record completed */  \
    X(CLOSES, "closes")                     /* of instances with records */                        \
    X(EMPTY_CLOSES, "closesWithoutRecord")  /* of opened instances */                              \
    X(AFTER_CLOSE, "recordsAfterClose")     /* of an instance with records */                      \
    X(KILLS, "kills")                       /* of instances with records */                        \
    X(TAKEOVERS, "takeovers")               /* records continued on another broker */              \
    X(STALE_CALLS, "staleCalls")            /* to an instance whose successor has records */       \
    X(SHARED_STARTS, "sharedBatchStarts")   /* where the previous leader's last batch began */     \
    X(DURING_FAULT, "recordsDuringFault")                                                          \
    X(AFTER_FAULT, "recordsAfterFault")     /* while none is active, after one has ended */        \
    X(OUTAGE_OPENS, "opensDuringOutage")    /* an outage is a fault that targets no broker */      \
    X(OUTAGE_CLOSES, "closesDuringOutage")  /* that also returned during it */                     \
    X(OUTAGES_HIT, "outagesThatHit")        /* an operation of the exporter */                     \
    X(RECOVERIES, "recoveries")             /* new acknowledgements between or after those */

enum sim_exposure_kind {
#define SIM_EXPOSURE_ENUM(constant, name) SIM_EXPOSED_##constant,
    SIM_EXPOSURE_MAP(SIM_EXPOSURE_ENUM)
#undef SIM_EXPOSURE_ENUM
    SIM_EXPOSED_COUNT
};

struct sim_exposure;

struct sim_exposure *sim_exposure_new(uint32_t brokers, uint32_t partitions);
void sim_exposure_free(struct sim_exposure *exposure);
void sim_exposure_fact(struct sim_exposure *exposure, const struct sim_fact *fact);
/* A fault has hit an operation on the sink of that exporter. */
void sim_exposure_hit(struct sim_exposure *exposure, uint32_t exporter);
/* The first exporter has caused the run's `nth` event of that kind (trigger_table.h). */
void sim_exposure_event(struct sim_exposure *exposure, uint32_t event, uint64_t nth, uint64_t ms,
                        wg_node_id node, wg_partition_id partition);
const struct sim_commits *sim_exposure_commits(const struct sim_exposure *exposure);
/* Before a fault ends: how many operations the default sink has rejected so far. */
void sim_exposure_refusals(struct sim_exposure *exposure, uint64_t refusals);
uint64_t sim_exposure_count(const struct sim_exposure *exposure, enum sim_exposure_kind kind);
const char *sim_exposure_name(enum sim_exposure_kind kind);

#endif
