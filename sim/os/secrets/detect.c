/* See detect.h. docs/reference/secrets.md lists the names; keep both in step. */
#include "sim/os/secrets/detect.h"

#include "sim/base/memory.h"
#include "sim/base/percent.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-"

enum { LONG_VALUE_BYTES = 16, PART_MIN_BYTES = 8 };

/* --- names ------------------------------------------------------------------------------------ */

/* Where `ending` begins in `name`, ignoring case and separators; -1 if the name ends otherwise. */
static long find_ending(const char *name, size_t len, const char *ending) {
    for (size_t left = strlen(ending); left > 0; left--, len--) {
        while (len > 0 && !isalnum((unsigned char)name[len - 1])) {
            len--;
        }
        if (len == 0 || tolower((unsigned char)name[len - 1]) != ending[left - 1]) {
            return -1;
        }
    }
    return (long)len;
}

static bool ends_in_word(const char *name, size_t len, const char *word) {
    long at = find_ending(name, len, word);
    return at == 0 || (at > 0 && (!isalpha((unsigned char)name[at - 1]) ||
                                  (islower((unsigned char)name[at - 1]) &&
                                   isupper((unsigned char)name[at]))));
}

/* Keys that identify data. Their values are names of fields, which also occur in records. */
static bool names_data_key(const char *name, size_t len) {
    static const char *const words[] = {
        "partitionkey", "primarykey",     "primarykeys",    "foreignkey", "sortkey",  "shardkey",
        "messagekey",   "correlationkey", "idempotencykey", "recordkey",  "objectkey", "publickey"};
    for (size_t i = 0; i < COUNT_OF(words); i++) {
        if (ends_in_word(name, len, words[i])) {
            return true;
        }
    }
    return false;
}

bool sim_names_secret(const char *name, size_t name_len, size_t value_len) {
    static const char *const endings[] = {
        "password", "passwords", "passwd",     "passphrase",  "token",         "secret",
        "secrets",  "apikey",    "accesskey",  "secretkey",   "privatekey",    "accountkey",
        "apikeys",  "cookie",    "credential", "credentials", "authorization", "signingkey"};
    static const char *const ambiguous[] = {"key", "keys", "tokens", "auth", "sig", "signature"};
    bool found = ends_in_word(name, name_len, "pass") || ends_in_word(name, name_len, "pwd");
    for (size_t i = 0; i < COUNT_OF(endings) && !found; i++) {
        found = find_ending(name, name_len, endings[i]) >= 0;
    }
    for (size_t i = 0; i < COUNT_OF(ambiguous) && !found && value_len >= LONG_VALUE_BYTES; i++) {
        found = ends_in_word(name, name_len, ambiguous[i]) && !names_data_key(name, name_len);
    }
    return found;
}

/* --- places in a string ----------------------------------------------------------------------- */

struct target {
    struct sim_secrets *secrets;
    const char *name;
    bool is_literal;
};

static void add_percent_decoded(const struct target *target, const char *value, size_t len) {
    char name[SIM_SECRET_NAME_BYTES];
    struct text decoded = {};
    sim_percent_decode(&decoded, (text_view){value, len}, true);
    snprintf(name, sizeof name, "%.100s.decoded", target->name);
    sim_secrets_add(target->secrets, name, decoded.ptr, decoded.len, false);
    text_free(&decoded);
}

/* In a scenario, $NAME and ${...} refer to a value and are not the value. */
static void add(const struct target *target, const char *value, size_t len) {
    if (!target->is_literal || (value[0] != '$' && memmem(value, len, "${", 2) == NULL)) {
        sim_secrets_add(target->secrets, target->name, value, len, target->is_literal);
        add_percent_decoded(target, value, len);
    }
}

/* Whether the text ends with a scheme in whose URLs a single word before `@` is a password. */
static bool ends_in_redis_scheme(const char *text, size_t len) {
    return find_ending(text, len, "redis") >= 0 || find_ending(text, len, "rediss") >= 0;
}

static void add_url_passwords(const struct target *target, const char *text) {
    for (const char *start = text; (text = strstr(text, "://")) != NULL;) {
        bool is_redis = ends_in_redis_scheme(start, (size_t)(text - start));
        text += 3;
        const char *at = memrchr(text, '@', strcspn(text, "/?# \t\r\n\""));
        const char *colon = at == NULL ? NULL : memchr(text, ':', (size_t)(at - text));
        if (colon != NULL) {
            add(target, colon + 1, (size_t)(at - colon - 1));
        } else if (at != NULL && at - text >= (is_redis ? 1 : LONG_VALUE_BYTES)) {
            add(target, text, (size_t)(at - text)); /* a token in place of the user */
        }
    }
}

static const char *skip_scheme(const char *value) {
    static const char *const schemes[] = {"Bearer ", "Basic ", "ApiKey ", "Token ", "Splunk "};
    for (size_t i = 0; i < COUNT_OF(schemes); i++) {
        if (strncasecmp(value, schemes[i], strlen(schemes[i])) == 0) {
            return value + strlen(schemes[i]);
        }
    }
    return value;
}

/* A quoted or bare value. Returns its length. */
static size_t read_value(const char **value) {
    char quote = **value;
    if (quote != '"' && quote != '\'') {
        *value = skip_scheme(*value);
        return strcspn(*value, " \t\r\n&;,\"'}])");
    }
    const char *start = *value = skip_scheme(*value + 1), *end = start;
    while (*end != '\0' && *end != '\n' && (*end != quote || end[1] == quote)) {
        end += *end == quote || (*end == '\\' && end[1] != '\0') ? 2 : 1;
    }
    return (size_t)(end - start);
}

