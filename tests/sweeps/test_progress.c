/* The progress line of a long run, and its estimate of the work that remains. */
#include "sim/run/run.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/run_size.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define MINUTE INT64_C(60000000000)

/* What is shown after 100 real minutes of the first of two runs, the last `still` of them without
 * any counted work. */
static void expect_line(struct cli_running running, int64_t still, const char *wanted) {
    char line[200] = "";
    struct cli_progress progress;
    FILE *capture = tmpfile();
    int saved = dup(STDERR_FILENO);
    dup2(fileno(capture), STDERR_FILENO);
    cli_progress_start(&progress, 2, false);
    progress.started_ns = progress.shown_ns = progress.started_ns - 100 * MINUTE;
    running.started_ns = progress.started_ns;
    running.heals_at_ns = 600 * MINUTE;
    if (still > 0) {
        progress.measured = running.share;
        progress.measured_ns = progress.started_ns + (100 - still) * MINUTE;
    }
    cli_progress_update(&progress, 0, 0, running);
    dup2(saved, STDERR_FILENO);
    close(saved);
    assert_int_equal(fseek(capture, 0, SEEK_SET), 0);
    assert_non_null(fgets(line, sizeof line, capture));
    fclose(capture);
    assert_non_null(strstr(line, wanted));
}

static void shows_virtual_time_and_time_left(void **state) {
    (void)state;
    struct cli_running early = {.share = 0.5, .virtual_ns = 300 * MINUTE};
    struct cli_running late = {.share = 1, .virtual_ns = 610 * MINUTE};
    expect_line(early, 0, "at 5:00:00 of 10:00:00, about 5:0");
    expect_line(late, 0, "at 10:10:00, verifying, about 1:4");
    expect_line(late, 33, "at 10:10:00, verifying, about 3");
    expect_line(late, 60, "at 10:10:00, verifying\n");
    late.has_backlog = true;
    expect_line(late, 0, "at 10:10:00, catching up, about 1:4");
}

/* The number of columns that the same line takes on a terminal. */
static size_t width_on_terminal(unsigned short columns, char *line, size_t size) {
    int terminal = posix_openpt(O_RDWR | O_NOCTTY);
    assert_true(terminal >= 0 && grantpt(terminal) == 0 && unlockpt(terminal) == 0);
    int screen = open(ptsname(terminal), O_RDWR | O_NOCTTY), saved = dup(STDERR_FILENO);
    assert_int_equal(ioctl(screen, TIOCSWINSZ, &(struct winsize){.ws_col = columns}), 0);
    struct cli_progress progress;
    dup2(screen, STDERR_FILENO);
    cli_progress_start(&progress, 2, false);
    progress.started_ns = progress.shown_ns = progress.started_ns - 100 * MINUTE;
    cli_progress_update(&progress, 0, 0,
                        (struct cli_running){0.5, progress.started_ns, 300 * MINUTE, 600 * MINUTE,
                                             false});
    fputc('\n', stderr);
    dup2(saved, STDERR_FILENO);
    FILE *in = fdopen(terminal, "r");
    assert_non_null(fgets(line, (int)size, in));
    close(saved);
    close(screen);
    fclose(in);
    return strcspn(line + 1, "\r\n");
}

static void never_wraps_on_a_terminal(void **state) {
    (void)state;
    char line[200];
    assert_in_range(width_on_terminal(80, line, sizeof line), 60, 79);
    assert_non_null(strstr(line, " left"));
    assert_in_range(width_on_terminal(40, line, sizeof line), 30, 39);
    assert_in_range(width_on_terminal(160, line, sizeof line), 100, 159);
    assert_non_null(strstr(line, "[#######......................."));
}

#define HEAD                                                                                       \
    "apiVersion: " SIM_SCENARIO_API "\nname: t\nservices: [{ id: search, type: search }]\n"        \
    "exporters: [{ id: webapps, type: camunda, sink: { service: search } },\n"                     \
    "            { id: es, type: elasticsearch, sink: { service: search },\n"                      \
    "              args: { bulk: { size: 100 } } }]\n"

static struct sim_scenario *parse(const char *text) {
    struct sim_diagnostics diagnostics = {};
    struct sim_scenario *scenario = NULL;
    assert_int_equal(sim_scenario_parse("t.yaml", text, strlen(text), &scenario, &diagnostics), 0);
    sim_diagnostics_done(&diagnostics);
    return scenario;
}

