/* The wall clock of every simulated broker at virtual time 0, in epoch milliseconds, unless
 * `cluster.date` moves it. */
#ifndef SIM_WORLD_EPOCH_H
#define SIM_WORLD_EPOCH_H
#define SIM_EPOCH_MS 1700000000000
/* A run that has a date starts at least so long before it: 37 minutes. With a round lead, a
 * record's time plus a common lifetime would look like a reading of the server's clock. */
#define SIM_LEAD_MS 2220000
#endif
