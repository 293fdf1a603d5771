/* The search that coverage guides. libFuzzer is linked into the plugin by its author's compiler, so
 * Waggle needs no build of its own for it: `__libfuzzer` is our program started with that plugin
 * preloaded, and each input is screened or run in that process. Only the plugin is instrumented.
 */
#include "sim/kit/plugin.h"

#include "exporters/loader/private_copy.h"
#include "sim/kit/advice.h"
#include "sim/kit/generator/series.h"
#include "sim/kit/screening.h"
#include "sim/os/secrets/masked_pipe.h"
#include "sim/run/run.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/preload.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/run_dir.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#define LOG_FILE "libfuzzer.txt"
#define INPUT_FILE "libfuzzer-input"
#define COUNTER_VARIABLE "WAGGLE_SCREENED_FD"
#define FIRST_INPUTS 16u
#define FIRST_INPUT_BYTES 256u
#define CLUSTER_EVERY 64u /* inputs; the others run in a cluster only if screening suspects them */
#define PROBE_SECONDS 30u

int cli_libfuzzer_drive(int *argc, char ***argv,
                        int (*test)(const uint8_t *, size_t)) __asm__("LLVMFuzzerRunDriver")
    __attribute__((weak, visibility("default")));

/* --- in the process of libFuzzer -------------------------------------------------------------- */

static struct kit_target fuzzed; /* its callback has no context */
static int screened_counter = -1;

static void run_scenario(const struct sim_scenario *scenario, uint64_t seed) {
    struct sim_black_box box = {0};
    struct wg_run_result result;
    struct sim_run_options run = {
        .scenario = scenario, .seed = seed, .black_box = &box, .brief = true,
        .is_validated = true};
    sim_run(&run, &result);
    const struct wg_result_violation *violation = kit_main_violation(&result);
    if (violation != NULL && strcmp(violation->blame, "plugin") == 0) {
        fprintf(stderr, "%s: %s\n", violation->invariant, violation->message);
        abort();
    }
    wg_run_result_done(&result);
}

static void run_in_cluster(struct kit_input input) {
    struct kit_plan plan = kit_plan_of_input(&fuzzed, input, false);
    char *text = kit_plan_scenario(&plan, &fuzzed, "trial");
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    if (sim_scenario_parse("trial", text, strlen(text), &scenario, &diagnostics) == 0) {
        run_scenario(scenario, plan.seed);
    }
    sim_scenario_free(scenario);
    sim_diagnostics_done(&diagnostics);
    free(text);
    kit_plan_done(&plan);
}

static bool passes_screening(struct kit_input input) {
    struct kit_plan plan = kit_plan_of_input(&fuzzed, input, true);
    bool passes = kit_passes_screening(&fuzzed, &plan);
    kit_plan_done(&plan);
    return passes;
}

/* Written each time, because the next input may end the process. */
static void count_screened(void) {
    static uint64_t count;
    count++;
    if (screened_counter >= 0 && pwrite(screened_counter, &count, sizeof count, 0) < 0) {
        perror("waggle: cannot count the screened inputs");
    }
}

/* Which inputs meet faults depends on their bytes alone, so that libFuzzer can repeat one. */
static int run_input(const uint8_t *bytes, size_t len) {
    struct kit_input input = {bytes, len};
    if (!kit_can_screen(&fuzzed) || wg_hash_bytes(bytes, len, 0) % CLUSTER_EVERY == 0 ||
        !passes_screening(input)) {
        run_in_cluster(input);
    } else {
        count_screened();
    }
    return 0;
}

/* __libfuzzer SCENARIO FLAG... */
int cli_libfuzzer_main(const struct cli *cli, int argc, char **argv) {
    const char *path = argc < 2 ? NULL : argv[1];
    (void)cli;
    unsetenv("LD_PRELOAD"); /* not for the symbolizer */
    if (path == NULL || cli_libfuzzer_drive == NULL ||
        !kit_target_load(&(struct kit_target_words){.words = &path, .count = 1}, &fuzzed)) {
        return cli_usage_error("__libfuzzer needs a plugin that exports LLVMFuzzerRunDriver");
    }
    const char *counter = getenv(COUNTER_VARIABLE);
    screened_counter = counter == NULL ? -1 : (int)strtol(counter, NULL, 10);
    kit_probe(fuzzed.source, PROBE_SECONDS, &fuzzed.traits);
    argc--;
    argv++;
    return cli_libfuzzer_drive(&argc, &argv, run_input);
}

/* --- in the command's own --------------------------------------------------------------------- */

/* Runs are too dear to grow inputs from nothing. */
static bool start_corpus(const char *corpus) {
    bool good = cli_make_folders(corpus);
    for (uint32_t i = 0; good && i < FIRST_INPUTS; i++) {
        char path[PATH_MAX + 32];
        uint8_t bytes[FIRST_INPUT_BYTES];
        kit_input_of_seed(i, bytes, sizeof bytes);
        snprintf(path, sizeof path, "%s/first-%u", corpus, i);
        FILE *out = fopen(path, "wb");
        good = out != NULL && fwrite(bytes, sizeof bytes, 1, out) == 1;
        good = out != NULL && fclose(out) == 0 && good;
    }
    return good;
}

static char *flag(const char *name, int64_t value) {
    char *text;
    return asprintf(&text, "-%s=%" PRId64, name, value) < 0 ? NULL : text;
}

