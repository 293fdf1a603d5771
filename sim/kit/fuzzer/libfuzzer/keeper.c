/* See keeper.h. A keeper serves its worker's sink, copies its masked output, and limits its time,
 * its memory and what it reaches. */
#include "sim/kit/fuzzer/libfuzzer/keeper.h"

#include "exporters/loader/private_copy.h"
#include "exporters/process/sanitizer_setup.h"
#include "reports/text.h"
#include "sim/base/fatal.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/sink_access/sink_use.h"
#include "sim/kit/fuzzer/libfuzzer/sink_server.h"
#include "sim/os/child_process.h"
#include "sim/os/elf_symbols.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/os/launcher.h"
#include "sim/os/machine_limits.h"
#include "sim/os/own_time.h"
#include "sim/os/proxy_variables.h"
#include "sim/os/real_time.h"
#include "sim/os/secrets/masked_pipe.h"
#include "sim/run/sanitizer.h"
#include "sim/sinks/file_faults/call_watch.h"
#include "sim/sweep/denied_files.h"
#include "sim/sweep/preload.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define LONGEST_OUTAGE                                                                             \
    WG_SECOND /* within one call, which may wait in real time between attempts                     \
               */
#define TIME_TO_REPORT (30 * WG_SECOND)
#define MEMORY_FOLDER "/dev/shm"
enum { TICK_MS = 10, MOST_MIB = 2048, LONGEST_LOG = 8 << 20 };

static volatile sig_atomic_t caught_signal;

static void note_signal(int number) {
    caught_signal = number;
}

/* --- the plugin's process --------------------------------------------------------------------- */

static bool has_suppressions(const char *plugin) {
    static const char *const variables[] = {"ASAN_OPTIONS", "LSAN_OPTIONS", "UBSAN_OPTIONS",
                                            "TSAN_OPTIONS"};
    bool has_any = sim_symbol_in_file(plugin, "__lsan_default_suppressions") == SIM_SYMBOL_EXPORTED;
    for (size_t i = 0; i < KIT_COUNT(variables); i++) {
        const char *options = getenv(variables[i]);
        has_any |= options != NULL && strstr(options, "suppressions=") != NULL;
    }
    return has_any;
}

/* Complete stacks are for the run that confirms a finding; in the search, they would take most of
 * the time. But a suppression may name any function of a stack. */
static void set_sanitizer_options(enum kit_task task, bool debugs, const char *plugin) {
    task = has_suppressions(plugin) ? KIT_REPLAY : task;
    bool needs_stacks =
        task == KIT_REPLAY || (task == KIT_TRY && sim_address_sanitizer_init == NULL);
    const char *stacks = needs_stacks ? "malloc_context_size=30:fast_unwind_on_malloc=0"
                                      : "malloc_context_size=4:fast_unwind_on_malloc=1";
    char *common = cli_text("%s:symbolize=%d:abort_on_error=%d", stacks, task != KIT_TRY, debugs);
    wg_sanitizer_demand_leak_checks();
    cli_prepend_variable("ASAN_OPTIONS", "handle_abort=1:handle_sigill=1:"
                                         "detect_stack_use_after_return=1");
    cli_append_variable("ASAN_OPTIONS", common);
    cli_append_variable("LSAN_OPTIONS", common);
    cli_append_variable("UBSAN_OPTIONS", common);
    free(common);
}

/* The command itself has only the runtimes that an exporter in its own process would need. */
static void preload_runtime(const struct kit_board *board) {
    const char *thread_sanitizer = getenv(WG_THREAD_SANITIZER_VARIABLE);
    if (thread_sanitizer != NULL) {
        cli_prepend_variable("LD_PRELOAD", thread_sanitizer);
    } else if (board->checks_leaks && !sim_sanitizer_is_loaded()) {
        cli_prepend_variable("LD_PRELOAD", WG_LEAK_SANITIZER);
    }
}

static char *path_of_descriptor(int fd) {
    return cli_text("/proc/%d/fd/%d", (int)getppid(), fd);
}

