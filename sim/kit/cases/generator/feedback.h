/* The files in which the Java host reports on a run: one JSON object on each line (Feedback.java).
 */
#ifndef SIM_KIT_GENERATOR_FEEDBACK_H
#define SIM_KIT_GENERATOR_FEEDBACK_H

#include "sim/kit/target/target.h"

#include <jansson.h>

/* Before any JVM starts. false: no folder can be made. Without it, the others do nothing. */
bool kit_feedback_start(struct kit_target *target);
/* Asks for a report on the runs of the scenario with this name. */
void kit_feedback_request(const struct kit_target *target, const char *scenario);
/* Ends that request. Returns an array of the lines, without those that contain a secret. */
json_t *kit_feedback_take(const struct kit_target *target, const char *scenario);

#endif
