/* `waggle plugin test`: plays the situations, one run each, and prints the report card. */
#include "sim/kit/plugin.h"

#include "sim/base/memory.h"
#include "sim/kit/advice.h"
#include "sim/kit/card.h"
#include "sim/sweep/outcome.h"

#include <errno.h>
#include <stdlib.h>

/* Each costs the whole time limit, and one more would tell nothing new. */
#define HANGS_MAX 3u

struct test {
    struct cli_bench *bench;
    struct cli_sweep sweep;
    struct kit_mark *marks; /* by job */
    uint32_t hangs;
};

static bool choose_named(const char *name, size_t len, bool *chosen) {
    for (uint32_t i = 0; i < kit_situation_count; i++) {
        if (strlen(kit_situations[i].name) == len && !memcmp(kit_situations[i].name, name, len)) {
            chosen[i] = true;
            return true;
        }
    }
    fprintf(stderr, "waggle: no situation is called '%.*s'; there are:\n", (int)len, name);
    for (uint32_t i = 0; i < kit_situation_count; i++) {
        fprintf(stderr, "  %-21s %s\n", kit_situations[i].name, kit_situations[i].expected);
    }
    return false;
}

static bool make_jobs(struct test *test) {
    struct cli_bench *bench = test->bench;
    bool *chosen = sim_must_zeros(kit_situation_count * sizeof *chosen), good = true;
    for (const char *at = bench->only; good && at != NULL && *at != '\0'; at += strspn(at, ", ")) {
        size_t len = strcspn(at, ", ");
        good = choose_named(at, len, chosen);
        at += len;
    }
    for (uint32_t i = 0; good && i < kit_situation_count; i++) {
        bool fits = !kit_situations[i].needs_service || bench->target.exporter->service != 0;
        fits = fits && (kit_situations[i].records == NULL || !bench->target.log_only);
        if (fits && (bench->only == NULL || chosen[i])) {
            struct kit_plan plan = kit_situation_plan(&kit_situations[i], &bench->target);
            uint32_t n = test->sweep.job_count++;
            plan.seed = bench->seed;
            test->marks[n].situation = &kit_situations[i];
            good = cli_bench_job(bench, &plan, kit_situations[i].name, true, &test->sweep.jobs[n]);
            kit_plan_done(&plan);
        }
    }
    free(chosen);
    return good;
}

static void count_hang(void *ctx, const struct cli_job *job) {
    struct test *test = ctx;
    const struct wg_result_violation *violation = kit_main_violation(&job->result);
    test->hangs += violation != NULL && strcmp(violation->invariant, "plugin-hang") == 0 &&
                   job->result.wall_ns >= test->sweep.run_timeout_ns;
    test->sweep.max_fail = test->hangs >= HANGS_MAX ? 1 : 0;
}

static int write_junit(const struct test *test) {
    FILE *out = fopen(test->bench->junit, "w");
    if (out != NULL) {
        struct wg_report report = cli_report_of(test->bench->cli, &test->sweep);
        wg_report_junit(&report, out);
        free((void *)report.runs);
    }
    if (out == NULL || fclose(out) != 0) {
        fprintf(stderr, "waggle: cannot write %s: %s\n", test->bench->junit, strerror(errno));
        return CLI_INTERNAL;
    }
    return CLI_OK;
}

static int play(struct test *test) {
    struct cli_bench *bench = test->bench;
    uint32_t count = test->sweep.job_count, skipped = 0;
    fprintf(stderr, "waggle: situations to play: %u; their scenarios are in %s\n", count,
            bench->folder);
    cli_bench_run(bench, &test->sweep);
    for (uint32_t i = 0; i < count; i++) {
        struct cli_job *job = &test->sweep.jobs[i];
        test->marks[i] = kit_mark_of(test->marks[i].situation, &bench->target, &job->result);
        test->marks[i].repeat = cli_bench_repeat_line(bench, job);
        job->result.verdict = test->marks[i].verdict;
        skipped += job->result.verdict == WG_SKIPPED;
    }
    if (bench->json) {
        cli_bench_print_json(kit_card_json(test->marks, count));
    } else {
        kit_card_print(test->marks, count, stdout);
    }
    int status = skipped == count ? CLI_NOTHING : cli_sweep_exit(&test->sweep);
    return bench->junit == NULL ? status : cli_worse(status, write_junit(test));
}

int cli_plugin_test(struct cli_bench *bench) {
    struct test test = {.bench = bench};
    test.sweep = (struct cli_sweep){.finished = count_hang, .ctx = &test};
    test.sweep.worker.run_dir = bench->folder;
    test.sweep.jobs = sim_must_zeros(kit_situation_count * sizeof *test.sweep.jobs);
    test.marks = sim_must_zeros(kit_situation_count * sizeof *test.marks);
    int status = make_jobs(&test) ? play(&test) : CLI_USAGE;
    for (uint32_t i = 0; i < test.sweep.job_count; i++) {
        kit_mark_done(&test.marks[i]);
        cli_bench_job_done(&test.sweep.jobs[i], true);
    }
    free(test.marks);
    free(test.sweep.jobs);
    return status;
}
