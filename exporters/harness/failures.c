/* Reports errors through the test's framework, and looks at all runs when the program exits. */
#include "internal.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define COMMANDS_MAX 10
#define CONSOLE_MAX 800 /* cmocka 1.1 prints 1 KiB of a failure, including its own lines */

/* The program may lack cmocka, and its versions name this function differently. */
#pragma GCC visibility push(default)
extern void cmocka_print_error(const char *format, ...) __attribute__((weak));
extern void cm_print_error(const char *format, ...) __attribute__((weak));
#pragma GCC visibility pop

struct wg_harness *wgh_latest;
static int explained_failures, program_exit_code;
static pid_t failed_process; /* that has had an error; a child of it has not */
static const char *last_stopped_test;

static void note_exit_code(int code, void *unused) {
    (void)unused;
    program_exit_code = code;
}

static void watch_exit(void) {
    static bool is_watched;
    if (!__atomic_exchange_n(&is_watched, true, __ATOMIC_RELAXED)) {
        on_exit(note_exit_code, NULL);
    }
}

void wgh_print(const char *text) {
    char *line = NULL;
    wgh_append(&line, "waggle: %s\n", text);
    wgh_make_printable(line);
    fflush(stdout);
    fputs(line, stderr);
    free(line);
}

bool wgh_add_to_failure(char *text) {
    void (*add)(const char *, ...) =
        cmocka_print_error != NULL ? cmocka_print_error : cm_print_error;
    wgh_make_printable(text);
    if (add != NULL) {
        add("%s\n", text);
    }
    return add != NULL;
}

void wgh_print_if_cut_off(const char *text) {
    if ((cmocka_print_error != NULL || cm_print_error != NULL) && strlen(text) > CONSOLE_MAX) {
        wgh_print(text);
    }
}

/* In its standard format, cmocka would print the text a second time. */
void wgh_print_cause(char *text) {
    const char *format = getenv("CMOCKA_MESSAGE_OUTPUT");
    wgh_print(text);
    format = format != NULL ? format : "";
    if (strcasestr(format, "xml") != NULL || strcasestr(format, "tap") != NULL) {
        wgh_add_to_failure(text);
    }
}

static void append_place(char **text, struct wgh_place place) {
    wgh_append(text, "%s", "");
    if (place.file != NULL) {
        wgh_append(text, "%s:%d: ", place.file, place.line);
    }
}

void wgh_append_replay(const struct wg_harness *h, char **text) {
    if (h->replay != NULL) {
        wgh_append(text, "\nto repeat this run: %s", h->replay);
    }
}

void wgh_append_report(const struct wg_harness *h, char **text) {
    size_t len = h->report == NULL ? 0 : strlen(h->report);
    if (len > 0) {
        wgh_append(text, "\n%.*s", (int)len - (h->report[len - 1] == '\n'), h->report);
    }
    wgh_append_replay(h, text);
}

bool wgh_has_violation(const char *verdict) {
    return strstr(verdict, "\n\tviolation: ") != NULL;
}

bool wgh_has_failing_verdict(const struct wg_harness *h) {
    return h->exit_code == 1 || h->exit_code == 4;
}

/* A report that says only that an abandoned run is incomplete would distract from the cause. */
void wgh_abandon(struct wg_harness *h, char **text) {
    wgh_end(h);
    bool has_finding =
        h->verdict == NULL || !wgh_has_failing_verdict(h) || wgh_has_violation(h->verdict);
    (has_finding ? wgh_append_report : wgh_append_replay)(h, text);
    h->is_of_test = false;
}

void wgh_count_explained_failure(void) {
    __atomic_add_fetch(&explained_failures, 1, __ATOMIC_RELAXED);
}

void wgh_forbid_success(const char *stopped_test) {
    __atomic_store_n(&last_stopped_test, stopped_test, __ATOMIC_RELAXED);
    __atomic_store_n(&failed_process, getpid(), __ATOMIC_RELAXED);
    watch_exit();
}

