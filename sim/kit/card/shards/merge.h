/* `waggle merge` for the shards of a report card. It runs nothing, and needs no exporter. */
#ifndef SIM_KIT_SHARDS_MERGE_H
#define SIM_KIT_SHARDS_MERGE_H

#include "sim/kit/card/shards/shard.h"

/* `bench` has only the options for the output, and its requirements. Returns an exit code. */
int kit_merge_card(struct cli_bench *bench, const struct cli_shards *shards);

/* merged_files.c. These return false after a message. */

/* Creates the bench's folder, with the files that belong to no single case. */
bool kit_merged_folder_make(struct cli_bench *bench, const struct cli_shards *shards);
/* Copies the files of the case's run from the folder of its shard, and sets its commands. */
bool kit_merged_folder_add(const struct cli_bench *bench, const char *shard, struct kit_mark *mark);

#endif
