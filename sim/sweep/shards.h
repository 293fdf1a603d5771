/* The run directories that are to be merged. */
#ifndef SIM_CLI_SHARDS_H
#define SIM_CLI_SHARDS_H

#include "sim/sweep/sweep_plan.h"

/* Of a sweep's shards, or a report card's. */
struct cli_shard_format {
    const char *file, *noun;
    json_t *(*read)(const char *folder); /* these two as in sweep_plan.h */
    char *(*difference)(const json_t *a, const json_t *b);
};
extern const struct cli_shard_format cli_sweep_format;

struct cli_shard_dir {
    char *path;
    struct cli_shard shard;
    json_t *plan;
};

struct cli_shards {
    const struct cli_shard_format *format;
    struct cli_shard_dir *dirs; /* by number */
    uint32_t count;
    json_t *plan; /* that they share */
    json_t *reached; /* holds the names that cli_shards_sum_reached lends out */
};

/* Whether one of the paths is such a shard, or holds one. */
bool cli_shards_exist(const struct cli_shard_format *format, const char *const *paths,
                      uint32_t path_count);
/* Each path is a run directory or holds some. False after a message for each that is foreign or
 * double. To be done in any case. */
bool cli_shards_find(const struct cli_shard_format *format, const char *const *paths,
                     uint32_t path_count, struct cli_shards *ret_shards);
/* Names those that are missing; whether there are any. */
bool cli_shards_tell_missing(const struct cli_shards *shards);
/* What the shards reached, added up by name from their results: for shards of a version whose
 * ledgers use other numbers. False, and nothing is added, if one of them does not say. */
bool cli_shards_sum_reached(struct cli_shards *shards, struct wg_reached *reached);
/* Whether `merge` has written that folder. */
bool cli_is_merged(const struct cli_shard_format *format, const char *folder);
void cli_shards_done(struct cli_shards *shards);

#endif
