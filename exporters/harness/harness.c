/* The library of waggle/harness.h: a client of `waggle live-api --socket`. It needs only libc.
 * sim/cli/live/channel.h describes the messages.
 *
 * Waggle finishes a run when its socket closes, so no process outlives the test for long even if
 * the test is killed. */
#define _GNU_SOURCE
#include "waggle/harness.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define CHILD_SOCKET 3
#define REJECTED 422
#define BODY_MAX 8192

struct wg_harness {
    struct wg_harness *next;
    void (*on_error)(void);
    pid_t owner, child; /* child 0 = the run has ended */
    FILE *socket;       /* read through stdio, written with send */
    int output;         /* all that the child prints */
    char *replay, *body, *response, *document, *figures;
    int64_t *positions;
};

static struct wg_harness *all;

static void *must(void *memory) {
    if (memory == NULL) {
        fputs("waggle: out of memory\n", stderr);
        abort();
    }
    return memory;
}

/* --- the end of a run ------------------------------------------------------------------------- */

/* Returns the child's exit code, or -1. */
static int end_run(struct wg_harness *h) {
    int status = -1;
    if (h->socket != NULL) {
        shutdown(fileno(h->socket), SHUT_RDWR); /* a fork of the test may have a copy */
        fclose(h->socket);
        h->socket = NULL;
    }
    while (h->child != 0 && waitpid(h->child, &status, 0) < 0 && errno == EINTR) {
    }
    h->child = 0;
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static void close_output(struct wg_harness *h, bool prints) {
    char bytes[4096];
    ssize_t n;
    for (off_t at = 0; prints && (n = pread(h->output, bytes, sizeof bytes, at)) > 0; at += n) {
        fwrite(bytes, 1, (size_t)n, stderr);
    }
    if (h->output >= 0) {
        close(h->output);
    }
    h->output = -1;
}

/* A report that says "passed" would only distract from the test's own failure. */
static void abandon(struct wg_harness *h) {
    close_output(h, end_run(h) != 0);
    if (h->replay != NULL) {
        fprintf(stderr, "waggle: to repeat this run: %s\n", h->replay);
    }
}

__attribute__((noreturn, format(printf, 2, 3))) static void fail(struct wg_harness *h,
                                                                 const char *format, ...) {
    va_list arguments;
    fflush(stdout);
    fputs("waggle: ", stderr);
    va_start(arguments, format);
    vfprintf(stderr, format, arguments);
    va_end(arguments);
    fputc('\n', stderr);
    abandon(h);
    if (h->on_error != NULL) {
        h->on_error();
    }
    exit(1);
}

/* A failed assertion leaves its test without a call to this library. */
__attribute__((destructor)) static void end_all_runs(void) {
    bool is_unchecked = false;
    for (struct wg_harness *h = all; h != NULL; h = h->next) {
        if (h->child != 0 && h->owner == getpid()) {
            fflush(stdout);
            fputs("waggle: a test ended before it called wg_harness_finish\n", stderr);
            abandon(h);
            is_unchecked = true;
        }
    }
    if (is_unchecked) {
        fflush(NULL);
        _exit(1);
    }
}

/* --- requests --------------------------------------------------------------------------------- */

static bool send_text(const struct wg_harness *h, const char *text) {
    for (size_t left = strlen(text); left > 0;) {
        ssize_t n = send(fileno(h->socket), text, left, MSG_NOSIGNAL);
        if (n < 0 && errno != EINTR) {
            return false;
        }
        text += n > 0 ? n : 0;
        left -= n > 0 ? (size_t)n : 0;
    }
    return true;
}

static bool receive(const struct wg_harness *h, char *bytes, size_t size) {
    for (size_t done = 0; done < size; clearerr(h->socket)) {
        done += fread(bytes + done, 1, size - done, h->socket);
        if (done < size && (feof(h->socket) || errno != EINTR)) {
            return false;
        }
    }
    return true;
}

/* Returns the status, or -1 if the run has ended. The body is in h->body. */
static int exchange(struct wg_harness *h, const char *method, const char *route, const char *body) {
    char line[600], *rest;
    snprintf(line, sizeof line, "%s /waggle/%s %zu\n", method, route, strlen(body));
    if (!send_text(h, line) || !send_text(h, body)) {
        return -1;
    }
    memset(line, 0, sizeof line);
    for (size_t i = 0; i == 0 || line[i - 1] != '\n'; i++) {
        if (i + 1 == sizeof line || !receive(h, &line[i], 1)) {
            return -1;
        }
    }
    int status = (int)strtol(line, &rest, 10);
    size_t size = strtoul(rest, NULL, 10);
    free(h->body);
    h->body = must(calloc(size + 1, 1));
    return receive(h, h->body, size) ? status : -1;
}

/* A GET has no body. */
static int request(struct wg_harness *h, const char *method, const char *route, const char *body) {
    if (h->child == 0) {
        fail(h, "%s: the run has already ended; after that, only figures can be read", route);
    }
    if (body == NULL || strlen(body) > BODY_MAX) {
        fail(h, "%s: the argument is NULL, or longer than %d bytes", route, BODY_MAX);
    }
    int status = exchange(h, method, route, body);
    if (status < 0) {
        fail(h, "the run ended %s", h->replay == NULL ? "before the test began" : "early");
    }
    if (status == REJECTED) {
        fail(h, "%s%s%s: %s", route, body[0] == '\0' ? "" : " ", body, h->body);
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
        fail(h, "`%s` is not the name of an exporter or a figure", name == NULL ? "NULL" : name);
    }
    return name;
}

/* --- starting and finishing ------------------------------------------------------------------- */

/* Returns 0 or an error number. */
static int spawn(struct wg_harness *h, char *const words[]) {
    int ends[2];
    posix_spawn_file_actions_t actions;
    h->output = memfd_create("waggle-output", MFD_CLOEXEC);
    if (h->output < 0 || fcntl(h->output, F_SETFL, O_APPEND) != 0 ||
        socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        return errno;
    }
    h->socket = must(fdopen(ends[0], "r"));
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, h->output, STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, h->output, STDERR_FILENO);
    posix_spawn_file_actions_adddup2(&actions, ends[1], CHILD_SOCKET);
    pid_t child = 0;
    int error = posix_spawnp(&child, words[0], &actions, NULL, words, environ);
    h->child = error == 0 ? child : 0;
    posix_spawn_file_actions_destroy(&actions);
    close(ends[1]);
    return error;
}