void wgh_throw(struct wg_harness *h) {
    char *text = NULL;
    h->is_of_test = h->has_passed = false;
    wgh_test_abandon(&h->message);
    wgh_make_printable(h->message);
    wgh_count_explained_failure();
    wgh_forbid_success(NULL);
    if (h->on_failure != NULL) {
        wgh_print_if_cut_off(h->message);
        wgh_append(&h->message, "\n"); /* cmocka 1.1 drops the last byte of a long message */
        h->on_failure(h->message, h->place.file, h->place.line);
    }
    append_place(&text, h->place);
    wgh_append(&text, "%s", h->message);
    wgh_print_cause(text);
    free(text);
    exit(1);
}

void wgh_fail(struct wg_harness *h, const char *format, ...) {
    char *message = NULL;
    va_list arguments;
    va_start(arguments, format);
    int len = vasprintf(&message, format, arguments);
    va_end(arguments);
    message = wgh_must(len < 0 ? NULL : message);
    if (len > 0 && message[len - 1] == '\n') {
        message[len - 1] = '\0';
    }
    free(h->message);
    h->message = message;
    wgh_abandon(h, &h->message);
    if (h->replay == NULL && h->folder != NULL) {
        wgh_remove_folder(h); /* nothing has run */
    }
    wgh_throw(h);
}

/* --- the end of the program ------------------------------------------------------------------- */

/* A loop over seeds stops at the one that fails. */
static bool is_last_of_its_line(const struct wg_harness *h) {
    const struct wg_harness *later = wgh_latest;
    while (later != h &&
           (later->start.file != h->start.file || later->start.line != h->start.line)) {
        later = later->next;
    }
    return later == h || h->start.file == NULL;
}

/* An assertion that fails after the end of a run leaves its test without a call to this library.
 * cmocka's exit code counts the failed tests. */
static void print_commands(int exit_code) {
    int count = 0;
    for (const struct wg_harness *h = wgh_latest; h != NULL && exit_code > explained_failures;
         h = h->next) {
        if (h->has_passed && h->owner == getpid() && is_last_of_its_line(h) &&
            count++ < COMMANDS_MAX) {
            char *text = NULL;
            append_place(&text, h->start);
            wgh_append(&text, "this run passed its checks; if an assertion on it failed, repeat it "
                              "with: %s", h->replay);
            wgh_print(text);
            free(text);
        }
    }
}

/* Returns whether a run was left without a verdict, or has failed since it got one. */
static bool end_open_runs(void) {
    bool has_failed = false;
    for (struct wg_harness *h = wgh_latest; h != NULL; h = h->next) {
        bool is_checked = h->verdict != NULL;
        char *text = NULL;
        if (h->child == 0 || h->owner != getpid()) {
            continue;
        }
        append_place(&text, h->start);
        wgh_append(&text, is_checked ? "a run failed after its checks"
                                     : "a test ended before it called wg_harness_finish");
        wgh_abandon(h, &text);
        if (!is_checked || h->exit_code != 0) {
            wgh_print(text);
            wgh_count_explained_failure();
            has_failed = true;
        }
        free(text);
    }
    return has_failed;
}

static void print_unreported_failure(void) {
    char *text = NULL;
    if (last_stopped_test != NULL) {
        wgh_append(&text, "%s ended before its runs were checked; return from it instead of "
                          "calling stop() or skip() after the start of a run", last_stopped_test);
    } else {
        wgh_append(&text, "an error of this library has failed no test, so the program fails");
    }
    wgh_print(text);
    free(text);
}

/* It runs after the destructors of C++, which may finish runs. */
__attribute__((destructor)) static void end_program(void) {
    bool has_failed = end_open_runs();
    print_commands(program_exit_code);
    /* cmocka ignores a failure in a group's teardown, and the shell sees only one byte. */
    if (!has_failed && failed_process == getpid() && (unsigned char)program_exit_code == 0) {
        print_unreported_failure();
        has_failed = true;
    }
    if (has_failed) {
        fflush(NULL);
        _exit(1);
    }
}

void wgh_register(struct wg_harness *h) {
    h->next = __atomic_exchange_n(&wgh_latest, h, __ATOMIC_ACQ_REL);
    watch_exit();
}
