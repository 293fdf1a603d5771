/* The ledger of a run directory: a line for each run as it ends, with all that a sweep knows of it,
 * and one when the sweep has come to its end. It only grows, so a kill costs half a line at most.
 */
#ifndef SIM_CLI_SWEEP_LEDGER_H
#define SIM_CLI_SWEEP_LEDGER_H

#include "sim/sweep/sweep_jobs.h"

#define CLI_LEDGER_FILE "ledger.ndjson"

struct cli_ledger {
    const char *run_dir;
    FILE *file;
    FILE *results; /* results.ndjson, which grows beside it */
};

/* All of these say on stderr what has failed. */

/* Changes nothing yet. */
bool cli_ledger_open(struct cli_ledger *ledger, const char *run_dir);
/* Keeps its first `bytes`, which tell of the jobs that are `earlier`. */
bool cli_ledger_begin(struct cli_ledger *ledger, const struct cli_planned *planned, off_t bytes);
/* For `finished` of a sweep; ctx is the ledger. */
void cli_ledger_add(void *ctx, const struct cli_job *job);
void cli_ledger_end(struct cli_ledger *ledger, const struct cli_sweep *sweep);
/* False: something of it was not written. Zeroed is fine. */
bool cli_ledger_close(struct cli_ledger *ledger);

struct cli_ledger_state {
    off_t bytes; /* of whole lines */
    bool ended;
};

/* Gives the jobs their results and makes them `earlier`; of two lines the later counts. A run that
 * is no job of this shard is an error. */
bool cli_ledger_read(const char *run_dir, struct cli_shard shard, struct cli_planned *planned,
                     struct cli_ledger_state *ret_state);

#endif
