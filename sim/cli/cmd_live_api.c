/* `waggle live-api`: one run whose management API answers over HTTP. The socket is opened here, so
 * that clients may come at once; who serves it is the worker that runs the scenario. */
#include "sim/cli/cmd_run.h"
#include "sim/cli/live/channel.h"
#include "sim/os/http_door.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define BACKLOG 64
#define STEP "1000000000"

static const struct cli_option options[] = {
    {"seed", 0, "S", "Seed of the run (default: the scenario's first seed)", CLI_ON_SELECTION},
    {"port", 0, "P", "Port to serve the API on, up to 65535 (default: a free port)", CLI_ON_SERVER},
    {"host", 0, "ADDRESS", "Address to listen on (default: 127.0.0.1)", CLI_ON_SERVER},
    {"socket", 0, "FD",
     "Serve this inherited socket instead of HTTP; the library of waggle/harness.h uses it",
     CLI_ON_SERVER},
    {"step", 0, "D|real",
     "Virtual time between a response and the next request (default: 1s); real: the elapsed wall "
     "time", CLI_ON_SERVER},
    {"run-timeout", 0, "D",
     "Report a hang if virtual time does not advance for this much wall time (default: 30s)",
     CLI_ON_EXECUTION},
    {"format", 0, "human|json|ndjson",
     "Format of the result, which is printed after the API's address", CLI_ON_OUTPUT},
    {"no-foreign-code", 0, NULL, "Reject scenarios that load user-supplied code", CLI_ON_EXECUTION},
    {"out", 0, "DIR", "Run directory (default: waggle-out/<time>-<process>)", CLI_ON_OUTPUT},
};

struct arguments {
    struct cli_run_arguments run;
    uint64_t port, socket; /* socket 0 = none */
    const char *host;
    char step[24];
};

static bool complain(const struct cli_option *option, const char *value) {
    cli_usage_error("--%s takes %s, not %s: %s", option->name, option->argument, value,
                    option->help);
    return false;
}

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    int64_t step = 0;
    if (option != NULL && strcmp(option->name, "port") == 0) {
        return cli_parse_u64(value, UINT16_MAX, &arguments->port) || complain(option, value);
    }
    if (option != NULL && strcmp(option->name, "socket") == 0) {
        return (cli_parse_u64(value, INT16_MAX, &arguments->socket) &&
                arguments->socket > STDERR_FILENO) ||
               complain(option, value);
    }
    if (option != NULL && strcmp(option->name, "host") == 0) {
        arguments->host = value;
        return true;
    }
    if (option != NULL && strcmp(option->name, "step") == 0) {
        bool good = strcmp(value, "real") == 0 || cli_parse_duration(value, &step);
        snprintf(arguments->step, sizeof arguments->step, "%lld", (long long)step);
        return good || complain(option, value);
    }
    return cli_run_take(&arguments->run, option, value);
}

/* --- the socket ------------------------------------------------------------------------------- */

union address {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

/* Names but `localhost` are not looked up. */
static bool read_host(const char *host, uint16_t port, union address *ret_address) {
    *ret_address = (union address){.v4 = {.sin_family = AF_INET, .sin_port = htons(port)}};
    host = strcmp(host, "localhost") == 0 ? "127.0.0.1" : host;
    if (inet_pton(AF_INET, host, &ret_address->v4.sin_addr) == 1) {
        return true;
    }
    *ret_address = (union address){.v6 = {.sin6_family = AF_INET6, .sin6_port = htons(port)}};
    return inet_pton(AF_INET6, host, &ret_address->v6.sin6_addr) == 1;
}

/* A socket that listens, or -1 after a message. */
static int listen_on(const char *host, uint16_t port, union address *address) {
    int yes = 1;
    bool v4 = address->any.sa_family == AF_INET;
    socklen_t size = v4 ? sizeof address->v4 : sizeof address->v6;
    int fd = socket(address->any.sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) == 0 &&
        bind(fd, &address->any, size) == 0 && listen(fd, BACKLOG) == 0 &&
        getsockname(fd, &address->any, &size) == 0) {
        return fd;
    }
    cli_usage_error("cannot listen on %s, port %u: %s", host, port, strerror(errno));
    if (fd >= 0) {
        close(fd);
    }
    return -1;
}

