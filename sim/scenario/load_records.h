/* One entry of `records:`, for callers that have it as JSON already. */
#ifndef SIM_SCENARIO_LOAD_RECORDS_H
#define SIM_SCENARIO_LOAD_RECORDS_H

#include "reports/import/import_record.h"
#include "sim/scenario/generated_record.h"
#include "sim/world/spec/scenario.h"
#include "sim/world/spec/stand_in.h"

/* Adds the defaults of the cluster's version to `object`, and fills all of `stand_in` but `json`
 * and `from`. */
bool sim_stand_in_import(json_t *object, const struct sim_cluster_options *cluster,
                         struct sim_stand_in *stand_in, char why[static WG_IMPORT_WHY_BYTES]);
/* The same for a generated record, which must be within the fields' domains. */
bool sim_generated_import(const json_t *object, const struct sim_cluster_options *cluster,
                          struct sim_record_place place, struct sim_stand_in *stand_in,
                          char why[static WG_IMPORT_WHY_BYTES]);

#endif
