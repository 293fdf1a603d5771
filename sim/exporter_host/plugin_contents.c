/* Runs the command, reads lines of "partition position" or {"partition": 1, "position": 2}, and
 * refuses everything else: half an answer would look like lost records. */
#define _GNU_SOURCE /* pipe2 */
#include "sim/exporter_host/plugin_contents.h"

#include "sim/base/memory.h"
#include "sim/base/sort.h"
#include "sim/base/text.h"
#include "sim/os/child_process.h"
#include "sim/secrets/environment.h"

#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#define BLOCK 65536
#define COMPLAINT 200 /* the end of what it wrote to its standard error */
#define SHOWN 60      /* of a wrong line */

/* false = its end. Always leaves room for a NUL. */
static bool read_more(int fd, struct text *output) {
    ssize_t got = read(fd, text_room(output, BLOCK), BLOCK);
    output->len += got > 0 ? (size_t)got : 0;
    text_terminate(output);
    return got > 0 || (got < 0 && errno == EINTR);
}

/* --- the program ------------------------------------------------------------------------------ */

/* Both ends were closed by the program; false: it took too long. */
static bool listen_to(int out, int err, struct text *ret_out, struct text *ret_err) {
    struct itimerspec limit = {.it_value = {.tv_sec = SIM_CONTENTS_LIMIT_S}};
    int timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
    timerfd_settime(timer, 0, &limit, NULL);
    struct pollfd fds[] = {{out, POLLIN, 0}, {err, POLLIN, 0}, {timer, POLLIN, 0}};
    bool late = false;
    while (!late && (fds[0].fd >= 0 || fds[1].fd >= 0)) {
        if (poll(fds, 3, -1) < 0) {
            continue;
        }
        late = fds[2].revents != 0;
        if (fds[0].fd >= 0 && fds[0].revents != 0 && !read_more(out, ret_out)) {
            fds[0].fd = -1;
        }
        if (fds[1].fd >= 0 && fds[1].revents != 0 && !read_more(err, ret_err)) {
            fds[1].fd = -1;
        }
    }
    close(timer);
    return !late;
}

/* Why the program's answer is no answer; NULL = it is one. */
static const char *describe_end(int status, const struct text *err, char *text, size_t size) {
    int used = 0;
    if (WIFEXITED(status) && WEXITSTATUS(status) == 0) {
        return NULL;
    }
    if (WIFEXITED(status)) {
        used = snprintf(text, size, "ended with code %d", WEXITSTATUS(status));
    } else {
        used = snprintf(text, size, "died of signal %d", WTERMSIG(status));
    }
    size_t from = err->len > COMPLAINT ? err->len - COMPLAINT : 0;
    if (err->len > 0) {
        int len = (int)(err->len - from);
        len -= err->ptr[err->len - 1] == '\n';
        snprintf(text + used, size - (size_t)used, ": %.*s", len, err->ptr + from);
    }
    return text;
}

static bool run(const struct sim_contents_options *options, struct text *out, char *why,
                size_t size) {
    int to_us[2], complaints[2];
    struct text err = {0};
    if (pipe2(to_us, O_CLOEXEC) != 0 || pipe2(complaints, O_CLOEXEC) != 0) {
        snprintf(why, size, "cannot be started: %s", strerror(errno));
        return false;
    }
    char *command = sim_env_expand(options->command, SIM_ENV_SHELL);
    const char *const argv[] = {"sh", "-c", command, NULL};
    struct sim_child_options child = {.program = "sh",
                                      .argv = argv,
                                      .extra = -1,
                                      .out = to_us[1],
                                      .err = complaints[1],
                                      .place = options->place,
                                      .folder = options->folder};
    pid_t pid = sim_child_start(&child);
    int error = errno;
    free(command);
    close(to_us[1]);
    close(complaints[1]);
    bool good = pid > 0;
    if (!good) {
        snprintf(why, size, "cannot be started: %s", strerror(error));
    } else if (!listen_to(to_us[0], complaints[0], out, &err)) {
        sim_child_end(pid);
        snprintf(why, size, "has not ended within %d s", SIM_CONTENTS_LIMIT_S);
        good = false;
    } else {
        sim_secrets_mask(options->secrets, err.ptr, err.len);
        good = describe_end(sim_child_wait(pid), &err, why, size) == NULL;
    }
    close(to_us[0]);
    close(complaints[0]);
    free(err.ptr);
    return good;
}