static void become_libfuzzer(const struct cli_bench *bench, int64_t ns, const char *corpus,
                             int log) {
    char path[PATH_MAX], artifact[PATH_MAX + 32];
    dup2(log, STDOUT_FILENO);
    dup2(log, STDERR_FILENO);
    /* By descriptor, as LD_PRELOAD has no way to write a space. */
    snprintf(path, sizeof path, "/proc/%ld/fd/%d", (long)getpid(),
             open(bench->target.exporter->path, O_RDONLY));
    cli_prepend_variable("LD_PRELOAD", path);
    setenv(WG_COPIES_VARIABLE, WG_COPIES_NONE, 1);
    if (bench->target.checks_leaks) {
        cli_prepare_leak_check();
    }
    /* Stacks are for the run that confirms a finding; here they would take most of the time. */
    cli_prepend_variable("ASAN_OPTIONS", "malloc_context_size=2:quarantine_size_mb=16");
    snprintf(artifact, sizeof artifact, "-exact_artifact_path=%s/" INPUT_FILE, bench->folder);
    cli_bench_path(bench, CLI_BENCH_TARGET ".yaml", path);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    execl("/proc/self/exe", "waggle", CLI_LIBFUZZER_COMMAND, path, artifact,
          "-print_final_stats=1", "-print_funcs=0", "-reload=0", flag("max_len", KIT_INPUT_MAX),
          flag("seed", (int64_t)(bench->seed % INT32_MAX) + 1),
          flag("runs", bench->runs == 0 ? -1 : (int64_t)(bench->runs - bench->runs / 4)),
          flag("max_total_time", ns < 2 * WG_SECOND ? 1 : ns / WG_SECOND - 1),
          flag("timeout", bench->run_timeout_ns / WG_SECOND + 1),
          flag("detect_leaks", bench->target.checks_leaks), corpus, (char *)NULL);
    _exit(127);
}

/* Returns its wait status. */
static int run_libfuzzer(const struct cli_bench *bench, int64_t ns, const char *corpus,
                         int counter) {
    char path[PATH_MAX];
    cli_bench_path(bench, LOG_FILE, path);
    int log = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
    struct sim_masked_pipe *output = sim_masked_pipe_new(bench->target.source->secrets, log);
    pid_t child = fork();
    if (child == 0) {
        snprintf(path, sizeof path, "%d", dup(counter));
        setenv(COUNTER_VARIABLE, path, 1);
        become_libfuzzer(bench, ns, corpus, sim_masked_pipe_input(output, log));
    }
    int status = child > 0 ? cli_progress_await(child, output, "running", "libFuzzer") : -1;
    sim_masked_pipe_free(output);
    if (log >= 0) {
        close(log);
    }
    return status;
}

static uint64_t runs_in_log(const struct cli_bench *bench) {
    static const char key[] = "stat::number_of_executed_units:";
    char text[PATH_MAX];
    uint64_t runs = 0;
    cli_bench_path(bench, LOG_FILE, text);
    FILE *in = fopen(text, "r");
    while (in != NULL && fgets(text, sizeof text, in) != NULL) {
        if (strncmp(text, key, sizeof key - 1) == 0) {
            runs = strtoull(text + sizeof key - 1, NULL, 10);
        }
    }
    if (in != NULL) {
        fclose(in);
    }
    return runs;
}

/* libFuzzer repeats some inputs to look for leaks, and does not count all repetitions. */
static uint64_t screened_in(int counter, uint64_t runs) {
    uint64_t count = 0;
    return pread(counter, &count, sizeof count, 0) <= 0 ? 0 : count < runs ? count : runs;
}

static bool read_plan(const struct cli_bench *bench, const char *path, struct kit_plan *ret_plan) {
    uint8_t bytes[KIT_INPUT_MAX];
    FILE *in = fopen(path, "rb");
    if (in == NULL) {
        return false;
    }
    struct kit_input input = {bytes, fread(bytes, 1, sizeof bytes, in)};
    fclose(in);
    struct kit_target as_fuzzed = bench->target;
    as_fuzzed.workload = NULL; /* libFuzzer's process uses the built-in one */
    *ret_plan = kit_plan_of_input(&as_fuzzed, input, false);
    return true;
}

bool cli_plugin_libfuzzer(struct cli_bench *bench, int64_t ns, struct cli_guided_runs *ret_runs,
                          struct kit_plan *ret_plan) {
    char own_corpus[PATH_MAX], input[PATH_MAX];
    cli_bench_path(bench, "corpus", own_corpus);
    cli_bench_path(bench, INPUT_FILE, input);
    const char *corpus = bench->corpus == NULL ? own_corpus : bench->corpus;
    if (!start_corpus(corpus)) {
        bench->stopped = cli_usage_error("cannot write to %s: %s", corpus, strerror(errno));
        return false;
    }
    remove(input);
    fprintf(stderr, "waggle: fuzzing with libFuzzer; its output goes to %s/" LOG_FILE "\n",
            bench->folder);
    int counter = memfd_create("screened", MFD_CLOEXEC);
    bool clean = run_libfuzzer(bench, ns, corpus, counter) == 0;
    ret_runs->all = runs_in_log(bench);
    ret_runs->screened = screened_in(counter, ret_runs->all);
    close(counter);
    bool found = !clean && read_plan(bench, input, ret_plan);
    if (!clean && !found) {
        fputs("waggle: libFuzzer failed without saving an input. Continuing with random seeds.\n",
              stderr);
    }
    return found;
}
