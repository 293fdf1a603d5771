/* The Zeebe version of the scenarios that are built around BPMN files (--zeebe-version). It is kept
 * in the environment, because worker processes load the same files again. */
#ifndef SIM_OS_BPMN_VERSION_H
#define SIM_OS_BPMN_VERSION_H

void sim_bpmn_set_version(const char *version);
/* NULL = none was chosen. */
const char *sim_bpmn_version(void);

#endif
