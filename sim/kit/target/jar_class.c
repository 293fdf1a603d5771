/* See jar_class.h. The Java host reads the JAR. */
#include "sim/kit/target/jar_class.h"

#include "exporters/loader/java.h"
#include "reports/phrase.h"
#include "reports/text.h"
#include "sim/base/text.h"
#include "sim/os/child_process.h"
#include "sim/sweep/java_host.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* One name in each line. NULL after a message. */
static char *exporters_in(const char *jar) {
    char java[PATH_MAX], host[PATH_MAX], message[256];
    if (access(jar, R_OK) != 0) {
        fprintf(stderr, "waggle: cannot read %s: %s\n", jar, strerror(errno));
        return NULL;
    }
    if (!cli_build_java_host()) {
        return NULL;
    }
    if (!wg_java_find(java, message, sizeof message) ||
        !wg_java_find_host(NULL, host, message, sizeof message)) {
        fprintf(stderr, "waggle: %s\n", message);
        return NULL;
    }
    /* Without that locale, the JVM finds no file whose name is not ASCII. */
    char *names = sim_child_output(
        "/usr/bin/env", (const char *[]){"env", "LC_ALL=C.UTF-8", java, "-XX:TieredStopAtLevel=1",
                                         "-jar", host, "--list-exporters", jar, NULL});
    if (names == NULL) {
        fprintf(stderr, "waggle: %s is not a valid JAR\n", jar);
    }
    return names;
}

static void ask_for_class(const char *jar, text_view names) {
    if (names.len == 0) {
        fprintf(stderr, "waggle: %s has no public class that implements Exporter; if it inherits "
                        "that from another JAR, name it with --class\n", jar);
        return;
    }
    struct text list = {0};
    while (names.len > 0) {
        text_view line = text_cut(&names, '\n');
        char *name = wg_safe_copy(wg_phrase("%.*s", TEXT_ARG(line)).text);
        text_format(&list, "\n  %s", name);
        free(name);
    }
    fprintf(stderr, "waggle: %s has several exporters; choose one with --class:%s\n", jar,
            text_terminate(&list));
    text_free(&list);
}

bool kit_choose_class(struct kit_target_words *given) {
    static char *names; /* `given` does not own its words */
    const char *jar = given->words[0];
    if (given->class_name != NULL || given->count != 1 || jar == given->class_path ||
        fnmatch("*.jar", jar, FNM_CASEFOLD) != 0) {
        return true;
    }
    if ((names = exporters_in(jar)) == NULL) {
        return false;
    }
    char *end = strchr(names, '\n');
    if (end == NULL || end[1] != '\0') {
        ask_for_class(jar, text_of(names));
        return false;
    }
    *end = '\0';
    given->class_name = names;
    return true;
}
