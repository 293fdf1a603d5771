/* The value of ${run.id}: a name for a run's storage that any database accepts. */
#ifndef SIM_STORAGE_CHECKS_RUN_ID_H
#define SIM_STORAGE_CHECKS_RUN_ID_H

#define SIM_RUN_ID_BYTES 17

/* A new random id: a lower-case letter, then lower-case letters and digits. */
void sim_run_id_make(char ret_id[SIM_RUN_ID_BYTES]);
/* Puts it into the environment of this process, which exporters inherit. */
void sim_run_id_export(const char *id);

#endif
