/* What a user may have meant by a reason that its invariant does not have. */
#ifndef SIM_SCENARIO_REASON_SUGGESTION_H
#define SIM_SCENARIO_REASON_SUGGESTION_H

/* Returns INVARIANT/REASON, which the caller frees: the reason with the invariant that has it, or
 * else a similar reason of this invariant. NULL if there is neither. `invariant` may be NULL. */
char *sim_suggest_reason(const char *invariant, const char *reason);

#endif
