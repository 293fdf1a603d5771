/* Finds what a JAR needs on this machine. False: `message` says what to install or to build. */
#ifndef WG_EXPORTERS_JAVA_H
#define WG_EXPORTERS_JAVA_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

/* A `java` that is new enough: of WAGGLE_JAVA_HOME, else of JAVA_HOME, PATH or /usr/lib/jvm. */
bool wg_java_find(char ret_path[static PATH_MAX], char *message, size_t size);
/* The JAR of exporters/java-host: WAGGLE_JAVA_HOST, else where its `build` has put it. */
bool wg_java_find_host(char ret_path[static PATH_MAX], char *message, size_t size);

#endif
