/* Compares the responses to a step with an `expect` entry of the kind `answer`. */
#ifndef SIM_OPERATOR_RESPONSE_MATCH_H
#define SIM_OPERATOR_RESPONSE_MATCH_H

#include "sim/world/spec/scenario.h"

/* All-zero before the first response. */
struct sim_response_tally {
    uint64_t matches;
    uint64_t compared;  /* those that have the expected status, and all members that `json` names */
    char mismatch[240]; /* why the last one does not match `json`, as a phrase; "" = none */
};

void sim_response_tally_add(struct sim_response_tally *tally,
                            const struct sim_expect_options *expect, uint32_t status,
                            const char *body);
/* Whether the body has what `body` and `json` ask for. */
bool sim_response_body_matches(const struct sim_expect_options *expect, const char *body);

#endif
