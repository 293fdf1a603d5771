/* Which requests have created an instance in one partition, according to its committed log. A
 * client that got no response cannot know that. */
#ifndef SIM_JUDGES_CREATIONS_H
#define SIM_JUDGES_CREATIONS_H

#include "sim/judges/rule.h"

/* All-zero is empty. */
struct judge_creations {
    struct judge_map waiting;  /* the position of a command without a result -> its request */
    struct judge_bits created; /* by the number of the request */
    bool is_initialised;
};

/* For each committed record of the value type PROCESS_INSTANCE_CREATION. */
void judge_creations_note(struct judge_creations *all, const struct judge_record *record);
bool judge_creations_have(const struct judge_creations *all, uint64_t request_id);
void judge_creations_free(struct judge_creations *all);

#endif
