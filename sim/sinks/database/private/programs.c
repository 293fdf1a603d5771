/* Starts, watches and ends the programs of a private server (programs.h). */
#include "sim/sinks/database/private/programs.h"

#include "sim/base/references.h"
#include "sim/os/child_process.h"
#include "sim/os/files.h"
#include "sim/os/real_time.h"
#include "sim/os/secrets/secrets.h"
#include "sim/sinks/database/private/private_servers.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#define SERVER_LOG "server.log"
#define COMMAND_LOG "command.log"
#define COMMAND_OUTPUT "command.out"

enum { POLL_MS = 10, IDLE_POLL_MS = 500, STOP_MS = 10000, LIMIT_S = 300, QUOTED_LINES = 6 };

static volatile sig_atomic_t is_terminated;

static void note_signal(int number) { is_terminated = number; }

void sim_server_catch_signals(void) {
    signal(SIGTERM, note_signal);
    signal(SIGINT, note_signal);
    signal(SIGHUP, note_signal);
    signal(SIGPIPE, SIG_IGN);
    signal(SIGTTOU, SIG_IGN); /* its process group is in the background of the terminal */
}

static bool is_needed_after(int wait_ms) {
    return poll(&(struct pollfd){STDIN_FILENO, POLLIN, 0}, 1, wait_ms) <= 0 && is_terminated == 0;
}

bool sim_server_is_needed(void) { return is_needed_after(0); }

/* --- starting --------------------------------------------------------------------------------- */

static bool write_value(void *ctx, const char *name, FILE *out) {
    const struct sim_private_server *server = ctx;
    if (strcmp(name, "port") == 0) {
        return fprintf(out, "%u", server->port) > 0;
    }
    bool is_folder = strcmp(name, "folder") == 0;
    return fputs(is_folder ? server->folder : sim_private_server_password(), out) >= 0;
}

char *sim_server_expand(const struct sim_private_server *server, const char *text) {
    struct sim_private_server copy = *server;
    return wg_references_expand(text, "${", write_value, &copy);
}

static void free_all(char **list) {
    for (char **each = list; *each != NULL; each++) {
        free(*each);
    }
    free((void *)list);
}

/* It takes over `program`. */
static char **arguments_of(const struct sim_private_server *server, char *program,
                           const char *command) {
    char **list = (char **)sim_must_zeros(strlen(command) * sizeof *list), **next = list;
    char *words = sim_must_copy(command), *rest;
    strtok_r(words, " ", &rest);
    *next++ = program;
    for (const char *word; (word = strtok_r(NULL, " ", &rest)) != NULL;) {
        *next++ = sim_server_expand(server, word);
    }
    free(words);
    return list;
}

/* The user's variables could lead a client to another server, or translate the log. */
static char **variables_of(const struct sim_private_server *server) {
    static const char *const inherited[] = {"PATH", "LD_LIBRARY_PATH", "TZ"};
    const size_t count = sizeof inherited / sizeof inherited[0];
    char **list = (char **)sim_must_zeros((count + 4) * sizeof *list), **next = list;
    for (size_t i = 0; i < count; i++) {
        if (getenv(inherited[i]) != NULL) {
            *next++ = cli_text("%s=%s", inherited[i], getenv(inherited[i]));
        }
    }
    *next++ = cli_text("HOME=%s", server->folder);
    if (server->user_name_file > 0) {
        *next++ = cli_text("LD_PRELOAD=/proc/%ld/fd/%d", (long)getpid(), server->user_name_file);
    }
    if (server->recipe->password_variable != NULL) {
        *next = sim_server_expand(server, server->recipe->password_variable);
    }
    return list;
}

/* 0 after a failure. The pipe stays open, so that the program dies if the supervisor is killed.
 * The standard output goes to the descriptor `result`, or to the log if that is -1. */
static pid_t start(const struct sim_private_server *server, const char *command, int input,
                   int result, const char *log, struct text *error) {
    char *program = sim_recipe_program(server->recipe, command, error);
    if (program == NULL) {
        return 0;
    }
    char **arguments = arguments_of(server, program, command), **variables = variables_of(server);
    int output = open(log, O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0600), tie[2];
    pid_t pid = -1;
    if (output >= 0 && input >= 0 && pipe2(tie, O_CLOEXEC) == 0) {
        pid = sim_child_start(&(struct sim_child_options){.program = program,
                                                          .argv = (const char *const *)arguments,
                                                          .extra = tie[0],
                                                          .in = input,
                                                          .out = result >= 0 ? result : output,
                                                          .err = output,
                                                          .variables = variables,
                                                          .is_tied = true});
        close(tie[0]);
    }
    if (pid < 0) {
        text_format(error, "cannot run %s: %s", program, strerror(errno));
    }
    if (output >= 0) {
        close(output);
    }
    free_all(arguments);
    free_all(variables);
    return pid < 0 ? 0 : pid;
}

