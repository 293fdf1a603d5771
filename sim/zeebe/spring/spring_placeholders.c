/* Placeholders of a Spring configuration: `${name}` and `${name:default}`, nested in the name, in
 * the default and in the value that they refer to. */
#define _GNU_SOURCE /* open_memstream */
#include "sim/base/memory.h"
#include "sim/zeebe/spring/spring_names.h"
#include "sim/zeebe/spring/spring_source.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum {
    NESTING_MAX = 16,
    WORK_MAX = 32 << 20, /* bytes and sources that are examined for one configuration */
    LOOKUP_WORK = 32
};

/* Spring tries the name as it is and in capitals, each also with `_` for dots and dashes. */
static json_t *variable_named(const struct sim_spring_source *source, const char *name) {
    char spelled[SIM_SPRING_NAME_BYTES];
    json_t *value = NULL;
    size_t len = strlen(name);
    for (unsigned form = 0; form < 8 && value == NULL && len < sizeof spelled; form++) {
        for (size_t i = 0; i <= len; i++) {
            bool replaced = (name[i] == '.' && (form & 1) != 0) ||
                            (name[i] == '-' && (form & 2) != 0);
            int letter = (form & 4) != 0 ? toupper((unsigned char)name[i]) : name[i];
            spelled[i] = (char)(replaced ? '_' : letter);
        }
        value = json_object_get(source->values, spelled);
    }
    return value;
}

/* Only a name in canonical form finds a property in another spelling. */
static json_t *value_named(struct sim_spring_config *config, const char *name) {
    size_t len = strlen(name);
    bool canonical = len > 0 && strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-.[]") == len;
    config->work += config->count * (LOOKUP_WORK + len);
    json_t *value = canonical ? sim_spring_find(config, name).value : NULL;
    for (size_t i = config->count; i > 0 && value == NULL; i--) {
        const struct sim_spring_source *source = &config->sources[i - 1];
        value = source->is_environment ? variable_named(source, name)
                                       : json_object_get(source->values, name);
    }
    return value;
}

/* The length of the placeholder with which `text` begins; 0 if there is none. */
static size_t placeholder_len(struct sim_spring_name text, size_t *work) {
    size_t open = 0;
    if (text.len < 3 || memcmp(text.ptr, "${", 2) != 0) {
        return 0;
    }
    for (size_t i = 1; i < text.len; i++, ++*work) {
        open += text.ptr[i] == '{';
        if (text.ptr[i] == '}' && --open == 0) {
            return i + 1;
        }
    }
    return 0;
}

const char *sim_spring_placeholder(const char *text, size_t *ret_len) {
    size_t work = 0;
    const char *start = strstr(text, "${");
    *ret_len = start == NULL ? 0 : placeholder_len(sim_spring_name_of(start), &work);
    return *ret_len > 0 ? start : NULL;
}

static bool expand(struct sim_spring_config *config, struct sim_spring_name text, int nesting,
                   FILE *out);

static bool expand_value(struct sim_spring_config *config, const json_t *value, int nesting,
                         FILE *out) {
    if (json_is_string(value)) {
        return expand(config, sim_spring_name_of(json_string_value(value)), nesting, out);
    }
    return (!json_is_number(value) && !json_is_boolean(value)) ||
           json_dumpf(value, out, JSON_ENCODE_ANY | JSON_REAL_PRECISION(15)) == 0;
}

static bool replace(struct sim_spring_config *config, struct sim_spring_name whole, int nesting,
                    FILE *out) {
    char *inner;
    size_t len;
    FILE *buffer = sim_must(open_memstream(&inner, &len));
    struct sim_spring_name between = {whole.ptr + 2, whole.len - 3};
    bool good = expand(config, between, nesting, buffer);
    fclose(buffer);
    char *colon = strchr(inner, ':');
    if (colon != NULL) {
        *colon = '\0';
    }
    const json_t *value = good ? value_named(config, inner) : NULL;
    if (value != NULL) {
        good = expand_value(config, value, nesting, out);
    } else if (colon != NULL) {
        fputs(colon + 1, out);
    } else {
        fwrite(whole.ptr, 1, whole.len, out);
    }
    free(inner);
    return good;
}

static bool expand(struct sim_spring_config *config, struct sim_spring_name text, int nesting,
                   FILE *out) {
    while (text.len > 0) {
        size_t len = placeholder_len(text, &config->work);
        if (nesting > NESTING_MAX || ++config->work > WORK_MAX) {
            return false;
        }
        if (len == 0) {
            fputc(text.ptr[len++], out);
        } else if (!replace(config, (struct sim_spring_name){text.ptr, len}, nesting + 1, out)) {
            return false;
        }
        text = (struct sim_spring_name){text.ptr + len, text.len - len};
    }
    return true;
}

char *sim_spring_resolve(struct sim_spring_config *config, const json_t *value) {
    char *text;
    size_t len;
    FILE *out = sim_must(open_memstream(&text, &len));
    bool good = expand_value(config, value, 0, out);
    fclose(out);
    if (!good) {
        free(text);
        return NULL;
    }
    return text;
}
