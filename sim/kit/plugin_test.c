/* `waggle plugin test`: the fault-free case first, then the others, then the enumerated ones. */
#include "sim/kit/plugin.h"

#include "reports/figures.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/kit/advice.h"
#include "sim/kit/bypass.h"
#include "sim/kit/fault_points.h"
#include "sim/kit/text_stream.h"
#include "sim/kit/trials.h"
#include "sim/os/files.h"
#include "sim/run/run.h"
#include "sim/sweep/outcome.h"
#include "sim/world/spec/storage.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#define CARD_FILE "card.html"

/* Test cases that are run together. */
struct batch {
    struct kit_test *test;
    const struct kit_case **cases;
    struct kit_mark **marks;
    struct cli_job **jobs;
    uint32_t count;
    bool is_shown;
};

/* --- names ------------------------------------------------------------------------------------ */

/* Of all test cases; NULL after the last. */
static const char *name_at(uint32_t index, const char **ret_expected) {
    if (index < kit_case_count()) {
        *ret_expected = kit_case_at(index)->expected;
        return kit_case_at(index)->name;
    }
    index -= kit_case_count();
    *ret_expected = index < kit_family_count ? kit_families[index].expected : "no faults";
    return index < kit_family_count    ? kit_families[index].name
           : index == kit_family_count ? KIT_LOGS_CASE
                                       : NULL;
}

static bool is_known(text_view wanted) {
    const char *name, *expected;
    for (uint32_t i = 0; (name = name_at(i, &expected)) != NULL; i++) {
        if (text_is(wanted, name)) {
            return true;
        }
    }
    fprintf(stderr, "waggle: unknown test case '%.*s'; the cases are:\n", (int)wanted.len,
            wanted.ptr);
    for (uint32_t i = 0; (name = name_at(i, &expected)) != NULL; i++) {
        fprintf(stderr, "  %-21s %s\n", name, expected);
    }
    return false;
}

static bool are_known(const char *list) {
    for (const char *at = list; at != NULL && *at != '\0'; at += strspn(at, ", ")) {
        size_t len = strcspn(at, ", ");
        if (!is_known(text_between(at, at + len))) {
            return false;
        }
        at += len;
    }
    return true;
}

static bool wants_enumeration(const struct kit_test *test) {
    bool wanted = test->bench->only != NULL && kit_test_wants(test, KIT_LOGS_CASE);
    for (uint32_t i = 0; i < kit_family_count; i++) {
        wanted = wanted || kit_test_wants(test, kit_families[i].name);
    }
    return wanted;
}

/* --- single runs ------------------------------------------------------------------------------ */

struct recovery {
    struct kit_mark *mark;
    struct cli_job job;
};

static bool take_recovery(void *ctx, uint32_t index, bool doubt) {
    struct recovery *recovery = ctx;
    const struct wg_result_violation *violation = kit_main_violation(&recovery->job.result);
    (void)index;
    if (!doubt && violation != NULL && !kit_is_backlog(violation) &&
        strcmp(violation->invariant, "liveness") != 0) {
        struct cli_job first = recovery->mark->job;
        recovery->mark->job = recovery->job;
        recovery->job = first;
        kit_mark_failure(recovery->mark);
    }
    return true;
}

static struct kit_mark *no_mark(void *ctx, uint32_t index) {
    (void)ctx;
    (void)index;
    return NULL;
}

/* During an outage, dropping records looks like buffering them. Only letting the exporter catch up
 * tells them apart, which takes too long to do for every exporter. */
static void look_for_loss(struct kit_test *test, const struct kit_case *each,
                          struct kit_mark *mark) {
    struct kit_case with_recovery = *each;
    with_recovery.yaml = each->yaml_with_recovery;
    struct kit_plan plan = kit_case_plan(&with_recovery, &test->bench->target);
    struct recovery recovery = {.mark = mark};
    struct cli_job *job = &recovery.job;
    char *name = cli_text("%s-and-recovery", each->name);
    plan.seed = test->bench->seed;
    if (cli_bench_job(test->bench, &plan, name, true, job)) {
        test->progress.total++;
        kit_run_trials(test, &(struct kit_trials){&job, 1, take_recovery, &recovery, no_mark});
    }
    cli_bench_job_done(job, true);
    kit_plan_done(&plan);
    free(name);
}

