/* See launch.h. */
#define _GNU_SOURCE /* vasprintf, environ */
#include "exporters/loader/launch.h"

#include "exporters/loader/java.h"
#include "sim/base/references.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

__attribute__((format(printf, 2, 3))) static void add(char ***list, const char *format, ...) {
    size_t count = 0;
    va_list arguments;
    while (*list != NULL && (*list)[count] != NULL) {
        count++;
    }
    char **grown = realloc(*list, (count + 2) * sizeof(char *));
    va_start(arguments, format);
    if (grown == NULL || vasprintf(&grown[count], format, arguments) < 0) {
        abort();
    }
    va_end(arguments);
    grown[count + 1] = NULL;
    *list = grown;
}

/* An entry of classPath that ends with a star stands for the JARs of its folder. */
static bool is_readable(const char *path, char *message, size_t size) {
    char file[PATH_MAX];
    size_t len = strlen(path);
    snprintf(file, sizeof file, "%.*s", (int)(len - (len > 0 && path[len - 1] == '*')), path);
    if (access(file, R_OK) != 0) {
        snprintf(message, size, "%s: %s", path, strerror(errno));
        return false;
    }
    return true;
}

static bool add_class_path(char ***argv, const json_t *entries, char *message, size_t size) {
    for (size_t i = 0; i < json_array_size(entries); i++) {
        const char *entry = json_string_value(json_array_get(entries, i));
        if (!is_readable(entry, message, size)) {
            return false;
        }
        add(argv, "%s", entry);
    }
    return true;
}

static bool add_java(char ***argv, const json_t *program, char *message, size_t size) {
    static const char *const flags[] = {
        /* The JVM would print its own messages into the protocol. */
        "-Xlog:disable", "-XX:+DisplayVMOutputToStderr",
        /* Lives are short, and end by a signal that would leave a file of counters behind. */
        "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
        "-Xms32m", "-Xmx1g", "-XX:+ExitOnOutOfMemoryError", "-Duser.timezone=UTC",
        /* Libraries of exporters use what the Java of a broker allows without a warning. */
        "-Dsun.misc.unsafe.memory.access=allow"};
    const char *jar = json_string_value(json_object_get(program, "jarPath"));
    const char *version = json_string_value(json_object_get(program, WG_LAUNCH_ZEEBE_VERSION));
    json_int_t debug_port = json_integer_value(json_object_get(program, WG_LAUNCH_DEBUG_PORT));
    const json_t *class_path = json_object_get(program, "classPath");
    char java[PATH_MAX], host[PATH_MAX], archive[PATH_MAX + 8];
    if ((jar != NULL && !is_readable(jar, message, size)) || !wg_java_find(java, message, size) ||
        !wg_java_find_host(version, host, message, size) ||
        !wg_java_check_host(host, message, size)) {
        return false;
    }
    add(argv, "%s", java);
    for (size_t i = 0; i < COUNT_OF(flags); i++) {
        add(argv, "%s", flags[i]);
    }
    snprintf(archive, sizeof archive, "%s.jsa", host);
    if (access(archive, R_OK) == 0) {
        add(argv, "-XX:SharedArchiveFile=%s", archive);
    }
    if (debug_port != 0) {
        add(argv, "-Dwaggle.debug=true");
        add(argv, "-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,quiet=y,address=%s:%d",
            WG_LAUNCH_DEBUG_HOST, (int)debug_port);
    }
    if (json_is_true(json_object_get(program, WG_LAUNCH_CONCURRENT))) {
        add(argv, "-Dwaggle.concurrent=true");
    }
    if (json_is_true(json_object_get(program, WG_LAUNCH_RESETTABLE))) {
        add(argv, "-Dwaggle.resettable=true");
    }
    const char *natives = json_string_value(json_object_get(program, WG_LAUNCH_NATIVE_FOLDER));
    if (natives != NULL) {
        add(argv, "-Dorg.sqlite.tmpdir=%s", natives);
    }
    add(argv, "-jar");
    add(argv, "%s", host);
    return add_class_path(argv, class_path, message, size);
}

/* Java exporters read variables of their own over their args. One that happens to be set here could
 * send a test to a production server. */
