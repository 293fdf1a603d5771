/* What exporters with storage of their own leave of a run, below its output folder:
 *
 *   storage/       a folder for them, empty at the start of the run
 *   answers.bin    what exporters in processes of their own answered (world/plugin_tape.h)
 *   exporters.txt  what they printed
 *
 * Without an output folder the storage is somewhere else, and gone after the run. */
#ifndef SIM_RUN_RUN_FOLDER_H
#define SIM_RUN_RUN_FOLDER_H

#include "sim/exporter_host/isolation/plugin_tape.h"
#include "sim/storage_checks/run_id.h"
#include "sim/os/secrets/masked_pipe.h"
#include "sim/world/spec/scenario.h"

#define SIM_ANSWERS_FILE "answers.bin"

struct sim_run_folder {
    char *storage; /* absolute; NULL = no exporter could want it */
    char id[SIM_RUN_ID_BYTES];  /* ${run.id} */
    struct sim_sink_lock *lock; /* of sinks that it shares with other runs, or NULL */
    struct sim_database **databases; /* by exporter; NULL = it has none */
    uint32_t database_count;         /* 0 in a replay */
    bool lacks_database; /* that is why it could not be opened */
    bool temporary;
    bool replays;  /* nothing is touched */
    int printed;   /* -1 = standard error */
    struct sim_masked_pipe *masked; /* leads to `printed`; NULL if there is nothing to mask */
    struct sim_plugin_tape *tape;
};

/* Whether some exporter lives in a process of its own: then the run is not to be done twice. */
bool sim_scenario_is_isolated(const struct sim_scenario *scenario);

struct sim_run_options;

/* false: `message` says what is wrong. */
bool sim_run_folder_open(struct sim_run_folder *folder, const struct sim_run_options *run,
                         char *message, size_t size);
/* false: the run says nothing about its exporters, for the reason in `message`. */
bool sim_run_folder_has_databases(const struct sim_run_folder *folder,
                                  const struct sim_scenario *scenario, char *message, size_t size);
/* Exporters that were only tried may have left something. */
void sim_run_folder_clear(const struct sim_run_folder *folder);
void sim_run_folder_close(struct sim_run_folder *folder);
/* Removes all of it from an output folder. */
void sim_run_folder_discard(const char *output_dir);

#endif