static bool take_case(void *ctx, uint32_t index, bool doubt) {
    struct batch *batch = ctx;
    struct kit_mark *mark = batch->marks[index];
    const struct kit_target *target = &batch->test->bench->target;
    if (doubt) {
        kit_mark_unconfirmed(mark);
    } else if (!kit_mark_too_slow(mark, &mark->job)) {
        kit_mark_case(mark, batch->cases[index], target);
        kit_mark_bypassed_case(batch->test, mark);
    }
    if (batch->cases[index]->yaml_with_recovery != NULL &&
        kit_is_backlog(kit_mark_violation(mark)) && kit_target_can_repeat(target)) {
        look_for_loss(batch->test, batch->cases[index], mark);
    }
    if (batch->is_shown) {
        kit_test_show(batch->test, mark);
    }
    return true;
}

static struct kit_mark *mark_of_case(void *ctx, uint32_t index) {
    return ((struct batch *)ctx)->marks[index];
}

static void add_case(struct batch *batch, const struct kit_case *test, struct kit_mark *mark) {
    struct cli_bench *bench = batch->test->bench;
    struct kit_plan plan = kit_case_plan(test, &bench->target);
    plan.seed = bench->seed;
    if (cli_bench_job(bench, &plan, test->name, true, &mark->job)) {
        batch->cases[batch->count] = test;
        batch->marks[batch->count] = mark;
        batch->jobs[batch->count++] = &mark->job;
    }
    kit_plan_done(&plan);
}

static void run_batch(struct batch *batch) {
    batch->test->progress.total += batch->count;
    kit_run_trials(batch->test,
                   &(struct kit_trials){batch->jobs, batch->count, take_case, batch, mark_of_case});
    batch->count = 0;
}

/* What the other cases need to know about the exporter. */
static void learn_from(const struct wg_run_result *steady, struct cli_bench *bench) {
    struct kit_target *target = &bench->target;
    const struct wg_result_not_checked *unselected =
        kit_not_checked(steady, "ack-soundness", SIM_NOT_SELECTED);
    target->steady_records = steady->exported;
    target->steady_instances = kit_counter(steady, KIT_INSTANCES);
    target->steady_skipped =
        wg_run_figures(steady, target->exporter->id).of[WG_FIGURE_SKIPPED].value;
    target->steady_unselected = unselected == NULL ? 0 : unselected->count;
    target->has_external_storage = target->exporter->url != NULL ||
                                   (steady->export_count > 0 &&
                                    steady->exports[0].sink != WG_SINK_SIMULATED);
    target->writes_files = kit_counter(steady, "reached.file.operation") > 0;
    if (bench->default_workers && steady->verdict == WG_PASSED && !target->has_external_storage) {
        bench->workers = cli_bench_processors();
    }
}

