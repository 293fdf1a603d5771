/* Everyday words for faults, so that an error message can suggest the fault's real name. */
#ifndef SIM_SCENARIO_FAULT_SYNONYMS_H
#define SIM_SCENARIO_FAULT_SYNONYMS_H

/* The name of the fault that a text such as `broker.crash`, `kill-node` or `split` describes, or
 * NULL. Case and punctuation do not matter. */
const char *sim_fault_by_synonym(const char *text);

#endif