/* --- its answer ------------------------------------------------------------------------------- */

static bool read_object(const char *line, size_t len, struct sim_stored *ret_entry) {
    json_t *object = json_loadb(line, len, JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, NULL);
    json_t *partition = json_object_get(object, "partition");
    if (partition == NULL) { /* a whole record, as exporters store it */
        partition = json_object_get(object, "partitionId");
    }
    json_t *position = json_object_get(object, "position");
    bool good = json_is_integer(partition) && json_is_integer(position);
    *ret_entry = (struct sim_stored){json_integer_value(partition), json_integer_value(position)};
    json_decref(object);
    return good;
}

static bool read_numbers(const char *line, const char *end, struct sim_stored *ret_entry) {
    char *rest;
    errno = 0;
    ret_entry->partition = strtoll(line, &rest, 10);
    if (rest == line || (*rest != ' ' && *rest != '\t')) {
        return false;
    }
    const char *second = rest;
    ret_entry->position = strtoll(second, &rest, 10);
    return rest != second && rest + strspn(rest, " \t\r") == end && errno == 0;
}

/* NULL = fine, else what is wrong with it. */
static const char *read_line(const char *line, const char *end, uint32_t partitions,
                             struct sim_stored *ret_entry) {
    bool good = *line == '{' ? read_object(line, (size_t)(end - line), ret_entry)
                             : read_numbers(line, end, ret_entry);
    return !good ? "is not `partition position`"
           : ret_entry->partition < 1 || ret_entry->partition > partitions
               ? "names a partition that the cluster does not have"
           : ret_entry->position < 1 ? "names a position below 1"
                                     : NULL;
}

static bool is_before(const void *left, const void *right) {
    const struct sim_stored *one = left, *other = right;
    return one->partition != other->partition ? one->partition < other->partition
                                              : one->position < other->position;
}

bool sim_contents_read(const struct sim_contents_options *options, struct sim_stored **ret_list,
                       size_t *ret_count, char *message, size_t size) {
    struct text out = {0};
    char why[COMPLAINT + 100];
    size_t room = 1024, number = 0;
    *ret_list = sim_must(malloc(room * sizeof **ret_list));
    *ret_count = 0;
    bool good = run(options, &out, why, sizeof why);
    if (!good && options->flaws != NULL && strstr(why, "ended with code") != NULL) {
        good = options->flaws->has_failed = true;
    }
    for (char *line = out.ptr, *end; good && line != NULL && *line != '\0';
         line = end + (*end == '\n')) {
        struct sim_stored entry = {0};
        end = line + strcspn(line, "\n");
        number++;
        if (line + strspn(line, " \t\r") == end) {
            continue;
        }
        if (*ret_count == room) {
            room *= 2;
            *ret_list = sim_must(realloc(*ret_list, room * sizeof **ret_list));
        }
        const char *wrong = read_line(line, end, options->partitions, &entry);
        if (wrong != NULL && options->flaws != NULL) {
            options->flaws->has_wrong_line = true;
            continue;
        }
        (*ret_list)[(*ret_count)++] = entry;
        if (wrong != NULL) {
            sim_secrets_mask(options->secrets, line, (size_t)(end - line));
            snprintf(why, sizeof why, ": line %zu of its output %s: %.*s", number, wrong,
                     end - line < SHOWN ? (int)(end - line) : SHOWN, line);
            good = false;
        }
    }
    free(out.ptr);
    if (good) {
        sim_sort(*ret_list, *ret_count, sizeof **ret_list, is_before);
        return true;
    }
    free(*ret_list);
    *ret_list = NULL;
    char *command = sim_must(strdup(options->command));
    sim_secrets_mask_text(options->secrets, command);
    snprintf(message, size, "`%.100s`%s%s", command, why[0] == ':' ? "" : " ", why);
    free(command);
    return false;
}