static void become_process(const struct kit_keepers *keepers, uint32_t index, int plugin_file) {
    const struct kit_worker *worker = &keepers->board->workers[index];
    const char *plugin = keepers->command->target.exporter->path;
    char scenario[PATH_MAX], *self = sim_must(realpath("/proc/self/exe", NULL));
    preload_runtime(keepers->board);
    /* LD_PRELOAD has no way to write a space, a colon or a dollar sign. */
    cli_prepend_variable("LD_PRELOAD",
                         strpbrk(plugin, " :$") == NULL ? plugin : path_of_descriptor(plugin_file));
    /* In a stack trace, a module that begins with /proc is taken for a copy of the plugin. */
    cli_prepend_variable("LD_PRELOAD", cli_text("/.%s", path_of_descriptor(keepers->hook_file)));
    setenv(WG_COPIES_VARIABLE, WG_COPIES_NONE, 1);
    setenv(SIM_CHILD_FOLDER, worker->folder, 1);
    if (worker->server_port != 0) { /* the proxy declines it, but libpq would start Kerberos */
        setenv("PGGSSENCMODE", "disable", 0);
    }
    set_sanitizer_options(worker->task, keepers->debugs, plugin);
    kit_command_path(keepers->command, KIT_COMMAND_TARGET ".yaml", scenario);
    char *board = path_of_descriptor(keepers->board_file), *number = cli_text("%u", index);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (keepers->debugs) {
        char *wrapper =
            cli_text("set exec-wrapper env LD_PRELOAD=%s", wg_shell_word(getenv("LD_PRELOAD")));
        unsetenv("LD_PRELOAD");
        signal(SIGINT, SIG_DFL);
        execlp("gdb", "gdb", "-q", "-ex", wrapper, "-ex", "set breakpoint pending on", "-ex",
               "handle SIGPIPE SIGXFSZ nostop noprint", "-ex", "run", "-ex", "backtrace", "--args",
               self, CLI_LIBFUZZER_COMMAND, scenario, board, number, (char *)NULL);
    } else {
        execl(self, "waggle", CLI_LIBFUZZER_COMMAND, scenario, board, number, (char *)NULL);
    }
    fprintf(stderr, "waggle: cannot start %s: %s\n", keepers->debugs ? "gdb" : self,
            strerror(errno));
    _exit(CLI_INTERNAL);
}

/* --- a keeper --------------------------------------------------------------------------------- */

struct keeper {
    const struct kit_keepers *keepers;
    struct kit_worker *worker;
    struct kit_sink_server *server;
    struct sim_masked_pipe *output;
    char *objection;       /* of the guard */
    uint64_t denied_input; /* the count of inputs when a file was last denied */
    int log, resets;
    pid_t child;
    uint64_t seen_calls;
    int64_t progress_ns, checked_ns;
    struct sim_own_time standstill; /* since `progress_ns` */
};

static bool exceeds_memory(pid_t pid) {
    size_t len;
    char *text = sim_read_file(wg_phrase("/proc/%d/statm", (int)pid).text, 100, &len);
    const char *resident = text != NULL ? strchr(text, ' ') : NULL;
    uint64_t pages = resident != NULL ? strtoull(resident, NULL, 10) : 0;
    free(text);
    return pages * (uint64_t)sysconf(_SC_PAGESIZE) >> 20 > MOST_MIB;
}

static void end_for(const struct keeper *k, enum kit_ending ending, int signal_number) {
    k->worker->ending = ending;
    syscall(SYS_tgkill, k->child, k->child, signal_number); /* a sanitizer prints its stack */
}

/* A keeper that kills the process has noted its reason before, unless it is told to stop. */
static void note_machine_end(struct kit_worker *worker, int status) {
    bool has_reason = worker->ending != KIT_ENDED_OUTSIDE && worker->ending != KIT_ENDED_IN_INPUT;
    if (!has_reason && caught_signal == 0 && sim_machine_has_ended(status)) {
        worker->ending = KIT_ENDED_BY_MACHINE;
        sim_describe_machine_end(status, "its process", worker->problem, sizeof worker->problem);
    }
}

