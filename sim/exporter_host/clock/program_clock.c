/* Gives a process the clock hook, and moves its clocks (program_clock.h). */
#include "sim/exporter_host/clock/program_clock.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/os/files.h"
#include "sim/os/real_time.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define SHARED_NAME "waggle-clock-memory"
#define SWITCH "WAGGLE_CLOCK_JUMPS"
#define MAPS_MAX (4u << 20)

enum { HEAD_BYTES = 4096 };

/* --- which programs get it -------------------------------------------------------------------- */

/* The start of the file that `exec` would find. False if it cannot be read. */
static bool read_head(const char *command, const char *folder, char head[static HEAD_BYTES]) {
    const char *path = getenv("PATH");
    text_view rest = text_of(command[0] == '/'              ? "/"
                             : strchr(command, '/') != NULL ? (folder != NULL ? folder : ".")
                             : path != NULL                 ? path
                                                            : "/bin:/usr/bin");
    bool is_read = false;
    while (rest.len > 0 && !is_read) {
        text_view each = text_cut(&rest, strchr(command, '/') != NULL ? '\0' : ':');
        char *file = cli_text("%.*s/%s", TEXT_ARG(each), command);
        int fd = open(file, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
        is_read = fd >= 0 && read(fd, head, HEAD_BYTES - 1) > 0;
        if (fd >= 0) {
            close(fd);
        }
        free(file);
    }
    return is_read;
}

static bool starts_python(const char *command, const char *head) {
    const char *slash = strrchr(command, '/'), *named = strstr(head, "python");
    return strncmp(slash == NULL ? command : slash + 1, "python", strlen("python")) == 0 ||
           (head[0] == '#' && named != NULL && named < strchrnul(head, '\n'));
}

/* A program with another dynamic linker has another C library, and would refuse to start. */
static bool can_load_hook(const char head[static HEAD_BYTES]) {
    Dl_info linker;
    return strncmp(head, "#!", 2) == 0 ||
           (dladdr((const void *)getauxval(AT_BASE), &linker) != 0 &&
            memmem(head, HEAD_BYTES, linker.dli_fname, strlen(linker.dli_fname) + 1) != NULL);
}

bool sim_program_clocks_are_off(void) {
    const char *inherited = getenv(SWITCH);
    return inherited != NULL && strcmp(inherited, "off") == 0;
}

static bool is_declined(const struct wg_launch *launch) {
    bool declines = sim_program_clocks_are_off();
    for (char **each = launch->variables; each != NULL && *each != NULL; each++) {
        declines = declines || strcmp(*each, SWITCH "=off") == 0 ||
                   strncmp(*each, "LD_PRELOAD=", strlen("LD_PRELOAD=")) == 0;
    }
    return declines;
}

/* --- its files -------------------------------------------------------------------------------- */

static int new_library_file(void) {
    int fd = memfd_create("waggle-clock-hook", MFD_CLOEXEC);
    if (fd >= 0 &&
        write(fd, sim_clock_library, sim_clock_library_size) != (ssize_t)sim_clock_library_size) {
        close(fd);
        return -1;
    }
    return fd;
}

/* In a stack trace, a module that begins with /proc is taken for a copy of a plugin. */
static void pass_file(struct wg_launch *launch, const char *variable, int fd) {
    char path[64];
    snprintf(path, sizeof path, "/./proc/%ld/fd/%d", (long)getpid(), fd);
    wg_launch_prepend(launch, variable, path);
}

static void add_hook(struct sim_program_clock *clock, struct wg_launch *launch,
                     bool awaits_runtime) {
    clock->library_file = new_library_file();
    clock->shared_file = memfd_create(SHARED_NAME, MFD_CLOEXEC);
    clock->stack_file = memfd_create("waggle-stack", MFD_CLOEXEC);
    if (clock->library_file < 0 || clock->shared_file < 0 || clock->stack_file < 0 ||
        ftruncate(clock->shared_file, sizeof *clock->shared) != 0) {
        return;
    }
    void *shared = mmap(NULL, sizeof *clock->shared, PROT_READ | PROT_WRITE, MAP_SHARED,
                        clock->shared_file, 0);
    if (shared != MAP_FAILED) {
        clock->shared = shared;
        clock->shared->parent = getpid();
        clock->shared->awaits_runtime = awaits_runtime;
        if (!awaits_runtime) { /* the hook comes before its runtime */
            wg_launch_prepend(launch, "ASAN_OPTIONS", "verify_asan_link_order=0");
        }
        pass_file(launch, "LD_PRELOAD", clock->library_file);
        pass_file(launch, WG_CLOCK_FILE, clock->shared_file);
        pass_file(launch, "WAGGLE_STACK_FILE", clock->stack_file);
    }
}

struct sim_program_clock *sim_program_clock_new(struct wg_launch *launch, const char *folder,
                                                bool is_java) {
    struct sim_program_clock *clock = sim_must_alloc(sizeof *clock);
    *clock = (struct sim_program_clock){
        .library_file = -1, .shared_file = -1, .stack_file = -1, .is_java = is_java};
    char head[HEAD_BYTES] = "";
    bool can_load = !is_java && read_head(launch->argv[0], folder, head) && can_load_hook(head);
    bool is_runtime = is_java || starts_python(launch->argv[0], head);
    if ((is_runtime || can_load) && !is_declined(launch)) {
        add_hook(clock, launch, is_runtime);
    }
    return clock;
}

void sim_program_clock_unlink(struct sim_program_clock *clock) {
    if (clock == NULL || clock->link == NULL) {
        return;
    }
    *clock->link = clock->next;
    if (clock->next != NULL) {
        clock->next->link = clock->link;
    }
    clock->link = NULL;
}

void sim_program_clock_free(struct sim_program_clock *clock) {
    if (clock == NULL) {
        return;
    }
    sim_program_clock_unlink(clock);
    if (clock->shared != NULL) {
        munmap(clock->shared, sizeof *clock->shared);
    }
    const int files[] = {clock->library_file, clock->shared_file, clock->stack_file};
    for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
        if (files[i] >= 0) {
            close(files[i]);
        }
    }
    free(clock);
}

