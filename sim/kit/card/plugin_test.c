/* `waggle test`: the fault-free runs first, then the other cases, then the report. */
#include "sim/kit/target/command.h"

#include "reports/figures/figures.h"
#include "reports/verdict/verdict.h"
#include "sim/base/junit_caller.h"
#include "sim/base/memory.h"
#include "sim/base/safe_output.h"
#include "sim/base/text.h"
#include "sim/base/verbose.h"
#include "sim/kit/card/out_folder.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/card/bypass.h"
#include "sim/kit/summary/card_summary.h"
#include "sim/kit/card/early_runs.h"
#include "sim/kit/card/enumeration.h"
#include "sim/kit/cases/generator/variants.h"
#include "sim/kit/card/known_cases.h"
#include "sim/kit/card/last_failure.h"
#include "sim/kit/cases/order.h"
#include "sim/kit/summary/output.h"
#include "sim/kit/card/own_scenarios.h"
#include "sim/kit/card/shards/shard.h"
#include "sim/kit/card/single_runs.h"
#include "sim/kit/card/unused_sink.h"
#include "sim/kit/target/work_json.h"
#include "sim/os/files.h"
#include "sim/os/whole_file.h"
#include "sim/run/run.h"
#include "sim/scenario/diagnostics.h"
#include "sim/sweep/outcome.h"
#include "sim/sweep/report_page.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

/* --- names ------------------------------------------------------------------------------------ */

static bool wants_enumeration(const struct kit_test *test) {
    bool wanted = test->command->only != NULL && kit_test_wants(test, KIT_LOGS_CASE);
    for (uint32_t i = 0; i < kit_family_count; i++) {
        wanted = wanted || kit_test_wants(test, kit_families[i].name);
    }
    return wanted;
}

/* --- running ---------------------------------------------------------------------------------- */

/* The figure leaves out the load after healing, which the other counts of the run include. */
static uint64_t skipped_in(const struct wg_run_result *run, const char *exporter) {
    uint64_t skipped = wg_run_figures(run, exporter).of[WG_FIGURE_SKIPPED].value;
    uint64_t all = 0, added = 0;
    for (uint32_t i = 0; i < run->export_count; i++) {
        bool is_own = strcmp(run->exports[i].exporter, exporter) == 0;
        all += is_own ? run->exports[i].delivered : 0;
        added += is_own ? run->exports[i].added.delivered : 0;
    }
    return all > added ? skipped * all / (all - added) : skipped;
}

/* What the other cases need to know about the exporter. */
static void learn_from(const struct wg_run_result *steady, struct kit_command *command) {
    struct kit_target *target = &command->target;
    const struct wg_result_not_checked *unselected =
        kit_not_checked(steady, SIM_UNCHECKED_NOT_SELECTED);
    target->steady = steady;
    target->load = steady->exported == 0 ? 0 : target->load; /* none of the others has helped */
    target->steady_records = steady->exported;
    target->steady_instances = kit_counter(steady, KIT_INSTANCES);
    target->steady_skipped = skipped_in(steady, target->exporter->id);
    target->steady_unselected = unselected == NULL ? 0 : unselected->count;
    kit_target_note_sink(target, steady);
    if (command->default_workers && steady->verdict == WG_PASSED && !target->has_external_storage) {
        command->workers = kit_command_processors();
    }
}

/* A case that failed last time comes first, but an enumerated one needs its fault points. */
enum stage { BEFORE_FIRST_PASS, FIRST_PASS, AFTER_LOGS, TOGETHER, ALONE };

static bool is_in_first_pass(const struct kit_test *test, const struct kit_entry *entry) {
    return entry->single != NULL && entry->single->is_in_first_pass && test->command->only == NULL;
}

/* Otherwise a failure of the first pass waits for the specific cases, which explain it better. */
static bool ends_with_first_pass(const struct kit_command *command) {
    return command->is_smoke || command->fails_fast;
}

static enum stage stage_of(const struct kit_test *test, const struct kit_entry *entry,
                           const char *first) {
    if (entry->rank == KIT_RANK_ALONE) {
        return ALONE;
    }
    if (entry->single == NULL) {
        return strcmp(entry->family->name, first) == 0 ? AFTER_LOGS : TOGETHER;
    }
    if (strcmp(entry->single->name, first) == 0) {
        return BEFORE_FIRST_PASS;
    }
    const struct cli_job *early = kit_early_run(test, entry->single->name);
    bool is_due =
        ends_with_first_pass(test->command) || (early != NULL && kit_outcome_of(early) < KIT_ERROR);
    return is_in_first_pass(test, entry) && is_due ? FIRST_PASS : TOGETHER;
}

