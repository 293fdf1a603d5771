/* What `run` and `replay` share. */
#include "sim/sweep/outcome.h"
#include "reports/findings/evidence.h"
#include "reports/overview/overview.h"
#include "reports/result_parts.h"
#include "sim/base/junit_caller.h"
#include "sim/base/memory.h"
#include "sim/base/verbose.h"
#include "sim/base/version.h"
#include "sim/os/files.h"
#include "sim/os/shared_values.h"
#include "sim/run/run.h"
#include "sim/os/secrets/environment.h"
#include "sim/sinks/database/cleanup.h"
#include "sim/sinks/database/private/private_servers.h"
#include "sim/sinks/database/database.h"
#include "sim/world/spec/upgrades.h"
#include "sim/sweep/java_host.h"
#include "sim/sweep/native_failure.h"
#include "sim/sweep/outside_use.h"
#include "sim/sweep/preload.h"
#include "sim/sweep/refused_args.h"

#include <signal.h>
#include <stdlib.h>

/* A simulated service needs no real credentials, so then the args may keep their references. */
static void warn_about_variables(const struct sim_scenario *scenario,
                                 const struct sim_exporter_options *exporter) {
    const char *const texts[] = {exporter->service == 0 ? exporter->args_json : NULL,
                                 exporter->program_json};
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        char name[SIM_SECRET_NAME_BYTES];
        if (texts[i] != NULL && sim_env_find_unset(texts[i], name)) {
            fprintf(stderr,
                    "waggle: warning: %s: exporter %s: the environment variable %s is not set, so "
                    "${env.%s} is not expanded\n",
                    scenario->path, exporter->id, name, name);
        }
    }
}

static uint32_t announced_lines;

uint32_t cli_announced_lines(void) { return announced_lines; }

/* `length` includes the line's end. */
static void count_announcement(int length) {
    announced_lines += length < 2 ? 0 : (uint32_t)(length - 2) / WG_OVERVIEW_COLUMNS + 1;
}

/* A JUnit test names the code that it runs, and the library supplies the commands. */
static bool announces_code(void) { return !sim_caller_is_junit() || sim_is_verbose(); }

/* Frees the line. Variants of one scenario would each repeat it. */
static void announce(const struct sim_scenario *scenario, char *line) {
    static struct text printed;
    if (scenario->overrides == NULL || strstr(text_terminate(&printed), line) == NULL) {
        fputs(line, stderr);
        count_announcement((int)strlen(line));
        text_add(&printed, scenario->overrides == NULL ? "" : line);
    }
    free(line);
}

static void announce_command(const struct sim_scenario *scenario,
                             const struct sim_exporter_options *exporter, const char *what,
                             const char *command) {
    if (command != NULL && announces_code()) {
        char *masked = cli_text("%s", command);
        sim_secrets_mask_text(scenario->secrets, masked);
        announce(scenario, cli_text("waggle: %s: exporter %s: %s: %s\n", scenario->path,
                                    exporter->id, what, masked));
        free(masked);
    }
}

/* Frees `use`, and returns whether there is one. */
static bool announce_use(const struct sim_scenario *scenario, const char *kind, const char *id,
                         char *use, bool refuse) {
    bool has_use = use != NULL;
    if (has_use && (refuse || announces_code())) {
        announce(scenario, cli_text("waggle: %s: %s %s %s %s\n", scenario->path, kind, id,
                                    refuse ? "is rejected because it uses" : "uses", use));
    }
    free(use);
    return has_use;
}

static bool announce_outside_use(const struct sim_scenario *scenario, bool refuse) {
    bool has_any = false;
    for (uint32_t i = 0; sim_build_at(scenario, i) != NULL; i++) {
        const struct sim_exporter_options *exporter = sim_build_at(scenario, i);
        has_any |= announce_use(scenario, "exporter", exporter->id,
                                cli_outside_use_of_exporter(scenario, exporter), refuse);
    }
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct sim_service_options *service = &scenario->services[i];
        has_any |= announce_use(scenario, "service", service->id,
                                cli_outside_use_of_service(service), refuse);
    }
    return has_any;
}

int cli_announce_foreign(const struct cli_selection *selection, bool refuse) {
    int status = refuse ? CLI_OK : cli_preload_sanitizer(selection);
    if (status != CLI_OK) {
        return status;
    }
    for (uint32_t i = 0; i < selection->count; i++) {
        const struct sim_scenario *scenario = selection->scenarios[i];
        for (uint32_t j = 0; sim_build_at(scenario, j) != NULL; j++) {
            const struct sim_exporter_options *exporter = sim_build_at(scenario, j);
            if (exporter->path == NULL && exporter->assertion == NULL) {
                continue;
            }
            if (exporter->path != NULL && announces_code()) {
                announce(scenario, cli_text(
                    "waggle: %s: exporter %s %s user-supplied code: %s\n", scenario->path,
                    exporter->id, refuse ? "is rejected because it runs" : "runs", exporter->path));
            }
            if (!refuse) {
                sim_shared_values_init();
                announce_command(scenario, exporter, "command that lists stored records",
                                 exporter->contents);
            }
            announce_command(scenario, exporter,
                             refuse ? "`sink.state` is rejected"
                                    : "command that prints the sink's state",
                             exporter->state);
            announce_command(scenario, exporter,
                             refuse ? "`sink.clear` is rejected" : "command that empties the sink",
                             exporter->clear);
            announce_command(scenario, exporter,
                             refuse ? "`sink.assert` is rejected" : "command that checks the sink",
                             exporter->assertion);
            announce_command(scenario, exporter,
                             refuse ? "`sink.rows` is rejected" : "command that lists the rows",
                             exporter->rows);
            if (!refuse && exporter->sink.has_server &&
                sim_private_server_recipe(exporter->database) == NULL) {
                sim_database_clean_up_at_exit(exporter->database);
            }
            warn_about_variables(scenario, exporter);
            status = refuse ? CLI_FOREIGN : status;
        }
        if (announce_outside_use(scenario, refuse) && refuse) {
            status = CLI_FOREIGN;
        }
    }
    return status;
}

