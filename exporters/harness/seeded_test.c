/* waggle_unit_test: calls a test for each of its seeds, and checks what its runs have left. */
#include "internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define TESTS_MAX 256

/* The program may lack cmocka. */
__attribute__((weak, visibility("default"))) void cmocka_set_test_filter(const char *pattern);

struct test {
    const char *name;
    void (*function)(uint64_t seed);
    uint64_t seed_count;
    struct wgh_place place;
    wg_harness_failure *on_failure;
};

static struct test tests[TESTS_MAX];
static size_t test_count;

static struct {
    const struct test *test; /* NULL = none is running */
    uint64_t seed;           /* that it has got */
    bool has_seed;
    const struct wg_harness *earlier; /* the last run before that seed */
    char *gaps;   /* lines of the deferred notices that each seed has had so far */
    char *faults; /* the different lines on faults so far, each followed by its first seed */
    struct wg_harness reporter; /* of failures that belong to no run */
} current;

const char *wgh_test_name(void) {
    return current.test != NULL ? current.test->name : NULL;
}

static const char *variable(const char *name) {
    const char *value = getenv(name);
    return value != NULL && value[0] != '\0' ? value : NULL;
}

/* --- failing ---------------------------------------------------------------------------------- */

static void append_arguments(char **text) {
    FILE *in = fopen("/proc/self/cmdline", "re");
    char *word = NULL;
    size_t size = 0;
    for (int i = 0; in != NULL && getdelim(&word, &size, '\0', in) > 0; i++) {
        if (i > 0) {
            wgh_append(text, " ");
            wgh_append_quoted(text, word);
        }
    }
    free(word);
    if (in != NULL) {
        fclose(in);
    }
}

static void append_command(char **text) {
    char *folder = getcwd(NULL, 0), *program = realpath("/proc/self/exe", NULL);
    wgh_append(text, "\nto repeat this test with seed %" PRIu64 ": cd ", current.seed);
    wgh_append_quoted(text, folder != NULL ? folder : ".");
    wgh_append(text, " && WAGGLE_SEED=%" PRIu64 " WAGGLE_TEST=", current.seed);
    wgh_append_quoted(text, current.test->name);
    wgh_append(text, " ");
    wgh_append_quoted(text, program != NULL ? program : program_invocation_name);
    append_arguments(text);
    free(program);
    free(folder);
}

void wgh_test_abandon(char **text) {
    if (current.test == NULL) {
        return;
    }
    for (struct wg_harness *h = wgh_latest; h != current.earlier; h = h->next) {
        h->has_passed = false; /* its command is not due again when the program exits */
        if (h->is_of_test) {
            wgh_abandon(h, text);
        }
    }
    if (current.has_seed) {
        append_command(text);
    }
    current.test = NULL;
}

static struct wg_harness *reporter(void) {
    free(current.reporter.message);
    current.reporter = (struct wg_harness){
        .on_failure = current.test->on_failure, .place = current.test->place, .output = -1};
    return &current.reporter;
}

static bool has_unchecked_run(void) {
    bool has_any = false;
    for (const struct wg_harness *h = wgh_latest; h != current.earlier; h = h->next) {
        has_any |= h->is_of_test;
    }
    return has_any;
}

/* If the test is still running here, one of its own assertions has failed, or it has called stop()
 * or skip(). cmocka does not say which, and the last checks of its seed have not been made. */
int wg_harness_end_test(void **state) {
    char *text = NULL;
    (void)state;
    if (current.test != NULL && has_unchecked_run()) {
        wgh_forbid_success(current.test->name);
    }
    wgh_test_abandon(&text);
    if (text != NULL) {
        wgh_count_explained_failure();
        (wgh_add_to_failure(text) ? wgh_print_if_cut_off : wgh_print)(text + strlen("\n"));
    }
    free(text);
    return 0;
}

/* --- the runs of one seed --------------------------------------------------------------------- */

void wgh_test_end_finished_runs(void) {
    for (struct wg_harness *h = wgh_latest; h != current.earlier; h = h->next) {
        if (!h->is_of_test || h->verdict == NULL || h->child == 0) {
            continue;
        }
        wgh_end(h);
        if (h->exit_code != 0) {
            h->verdict[0] = '\0';
            h->place = h->start;
            wgh_fail(h, "the run failed after its checks");
        }
    }
}

