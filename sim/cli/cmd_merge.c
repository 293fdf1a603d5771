/* `waggle merge`: the shards of a sweep to one run directory and its reports. Nothing of the split
 * shows in them, so they have no wall times. It runs nothing and loads no foreign code. */
#include "reports/result_parts.h"
#include "sim/cli/cmd_run.h"
#include "sim/kit/card/out_folder.h"
#include "sim/kit/card/shards/merge.h"
#include "sim/os/files.h"
#include "sim/os/own_files.h"
#include "sim/scenario/move_copy.h"
#include "sim/sweep/outcome.h"
#include "sim/sweep/provenance.h"
#include "sim/sweep/reached_names.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/run_dir_guard.h"
#include "sim/sweep/shards.h"
#include "sim/sweep/shrink/sweep_shrink.h"
#include "sim/sweep/stored_sweep.h"
#include "sim/sweep/sweep_ledger.h"
#include "sim/sweep/sweep_report.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const struct cli_option options[] = {
    {"out", 0, "DIR", "Run directory for the merged result (default: waggle-out/<time>-<process>)",
     CLI_ON_OUTPUT},
    {"format", 0, "human|json|ndjson", "Format of the standard output (default: human)",
     CLI_ON_OUTPUT},
    {"reporter", 0, CLI_REPORTER_FORMS, "Also write a report, as `waggle run` does; repeatable",
     CLI_ON_OUTPUT},
    {"junit", 0, "F", "Short for --reporter junit=F", CLI_ON_OUTPUT},
    CLI_VERBOSE_OPTION,
    {"allow-missing", 0, NULL, "Count the runs of missing and unfinished shards as skipped",
     CLI_ON_VERDICT},
    {"require-complete", 0, NULL,
     "Exit with 1 instead of 4 for a gap, and also if an option skipped runs", CLI_ON_VERDICT},
    {"fail-on-warning", 0, NULL, "Fail if there is a warning", CLI_ON_VERDICT},
    {"list-limits", 0, NULL, "List everything that was tolerated, not checked or excused",
     CLI_ON_OUTPUT},
    {"list-unreached", 0, NULL,
     "List the faults, coverage points and invariants that no run reached", CLI_ON_WAGGLE},
    {"require-reached", 0, NULL,
     "Fail if a fault, coverage point or invariant was never exercised", CLI_ON_WAGGLE},
};

struct merge {
    struct cli_run_arguments arguments;
    bool allow_missing, lacks_shards;
    struct cli_shards shards;
    struct cli_selection selection; /* only names and paths: their exporters need not be here */
    struct cli_planned *planned;
    struct cli_sweep sweep;
    char *run_dir;
};

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct merge *merge = ctx;
    if (option != NULL && strcmp(option->name, "allow-missing") == 0) {
        merge->allow_missing = true;
        return true;
    }
    return cli_run_take(&merge->arguments, option, value);
}

static bool read_shards(struct merge *merge) {
    bool good = true, missing = cli_shards_tell_missing(&merge->shards);
    for (uint32_t i = 0; i < merge->shards.count; i++) {
        const struct cli_shard_dir *dir = &merge->shards.dirs[i];
        struct cli_ledger_state state;
        if (!cli_ledger_read(dir->path, dir->shard, merge->planned, &state)) {
            good = false;
        } else if (!state.ended) {
            fprintf(stderr,
                    "waggle: shard %" PRIu64
                    " in %s is unfinished; `waggle run --resume` continues it\n",
                    dir->shard.number, dir->path);
            missing = true;
        }
    }
    merge->lacks_shards = missing;
    if (good && missing && !merge->allow_missing) {
        cli_usage_error("nothing was merged; use --allow-missing to merge the available shards");
        return false;
    }
    return good;
}

/* Each shard has shrunk its own first failures; those that are the first of all are kept. */
static void keep_shrunk(const char *folder, struct wg_run_result *run, bool first) {
    char *file = cli_text("%s/" WG_SHRUNK_FILE, folder);
    if (!first && unlink(file) == 0) {
        cli_remove_files(folder, "*-shrunk.*.bpmn");
        rmdir(folder); /* stays if there is more in it */
    }
    run->shrunk = access(file, F_OK) == 0;
    free(file);
}

static bool copy(const char *from, const char *to) {
    if (!cli_copy_folder(from, to)) {
        fprintf(stderr, "waggle: cannot copy %s to %s: %s\n", from, to, strerror(errno));
        return false;
    }
    return true;
}

