/* See flyway_settings.h. A setting that is not listed here is named, so new ones are too. */
#include "sim/sinks/database/flyway_settings.h"

#include "sim/os/files.h"
#include "sim/os/secrets/detect.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

#define KEY_PREFIX "flyway."
#define VARIABLE_PREFIX "FLYWAY_"

struct setting {
    text_view name, value; /* the name is without the prefix */
};

static text_view trimmed(text_view text) {
    while (text.len > 0 && isspace((unsigned char)text.ptr[0])) {
        text = (text_view){text.ptr + 1, text.len - 1};
    }
    while (text.len > 0 && isspace((unsigned char)text.ptr[text.len - 1])) {
        text.len--;
    }
    return text;
}

static struct setting parse(text_view line, const char *prefix) {
    text_view name = trimmed(text_cut(&line, '='));
    size_t len = strlen(prefix);
    if (name.len > len && memcmp(name.ptr, prefix, len) == 0) {
        name = (text_view){name.ptr + len, name.len - len};
    }
    return (struct setting){name, line.len > 0 ? trimmed(line) : text_of("")};
}

static bool next_line(text_view *rest, struct setting *ret_setting) {
    while (rest->len > 0) {
        *ret_setting = parse(text_cut(rest, '\n'), KEY_PREFIX);
        if (ret_setting->name.len > 0 && strchr("#!", ret_setting->name.ptr[0]) == NULL) {
            return true;
        }
    }
    return false;
}

static bool is_variable(const char *entry) {
    return strncmp(entry, VARIABLE_PREFIX, strlen(VARIABLE_PREFIX)) == 0;
}

text_view sim_flyway_setting(const char *settings, const char *key, const char *variable) {
    const char *inherited = getenv(variable);
    text_view value = TEXT_NONE, rest = text_of(settings);
    for (struct setting each; next_line(&rest, &each);) {
        if (each.name.len == strlen(key) && strncasecmp(each.name.ptr, key, each.name.len) == 0) {
            value = each.value;
        }
    }
    return inherited != NULL ? text_of(inherited) : value;
}

static void add_schemas(text_view list, struct sim_db_names *schemas) {
    while (list.len > 0) {
        text_view name = trimmed(text_cut(&list, ','));
        if (name.len > 0) {
            char *copy = cli_text("%.*s", TEXT_ARG(name));
            sim_db_names_add(schemas, copy);
            free(copy);
        }
    }
}

void sim_flyway_read_schemas(const char *settings, struct sim_schema_files *files) {
    add_schemas(sim_flyway_setting(settings, "defaultSchema", "FLYWAY_DEFAULT_SCHEMA"),
                &files->schemas);
    add_schemas(sim_flyway_setting(settings, "schemas", "FLYWAY_SCHEMAS"), &files->schemas);
    files->creates_schemas =
        !text_is(sim_flyway_setting(settings, "createSchemas", "FLYWAY_CREATE_SCHEMAS"), "false");
}

/* --- what is not followed --------------------------------------------------------------------- */

/* The patterns apply to NAME=VALUE, with a name in lower case and without separators. */
static const char followed[] = "@(placeholderreplacement|table)=*";
static const char of_schemas[] = "@(schemas|defaultschema|createschemas)=*";
static const char without_effect[] =
    "@(user|password|driver|connectretries*|lockretrycount|tablespace|installedby|baseline*|clean*|"
    "validate*|ignore*|outoforder|failonmissing*|group|mixed|executeintransaction|batch|stream|"
    "postgresqltransactionallock|loggers|color|output*|licensekey|edition|email|token|home|"
    "version|detectencoding)=*";
static const char defaults[] =
    "@(encoding=utf?(-)8|target=latest|sqlmigrationprefix=V|repeatablesqlmigrationprefix=R|"
    "sqlmigrationseparator=__|sqlmigrationsuffixes=.sql|placeholderprefix=${|placeholdersuffix=}|"
    "placeholderseparator=:|shouldexecute=true|skip*=false|*([a-z])=|"
    "url=!(*schema*|*search?path*))";

static bool matches(const char *pattern, const char *text) {
    return fnmatch(pattern, text, FNM_EXTMATCH | FNM_CASEFOLD) == 0;
}

