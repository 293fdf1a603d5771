/* The runs that a plan asks for. A run takes a few bytes until it is started or read from a ledger;
 * only then does it get a job with a result, so a sweep that stops early stays small. */
#ifndef SIM_CLI_SWEEP_JOBS_H
#define SIM_CLI_SWEEP_JOBS_H

#include "sim/sweep/sweep_plan.h"

/* Skipped runs of a scenario that results list; the last one counts the others. */
#define CLI_SKIPPED_LISTED 100

struct cli_planned;

/* The runs of a shard, in the order of scenarios and seeds. NULL after a message. */
struct cli_planned *cli_planned_new(const json_t *plan, const struct cli_selection *selection,
                                    struct cli_shard shard);
/* NULL is fine. */
void cli_planned_free(struct cli_planned *planned);
uint32_t cli_planned_count(const struct cli_planned *planned);
/* The job of that run, or NULL if it has none yet. */
struct cli_job *cli_planned_job_at(const struct cli_planned *planned, uint32_t index);
/* The job of that run, created if necessary; NULL if the plan has no such run. */
struct cli_job *cli_planned_find(struct cli_planned *planned, const char *scenario, uint64_t seed);
/* For `next_job` of a sweep: the runs that are not `earlier`, with scenarios taking turns.
 * `ctx` is the plan. */
struct cli_job *cli_planned_next(void *ctx);
/* Moves all jobs, and the skipped runs that are listed, to the sweep, which counts them. */
void cli_planned_collect(struct cli_planned *planned, struct cli_sweep *sweep);

/* A pure function of scenario and seed, so that shards can run anywhere and be added up. */
bool cli_in_shard(struct cli_shard shard, const char *name, uint64_t seed);

#endif
