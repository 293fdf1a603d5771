/* Loads results, finds those to compare them with, and writes the page as a whole. */
#include "sim/sweep/report_page.h"

#include "reports/findings/finding.h"
#include "reports/findings/replay_line.h"
#include "reports/report_table.h"
#include "reports/result_file.h"
#include "reports/verdict/run_verdict.h"
#include "sim/base/exit_codes.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/version.h"
#include "sim/os/browser.h"
#include "sim/os/files.h"
#include "sim/os/whole_file.h"
#include "sim/os/own_files.h"
#include "sim/run/observers/situations.h"
#include "sim/sweep/causes.h"
#include "sim/sweep/provenance.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/run_dir_guard.h"
#include "sim/sweep/run_files.h"
#include "sim/sweep/shards.h"
#include "sim/sweep/stored_sweep.h"
#include "sim/sweep/sweep_comparison.h"

#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define EARLIER_FILE "earlier.json" /* names of neighbours, the oldest first */

/* Runs that belong to others. */
struct borrowed {
    struct wg_run_result *all;
    uint32_t count;
};

static void borrow(struct borrowed *list, struct wg_runs runs) {
    struct wg_run_result *grown =
        sim_must_realloc(list->all, (list->count + runs.count + 1) * sizeof *grown);
    list->all = grown;
    for (uint32_t i = 0; i < runs.count; i++) {
        grown[list->count++] = runs.all[i];
    }
}

static bool exists(const char *folder, const char *name) {
    char *path = cli_text("%s/%s", folder, name);
    bool found = access(path, F_OK) == 0;
    free(path);
    return found;
}

/* --- the last run ----------------------------------------------------------------------------- */

/* In nanoseconds; 0 if there is no such file. */
static int64_t written_at(const char *folder, const char *name) {
    char *path = cli_text("%s/%s", folder, name);
    struct stat info;
    bool found = stat(path, &info) == 0;
    free(path);
    return found ? info.st_mtim.tv_sec * WG_SECOND + info.st_mtim.tv_nsec : 0;
}

static bool is_card(const char *folder) {
    return written_at(folder, CLI_CARD_FILE) > written_at(folder, "results.ndjson") &&
           written_at(folder, CLI_CARD_FILE) > written_at(folder, "results.json");
}

char *cli_page_last_run(void) {
    /* A sweep that was killed has only results.ndjson. */
    static const char *const files[] = {"results.json", "results.ndjson", CLI_CARD_FILE};
    struct sim_listing listing = sim_list_folder(CLI_OUT_FOLDER, SIM_BY_VERSION);
    const char *last = NULL;
    int64_t newest = 1;
    for (size_t i = 0; i < listing.count; i++) {
        char *folder = cli_text(CLI_OUT_FOLDER "/%s", listing.names[i]);
        for (size_t k = 0; k < sizeof files / sizeof *files; k++) {
            int64_t at = written_at(folder, files[k]);
            last = at >= newest ? listing.names[i] : last;
            newest = at > newest ? at : newest;
        }
        free(folder);
    }
    char *path = last == NULL ? NULL : cli_text(CLI_OUT_FOLDER "/%s", last);
    free(listing.names);
    return path;
}

/* --- the runs before -------------------------------------------------------------------------- */

static bool has_run(const char *run_dir, const char *neighbour, const char *scenario) {
    char *folder = cli_text("%s/../%s", run_dir, neighbour), path[PATH_MAX];
    cli_run_dir_scenario(folder, scenario, path, sizeof path);
    bool found = access(path, F_OK) == 0 && exists(folder, "results.json");
    free(folder);
    return found;
}

void cli_page_note_earlier(const struct wg_report *report) {
    const char *own = strrchr(report->run_dir, '/') + 1;
    char *path = cli_text("%s/..", report->run_dir);
    struct sim_listing listing = sim_list_folder(path, SIM_BY_VERSION);
    json_t *names = json_array(), *found = json_object();
    for (size_t n = listing.count; n > 0; n--) {
        const char *name = listing.names[n - 1];
        size_t known = json_object_size(found);
        for (uint32_t i = 0;
             i < report->run_count && name[0] == own[0] && strverscmp(name, own) < 0;
             i += wg_table_part(report, i)) {
            const char *scenario = report->runs[i].scenario;
            if (json_object_get(found, scenario) == NULL &&
                has_run(report->run_dir, name, scenario)) {
                json_object_set_new(found, scenario, json_true());
            }
        }
        if (json_object_size(found) > known) {
            json_array_insert_new(names, 0, json_string(name));
        }
    }
    free(listing.names);
    free(path);
    path = cli_text("%s/" EARLIER_FILE, report->run_dir);
    if (json_array_size(names) > 0 && json_dump_file(names, path, 0) != 0) {
        cli_run_dir_complain(report->run_dir);
    }
    free(path);
    json_decref(names);
    json_decref(found);
}

