/* Attaches the hook to its shared memory in a program. */
#include "exporters/clock-hook/hook.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* It may replace itself with the exporter. A script's process has the name of its interpreter. */
static bool is_launcher(void) {
    static const char *const names[] = {"env", "sh", "bash", "dash", "nice", "stdbuf"};
    bool is_named = false;
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        is_named = is_named || strcmp(program_invocation_short_name, names[i]) == 0;
    }
    return is_named;
}

/* Go reads clocks and sleeps without the C library. Only the first object is the program. */
static int find_go_note(struct dl_phdr_info *object, size_t size, void *ret_is_go) {
    static const char note[] = "\4\0\0\0Go\0"; /* the type of its build ID, and the owner */
    (void)size;
    for (int i = 0; i < object->dlpi_phnum; i++) {
        const ElfW(Phdr) *part = &object->dlpi_phdr[i];
        const void *start = (const void *)(object->dlpi_addr + part->p_vaddr);
        *(bool *)ret_is_go |=
            part->p_type == PT_NOTE && memmem(start, part->p_memsz, note, sizeof note) != NULL;
    }
    return 1;
}

static struct wg_clock_shared *map(const char *path) {
    int fd = open(path, O_RDWR | O_CLOEXEC);
    if (fd < 0) {
        return NULL;
    }
    void *memory =
        mmap(NULL, sizeof(struct wg_clock_shared), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    close(fd);
    return memory != MAP_FAILED ? memory : NULL;
}

__attribute__((constructor)) static void attach(void) {
    const char *path = getenv(WG_CLOCK_FILE);
    struct wg_clock_shared *shared = path != NULL ? map(path) : NULL;
    if (shared == NULL) {
        return;
    }
    bool is_java = dlsym(RTLD_DEFAULT, "JLI_Launch") != NULL;
    bool is_python = dlsym(RTLD_DEFAULT, "Py_IsInitialized") != NULL;
    bool is_go = false, has_runtime = is_java || is_python;
    bool comes_before = !has_runtime && (shared->awaits_runtime || is_launcher());
    dl_iterate_phdr(find_go_note, &is_go);
    if (!comes_before) {
        unsetenv(WG_CLOCK_FILE);
        unsetenv("LD_PRELOAD"); /* its children may have a sanitizer, or another C library */
    }
    if (comes_before || is_go || shared->parent != getppid()) {
        munmap(shared, sizeof *shared);
        return;
    }
    shared->is_native = !is_java;
    shared->is_python = is_python;
    hook_attach(shared, true);
}
