/* Runs plans for `waggle test` and `waggle fuzz`: as files, on the workers of an ordinary sweep. */
#include "sim/kit/target/command.h"

#include "reports/findings/replay_line.h"
#include "reports/text.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/os/own_files.h"
#include "sim/os/whole_file.h"
#include "sim/scenario/scenario_dump.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/run_dir_guard.h"
#include "sim/sweep/shrink/shrinking.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

void kit_command_path(const struct kit_command *command, const char *name, char path[PATH_MAX]) {
    snprintf(path, PATH_MAX, "%s/%.100s", command->folder, name);
}

bool kit_command_claim(const struct kit_command *command, const char *name) {
    char *path = cli_text("%s/%s", command->folder, name);
    bool good = sim_own_claim(path);
    free(path);
    return good;
}

bool kit_command_claim_scenario(const struct kit_command *command, const char *name) {
    static const char *const suffixes[] = {".yaml", ".yaml" CLI_WORKER_RECORDING,
                                           ".yaml" CLI_WORKER_SEQUENCE, ".yaml" KIT_PLAN_BPMN,
                                           "." WG_ANSWERS_FILE};
    char *path = cli_text("%s/%.100s.yaml", command->folder, name);
    bool good = sim_input_allows_writing(path);
    free(path);
    for (size_t i = 0; good && i < KIT_COUNT(suffixes); i++) {
        good = kit_command_claim(command, wg_phrase("%.100s%s", name, suffixes[i]).text);
    }
    return good && cli_run_dir_claim_runs(command->folder, name);
}

static bool write_file(const char *path, const char *text) {
    FILE *out = fopen(path, "w");
    bool good = out != NULL && fputs(text, out) >= 0;
    if (!sim_close_or_remove(out, path) || !good) {
        fprintf(stderr, "waggle: cannot write %s: %s\n", path, strerror(errno));
        return false;
    }
    return true;
}

/* Frees the text. */
static bool job_of_text(struct kit_command *command, char *text, const char *name, bool complain,
                        struct cli_job *ret_job) {
    char path[PATH_MAX];
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    snprintf(path, sizeof path, "%s/%.100s.yaml", command->folder, name);
    if (!kit_command_claim_scenario(command, name)) {
        command->stopped = CLI_USAGE;
        *ret_job = (struct cli_job){0};
        free(text);
        return false;
    }
    if (sim_scenario_parse(path, text, strlen(text), &scenario, &diagnostics) != 0 && complain) {
        sim_diagnostics_print(&diagnostics, stderr);
        command->stopped = CLI_INTERNAL;
    }
    if (scenario != NULL && !write_file(path, text)) {
        command->stopped = CLI_INTERNAL;
    }
    sim_diagnostics_done(&diagnostics);
    free(text);
    *ret_job = (struct cli_job){.scenario = scenario,
                                .foreign = kit_target_is_in_process(&command->target)};
    return scenario != NULL && command->stopped == 0;
}

bool kit_command_job(struct kit_command *command, const struct kit_plan *plan, const char *name,
                     bool complain, struct cli_job *ret_job) {
    char *text = kit_plan_scenario(plan, &command->target, name);
    if (plan->bpmn != NULL) {
        char *path = cli_text("%s/%s.yaml" KIT_PLAN_BPMN, command->folder, name);
        if (!sim_own_replace(path, plan->bpmn, strlen(plan->bpmn))) {
            command->stopped = CLI_INTERNAL;
        }
        free(path);
    }
    bool is_made = job_of_text(command, text, name, complain, ret_job);
    ret_job->seed = plan->seed;
    return is_made;
}

bool kit_command_job_of_copy(struct kit_command *command, struct sim_scenario scenario,
                             const char *name, bool complain, struct cli_job *ret_job) {
    char path[PATH_MAX];
    scenario.name = cli_text("%s", name);
    kit_command_path(command, name, path);
    if (!cli_shrink_write_bpmn(&scenario, NULL, path)) {
        command->stopped = CLI_INTERNAL;
    }
    char *text = sim_scenario_text(&scenario, command->folder);
    free(scenario.name);
    return job_of_text(command, text, name, complain, ret_job);
}

