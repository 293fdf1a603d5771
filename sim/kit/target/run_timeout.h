/* The default of --run-timeout. */
#ifndef SIM_KIT_RUN_TIMEOUT_H
#define SIM_KIT_RUN_TIMEOUT_H

#include "sim/kit/target/target.h"

static inline int64_t kit_usual_run_timeout(const struct sim_exporter_options *exporter) {
    return (exporter->isolated != 0 || exporter->url != NULL ? 30 : 10) * WG_SECOND;
}

#endif