static void add_other_cases(struct batch *batch) {
    struct kit_test *test = batch->test;
    const struct kit_target *target = &test->bench->target;
    for (uint32_t i = 1; i < kit_case_count(); i++) {
        const struct kit_case *each = kit_case_at(i);
        bool fits = kit_case_fits(each, target);
        if (!kit_test_wants(test, each->name) || (!fits && test->bench->only == NULL) ||
            kit_test_leaves_out(test, each->name)) {
            continue;
        }
        struct kit_mark *mark = kit_test_add(test, each->name, each->expected, each->advice);
        char *unused = kit_case_unused(each, target);
        if (unused != NULL) {
            kit_mark_not_applicable(mark, unused);
            free(unused);
        } else if (!fits) {
            kit_mark_not_applicable(mark, each->records != NULL
                                              ? "the exporter gets no generated records"
                                              : "its sink is no simulated service with this fault");
        } else if (each->claim == KIT_CLAIM_RESOURCES && test->bench->ignores_leaks) {
            kit_mark_not_applicable(mark, "switched off by --leaks ignore");
        } else if (each->needs_simulated_sink && target->has_external_storage) {
            kit_mark_not_applicable(mark, "for a real sink, the each-... cases test this");
        } else if (each->not_for_files && kit_target_has_files(target)) {
            kit_mark_not_applicable(mark, "the exporter writes to local files");
        } else if (test->bench->stopped == 0) {
            if (each->capability == WG_EXPORTER_CAN_PURGE && batch->count > 0) {
                run_batch(batch); /* or it might delete their records from a shared server */
            }
            add_case(batch, each, mark);
        }
    }
}

static void run_cases(struct kit_test *test) {
    const struct kit_case *first = kit_case_at(0);
    struct kit_mark hidden = {0};
    struct batch batch = {.test = test, .is_shown = kit_test_wants(test, first->name)};
    struct kit_mark *steady =
        batch.is_shown ? kit_test_add(test, first->name, first->expected, first->advice) : &hidden;
    batch.cases = sim_must_zeros(kit_case_count() * sizeof(struct kit_case *));
    batch.marks = sim_must_zeros(kit_case_count() * sizeof(struct kit_mark *));
    batch.jobs = sim_must_zeros(kit_case_count() * sizeof(struct cli_job *));
    add_case(&batch, first, steady);
    run_batch(&batch);
    learn_from(&steady->job.result, test->bench);
    kit_card_note_steady(&test->card, steady);
    if (steady->job.time_verdict == CLI_STUCK && batch.is_shown) {
        kit_test_give_up(test);
    }
    kit_find_bypass(test, &steady->job.result);
    batch.is_shown = true;
    add_other_cases(&batch);
    run_batch(&batch);
    if (wants_enumeration(test)) {
        kit_enumerate(test, &steady->job.result);
    }
    cli_bench_job_done(&hidden.job, true);
    free(hidden.happened);
    free(batch.cases);
    free(batch.marks);
    free(batch.jobs);
}

/* --- reports ---------------------------------------------------------------------------------- */

static void put_junit(const struct kit_test *test, FILE *out) {
    struct cli_sweep sweep = {.job_count = test->card.count, .workers = 1};
    sweep.jobs = sim_must_zeros((sweep.job_count + 1) * sizeof *sweep.jobs);
    for (uint32_t i = 0; i < sweep.job_count; i++) {
        const struct kit_mark *mark = &test->card.marks[i];
        struct wg_run_result *run = &sweep.jobs[i].result;
        *run = mark->job.result;
        run->scenario = (char *)(uintptr_t)mark->name;
        run->seed = test->bench->seed;
        run->verdict = mark->verdict;
        run->error = mark->verdict == WG_SKIPPED ? mark->happened : run->error;
        run->replay = mark->repeat;
    }
    struct wg_report report = cli_report_of(test->bench->cli, &sweep);
    wg_report_junit(&report, out);
    free((void *)report.runs);
    free(sweep.jobs);
}

static void put_html(const struct kit_test *test, FILE *out) { kit_card_html(&test->card, out); }

static int write_report(const struct kit_test *test, const char *path,
                        void (*put)(const struct kit_test *test, FILE *out)) {
    FILE *out = fopen(path, "w");
    if (out != NULL) {
        put(test, out);
    }
    if (out == NULL || fclose(out) != 0) {
        fprintf(stderr, "waggle: cannot write %s: %s\n", path, strerror(errno));
        return CLI_INTERNAL;
    }
    return CLI_OK;
}

