/* Waggle is not built with sanitizers, plugins may be. Their runtime goes into LD_PRELOAD, which
 * workers and the processes of isolated exporters inherit. */
#include "sim/sweep/preload.h"

#include "exporters/loader/private_copy.h"
#include "sim/base/exit_codes.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/evidence/native_frames.h"
#include "sim/os/child_process.h"
#include "sim/os/files.h"
#include "sim/run/sanitizer.h"
#include "sim/world/spec/upgrades.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define LEAK_SANITIZER "liblsan.so.0"

bool cli_plugin_names(const char *path, const char *symbol) {
    struct stat info;
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0) {
        return false;
    }
    size_t size = fstat(fd, &info) == 0 ? (size_t)info.st_size : 0;
    void *bytes = mmap(NULL, size, PROT_READ, MAP_PRIVATE, fd, 0);
    close(fd);
    if (bytes == MAP_FAILED) {
        return false;
    }
    bool found = memmem(bytes, size, symbol, strlen(symbol) + 1) != NULL;
    munmap(bytes, size);
    return found;
}

void cli_prepend_variable(const char *name, const char *value) {
    const char *old = getenv(name);
    char *text = cli_text("%s%s%s", value, old == NULL ? "" : ":", old == NULL ? "" : old);
    setenv(name, text, 1);
    free(text);
}

/* Asks the dynamic linker for a library with `part` in its name among those that it would load
 * for `object`, with `preloaded` before them; that one goes into LD_PRELOAD. */
static bool preload_library(const char *object, const char *preloaded, const char *part) {
    char *preload = cli_text("LD_PRELOAD=%s", preloaded);
    const char *argv[] = {"env", "LSAN_OPTIONS=detect_leaks=0", preload, "ldd", object, NULL};
    char *list = sim_child_output("env", argv), *rest = list;
    bool found = false;
    for (char *line; !found && (line = strsep(&rest, "\n")) != NULL;) {
        char *path = strchr(line, '/'), *end = strstr(line, " (0x");
        found = path != NULL && end != NULL && strstr(strrchr(line, '/'), part) != NULL;
        if (found) {
            *end = '\0';
            cli_prepend_variable("LD_PRELOAD", path);
        }
    }
    free(list);
    free(preload);
    return found;
}

static int start_anew(void) {
    char **words = NULL, self[PATH_MAX];
    size_t count = 0;
    FILE *in = fopen("/proc/self/cmdline", "re");
    for (bool more = in != NULL; more; count++) {
        char *word = NULL;
        size_t room = 0;
        more = getdelim(&word, &room, '\0', in) > 0;
        words = sim_must_realloc(words, (count + 1) * sizeof *words);
        words[count] = more ? word : NULL;
    }
    /* Each broker has a copy of the plugin, and libFuzzer comes before the runtime. */
    cli_prepend_variable("ASAN_OPTIONS", "detect_odr_violation=0:verify_asan_link_order=0");
    cli_prepend_variable("LSAN_OPTIONS", "leak_check_at_exit=0");
    cli_prepend_variable("UBSAN_OPTIONS", "print_stacktrace=1");
    cli_prepend_variable("UBSAN_OPTIONS", SIM_FRAME_FORMAT_OPTION);
    cli_prepend_variable("LSAN_OPTIONS", SIM_FRAME_FORMAT_OPTION);
    cli_prepend_variable("ASAN_OPTIONS", SIM_FRAME_FORMAT_OPTION);
    fflush(NULL);
    if (words != NULL && realpath("/proc/self/exe", self) != NULL) {
        execv(self, words);
    }
    fprintf(stderr, "waggle: cannot restart with a sanitizer: %s\n", strerror(errno));
    free(words);
    return CLI_INTERNAL;
}

static int start_with_runtime_of(const char *plugin) {
    preload_library(plugin, "", "libstdc++"); /* the runtime looks for `throw` at its start */
    if (preload_library(plugin, "", "asan")) {
        return start_anew();
    }
    fprintf(stderr,
            "waggle: %s is built with AddressSanitizer, whose runtime is not found: with clang, "
            "link it with -shared-libasan -Wl,-rpath,$(clang -print-runtime-dir)\n",
            plugin);
    return CLI_FOREIGN;
}

int cli_preload_sanitizer(const struct cli_selection *selection) {
    const char *sanitized = NULL;
    bool leaks = false;
    for (uint32_t i = 0; i < selection->count; i++) {
        const struct sim_scenario *scenario = selection->scenarios[i];
        for (uint32_t k = 0; sim_build_at(scenario, k) != NULL; k++) {
            const char *path = sim_build_at(scenario, k)->path;
            sanitized = path != NULL && cli_plugin_names(path, "__asan_init") ? path : sanitized;
            leaks = leaks || (path != NULL && scenario->checks_leaks != 0);
        }
    }
    if ((sanitized == NULL && !leaks) || getenv(WG_COPIES_VARIABLE) != NULL) {
        return CLI_OK;
    }
    if (sim_sanitizer_is_loaded() && !leaks) {
        return CLI_OK;
    }
    setenv(WG_COPIES_VARIABLE, WG_COPIES_STAY, 1);
    if (sim_sanitizer_is_loaded()) {
        return CLI_OK;
    }
    if (sanitized != NULL) {
        return start_with_runtime_of(sanitized);
    }
    if (preload_library("/bin/sh", LEAK_SANITIZER, LEAK_SANITIZER)) {
        cli_prepend_variable("LSAN_OPTIONS", "malloc_context_size=6");
        return start_anew();
    }
    fputs("waggle: leak detection is off: " LEAK_SANITIZER " is missing (liblsan0)\n", stderr);
    return CLI_OK;
}

/* LeakSanitizer ignores a leak whose caller it cannot find. Without AddressSanitizer, its fast
 * unwinder finds none on the stack of a call that may wait (call_stack.h). */
bool cli_leak_check_needs_setup(void) {
    return sim_sanitizer_is_loaded() && sim_address_sanitizer_init == NULL;
}

void cli_prepare_leak_check(void) {
    if (cli_leak_check_needs_setup()) {
        cli_prepend_variable("LSAN_OPTIONS", "fast_unwind_on_malloc=0");
    }
}

bool cli_can_find_leaks(void) {
    int status = 1;
    pid_t child = sim_sanitizer_is_loaded() ? fork() : -1;
    if (child == 0) {
        close(STDERR_FILENO);
        sim_sanitizer_find_leaks();
        _exit(0);
    }
    return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}