/* Its relative paths would otherwise show how deep the folder of its shard was. */
static bool adapt_paths(const char *folder, const char *name, const char *extension) {
    char *path = cli_text("%s/%s%s", folder, name, extension);
    char *text = sim_moved_copy_text(path);
    bool good = text == NULL || cli_replace_file(path, text, strlen(text));
    if (!good) {
        fprintf(stderr, "waggle: cannot write %s: %s\n", path, strerror(errno));
    }
    free(text);
    free(path);
    return good;
}

static bool copy_run(const struct merge *merge, struct wg_run_result *run, bool first) {
    const struct cli_shard_dir *dir = merge->shards.dirs;
    while (!cli_in_shard(dir->shard, run->scenario, run->seed)) {
        dir++; /* one of them has told of it */
    }
    char *from = cli_run_dir_of_run(dir->path, run);
    char *to = cli_run_dir_of_run(merge->run_dir, run);
    bool good = copy(from, to);
    keep_shrunk(to, run, first);
    good = good && (!run->drawn || adapt_paths(to, WG_DRAWN_FILE, ""));
    good = good && (!run->shrunk || adapt_paths(to, WG_SHRUNK_FILE, ""));
    free(from);
    free(to);
    return good;
}

static bool fill_run_dir(struct merge *merge) {
    struct cli_kinds kinds = {0};
    json_t *plan = merge->shards.plan;
    json_object_set_new(plan, "shard", json_pack("[ii]", 1, 1));
    cli_plan_set_requirements(plan, &merge->arguments);
    json_object_set_new(plan, "merged", json_true());
    char *from = cli_text("%s/scenarios", merge->shards.dirs[0].path);
    char *to = cli_text("%s/scenarios", merge->run_dir);
    bool good = cli_plan_write(plan, merge->run_dir) && copy(from, to);
    for (uint32_t i = 0; good && i < merge->selection.count; i++) {
        good = adapt_paths(to, merge->selection.scenarios[i]->name, ".yaml");
    }
    for (uint32_t i = 0; good && i < merge->sweep.job_count; i++) {
        struct wg_run_result *run = &merge->sweep.jobs[i].result;
        wg_run_read(run);
        run->wall_ns = 0;
        good = !merge->sweep.jobs[i].earlier || copy_run(merge, run, cli_kinds_add(&kinds, run));
    }
    free(from);
    free(to);
    return good;
}

/* False after a message. */
static bool add_up(struct merge *merge) {
    struct wg_reached *reached = &merge->sweep.reached;
    bool our_tables = cli_plan_has_our_tables(merge->shards.plan);
    if (our_tables) {
        cli_reached_init(reached);
    }
    cli_planned_collect(merge->planned, &merge->sweep);
    if (!our_tables && !cli_shards_sum_reached(&merge->shards, reached) &&
        merge->arguments.require_reached) {
        cli_usage_error("--require-reached cannot be checked: a shard from another version has no "
                        "coverage data in results.json");
        return false;
    }
    return true;
}

/* The copies of the scenarios bring their BPMN files along. */
static bool claim_run_dir(const struct merge *merge) {
    char *from = cli_text("%s/scenarios", merge->shards.dirs[0].path);
    struct sim_listing copies = sim_list_folder(from, SIM_BY_BYTES);
    bool good = cli_run_dir_claim(merge->run_dir, &merge->selection, &merge->arguments);
    for (size_t i = 0; good && i < copies.count; i++) {
        char *path = cli_text("%s/scenarios/%s", merge->run_dir, copies.names[i]);
        good = sim_own_claim(path);
        free(path);
    }
    free(copies.names);
    free(from);
    return good;
}

/* Any other folder may be a shard, and is refused. */
static bool discard_earlier_merge(const char *out) {
    return out == NULL ||
           (cli_is_merged(&kit_shard_format, out)   ? kit_discard_earlier_card(out, false)
            : cli_is_merged(&cli_sweep_format, out) ? cli_run_dir_discard_results(out, false)
                                                    : true);
}

