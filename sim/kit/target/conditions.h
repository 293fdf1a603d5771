/* What a run must show for its test case to pass: that the case's situation really occurred. */
#ifndef SIM_KIT_CONDITIONS_H
#define SIM_KIT_CONDITIONS_H

#include "sim/kit/target/counters.h"

#define KIT_CONDITIONS_MAX 3

/* A counter of the result must reach a value. */
struct kit_condition {
    /* `.NAME` is a figure of the exporter's service. NULL = none. */
    const char *counter;
    const char *otherwise; /* why it may stay lower; NULL = the sink fault hit nothing */
    uint32_t least;
    bool is_optional;      /* otherwise the case does not apply to this exporter */
};

#define KIT_NO_RECORDS "the exporter's filter accepts no record of this load"
#define KIT_GENERATED_RECORDS "exporter.standIns" /* a counter */

#define KIT_AT_LEAST(count, name, reason) {(name), (reason), (count), false}
#define KIT_NEEDS(name, reason) KIT_AT_LEAST(1, name, reason)
#define KIT_ONLY_IF(name, reason) {(name), (reason), 1, true}
#define KIT_EFFECT "fault.effect." /* before a fault, as for kit_fault_for */
#define KIT_HIT(fault) KIT_NEEDS(KIT_EFFECT fault, NULL)
/* `name`: see sim/run/observers/exposure.h. */
#define KIT_EXPOSED(name, reason) KIT_NEEDS("exposed." name, reason)
#define KIT_CONTINUED KIT_EXPOSED("recordsAfterFault", "the exporter got no record after the fault")
#define KIT_OVERLAPPED                                                                             \
    KIT_EXPOSED("staleCalls", "the old instance was not called after its successor had records")

/* NULL = the run meets them all. */
const struct kit_condition *
kit_first_unmet(const struct kit_condition conditions[KIT_CONDITIONS_MAX],
                const struct kit_target *target, const struct wg_run_result *run);

#endif
