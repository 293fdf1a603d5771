/* Output folders without a list of Waggle's files (sim/os/own_files.h): those of 0.8.0 and earlier,
 * and copies that have lost their hidden files, as the artifacts of CI systems do. */
#ifndef SIM_SWEEP_EARLIER_OUTPUT_H
#define SIM_SWEEP_EARLIER_OUTPUT_H

/* If the open output folder has no list, adopts the files that Waggle has evidently written. */
void cli_adopt_earlier_output(const char *folder);

#endif
