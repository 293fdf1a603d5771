/* Waggle is not built with sanitizers, plugins may be. Their runtime goes into LD_PRELOAD, which
 * workers and the processes of isolated exporters inherit. */
#include "sim/sweep/preload.h"

#include "exporters/loader/private_copy.h"
#include "exporters/process/sanitizer_setup.h"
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
#include <sys/utsname.h>
#include <sys/wait.h>
#include <unistd.h>

static bool file_contains(const char *path, text_view part) {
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
    bool found = memmem(bytes, size, part.ptr, part.len) != NULL;
    munmap(bytes, size);
    return found;
}

bool cli_plugin_names(const char *path, const char *symbol) {
    return file_contains(path, (text_view){symbol, strlen(symbol) + 1});
}

void cli_prepend_variable(const char *name, const char *value) {
    const char *old = getenv(name);
    char *text = cli_text("%s%s%s", value, old == NULL ? "" : ":", old == NULL ? "" : old);
    setenv(name, text, 1);
    free(text);
}

void cli_append_variable(const char *name, const char *value) {
    const char *old = getenv(name);
    char *text = cli_text("%s%s%s", old == NULL ? "" : old, old == NULL ? "" : ":", value);
    setenv(name, text, 1);
    free(text);
}

/* Asks the dynamic linker for a library with `part` in its name among those that it would load
 * for `object`, with `preloaded` before them. To be freed; NULL if there is none. */
static char *find_library(const char *object, const char *preloaded, const char *part) {
    char *preload = cli_text("LD_PRELOAD=%s", preloaded);
    const char *argv[] = {"env", "LSAN_OPTIONS=detect_leaks=0", preload, "ldd", object, NULL};
    char *list = sim_child_output("env", argv), *rest = list, *found = NULL;
    for (char *line; found == NULL && (line = strsep(&rest, "\n")) != NULL;) {
        char *path = strchr(line, '/'), *end = strstr(line, " (0x");
        if (path != NULL && end != NULL && end > path && strstr(strrchr(line, '/'), part) != NULL) {
            found = sim_must(strndup(path, (size_t)(end - path)));
        }
    }
    free(list);
    free(preload);
    return found;
}

/* Takes over `path`, which may be NULL. */
static bool preload(char *path) {
    bool is_found = path != NULL;
    if (is_found) {
        wg_sanitizer_preload(path);
    }
    free(path);
    return is_found;
}

/* gcc links a shared object with its runtime, but clang only with -shared-libsan. */
static char *find_runtime(const char *plugin, const char *part, const char *name_in_clang) {
    struct utsname system;
    char *path = find_library(plugin, "", part);
    if (path == NULL && uname(&system) == 0) {
        char *option =
            cli_text("-print-file-name=libclang_rt.%s-%s.so", name_in_clang, system.machine);
        path = sim_child_output("clang", (const char *[]){"clang", option, NULL});
        free(option);
    }
    if (path == NULL || path[0] != '/') {
        fprintf(stderr,
                "waggle: %s is built with a sanitizer whose runtime (%s) is not found: with clang, "
                "link it with -shared-libsan -Wl,-rpath,$(clang -print-runtime-dir)\n",
                plugin, part);
        free(path);
        return NULL;
    }
    path[strcspn(path, "\n")] = '\0';
    return path;
}

/* Any report has to end the process, and to go where it is read, whatever the user has set. Each
 * broker has a copy of the plugin, and libFuzzer comes before the runtime. */
static void set_options(void) {
    static const char *const variables[] = {"ASAN_OPTIONS", "UBSAN_OPTIONS", "TSAN_OPTIONS"};
    cli_prepend_variable("ASAN_OPTIONS", "detect_odr_violation=0:verify_asan_link_order=0");
    cli_prepend_variable("UBSAN_OPTIONS", "print_stacktrace=1");
    cli_prepend_variable("LSAN_OPTIONS", "leak_check_at_exit=0");
    cli_append_variable("LSAN_OPTIONS", "log_path=stderr:color=never:" SIM_FRAME_FORMAT_OPTION);
    for (size_t i = 0; i < sizeof variables / sizeof *variables; i++) {
        cli_append_variable(variables[i],
                            "halt_on_error=1:log_path=stderr:color=never:" SIM_FRAME_FORMAT_OPTION);
    }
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
    fflush(NULL);
    if (words != NULL && realpath("/proc/self/exe", self) != NULL) {
        execv(self, words);
    }
    fprintf(stderr, "waggle: cannot restart with a sanitizer: %s\n", strerror(errno));
    free(words);
    return CLI_INTERNAL;
}

