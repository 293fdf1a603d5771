/* The wall clock of every simulated broker at virtual time 0, in epoch milliseconds, unless
 * `cluster.date` moves it. */
#ifndef SIM_WORLD_EPOCH_H
#define SIM_WORLD_EPOCH_H
#define SIM_EPOCH_MS 1700000000000
/* A run that has a date starts at least so long before it. */
#define SIM_LEAD_MS 1800000
#endif
