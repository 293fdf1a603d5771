/* See environment.h. */
#include "sim/os/secrets/environment.h"

#include "sim/base/memory.h"
#include "sim/base/references.h"
#include "sim/os/secrets/detect.h"
#include "sim/os/secrets/encodings.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

/* Nobody has named an inherited variable as a secret, so a short value is likely a setting. */
enum { INHERITED_MIN_BYTES = 8 };

static bool add_variable(void *secrets, const char *variable, FILE *out) {
    char name[SIM_SECRET_NAME_BYTES];
    const char *value = getenv(variable);
    (void)out;
    if (value != NULL) {
        snprintf(name, sizeof name, "env.%.100s", variable);
        sim_secrets_add_with_parts(secrets, name, value, false);
    }
    return false;
}

void sim_secrets_add_referenced(struct sim_secrets *secrets, const char *text) {
    if (strstr(text, WG_ENV_REFERENCE) != NULL) {
        free(wg_references_expand(text, WG_ENV_REFERENCE, add_variable, secrets));
    }
}

static bool add_placeholder(void *secrets, const char *placeholder, FILE *out) {
    char variable[SIM_SECRET_NAME_BYTES], name[SIM_SECRET_NAME_BYTES];
    size_t len = strcspn(placeholder, ":");
    (void)out;
    snprintf(variable, sizeof variable, "%.*s", (int)len, placeholder);
    snprintf(name, sizeof name, "env.%.100s", variable);
    const char *value = getenv(variable);
    value = value != NULL ? value : placeholder + len + (placeholder[len] == ':');
    bool is_switch = strcasecmp(value, "true") == 0 || strcasecmp(value, "false") == 0;
    if (sim_names_secret(placeholder, len, strlen(value)) && !is_switch &&
        strstr(value, "${") == NULL) {
        sim_secrets_add_with_parts(secrets, name, value, false);
    }
    return false;
}

void sim_secrets_add_placeholders(struct sim_secrets *secrets, const char *text) {
    free(wg_references_expand(text, "${", add_placeholder, secrets));
}

void sim_secrets_add_inherited(struct sim_secrets *secrets) {
    for (char **each = environ; *each != NULL; each++) {
        char name[SIM_SECRET_NAME_BYTES];
        size_t name_len = strcspn(*each, "=");
        const char *value = *each + name_len + ((*each)[name_len] == '=');
        size_t len = strlen(value);
        bool is_path = value[0] == '/' && access(value, F_OK) == 0; /* PWD, or a key file */
        snprintf(name, sizeof name, "env.%.*s", (int)(name_len < 100 ? name_len : 100), *each);
        if (len >= INHERITED_MIN_BYTES && !is_path && sim_names_secret(*each, name_len, len)) {
            sim_secrets_add_with_parts(secrets, name, value, false);
        } else if (strstr(value, "://") != NULL) {
            sim_secrets_add_embedded(secrets, name, value, false);
        }
    }
}

const char *sim_secret_from_environment(const char *name) {
    char variable[sizeof SIM_SECRET_VARIABLE + SIM_SECRET_NAME_BYTES];
    snprintf(variable, sizeof variable, SIM_SECRET_VARIABLE "%s", name);
    return getenv(variable);
}

void sim_secrets_export(const struct sim_secrets *secrets) {
    for (uint32_t i = 0; i < sim_secrets_count(secrets); i++) {
        const struct sim_secret *secret = sim_secrets_at(secrets, i);
        char variable[sizeof SIM_SECRET_VARIABLE + SIM_SECRET_NAME_BYTES];
        if (secret->is_literal) {
            snprintf(variable, sizeof variable, SIM_SECRET_VARIABLE "%s", secret->name);
            setenv(variable, secret->value, 1);
        }
    }
}

static bool write_variable(void *ctx, const char *name, FILE *out) {
    enum sim_env_syntax syntax = *(enum sim_env_syntax *)ctx;
    if (syntax == SIM_ENV_SHELL) {
        return fprintf(out, "${%s?}", name) > 0;
    }
    const char *value = getenv(name);
    if (value == NULL) {
        return false;
    }
    size_t line = strcspn(value, "\r\n");
    bool is_one_line = value[line + strspn(value + line, "\r\n")] == '\0';
    char *plain = sim_must(strndup(value, is_one_line ? line : strlen(value)));
    char *text = sim_encode(plain, syntax == SIM_ENV_JSON ? SIM_ENCODING_JSON : SIM_ENCODING_NONE);
    fputs(text, out);
    free(text);
    free(plain);
    return true;
}

char *sim_env_expand(const char *text, enum sim_env_syntax syntax) {
    return wg_references_expand(text, WG_ENV_REFERENCE, write_variable, &syntax);
}

static bool note_unset(void *unset, const char *name, FILE *out) {
    (void)out;
    if (getenv(name) == NULL) {
        snprintf(unset, SIM_SECRET_NAME_BYTES, "%s", name);
    }
    return false;
}

bool sim_env_find_unset(const char *text, char ret_name[static SIM_SECRET_NAME_BYTES]) {
    ret_name[0] = '\0';
    free(wg_references_expand(text, WG_ENV_REFERENCE, note_unset, ret_name));
    return ret_name[0] != '\0';
}
