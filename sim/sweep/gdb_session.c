/* Brokers restart and leaders change, so a run may have many processes with the plugin. Each gets
 * a new gdb, which takes over the breakpoints of the previous one. Only the first stops by itself.
 * Once the user has quit gdb, the command goes on without it. */
#include "sim/sweep/gdb_session.h"

#include "exporters/loader/gdb_request.h"
#include "sim/os/child_process.h"
#include "sim/os/files.h"
#include "sim/sweep/preload.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { PROCESS_ENDED = 77 }; /* gdb's exit code */

/* In the folder. Requests are taken while the script exists. */
#define SCRIPT "/script"
#define BREAKPOINTS "/breakpoints"

static struct {
    pid_t command; /* 0 = no session; forks must leave it alone */
    char *folder, *script;
    pid_t gdb; /* 0 = none is running */
    pid_t debugged;
    bool has_terminal, has_started;
} session;

static void pass_terminal(pid_t group) {
    if (session.has_terminal) {
        void (*before)(int) = signal(SIGTTOU, SIG_IGN);
        tcsetpgrp(STDIN_FILENO, group);
        signal(SIGTTOU, before);
    }
}

static void reap_gdb(int options, bool is_dismissed) {
    int status = 0;
    pid_t ended = 0;
    while (session.gdb != 0 && (ended = waitpid(session.gdb, &status, options)) < 0 &&
           errno == EINTR) {
    }
    if (ended != 0) {
        session.gdb = 0;
        pass_terminal(getpgrp());
        if (!is_dismissed && !(WIFEXITED(status) && WEXITSTATUS(status) == PROCESS_ENDED)) {
            remove(session.script);
        }
    }
}

/* If its process has ended, it is already quitting, and a signal could crash it. */
static void dismiss_gdb(void) {
    enum { POLL_MS = 10, QUITTING_MS = 5000 };
    for (int ms = 0; session.gdb != 0 && kill(session.debugged, 0) != 0 && ms < QUITTING_MS;
         ms += POLL_MS) {
        poll(NULL, 0, POLL_MS);
        reap_gdb(WNOHANG, false);
    }
    if (session.gdb != 0) {
        kill(session.gdb, SIGTERM);
        reap_gdb(0, true);
    }
}

static void end_session(void) {
    if (session.command == getpid()) {
        dismiss_gdb();
        cli_remove_folder(session.folder);
    }
}

/* `function`: where to stop, or NULL. */
static bool write_script(pid_t pid, const void *function) {
    char *stop = function != NULL ? cli_text("tbreak *%p\n", function) : cli_text("%s", "");
    char *script =
        cli_text("set confirm off\nset pagination off\nset breakpoint pending on\n"
                 "set print thread-events off\nset print inferior-events off\n"
                 "handle SIGINT nopass\nhandle SIGPIPE nostop noprint\n"
                 "attach %ld\nsource %s" BREAKPOINTS "\n"
                 "%sinit-if-undefined $bpnum = 0\nset $waggle_known = $bpnum\n"
                 "define hook-continue\nif $bpnum > $waggle_known\nsave breakpoints %s" BREAKPOINTS
                 "\nend\nend\n"
                 "define hook-stop\nif !$_isvoid($_exitcode) || !$_isvoid($_exitsignal)\nquit "
                 "%d\nend\nend\n",
                 (long)pid, session.folder, stop, session.folder, PROCESS_ENDED);
    bool is_written = cli_replace_file(session.script, script, strlen(script));
    free(script);
    free(stop);
    return is_written;
}

static void become_gdb(void) {
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    signal(SIGPIPE, SIG_DFL);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (session.has_terminal) { /* Ctrl-C then interrupts the plugin instead of the command */
        setpgid(0, 0);
        pass_terminal(getpid());
    }
    dup2(STDERR_FILENO, STDOUT_FILENO); /* the result may be JSON */
    unsetenv("LD_PRELOAD");
    execlp("gdb", "gdb", "-q", "-x", session.script, "-ex", "continue", (char *)NULL);
    _exit(1);
}

static void start_gdb(pid_t pid, const void *open_function) {
    dismiss_gdb();
    if (!wg_gdb_is_offered()) {
        return;
    }
    session.debugged = pid;
    if (open_function == NULL) {
        fputs("waggle: the exporter has crashed; `backtrace` shows where\n", stderr);
    } else if (!session.has_started) {
        fputs("waggle: gdb stops in the exporter's open; `continue` runs to a breakpoint or a "
              "crash\n",
              stderr);
    }
    session.has_terminal = tcgetpgrp(STDIN_FILENO) == getpgrp();
    fflush(NULL);
    session.gdb = write_script(pid, session.has_started ? NULL : open_function) ? fork() : -1;
    session.has_started = true;
    if (session.gdb == 0) {
        become_gdb();
    } else if (session.gdb < 0) {
        fprintf(stderr, "waggle: cannot start gdb: %s\n", strerror(errno));
        session.gdb = 0;
        remove(session.script);
    }
}

static sigset_t request_signal(void) {
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, WG_GDB_SIGNAL);
    return set;
}

static bool open_session(void) {
    session.folder = cli_scratch_folder();
    if (session.folder == NULL) {
        return false;
    }
    session.command = getpid();
    cli_append_variable("ASAN_OPTIONS", "abort_on_error=1"); /* gdb stops at the signal */
    cli_append_variable("UBSAN_OPTIONS", "abort_on_error=1");
    cli_append_variable("TSAN_OPTIONS", "abort_on_error=1");
    session.script = cli_text("%s" SCRIPT, session.folder);
    atexit(end_session);
    sigset_t requests = request_signal();
    sigprocmask(SIG_BLOCK, &requests, NULL);
    char *breakpoints = cli_text("%s" BREAKPOINTS, session.folder);
    char *value = cli_text("%ld:%s", (long)getpid(), session.script);
    bool is_open = cli_replace_file(breakpoints, "", 0) &&
                   cli_replace_file(session.script, "", 0) &&
                   setenv(WG_GDB_VARIABLE, value, 1) == 0;
    free(value);
    free(breakpoints);
    return is_open;
}

bool cli_gdb_offer(void) {
    /* It may hang with a sanitizer's runtime. */
    const char *argv[] = {"env", "-u", "LD_PRELOAD", "gdb", "--version", NULL};
    char *version = sim_child_output("env", argv);
    bool is_installed = version != NULL;
    free(version);
    if (!is_installed) {
        fputs("waggle: --debug needs gdb for a shared object, and it is not on the PATH\n", stderr);
    } else if (!open_session()) {
        fprintf(stderr, "waggle: cannot create files for gdb in %s (TMPDIR): %s\n",
                sim_scratch_root(), strerror(errno));
        return false;
    }
    return is_installed;
}

void cli_gdb_serve(void) {
    sigset_t requests = request_signal();
    siginfo_t info;
    if (session.command != getpid()) {
        return;
    }
    reap_gdb(WNOHANG, false);
    if (sigtimedwait(&requests, &info, &(struct timespec){0}) > 0) {
        start_gdb(info.si_pid, info.si_value.sival_ptr);
    }
}

void cli_gdb_settle(void) {
    if (session.command == getpid()) {
        dismiss_gdb();
    }
}