static int explain(const struct cli_job *job) {
    if (!job->done || job->status == SIM_RUN_OK) {
        /* A crash or hang while the exporter was being looked at. */
        if (job->done && job->result.violation_count > 0) {
            fprintf(stderr, "waggle: %s: %s\n", job->scenario->path,
                            job->result.violations[0].message);
            return CLI_FOREIGN;
        }
        return CLI_OK;
    }
    if (job->status == SIM_RUN_BAD_INPUT &&
        cli_explain_refusal(job->scenario, job->result.error, stderr)) {
        return CLI_USAGE;
    }
    fprintf(stderr, "waggle: %s: %s\n", job->scenario->path,
                    job->result.error == NULL ? "the exporters cannot be used" : job->result.error);
    cli_native_print_startup_crash(job, stderr);
    switch (job->status) {
    case SIM_RUN_FOREIGN_CODE:
        return CLI_FOREIGN;
    case SIM_RUN_BAD_INPUT:
        return CLI_USAGE;
    default:
        return CLI_INTERNAL;
    }
}

bool cli_start_private_servers(const struct sim_scenario *scenario) {
    struct text error = {0};
    bool good = true;
    for (uint32_t i = 0; good && i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *exporter = &scenario->exporters[i];
        good =
            sim_database_prepare(exporter->database, exporter->schema, scenario->secrets, &error);
        if (!good) {
            fprintf(stderr, "waggle: exporter %s: %s\n", exporter->id,
                            text_terminate(&error));
        }
    }
    text_free(&error);
    return good;
}

int cli_prepare_exporters(const struct cli_selection *selection) {
    if (!cli_prepare_java_host(selection)) {
        return CLI_FOREIGN;
    }
    for (uint32_t i = 0; i < selection->count; i++) {
        if (!cli_start_private_servers(selection->scenarios[i])) {
            return CLI_USAGE;
        }
    }
    return CLI_OK;
}

int cli_try_exporters(const struct cli_selection *selection, uint32_t workers,
                      int64_t run_timeout_ns, bool only_built_in) {
    struct cli_sweep sweep = {.job_count = selection->count,
                              .workers = workers,
                              .run_timeout_ns = run_timeout_ns,
                              .quiet = true,
                              .activity = "starting the exporters of"};
    sweep.jobs = sim_must(calloc(selection->count, sizeof *sweep.jobs));
    for (uint32_t i = 0; i < selection->count; i++) {
        sweep.jobs[i] = (struct cli_job){.scenario = selection->scenarios[i],
                                         .foreign = !only_built_in &&
                                                    cli_is_foreign(selection->scenarios[i]),
                                         .validate = true,
                                         .only_built_in = only_built_in};
    }
    cli_sweep_run(&sweep);
    int status = sweep.broken ? CLI_INTERNAL : CLI_OK;
    if (sweep.interrupted != 0) {
        status = sweep.interrupted == SIGINT ? CLI_INTERRUPTED : CLI_TERMINATED;
    }
    for (uint32_t i = 0; i < sweep.job_count; i++) {
        status = cli_worse(status, explain(&sweep.jobs[i]));
        if (selection->variation != NULL && status != CLI_OK) { /* others would repeat the error */
            fprintf(stderr, "waggle: nothing was run; the check stopped at %s\n",
                    selection->scenarios[i]->name);
            break;
        }
    }
    cli_jobs_done(sweep.jobs, sweep.job_count);
    free(sweep.jobs);
    return status;
}

int cli_validate_exporters(const struct cli_selection *selection, uint32_t workers,
                           int64_t run_timeout_ns, bool only_built_in) {
    int status = only_built_in ? CLI_OK : cli_prepare_exporters(selection);
    return status != CLI_OK ? status
                            : cli_try_exporters(selection, workers, run_timeout_ns, only_built_in);
}

/* A few passing seeds show what the exporter logs anyway. */
static void contrast_with_passed(const struct cli_sweep *sweep, struct cli_job *failed) {
    enum { COMPARED = 4, SEARCHED = 200 };
    uint32_t compared = 0;
    struct wg_evidence **evidence = &failed->result.evidence;
    for (uint32_t i = 0; i < sweep->job_count && i < SEARCHED && compared < COMPARED; i++) {
        const struct cli_job *other = &sweep->jobs[i];
        if (other->scenario == failed->scenario && other->result.verdict == WG_PASSED) {
            if (sim_is_offloaded(*evidence)) {
                *evidence = wg_evidence_copy(wg_run_read(&failed->result)->evidence);
            }
            wg_evidence_contrast(*evidence, wg_run_read(&other->result));
            compared++;
        }
    }
    if (compared > 0) {
        wg_run_offload(&failed->result);
    }
}

struct wg_report cli_report_of(const struct cli *cli, const struct cli_sweep *sweep) {
    struct wg_run_result *runs = sim_must(calloc(sweep->job_count + 1, sizeof *runs));
    for (uint32_t i = 0; i < sweep->job_count; i++) {
        if (sweep->jobs[i].result.evidence != NULL) {
            contrast_with_passed(sweep, &sweep->jobs[i]);
        }
        runs[i] = sweep->jobs[i].result;
    }
    return (struct wg_report){.version = CLI_VERSION,
                              .program = cli->program,
                              .runs = runs,
                              .run_count = sweep->job_count,
                              .jobs = sweep->workers,
                              .stopped_by = sweep->stopped_by,
                              .reached = &sweep->reached};
}