static void note_progress(struct keeper *k) {
    k->progress_ns = cli_monotonic_ns();
    k->standstill = sim_own_time_begin(k->progress_ns);
}

static void check_limits(struct keeper *k, int64_t now) {
    struct kit_worker *worker = k->worker;
    int64_t limit = k->keepers->command->run_timeout_ns;
    sim_own_time_update(&k->standstill, k->child, now);
    if (worker->calls != k->seen_calls || worker->ending == KIT_ENDED_OUTSIDE) {
        k->seen_calls = worker->calls;
        note_progress(k);
        if (lseek(k->log, 0, SEEK_END) > LONGEST_LOG && ftruncate(k->log, 0) != 0) {
            perror("waggle: cannot shorten the log of libFuzzer");
        }
    } else if (worker->ending != KIT_ENDED_IN_INPUT &&
               (k->standstill.had_ns > limit + TIME_TO_REPORT ||
                sim_own_time_is_overdue(&k->standstill, limit + TIME_TO_REPORT))) {
        kill(k->child, SIGKILL);
    } else if (worker->ending == KIT_ENDED_IN_INPUT && k->standstill.had_ns > limit) {
        end_for(k, KIT_ENDED_BY_HANG, SIGABRT);
    } else if (worker->ending == KIT_ENDED_IN_INPUT &&
               sim_own_time_is_overdue(&k->standstill, limit)) {
        sim_own_time_explain(&k->standstill, worker->problem, sizeof worker->problem);
        end_for(k, KIT_ENDED_BY_MACHINE, SIGKILL);
    } else if (now - k->progress_ns > LONGEST_OUTAGE) {
        kit_end_failures(worker);
    }
    __atomic_store_n(&worker->threads.is_open, k->standstill.had_ns > limit / 2, __ATOMIC_RELAXED);
    if (worker->ending == KIT_ENDED_IN_INPUT && exceeds_memory(k->child)) {
        end_for(k, KIT_ENDED_BY_MEMORY, SIGABRT);
    }
}

static void answer_reset(struct keeper *k) {
    char byte;
    if (read(k->resets, &byte, 1) != 1) {
        k->resets = -1;
        return;
    }
    if (byte != KIT_EMPTY_SINK) {
        kit_sink_server_read(k->server, (enum kit_request)byte);
    } else if (!kit_sink_server_empty(k->server)) {
        end_for(k, KIT_ENDED_BY_SETUP, SIGKILL);
        return;
    }
    note_progress(k);
    send(k->resets, &byte, 1, MSG_NOSIGNAL);
}

static int forbids(void *keeper, pid_t, struct sim_connection *connection) {
    struct keeper *k = keeper;
    struct sim_reach *reach = kit_sink_server_reach(k->server);
    char *objection;
    int error = sim_reach_connect((struct sim_reach_group){&reach, 1}, connection, &objection);
    if (objection != NULL) {
        free(k->objection);
        k->objection = objection;
        if (!k->keepers->debugs) {
            kill(k->child, SIGKILL);
        }
    }
    if (error == 0) {
        kit_sink_server_admit(k->server, &connection->address);
    }
    return error;
}

/* An input that has ended shows that the plugin can work without the files denied before. */
static void note_tolerance(struct keeper *k) {
    struct sim_reach *reach = kit_sink_server_reach(k->server);
    if (reach->was_denied && k->worker->inputs > k->denied_input) {
        reach->was_denied = false;
        sim_sink_note_tolerance(reach->exporter->id);
    }
}

static bool protects(void *keeper, pid_t, const struct sim_file_access *access) {
    struct keeper *k = keeper;
    struct sim_reach *reach = kit_sink_server_reach(k->server);
    note_tolerance(k);
    bool is_denied =
        !sim_path_is_within(access->path, k->worker->folder) &&
        !(k->worker->task == KIT_FUZZ && sim_path_is_within(access->path, k->worker->path)) &&
        sim_reach_denies((struct sim_reach_group){&reach, 1}, access);
    k->denied_input = is_denied ? k->worker->inputs : k->denied_input;
    return is_denied;
}

