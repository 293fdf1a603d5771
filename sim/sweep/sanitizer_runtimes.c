/* See sanitizer_runtimes.h. */
#include "sim/sweep/sanitizer_runtimes.h"

#include "reports/phrase.h"
#include "sim/base/memory.h"
#include "sim/os/child_process.h"
#include "sim/os/elf_symbols.h"
#include "sim/os/files.h"
#include "sim/os/llvm_tools.h"

#include <stdlib.h>
#include <sys/utsname.h>

#define LINK_ADVICE "with clang, link it with -shared-libsan -Wl,-rpath,$(clang -print-runtime-dir)"

static const struct {
    const char *name, *symbol;
    const char *in_gcc, *in_clang; /* how the names of the runtime's files begin */
} sanitizers[SIM_SANITIZERS] = {
    {"AddressSanitizer", "__asan_init", "libasan.", "libclang_rt.asan"},
    {"UndefinedBehaviorSanitizer", "__ubsan_handle_*", "libubsan.", "libclang_rt.ubsan_standalone"},
    {"ThreadSanitizer", "__tsan_init", "libtsan.", "libclang_rt.tsan"},
    {"MemorySanitizer", "__msan_init", NULL, NULL}};

/* --- libraries -------------------------------------------------------------------------------- */

/* With `option` -r, it also lists undefined symbols. NULL if it fails. */
static char *run_ldd(const char *object, const char *preloaded, const char *option) {
    char *preload = cli_text("LD_PRELOAD=%s", preloaded);
    const char *argv[] = {"env", "LSAN_OPTIONS=detect_leaks=0", preload, "ldd", option, object,
                          NULL};
    char *list = sim_child_output("env", argv);
    free(preload);
    return list;
}

/* The next path in the output of ldd, which is cut into pieces. NULL at its end. */
static const char *next_library(char **rest) {
    for (char *line; (line = strsep(rest, "\n")) != NULL;) {
        char *arrow = strstr(line, " => "), *end = strstr(line, " (0x");
        char *path = arrow != NULL ? arrow + strlen(" => ") : line + strspn(line, "\t ");
        if (end != NULL && end > path) {
            *end = '\0';
            if (strchr(path, '/') != NULL) {
                return path;
            }
        }
    }
    return NULL;
}

char *sim_find_library(const char *object, const char *preloaded, const char *part) {
    char *list = run_ldd(object, preloaded, "--"), *rest = list, *found = NULL;
    for (const char *path; found == NULL && (path = next_library(&rest)) != NULL;) {
        found = strstr(basename(path), part) != NULL ? sim_must_copy(path) : NULL;
    }
    free(list);
    return found;
}

static void add_file(struct sim_sanitized *all, const char *file) {
    for (size_t i = 0; i < SIM_SANITIZERS; i++) {
        if (all->files[i] == NULL && sim_file_imports(file, sanitizers[i].symbol)) {
            all->files[i] = sim_must_copy(file);
            all->plugins[i] = all->latest;
        }
    }
}

void sim_sanitized_add(struct sim_sanitized *all, const char *plugin) {
    if (all->latest != NULL && strcmp(all->latest, plugin) == 0) {
        return;
    }
    all->latest = plugin;
    add_file(all, plugin);
    char *list = sim_is_special_file(plugin) ? NULL : run_ldd(plugin, "", "--"), *rest = list;
    for (const char *library; (library = next_library(&rest)) != NULL;) {
        add_file(all, library);
    }
    free(list);
}

void sim_sanitized_done(struct sim_sanitized *all) {
    for (size_t i = 0; i < SIM_SANITIZERS; i++) {
        free(all->files[i]);
    }
    *all = (struct sim_sanitized){0};
}

/* --- runtimes --------------------------------------------------------------------------------- */

/* clang links a shared object with its runtime only with -shared-libsan. */
static char *runtime_of_compiler(const char *file, const char *name) {
    struct sim_llvm_tool tool = sim_llvm_tool("clang", file);
    const char *clang = tool.name;
    struct utsname system;
    uname(&system);
    struct wg_phrase files[] = {wg_phrase("-print-file-name=%s-%s.so", name, system.machine),
                                wg_phrase("-print-file-name=%s.so", name)};
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        char *path = sim_child_output(clang, (const char *[]){clang, files[i].text, NULL});
        if (path != NULL && path[0] == '/') {
            path[strcspn(path, "\n")] = '\0';
            return path;
        }
        free(path);
    }
    return NULL;
}

