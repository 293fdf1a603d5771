/* See file_watch.h. It uses the user notifications of seccomp, which need Linux 5.5. */
#include "sim/sinks/file_faults/file_watch.h"

#include "sim/os/descriptors.h"
#include "sim/sinks/file_faults/syscall_table.h"

#include <errno.h>
#include <linux/seccomp.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

/* Of Linux 6.6: both sides stay on one processor, which makes a call several times as fast. */
#define SET_FLAGS _IOW('!', 4, uint64_t)
#define SYNC_WAKE_UP 1ul

pid_t sim_file_watch_fork(struct sim_file_watch *watch) {
    int ends[2];
    watch->fd = -1;
    if (!sim_syscall_listeners_work() ||
        socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        return fork();
    }
    pid_t pid = fork();
    int listener = pid == 0 ? sim_syscall_listener_install() : -1;
    if (listener >= 0) {
        sim_descriptor_send(ends[1], listener);
        close(listener);
    }
    close(ends[1]);
    if (pid > 0 && (watch->fd = sim_descriptor_receive(ends[0])) >= 0) {
        ioctl(watch->fd, SET_FLAGS, SYNC_WAKE_UP);
    }
    close(ends[0]);
    return pid;
}

/* Most calls write to the sink or to a socket, and need no decoding. */
static bool is_plainly_harmless(const struct sim_file_watch *watch, pid_t tid,
                                const struct sim_syscall *call) {
    const struct sim_syscall_row *row = sim_syscall_row(call->number);
    char link[64], path[PATH_MAX];
    if (row == NULL || row->form != SIM_SYS_WRITE) {
        return false;
    }
    snprintf(link, sizeof link, "/proc/%d/fd/%d", (int)tid, (int)call->args[row->fd - 1]);
    ssize_t len = readlink(link, path, sizeof path);
    size_t folder_len = strlen(watch->folder);
    return len > 0 && (path[0] != '/' || ((size_t)len > folder_len && path[folder_len] == '/' &&
                                          memcmp(path, watch->folder, folder_len) == 0));
}

static bool is_protected(struct sim_file_watch *watch, pid_t tid, const struct sim_syscall *call) {
    struct sim_file_operation operation;
    struct sim_file_access accesses[SIM_ACCESSES_MAX];
    if (is_plainly_harmless(watch, tid, call)) {
        return false;
    }
    if (sim_file_accesses_need_operation(call)) {
        sim_file_decode(tid, call, watch->folder, &watch->fdinfo, &operation);
    }
    size_t count = sim_file_accesses(tid, call, &operation, accesses);
    for (size_t i = 0; i < count; i++) {
        if (watch->protects(watch->ctx, &accesses[i])) {
            return true;
        }
    }
    return false;
}

void sim_file_watch_serve(struct sim_file_watch *watch) {
    struct seccomp_notif request = {0};
    if (ioctl(watch->fd, SECCOMP_IOCTL_NOTIF_RECV, &request) != 0) {
        return; /* its thread has been interrupted */
    }
    struct sim_syscall call = {.number = request.data.nr};
    for (size_t i = 0; i < sizeof call.args / sizeof call.args[0]; i++) {
        call.args[i] = request.data.args[i];
    }
    bool fails = is_protected(watch, (pid_t)request.pid, &call);
    struct seccomp_notif_resp response = {.id = request.id,
                                          .error = fails ? -EACCES : 0,
                                          .flags = fails ? 0 : SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    ioctl(watch->fd, SECCOMP_IOCTL_NOTIF_SEND, &response);
}
