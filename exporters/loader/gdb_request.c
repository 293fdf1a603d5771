/* See gdb_request.h. */
#define _GNU_SOURCE /* sigqueue */
#include "exporters/loader/gdb_request.h"

#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

enum { POLL_MS = 10, RELEASE_MS = 10000 };

static bool is_enabled;
static uint32_t *release_flag;

/* 0 if it takes no requests. */
static pid_t command_pid(void) {
    char *value = getenv(WG_GDB_VARIABLE), *file = NULL;
    long pid = value != NULL ? strtol(value, &file, 10) : 0;
    return pid > 0 && file[0] == ':' && access(file + 1, F_OK) == 0 ? (pid_t)pid : 0;
}

bool wg_gdb_is_offered(void) {
    return command_pid() != 0;
}

/* 0 = none. */
static pid_t tracer_pid(void) {
    static const char key[] = "TracerPid:";
    char status[1024] = "";
    int fd = open("/proc/thread-self/status", O_RDONLY | O_CLOEXEC);
    bool is_read = fd >= 0 && read(fd, status, sizeof status - 1) > 0;
    close(fd);
    const char *line = is_read ? strstr(status, key) : NULL;
    return line != NULL ? (pid_t)strtol(line + strlen(key), NULL, 10) : 0;
}

static void request(void *function) {
    pid_t command = is_enabled && tracer_pid() == 0 ? command_pid() : 0;
    if (command == 0) {
        return;
    }
    prctl(PR_SET_PTRACER, (unsigned long)command, 0, 0, 0); /* Yama allows only ancestors */
    bool is_sent = sigqueue(command, WG_GDB_SIGNAL, (union sigval){.sival_ptr = function}) == 0;
    while (is_sent && tracer_pid() == 0 && wg_gdb_is_offered()) {
        poll(NULL, 0, POLL_MS);
    }
}

void wg_gdb_requests_enable(uint32_t *wants_release) {
    is_enabled = true;
    release_flag = wants_release;
}

void wg_gdb_request_at_open(const struct wg_exporter_plugin *plugin) {
    void *function;
    memcpy(&function, &plugin->open, sizeof function);
    request(function);
}

void wg_gdb_request_at_crash(void) {
    bool may_be_held = release_flag != NULL && wg_gdb_is_offered();
    for (int ms = 0; may_be_held && tracer_pid() == getppid() && ms < RELEASE_MS; ms += POLL_MS) {
        __atomic_store_n(release_flag, 1, __ATOMIC_RELAXED);
        poll(NULL, 0, POLL_MS);
    }
    request(NULL);
}
