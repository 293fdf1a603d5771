/* See settings.h. */
#include "sim/zeebe/store/settings.h"

#include "sim/zeebe/store/unpack.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

static const struct {
    const char *name;
    const char *key;  /* below each of the prefixes; NULL: only variables of AWS set it */
    const char *kind; /* of the stores that use it; NULL: all */
    bool is_secret;
} rows[STORE_SETTING_COUNT] = {
    [STORE_STORE] = {"store", "store", NULL, false},
    [STORE_FOLDER] = {"store directory", "filesystem.base-path", "FILESYSTEM", false},
    [STORE_BUCKET] = {"bucket", "s3.bucket-name", "S3", false},
    [STORE_BASE_PATH] = {"base path", "s3.base-path", "S3", false},
    [STORE_ENDPOINT] = {"endpoint", "s3.endpoint", "S3", false},
    [STORE_REGION] = {"region", "s3.region", "S3", false},
    [STORE_PATH_STYLE] = {"path-style access", "s3.force-path-style-access", "S3", false},
    [STORE_CA_FILE] = {"CA certificates", NULL, "S3", false},
    [STORE_ACCESS_KEY] = {"access key", "s3.access-key", "S3", true},
    [STORE_SECRET_KEY] = {"secret key", "s3.secret-key", "S3", true},
    [STORE_SESSION_TOKEN] = {"session token", NULL, "S3", true}};

/* The newest comes first, and wins. */
static const char *const prefixes[] = {"camunda.data.primary-storage.backup", "camunda.data.backup",
                                       "zeebe.broker.data.backup"};
enum { PREFIX_COUNT = sizeof prefixes / sizeof prefixes[0] };

const char *store_setting_name(enum store_setting setting) { return rows[setting].name; }

const char *store_setting_shown(const struct store_settings *settings, enum store_setting setting) {
    return rows[setting].is_secret ? "(hidden)" : settings->values[setting];
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Frees the value's text. */
static bool set(struct store_settings *settings, enum store_setting setting,
                struct store_value *value, char why[static STORE_REASON_BYTES]) {
    int len = snprintf(settings->values[setting], STORE_SETTING_BYTES, "%s",
                       value->text == NULL ? "" : value->text);
    memcpy(settings->origins[setting], value->origin, STORE_ORIGIN_BYTES);
    free(value->text);
    if (len >= STORE_SETTING_BYTES) {
        snprintf(why, STORE_REASON_BYTES, "%.280s: the value is too long", value->origin);
    }
    return len < STORE_SETTING_BYTES;
}

static bool read_setting(struct store_settings *settings, struct sim_spring_config *config,
                         enum store_setting setting, char why[static STORE_REASON_BYTES]) {
    char names[PREFIX_COUNT][96];
    const char *keys[PREFIX_COUNT + 1] = {NULL};
    struct store_value value;
    for (size_t i = 0; i < PREFIX_COUNT; i++) {
        snprintf(names[i], sizeof names[i], "%s.%s", prefixes[i], rows[setting].key);
        keys[i] = names[i];
    }
    return store_value_read(config, keys, rows[setting].is_secret, &value, why) &&
           set(settings, setting, &value, why);
}

/* These variables are not Spring's: their names are exact, and they have no placeholders. */
static void read_variable(struct store_settings *settings, const struct sim_spring_config *config,
                          enum store_setting setting, const char *name) {
    for (size_t i = 0; i < config->count && settings->values[setting][0] == 0; i++) {
        const json_t *value = json_object_get(config->sources[i].values, name);
        if (config->sources[i].is_environment && json_string_length(value) > 0) {
            snprintf(settings->values[setting], STORE_SETTING_BYTES, "%s",
                     json_string_value(value));
            snprintf(settings->origins[setting], STORE_ORIGIN_BYTES, "variable %s", name);
        }
    }
}

/* What the broker's own settings leave open. A key without its secret does not count. */
static void read_aws(struct store_settings *settings, const struct sim_spring_config *config) {
    read_variable(settings, config, STORE_REGION, "AWS_REGION");
    read_variable(settings, config, STORE_REGION, "AWS_DEFAULT_REGION");
    read_variable(settings, config, STORE_ENDPOINT, "AWS_ENDPOINT_URL_S3");
    read_variable(settings, config, STORE_ENDPOINT, "AWS_ENDPOINT_URL");
    read_variable(settings, config, STORE_CA_FILE, "AWS_CA_BUNDLE");
    read_variable(settings, config, STORE_CA_FILE, "CURL_CA_BUNDLE");
    read_variable(settings, config, STORE_CA_FILE, "SSL_CERT_FILE");
    if (settings->values[STORE_ACCESS_KEY][0] == 0 || settings->values[STORE_SECRET_KEY][0] == 0) {
        settings->values[STORE_ACCESS_KEY][0] = settings->values[STORE_SECRET_KEY][0] = 0;
        read_variable(settings, config, STORE_ACCESS_KEY, "AWS_ACCESS_KEY_ID");
        read_variable(settings, config, STORE_SECRET_KEY, "AWS_SECRET_ACCESS_KEY");
        read_variable(settings, config, STORE_SESSION_TOKEN, "AWS_SESSION_TOKEN");
    }
}

/* Spring has four spellings for each. */
static bool normalize_path_style(struct store_settings *settings,
                                 char why[static STORE_REASON_BYTES]) {
    static const char *const words[] = {"true", "false", "yes", "no", "on", "off", "1", "0"};
    char *value = settings->values[STORE_PATH_STYLE];
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        if (strcasecmp(value, words[i]) == 0) {
            snprintf(value, STORE_SETTING_BYTES, "%s", words[i % 2]);
            return true;
        }
    }
    if (value[0] != 0) {
        snprintf(why, STORE_REASON_BYTES, "%.280s must be true or false",
                 settings->origins[STORE_PATH_STYLE]);
    }
    return value[0] == 0;
}

