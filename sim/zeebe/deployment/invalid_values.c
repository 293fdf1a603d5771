/* Says where an invalid value is (deployment.h). It may have come through a variable, or a text
 * within a text, so its line is found by searching the files. */
#include "sim/base/text.h"
#include "sim/zeebe/deployment/deployment.h"

static bool contains(text_view text, const char *part) {
    return text.len > 0 && memmem(text.ptr, text.len, part, strlen(part)) != NULL;
}

/* The last line with the value and the key, which in an `env` list is on the line before; or 0. */
static size_t find_line(const json_t *content, const char *key, const char *value) {
    text_view rest = {json_string_value(content), json_string_length(content)}, before = TEXT_NONE;
    size_t found = 0;
    for (size_t number = 1; rest.len > 0; number++) {
        text_view line = text_cut(&rest, '\n');
        if (line.ptr[strspn(line.ptr, " \t")] == '#') {
            continue;
        }
        bool has_key = contains(line, key) || (contains(before, key) && contains(line, "value"));
        found = has_key && contains(line, value) ? number : found;
        before = line;
    }
    return found;
}

bool sim_deployment_reject(struct sim_deployment *deployment, const char *name, const char *value,
                           const char *source, const char *expected) {
    const char *key = strrchr(name, '.') == NULL ? name : strrchr(name, '.') + 1, *path;
    json_t *content;
    sim_deployment_fail(deployment, "%.150s in %.150s: expected %s", name, source, expected);
    /* The last message stays, as later files override earlier ones. */
    json_object_foreach(deployment->texts, path, content) {
        size_t line = find_line(content, key, value);
        if (line > 0) {
            sim_deployment_fail(deployment, "%s, line %zu: %.100s: expected %s%s%.60s%s",
                                path + (strlen(path) > 120 ? strlen(path) - 120 : 0), line, name,
                                expected, value[0] == '\0' ? "" : ", but found `", value,
                                value[0] == '\0' ? "" : "`");
        }
    }
    return false;
}

const char *sim_deployment_name(const struct sim_deployment *deployment,
                                struct sim_spring_property property) {
    const char *name = json_string_value(json_object_get(deployment->value_names, property.name));
    return name != NULL && strcmp(property.source->label, SIM_CHART_VALUES) == 0 ? name
                                                                                 : property.name;
}
