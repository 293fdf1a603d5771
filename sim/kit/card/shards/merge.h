/* `waggle merge` for the shards of a report card. It runs nothing, and needs no exporter. */
#ifndef SIM_KIT_SHARDS_MERGE_H
#define SIM_KIT_SHARDS_MERGE_H

#include "sim/kit/card/shards/shard.h"

/* `command` has only the options for the output, and its requirements. Returns an exit code. */
int kit_merge_card(struct kit_command *command, const struct cli_shards *shards);

/* merged_files.c. These return false after a message. */

/* Creates the command's folder, with the files that belong to no single case. */
bool kit_merged_folder_make(struct kit_command *command, const struct cli_shards *shards);
/* Copies the files of the case's run from the folder of its shard, and sets its commands. */
bool kit_merged_folder_add(const struct kit_command *command, const char *shard,
                           struct kit_case_result *result);

#endif
