/* The runs that a plan asks for: which belong to a shard, and which are made twice. Neither hangs
 * on the other, so that every split gives the same results. */
#include "sim/cli/sweep_plan.h"
#include "sim/scenario/scenario_load.h"

#include <stdlib.h>

#define JOBS_MAX 10000000U
/* With so many seeds, one run more is hardly felt, and a share alone would often draw none. */
#define SEEDS_FOR_A_REPEAT 10

/* Which seeds of a scenario. */
struct seeds {
    uint64_t first, count; /* by number */
    bool literal;          /* or `first` is the one seed itself */
};

bool cli_in_shard(struct cli_shard shard, const char *name, uint64_t seed) {
    uint64_t hash = UINT64_C(0xcbf29ce484222325);
    for (; *name != '\0'; name++) {
        hash = (hash ^ (uint64_t)(unsigned char)*name) * UINT64_C(0x100000001b3);
    }
    hash = (hash ^ seed) * UINT64_C(0xbf58476d1ce4e5b9);
    hash = (hash ^ (hash >> 29)) * UINT64_C(0x94d049bb133111eb);
    return (hash ^ (hash >> 32)) % shard.count == shard.number - 1;
}

static struct seeds seeds_of(const json_t *plan, uint32_t scenario) {
    const json_t *seeds =
        json_object_get(json_array_get(json_object_get(plan, "scenarios"), scenario), "seeds");
    if (json_is_integer(seeds)) {
        return (struct seeds){(uint64_t)json_integer_value(seeds), 1, true};
    }
    uint64_t first = (uint64_t)json_integer_value(json_array_get(seeds, 0));
    uint64_t last = (uint64_t)json_integer_value(json_array_get(seeds, 1));
    return (struct seeds){first, last - first + 1, false};
}

static bool is_repeated(const json_t *plan, struct seeds seeds, const struct cli_job *job) {
    uint64_t percent =
        (uint64_t)json_integer_value(json_object_get(json_object_get(plan, "options"), "repeat"));
    return sim_scenario_seed("repeat", job->seed) % 100 < percent ||
           (percent > 0 && job->round == 0 && seeds.count >= SEEDS_FOR_A_REPEAT);
}

/* Only counts them if `jobs` is NULL; not far beyond JOBS_MAX. */
static uint32_t list_jobs(const json_t *plan, const struct cli_selection *selection,
                          struct cli_shard shard, struct cli_job *jobs) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < selection->count; i++) {
        const struct sim_scenario *scenario = selection->scenarios[i];
        struct seeds seeds = seeds_of(plan, i);
        for (uint64_t round = 0; round < seeds.count && count <= JOBS_MAX; round++) {
            uint64_t seed = seeds.literal ? seeds.first
                                          : sim_scenario_seed(scenario->name, seeds.first + round);
            if (!cli_in_shard(shard, scenario->name, seed)) {
                continue;
            }
            if (jobs != NULL) {
                jobs[count] = (struct cli_job){.scenario = scenario,
                                               .seed = seed,
                                               .round = round,
                                               .foreign = cli_is_foreign(scenario)};
                jobs[count].twice = is_repeated(plan, seeds, &jobs[count]);
            }
            count++;
        }
    }
    return count;
}

struct cli_job *cli_plan_jobs(const json_t *plan, const struct cli_selection *selection,
                              struct cli_shard shard, uint32_t *ret_count) {
    uint64_t total = 0;
    for (uint32_t i = 0; i < selection->count; i++) {
        total += seeds_of(plan, i).count;
    }
    uint32_t count =
        total / shard.count > JOBS_MAX ? UINT32_MAX : list_jobs(plan, selection, shard, NULL);
    struct cli_job *jobs = count > JOBS_MAX ? NULL : calloc(count + 1, sizeof *jobs);
    *ret_count = jobs == NULL ? 0 : list_jobs(plan, selection, shard, jobs);
    if (jobs == NULL) {
        cli_usage_error("more runs than fit into memory; use --shard or fewer seeds");
    }
    return jobs;
}
