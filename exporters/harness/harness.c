/* The operations of waggle/harness.h, as requests to `waggle live-api --socket`. */
#include "internal.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define REJECTED 422
#define BODY_MAX 8192
#define WORDS_MAX 256
#define ADVICE ". If that is intended" /* ends a notice that the run must not have */
#define SEED_MASK ((UINT64_C(1) << 53) - 1) /* as for --seed */

/* --- requests --------------------------------------------------------------------------------- */

/* A GET has no body. */
static int request(struct wg_harness *h, const char *method, const char *route, const char *body) {
    if (h->child == 0) {
        wgh_fail(h, "%s: the run has already ended; after that, only figures can be read. Use "
                    "waggle_unit_test or wg_harness_check to read more", route);
    }
    if (body == NULL || strlen(body) > BODY_MAX) {
        wgh_fail(h, "%s: the argument is NULL, or longer than %d bytes", route, BODY_MAX);
    }
    int status = wgh_exchange(h, method, route, body);
    if (status < 0) {
        wgh_fail(h, "the run ended %s", h->replay == NULL ? "before the test began" : "early");
    }
    if (status == REJECTED) {
        wgh_fail(h, "%s%s%s: %s", route, body[0] == '\0' ? "" : " ", body, h->body);
    }
    return status;
}

