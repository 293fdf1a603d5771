/* Ends Waggle with the build that started it. Maven and the JVMs of its tests pass no signal on. */
#ifndef SIM_OS_LAUNCHER_H
#define SIM_OS_LAUNCHER_H

/* Remembers who started this process. Call it once, at the start. */
void sim_launcher_note(void);
/* Raises SIGTERM if the launcher has ended. Call it regularly while waiting; it is cheap. */
void sim_launcher_check(void);

#endif
