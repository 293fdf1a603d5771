/* The handler runs on a stack of its own (signal_stack.h), and does not allocate: the crash may
 * have happened inside malloc. */
#define _GNU_SOURCE /* dladdr1, REG_RIP */
#include "exporters/process/crash_report.h"

#include "exporters/loader/gdb_request.h"
#include "exporters/loader/loans.h"
#include "exporters/loader/private_copy.h"
#include "exporters/process/signal_stack.h"

#include <dlfcn.h>
#include <execinfo.h>
#include <link.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <ucontext.h>
#include <unistd.h>

enum { MOST_FRAMES = 48, NEAR_BYTES = 64 << 10 };

#if defined(__x86_64__)
#define PC(context) ((context)->uc_mcontext.gregs[REG_RIP])
#define SP(context) ((context)->uc_mcontext.gregs[REG_RSP])
#elif defined(__aarch64__)
#define PC(context) ((context)->uc_mcontext.pc)
#define SP(context) ((context)->uc_mcontext.sp)
#else
#define PC(context) ((void)(context), 0)
#define SP(context) ((void)(context), 0)
#endif

static const struct fatal_signal {
    int number;
    const char *error;
} fatal_signals[] = {{SIGSEGV, "SIGSEGV: invalid memory access"},
                     {SIGBUS, "SIGBUS: invalid memory access"},
                     {SIGFPE, "SIGFPE: division by zero, or another arithmetic error"},
                     {SIGILL, "SIGILL: illegal instruction"},
                     {SIGTRAP, "SIGTRAP: trap instruction"},
                     {SIGABRT, "SIGABRT: abort was called"}};
enum { SIGNAL_COUNT = sizeof fatal_signals / sizeof *fatal_signals };

/* It is written at once, so that other output does not end up inside it. */
struct report {
    char bytes[16 << 10];
    size_t len;
};

static pid_t process; /* its forks crash without a report, which would be taken for its own */
static int crashes;
static volatile sig_atomic_t is_suspended;
static _Thread_local bool is_reporting;
static _Thread_local sigjmp_buf *unwinding;

static void append(struct report *report, const char *line) {
    size_t len = strlen(line);
    if (len <= sizeof report->bytes - report->len) {
        memcpy(report->bytes + report->len, line, len);
        report->len += len;
    }
}

static const char *error_of(const siginfo_t *info, const ucontext_t *context) {
    uintptr_t address = (uintptr_t)info->si_addr;
    if (info->si_signo == SIGSEGV && info->si_code > 0 && info->si_code != SI_KERNEL) {
        if (wg_loans_was_recalled(info->si_addr)) {
            return WG_BORROWED_ERROR;
        }
        if (address < NEAR_BYTES) {
            return "SIGSEGV: null pointer dereference";
        }
        if (address - (uintptr_t)SP(context) + NEAR_BYTES < 2 * (uintptr_t)NEAR_BYTES) {
            return "SIGSEGV: stack overflow";
        }
    }
    size_t i = 0;
    while (i + 1 < SIGNAL_COUNT && fatal_signals[i].number != info->si_signo) {
        i++;
    }
    return fatal_signals[i].error;
}

/* A call through a bad pointer leaves the unwinder at an address without code. */
static void undo_call(ucontext_t *context) {
#if defined(__x86_64__)
    PC(context) = *(const greg_t *)SP(context) - 1;
    SP(context) += (greg_t)sizeof(greg_t);
#elif defined(__aarch64__)
    PC(context) = context->uc_mcontext.regs[30] - 4;
#else
    (void)context;
#endif
}

/* On a damaged stack the unwinder crashes too, but has stored the frames before the damage. */
static void unwind(void *frames[MOST_FRAMES]) {
    sigjmp_buf escape;
    if (sigsetjmp(escape, 1) == 0) {
        unwinding = &escape;
        backtrace(frames, MOST_FRAMES);
    }
    unwinding = NULL;
}

static void print_frame(struct report *text, int number, const char *address) {
    Dl_info info;
    struct link_map *module = NULL;
    char line[512];
    if (dladdr1(address, &info, (void **)&module, RTLD_DL_LINKMAP) != 0 && module != NULL) {
        snprintf(line, sizeof line, "    #%d %p in %.100s (%.340s+0x%zx)\n", number,
                 (const void *)address, info.dli_sname != NULL ? info.dli_sname : "<null>",
                 wg_private_copy_origin(info.dli_fname), (size_t)address - module->l_addr);
        append(text, line);
    }
}

static void print_report(const siginfo_t *info, ucontext_t *context) {
    static struct report text;
    void *frames[MOST_FRAMES] = {NULL};
    char line[200];
    snprintf(line, sizeof line, "==%ld==ERROR: Waggle: %s\n", (long)getpid(),
             error_of(info, context));
    append(&text, line);
    mcontext_t registers = context->uc_mcontext;
    if (info->si_signo == SIGSEGV && (uintptr_t)info->si_addr == (uintptr_t)PC(context)) {
        undo_call(context);
    }
    unwind(frames);
    int first = 0; /* the frames before the one that crashed belong to this handler */
    for (int i = MOST_FRAMES; i-- > 0;) {
        first = frames[i] != NULL && (uintptr_t)frames[i] == (uintptr_t)PC(context) ? i : first;
    }
    context->uc_mcontext = registers;
    for (int i = first; i < MOST_FRAMES && frames[i] != NULL; i++) {
        /* A return address may already belong to the next line. */
        print_frame(&text, i - first, (const char *)frames[i] - (i > first));
    }
    append(&text, "SUMMARY: Waggle: fatal signal\n");
    ssize_t written = write(STDERR_FILENO, text.bytes, text.len);
    (void)written;
}

static void on_fatal_signal(int number, siginfo_t *info, void *context) {
    if (unwinding != NULL) {
        siglongjmp(*unwinding, 1);
    }
    if (!is_reporting && getpid() == process) {
        is_reporting = true;
        /* The first thread that crashes ends the process. */
        bool is_first = __atomic_fetch_add(&crashes, 1, __ATOMIC_RELAXED) == 0;
        while (!is_first || is_suspended) {
            pause();
        }
        print_report(info, context);
        wg_gdb_request_at_crash();
    }
    signal(number, SIG_DFL);
    /* Otherwise the instruction fails again, which is where a debugger should stop. */
    if (info->si_code <= 0 || number == SIGTRAP) {
        raise(number);
    }
}

void wg_crash_reports_enable(void) {
    void *frame;
    process = getpid();
    backtrace(&frame, 1); /* its first call loads the unwinder */
    wg_signal_stacks_enable();
    struct sigaction action = {.sa_sigaction = on_fatal_signal,
                               .sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER};
    for (size_t i = 0; i < SIGNAL_COUNT; i++) {
        sigaction(fatal_signals[i].number, &action, NULL);
    }
}

void wg_crash_reports_suspend(void) {
    is_suspended = 1;
}