/* --- watching --------------------------------------------------------------------------------- */

bool sim_server_has_logged(const char *text) {
    size_t len;
    char *log = cli_file_bytes(SERVER_LOG, &len);
    bool is_found = log != NULL && memmem(log, len, text, strlen(text)) != NULL;
    free(log);
    return is_found;
}

static void quote_end(const char *path, struct text *out) {
    const char *password = sim_private_server_password();
    struct sim_secrets *secrets = sim_secrets_new();
    size_t len = 0;
    char *log = cli_file_bytes(path, &len);
    sim_secrets_add(secrets, "password", password, strlen(password), false);
    if (log != NULL) {
        size_t from = len;
        for (int lines = 0; from > 0 && (lines += log[from - 1] == '\n') <= QUOTED_LINES;) {
            from--;
        }
        sim_secrets_mask(secrets, log + from, len - from);
        for (text_view rest = {log + from, len - from}; rest.len > 0;) {
            text_view line = text_cut(&rest, '\n');
            text_format(out, "%s%.*s", line.len > 0 ? "\n  " : "", TEXT_ARG(line));
        }
    }
    sim_secrets_free(secrets);
    free(log);
}

/* Until it has ended, or the server has logged `ready`, which may be NULL. False: neither. */
static bool await_program(pid_t pid, const char *ready) {
    int64_t deadline = sim_real_time_ms() + LIMIT_S * INT64_C(1000);
    while (!sim_child_is_dead(pid) && (ready == NULL || !sim_server_has_logged(ready))) {
        if (!is_needed_after(POLL_MS) || sim_real_time_ms() > deadline) {
            return false;
        }
    }
    return true;
}

/* Returns its wait status. */
static int stop(const struct sim_recipe *recipe, pid_t pid) {
    kill(pid, recipe->stop_signal);
    for (int waited = 0; waited < STOP_MS && !sim_child_is_dead(pid); waited += POLL_MS) {
        poll(NULL, 0, POLL_MS);
    }
    return sim_child_end(pid);
}

static bool fail(const char *command, bool has_ended, const char *log, struct text *error) {
    text_format(error, "%.*s ", (int)strcspn(command, " "), command);
    if (has_ended) {
        text_add(error, "failed");
    } else {
        text_format(error, "was interrupted, or took more than %d s", LIMIT_S);
    }
    quote_end(log, error);
    return false;
}

static bool run(const struct sim_private_server *server, const char *command, int input, int result,
                struct text *error) {
    pid_t pid = start(server, command, input, result, COMMAND_LOG, error);
    if (input > 0) {
        close(input);
    }
    if (pid == 0) {
        return false;
    }
    bool has_ended = await_program(pid, NULL);
    return (stop(server->recipe, pid) == 0 && has_ended) ||
           fail(command, has_ended, COMMAND_LOG, error);
}

bool sim_server_run(const struct sim_private_server *server, const char *command, int input,
                    struct text *error) {
    return run(server, command, input, -1, error);
}

char *sim_server_output(const struct sim_private_server *server, const char *command,
                        struct text *error) {
    size_t len;
    int result = open(COMMAND_OUTPUT, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (result < 0) {
        text_format(error, "cannot write in %s: %s", server->folder, strerror(errno));
        return NULL;
    }
    bool good = run(server, command, 0, result, error);
    close(result);
    return good ? cli_file_bytes(COMMAND_OUTPUT, &len) : NULL;
}

bool sim_server_start(struct sim_private_server *server, struct text *error) {
    const struct sim_recipe *recipe = server->recipe;
    server->pid = start(server, recipe->serve, 0, -1, SERVER_LOG, error);
    if (server->pid == 0) {
        return false;
    }
    bool is_in_time = await_program(server->pid, recipe->ready);
    if (is_in_time && !sim_child_is_dead(server->pid)) {
        return true;
    }
    sim_server_stop(server);
    return fail(recipe->serve, is_in_time, SERVER_LOG, error);
}

void sim_server_await_end(const struct sim_private_server *server) {
    while (is_needed_after(IDLE_POLL_MS) && !sim_child_is_dead(server->pid)) {
    }
    if (is_terminated == 0 && sim_child_is_dead(server->pid)) {
        struct text log = {0};
        quote_end(SERVER_LOG, &log);
        fprintf(stderr, "waggle: the private %s has ended unexpectedly%s\n", server->recipe->title,
                text_terminate(&log));
        text_free(&log);
    }
}

void sim_server_stop(struct sim_private_server *server) {
    if (server->pid != 0) {
        stop(server->recipe, server->pid);
    }
    server->pid = 0;
}
