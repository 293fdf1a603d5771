/* See file_watch.h. It uses the user notifications of seccomp, which need Linux 5.5. */
#include "sim/sinks/file_faults/file_watch.h"

#include "sim/sinks/file_faults/syscall_table.h"

#include <errno.h>
#include <linux/seccomp.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/utsname.h>
#include <unistd.h>

/* Of Linux 6.6: both sides stay on one processor, which makes a call several times as fast. */
#define SET_FLAGS _IOW('!', 4, uint64_t)
#define SYNC_WAKE_UP 1ul

union control {
    struct cmsghdr header;
    char bytes[CMSG_SPACE(sizeof(int))];
};

static void send_descriptor(int socket, int fd) {
    char byte = 0;
    union control control = {.header = {.cmsg_len = CMSG_LEN(sizeof fd),
                                        .cmsg_level = SOL_SOCKET,
                                        .cmsg_type = SCM_RIGHTS}};
    struct msghdr message = {.msg_iov = &(struct iovec){&byte, 1},
                             .msg_iovlen = 1,
                             .msg_control = &control,
                             .msg_controllen = sizeof control};
    memcpy(CMSG_DATA(&control.header), &fd, sizeof fd);
    sendmsg(socket, &message, MSG_NOSIGNAL);
}

static int receive_descriptor(int socket) {
    char byte;
    int fd = -1;
    ssize_t len;
    union control control = {.bytes = {0}};
    struct msghdr message = {.msg_iov = &(struct iovec){&byte, 1},
                             .msg_iovlen = 1,
                             .msg_control = &control,
                             .msg_controllen = sizeof control};
    while ((len = recvmsg(socket, &message, MSG_CMSG_CLOEXEC)) < 0 && errno == EINTR) {
    }
    if (len == 1 && control.header.cmsg_type == SCM_RIGHTS) {
        memcpy(&fd, CMSG_DATA(&control.header), sizeof fd);
    }
    return fd;
}

/* Earlier kernels can hold a call, but cannot let it continue. */
static bool can_continue_calls(void) {
    struct utsname system;
    return uname(&system) == 0 && strverscmp(system.release, "5.5") >= 0;
}

pid_t sim_file_watch_fork(struct sim_file_watch *watch) {
    int ends[2];
    watch->fd = -1;
    if (!can_continue_calls() || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        return fork();
    }
    pid_t pid = fork();
    int listener = pid == 0 ? sim_syscall_listener_install() : -1;
    if (listener >= 0) {
        send_descriptor(ends[1], listener);
        close(listener);
    }
    close(ends[1]);
    if (pid > 0 && (watch->fd = receive_descriptor(ends[0])) >= 0) {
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
