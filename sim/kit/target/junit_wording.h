/* Advice for users of the JUnit library, who call methods instead of passing options. */
#ifndef SIM_KIT_JUNIT_WORDING_H
#define SIM_KIT_JUNIT_WORDING_H

/* A copy of `text`, to be freed. If the library has started Waggle (sim/base/junit_caller.h), its
 * methods and the build tool's commands replace options and Waggle's commands. Applying this twice
 * changes nothing. */
char *kit_word_for_junit(const char *text);

#endif