static bool has_had_its_turn(const struct kit_test *test, const struct kit_case *single) {
    return single != NULL &&
           (single == test->early_case || kit_card_result(&test->card, single->name) != NULL);
}

/* Only if the user sees results early. Other cards do not depend on earlier ones. */
static struct wg_phrase first_case(const struct kit_test *test) {
    bool helps = test->command->fails_fast || sim_caller_is_junit();
    return helps && test->command->shard.count == 0 ? kit_last_failure_read(test)
                                                    : (struct wg_phrase){""};
}

/* Adds the cases of a stage to the card, and their runs to `list`. */
static uint32_t add_cases(struct kit_test *test, struct kit_enumeration *enumeration,
                          enum stage stage, const char *first, struct kit_trials *list) {
    struct kit_entry *order = kit_order();
    uint32_t count = 0;
    for (struct kit_entry *each = order; each->single != NULL || each->family != NULL; each++) {
        if (stage_of(test, each, first) != stage || has_had_its_turn(test, each->single)) {
            continue;
        }
        if (!kit_shard_has(test->command, each->index) && !is_in_first_pass(test, each)) {
            if (each->single != NULL) { /* every shard lists all that --quick leaves out */
                kit_single_is_selected(test, each->single);
            }
            continue;
        }
        struct kit_case_result *next = &test->card.results[test->card.count];
        bool has_runs = each->single != NULL
                            ? kit_single_add(test, each->single, &list[count])
                            : enumeration != NULL &&
                                  kit_enumeration_add(enumeration, each->family, &list[count]);
        next->place = ((uint64_t)stage << 32) + (uint64_t)(each - order) + 1;
        count += has_runs;
    }
    free(order);
    return count;
}

/* Returns how many cases it has added to `list`. */
static uint32_t run_stage(struct kit_test *test, struct kit_enumeration *enumeration,
                          enum stage stage, const char *first, struct kit_trials *list) {
    uint32_t count = add_cases(test, enumeration, stage, first, list);
    kit_run_trials(test, list, count);
    return count;
}

static void run_other_cases(struct kit_test *test, const struct wg_run_result *steady) {
    struct wg_phrase first = first_case(test);
    struct kit_trials *list = sim_must_zeros((kit_case_count() + kit_family_count) * sizeof *list);
    kit_learn_dead_letters(test);
    uint32_t early = run_stage(test, NULL, BEFORE_FIRST_PASS, first.text, list);
    if (test->command->only == NULL && !ends_with_first_pass(test->command)) {
        kit_start_first_pass(test);
    }
    early += run_stage(test, NULL, FIRST_PASS, first.text, list + early);
    bool is_smoke = test->command->is_smoke && test->command->only == NULL;
    struct kit_enumeration *enumeration =
        wants_enumeration(test) && !is_smoke ? kit_enumeration_new(test, steady) : NULL;
    if (enumeration != NULL) { /* it has added the case of the logs */
        test->card.results[test->card.count - 1].place = (uint64_t)AFTER_LOGS << 32;
    }
    early += run_stage(test, enumeration, AFTER_LOGS, first.text, list + early);
    uint32_t alone = early + add_cases(test, enumeration, TOGETHER, first.text, list + early);
    uint32_t end = alone + add_cases(test, enumeration, ALONE, first.text, list + alone);
    if (is_smoke) {
        kit_enumeration_leave_out(test);
    }
    test->progress.preparation_ns = cli_monotonic_ns() - test->progress.started_ns;
    for (uint32_t i = early; i < end; i++) {
        test->progress.total += (uint32_t)kit_expected_runs(&list[i]);
    }
    kit_run_trials(test, list + early, alone - early);
    for (uint32_t i = alone; i < end; i++) {
        kit_run_trials(test, &list[i], 1);
    }
    for (uint32_t i = 0; i < end; i++) {
        if (list[i].release != NULL) {
            list[i].release(list[i].ctx);
        }
    }
    free(list);
    kit_enumeration_free(enumeration);
}

static void end_steady(struct kit_test *test, const struct kit_trials *trials) {
    test->card.has_reduced_load = test->command->target.is_slow;
    kit_card_note_steady(&test->card, trials->result, &test->command->target);
    if (!kit_sink_may_be_unused(&test->command->target, &trials->result->job.result)) {
        kit_output_unchecked_sink(test->command, &test->card);
    }
}

/* An error in the set-up has ended the card already, and explains more. */
static void stop_if_sink_is_unused(struct kit_test *test, const struct kit_case_result *steady) {
    if (!kit_sink_may_be_unused(&test->command->target, &steady->job.result)) {
        return;
    }
    char *reason = steady->verdict == WG_ERROR ? NULL : kit_find_unused_sink(test, &steady->job);
    if (reason != NULL) {
        free(test->card.unchecked_sink);
        test->card.unchecked_sink = reason;
        kit_test_reject_input(test);
    }
    kit_output_unchecked_sink(test->command, &test->card);
}

