/* What the checker client-model learns of responses as brokers send them, and what it tells of
 * process instances. */
#ifndef SIM_JUDGES_RULES_CLIENT_MODEL_H
#define SIM_JUDGES_RULES_CLIENT_MODEL_H

#include "sim/judges/judge.h"

void judge_client_model_response_sent(struct sim_judges *b, wg_node_id node,
                                      const struct wg_reply *reply);

struct judge_record;
typedef void judge_instance_fn(void *ctx, const struct judge_record *event);
/* Passes on each committed event of a process instance's own element. After a restore, the part of
 * the log that remains is not repeated. */
void sim_judges_watch_instances(struct sim_judges *b, judge_instance_fn *watch, void *ctx);

#endif
