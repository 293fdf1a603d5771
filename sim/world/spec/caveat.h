/* A known difference between a scenario and the deployment that it describes (`caveats:`). */
#ifndef SIM_SPEC_CAVEAT_H
#define SIM_SPEC_CAVEAT_H

#include <stdint.h>

enum sim_caveat_figure {
    SIM_CAVEAT_DISK,   /* disk use, and the size needed */
    SIM_CAVEAT_OUTAGE, /* the longest outage that the disks survive */
    SIM_CAVEAT_CATCH_UP,
    SIM_CAVEAT_DUPLICATES,
    SIM_CAVEAT_SINK, /* its growth and steady size */
    SIM_CAVEAT_FIGURES
};

/* Where the real value lies, compared with Waggle's. */
enum sim_caveat_effect { SIM_EFFECT_NONE, SIM_EFFECT_HIGHER, SIM_EFFECT_LOWER, SIM_EFFECT_UNKNOWN };

struct sim_caveat {
    char *text;
    uint32_t effects[SIM_CAVEAT_FIGURES]; /* enum sim_caveat_effect */
};

#endif