/* `steady` runs even if it is not selected, and is then shown only if it ends the card. */
static void run_cases(struct kit_test *test, const struct kit_own_scenarios *own) {
    const struct kit_case *first = kit_case_at(0);
    struct kit_case_result hidden = kit_new_case_result(first->name, first->expected);
    bool is_shown = kit_test_wants(test, first->name);
    struct kit_case_result *steady =
        is_shown ? kit_test_add(test, first->name, first->expected) : &hidden;
    struct kit_trials trials[2] = {kit_single_trials(first, steady)};
    trials[0].end = end_steady;
    bool has_second = own->count == 0 && kit_single_beside_first(test, &trials[1]);
    kit_run_trials(test, trials, has_second ? 2 : 1);
    if (steady->job.status == SIM_RUN_BAD_INPUT) {
        kit_test_reject_input(test);
        if (!is_shown) {
            steady = &test->card.results[test->card.count++];
            *steady = hidden;
            hidden = (struct kit_case_result){0};
        }
    } else if (steady->job.time_verdict == CLI_STUCK && is_shown) {
        kit_test_give_up(test);
    }
    const struct wg_run_result *run =
        steady->repetition.scenario != NULL ? &steady->repetition : &steady->job.result;
    learn_from(run, test->command);
    test->steady = steady->job.scenario != NULL ? &steady->job : NULL;
    stop_if_sink_is_unused(test, steady);
    kit_find_bypass(test, run, own->count == 0);
    if (own->count > 0) {
        kit_own_scenarios_run(test, own);
    } else {
        run_other_cases(test, run);
    }
    test->steady = NULL;
    test->command->target.steady = NULL;
    kit_result_done(&hidden);
}

/* --- reports ---------------------------------------------------------------------------------- */

static void put_junit(const struct kit_test *test, FILE *out) {
    kit_card_junit(&test->card, test->page, out);
}

static void put_html(const struct kit_test *test, FILE *out) { kit_card_html(&test->card, out); }

static void put_summary(const struct kit_test *test, FILE *out) {
    kit_output_end(&test->card, test->page, out);
}

static int write_report(struct kit_test *test, const char *path,
                        void (*put)(const struct kit_test *test, FILE *out)) {
    FILE *out = sim_open_report(path);
    if (out != NULL) {
        put(test, out);
    }
    if (!sim_close_or_remove(out, path)) {
        fprintf(stderr, "waggle: cannot write %s: %s\n", path, strerror(errno));
        test->card.unwritten = test->card.unwritten != NULL ? test->card.unwritten : path;
        return CLI_INTERNAL;
    }
    return CLI_OK;
}

/* Why --require-handlers fails the card, or NULL. A shard leaves that to `merge`. */
static const char *missed_handlers(const struct kit_command *command) {
    const struct kit_coverage *coverage = &command->coverage;
    bool is_unknown = coverage->problem != NULL || coverage->handlers == NULL ||
                      json_array_size(coverage->unmeasured) > 0;
    bool is_required = command->requires_handlers && command->shard.count == 0;
    return !is_required                                    ? NULL
           : kit_coverage_unreached_handlers(coverage) > 0 ? "an error handler never ran"
           : is_unknown ? "it is not known whether all error handlers ran"
                        : NULL;
}

/* A set-up that Waggle rejected is no verdict. */
static int exit_of(const struct kit_test *test) {
    struct kit_card_totals totals = kit_card_totals(&test->card);
    struct wg_overview summary = kit_card_summary(&test->card, NULL);
    /* No other shard can see a sink that this one could not check. */
    bool leaves_gaps = test->command->shard.count > 0 && test->card.unchecked_sink == NULL;
    int status = wg_exit_code(summary.verdict, leaves_gaps);
    wg_overview_done(&summary);
    return totals.rejected > 0 && totals.rejected == totals.failed ? CLI_USAGE : status;
}

static int write_card(struct kit_test *test) {
    static char summary[PATH_MAX]; /* `card.unwritten` may point to it */
    kit_command_path(test->command, CLI_CARD_SUMMARY_FILE, summary);
    int status = write_report(test, test->page, put_html);
    return cli_worse(status, write_report(test, summary, put_summary));
}

