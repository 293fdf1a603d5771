/* The values of a scenario's key `outage`, in the order of their words. */
#ifndef SIM_WORLD_SPEC_OUTAGE_CHECK_H
#define SIM_WORLD_SPEC_OUTAGE_CHECK_H

enum sim_outage_check { SIM_OUTAGE_PLAIN, SIM_OUTAGE_CLOCKS, SIM_OUTAGE_COPIES, SIM_OUTAGE_MEMORY };

#endif