static void check_denials(struct keeper *k) {
    const struct kit_target *target = &k->keepers->command->target;
    note_tolerance(k);
    if (k->objection == NULL && k->worker->ending < KIT_ENDED_BY_MACHINE &&
        kit_sink_server_reach(k->server)->was_denied &&
        !sim_sink_has_tolerated_denials(target->exporter->id)) {
        k->objection =
            sim_must_copy(cli_describe_denied_files(target->source, target->exporter, true));
    }
}

static pid_t fork_guarded(struct keeper *k) {
    struct sim_child_options options = {};
    int socket = sim_call_watch_prepare(&options);
    pid_t pid = fork();
    if (pid == 0) {
        char *names = sim_reach_names(kit_sink_server_reach(k->server));
        char **variables = sim_without_proxies(environ, names);
        environ = variables != NULL ? variables : environ;
        free(names);
        k->worker->is_watched = socket >= 0 && options.become_watched(options.watch_socket);
    } else if (!sim_call_watch_started(&options, socket, pid) && pid > 0) {
        k->keepers->board->is_unguarded = true;
    }
    return pid;
}

static void watch(struct keeper *k) {
    struct rusage usage = {0};
    for (bool has_ended = false; !has_ended;) {
        struct pollfd ready[] = {{k->resets, POLLIN, 0},
                                 {sim_call_watch_descriptor(), POLLIN, 0},
                                 {kit_sink_server_descriptor(k->server), POLLIN, 0}};
        poll(ready, KIT_COUNT(ready), TICK_MS);
        if (ready[1].revents != 0) {
            sim_call_watch_serve(&(struct sim_call_checks){forbids, protects, k});
        }
        kit_sink_server_serve(k->server);
        if (ready[0].revents != 0) {
            answer_reset(k);
        }
        int64_t now = cli_monotonic_ns();
        if (now - k->checked_ns >= TICK_MS * WG_MS) {
            k->checked_ns = now;
            sim_masked_pipe_drain(k->output);
            if (caught_signal != 0) {
                kill(k->child, SIGKILL);
            } else if (!k->keepers->debugs) {
                check_limits(k, now);
            }
            has_ended = wait4(k->child, &k->worker->wait_status, WNOHANG, &usage) != 0;
        }
    }
    k->worker->peak_bytes = (uint64_t)usage.ru_maxrss << 10;
}

static void start_and_watch(struct keeper *k, uint32_t index) {
    const struct kit_target *target = &k->keepers->command->target;
    int ends[2] = {-1, -1}, plugin = open(target->exporter->path, O_RDONLY | O_CLOEXEC);
    if (kit_sink_server_keeps_data(k->server) && socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0) {
        sim_fatal("no sockets for the process of the fuzzer");
    }
    k->resets = ends[0];
    k->worker->reset_socket = ends[1];
    k->output = sim_masked_pipe_new(target->source->secrets, k->log);
    if ((k->child = fork_guarded(k)) == 0) {
        if (!k->keepers->debugs) {
            dup2(sim_masked_pipe_input(k->output, k->log), STDERR_FILENO);
            dup2(STDERR_FILENO, STDOUT_FILENO);
        }
        become_process(k->keepers, index, plugin);
    }
    note_progress(k);
    if (k->child > 0) {
        watch(k);
    }
    if (k->child > 0 && k->objection == NULL) {
        note_machine_end(k->worker, k->worker->wait_status);
    }
    check_denials(k);
    if (k->objection != NULL) {
        snprintf(k->worker->problem, sizeof k->worker->problem, "%s", k->objection);
        k->worker->ending = KIT_ENDED_BY_GUARD;
    }
    sim_call_watch_forget(k->child);
    sim_masked_pipe_free(k->output);
    const int descriptors[] = {plugin, ends[0], ends[1]};
    for (size_t i = 0; i < KIT_COUNT(descriptors); i++) {
        close(descriptors[i]);
    }
}

/* To abort without memory is a policy, and no bug. That allocation succeeds in the next process,
 * which repeats the inputs of this one unless they were mutations. */
