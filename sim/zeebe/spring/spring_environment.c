/* The sources of a Spring configuration that come from the environment: the variables themselves,
 * the -D options for the JVM, and SPRING_APPLICATION_JSON. */
#define _GNU_SOURCE /* strdup */
#include "sim/base/memory.h"
#include "sim/zeebe/spring/spring_source.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* Lowest precedence first. The broker's start script puts JAVA_OPTS on the command line. */
static const char *const option_variables[] = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "JAVA_OPTS",
                                               "_JAVA_OPTIONS"};

/* Removes the next word from *text and unquotes it in place. NULL at the end. */
static char *take_word(char **text) {
    char *from = *text + strspn(*text, " \t\r\n");
    char *word = from, *to = from, quote = '\0';
    if (*from == '\0') {
        return NULL;
    }
    for (; *from != '\0' && (quote != '\0' || !isspace((unsigned char)*from)); from++) {
        if (*from == quote) {
            quote = '\0';
        } else if (quote == '\0' && (*from == '"' || *from == '\'')) {
            quote = *from;
        } else {
            *to++ = *from;
        }
    }
    *text = from + (*from != '\0');
    *to = '\0';
    return word;
}

static void add_java_options(struct sim_spring_config *config, const char *variable,
                             const char *options) {
    struct sim_spring_source source = sim_spring_source_new(variable);
    char *copy = sim_must(strdup(options)), *rest = copy;
    for (char *word = take_word(&rest); word != NULL; word = take_word(&rest)) {
        if (word[0] == '@' || strncmp(word, "-XX:VMOptionsFile=", 18) == 0) {
            sim_spring_incomplete(config, "%s names a file of JVM options, which is not read",
                                  variable);
        } else if (strncmp(word, "-D", 2) == 0) {
            char *equals = word + strcspn(word, "=");
            json_t *value = json_string_nocheck(equals + (*equals != '\0'));
            *equals = '\0';
            (void)sim_spring_source_add(&source, word + 2, value); /* a scalar always fits */
            json_decref(value);
        }
    }
    free(copy);
    sim_spring_insert(config, config->count, source);
}

static bool add_application_json(struct sim_spring_config *config, char *why, size_t size) {
    const json_t *text = sim_spring_find(config, "spring.application.json").value;
    json_error_t error = {0};
    if (json_string_length(text) == 0) {
        return true;
    }
    struct sim_spring_source source = sim_spring_source_new("SPRING_APPLICATION_JSON");
    json_t *object = json_loads(json_string_value(text), 0, &error);
    bool good = json_is_object(object) && sim_spring_source_add(&source, "", object);
    if (!good) {
        snprintf(why, size, "SPRING_APPLICATION_JSON, byte %d: expected a JSON object of settings",
                 error.position);
    }
    json_decref(object);
    sim_spring_insert(config, config->count, source);
    return good;
}

bool sim_spring_add_environment(struct sim_spring_config *config, const char *const *environment,
                                char *why, size_t size) {
    struct sim_spring_source source = sim_spring_source_new("environment");
    source.is_environment = true;
    for (const char *const *each = environment; *each != NULL; each++) {
        size_t len = strcspn(*each, "=");
        if (len > 0 && (*each)[len] == '=') {
            json_object_setn_new_nocheck(source.values, *each, len,
                                         json_string_nocheck(*each + len + 1));
        }
    }
    sim_spring_insert(config, config->count, source);
    for (size_t i = 0; i < sizeof option_variables / sizeof option_variables[0]; i++) {
        const json_t *options = json_object_get(source.values, option_variables[i]);
        if (options != NULL) {
            add_java_options(config, option_variables[i], json_string_value(options));
        }
    }
    return add_application_json(config, why, size);
}
