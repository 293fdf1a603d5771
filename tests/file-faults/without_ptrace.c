/* Runs a command as a container does whose seccomp profile does not allow ptrace, with --memory
 * only process_vm_readv, or with --seccomp only further filters. */
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

int main(int argc, char **argv) {
    const char *option = argc > 1 ? argv[1] : "";
    unsigned denied = strcmp(option, "--memory") == 0    ? SYS_process_vm_readv
                      : strcmp(option, "--seccomp") == 0 ? SYS_seccomp
                                                         : SYS_ptrace;
    int skipped = denied != SYS_ptrace;
    argc -= skipped;
    argv += skipped;
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, denied, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
    struct sock_fprog filter = {sizeof steps / sizeof steps[0], steps};
    if (argc > 1 && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
        prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0) {
        execvp(argv[1], argv + 1);
    }
    perror("without_ptrace");
    return 127;
}
