/* See debugger.h. */
#include "exporters/loader/debugger.h"

#include "exporters/loader/launch.h"

#include <arpa/inet.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define COMMAND_VARIABLE "WAGGLE_DEBUGGING_PID"
#define FIRST_PORT 5005 /* the default of most IDEs */
#define PORTS 100

/* A JVM does not listen while a debugger is attached, but needs its port again afterwards. */
static pid_t owners[PORTS];

void wg_debugger_enable(void) {
    char pid[24];
    snprintf(pid, sizeof pid, "%ld", (long)getpid());
    setenv(COMMAND_VARIABLE, pid, 1);
}

bool wg_debugger_is_enabled(void) {
    const char *pid = getenv(COMMAND_VARIABLE);
    return pid != NULL && strtol(pid, NULL, 10) == getppid();
}

static bool can_bind(uint16_t port) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
    int on = 1, fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) {
        return false;
    }
    inet_pton(AF_INET, WG_LAUNCH_DEBUG_HOST, &address.sin_addr);
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    bool is_free = bind(fd, (struct sockaddr *)&address, sizeof address) == 0;
    close(fd);
    return is_free;
}

uint16_t wg_debugger_free_port(void) {
    for (int i = 0; i < PORTS; i++) {
        uint16_t port = (uint16_t)(FIRST_PORT + i);
        if ((owners[i] == 0 || kill(owners[i], 0) != 0) && can_bind(port)) {
            return port;
        }
    }
    return 0;
}

void wg_debugger_announce(uint16_t port, pid_t pid, const char *exporter) {
    owners[port - FIRST_PORT] = pid;
    fprintf(stderr, "waggle: exporter %s waits for a Java debugger at %s:%u\n", exporter,
            WG_LAUNCH_DEBUG_HOST, port);
}