struct earlier {
    struct wg_result_file *files;
    size_t count;
};

/* Those that were asked for must be there; those that were noted may have been cleared away. */
static int read_earlier(const struct cli_page_request *request, const char *run_dir,
                        struct earlier *earlier) {
    char *path = cli_text("%s/" EARLIER_FILE, run_dir), message[PATH_MAX + 300];
    json_t *names = request->earlier_count > 0 ? NULL : json_load_file(path, 0, NULL);
    int status = CLI_OK;
    earlier->count = request->earlier_count + json_array_size(names);
    earlier->files = sim_must(calloc(earlier->count + 1, sizeof *earlier->files));
    for (size_t i = 0; i < earlier->count; i++) {
        const char *name = json_string_value(json_array_get(names, i));
        free(path);
        /* Without names, the count is that of `earlier`. */
        /* NOLINTNEXTLINE(clang-analyzer-core.NullDereference) */
        path = names == NULL ? cli_text("%s", request->earlier[i])
                             : cli_text("%s/../%s", run_dir, name == NULL ? "" : name);
        if (!cli_read_sweep(path, &earlier->files[i], message, sizeof message) && names == NULL) {
            status = cli_usage_error("%s", message);
        }
    }
    free(path);
    json_decref(names);
    return status;
}

/* For each scenario, its runs in the newest file that has any. */
static struct borrowed runs_before(struct wg_runs now, const struct earlier *earlier) {
    struct borrowed before = {0};
    for (uint32_t i = 0; i < now.count; i += wg_runs_of(now, now.all[i].scenario).count) {
        for (size_t k = earlier->count; k > 0; k--) {
            const struct wg_result_file *file = &earlier->files[k - 1];
            struct wg_runs own =
                wg_runs_of((struct wg_runs){file->runs, file->run_count}, now.all[i].scenario);
            if (wg_runs_made(own) > 0) {
                borrow(&before, own);
                break;
            }
        }
    }
    return before;
}

/* --- the page --------------------------------------------------------------------------------- */

static const char *situation(const char *name) {
    int number = sim_situation_find(name);
    return number < 0 ? NULL : sim_situation_row((uint32_t)number)->what;
}

static struct wg_run_files files_of(void *run_dir, const struct wg_run_result *run) {
    return cli_run_files(run_dir, run);
}

static struct wg_phrase setup_of(void *run_dir, const struct wg_run_result *run) {
    return cli_run_setup(run_dir, run);
}

static struct wg_page page_of(const char *version, struct wg_runs runs, void *run_dir) {
    return (struct wg_page){.version = version,
                            .runs = runs,
                            .situation = situation,
                            .files_of = files_of,
                            .setup_of = setup_of,
                            .ctx = run_dir};
}

/* The files of a merged run directory do not depend on its name. */
static bool may_name_run_dir(const struct cli_page_request *request, const char *run_dir) {
    return request->out != NULL || request->earlier_count > 0 ||
           !cli_is_merged(&cli_sweep_format, run_dir);
}

/* A page beside its results needs no absolute path, which would tell its readers about the
 * machine. */
static const char *source_of(const struct cli_page_request *request, const char *run_dir) {
    bool is_needed = request->out != NULL || request->earlier_count > 0 ||
                     strcmp(request->run, run_dir) != 0; /* a file among others */
    return may_name_run_dir(request, run_dir) && (is_needed || request->run[0] != '/')
               ? request->run
               : NULL;
}

/* Drops the runs that were not asked for, and marks those that were shrunk. */
static void select_runs(const struct cli_page_request *request, const char *run_dir,
                        struct wg_result_file *file) {
    bool names_run_dir = may_name_run_dir(request, run_dir);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < file->run_count; i++) {
        struct wg_run_result run = file->runs[i];
        if ((request->scenario != NULL && strcmp(request->scenario, run.scenario) != 0) ||
            (request->seed != NULL && *request->seed != run.seed)) {
            wg_run_result_done(&run);
            continue;
        }
        if (names_run_dir) {
            char *line = wg_replay_line_in(&run, run_dir);
            free(run.replay);
            run.replay = line;
        }
        char *folder = cli_run_dir_of_run(run_dir, &run);
        run.shrunk = wg_run_is_red(&run) && exists(folder, WG_SHRUNK_FILE);
        free(folder);
        file->runs[kept++] = run;
    }
    if (kept < file->run_count) { /* it is the sum of all */
        json_decref(file->reached);
        file->reached = NULL;
        file->unmet = (struct wg_unmet){0};
    }
    file->run_count = kept;
}

