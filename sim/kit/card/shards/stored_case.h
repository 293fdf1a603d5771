/* A case of a report card in the file of its shard. */
#ifndef SIM_KIT_SHARDS_STORED_CASE_H
#define SIM_KIT_SHARDS_STORED_CASE_H

#include "sim/kit/cases/case_result.h"

json_t *kit_case_store(const struct kit_case_result *result);
/* The result borrows strings from `stored`, and has neither a scenario nor paths. *ret_first: the
 * earlier case with the same cause in its shard, or NULL. false: it is damaged. The result is to be
 * done in both cases. */
bool kit_case_load(json_t *stored, struct kit_case_result *ret_result, const char **ret_first);

#endif