static int serve(const struct cli *cli, struct arguments *arguments,
                 const struct cli_selection *selection) {
    union address address;
    char text[INET6_ADDRSTRLEN] = "";
    if (!read_host(arguments->host, (uint16_t)arguments->port, &address)) {
        return cli_usage_error("--host takes an address, not %s", arguments->host);
    }
    if (!live_is_loopback(&address.any)) {
        fprintf(stderr,
                "waggle: warning: anyone who can reach %s can control this run; there is no "
                "authentication\n",
                arguments->host);
    }
    int fd = listen_on(arguments->host, (uint16_t)arguments->port, &address);
    if (fd < 0) {
        return CLI_USAGE;
    }
    bool v4 = address.any.sa_family == AF_INET;
    inet_ntop(address.any.sa_family,
              v4 ? (void *)&address.v4.sin_addr : (void *)&address.v6.sin6_addr, text, sizeof text);
    printf(v4 ? "http://%s:%u/actuator\n" : "http://[%s]:%u/actuator\n", text,
           ntohs(v4 ? address.v4.sin_port : address.v6.sin6_port));
    fflush(stdout);
    arguments->run.live_socket = fd;
    return cli_run_selection(cli, &arguments->run, selection);
}

static int serve_socket(const struct cli *cli, struct arguments *arguments,
                        const struct cli_selection *selection) {
    struct sockaddr_storage address = {0};
    socklen_t size = sizeof address;
    int fd = (int)arguments->socket;
    if (getpeername(fd, (struct sockaddr *)&address, &size) != 0 || address.ss_family != AF_UNIX ||
        fcntl(fd, F_SETFD, FD_CLOEXEC) != 0) {
        return cli_usage_error("--socket takes the descriptor of a connected Unix socket");
    }
    arguments->run.live_socket = fd;
    arguments->run.shrink_ns = 0; /* the next test is waiting */
    return cli_run_selection(cli, &arguments->run, selection);
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct arguments *arguments = calloc(1, sizeof *arguments);
    struct cli_selection selection = {0};
    const char *why = "";
    int status;
    if (arguments == NULL) {
        abort();
    }
    cli_run_defaults(&arguments->run);
    arguments->host = "127.0.0.1";
    strcpy(arguments->step, STEP);
    if (cli_parse(&cli_command_live_api, argc, argv, take, arguments, &status)) {
        struct cli_run_arguments *run = &arguments->run;
        run->live_step = arguments->step;
        run->jobs = 1;
        run->quiet = true;
        if (run->seed_source == CLI_SEEDS_OF_PROFILE) {
            run->seed_source = CLI_SEEDS_BY_INDEX; /* number 0 alone */
        }
        status = run->path_count != 1 ? cli_usage_error("live-api takes one scenario")
                 : arguments->socket != 0 || http_door_is_there(&why)
                     ? cli_select(run->paths, 1, &selection)
                     : cli_usage_error("%s", why);
        if (status == CLI_OK && selection.count != 1) {
            status = cli_usage_error("live-api takes one scenario, %s has %u", run->paths[0],
                                     selection.count);
        }
        if (status == CLI_OK && selection.scenarios[0]->any_moment > 0) {
            status = cli_usage_error("live-api cannot use `anyMoment`, which would also move the "
                                     "recorded requests; use ranges in `at`");
        }
        if (status == CLI_OK) {
            status = (arguments->socket != 0 ? serve_socket : serve)(cli, arguments, &selection);
        }
    }
    cli_selection_done(&selection);
    free(arguments);
    return status;
}

const struct cli_command cli_command_live_api = {
    "live-api",
    "SCENARIO",
    "Run a scenario and serve its management API over HTTP",
    options,
    sizeof options / sizeof options[0],
    run};