/* --- the running process ---------------------------------------------------------------------- */

bool sim_program_clock_is_attached(struct sim_program_clock *clock) {
    if (clock->shared != NULL && !clock->was_seen_attached) {
        char path[64];
        size_t len;
        snprintf(path, sizeof path, "/proc/%ld/maps", (long)clock->pid);
        char *maps = sim_read_file(path, MAPS_MAX, &len);
        clock->was_seen_attached = maps != NULL && strstr(maps, SHARED_NAME) != NULL;
        free(maps);
    }
    return clock->was_seen_attached;
}

bool sim_program_clock_is_native(const struct sim_program_clock *clock) {
    return clock->shared != NULL && clock->shared->is_native;
}

const struct wg_clock_socket *sim_program_clock_socket(const struct sim_program_clock *clock,
                                                       int fd) {
    const struct wg_clock_socket *socket = &clock->shared->sockets[fd];
    char path[64];
    struct stat status;
    snprintf(path, sizeof path, "/proc/%ld/fd/%d", (long)clock->pid, fd);
    return stat(path, &status) == 0 && status.st_ino == socket->inode ? socket : NULL;
}

int64_t sim_program_clock_now(const struct sim_program_clock *clock) {
    return cli_monotonic_ns() + clock->shared->offset;
}

static bool has_end(const struct wg_clock_wait *wait) {
    int64_t due = wait->due;
    return due != 0 && due != WG_CLOCK_NEVER;
}

const struct wg_clock_wait *sim_program_clock_next_wait(const struct sim_program_clock *clock) {
    const struct wg_clock_shared *shared = clock->shared;
    const struct wg_clock_wait *first = has_end(&shared->timers) ? &shared->timers : NULL;
    for (int i = 0; i < MIN(shared->wait_count, WG_CLOCK_THREADS); i++) {
        const struct wg_clock_wait *each = &shared->waits[i];
        first = has_end(each) && (first == NULL || each->due < first->due) ? each : first;
    }
    return first;
}

/* The kernel would queue further signals, and each costs a traced thread a stop. */
static void signal_once(const struct sim_program_clock *clock, struct wg_clock_wait *wait) {
    pid_t thread = wait->thread;
    if (thread != 0 && atomic_exchange(&wait->woken, thread) != thread &&
        syscall(SYS_tgkill, clock->pid, thread, WG_CLOCK_SIGNAL) != 0) {
        wait->woken = 0;
    }
}

void sim_program_clock_wake(const struct sim_program_clock *clock, enum sim_wake which) {
    struct wg_clock_shared *shared = clock->shared;
    for (int i = 0; i < MIN(shared->wait_count, WG_CLOCK_THREADS); i++) {
        struct wg_clock_wait *wait = &shared->waits[i];
        if (has_end(wait) && wait->offset != shared->offset &&
            (which == SIM_WAKE_ALL || wait->due <= sim_program_clock_now(clock))) {
            signal_once(clock, wait);
        }
    }
    if (has_end(&shared->timers) && (shared->timers.offset != shared->offset ||
                                     shared->timers.due <= sim_program_clock_now(clock))) {
        signal_once(clock, &shared->waits[0]);
    }
}