static void remove_with_suffix(const char *path, const char *suffix) {
    char *file = cli_text("%s%s", path, suffix);
    remove(file);
    free(file);
}

void kit_command_remove_files(const char *path, bool keep_scenario) {
    remove_with_suffix(path, CLI_WORKER_RECORDING);
    remove_with_suffix(path, CLI_WORKER_SEQUENCE);
    if (!keep_scenario) {
        remove_with_suffix(path, KIT_PLAN_BPMN);
        remove(path);
    }
}

void kit_command_job_done(struct cli_job *job, bool keep_file) {
    if (job->scenario != NULL) {
        kit_command_remove_files(job->scenario->path, keep_file);
    }
    sim_scenario_free((struct sim_scenario *)job->scenario);
    cli_jobs_done(job, 1);
    job->scenario = NULL;
}

int kit_command_mute(const struct kit_command *command) {
    char path[PATH_MAX];
    kit_command_path(command, KIT_COMMAND_OUTPUT, path);
    int saved = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0);
    int file = command->debug ? -1 : open(path, O_WRONLY | O_CREAT | O_TRUNC | O_APPEND, 0666);
    if (file >= 0) {
        dup2(file, STDERR_FILENO);
        close(file);
        cli_progress_redirect(saved);
    }
    return saved;
}

void kit_command_unmute(int saved) {
    cli_progress_redirect(STDERR_FILENO);
    dup2(saved, STDERR_FILENO);
    close(saved);
}

void kit_command_run(struct kit_command *command, struct cli_sweep *sweep) {
    sweep->revise = command->revise;
    sweep->reviser = &command->known;
    sweep->workers = (uint32_t)command->workers;
    sweep->run_timeout_ns = command->run_timeout_ns;
    sweep->run_limit_ns = command->debug ? 0 : command->case_timeout_ns;
    sweep->quiet = true;
    sweep->secrets = command->target.source->secrets;
    sweep->activity = sweep->activity != NULL ? sweep->activity : "running";
    sweep->worker.coverage = true; /* for the conditions of test cases */
    sweep->worker.records = sweep->worker.run_dir == NULL; /* in case the run is flaky */
    sweep->worker.is_validated =
        sweep->worker.run_dir == NULL && (sweep->job_count == 0 || !sweep->jobs[0].validate);
    sweep->keeps_workers = sweep->worker.reuses_programs && sweep->worker.run_dir == NULL;
    int saved = kit_command_mute(command);
    cli_sweep_run(sweep);
    kit_command_unmute(saved);
    if (sweep->broken) {
        fprintf(stderr, "waggle: no worker starts: see %s/" KIT_COMMAND_OUTPUT "\n",
                command->folder);
        command->stopped = CLI_INTERNAL;
    } else if (sweep->full_disk[0] != '\0') {
        fprintf(stderr, "waggle: %s\n", sweep->full_disk);
        command->stopped = CLI_INTERNAL;
    } else if (sweep->interrupted != 0) {
        command->stopped = sweep->interrupted == SIGINT ? CLI_INTERRUPTED : CLI_TERMINATED;
    }
}

char *kit_command_repeat_line(const struct kit_command *command, const struct cli_job *job) {
    char *program = wg_shell_word(command->cli->program),
         *path = wg_shell_word(job->scenario->path);
    /* A replay would not call an isolated exporter again. */
    const char *verb = command->target.exporter->isolated != 0 ? "run" : "replay";
    char *line = cli_text("%s %s %s --seed %" PRIu64, program, verb, path, job->seed);
    free(program);
    free(path);
    return line;
}

void kit_command_print_json(json_t *object) {
    json_dumpf(object, stdout, JSON_INDENT(2));
    fputc('\n', stdout);
    json_decref(object);
}

uint64_t kit_command_processors(void) {
    long processors = sysconf(_SC_NPROCESSORS_ONLN);
    return processors < 1 ? 1 : (uint64_t)processors;
}