static void run_processes(struct keeper *k, uint32_t index) {
    struct kit_worker *worker = k->worker;
    struct wg_scarcity *scarcity = &worker->scarcity;
    uint64_t skipped_inputs = worker->skipped_inputs, inputs = worker->inputs;
    struct kit_input_counts counts = worker->counts;
    for (;;) {
        scarcity->aborted_site = 0;
        start_and_watch(k, index);
        if (scarcity->aborted_site == 0 || scarcity->fatal_count >= WG_FATAL_SITES ||
            worker->ending != KIT_ENDED_IN_INPUT || ftruncate(k->log, 0) != 0) {
            return;
        }
        scarcity->fatal_sites[scarcity->fatal_count++] = scarcity->aborted_site;
        worker->ending = KIT_ENDED_OUTSIDE;
        worker->skipped_inputs = skipped_inputs;
        worker->inputs = inputs = worker->is_mutating ? worker->inputs - 1 : inputs;
        worker->counts = counts = worker->is_mutating ? worker->counts : counts;
    }
}

static void become_keeper(const struct kit_keepers *keepers, uint32_t index) {
    struct keeper k = {.keepers = keepers, .worker = &keepers->board->workers[index]};
    char *log = kit_keepers_log(keepers, k.worker);
    signal(SIGINT, SIG_IGN);
    signal(SIGHUP, SIG_IGN); /* it cleans up once the command has died of that */
    signal(SIGPIPE, SIG_IGN);
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    /* Each input creates and removes its files. A database server's copy needs no such folder. */
    if (!keepers->command->target.exporter->sink.has_proxy && access(MEMORY_FOLDER, W_OK) == 0) {
        setenv("TMPDIR", MEMORY_FOLDER, 0);
    }
    k.log = open(log, O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0666);
    if (kit_sink_server_open(&keepers->command->target, k.worker, &k.server)) {
        run_processes(&k, index);
    } else {
        k.worker->ending = KIT_ENDED_BY_SETUP;
    }
    kit_sink_server_close(k.server);
    _exit(0);
}

/* --- the command's side ----------------------------------------------------------------------- */

void kit_keepers_init(struct kit_keepers *keepers, struct kit_command *command) {
    const struct sim_exporter_options *exporter = command->target.exporter;
    bool shares_sink =
        exporter->proxy_port != 0 || exporter->disposable != 0 ||
        (exporter->sink.is_readable && exporter->sink.storage != SIM_STORAGE_PER_RUN);
    uint32_t count = shares_sink ? 1 : (uint32_t)command->workers;
    *keepers = (struct kit_keepers){.command = command,
                                    .board_bytes = sizeof(struct kit_board) +
                                                   count * sizeof(struct kit_worker),
                                    .board_file = memfd_create("waggle-fuzz-board", MFD_CLOEXEC),
                                    .hook_file = memfd_create("waggle-fuzz-hook", MFD_CLOEXEC),
                                    .input_file = memfd_create("waggle-fuzz-input", MFD_CLOEXEC)};
    if (ftruncate(keepers->board_file, (off_t)keepers->board_bytes) != 0 ||
        write(keepers->hook_file, kit_fuzz_library, kit_fuzz_library_size) < 0) {
        sim_out_of_memory();
    }
    void *memory = mmap(NULL, keepers->board_bytes, PROT_READ | PROT_WRITE, MAP_SHARED,
                        keepers->board_file, 0);
    struct kit_board *board = keepers->board = sim_must(memory == MAP_FAILED ? NULL : memory);
    board->worker_count = count;
    board->filter = command->target.traits.filter;
    board->is_log_only = command->target.log_only;
    board->checks_leaks = !command->ignores_leaks;
    snprintf(board->folder, sizeof board->folder, "%s", command->folder);
}

void kit_keepers_done(struct kit_keepers *keepers) {
    munmap(keepers->board, keepers->board_bytes);
    close(keepers->board_file);
    close(keepers->hook_file);
    close(keepers->input_file);
}