static void add_named(const struct target *target, const char *name, size_t name_len,
                      const char *value, size_t len) {
    bool is_login = (name_len == 2 && strncmp(name, "-u", 2) == 0) ||
                    (name_len == 6 && strncmp(name, "--user", 6) == 0);
    bool is_switch = (len == 4 && strncasecmp(value, "true", 4) == 0) ||
                     (len == 5 && strncasecmp(value, "false", 5) == 0);
    const char *colon = memchr(value, ':', len);
    if (is_login && colon != NULL) {
        add(target, colon + 1, len - (size_t)(colon + 1 - value));
    } else if (!is_switch && sim_names_secret(name, name_len, len)) {
        add(target, value, len);
    }
}

static void add_assignments(const struct target *target, const char *text) {
    while (*text != '\0') {
        size_t name_len = strspn(text, NAME_CHARACTERS);
        const char *name = text, *value = text + name_len;
        text += name_len == 0 ? 1 : name_len;
        value += *value == '"' || *value == '\'';
        bool is_option = name[0] == '-' && (*value == ' ' || *value == ',');
        value += strspn(value, is_option ? ", " : " ");
        bool is_assigned = *value == '=' || (*value == ':' && value[1] != '/');
        if (is_assigned) {
            value += 1 + strspn(value + 1, " ");
        }
        if ((is_option && *value != '-') ||
            (is_assigned && sim_names_secret(name, name_len, SIZE_MAX))) {
            size_t len = read_value(&value);
            add_named(target, name, name_len, value, len);
        }
    }
}

/* Short options mean something else to each program: `-p` is often a port. */
static const struct client {
    const char *programs; /* each between spaces */
    char option;
    bool is_joined; /* the value follows at once; without one, the program asks for it */
} clients[] = {{" redis-cli valkey-cli keydb-cli ", 'a', false},
               {" mysql mysqladmin mysqldump mariadb mariadb-admin mariadb-dump ", 'p', true},
               {" mongo mongosh mongodump mongoexport cqlsh cypher-shell ", 'p', false},
               {" rabbitmqadmin sshpass ", 'p', false},
               {" sqlcmd bcp mosquitto_pub mosquitto_sub ", 'P', false},
               {" influx ", 't', false}};

static const struct client *client_named(const char *name, size_t len) {
    char word[32];
    bool fits = len > 0 && len < sizeof word - 2;
    snprintf(word, sizeof word, " %.*s ", fits ? (int)len : 0, name);
    for (size_t i = 0; i < COUNT_OF(clients) && fits; i++) {
        if (strstr(clients[i].programs, word) != NULL) {
            return &clients[i];
        }
    }
    return NULL;
}

/* `text` follows the program's name, and the command ends at an operator or with its line. */
static void add_short_option(const struct target *target, const struct client *client,
                             const char *text) {
    char quote = '\0';
    for (; *text != '\0' && (quote != '\0' || strchr(";|&\n", *text) == NULL); text++) {
        if (*text == '\\' && text[1] != '\0') {
            text++;
        } else if (quote != '\0' ? *text == quote : *text == '"' || *text == '\'') {
            quote = (char)(quote != '\0' ? '\0' : *text);
        } else if (quote == '\0' && isblank((unsigned char)text[0]) && text[1] == '-' &&
                   text[2] == client->option) {
            const char *value = text + 3 + (client->is_joined ? 0 : strspn(text + 3, " \t"));
            size_t len = *value == '"' || *value == '\'' ? read_value(&value)
                                                         : strcspn(value, " \t\r\n&;|)\"'");
            add(target, value, len);
            return; /* a second one belongs to another program, as in `sshpass ... ssh -p` */
        }
    }
}

static void add_client_passwords(const struct target *target, const char *text) {
    while (*text != '\0') {
        size_t len = strspn(text, NAME_CHARACTERS);
        const struct client *client = client_named(text, len);
        text += len == 0 ? 1 : len;
        if (client != NULL) {
            add_short_option(target, client, text + (*text == '"' || *text == '\''));
        }
    }
}

void sim_secrets_add_embedded(struct sim_secrets *secrets, const char *name, const char *text,
                              bool is_literal) {
    const struct target target = {secrets, name, is_literal};
    add_url_passwords(&target, text);
    add_assignments(&target, text);
    add_client_passwords(&target, text);
}

void sim_secrets_add_option(struct sim_secrets *secrets, const char *name, const char *option,
                            const char *value, bool is_literal) {
    if (option[0] == '-' && strchr(option, '=') == NULL && value[0] != '-') {
        add_named(&(struct target){secrets, name, is_literal}, option, strlen(option), value,
                  strlen(value));
    }
}

void sim_secrets_add_with_parts(struct sim_secrets *secrets, const char *name, const char *value,
                                bool is_literal) {
    char part[SIM_SECRET_NAME_BYTES];
    size_t len = strlen(value);
    while (len > 0 && (value[len - 1] == '\n' || value[len - 1] == '\r')) {
        len--;
    }
    sim_secrets_add(secrets, name, value, len, is_literal);
    snprintf(part, sizeof part, "%.100s.part", name);
    sim_secrets_add_embedded(secrets, part, value, false);
    for (const char *line = skip_scheme(value); *line != '\0'; line += strspn(line, "\r\n")) {
        len = strcspn(line, "\r\n");
        if (len >= PART_MIN_BYTES) {
            sim_secrets_add(secrets, part, line, len, false);
        }
        line += len;
    }
    if (strncasecmp(value, "http://", 7) == 0 || strncasecmp(value, "https://", 8) == 0) {
        const char *host = strstr(value, "://") + 3, *path = host + strcspn(host, "/?");
        len = strcspn(path, "\r\n");
        if (len >= PART_MIN_BYTES) { /* the path of a webhook is often its password */
            sim_secrets_add(secrets, part, path, len, false);
        }
    }
}
