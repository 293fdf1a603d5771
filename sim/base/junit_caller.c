/* Reads what the JUnit library passes in the environment. */
#include "sim/base/junit_caller.h"

#include "sim/base/text.h"

#include <stdlib.h>

#define PLACEHOLDER "{}"

static const struct {
    const char *variable, *with_maven;
} commands[] = {
    [SIM_JUNIT_TEST] = {"WAGGLE_JUNIT_TEST", "mvn test"},
    [SIM_JUNIT_OPTIONS] = {"WAGGLE_JUNIT_OPTIONS", "mvn test -Dwaggle.options=\"{}\""},
    [SIM_JUNIT_WHOLE] = {"WAGGLE_JUNIT_WHOLE", "mvn test -Dwaggle.whole=true"},
    [SIM_JUNIT_FUZZ] = {"WAGGLE_JUNIT_FUZZ", "mvn test -Dwaggle.fuzz={}"},
    [SIM_JUNIT_APPROVE] = {"WAGGLE_JUNIT_APPROVE", "mvn test -Dwaggle.approve=true"},
    [SIM_JUNIT_VERBOSE] = {"WAGGLE_JUNIT_VERBOSE", "mvn test -Dwaggle.verbose=true"},
};

bool sim_caller_is_junit(void) {
    const char *value = getenv("WAGGLE_JUNIT");
    return value != NULL && strcmp(value, "1") == 0;
}

char *sim_junit_command(enum sim_junit_command command, const char *argument) {
    const char *rest = getenv(commands[command].variable), *found;
    struct text text = {0};
    rest = rest != NULL && rest[0] != '\0' ? rest : commands[command].with_maven;
    for (; (found = strstr(rest, PLACEHOLDER)) != NULL; rest = found + strlen(PLACEHOLDER)) {
        text_put(&text, text_between(rest, found));
        text_add(&text, argument);
    }
    text_add(&text, rest);
    return text_terminate(&text);
}