/* Also into a pipe or a device, which must not be replaced. */
static bool put_bytes(const char *path, const char *text, size_t len) {
    struct stat info;
    if (strcmp(path, "-") == 0) {
        return fwrite(text, 1, len, stdout) == len && fflush(stdout) == 0;
    }
    if (lstat(path, &info) != 0 || S_ISREG(info.st_mode)) {
        return cli_make_parent_folders(path) && cli_replace_file(path, text, len);
    }
    FILE *out = sim_open_report(path);
    bool good = out != NULL && fwrite(text, 1, len, out) == len;
    return sim_close_or_remove(out, path) && good;
}

int cli_page_put(const char *path, const char *text, size_t len) {
    return put_bytes(path, text, len)
               ? CLI_OK
               : cli_usage_error("cannot write %s: %s", path, strerror(errno));
}

static void announce(const struct cli_page_request *request, const char *path) {
    if (request->says_where && strcmp(path, "-") != 0) {
        puts(path);
    }
    if (request->says_where && request->out == NULL) {
        sim_browser_open(path);
    }
}

static int tell_verdict(const struct cli_page_request *request, int status) {
    if (status != CLI_OK) {
        fprintf(stderr, "waggle: the result in %s is %s\n", request->run,
                status == CLI_NOTHING ? "incomplete" : "not a pass");
    }
    return status;
}

/* A line of the card's stored summary begins with its verdict. */
static int exit_code_of_card(const char *folder) {
    char *path = cli_text("%s/" CLI_CARD_SUMMARY_FILE, folder);
    size_t len = 0;
    char *summary = cli_file_bytes(path, &len);
    enum wg_overview_verdict found = WG_OVERVIEW_NOT_TESTED;
    for (text_view rest = {summary, len}; rest.len > 0;) {
        text_view line = text_cut(&rest, '\n');
        for (enum wg_overview_verdict verdict = 0; verdict < WG_OVERVIEW_VERDICTS; verdict++) {
            struct wg_phrase label = wg_phrase("%s  ", wg_overview_verdict_label(verdict));
            size_t width = strlen(label.text);
            found = line.len > width && memcmp(line.ptr, label.text, width) == 0 ? verdict : found;
        }
    }
    free(summary);
    free(path);
    return wg_exit_code(found, false);
}

/* The card has written its page already. */
static int show_card(const struct cli_page_request *request) {
    if (request->scenario != NULL || request->seed != NULL || request->earlier_count > 0) {
        return cli_usage_error("%s holds a report card, which has no runs to select or compare",
                               request->run);
    }
    char *path = cli_text("%s/" CLI_CARD_FILE, request->run);
    size_t len = 0;
    char *text = cli_file_bytes(path, &len);
    int status = text == NULL ? cli_usage_error("cannot read %s: %s", path, strerror(errno))
                 : request->out != NULL ? cli_page_put(request->out, text, len)
                                        : CLI_OK;
    if (status == CLI_OK) {
        announce(request, request->out != NULL ? request->out : path);
        status = tell_verdict(request, exit_code_of_card(request->run));
    }
    free(text);
    free(path);
    return status;
}

/* Without --out. A selection of runs has a name of its own. To be freed. */
static char *path_beside_results(const struct cli_page_request *request, const char *run_dir) {
    if (request->scenario == NULL && request->seed == NULL) {
        return cli_text("%s/" WG_PAGE_FILE, run_dir);
    }
    struct wg_phrase name = wg_phrase("report");
    if (request->scenario != NULL) {
        wg_phrase_add(&name, "-%s", request->scenario);
    }
    if (request->seed != NULL) {
        wg_phrase_add(&name, "-seed-%" PRIu64, *request->seed);
    }
    for (char *slash; (slash = strchr(name.text, '/')) != NULL;) { /* in damaged results */
        *slash = '-';
    }
    return cli_text("%s/%s.html", run_dir, name.text);
}

static int render(const struct cli_page_request *request, const struct wg_page *page,
                  const char *run_dir) {
    char *text = NULL;
    size_t len = 0;
    FILE *memory = sim_must(open_memstream(&text, &len));
    wg_page_write(page, memory);
    fclose(memory);
    char *path =
        request->out != NULL ? cli_text("%s", request->out) : path_beside_results(request, run_dir);
    int status = cli_page_put(path, text, len);
    if (status == CLI_OK) {
        announce(request, path);
    }
    free(path);
    free(text);
    return status;
}