int kit_test_report(struct kit_test *test) {
    const struct kit_command *command = test->command;
    test->card.missed_handlers = missed_handlers(command);
    int status = cli_worse(exit_of(test), write_card(test));
    if (command->junit != NULL) {
        status = cli_worse(status, write_report(test, command->junit, put_junit));
    }
    if (test->progress.terminal) {
        fputs("\r\033[K", sim_output_raw(stderr));
    }
    if (command->json) {
        fprintf(stderr, "waggle: the report card in HTML: %s\n", test->page);
    }
    if (test->card.missed_handlers != NULL && (command->json || command->ndjson)) {
        fprintf(stderr, "waggle: --require-handlers fails the card: %s\n",
                test->card.missed_handlers);
    }
    kit_output_summary(command, &test->card, test->page);
    test->card.unwritten = NULL;
    return status;
}

static int finish(struct kit_test *test) {
    struct kit_command *command = test->command;
    if (test->card.count > 0) {
        kit_test_show(test, &test->card.results[test->card.count - 1]);
    }
    kit_known_review(test, kit_known_is_whole(test) && command->shard.count == 0);
    kit_last_failure_write(test);
    test->card.work = kit_work_json();
    test->card.is_interrupted = command->stopped != 0;
    if (command->stopped != 0 && command->coverage.is_wanted) {
        struct kit_test early = *test; /* coverage takes seconds, and SIGKILL may follow */
        early.card.coverage = &(struct kit_coverage){0};
        write_card(&early);
    }
    kit_coverage_finish(&command->coverage, &command->target, command->folder);
    int status = kit_shard_end(test) ? CLI_OK : CLI_INTERNAL;
    return cli_worse(status, kit_test_report(test));
}

static volatile sig_atomic_t *volatile stopped; /* of the card that is running, or NULL */

static void note_termination(int number) {
    (void)number;
    if (stopped != NULL && *stopped == 0) {
        *stopped = CLI_TERMINATED;
    }
}

/* A build tool that is terminated closes our output, and its end causes another SIGTERM
 * (launcher.h). Neither may end the command before it has written the card and cleaned up. */
static void outlast_launcher(struct kit_command *command) {
    struct sigaction note = {.sa_handler = note_termination, .sa_flags = SA_RESTART};
    stopped = &command->stopped;
    sigaction(SIGTERM, &note, NULL);
    signal(SIGPIPE, SIG_IGN);
}

static const char *extent_of(const struct kit_command *command) {
    return command->scenarios[0] != NULL ? "your scenarios"
           : command->only != NULL       ? "selected cases"
           : command->is_smoke           ? KIT_SMOKE_EXTENT
           : command->is_quick           ? "quick card"
                                         : KIT_WHOLE_EXTENT;
}

int cli_plugin_test(struct kit_command *command) {
    struct kit_own_scenarios own;
    if (!kit_own_scenarios_load(command, &own) || !kit_claim_card(command)) {
        kit_own_scenarios_done(&own);
        return CLI_USAGE;
    }
    struct kit_test test = {.command = command,
                            .messages = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0)};
    char page[PATH_MAX];
    kit_command_path(command, KIT_CARD_FILE, page);
    test.page = command->html != NULL ? command->html : page;
    test.card.naming = kit_naming_of(&command->given, &command->target);
    test.card.extent = extent_of(command);
    if (command->shard.count > 0) {
        test.card.shard = wg_phrase(", shard %u of %u", (unsigned)command->shard.number,
                                    (unsigned)command->shard.count);
    }
    test.card.skip = command->skip;
    test.card.requirements = kit_command_requirements(command);
    test.card.zeebe_version = kit_target_version(&command->target);
    test.card.is_exhaustive = command->is_exhaustive;
    test.card.known = &command->known;
    test.card.html = command->html;
    test.card.seed = command->seed;
    test.card.coverage = &command->coverage;
    test.card.is_scenario = kit_target_is_scenario(&command->given);
    test.card.has_state = command->target.exporter->sink.has_state;
    uint32_t most_results = kit_case_count() + kit_family_count + own.count + 1;
    test.card.results = sim_must_zeros(most_results * sizeof *test.card.results);
    if (sim_is_verbose()) {
        fprintf(stderr, "waggle: the scenarios of the test cases are written to %s\n",
                command->folder);
    }
    cli_progress_start(&test.progress, 0, false);
    outlast_launcher(command);
    if (kit_shard_begin(&test, own.fingerprint)) {
        run_cases(&test, &own);
    } else {
        command->stopped = CLI_INTERNAL;
    }
    test.card.unvaried = kit_unvaried_settings(&command->target, test.card.variants_tried);
    bool is_broken = command->stopped == CLI_USAGE || command->stopped == CLI_INTERNAL;
    int status = is_broken ? command->stopped : finish(&test);
    kit_early_runs_done(&test);
    kit_card_done(&test.card);
    json_decref(test.shard);
    free(test.bypass);
    kit_own_scenarios_done(&own);
    close(test.messages);
    stopped = NULL;
    return status;
}