void kit_keepers_assign(const struct kit_keepers *keepers, uint32_t worker, enum kit_task task,
                        const char *path, uint64_t seed, uint64_t most_inputs) {
    struct kit_worker *w = &keepers->board->workers[worker];
    w->task = task;
    snprintf(w->path, sizeof w->path, "%s", path);
    w->seed = seed;
    w->most_inputs = most_inputs;
    w->may_reuse_sessions = task == KIT_FUZZ && !keepers->needs_new_sessions;
    w->must_stop = w->is_mutating = w->reuses_sessions = false;
    w->skipped_inputs = 0;
    w->exports = w->inputs = 0;
    w->counts = (struct kit_input_counts){0};
    w->ledger.sees_sink = keepers->command->target.uses_simulated_sink;
    w->ending = KIT_ENDED_OUTSIDE;
    w->problem[0] = w->input_path[0] = w->evidence[0] = '\0';
    w->journal.is_on = false;
}

void kit_keepers_assign_input(const struct kit_keepers *keepers, enum kit_task task,
                              text_view input) {
    if (ftruncate(keepers->input_file, 0) != 0 ||
        pwrite(keepers->input_file, input.ptr, input.len, 0) != (ssize_t)input.len) {
        sim_out_of_memory();
    }
    struct wg_phrase path = wg_phrase("/proc/%d/fd/%d", (int)getpid(), keepers->input_file);
    kit_keepers_assign(keepers, 0, task, path.text, 0, 1);
}

char *kit_keepers_log(const struct kit_keepers *keepers, const struct kit_worker *worker) {
    ptrdiff_t index = worker - keepers->board->workers;
    return cli_text("%s/%s%s.txt", keepers->command->folder,
                    worker->task == KIT_FUZZ ? "libfuzzer" : "replay",
                    index == 0 ? "" : wg_phrase("-%td", index + 1).text);
}

/* Returns how many keepers still run. Once one has ended badly, the others are told to stop. */
static uint32_t reap(struct kit_keepers *keepers, pid_t *pids, uint32_t count,
                     struct kit_worker **failed) {
    uint32_t running = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct kit_worker *worker = &keepers->board->workers[i];
        struct rusage usage = {0};
        int status = 0;
        if (pids[i] != 0 && (pids[i] < 0 || wait4(pids[i], &status, WNOHANG, &usage) != 0)) {
            note_machine_end(worker, status); /* the process ends with its keeper */
            keepers->cpu_ns += (usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * WG_SECOND +
                               (usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) * WG_US;
            pids[i] = 0;
            *failed = *failed == NULL && worker->ending != KIT_ENDED_WELL ? worker : *failed;
        }
        if (pids[i] != 0 && (caught_signal != 0 || *failed != NULL)) {
            kill(pids[i], SIGTERM);
        }
        running += pids[i] != 0;
    }
    return running;
}

struct kit_worker *kit_keepers_run(struct kit_keepers *keepers, uint32_t count) {
    struct sigaction note = {.sa_handler = note_signal}, ignore = {.sa_handler = SIG_IGN};
    struct sigaction on_int, on_term;
    struct kit_worker *failed = NULL;
    pid_t *pids = sim_must_zeros(count * sizeof *pids);
    caught_signal = 0;
    sigaction(SIGINT, keepers->debugs ? &ignore : &note, &on_int);
    sigaction(SIGTERM, &note, &on_term);
    fflush(NULL);
    for (uint32_t i = 0; i < count; i++) {
        if ((pids[i] = fork()) == 0) {
            become_keeper(keepers, i);
        }
    }
    while (reap(keepers, pids, count, &failed) > 0) {
        poll(NULL, 0, TICK_MS);
        sim_launcher_check();
        if (keepers->tick != NULL) {
            keepers->tick(keepers->ctx);
        }
    }
    sigaction(SIGINT, &on_int, NULL);
    sigaction(SIGTERM, &on_term, NULL);
    free(pids);
    const struct kit_target *target = &keepers->command->target;
    cli_describe_denied_files(target->source, target->exporter,
                              failed != NULL && failed->ending == KIT_ENDED_BY_GUARD);
    if (caught_signal != 0) {
        keepers->command->stopped = caught_signal == SIGINT ? CLI_INTERRUPTED : CLI_TERMINATED;
    }
    return caught_signal != 0 ? NULL : failed;
}
