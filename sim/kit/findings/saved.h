/* `waggle fuzz --save`: a finding as a scenario that can be committed. It has no path, address or
 * secret, because `waggle test --scenario` supplies the exporter. */
#ifndef SIM_KIT_FINDINGS_SAVED_H
#define SIM_KIT_FINDINGS_SAVED_H

#include "sim/kit/target/command.h"

/* Returns the file's path, to be freed, or NULL after a message. It replaces no file. */
char *kit_save_finding(const struct kit_command *command, const struct cli_job *job,
                       const char *invariant);

#endif