static bool misses_required_handlers(const struct cli_bench *bench) {
    const struct kit_coverage *coverage = &bench->coverage;
    if (!bench->requires_handlers) {
        return false;
    }
    bool is_unknown = coverage->problem != NULL || coverage->handlers == NULL ||
                      json_array_size(coverage->unmeasured) > 0;
    bool is_missed = kit_coverage_unreached_handlers(coverage) > 0;
    if (is_missed || is_unknown) {
        fprintf(stderr, "waggle: --require-handlers fails the card: %s\n",
                is_missed ? "an error handler never ran"
                          : "it is not known whether all error handlers ran");
    }
    return is_missed || is_unknown;
}

static int exit_of(const struct kit_test *test) {
    struct kit_card_totals totals = kit_card_totals(&test->card);
    int status = totals.failed > 0 || (test->bench->requires_complete && totals.not_tested > 0)
                     ? CLI_FAILED
                 : totals.passed == 0 ? CLI_NOTHING
                                      : CLI_OK;
    for (uint32_t i = 0; i < test->card.count; i++) {
        struct kit_mark *mark = &test->card.marks[i];
        if (mark->verdict == WG_ERROR) {
            status = cli_worse(status, cli_sweep_exit(&(struct cli_sweep){.jobs = &mark->job,
                                                                          .job_count = 1}));
        }
    }
    return status;
}

static int report(struct kit_test *test) {
    struct cli_bench *bench = test->bench;
    char path[PATH_MAX];
    cli_bench_path(bench, CARD_FILE, path);
    const char *html = bench->html != NULL ? bench->html : path;
    if (test->card.count > 0) {
        kit_test_show(test, &test->card.marks[test->card.count - 1]);
    }
    kit_coverage_finish(&bench->coverage, &bench->target, bench->folder);
    int status = cli_worse(exit_of(test), write_report(test, html, put_html));
    fprintf(stderr, "waggle: the report card in HTML: %s\n", html);
    if (bench->json) {
        cli_bench_print_json(kit_card_json(&test->card));
    } else {
        kit_card_print_end(&test->card, stdout);
    }
    fflush(stdout);
    status = misses_required_handlers(bench) ? cli_worse(status, CLI_FAILED) : status;
    return bench->junit == NULL ? status
                                : cli_worse(status, write_report(test, bench->junit, put_junit));
}

/* A command that ends in an error writes no card, and an earlier one must not pass for it. */
static void remove_old_card(const struct cli_bench *bench) {
    char path[PATH_MAX];
    cli_bench_path(bench, CARD_FILE, path);
    remove(path);
}

int cli_plugin_test(struct cli_bench *bench) {
    if (!are_known(bench->only) || !are_known(bench->skip)) {
        return CLI_USAGE;
    }
    struct kit_test test = {.bench = bench, .messages = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0)};
    test.card.exporter = kit_target_name(&bench->given);
    test.card.zeebe_version = kit_target_version(&bench->target);
    test.card.is_exhaustive = bench->is_exhaustive;
    test.card.seed = bench->seed;
    test.card.coverage = &bench->coverage;
    test.card.is_scenario = kit_target_is_scenario(&bench->given);
    test.card.has_state = bench->target.exporter->state != NULL;
    test.card.marks =
        sim_must_zeros((kit_case_count() + kit_family_count + 1) * sizeof *test.card.marks);
    fprintf(stderr, "waggle: the scenarios of the test cases are written to %s\n", bench->folder);
    remove_old_card(bench);
    cli_progress_start(&test.progress, 0, false);
    run_cases(&test);
    bool is_broken = bench->stopped == CLI_USAGE || bench->stopped == CLI_INTERNAL;
    int status = is_broken ? bench->stopped : report(&test);
    for (uint32_t i = 0; i < test.card.count; i++) {
        struct kit_mark *mark = &test.card.marks[i];
        cli_bench_job_done(&mark->job, true);
        free(mark->happened);
        free(mark->printed);
        free(mark->remedy);
        free(mark->repeat);
    }
    free(test.card.marks);
    text_free(&test.card.left_out);
    free(test.bypass);
    close(test.messages);
    return status;
}