struct wg_harness *wg_harness_open(const char *scenario, uint64_t seed, const char *program,
                                   void (*on_error)(void)) {
    struct wg_harness *h = must(malloc(sizeof *h));
    *h = (struct wg_harness){.on_error = on_error, .owner = getpid(), .output = -1};
    h->next = __atomic_exchange_n(&all, h, __ATOMIC_ACQ_REL);
    const char *chosen = getenv("WAGGLE");
    program = chosen != NULL && chosen[0] != '\0' ? chosen : program;
    if (scenario == NULL || program == NULL || scenario[0] == '-') {
        fail(h, "a run needs the paths of a scenario and of the program");
    }
    char number[24];
    snprintf(number, sizeof number, "%" PRIu64, seed);
    const char *words[] = {program, "live-api", scenario, "--seed", number, "--socket", "3", NULL};
    int error = spawn(h, (char *const *)words);
    if (error != 0) {
        fail(h, "cannot start %s: %s; set WAGGLE to its path", program, strerror(error));
    }
    get(h, "replay");
    h->replay = must(strdup(h->body));
    return h;
}

bool wg_harness_finish(struct wg_harness *h) {
    if (h->child == 0) {
        fail(h, "finish: the run has already ended");
    }
    bool has_figures = exchange(h, "POST", "finish", "") == 200;
    h->figures = must(strdup(has_figures ? h->body : ""));
    int code = end_run(h);
    fflush(stdout);
    close_output(h, code != 0);
    if (code != 0 && code != 1) {
        fail(h, "the run has no verdict (exit code %d)", code);
    }
    return code == 0;
}

const char *wg_harness_replay_command(const struct wg_harness *h) {
    return h->replay;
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

int wg_harness_step(struct wg_harness *h, const char *step) {
    int status = request(h, "POST", "step", step);
    free(h->response);
    h->response = must(strdup(h->body));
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

size_t wg_harness_stored(struct wg_harness *h, const char *exporter, int partition,
                         const int64_t **ret_positions) {
    size_t count = 0;
    get(h, "stored/%s/%d", checked(h, exporter), partition);
    free(h->positions);
    h->positions = must(calloc(strlen(h->body) / 2 + 1, sizeof *h->positions));
    for (char *at = h->body; at[0] != '\0' && at[1] >= '0' && at[1] <= '9';) {
        h->positions[count++] = strtoll(at + 1, &at, 10);
    }
    if (ret_positions != NULL) {
        *ret_positions = h->positions;
    }
    return count;
}

const char *wg_harness_document(struct wg_harness *h, const char *exporter, int partition,
                                int64_t position) {
    get(h, "document/%s/%d/%" PRId64, checked(h, exporter), partition, position);
    free(h->document);
    h->document = must(strdup(h->body));
    return h->document;
}

int64_t wg_harness_figure(struct wg_harness *h, const char *name, const char *exporter) {
    char route[420], key[430];
    snprintf(route, sizeof route, "%s%s%s", checked(h, name), exporter == NULL ? "" : "/",
             exporter == NULL ? "" : checked(h, exporter));
    if (h->figures == NULL) {
        return get(h, "figure/%s", route);
    }
    snprintf(key, sizeof key, "\"%s\":", route);
    const char *found = strstr(h->figures, key);
    if (found == NULL) {
        fail(h, "the run has no value for the figure `%s`; see `waggle list --figures`", route);
    }
    return strtoll(found + strlen(key), NULL, 10);
}
