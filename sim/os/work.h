/* Counts the work that all processes of a report card or a search do, by purpose. */
#ifndef SIM_OS_WORK_H
#define SIM_OS_WORK_H

#include <stdint.h>

enum sim_purpose {
    SIM_FOR_SETUP,
    SIM_FOR_LEARNING,
    SIM_FOR_CASES,
    SIM_FOR_REFERENCES,
    SIM_FOR_CONFIRMATION,
    SIM_FOR_SHRINKING,
    SIM_PURPOSE_COUNT
};

enum sim_work_unit {
    SIM_WORK_RUNS,
    SIM_WORK_PROCESS_STARTS,
    SIM_WORK_OPENS,
    SIM_WORK_RECORDS,
    SIM_WORK_WAITING_NS,
    SIM_WORK_UNIT_COUNT
};

/* Called before workers are started. Without it, nothing is counted. */
void sim_work_init(void);
/* Sets the purpose for all processes, and returns the previous one. No run may be in progress. */
enum sim_purpose sim_work_set_phase(enum sim_purpose purpose);
/* Between these calls, this process counts work for cases under `purpose`. In nested calls, the
 * outermost one applies. */
void sim_work_begin(enum sim_purpose purpose);
void sim_work_end(void);

void sim_work_add(enum sim_work_unit unit, int64_t amount);
/* Sleeps until that monotonic time, and counts it as waiting. */
void sim_work_sleep_until(int64_t ns);
int64_t sim_work_done(enum sim_purpose purpose, enum sim_work_unit unit);

#endif
