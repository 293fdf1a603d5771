/* Protects the user's files in the --out folder of `test`, `fuzz` and `approve`. */
#ifndef SIM_KIT_OUT_FOLDER_H
#define SIM_KIT_OUT_FOLDER_H

#include <stdbool.h>

/* Claims the files with fixed names (sim/sweep/run_dir_guard.h). False after a message. */
bool kit_out_folder_open(const char *folder, bool has_coverage);

#endif