/* The counts of a real run, and the percentage of its CPU time that it had used by then. */
static void the_estimate_of_an_outage_is_within_a_factor_of_two(void **state) {
    (void)state;
    static const struct {
        double percent;
        wg_time second;
        uint64_t committed, exported;
    } samples[] = {{9.7, 97, 510585, 148185},     {19.5, 238, 1266489, 148185},
                   {29.1, 378, 2013826, 148185},  {35.7, 395, 2098643, 331851},
                   {51.9, 405, 2158433, 1085137}, {67.8, 417, 2216182, 1838398},
                   {74.3, 420, 2238115, 2112286}, {80.6, 717, 2376883, 2376851},
                   {87.0, 1054, 2538136, 2538100}};
    struct sim_scenario *scenario =
        parse(HEAD "cluster: { brokers: 6, partitions: 12, replicationFactor: 3 }\n"
                   "workload: [{ process: one-task, rate: 150/s, variables: 1KiB }]\n"
                   "faults: [{ at: 24s, fault: service.refused, service: search, for: 6m }]\n");
    for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
        struct sim_work_done work = {.committed = samples[i].committed,
                                     .exported = {samples[i].exported, samples[i].exported}};
        double share =
            sim_run_share_done(scenario, &work, samples[i].second * WG_SECOND, 414 * WG_SECOND);
        double estimated = samples[i].percent * (1 - share) / share;
        assert_in_range((uint64_t)(100 * estimated / (100 - samples[i].percent)), 50, 200);
    }
    sim_scenario_free(scenario);
}

static struct sim_work_done work_until(const struct sim_scenario *scenario, const char *until) {
    static struct sim_black_box box;
    struct wg_run_result result;
    struct sim_run_options options = {
        .scenario = scenario, .seed = 1, .black_box = &box, .until = until};
    assert_int_equal(sim_run(&options, &result), SIM_RUN_OK);
    wg_run_result_done(&result);
    return box.work;
}

static void a_run_counts_what_its_exporters_have_left(void **state) {
    (void)state;
    struct sim_scenario *scenario =
        parse(HEAD "verify: brief\ncluster: { partitions: 2 }\n"
                   "workload: [{ process: one-task, rate: 10/s, until: 30s }]\n"
                   "faults: [{ at: 1s, fault: service.refused, service: search, for: 40s }]\n");
    struct sim_work_done work = work_until(scenario, "record:1:1000");
    assert_in_range(work.committed, 9000, 12000);
    assert_true(sim_run_has_backlog(scenario, &work));
    assert_true(sim_run_share_done(scenario, &work, 42 * WG_SECOND, 41 * WG_SECOND) < 0.7);
    work = work_until(scenario, NULL);
    assert_false(sim_run_has_backlog(scenario, &work));
    assert_true(sim_run_share_done(scenario, &work, 60 * WG_SECOND, 41 * WG_SECOND) > 0.8);
    sim_scenario_free(scenario);
}

static void the_work_of_waiting_instances_is_still_to_come(void **state) {
    (void)state;
    struct sim_scenario *scenario =
        parse("apiVersion: " SIM_SCENARIO_API "\nname: t\nverify: brief\n"
              "cluster: { partitions: 1 }\nexporters: [{ id: a, type: recorder }]\n"
              "processes: [{ bpmn: " WAIT_BPMN " }]\n"
              "workload: [{ process: wait, rate: 50/s, until: 30s }]\n");
    struct sim_work_done all = work_until(scenario, nullptr);
    struct sim_work_done waiting = work_until(scenario, "record:1:20000");
    double real = (double)waiting.committed / (double)all.committed;
    double share = sim_run_share_done(scenario, &waiting, 30 * WG_SECOND, 30 * WG_SECOND);
    assert_true(real < 0.6);
    assert_in_range((uint64_t)(100 * (1 - share) / (1 - real)), 50, 200);
    assert_true(sim_run_share_done(scenario, &all, 70 * WG_SECOND, 30 * WG_SECOND) > 0.8);
    sim_scenario_free(scenario);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(shows_virtual_time_and_time_left),
        cmocka_unit_test(never_wraps_on_a_terminal),
        cmocka_unit_test(the_estimate_of_an_outage_is_within_a_factor_of_two),
        cmocka_unit_test(the_work_of_waiting_instances_is_still_to_come),
        cmocka_unit_test(a_run_counts_what_its_exporters_have_left)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
