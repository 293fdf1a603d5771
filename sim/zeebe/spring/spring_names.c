/* See spring_names.h. */
#include "sim/zeebe/spring/spring_names.h"

#include <ctype.h>
#include <string.h>

struct sim_spring_name sim_spring_name_of(const char *text) {
    return (struct sim_spring_name){text, strlen(text)};
}

struct sim_spring_name sim_spring_take_part(struct sim_spring_name *path) {
    const char *end = path->len > 0 && *path->ptr == '[' ? memchr(path->ptr, ']', path->len) : NULL;
    struct sim_spring_name part = {path->ptr, path->len > 0};
    if (end != NULL) {
        part = (struct sim_spring_name){path->ptr + 1, (size_t)(end - path->ptr) - 1};
    }
    while (end == NULL && part.len < path->len && strchr(".[", part.ptr[part.len]) == NULL) {
        part.len++;
    }
    size_t taken = part.len + (end != NULL ? 2 : 0);
    taken += taken < path->len && path->ptr[taken] == '.';
    *path = (struct sim_spring_name){path->ptr + taken, path->len - taken};
    return part;
}

static bool is_dash(char letter) { return letter == '-' || letter == '_'; }

/* 0 at the end. */
static int next_letter(struct sim_spring_name *name) {
    while (name->len > 0) {
        char letter = *name->ptr++;
        name->len--;
        if (!is_dash(letter)) {
            return tolower((unsigned char)letter);
        }
    }
    return 0;
}

bool sim_spring_is_alike(struct sim_spring_name a, struct sim_spring_name b) {
    for (int letter = 1; letter != 0;) {
        letter = next_letter(&a);
        if (letter != next_letter(&b)) {
            return false;
        }
    }
    return true;
}

void sim_spring_uniform(const char *name, char out[static SIM_SPRING_NAME_BYTES]) {
    struct sim_spring_name path = sim_spring_name_of(name);
    size_t len = 0;
    while (path.len > 0 && len + 2 < SIM_SPRING_NAME_BYTES) {
        struct sim_spring_name part = sim_spring_take_part(&path);
        for (int letter = next_letter(&part); letter != 0 && len + 2 < SIM_SPRING_NAME_BYTES;
             letter = next_letter(&part)) {
            out[len++] = (char)letter;
        }
        out[len++] = '\n'; /* a part in brackets may contain dots */
    }
    out[len] = '\0';
}

const char *sim_spring_property_below(const char *name, const char *key) {
    struct sim_spring_name rest = sim_spring_name_of(name), wanted = sim_spring_name_of(key);
    while (wanted.len > 0) {
        if (rest.len == 0 ||
            !sim_spring_is_alike(sim_spring_take_part(&rest), sim_spring_take_part(&wanted))) {
            return NULL;
        }
    }
    return rest.ptr;
}

const char *sim_spring_variable_below(const char *variable, const char *key) {
    struct sim_spring_name wanted = sim_spring_name_of(key);
    while (wanted.len > 0) {
        struct sim_spring_name part = sim_spring_take_part(&wanted);
        for (size_t i = 0; i < part.len; i++) {
            if (is_dash(part.ptr[i]) || part.ptr[i] == '.') {
                variable += is_dash(*variable) || *variable == part.ptr[i];
            } else if (tolower((unsigned char)*variable++) != tolower((unsigned char)part.ptr[i])) {
                return NULL;
            }
        }
        if (*variable != '\0' && *variable != '_' && *variable != '.') {
            return NULL;
        }
        variable += *variable != '\0';
    }
    return variable;
}
