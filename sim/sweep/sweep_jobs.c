/* The runs that a plan asks for: which belong to a shard, and which are made twice. Neither hangs
 * on the other, so that every split gives the same results. */
#include "sim/sweep/sweep_jobs.h"

#include "reports/result_parts.h"
#include "sim/base/fnv.h"
#include "sim/base/memory.h"
#include "sim/scenario/scenario_load.h"

#include <stdlib.h>
#include <string.h>

#define JOBS_MAX 10000000U
#define SEED_LIMIT (UINT64_C(1) << 53)
/* With so many seeds, one run more is hardly felt, and a share alone would often draw none. */
#define SEEDS_FOR_A_REPEAT 10

/* Which seeds of a scenario. */
struct seeds {
    uint64_t first, count; /* by number */
    bool literal;          /* or `first` is the one seed itself */
    bool consecutive;
};

struct entry {
    uint64_t seed;
    uint32_t round;    /* the number of the seed in this sweep, from 0 */
    uint32_t scenario; /* index into the selection */
    struct cli_job *job;
};

/* The entries of one scenario. */
struct range {
    uint32_t first, end;
    uint32_t next; /* to be started */
};

/* Jobs are allocated together, so that their memory can be reused once they are collected. */
struct job_block {
    struct job_block *older;
    uint32_t used;
    struct cli_job jobs[256];
};

struct cli_planned {
    struct job_block *blocks;
    json_t *plan;
    const struct cli_selection *selection;
    struct entry *entries;
    uint32_t count;
    struct range *ranges;
    struct entry **by_seed; /* sorted when the first run is looked up */
};

/* `merge` checks stored shards against this hash, so it must not change. */
bool cli_in_shard(struct cli_shard shard, const char *name, uint64_t seed) {
    uint64_t hash = sim_fnv(SIM_FNV_EMPTY, name, strlen(name));
    hash = (hash ^ seed) * UINT64_C(0xbf58476d1ce4e5b9);
    hash = (hash ^ (hash >> 29)) * UINT64_C(0x94d049bb133111eb);
    return (hash ^ (hash >> 32)) % shard.count == shard.number - 1;
}

static struct seeds seeds_of(const json_t *plan, uint32_t scenario) {
    const json_t *entry = json_array_get(json_object_get(plan, "scenarios"), scenario);
    const json_t *seeds = json_object_get(entry, "seeds");
    if (json_is_integer(seeds)) {
        return (struct seeds){(uint64_t)json_integer_value(seeds), 1, true, false};
    }
    uint64_t first = (uint64_t)json_integer_value(json_array_get(seeds, 0));
    uint64_t last = (uint64_t)json_integer_value(json_array_get(seeds, 1));
    return (struct seeds){first, last - first + 1, false,
                          json_is_true(json_object_get(entry, "consecutive_seeds"))};
}

static bool is_repeated(const json_t *plan, const struct entry *entry) {
    uint64_t percent =
        (uint64_t)json_integer_value(json_object_get(json_object_get(plan, "options"), "repeat"));
    return sim_scenario_seed("repeat", entry->seed) % 100 < percent ||
           (percent > 0 && entry->round == 0 &&
            seeds_of(plan, entry->scenario).count >= SEEDS_FOR_A_REPEAT);
}

static uint64_t seed_at(struct seeds seeds, const char *name, uint32_t round) {
    uint64_t index = seeds.first + round;
    return seeds.literal       ? seeds.first
           : seeds.consecutive ? (sim_scenario_seed(name, 0) + index) % SEED_LIMIT
                               : sim_scenario_seed(name, index);
}

/* Only counts them while there are no entries; not far beyond JOBS_MAX. */
static uint32_t list_entries(struct cli_planned *planned, struct cli_shard shard) {
    uint32_t count = 0;
    const char *original = /* of variants, which share its seeds */
        json_string_value(json_object_get(json_object_get(planned->plan, "variation"), "scenario"));
    for (uint32_t i = 0; i < planned->selection->count; i++) {
        const char *name = planned->selection->scenarios[i]->name;
        const char *seed_name = original != NULL ? original : name;
        struct seeds seeds = seeds_of(planned->plan, i);
        planned->ranges[i].first = planned->ranges[i].next = count;
        for (uint32_t round = 0; round < seeds.count && count <= JOBS_MAX; round++) {
            uint64_t seed = seed_at(seeds, seed_name, round);
            if (!cli_in_shard(shard, name, seed)) {
                continue;
            }
            if (planned->entries != NULL) {
                planned->entries[count] = (struct entry){seed, round, i, NULL};
            }
            count++;
        }
        planned->ranges[i].end = count;
    }
    return count;
}

struct cli_planned *cli_planned_new(const json_t *plan, const struct cli_selection *selection,
                                    struct cli_shard shard) {
    struct cli_planned *planned = sim_must_zeros(sizeof *planned);
    planned->plan = json_deep_copy(plan);
    planned->selection = selection;
    planned->ranges = sim_must_zeros((selection->count + 1) * sizeof *planned->ranges);
    uint64_t total = 0;
    for (uint32_t i = 0; i < selection->count; i++) {
        total += seeds_of(plan, i).count;
    }
    uint32_t count = total / shard.count > JOBS_MAX ? UINT32_MAX : list_entries(planned, shard);
    planned->entries = count > JOBS_MAX ? NULL : calloc(count + 1, sizeof *planned->entries);
    if (planned->entries == NULL) {
        cli_usage_error("more runs than fit into memory; use --shard or fewer seeds");
        cli_planned_free(planned);
        return NULL;
    }
    planned->count = list_entries(planned, shard);
    return planned;
}