static int merge_shards(const struct cli *cli, struct merge *merge) {
    const struct cli_run_arguments *arguments = &merge->arguments;
    struct cli_sweep *sweep = &merge->sweep;
    if (arguments->out != NULL && cli_is_run_dir(arguments->out) &&
        !cli_is_merged(&cli_sweep_format, arguments->out)) {
        return cli_usage_error("--out %s would overwrite the results of a sweep", arguments->out);
    }
    if (!cli_shards_find(&cli_sweep_format, arguments->paths, arguments->path_count,
                         &merge->shards)) {
        return CLI_USAGE;
    }
    merge->selection = cli_plan_selection(merge->shards.plan);
    for (uint32_t i = 0; i < merge->shards.count; i++) {
        cli_run_dir_add_as_input(merge->shards.dirs[i].path);
        cli_plan_add_requirements(merge->shards.dirs[i].plan, &merge->arguments);
    }
    merge->planned =
        cli_planned_new(merge->shards.plan, &merge->selection, (struct cli_shard){1, 1});
    if (merge->planned == NULL || !read_shards(merge)) {
        return CLI_USAGE;
    }
    merge->run_dir = cli_run_dir_new(arguments->out); /* first: reports may be meant to lie in it */
    if (merge->run_dir == NULL || !cli_can_report(arguments) || !claim_run_dir(merge)) {
        return CLI_USAGE;
    }
    sweep->worker.run_dir = merge->run_dir;
    sweep->stopped_by = merge->lacks_shards ? "--allow-missing" : "the limits of the shards";
    if (!add_up(merge)) {
        return CLI_USAGE;
    }
    if (!fill_run_dir(merge)) {
        return CLI_INTERNAL;
    }
    json_t *variation = cli_variation_of(merge->run_dir);
    cli_find_causes(sweep, variation == NULL ? arguments->why : CLI_WHY_OFF, 0);
    json_decref(variation);
    struct wg_report report = cli_report_of(cli, sweep);
    report.version = json_string_value(json_object_get(merge->shards.plan, "version"));
    report.reached = sweep->reached.counts[WG_REACHED_FAULTS] > 0 ? &sweep->reached : NULL;
    report.run_dir = merge->run_dir;
    int status = cli_sweep_report(arguments, sweep, &report);
    free((void *)(uintptr_t)report.runs);
    return status;
}

static int merge_card(const struct cli *cli, struct merge *merge) {
    const struct cli_run_arguments *arguments = &merge->arguments;
    struct kit_command command = {.cli = cli,
                                  .out = arguments->out,
                                  .json = arguments->format == CLI_JSON,
                                  .ndjson = arguments->format == CLI_NDJSON,
                                  .requires_complete = arguments->require_complete,
                                  .fails_on_warning = arguments->fail_on_warning};
    if (cli_shards_exist(&cli_sweep_format, arguments->paths, arguments->path_count)) {
        return cli_usage_error("these are shards of a card and of a sweep; merge them separately");
    }
    if (merge->allow_missing || arguments->list_limits || arguments->list_unreached ||
        arguments->require_reached) {
        return cli_usage_error("--allow-missing, --list-limits, --list-unreached and "
                               "--require-reached do not apply to a card");
    }
    for (uint32_t i = 0; i < arguments->reporter_count; i++) {
        const struct cli_reporter *each = &arguments->reporters[i];
        const char **path = each->kind == CLI_JUNIT ? &command.junit : &command.html;
        if ((each->kind != CLI_JUNIT && each->kind != CLI_HTML) || *path != NULL) {
            return cli_usage_error("for a card, --reporter takes junit=F and html=F, once each");
        }
        *path = each->path;
    }
    if (!cli_shards_find(&kit_shard_format, arguments->paths, arguments->path_count,
                         &merge->shards) ||
        cli_shards_tell_missing(&merge->shards)) {
        return CLI_USAGE;
    }
    return kit_merge_card(&command, &merge->shards);
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct merge merge = {.allow_missing = false};
    int status;
    cli_run_defaults(&merge.arguments);
    if (!cli_run_default_why(&merge.arguments, CLI_WHY_SUGGEST)) {
        return CLI_USAGE;
    }
    if (cli_parse(&cli_command_merge, argc, argv, take, &merge, &status)) {
        bool is_card =
            cli_shards_exist(&kit_shard_format, merge.arguments.paths, merge.arguments.path_count);
        status = !discard_earlier_merge(merge.arguments.out) ? CLI_USAGE
                 : is_card                                   ? merge_card(cli, &merge)
                                                             : merge_shards(cli, &merge);
    }
    wg_reached_done(&merge.sweep.reached);
    cli_jobs_done(merge.sweep.jobs, merge.sweep.job_count);
    free(merge.sweep.jobs);
    cli_planned_free(merge.planned);
    cli_selection_done(&merge.selection);
    cli_shards_done(&merge.shards);
    free(merge.run_dir);
    return status;
}

const struct cli_command cli_command_merge = {"merge",
                                              "RUNS-OR-FOLDERS...",
                                              "Merge the shards of a sweep or a report card",
                                              options,
                                              sizeof options / sizeof options[0],
                                              run};
