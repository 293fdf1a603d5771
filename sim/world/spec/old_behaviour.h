/* How the simulator once behaved. A recording depends on each decision of its run, so its replay
 * needs the behaviour of that time. Only sim/sweep/recording_header.c switches these on; every
 * other run has none of them. */
#ifndef SIM_WORLD_SPEC_OLD_BEHAVIOUR_H
#define SIM_WORLD_SPEC_OLD_BEHAVIOUR_H

struct sim_old_behaviour {
    bool continuous_load;         /* the load does not pause after healing */
    bool orderly_close;           /* a reset or a slow service closes connections in order */
    bool whole_segments;          /* a segment ends only when the load has filled it */
    bool fixed_flush_phase;       /* the seed does not choose the phase of flushes */
    bool uniform_payloads;        /* large variables repeat one letter */
    bool unpaced_ending;          /* see sim_workload_pace_ending */
    bool far_guesses;             /* see sim_workload_look_far_ahead */
    bool waits_for_failed_backup; /* the load continues until the limit for a backup */
};

#endif