static bool starts(const char *runtime) {
    char *preload = cli_text("LD_PRELOAD=%s", runtime);
    const char *argv[] = {"env", "LSAN_OPTIONS=detect_leaks=0", preload, "env", NULL};
    char *output = sim_child_output("env", argv);
    bool has_started = output != NULL;
    free(output);
    free(preload);
    return has_started;
}

/* A sanitizer's function that the plugin needs and the runtime lacks. Empty = none. */
static struct wg_phrase missing_in(const char *runtime, const char *plugin) {
    static const char words[] = "undefined symbol: ";
    struct wg_phrase missing = {""};
    char *list = run_ldd(plugin, runtime, "-r"), *rest = list;
    for (const char *line; missing.text[0] == '\0' && (line = strsep(&rest, "\n")) != NULL;) {
        const char *name = strncmp(line, words, strlen(words)) == 0 ? line + strlen(words) : "";
        if (strncmp(name, "__", 2) == 0 && strstr(name, "san_") != NULL) {
            missing = wg_phrase("%.*s", (int)strcspn(name, "\t ,"), name);
        }
    }
    free(list);
    return missing;
}

/* The handlers of -fsanitize-minimal-runtime have a runtime of their own. */
static char *unlinked_runtime(const char *plugin, const char *file, enum sim_sanitizer sanitizer) {
    char *runtime = runtime_of_compiler(file, sanitizers[sanitizer].in_clang);
    if (runtime == NULL || sanitizer != SIM_UNDEFINED ||
        strstr(missing_in(runtime, plugin).text, "_minimal") == NULL) {
        return runtime;
    }
    free(runtime);
    return runtime_of_compiler(file, "libclang_rt.ubsan_minimal");
}

/* Why the runtime cannot be used, with the remedy; or NULL. To be freed. */
static char *problem_of(const char *runtime, const char *plugin) {
    if (runtime == NULL) {
        return sim_must_copy("its runtime is not found: " LINK_ADVICE);
    }
    if (!starts(runtime)) {
        return cli_text("no program can start here with its runtime %s: check the sanitizer's "
                        "options and `ulimit -v`, or build with another compiler or version",
                        runtime);
    }
    struct wg_phrase missing = missing_in(runtime, plugin);
    return missing.text[0] == '\0'
               ? NULL
               : cli_text("the runtime %s is of another compiler or version, and lacks %s: "
                          "build all with one compiler, and " LINK_ADVICE,
                          runtime, missing.text);
}

char *sim_find_runtime(const struct sim_sanitized *all, enum sim_sanitizer sanitizer) {
    const char *plugin = all->plugins[sanitizer], *file = all->files[sanitizer];
    char *of_gcc = NULL, *runtime = NULL, *problem;
    if (sanitizers[sanitizer].in_gcc != NULL) {
        of_gcc = sim_find_library(plugin, "", sanitizers[sanitizer].in_gcc);
        runtime = sim_find_library(plugin, "", sanitizers[sanitizer].in_clang);
    }
    if (sanitizer == SIM_MEMORY) {
        problem = sim_must_copy("Waggle does not support it, because every library of the process "
                                "would need it too: build with -fsanitize=address,undefined");
    } else if (of_gcc != NULL && runtime != NULL) {
        problem = cli_text("both %s and %s would be loaded: build the exporter and its libraries "
                           "with one compiler",
                           basename(of_gcc), basename(runtime));
    } else {
        runtime = runtime != NULL  ? runtime
                  : of_gcc != NULL ? sim_must_copy(of_gcc)
                                   : unlinked_runtime(plugin, file, sanitizer);
        problem = problem_of(runtime, plugin);
    }
    if (problem != NULL) {
        fprintf(stderr, "waggle: %s is built with %s, but %s\n", file, sanitizers[sanitizer].name,
                problem);
        free(runtime);
        runtime = NULL;
    }
    free(problem);
    free(of_gcc);
    return runtime;
}