__attribute__((format(printf, 2, 3))) static int64_t get(struct wg_harness *h, const char *format,
                                                         ...) {
    char route[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(route, sizeof route, format, arguments);
    va_end(arguments);
    request(h, "GET", route, "");
    return strtoll(h->body, NULL, 10);
}

/* Returns the name, if it can be part of a route. */
static const char *checked(struct wg_harness *h, const char *name) {
    if (name == NULL || name[0] == '\0' || strlen(name) > 200 || strpbrk(name, " /\n\"") != NULL) {
        wgh_fail(h, "`%s` is not the name of an exporter or a figure",
                 name == NULL ? "NULL" : name);
    }
    return name;
}

/* Keeps the body of the last response in `*kept`. */
static const char *keep_body(struct wg_harness *h, char **kept) {
    free(*kept);
    *kept = h->body;
    h->body = NULL;
    return *kept;
}

/* --- starting --------------------------------------------------------------------------------- */

struct words {
    char *all[WORDS_MAX + 1];
    size_t count;
};

static void add_word(struct words *words, const char *word) {
    words->all[words->count++] = wgh_must(strdup(word));
}

/* Returns why it cannot, or NULL. "--set a=b" becomes "--set=a=b". */
static const char *add_option(struct words *words, const char *option) {
    bool has_name = strncmp(option, "--", 2) == 0;
    if (has_name && strstr(option, " --") != NULL) {
        return "give each option as an argument of its own";
    }
    if (words->count + 2 >= WORDS_MAX) {
        return "there are too many options";
    }
    add_word(words, option);
    char *end_of_name = words->all[words->count - 1] + strcspn(option, " =");
    if (has_name && *end_of_name == ' ') {
        *end_of_name = '=';
    }
    return NULL;
}

static bool has_out(const struct words *words) {
    bool has = false;
    for (size_t i = 0; i < words->count; i++) {
        has |= strcmp(words->all[i], "--out") == 0 || strncmp(words->all[i], "--out=", 6) == 0;
    }
    return has;
}

/* Returns why it cannot, or NULL. */
static const char *list_words(struct wg_harness *h, const char *program, const char *scenario,
                              va_list *options, struct words *words) {
    char seed[24];
    snprintf(seed, sizeof seed, "%" PRIu64, h->seed);
    const char *const first[] = {program, "live-api", scenario, "--seed", seed, "--socket", "3"};
    for (size_t i = 0; i < sizeof first / sizeof *first; i++) {
        add_word(words, first[i]);
    }
    if (h->is_of_test) {
        add_word(words, "--one-of-several");
    }
    for (const char *option; (option = va_arg(*options, const char *)) != NULL;) {
        const char *problem = add_option(words, option);
        if (problem != NULL) {
            return problem;
        }
    }
    if (!has_out(words)) {
        wgh_make_folder(h, wgh_test_name());
    }
    if (h->folder != NULL) {
        add_word(words, "--out");
        add_word(words, h->folder);
    }
    return NULL;
}

static struct wg_harness *start(struct wg_harness given, const char *program, const char *scenario,
                                va_list *options) {
    struct words words = {.count = 0};
    given.is_of_test = wgh_test_name() != NULL;
    if (given.is_of_test) {
        wgh_test_end_finished_runs();
    }
    struct wg_harness *h = wgh_must(malloc(sizeof *h));
    *h = given;
    h->place = h->start;
    h->seed &= SEED_MASK;
    h->owner = getpid();
    h->output = -1;
    wgh_register(h);
    const char *chosen = getenv("WAGGLE");
    program = chosen != NULL && chosen[0] != '\0' ? chosen : program;
    if (scenario == NULL || program == NULL || scenario[0] == '-') {
        wgh_fail(h, "a run needs the paths of a scenario and of the program");
    }
    const char *problem = list_words(h, program, scenario, options, &words);
    int error = problem == NULL ? wgh_spawn(h, words.all) : 0;
    while (words.count > 0) {
        free(words.all[--words.count]);
    }
    if (problem != NULL) {
        wgh_fail(h, "%s", problem);
    }
    if (error != 0) {
        wgh_fail(h, "cannot start %s: %s; set WAGGLE to its path", program, strerror(error));
    }
    get(h, "replay");
    keep_body(h, &h->replay);
    return h;
}

struct wg_harness *wg_harness_open_at(const char *file, int line, wg_harness_failure *on_failure,
                                      const char *program, const char *scenario, uint64_t seed,
                                      ...) {
    struct wg_harness given = {.on_failure = on_failure, .start = {file, line}, .seed = seed};
    va_list options;
    va_start(options, seed);
    struct wg_harness *h = start(given, program, scenario, &options);
    va_end(options);
    return h;
}

struct wg_harness *wg_harness_at(struct wg_harness *h, const char *file, int line) {
    h->place = (struct wgh_place){file, line};
    return h;
}

const char *wg_harness_replay_command(const struct wg_harness *h) {
    return h->replay;
}

/* --- finishing -------------------------------------------------------------------------------- */

/* sim/cli/live/verdict.c describes the response. */
static bool is_accepted(const char *verdict) {
    return strstr(verdict, "{\"verdict\":\"passed\"") == verdict;
}

static void print_notices(const struct wg_harness *h) {
    const char *tab = h->verdict == NULL ? NULL : strchr(h->verdict, '\t');
    for (; tab != NULL; tab = strchr(tab + 1, '\t')) {
        const char *end = strchrnul(tab, '\n'), *advice = strstr(tab, ADVICE);
        char *text = NULL;
        end = advice != NULL && advice < end ? advice : end; /* other seeds may close the gap */
        wgh_append(&text, "seed %" PRIu64 ": %.*s", h->seed, (int)(end - tab - 1), tab + 1);
        wgh_print(text);
        free(text);
    }
}

/* The notices say more briefly than the report why a run is incomplete. */
static void describe_failure(struct wg_harness *h) {
    const char *verdict = h->verdict != NULL ? h->verdict : "";
    if (wgh_has_violation(verdict) || strstr(verdict, ADVICE) == NULL) {
        wgh_append(&h->message, "the run with seed %" PRIu64 " failed:", h->seed);
        wgh_append_report(h, &h->message);
        return;
    }
    wgh_append(&h->message, "the run with seed %" PRIu64 " is incomplete:", h->seed);
    for (const char *tab = strchr(verdict, '\t'); tab != NULL; tab = strchr(tab + 1, '\t')) {
        wgh_append(&h->message, "\n  %.*s", (int)strcspn(tab + 1, "\n"), tab + 1);
    }
    wgh_append_replay(h, &h->message);
}

/* Returns whether the run passed. If not, h->message has its report. */
static bool conclude(struct wg_harness *h, bool stays) {
    bool is_first = h->verdict == NULL;
    if (h->has_failed_check) {
        return false;
    }
    if (h->child == 0) {
        wgh_fail(h, "finish: the run has already ended");
    }
    if (stays && is_first && wgh_exchange(h, "POST", "check", "") == 200) {
        keep_body(h, &h->verdict);
    }
    if (!stays || h->verdict == NULL || !is_accepted(h->verdict)) {
        wgh_end(h);
    }
    if (h->child == 0 && h->exit_code != 0 && !wgh_has_failing_verdict(h)) {
        wgh_fail(h, "the run has no verdict (exit code %d)", h->exit_code);
    }
    h->has_passed = h->child != 0 || h->exit_code == 0;
    if (h->has_passed && is_first) {
        print_notices(h);
    } else if (!h->has_passed) {
        describe_failure(h);
    }
    return h->has_passed;
}

static bool print_unless(const struct wg_harness *h, bool has_passed) {
    if (!has_passed) {
        wgh_print_cause(h->message);
    }
    return has_passed;
}

bool wg_harness_finish(struct wg_harness *h) {
    return !h->has_failed_check && print_unless(h, conclude(h, h->is_of_test));
}

bool wg_harness_check(struct wg_harness *h) {
    h->has_failed_check = !print_unless(h, conclude(h, true));
    return !h->has_failed_check;
}

void wg_harness_assert_passes(struct wg_harness *h) {
    if (!conclude(h, h->is_of_test)) {
        wgh_throw(h);
    }
}

/* --- driving and reading ---------------------------------------------------------------------- */

void wg_harness_run_for(struct wg_harness *h, const char *duration) {
    request(h, "POST", "run-for", duration);
}

void wg_harness_run_until(struct wg_harness *h, const char *condition) {
    request(h, "POST", "run-until", condition);
}

void wg_harness_inject(struct wg_harness *h, const char *fault) {
    request(h, "POST", "inject", fault);
}

int wg_harness_begin_fault(struct wg_harness *h, const char *fault) {
    wg_harness_inject(h, fault);
    return (int)get(h, "faults");
}

void wg_harness_heal(struct wg_harness *h, int fault) {
    char number[16];
    snprintf(number, sizeof number, "%d", fault);
    request(h, "POST", "heal", number);
}

int wg_harness_step(struct wg_harness *h, const char *step) {
    int status = request(h, "POST", "step", step);
    keep_body(h, &h->response);
    return status;
}

const char *wg_harness_response(const struct wg_harness *h) {
    return h->response == NULL ? "" : h->response;
}

int64_t wg_harness_time(struct wg_harness *h) {
    return get(h, "time");
}

int wg_harness_leader(struct wg_harness *h, int partition) {
    return (int)get(h, "leader/%d", partition);
}

int64_t wg_harness_committed(struct wg_harness *h, int partition) {
    return get(h, "committed/%d", partition);
}

int64_t wg_harness_acknowledged(struct wg_harness *h, const char *exporter, int partition) {
    return get(h, "acknowledged/%s/%d", checked(h, exporter), partition);
}

static struct wgh_stored *stored_of(struct wg_harness *h, const char *exporter, int partition) {
    struct wgh_stored *list = h->stored;
    while (list != NULL &&
           (list->partition != partition || strcmp(list->exporter, exporter) != 0)) {
        list = list->next;
    }
    if (list == NULL) {
        list = wgh_must(malloc(sizeof *list));
        *list = (struct wgh_stored){h->stored, wgh_must(strdup(exporter)), partition,
                                    wgh_must(malloc(sizeof *list->positions)), 0, 1};
        h->stored = list;
    }
    return list;
}

/* Only the changes are transferred, so that a test may call it after each step of a long run. */
size_t wg_harness_stored(struct wg_harness *h, const char *exporter, int partition,
                         const int64_t **ret_positions) {
    get(h, "stored-changes/%s/%d", checked(h, exporter), partition);
    struct wgh_stored *list = stored_of(h, exporter, partition);
    char *at;
    int64_t first_changed = strtoll(h->body + 1, &at, 10);
    while (list->count > 0 && list->positions[list->count - 1] >= first_changed) {
        list->count--;
    }
    while (at[0] == ',') {
        if (list->count == list->capacity) {
            list->capacity *= 2;
            list->positions = wgh_must(realloc(list->positions, list->capacity * sizeof(int64_t)));
        }
        list->positions[list->count++] = strtoll(at + 1, &at, 10);
    }
    if (ret_positions != NULL) {
        *ret_positions = list->positions;
    }
    return list->count;
}

const char *wg_harness_document(struct wg_harness *h, const char *exporter, int partition,
                                int64_t position) {
    get(h, "document/%s/%d/%" PRId64, checked(h, exporter), partition, position);
    return keep_body(h, &h->document);
}

const char *wg_harness_contents(struct wg_harness *h, const char *exporter) {
    get(h, "contents/%s", checked(h, exporter));
    return keep_body(h, &h->contents);
}

const char *wg_harness_database(struct wg_harness *h, const char *exporter) {
    get(h, "database/%s", checked(h, exporter));
    return keep_body(h, &h->database);
}

const char *wg_harness_folder(struct wg_harness *h) {
    get(h, "folder");
    return keep_body(h, &h->copy);
}

static int64_t read_figure(struct wg_harness *h, const char *prefix, const char *name,
                           const char *id) {
    char route[420], key[430];
    snprintf(route, sizeof route, "%s%s%s%s", prefix, checked(h, name), id == NULL ? "" : "/",
             id == NULL ? "" : checked(h, id));
    if (h->child != 0) {
        return get(h, "figure/%s", route);
    }
    snprintf(key, sizeof key, ",\"%s\":", route);
    const char *found = h->verdict == NULL ? NULL : strstr(h->verdict, key);
    if (found == NULL || found[strlen(key)] < '0' || found[strlen(key)] > '9') {
        wgh_fail(h, "the run has no value for the figure `%s`; see `waggle list --figures`", route);
    }
    return strtoll(found + strlen(key), NULL, 10);
}

int64_t wg_harness_figure(struct wg_harness *h, const char *name, const char *id) {
    return read_figure(h, "", name, id);
}

int64_t wg_harness_metric(struct wg_harness *h, const char *name, const char *exporter) {
    return read_figure(h, "metric.", name, checked(h, exporter));
}
