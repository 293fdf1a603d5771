/* What the parts of `waggle test` and `waggle fuzz` share: the options and state of one command. */
#ifndef SIM_KIT_TARGET_COMMAND_H
#define SIM_KIT_TARGET_COMMAND_H

#include "reports/verdict/unmet.h"
#include "sim/base/exit_codes.h"
#include "sim/kit/target/coverage/coverage.h"
#include "sim/kit/target/known_failures.h"
#include "sim/kit/target/plan.h"
#include "sim/sweep/sweep.h"
#include "sim/sweep/sweep_plan.h"

#include <limits.h>

#define KIT_COMMAND_TARGET "target"        /* the scenario that only names the exporter */
#define KIT_COMMAND_OUTPUT "printed.txt"   /* by the exporter and by sanitizers, in the last runs */
#define KIT_UNREACHED_FILE "unreached.txt" /* the lines that fuzzing has not reached */

struct kit_command {
    /* as asked for */
    const struct cli *cli;
    struct kit_target_words given;
    const char *out, *only, *skip, *corpus, *junit, *html;
    const char *approved, *previous, *previous_args, *previous_class;
    const char **history; /* ends with NULL */
    struct kit_known_failures known;
    uint64_t seed, runs, workers; /* runs 0 = as many as time allows */
    int64_t time_ns, shrink_ns, run_timeout_ns, case_timeout_ns;
    bool counts_shrinking; /* no --shrink: `shrink_ns` only guards against very slow runs */
    bool json, ndjson; /* at most one */
    bool is_smoke;     /* implies `is_quick` */
    bool ignores_leaks, is_exhaustive, is_quick, fails_fast, requires_complete, debug;
    enum { CLI_COVERAGE_OFF, CLI_COVERAGE_OF_JAVA, CLI_COVERAGE_ON } measures;
    const char *own_code;
    const char **vary, **scenarios; /* each ends with NULL */
    const char *save, *replay;
    bool debugs_replay; /* --debug of `fuzz`, which leaves the runs of the cluster alone */
    bool fails_on_warning, requires_handlers, varies_settings;
    struct cli_shard shard;   /* all-zero without --shard */
    json_t *deciding_options; /* the values, by option, that all shards must share */
    bool is_scratch; /* its folder is a temporary one */
    /* once it is open */
    struct kit_target target;
    struct kit_coverage coverage;
    void (*revise)(const void *known, struct cli_job *job); /* changes the result of each run */
    char folder[PATH_MAX - 128];
    bool reuses_programs; /* until a failure turns out to depend on that */
    bool default_workers; /* -j was not given */
    bool fuzzes;          /* it is `waggle fuzz` */
    bool has_libfuzzer, hides_libfuzzer, was_probed;
    uint32_t rejected_variants;
    int stopped; /* exit code after a signal, or when workers or files cannot be made; else 0 */
};

uint64_t kit_command_processors(void);
static inline struct wg_requirements kit_command_requirements(const struct kit_command *command) {
    return (struct wg_requirements){command->requires_complete, command->fails_on_warning};
}
void kit_command_path(const struct kit_command *command, const char *name, char path[PATH_MAX]);
/* Call these before writing a file of the folder, or the scenario NAME.yaml and what its runs leave
 * (sim/os/own_files.h). false after a message. */
bool kit_command_claim(const struct kit_command *command, const char *name);
bool kit_command_claim_scenario(const struct kit_command *command, const char *name);
/* Writes the plan as NAME.yaml and loads it. false: it is no valid scenario (said on stderr if
 * `complain`), or the command has stopped. */
bool kit_command_job(struct kit_command *command, const struct kit_plan *plan, const char *name,
                     bool complain, struct cli_job *ret_job);
/* The same for a copy of a scenario. The job has no seed yet. */
bool kit_command_job_of_copy(struct kit_command *command, struct sim_scenario scenario,
                             const char *name, bool complain, struct cli_job *ret_job);
/* Those that the runs of the scenario at `path` leave beside it. */
void kit_command_remove_files(const char *path, bool keep_scenario);
void kit_command_job_done(struct cli_job *job, bool keep_file);
/* Runs the sweep's jobs with the command's settings. */
void kit_command_run(struct kit_command *command, struct cli_sweep *sweep);
/* From now on standard error goes to KIT_COMMAND_OUTPUT, until `unmute` gets what `mute` gave. */
int kit_command_mute(const struct kit_command *command);
void kit_command_unmute(int saved);
/* The command that does the job again with the exporter as it is then. To be freed. */
char *kit_command_repeat_line(const struct kit_command *command, const struct cli_job *job);
/* To stdout; takes `object` over. */
void kit_command_print_json(json_t *object);

int cli_plugin_info(struct kit_command *command);
int cli_plugin_test(struct kit_command *command);
int cli_plugin_fuzz(struct kit_command *command);
int cli_plugin_approve(struct kit_command *command);

/* The internal command in whose process libFuzzer runs. */
#define CLI_LIBFUZZER_COMMAND "__libfuzzer"
int cli_libfuzzer_main(const struct cli *cli, int argc, char **argv);

#endif
