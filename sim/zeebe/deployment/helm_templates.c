/* See helm_templates.h. */
#include "sim/zeebe/deployment/helm_templates.h"

#include "sim/base/text.h"
#include "sim/zeebe/deployment/container.h"
#include "sim/zeebe/spring/spring_yaml.h"

#include <stdlib.h>

/* `action` is the text between the braces. False if it is not a plain reference to a value. */
static bool put_value(json_t *values, text_view action, struct text *out) {
    char words[200], *rest;
    snprintf(words, sizeof words, "%.*s", TEXT_ARG(action));
    const char *name = strtok_r(words + (words[0] == '-'), " |", &rest);
    const char *filter = name == NULL ? NULL : strtok_r(NULL, " |-", &rest);
    if (name == NULL || strncmp(name, ".Values.", 8) != 0 ||
        (filter != NULL && (strcmp(filter, "quote") != 0 || strtok_r(NULL, " -", &rest) != NULL))) {
        return false;
    }
    const char *value = sim_tree_text(values, name + 8);
    if (value != NULL) {
        (filter != NULL ? text_quoted : text_put)(out, text_of(value));
    }
    return value != NULL;
}

static bool is_on_its_own_line(const char *text, const char *from, const char *to) {
    while (from > text && from[-1] == ' ') {
        from--;
    }
    to += strspn(to, " \r");
    return (from == text || from[-1] == '\n') && *to == '\n';
}

json_t *sim_helm_render(struct sim_deployment *deployment, json_t *values, const char *text) {
    struct text out = {0};
    const char *rest = text, *open, *close;
    while ((open = strstr(rest, "{{")) != NULL && (close = strstr(open + 2, "}}")) != NULL &&
           out.len <= SIM_SPRING_MAX_BYTES) {
        text_put(&out, text_between(rest, open));
        rest = close + 2;
        if (!put_value(values, text_between(open + 2, close), &out)) {
            text_add(&out, is_on_its_own_line(text, open, rest) ? "" : "$TEMPLATE");
            sim_deployment_note(deployment, SIM_NOTE_UNREAD,
                                "template actions other than {{ .Values.NAME }}; the output of "
                                "`helm template` has their results");
        }
    }
    text_add(&out, rest);
    json_t *result = json_string_nocheck(text_terminate(&out));
    text_free(&out);
    return result;
}
