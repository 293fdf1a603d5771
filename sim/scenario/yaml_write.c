/* See yaml_write.h. */
#include "sim/scenario/yaml_write.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

enum { IMPLICIT_KEY_MAX = 1000, ESCAPE_GROWTH_MAX = 4 };

/* Writes the character at `text`, and returns the number of bytes consumed. */
static size_t write_character(const char *text, FILE *out) {
    static const char *const special[][2] = {{"\xe2\x80\xa8", "\\u2028"},
                                             {"\xe2\x80\xa9", "\\u2029"},
                                             {"\xef\xbb\xbf", "\\ufeff"},
                                             {"\xef\xbf\xbe", "\\ufffe"},
                                             {"\xef\xbf\xbf", "\\uffff"}};
    const unsigned char *bytes = (const unsigned char *)text;
    if (bytes[0] == 0xc2 && bytes[1] >= 0x80 && bytes[1] < 0xa0) {
        fprintf(out, "\\x%02x", bytes[1]);
        return 2;
    }
    for (size_t i = 0; bytes[0] >= 0xe2 && i < sizeof special / sizeof special[0]; i++) {
        if (strncmp(text, special[i][0], 3) == 0) {
            fputs(special[i][1], out);
            return 3;
        }
    }
    if (bytes[0] < 0x20 || bytes[0] == 0x7f) {
        fprintf(out, "\\x%02x", bytes[0]);
    } else if (bytes[0] == '"' || bytes[0] == '\\') {
        fprintf(out, "\\%c", bytes[0]);
    } else {
        fputc(bytes[0], out);
    }
    return 1;
}

/* The longest literal secret with which `text` begins, or NULL. */
static const struct sim_secret *literal_at(const char *text, const struct sim_secrets *secrets) {
    const struct sim_secret *longest = NULL;
    for (uint32_t i = 0; i < sim_secrets_count(secrets); i++) {
        const struct sim_secret *secret = sim_secrets_at(secrets, i);
        if (secret->is_literal && text[0] == secret->value[0] &&
            strncmp(text, secret->value, strlen(secret->value)) == 0 &&
            (longest == NULL || strlen(secret->value) > strlen(longest->value))) {
            longest = secret;
        }
    }
    return longest;
}

void sim_yaml_write_hidden(const char *text, const struct sim_secrets *secrets, FILE *out) {
    const char *reference_end = text; /* a name inside ${...} is not a secret */
    fputc('"', out);
    while (*text != '\0') {
        const struct sim_secret *secret = text < reference_end ? NULL : literal_at(text, secrets);
        if (secret != NULL) {
            fprintf(out, SIM_SECRET_REFERENCE "%s}", secret->name);
            text += strlen(secret->value);
            continue;
        }
        if (text[0] == '$' && text[1] == '{') {
            reference_end = text + strcspn(text, "}: ");
        }
        text += write_character(text, out);
    }
    fputc('"', out);
}

void sim_yaml_write_text(const char *text, FILE *out) { sim_yaml_write_hidden(text, NULL, out); }

const char *sim_yaml_key_prefix(size_t bytes) { return bytes > IMPLICIT_KEY_MAX ? "? " : ""; }

/* These two return the end of the token at `json`. */
static const char *write_json_string(const char *json, const struct sim_secrets *secrets,
                                     FILE *out) {
    size_t len = 1;
    while (json[len] != '"') {
        len += json[len] == '\\' ? 2 : 1;
    }
    json_t *string = json_loadb(json, ++len, JSON_DECODE_ANY, NULL);
    bool is_key = json[len] == ':';
    if (string == NULL) {
        abort(); /* the loader has written this JSON */
    }
    fputs(is_key ? sim_yaml_key_prefix(ESCAPE_GROWTH_MAX * len) : "", out);
    sim_yaml_write_hidden(json_string_value(string), is_key ? NULL : secrets, out);
    json_decref(string);
    return json + len;
}

static const char *write_json_number(const char *json, const struct sim_secrets *secrets,
                                     FILE *out) {
    size_t len = strspn(json, "0123456789+-.eE");
    const struct sim_secret *secret = literal_at(json, secrets);
    if (secret != NULL && strlen(secret->value) == len) {
        fprintf(out, "\"" SIM_SECRET_REFERENCE "%s" SIM_SECRET_NUMBER "}\"", secret->name);
    } else {
        fwrite(json, 1, len, out);
    }
    return json + len;
}

void sim_yaml_write_json(const char *json, const struct sim_secrets *secrets, FILE *out) {
    while (*json != '\0') {
        if (*json == '"') {
            json = write_json_string(json, secrets, out);
        } else if (*json == '-' || (*json >= '0' && *json <= '9')) {
            json = write_json_number(json, secrets, out);
        } else {
            fputc(*json++, out);
        }
    }
}