static void require_finished_runs(void) {
    if (wgh_latest == current.earlier) {
        wgh_fail(reporter(), "the test started no run, so it has checked nothing");
    }
    for (struct wg_harness *h = wgh_latest; h != current.earlier; h = h->next) {
        if (h->is_of_test && h->verdict == NULL && h->child != 0) {
            h->place = h->start;
            wgh_fail(h, "the test ended before it called assert_waggle_passes for this run");
        }
    }
    wgh_test_end_finished_runs();
}

/* A line of a verdict is "\nTOPIC\tTEXT", and only a deferred notice has a topic. */
static bool has_topic(const char *lines, const char *line) {
    return memmem(lines, strlen(lines), line, strcspn(line, "\t") + 1) != NULL;
}

/* Such a line is "\n+KIND " if the fault acted, and otherwise "\n-KIND ". */
static bool has_fault(char sign, const char *line) {
    char wanted[80];
    snprintf(wanted, sizeof wanted, "\n%c%.*s ", sign, (int)strcspn(line + 2, " "), line + 2);
    return strstr(current.faults, wanted) != NULL;
}

static void keep_fault(const char *line) {
    if (!has_fault(line[1], line)) {
        wgh_append(&current.faults, "%.*s%" PRIu64, 1 + (int)strcspn(line + 1, "\n"), line,
                   current.seed);
    }
}

/* A fault was tested if it acted, and under load, with at least one seed. */
static void keep_common_gaps(bool is_first_seed) {
    char *gaps = wgh_must(strdup(""));
    for (const struct wg_harness *h = wgh_latest; h != current.earlier; h = h->next) {
        const char *line = h->has_passed ? strchr(h->verdict, '\n') : NULL;
        for (; line != NULL; line = strchr(line + 1, '\n')) {
            if (line[1] == '+' || line[1] == '-') {
                keep_fault(line);
            } else if (line[1] != '\t' && !has_topic(gaps, line) &&
                       (is_first_seed || has_topic(current.gaps, line))) {
                wgh_append(&gaps, "%.*s", 1 + (int)strcspn(line + 1, "\n"), line);
            }
        }
    }
    free(current.gaps);
    current.gaps = gaps;
}

static void require_no_common_gap(void) {
    if (current.gaps[0] == '\0') {
        return;
    }
    struct wg_harness *h = reporter();
    wgh_append(&h->message, "the test is incomplete with each of its seeds:");
    for (const char *text = current.gaps; (text = strchr(text, '\t')) != NULL; text++) {
        wgh_append(&h->message, "\n  %.*s", (int)strcspn(text + 1, "\n"), text + 1);
    }
    wgh_throw(h);
}

/* If the seed chooses the faults, one that never acts is no gap of each seed. */
static void require_acting_faults(void) {
    struct wg_harness *h = reporter();
    for (const char *line = current.faults; (line = strstr(line, "\n-")) != NULL; line++) {
        if (!has_fault('+', line)) {
            current.seed = strtoull(strchr(line, ' '), NULL, 10); /* for the command */
            wgh_append(&h->message, "%s\n  idle_fault: %.*s hit nothing with any seed. If that is "
                                    "intended, start the run with \"--allow idle_fault\"",
                       h->message == NULL ? "the test is incomplete:" : "",
                       (int)strcspn(line + 2, " "), line + 2);
        }
    }
    if (h->message != NULL) {
        wgh_throw(h);
    }
}

static void discard_runs(void) {
    const char *keep = variable("WAGGLE_KEEP");
    for (struct wg_harness *h = wgh_latest; h != current.earlier; h = h->next) {
        h->is_of_test = h->has_passed = false;
        if (keep == NULL || strcmp(keep, "0") == 0) {
            wgh_remove_folder(h);
        }
    }
}

/* --- seeds ------------------------------------------------------------------------------------ */

/* Returns what follows the number, or NULL if there is none. */
static const char *read_number(const char *text, uint64_t *ret_number) {
    char *rest = NULL;
    errno = 0;
    *ret_number = text[0] >= '0' && text[0] <= '9' ? strtoull(text, &rest, 10) : 0;
    return errno == 0 ? rest : NULL;
}