bool store_settings_of(struct store_settings *settings, struct sim_spring_config *config,
                       char why[static STORE_REASON_BYTES]) {
    const char *kind = settings->values[STORE_STORE];
    char place[STORE_PLACE_BYTES];
    struct sim_spring_property tenant =
        sim_spring_find_below(config, "camunda.physical-tenants.default.data");
    memset(settings, 0, sizeof *settings);
    if (tenant.source != NULL) {
        snprintf(why, STORE_REASON_BYTES, "%s: physical tenants are not supported",
                 store_place_of(tenant, place));
        return false;
    }
    for (enum store_setting i = 0; i < STORE_SETTING_COUNT; i++) {
        bool used = rows[i].kind == NULL || strcasecmp(rows[i].kind, kind) == 0;
        if (used && rows[i].key != NULL && !read_setting(settings, config, i, why)) {
            return false;
        }
    }
    if (strcasecmp(kind, "S3") == 0) {
        read_aws(settings, config);
    }
    return normalize_path_style(settings, why);
}

bool store_settings_read(struct store_settings *settings, const char *file,
                         const char *const *environment, char why[static STORE_REASON_BYTES]) {
    struct sim_spring_config *config = store_config_load(file, environment, why);
    bool good = config != NULL && store_settings_of(settings, config, why);
    sim_spring_free(config);
    return good;
}

/* --- opening ---------------------------------------------------------------------------------- */

/* The first thing that is missing or wrong for S3. */
static const char *check_s3(const struct store_settings *settings) {
    const char *base = settings->values[STORE_BASE_PATH];
    size_t len = strlen(base);
    return settings->values[STORE_BUCKET][0] == 0 ? "S3 needs bucketName"
           : settings->values[STORE_REGION][0] == 0
               ? "S3 needs a region, even with a custom endpoint: set region or AWS_REGION"
           : settings->values[STORE_ACCESS_KEY][0] == 0 ||
                   settings->values[STORE_SECRET_KEY][0] == 0
               ? "S3 needs accessKey and secretKey, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
           : len > 0 && (base[0] == '/' || base[len - 1] == '/')
               ? "basePath must neither begin nor end with '/'"
               : NULL;
}

struct store *store_open(struct wg_env *env, const struct store_settings *settings,
                         struct wg_backup_layout *ret_layout, char why[static STORE_REASON_BYTES]) {
    const char *kind = settings->values[STORE_STORE];
    if (strcasecmp(kind, "FILESYSTEM") == 0) {
        *ret_layout = (struct wg_backup_layout){WG_MANIFEST_STORE, "", &store_unpack};
        if (settings->values[STORE_FOLDER][0] != 0) {
            return store_open_folder(env, settings->values[STORE_FOLDER], why);
        }
        snprintf(why, STORE_REASON_BYTES, "FILESYSTEM needs filesystem.basePath");
        return NULL;
    }
    if (strcasecmp(kind, "S3") == 0) {
        const char *wrong = check_s3(settings);
        *ret_layout = (struct wg_backup_layout){WG_MANIFEST_S3, settings->values[STORE_BASE_PATH],
                                                &store_unpack};
        if (wrong == NULL) {
            return store_open_s3(env, settings, why);
        }
        snprintf(why, STORE_REASON_BYTES, "%s", wrong);
    } else if (kind[0] == 0 || strcasecmp(kind, "NONE") == 0) {
        snprintf(why, STORE_REASON_BYTES,
                 "no backup store is configured: set camunda.data.primary-storage.backup.store or "
                 "zeebe.broker.data.backup.store to S3 or FILESYSTEM, in the file given with "
                 "--config or as a variable such as ZEEBE_BROKER_DATA_BACKUP_STORE");
    } else {
        snprintf(why, STORE_REASON_BYTES,
                 "%.280s: only S3 and FILESYSTEM stores are supported, not %.60s",
                 settings->origins[STORE_STORE], kind);
    }
    return NULL;
}