/* Some shared object that is built with each sanitizer, or NULL. */
struct needs {
    const struct sim_exporter_options *address, *undefined, *thread;
    bool has_shared_object, checks_leaks_here;
};

/* With gcc's -static-libubsan, the plugin contains the runtime, and so the name in its reports. */
static bool needs_undefined_runtime(const char *plugin) {
    return file_contains(plugin, text_of("__ubsan_handle_")) &&
           !cli_plugin_names(plugin, "UndefinedBehaviorSanitizer");
}

static struct needs needs_of(const struct cli_selection *selection) {
    struct needs needs = {0};
    for (uint32_t i = 0; i < selection->count; i++) {
        const struct sim_scenario *scenario = selection->scenarios[i];
        const struct sim_exporter_options *build;
        for (uint32_t k = 0; (build = sim_build_at(scenario, k)) != NULL; k++) {
            if (build->path == NULL || build->program_json != NULL) {
                continue;
            }
            needs.has_shared_object = true;
            needs.checks_leaks_here |= build->isolated == 0 && scenario->checks_leaks != 0;
            needs.address = cli_plugin_names(build->path, "__asan_init") ? build : needs.address;
            needs.thread = cli_plugin_names(build->path, "__tsan_init") ? build : needs.thread;
            needs.undefined = needs_undefined_runtime(build->path) ? build : needs.undefined;
        }
    }
    return needs;
}

/* It cannot follow the simulator from one stack to another (call_stack.h). */
static int offer_thread_sanitizer(const struct needs *needs) {
    if (needs->thread->isolated == 0 || needs->address != NULL) {
        fprintf(stderr,
                "waggle: %s is built with ThreadSanitizer, which needs `isolate: process`, "
                "and no other exporter with AddressSanitizer\n",
                needs->thread->path);
        return CLI_FOREIGN;
    }
    char *runtime = find_runtime(needs->thread->path, "tsan", "tsan");
    bool is_set = runtime != NULL && setenv(WG_THREAD_SANITIZER_VARIABLE, runtime, 1) == 0;
    free(runtime);
    return is_set ? CLI_OK : CLI_FOREIGN;
}

static int start_with_runtimes(const struct needs *needs) {
    if (needs->address != NULL) {
        /* The runtime looks for `throw` at its start. */
        preload(find_library(needs->address->path, "", "libstdc++"));
        return preload(find_runtime(needs->address->path, "asan", "asan")) ? start_anew()
                                                                           : CLI_FOREIGN;
    }
    bool has_runtime = false;
    if (needs->undefined != NULL && needs->thread == NULL) {
        has_runtime = preload(find_runtime(needs->undefined->path, "ubsan", "ubsan_standalone"));
        if (!has_runtime) {
            return CLI_FOREIGN;
        }
    }
    if (needs->checks_leaks_here) {
        bool is_found = preload(find_library("/bin/sh", WG_LEAK_SANITIZER, WG_LEAK_SANITIZER));
        cli_prepend_variable("LSAN_OPTIONS", "malloc_context_size=12");
        has_runtime |= is_found;
    }
    return has_runtime ? start_anew() : CLI_OK;
}

int cli_preload_sanitizer(const struct cli_selection *selection) {
    struct needs needs = needs_of(selection);
    if (!needs.has_shared_object || getenv(WG_COPIES_VARIABLE) != NULL) {
        return CLI_OK;
    }
    set_options();
    if (needs.checks_leaks_here) {
        wg_sanitizer_demand_leak_checks();
    }
    int status = needs.thread != NULL ? offer_thread_sanitizer(&needs) : CLI_OK;
    bool needs_runtime = !sim_sanitizer_is_loaded() && (needs.address || needs.undefined);
    if (status != CLI_OK || (!needs_runtime && !needs.checks_leaks_here)) {
        return status;
    }
    setenv(WG_COPIES_VARIABLE, WG_COPIES_STAY, 1);
    return sim_sanitizer_is_loaded() ? CLI_OK : start_with_runtimes(&needs);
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