static void choose_seeds(uint64_t *ret_first, uint64_t *ret_last) {
    const char *one = variable("WAGGLE_SEED"), *several = variable("WAGGLE_SEEDS"), *rest = "";
    *ret_first = 1;
    *ret_last = current.test->seed_count;
    if (one != NULL) {
        rest = read_number(one, ret_last);
        *ret_first = *ret_last;
    } else if (several != NULL) {
        rest = read_number(several, ret_last);
        if (rest != NULL && strncmp(rest, "..", 2) == 0) {
            *ret_first = *ret_last;
            rest = read_number(rest + 2, ret_last);
        }
    }
    if (rest != NULL && rest[0] == '\0' && *ret_first <= *ret_last) {
        return;
    }
    if (one != NULL) {
        wgh_fail(reporter(), "WAGGLE_SEED takes a number, not `%s`", one);
    }
    if (several != NULL) {
        wgh_fail(reporter(), "WAGGLE_SEEDS takes a count or a range such as 10..19, not `%s`",
                 several);
    }
    wgh_fail(reporter(), "a test needs at least one seed");
}

static void run_test(const struct test *test) {
    uint64_t first, last;
    current.test = test;
    current.has_seed = false;
    current.earlier = wgh_latest;
    choose_seeds(&first, &last);
    current.has_seed = true;
    current.seed = first;
    free(current.faults);
    current.faults = wgh_must(strdup(""));
    do {
        current.earlier = wgh_latest;
        test->function(current.seed);
        if (current.test == NULL) { /* the test has caught an error of the library */
            return;
        }
        require_finished_runs();
        keep_common_gaps(current.seed == first);
        if (current.seed == last) {
            require_no_common_gap();
        }
        discard_runs();
    } while (current.seed++ != last);
    require_acting_faults();
    current.test = NULL;
}

/* --- the functions that cmocka calls ---------------------------------------------------------- */

/* Each test needs its own, because a group's state replaces the one that an entry could carry. */
#define SIXTEEN(X, high)                                                                           \
    X(high##0) X(high##1) X(high##2) X(high##3) X(high##4) X(high##5) X(high##6) X(high##7)        \
    X(high##8) X(high##9) X(high##A) X(high##B) X(high##C) X(high##D) X(high##E) X(high##F)
#define ALL(X)                                                                                     \
    SIXTEEN(X, 0x0) SIXTEEN(X, 0x1) SIXTEEN(X, 0x2) SIXTEEN(X, 0x3) SIXTEEN(X, 0x4)                \
    SIXTEEN(X, 0x5) SIXTEEN(X, 0x6) SIXTEEN(X, 0x7) SIXTEEN(X, 0x8) SIXTEEN(X, 0x9)                \
    SIXTEEN(X, 0xA) SIXTEEN(X, 0xB) SIXTEEN(X, 0xC) SIXTEEN(X, 0xD) SIXTEEN(X, 0xE) SIXTEEN(X, 0xF)
#define DEFINE(index)                                                                              \
    static void run_##index(void **state) {                                                        \
        (void)state;                                                                               \
        run_test(&tests[index]);                                                                   \
    }
#define NAME(index) run_##index,

ALL(DEFINE)

wg_harness_cmocka_test *wg_harness_add_test(const char *file, int line,
                                            wg_harness_failure *on_failure, const char *name,
                                            void (*function)(uint64_t seed), uint64_t seed_count) {
    static wg_harness_cmocka_test *const runners[TESTS_MAX] = {ALL(NAME)};
    const char *chosen = variable("WAGGLE_TEST");
    if (test_count == TESTS_MAX) {
        fprintf(stderr, "waggle: %s:%d: a program can have only %d of these tests\n", file, line,
                TESTS_MAX);
        exit(1);
    }
    if (chosen != NULL && strcmp(chosen, name) == 0 && cmocka_set_test_filter != NULL) {
        cmocka_set_test_filter(name);
    }
    tests[test_count] = (struct test){name, function, seed_count, {file, line}, on_failure};
    return runners[test_count++];
}
