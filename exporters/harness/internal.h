/* The inside of the library of waggle/harness.h, which needs only libc. It is linked into users'
 * programs, so its names have the prefix wgh_. */
#ifndef WAGGLE_HARNESS_INTERNAL_H
#define WAGGLE_HARNESS_INTERNAL_H

#define WG_HARNESS_NO_MACROS
#include "waggle/harness.h"

#include <stdio.h>
#include <sys/types.h>

#pragma GCC visibility push(hidden)

#define WGH_PRINTF(at) __attribute__((format(printf, at, (at) + 1)))

struct wgh_place {
    const char *file; /* NULL = unknown */
    int line;
};

/* What one exporter's sink held of one partition at the latest wg_harness_stored. */
struct wgh_stored {
    struct wgh_stored *next;
    char *exporter;
    int partition;
    int64_t *positions;
    size_t count, capacity;
};

struct wg_harness {
    struct wg_harness *next; /* that was started earlier */
    wg_harness_failure *on_failure;
    struct wgh_place start, place;
    uint64_t seed;
    pid_t owner, child; /* child 0 = the run has ended */
    FILE *socket;       /* read through stdio, written with send */
    int output;         /* all that the child prints */
    int exit_code;      /* once it has ended; -1 = it has none */
    bool is_waiting;    /* for a response */
    bool is_of_test;    /* of the current seed of a waggle_unit_test */
    bool has_passed;
    bool has_failed_check; /* `check` has ended the run, because it failed */
    char *folder;  /* the run directory, if the library has made it */
    char *verdict; /* the response to `check` or `finish`; NULL = not finished */
    char *report;  /* the end of the child's output, once it has ended */
    char *replay, *body, *response, *document, *contents, *database, *copy, *message;
    struct wgh_stored *stored;
};

/* --- texts.c --- */
void *wgh_must(void *memory);
/* Appends to `*text`, which is NULL or from malloc. */
void wgh_append(char **text, const char *format, ...) WGH_PRINTF(2);
/* Appends the word as a shell needs it. */
void wgh_append_quoted(char **text, const char *word);
/* Replaces what a CDATA section of XML cannot contain, or a terminal or GitHub's runner would act
 * on. */
void wgh_make_printable(char *text);

/* --- child.c --- */
/* Returns 0 or an error number. */
int wgh_spawn(struct wg_harness *h, char *const words[]);
/* Returns the status, or -1 if the run has ended. The body is in h->body. */
int wgh_exchange(struct wg_harness *h, const char *method, const char *route, const char *body);
/* Lets the run finish, and waits for the child. It does nothing if the run has ended. */
void wgh_end(struct wg_harness *h);
/* Makes h->folder if the run needs one. */
void wgh_make_folder(struct wg_harness *h, const char *test_name);
void wgh_remove_folder(struct wg_harness *h);

/* --- failures.c --- */
extern struct wg_harness *wgh_latest;
void wgh_register(struct wg_harness *h);
/* Ends the run, and appends what a test that has failed for another reason should know of it. */
void wgh_abandon(struct wg_harness *h, char **text);
bool wgh_has_violation(const char *verdict);
/* Whether the run has ended as failed or incomplete, and not with an error. */
bool wgh_has_failing_verdict(const struct wg_harness *h);
/* Append the command that repeats the run; the second puts the child's report before it. */
void wgh_append_replay(const struct wg_harness *h, char **text);
void wgh_append_report(const struct wg_harness *h, char **text);
void wgh_print(const char *text);
/* Adds the text to what cmocka reports if the current test fails. False if there is no cmocka. */
bool wgh_add_to_failure(char *text);
/* Prints a text for cmocka in full, if that would show only its beginning on the console. */
void wgh_print_if_cut_off(const char *text);
/* Prints why the test is about to fail by an assertion that has no message. */
void wgh_print_cause(char *text);
/* Fails with h->message, and counts that as explained. */
__attribute__((noreturn)) void wgh_throw(struct wg_harness *h);
__attribute__((noreturn)) void wgh_fail(struct wg_harness *h, const char *format, ...)
    WGH_PRINTF(2);
void wgh_count_explained_failure(void);
/* The program will not exit with 0. `stopped_test` has ended early, or is NULL after an error. */
void wgh_forbid_success(const char *stopped_test);

/* --- seeded_test.c --- */
/* The name of the waggle_unit_test that is running, or NULL. */
const char *wgh_test_name(void);
/* Ends the runs that it has finished, which may hold a sink. */
void wgh_test_end_finished_runs(void);
/* That test fails: ends its runs, and appends its seed and the command that repeats it. */
void wgh_test_abandon(char **text);

#pragma GCC visibility pop

#endif