/* With each sweep that the request names, the newest first. */
static int render_comparisons(const struct cli_page_request *request, struct wg_page page,
                              const struct wg_result_file *file, const struct earlier *earlier,
                              const char *run_dir) {
    uint32_t count = request->earlier_count;
    struct wg_comparison *all = sim_must_zeros(count * sizeof *all);
    struct wg_page_comparison *named = sim_must_zeros(count * sizeof *named);
    for (uint32_t i = 0; i < count; i++) {
        const char *paths[] = {request->earlier[count - 1 - i], request->run};
        const struct wg_result_file files[] = {earlier->files[count - 1 - i], *file};
        all[i] = cli_compare_sweeps(paths, files, request->scenario, (struct wg_renamings){});
        named[i] = (struct wg_page_comparison){paths[0], &all[i]};
    }
    page.comparisons = named;
    page.comparison_count = count;
    int status = render(request, &page, run_dir);
    for (uint32_t i = 0; i < count; i++) {
        wg_comparison_done(&all[i]);
    }
    free(named);
    free(all);
    return status;
}

static int render_results(const struct cli_page_request *request, const struct wg_result_file *file,
                          const struct earlier *earlier, char *run_dir) {
    struct wg_runs runs = {file->runs, file->run_count};
    struct borrowed before = runs_before(runs, earlier);
    struct wg_page page = page_of(file->version, runs, run_dir);
    bool compares = request->seed == NULL && request->earlier_count > 0;
    bool is_whole = request->seed == NULL && request->scenario == NULL;
    json_t *variation = is_whole && !compares ? cli_variation_of(run_dir) : NULL;
    page.source = source_of(request, run_dir);
    page.before = (struct wg_runs){before.all, before.count};
    page.reached = file->reached;
    page.unmet = file->unmet;
    page.variation = variation;
    int status = compares ? render_comparisons(request, page, file, earlier, run_dir)
                          : render(request, &page, run_dir);
    json_decref(variation);
    free(before.all);
    return status;
}

/* That of the whole sweep, whichever of its runs the page shows. */
static int exit_code_of(const struct wg_result_file *file, const char *run_dir) {
    json_t *variation = cli_variation_of(run_dir);
    int status = wg_exit_code_of_runs(&(struct wg_report){.runs = file->runs,
                                                          .run_count = file->run_count,
                                                          .unmet = file->unmet,
                                                          .variation = variation,
                                                          .is_shard = cli_is_shard_dir(run_dir)});
    json_decref(variation);
    return status;
}

static bool claim_page(const struct cli_page_request *request, const char *folder) {
    char *path = path_beside_results(request, folder);
    bool good = cli_out_folder_open(folder) && sim_own_claim(path);
    free(path);
    return good;
}

int cli_page_write(const struct cli_page_request *request) {
    if (request->says_where && is_card(request->run)) {
        return show_card(request);
    }
    struct wg_result_file file;
    char message[PATH_MAX + 300];
    if (!cli_read_sweep(request->run, &file, message, sizeof message)) {
        return cli_usage_error("%s", message);
    }
    char *copy = cli_text("%s", request->run);
    char *run_dir = exists(copy, ".") ? copy : dirname(copy);
    struct earlier earlier;
    int status = read_earlier(request, run_dir, &earlier);
    int verdict = request->says_where ? exit_code_of(&file, run_dir) : CLI_OK;
    select_runs(request, run_dir, &file);
    cli_causes_read(run_dir, file.runs, file.run_count);
    if (status == CLI_OK && file.run_count == 0 && (request->scenario || request->seed)) {
        fprintf(stderr, "waggle: %s has no such run\n", request->run);
        status = CLI_NOTHING;
    }
    if (status == CLI_OK && request->out == NULL && !claim_page(request, run_dir)) {
        status = CLI_USAGE;
    }
    if (status == CLI_OK) {
        status = render_results(request, &file, &earlier, run_dir);
    }
    for (size_t i = 0; i < earlier.count; i++) {
        wg_result_file_done(&earlier.files[i]);
    }
    free(earlier.files);
    free(copy);
    wg_result_file_done(&file);
    return status == CLI_OK ? tell_verdict(request, verdict) : status;
}

bool cli_page_of_sweep(const struct wg_report *report) {
    struct wg_report_totals totals = wg_report_count(report);
    if (totals.failed + totals.errors == 0) {
        cli_remove_files(report->run_dir, WG_PAGE_FILE);
        return true;
    }
    return cli_page_write(&(struct cli_page_request){.run = report->run_dir}) == CLI_OK;
}