/* Whether the only location is the folder that Waggle applies, as far as its name tells. */
static bool is_whole_folder(const char *folder, const char *location) {
    char *real = realpath(folder, NULL);
    char *pattern =
        cli_text("locations=*([!,])@(:|/)@(.|%s)?(/)", real != NULL ? basename(real) : "");
    bool is_so = matches(pattern, location);
    free(pattern);
    free(real);
    return is_so;
}

/* Unlike `placeholderSuffix`, which begins with the same letters. */
static bool is_placeholder(text_view name) {
    size_t len = strlen("placeholders");
    return name.len > len && strncasecmp(name.ptr, "placeholders", len) == 0 &&
           (name.ptr[len] == '.' || name.ptr[len] == '_');
}

static bool could_matter(struct setting setting, const char *folder,
                         struct sim_schema_target target) {
    struct text line = {0};
    for (size_t i = 0; i < setting.name.len; i++) {
        text_put(&line, (text_view){&setting.name.ptr[i],
                                    isalnum((unsigned char)setting.name.ptr[i]) != 0});
    }
    text_format(&line, "=%.*s", TEXT_ARG(setting.value));
    const char *text = text_terminate(&line);
    bool is_harmless = is_placeholder(setting.name) || matches(followed, text) ||
                       matches(without_effect, text) || matches(defaults, text) ||
                       is_whole_folder(folder, text) ||
                       (target.has_schemas && matches(of_schemas, text));
    text_free(&line);
    return !is_harmless;
}

/* Frees `warning`. It quotes no value, as that may be a secret. */
static void warn(struct sim_db_names *warnings, char *warning) {
    sim_db_names_add(warnings, warning);
    free(warning);
}

void sim_flyway_check_file(const char *path, const char *settings, struct sim_schema_target target,
                           struct sim_db_names *warnings) {
    char *folder = cli_text("%.*s", (int)(basename(path) - path), path);
    text_view rest = text_of(settings);
    for (struct setting each; next_line(&rest, &each);) {
        if (could_matter(each, folder, target)) {
            warn(warnings, cli_text("the setting " KEY_PREFIX "%.*s in %s is ignored",
                                    TEXT_ARG(each.name), basename(path)));
        }
    }
    free(folder);
}

void sim_flyway_check_variables(const char *folder, struct sim_schema_target target,
                                struct sim_db_names *warnings) {
    for (char **entry = environ; *entry != NULL; entry++) {
        struct setting each = parse(text_of(*entry), VARIABLE_PREFIX);
        if (is_variable(*entry) && could_matter(each, folder, target)) {
            warn(warnings,
                 cli_text("the variable " VARIABLE_PREFIX "%.*s is ignored", TEXT_ARG(each.name)));
        }
    }
}

/* --- secrets ---------------------------------------------------------------------------------- */

/* A placeholder is not escaped, so an apostrophe ends a literal, and an error quotes the rest. */
static void add_secret(struct sim_secrets *secrets, struct setting setting) {
    if (!sim_names_secret(setting.name.ptr, setting.name.len, setting.value.len)) {
        return;
    }
    char *name = cli_text(KEY_PREFIX "%.*s", TEXT_ARG(setting.name));
    sim_secrets_add(secrets, name, setting.value.ptr, setting.value.len, false);
    for (text_view rest = setting.value; rest.len > 0;) {
        text_view part = text_cut(&rest, '\'');
        sim_secrets_add(secrets, name, part.ptr, part.len, false);
    }
    free(name);
}

static void add_secrets_of_file(void *secrets, const char *path) {
    size_t len = 0;
    char *settings = matches("*.conf", path) ? cli_file_bytes(path, &len) : NULL;
    text_view rest = {settings, settings != NULL ? len : 0};
    for (struct setting each; next_line(&rest, &each);) {
        add_secret(secrets, each);
    }
    free(settings);
}

void sim_flyway_add_secrets(const char *schema, struct sim_secrets *secrets) {
    for (char **entry = environ; *entry != NULL; entry++) {
        if (is_variable(*entry)) {
            add_secret(secrets, parse(text_of(*entry), VARIABLE_PREFIX));
        }
    }
    sim_schema_each_path(schema, add_secrets_of_file, secrets);
}
