/* One shard of a report card, and the file that it leaves for `waggle merge`. Every shard runs the
 * cases on which the others build, and chooses fault points as the whole card does. */
#ifndef SIM_KIT_SHARDS_SHARD_H
#define SIM_KIT_SHARDS_SHARD_H

#include "sim/kit/card/trials.h"
#include "sim/sweep/shards.h"

#define KIT_SHARD_FILE "card-shard.json"

extern const struct cli_shard_format kit_shard_format;

/* Whether the case with that index in its table belongs to this command. */
bool kit_shard_has(const struct kit_command *command, uint32_t index);

/* These do nothing without --shard, and return false after a message. */

/* Marks the folder as an unfinished shard. `scenarios`: the fingerprint of the user's own. */
bool kit_shard_begin(struct kit_test *test, uint64_t scenarios);
/* Before a failed case is shrunk, which the whole card may not do. */
void kit_shard_note_failure(struct kit_test *test, const struct kit_case_result *result);
bool kit_shard_end(struct kit_test *test);

#endif