static bool reaches_jars(const char *variable) {
    static const char *const names[] = {"PATH=", "HOME=", "TMPDIR=", "WAGGLE_RUN_ID=",
                                        WG_COVERAGE_FOLDER "=", WG_COVERAGE_OWN_CODE "=",
                                        WG_FEEDBACK_FOLDER "="};
    for (size_t i = 0; i < COUNT_OF(names); i++) {
        if (strncmp(variable, names[i], strlen(names[i])) == 0) {
            return true;
        }
    }
    return false;
}

enum { NAME_BYTES = 256 };

static bool write_variable(void *missing, const char *name, FILE *out) {
    const char *value = getenv(name);
    if (value == NULL) {
        snprintf(missing, NAME_BYTES, "%s", name);
    }
    return value != NULL && fputs(value, out) >= 0;
}

/* Adds a variable, or a word of the command if `name` is NULL, with each ${env.NAME} expanded. In
 * the command, a reference to a variable that is not set stays as it is. */
static bool add_expanded(char ***list, const char *name, const char *value, char *message,
                         size_t size) {
    char missing[NAME_BYTES] = "";
    char *text = wg_references_expand(value, WG_ENV_REFERENCE, write_variable, missing);
    add(list, "%s%s%s", name == NULL ? "" : name, name == NULL ? "" : "=", text);
    free(text);
    if (name != NULL && missing[0] != '\0') {
        snprintf(message, size, "environment.%s: the variable %s is not set", name, missing);
        return false;
    }
    return true;
}

static void add_inherited(char ***list, const json_t *declared, bool is_jar) {
    for (char **each = environ; *each != NULL; each++) {
        if ((!is_jar || reaches_jars(*each)) &&
            json_object_getn(declared, *each, strcspn(*each, "=")) == NULL) {
            add(list, "%s", *each);
        }
    }
    if (is_jar && json_object_get(declared, "LANG") == NULL) {
        add(list, "LANG=C.UTF-8"); /* or the JVM finds no file whose name is not ASCII */
    }
}

void wg_launch_prepend(struct wg_launch *launch, const char *name, const char *path) {
    size_t len = strlen(name);
    for (char **each = launch->variables; each != NULL && *each != NULL; each++) {
        if (strncmp(*each, name, len) == 0 && (*each)[len] == '=') {
            char *old = *each;
            const char *rest = old + len + 1; /* an empty entry would mean the current folder */
            if (asprintf(each, "%s=%s%s%s", name, path, *rest == '\0' ? "" : ":", rest) < 0) {
                abort();
            }
            free(old);
            return;
        }
    }
    add(&launch->variables, "%s=%s", name, path);
}

bool wg_launch_is_java(const json_t *program) {
    return json_object_get(program, "className") != NULL;
}

bool wg_launch_init(struct wg_launch *launch, const json_t *program, char *message, size_t size) {
    bool is_java = wg_launch_is_java(program);
    const json_t *command = json_object_get(program, "command");
    json_t *declared = json_object_get(program, "environment"), *value;
    const char *name;
    *launch = (struct wg_launch){NULL, NULL};
    json_object_foreach(declared, name, value) {
        if (!add_expanded(&launch->variables, name, json_string_value(value), message, size)) {
            return false;
        }
    }
    add_inherited(&launch->variables, declared, is_java);
    const char *coverage = getenv(WG_COVERAGE_FOLDER);
    if (!is_java && coverage != NULL) { /* that folder has a sitecustomize.py */
        wg_launch_prepend(launch, "PYTHONPATH", coverage);
    }
    for (size_t i = 0; i < json_array_size(command); i++) {
        const char *word = json_string_value(json_array_get(command, i));
        add_expanded(&launch->argv, NULL, word, message, size);
    }
    return !is_java || add_java(&launch->argv, program, message, size);
}

static void free_list(char **list) {
    for (size_t i = 0; list != NULL && list[i] != NULL; i++) {
        free(list[i]);
    }
    free(list);
}

void wg_launch_done(struct wg_launch *launch) {
    free_list(launch->argv);
    free_list(launch->variables);
}

bool wg_launch_is_same(const json_t *a, const json_t *b) {
    static const char *const keys[] = {"command", "directory", "environment", "classPath",
                                       WG_LAUNCH_ZEEBE_VERSION};
    for (size_t i = 0; i < COUNT_OF(keys); i++) {
        const json_t *of_a = json_object_get(a, keys[i]), *of_b = json_object_get(b, keys[i]);
        if (of_a != of_b && !json_equal(of_a, of_b)) {
            return false;
        }
    }
    return true;
}
