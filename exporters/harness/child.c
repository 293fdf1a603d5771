/* The child process `waggle live-api --socket`, its messages (sim/cli/live/channel.h) and its run
 * directory. The child ends within seconds when its socket closes, also if the test is killed. */
#include "internal.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <inttypes.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define CHILD_SOCKET 3
#define REPORT_MAX (64 << 10)
#define OUT_FOLDER "waggle-out"
#define FOLDER_ATTEMPTS 5
#define OPEN_FOLDERS 16

int wgh_spawn(struct wg_harness *h, char *const words[]) {
    int ends[2];
    posix_spawn_file_actions_t actions;
    h->output = memfd_create("waggle-output", MFD_CLOEXEC);
    if (h->output < 0 || fcntl(h->output, F_SETFL, O_APPEND) != 0 ||
        socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        return errno;
    }
    h->socket = wgh_must(fdopen(ends[0], "r"));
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

/* --- messages --------------------------------------------------------------------------------- */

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

int wgh_exchange(struct wg_harness *h, const char *method, const char *route, const char *body) {
    char line[600], *rest;
    snprintf(line, sizeof line, "%s /waggle/%s %zu\n", method, route, strlen(body));
    h->is_waiting = true;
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
    h->body = wgh_must(calloc(size + 1, 1));
    h->is_waiting = !receive(h, h->body, size);
    return h->is_waiting ? -1 : status;
}

/* --- the end ---------------------------------------------------------------------------------- */

static char *read_report(int output) {
    char *report = wgh_must(calloc(REPORT_MAX + 1, 1));
    off_t size = lseek(output, 0, SEEK_END);
    ssize_t n = pread(output, report, REPORT_MAX, size > REPORT_MAX ? size - REPORT_MAX : 0);
    size_t len = n > 0 ? (size_t)n : 0;
    for (char *zero; (zero = memchr(report, '\0', len)) != NULL;) {
        *zero = '?';
    }
    return wgh_must(realloc(report, len + 1));
}

void wgh_end(struct wg_harness *h) {
    int status = -1;
    if (h->output < 0) {
        return;
    }
    if (h->child != 0 && !h->is_waiting && wgh_exchange(h, "POST", "finish", "") == 200 &&
        h->verdict == NULL) {
        h->verdict = wgh_must(strdup(h->body));
    }
    if (h->socket != NULL) {
        shutdown(fileno(h->socket), SHUT_RDWR); /* a fork of the test may have a copy */
        fclose(h->socket);
        h->socket = NULL;
    }
    while (h->child != 0 && waitpid(h->child, &status, 0) < 0 && errno == EINTR) {
    }
    h->child = 0;
    h->exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    h->report = h->exit_code == 0 ? NULL : read_report(h->output);
    close(h->output);
    h->output = -1;
}

/* --- the run directory ------------------------------------------------------------------------ */

static bool can_write_here(void) {
    return access(access(OUT_FOLDER, F_OK) == 0 ? OUT_FOLDER : ".", W_OK | X_OK) == 0;
}

static char *make_folder_in(const char *parent, const char *name, uint64_t seed) {
    char *absolute = realpath(parent, NULL), *path = NULL;
    if (absolute != NULL) {
        wgh_append(&path, "%s/%.100s-%" PRIu64 "-XXXXXX", absolute, name, seed);
    }
    free(absolute);
    if (path != NULL && mkdtemp(path) == NULL) {
        free(path);
        return NULL;
    }
    return path;
}

void wgh_make_folder(struct wg_harness *h, const char *test_name) {
    const char *temporary = getenv("TMPDIR");
    if (test_name == NULL && can_write_here()) {
        return;
    }
    /* A parallel test removes the parent whenever it is empty. */
    for (int i = 0; test_name != NULL && h->folder == NULL && i < FOLDER_ATTEMPTS; i++) {
        mkdir(OUT_FOLDER, 0777);
        h->folder = make_folder_in(OUT_FOLDER, test_name, h->seed);
    }
    if (h->folder == NULL) {
        h->folder = make_folder_in(temporary != NULL && temporary[0] != '\0' ? temporary : "/tmp",
                                   test_name != NULL ? test_name : "cluster-test", h->seed);
    }
}

static int remove_entry(const char *path, const struct stat *info, int kind, struct FTW *place) {
    (void)info, (void)kind, (void)place;
    remove(path);
    return 0;
}

void wgh_remove_folder(struct wg_harness *h) {
    if (h->folder == NULL) {
        return;
    }
    nftw(h->folder, remove_entry, OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
    *strrchr(h->folder, '/') = '\0';
    const char *parent = strrchr(h->folder, '/');
    if (parent != NULL && strcmp(parent + 1, OUT_FOLDER) == 0) {
        rmdir(h->folder);
    }
    free(h->folder);
    h->folder = NULL;
}