static void free_job_blocks(struct cli_planned *planned) {
    while (planned->blocks != NULL) {
        struct job_block *block = planned->blocks;
        planned->blocks = block->older;
        free(block);
    }
}

void cli_planned_free(struct cli_planned *planned) {
    if (planned == NULL) {
        return;
    }
    for (uint32_t i = 0; planned->entries != NULL && i < planned->count; i++) {
        struct cli_job *job = planned->entries[i].job;
        cli_jobs_done(job, job != NULL);
    }
    free_job_blocks(planned);
    json_decref(planned->plan);
    free(planned->entries);
    free(planned->ranges);
    free(planned->by_seed);
    free(planned);
}

uint32_t cli_planned_count(const struct cli_planned *planned) {
    return planned->count;
}

struct cli_job *cli_planned_job_at(const struct cli_planned *planned, uint32_t index) {
    return planned->entries[index].job;
}

static struct cli_job *new_job(struct cli_planned *planned) {
    struct job_block *block = planned->blocks;
    if (block == NULL || block->used == sizeof block->jobs / sizeof *block->jobs) {
        block = sim_must_alloc(sizeof *block);
        block->older = planned->blocks;
        block->used = 0;
        planned->blocks = block;
    }
    return &block->jobs[block->used++];
}

static struct cli_job *job_of(struct cli_planned *planned, struct entry *entry) {
    if (entry->job == NULL) {
        const struct sim_scenario *scenario = planned->selection->scenarios[entry->scenario];
        entry->job = new_job(planned);
        *entry->job = (struct cli_job){.scenario = scenario,
                                       .seed = entry->seed,
                                       .foreign = cli_is_foreign(scenario),
                                       .twice = is_repeated(planned->plan, entry)};
    }
    return entry->job;
}

static int compare_seeds(const void *a, const void *b) {
    const struct entry *left = *(struct entry *const *)a, *right = *(struct entry *const *)b;
    return (left->seed > right->seed) - (left->seed < right->seed);
}

static void sort_by_seed(struct cli_planned *planned) {
    planned->by_seed = sim_must_zeros((planned->count + 1) * sizeof(struct entry *));
    for (uint32_t i = 0; i < planned->count; i++) {
        planned->by_seed[i] = &planned->entries[i];
    }
    for (uint32_t i = 0; i < planned->selection->count; i++) {
        struct range range = planned->ranges[i];
        qsort(planned->by_seed + range.first, range.end - range.first, sizeof(struct entry *),
              compare_seeds);
    }
}

struct cli_job *cli_planned_find(struct cli_planned *planned, const char *scenario, uint64_t seed) {
    const struct entry *key = &(struct entry){.seed = seed};
    if (planned->by_seed == NULL) {
        sort_by_seed(planned);
    }
    for (uint32_t i = 0; i < planned->selection->count; i++) {
        struct range range = planned->ranges[i];
        if (strcmp(planned->selection->scenarios[i]->name, scenario) == 0) {
            struct entry **found =
                bsearch(&key, planned->by_seed + range.first, range.end - range.first,
                        sizeof(struct entry *), compare_seeds);
            return found == NULL ? NULL : job_of(planned, *found);
        }
    }
    return NULL;
}

static bool is_earlier(const struct entry *entry) {
    return entry->job != NULL && entry->job->earlier;
}

struct cli_job *cli_planned_next(void *ctx) {
    struct cli_planned *planned = ctx;
    struct entry *entries = planned->entries;
    struct range *best = NULL;
    for (uint32_t i = 0; i < planned->selection->count; i++) {
        struct range *range = &planned->ranges[i];
        while (range->next < range->end && is_earlier(&entries[range->next])) {
            range->next++;
        }
        if (range->next < range->end &&
            (best == NULL || entries[range->next].round < entries[best->next].round)) {
            best = range;
        }
    }
    return best == NULL ? NULL : job_of(planned, &entries[best->next++]);
}

static bool has_result(const struct entry *entry) {
    return entry->job != NULL && (entry->job->done || entry->job->earlier);
}

static void collect_range(struct cli_planned *planned, struct range range,
                          struct cli_sweep *sweep) {
    struct cli_job *last_skipped = NULL;
    uint32_t skipped = 0;
    for (uint32_t i = range.first; i < range.end; i++) {
        struct entry *entry = &planned->entries[i];
        bool is_skipped = !has_result(entry);
        if (is_skipped && skipped++ >= CLI_SKIPPED_LISTED) {
            last_skipped->result.more_skipped++;
            cli_jobs_done(entry->job, entry->job != NULL);
            entry->job = NULL;
            continue;
        }
        struct cli_job *job = &sweep->jobs[sweep->job_count++];
        *job = *job_of(planned, entry);
        entry->job = NULL;
        wg_run_offload(&job->result); /* runs end, and shards list them, in another order */
        last_skipped = is_skipped ? job : last_skipped;
    }
}

void cli_planned_collect(struct cli_planned *planned, struct cli_sweep *sweep) {
    size_t capacity = (size_t)planned->selection->count * CLI_SKIPPED_LISTED;
    for (uint32_t i = 0; i < planned->count; i++) {
        capacity += has_result(&planned->entries[i]);
    }
    sweep->jobs = sim_must_zeros((capacity + 1) * sizeof *sweep->jobs);
    sweep->job_count = 0;
    for (uint32_t i = 0; i < planned->selection->count; i++) {
        collect_range(planned, planned->ranges[i], sweep);
    }
    free_job_blocks(planned);
    cli_sweep_count_rest(sweep);
}
