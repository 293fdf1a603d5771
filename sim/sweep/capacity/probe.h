/* One of the short runs. */
#ifndef SIM_CAPACITY_PROBE_H
#define SIM_CAPACITY_PROBE_H

#include "reports/result.h"
#include "sim/sweep/capacity/rates.h"
#include "sim/sweep/capacity/variant.h"

/* What the short runs share. */
struct capacity_bench {
    const struct sim_scenario *scenario;
    char *folder;
    int64_t budget, deadline; /* wall time for all of them, and when it is used up */
    int status; /* not CLI_OK after an interruption or an internal error */
    struct capacity_rates *rates;
};

struct capacity_probe {
    uint64_t seed;
    double load_time;
    const char *until; /* where it stops (until.h); NULL = at its end */
    bool has_timeline; /* the bench's folder is then its run directory */
    double rate;       /* instances per second that it asked for; 0 if clients set the rate */
    struct wg_run_result result; /* freed by the caller */
};

/* Runs it without what the model adds: the sizes of disks, backups and delayed acknowledgements.
 * False if there is no result with a usage; `problem` in the rates then says why. */
bool capacity_probe_run(struct capacity_bench *bench, const struct capacity_variant *variant,
                        struct capacity_probe *probe);
/* Whether it is `faulty` with the mode `never-acks`, and no other argument that could limit it. */
bool capacity_never_acknowledges(const struct sim_exporter_options *exporter);
double capacity_counter(const struct capacity_probe *probe, const char *name);

/* acceleration.c: sets `accelerates` in the rates. `first` is the undisturbed run. */
void capacity_measure_acceleration(struct capacity_bench *bench,
                                   const struct capacity_probe *first);
/* snapshot_times.c: sets `first_snapshots` in the rates, if it matters and is affordable. */
void capacity_find_snapshot_times(struct capacity_bench *bench);
/* copies.c: sets `copies` of each exporter. `first` is the result of a run without faults. */
void capacity_measure_copies(struct capacity_bench *bench, const struct wg_run_result *first);

#endif
