/* What the checker client-model learns of responses as brokers send them. */
#ifndef SIM_JUDGES_RULES_CLIENT_MODEL_H
#define SIM_JUDGES_RULES_CLIENT_MODEL_H

#include "sim/judges/judge.h"

void judge_client_model_response_sent(struct sim_judges *b, wg_node_id node,
                                      const struct wg_reply *reply);

#endif
