/* The notes of a deployment, and single values of its configuration (deployment.h). */
#include "sim/base/text.h"
#include "sim/zeebe/deployment/deployment.h"
#include "sim/zeebe/deployment/setting_impact.h"

#include <stdlib.h>
#include <strings.h>

enum { NOTES_MAX = 200, NAMES_MAX = 40 };

const char *sim_deployment_note(struct sim_deployment *deployment, enum sim_note_kind kind,
                                const char *format, ...) {
    json_t *notes = deployment->notes[kind];
    struct text text = {0};
    va_list values;
    va_start(values, format);
    text_vformat(&text, format, values);
    va_end(values);
    for (char *at = text_terminate(&text); *at != '\0'; at++) {
        *at = (char)((unsigned char)*at < ' ' || (unsigned char)*at > '~' ? '?' : *at);
    }
    json_t *note = json_string(json_array_size(notes) < NOTES_MAX ? text.ptr : "and more");
    size_t index = 0;
    while (index < json_array_size(notes) && !json_equal(note, json_array_get(notes, index))) {
        index++;
    }
    if (index == json_array_size(notes)) {
        json_array_append(notes, note);
    }
    json_decref(note);
    text_free(&text);
    return json_string_value(json_array_get(notes, index));
}

const char *sim_deployment_note_names(struct sim_deployment *deployment, enum sim_note_kind kind,
                                      const char *what, json_t *names) {
    struct text list = {0};
    size_t count = 0;
    const char *name;
    json_t *value;
    json_object_foreach(names, name, value) {
        if (count++ < NAMES_MAX) {
            text_format(&list, "%s%.100s", count == 1 ? "" : ", ", name);
        }
    }
    if (count > NAMES_MAX) {
        text_format(&list, " and %zu more", count - NAMES_MAX);
    }
    const char *note =
        count == 0 ? NULL
                   : sim_deployment_note(deployment, kind, "%s: %s", what, text_terminate(&list));
    text_free(&list);
    return note;
}

void sim_deployment_set_impact(struct sim_deployment *deployment, const char *note,
                               enum sim_impact impact) {
    if (note != NULL) {
        json_object_set_new(deployment->impacts, note, json_integer(impact));
    }
}

enum sim_impact sim_deployment_impact(const struct sim_deployment *deployment,
                                      enum sim_note_kind kind, const char *note) {
    const json_t *impact = json_object_get(deployment->impacts, note);
    if (impact != NULL) {
        return (enum sim_impact)json_integer_value(impact);
    }
    return kind == SIM_NOTE_UNREAD ? SIM_IMPACT_ANY : SIM_IMPACT_NONE;
}

void sim_deployment_replace(struct sim_deployment *deployment, const char *note,
                            enum sim_impact impact) {
    sim_deployment_set_impact(deployment, note, impact);
    json_object_set_new(deployment->replacements, note, json_true());
}

bool sim_deployment_ignores(const struct sim_deployment *deployment, enum sim_note_kind kind,
                            const char *note) {
    return sim_deployment_impact(deployment, kind, note) != SIM_IMPACT_NONE &&
           (kind != SIM_NOTE_ASSUMED || json_object_get(deployment->replacements, note) != NULL);
}

bool sim_deployment_fail(struct sim_deployment *deployment, const char *format, ...) {
    va_list values;
    va_start(values, format);
    vsnprintf(deployment->why, sizeof deployment->why, format, values);
    va_end(values);
    return false;
}

const char *sim_deployment_note_unresolved(struct sim_deployment *deployment,
                                           struct sim_spring_property property) {
    return sim_deployment_note(deployment, SIM_NOTE_UNREAD,
                               "%.200s, which is empty or depends on a variable that is not set",
                               sim_deployment_name(deployment, property));
}

char *sim_deployment_value(struct sim_deployment *deployment, const char *key) {
    struct sim_spring_property property = sim_spring_find(deployment->config, key);
    const json_t *value = property.value;
    json_object_set_new(deployment->used, key, json_true());
    char *text = value == NULL ? NULL : sim_spring_resolve(deployment->config, value);
    enum sim_impact impact = sim_setting_impact(key, SIM_IMPACT_ANY);
    if (text != NULL && strchr(text, '$') != NULL && impact != SIM_IMPACT_NONE) {
        sim_deployment_set_impact(deployment, sim_deployment_note_unresolved(deployment, property),
                                  impact);
    }
    if (text != NULL && (text[0] == '\0' || strchr(text, '$') != NULL)) {
        free(text);
        return NULL;
    }
    return text;
}

int sim_deployment_flag(const char *text) {
    static const char *const words[] = {"false", "true", "no", "yes", "off", "on", "0", "1"};
    for (size_t i = 0; text != NULL && i < sizeof words / sizeof words[0]; i++) {
        if (strcasecmp(text, words[i]) == 0) {
            return (int)(i % 2);
        }
    }
    return -1;
}
