/* See java.h. The version of a Java is read from its file `release`: asking it would cost the start
 * of a JVM for each broker. */
#include "exporters/loader/java.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define JAVA_LEAST 24 /* has java.lang.classfile */
#define HOST_JAR "waggle-java-host.jar"

static const char *variable(const char *name) {
    const char *value = getenv(name);
    return value != NULL && value[0] != '\0' ? value : NULL;
}

/* Whether there is such a file; its path without links. */
static bool resolve(const char *folder, const char *name, char ret_path[static PATH_MAX]) {
    char joined[2 * PATH_MAX];
    if (folder == NULL) {
        return false;
    }
    snprintf(joined, sizeof joined, "%s/%s", folder, name);
    return realpath(joined, ret_path) != NULL;
}

/* The same from the folder of a file whose path is absolute. */
static bool resolve_beside(const char *file, const char *name, char ret_path[static PATH_MAX]) {
    char folder[PATH_MAX];
    snprintf(folder, sizeof folder, "%.*s", (int)(strrchr(file, '/') - file), file);
    return resolve(folder, name, ret_path);
}

static long version_of(const char *java) {
    static const char key[] = "JAVA_VERSION=\"";
    char path[PATH_MAX], line[256];
    long version = 0;
    FILE *file = resolve_beside(java, "../release", path) ? fopen(path, "re") : NULL;
    if (file == NULL) {
        return 0;
    }
    while (version == 0 && fgets(line, sizeof line, file) != NULL) {
        if (strncmp(line, key, sizeof key - 1) == 0) {
            version = strtol(line + sizeof key - 1, NULL, 10);
        }
    }
    fclose(file);
    return version;
}

static bool fits(const char *folder, const char *name, char ret_path[static PATH_MAX]) {
    return resolve(folder, name, ret_path) && version_of(ret_path) >= JAVA_LEAST;
}

static bool find_along_path(char ret_path[static PATH_MAX]) {
    char folder[PATH_MAX];
    for (const char *at = variable("PATH"); at != NULL && *at != '\0'; at += *at == ':') {
        size_t len = strcspn(at, ":");
        snprintf(folder, sizeof folder, "%.*s", (int)len, at);
        if (fits(folder, "java", ret_path)) {
            return true;
        }
        at += len;
    }
    return false;
}

static bool find_installed(char ret_path[static PATH_MAX]) {
    glob_t homes = {0};
    bool found = false;
    glob("/usr/lib/jvm/*", 0, NULL, &homes);
    for (size_t i = 0; i < homes.gl_pathc && !found; i++) {
        found = fits(homes.gl_pathv[i], "bin/java", ret_path);
    }
    globfree(&homes);
    return found;
}

bool wg_java_find(char ret_path[static PATH_MAX], char *message, size_t size) {
    const char *home = variable("WAGGLE_JAVA_HOME");
    bool found = home != NULL ? fits(home, "bin/java", ret_path)
                              : fits(variable("JAVA_HOME"), "bin/java", ret_path) ||
                                    find_along_path(ret_path) || find_installed(ret_path);
    if (!found) {
        snprintf(message, size,
                 "JARs need Java %d or later, and there is none in %s: set WAGGLE_JAVA_HOME to its "
                 "folder",
                 JAVA_LEAST, home != NULL ? home : "JAVA_HOME, PATH or /usr/lib/jvm");
    }
    return found;
}

bool wg_java_find_host(char ret_path[static PATH_MAX], char *message, size_t size) {
    char program[PATH_MAX], script[PATH_MAX];
    const char *named = variable("WAGGLE_JAVA_HOST"), *cache = variable("XDG_CACHE_HOME");
    if (named != NULL) {
        snprintf(message, size, "WAGGLE_JAVA_HOST: there is no file %s", named);
        return realpath(named, ret_path) != NULL;
    }
    bool known = realpath("/proc/self/exe", program) != NULL;
    if ((known && resolve_beside(program, "../java-host/" HOST_JAR, ret_path)) ||
        (cache != NULL
             ? resolve(cache, "waggle/java-host/" HOST_JAR, ret_path)
             : resolve(variable("HOME"), ".cache/waggle/java-host/" HOST_JAR, ret_path))) {
        return true;
    }
    bool installed = known && resolve_beside(program, "../share/waggle/java-host/build", script);
    snprintf(message, size, "JARs need the Java host, which is not built yet: run %s",
             installed ? script : "exporters/java-host/build");
    return false;
}
