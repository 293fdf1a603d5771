/* Reads the variables of schedulers. Never a guess: a wrong one would leave seeds out unseen. */
#include "sim/sweep/shard_auto.h"

#include "sim/base/units.h"
#include "sim/sweep/sweep_options.h"

#include <inttypes.h>
#include <stdlib.h>

#define SLURM_ID "SLURM_ARRAY_TASK_ID"

/* The innermost first: a job of a pipeline may start an array, which inherits its variables. */
static const struct scheduler {
    const char *index;
    uint64_t first;
    const char *count; /* NULL: it does not tell */
} schedulers[] = {
    {SLURM_ID, 1, "SLURM_ARRAY_TASK_COUNT"},
    {"JOB_COMPLETION_INDEX", 0, NULL},     /* Kubernetes */
    {"CI_NODE_INDEX", 1, "CI_NODE_TOTAL"}, /* GitLab */
};

static bool is_set(const char *name) {
    const char *text = name == NULL ? NULL : getenv(name);
    return text != NULL && text[0] != '\0';
}

/* Leaves *value alone if there is no such variable. */
static bool read_variable(const char *name, uint64_t *value) {
    if (!is_set(name) || cli_parse_u64(getenv(name), CLI_INDEX_MAX, value)) {
        return true;
    }
    cli_usage_error("--shard auto: %s is %s, not a number", name, getenv(name));
    return false;
}

/* Arrays begin at any number and may go in steps: --array=0-3, 1-4, 10-40:10. */
static bool place_in_array(uint64_t id, uint64_t count, uint64_t *ret_number) {
    uint64_t first = 0, step = 1;
    if (!read_variable("SLURM_ARRAY_TASK_MIN", &first) ||
        !read_variable("SLURM_ARRAY_TASK_STEP", &step)) {
        return false;
    }
    uint64_t even = first + (count - 1) * step, last = even;
    if (!read_variable("SLURM_ARRAY_TASK_MAX", &last)) {
        return false;
    }
    if (step == 0 || id < first || (id - first) % step != 0 || last != even) {
        cli_usage_error("--shard auto: the array has gaps; with --shard auto/N, task I is shard I");
        return false;
    }
    *ret_number = (id - first) / step + 1;
    return true;
}

static bool ask(const struct scheduler *scheduler, uint64_t *ret_number, uint64_t *count) {
    uint64_t index = 0;
    bool given = *count != 0;
    if (!read_variable(scheduler->index, &index) ||
        (!given && !read_variable(scheduler->count, count))) {
        return false;
    }
    if (*count == 0) {
        cli_usage_error("--shard auto: %s does not give the number of shards; use --shard auto/N",
                        scheduler->index);
        return false;
    }
    *ret_number = index + 1 - scheduler->first;
    if (!given && is_set(SLURM_ID) && !place_in_array(index, *count, ret_number)) {
        return false;
    }
    if (*ret_number == 0 || *ret_number > *count) {
        cli_usage_error("--shard auto: %s is %" PRIu64 ", which would be shard %" PRIu64
                        " of 1 to %" PRIu64,
                        scheduler->index, index, *ret_number, *count);
        return false;
    }
    return true;
}

bool cli_shard_auto(uint64_t *ret_number, uint64_t *count) {
    for (size_t i = 0; i < sizeof schedulers / sizeof schedulers[0]; i++) {
        if (is_set(schedulers[i].index)) {
            return ask(&schedulers[i], ret_number, count);
        }
    }
    cli_usage_error("--shard auto: none of " SLURM_ID ", JOB_COMPLETION_INDEX and CI_NODE_INDEX "
                    "is set; write --shard I/N");
    return false;
}
