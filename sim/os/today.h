/* The variable that says what `cluster.date: today` means. Workers inherit it. */
#ifndef SIM_OS_TODAY_H
#define SIM_OS_TODAY_H

#define SIM_TODAY_VARIABLE "WAGGLE_TODAY"

/* NULL if it is not set, or empty. */
const char *sim_today_get(void);
void sim_today_put(const char *date);

#endif
