/* Makes and fills the run directory. */
#include "sim/sweep/run_dir.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/os/whole_file.h"
#include "sim/scenario/scenario_dump.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define PATH_ROOM 4096

void cli_utc_now(bool compact, char *out, size_t size) {
    time_t now = time(NULL);
    struct tm parts;
    gmtime_r(&now, &parts);
    strftime(out, size, compact ? "%Y%m%dT%H%M%SZ" : "%Y-%m-%dT%H:%M:%SZ", &parts);
}

/* Beside the scenario, whose place the path of its BPMN files was relative to. */
bool cli_write_bpmn(const char *folder, const struct sim_scenario *scenario) {
    bool good = true;
    for (uint32_t i = 0; i < scenario->process_count && good; i++) {
        if (scenario->processes[i].file == NULL) {
            continue;
        }
        char name[SIM_BPMN_NAME_ROOM];
        char path[PATH_ROOM + 2 * SIM_BPMN_NAME_ROOM];
        sim_scenario_bpmn_name(scenario, i, name, sizeof name);
        snprintf(path, sizeof path, "%s/%s", folder, name);
        FILE *out = fopen(path, "wb");
        good = out != NULL && fputs(scenario->processes[i].text, out) >= 0;
        good = sim_close_or_remove(out, path) && good;
    }
    return good;
}

/* With all defaults resolved and relative paths, so that it runs the same in another checkout. */
static bool write_scenario(const char *folder, const struct sim_scenario *scenario) {
    char path[PATH_ROOM + 2 * SIM_BPMN_NAME_ROOM];
    snprintf(path, sizeof path, "%s/%s.yaml", folder, scenario->name);
    FILE *out = fopen(path, "w");
    if (out == NULL) {
        return false;
    }
    sim_scenario_dump_into(scenario, folder, out);
    return sim_close_or_remove(out, path) && cli_write_bpmn(folder, scenario);
}

void cli_run_dir_scenario(const char *run_dir, const char *name, char *out, size_t size) {
    snprintf(out, size, "%s/scenarios/%s.yaml", run_dir, name);
}

void cli_run_dir_scenario_of(const char *run_dir, const struct wg_run_result *run, char *out,
                             size_t size) {
    if (!run->drawn) {
        cli_run_dir_scenario(run_dir, run->scenario, out, size);
        return;
    }
    char *folder = cli_run_dir_of_run(run_dir, run);
    snprintf(out, size, "%s/" WG_DRAWN_FILE, folder);
    free(folder);
}

static FILE *open_in(const char *run_dir, const char *name) {
    char path[PATH_ROOM];
    snprintf(path, sizeof path, "%s/%s", run_dir, name);
    return fopen(path, "w");
}

bool cli_is_run_dir(const char *folder) {
    char path[PATH_ROOM];
    int n = snprintf(path, sizeof path, "%s/%s", folder, CLI_RUN_DIR_MARK);
    return n > 0 && (size_t)n < sizeof path && access(path, F_OK) == 0;
}

char *cli_run_dir_of_run(const char *run_dir, const struct wg_run_result *run) {
    return cli_text("%s/runs/%s/%" PRIu64, run_dir, run->scenario, run->seed);
}

bool cli_run_dir_complain(const char *run_dir) {
    fprintf(stderr, "waggle: cannot write to the run directory %s: %s\n", run_dir, strerror(errno));
    return false;
}

bool cli_run_dir_keep_scenarios(const char *run_dir, const struct cli_selection *selection) {
    char path[PATH_ROOM];
    snprintf(path, sizeof path, "%s/scenarios", run_dir);
    bool good = cli_make_folders(path);
    for (uint32_t i = 0; good && i < selection->count; i++) {
        good = write_scenario(path, selection->scenarios[i]);
    }
    return good || cli_run_dir_complain(run_dir);
}

char *cli_run_dir_new(const char *wanted) {
    char path[PATH_ROOM - 512];
    if (wanted != NULL) {
        snprintf(path, sizeof path, "%s", wanted);
    } else {
        char now[32];
        cli_utc_now(true, now, sizeof now);
        snprintf(path, sizeof path, CLI_OUT_FOLDER "/%s-%ld", now, (long)getpid());
    }
    if (!cli_make_folders(path)) {
        cli_run_dir_complain(path);
        return NULL;
    }
    char *copy = sim_must_copy(path);
    return copy;
}

FILE *cli_run_dir_stream(const char *run_dir) {
    FILE *out = open_in(run_dir, "results.ndjson");
    if (out == NULL) {
        fprintf(stderr, "waggle: cannot write results to %s: %s\n", run_dir, strerror(errno));
    }
    return out;
}

/* The new file takes the place of the old one as a whole. */
static bool put_in_place(const char *run_dir, const char *name) {
    char from[PATH_ROOM], to[PATH_ROOM];
    snprintf(from, sizeof from, "%s/%s.part", run_dir, name);
    snprintf(to, sizeof to, "%s/%s", run_dir, name);
    return rename(from, to) == 0;
}

bool cli_run_dir_write(const char *run_dir, const struct wg_report *report) {
    static const char *const names[] = {"results.ndjson", "results.json", "timing.json"};
    bool good = true;
    size_t count = report->started != NULL ? 3 : 2; /* a merge has no times */
    for (size_t i = 0; i < count; i++) {
        char part[PATH_ROOM];
        snprintf(part, sizeof part, "%s/%s.part", run_dir, names[i]);
        FILE *out = fopen(part, "w");
        if (out == NULL) {
            good = false;
            continue;
        }
        if (i == 0) {
            wg_report_ndjson(report, out);
        } else if (i == 1) {
            wg_report_json(report, false, out);
        } else {
            wg_report_timing(report, out);
        }
        good = sim_close_or_remove(out, part) && put_in_place(run_dir, names[i]) && good;
    }
    if (!good) {
        fprintf(stderr, "waggle: cannot write results to %s: %s\n", run_dir, strerror(errno));
    }
    return good;
}
