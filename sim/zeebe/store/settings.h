/* The backup store that a broker's configuration names, and how it is opened. */
#ifndef SIM_STORE_SETTINGS_H
#define SIM_STORE_SETTINGS_H

#include "sim/zeebe/store/setting.h"
#include "sim/zeebe/store/store.h"
#include "waggle/backup/backup_task.h"

/* Session tokens have no fixed size; this is the most that Linux passes in one variable. */
enum { STORE_SETTING_BYTES = 128 << 10 };

enum store_setting {
    STORE_STORE,
    STORE_FOLDER,
    STORE_BUCKET,
    STORE_BASE_PATH,
    STORE_ENDPOINT,
    STORE_REGION,
    STORE_PATH_STYLE, /* "true" or "false" if set */
    STORE_CA_FILE,
    STORE_ACCESS_KEY,
    STORE_SECRET_KEY,
    STORE_SESSION_TOKEN,
    STORE_SETTING_COUNT
};

/* Too large for the stack. */
struct store_settings {
    char values[STORE_SETTING_COUNT][STORE_SETTING_BYTES]; /* "" = not set */
    char origins[STORE_SETTING_COUNT][STORE_ORIGIN_BYTES];
};

/* Reads the settings of the kind of store that is named. False: `why` says what is wrong, and names
 * no secret. */
bool store_settings_of(struct store_settings *settings, struct sim_spring_config *config,
                       char why[static STORE_REASON_BYTES]);
/* store_config_load, then store_settings_of. */
bool store_settings_read(struct store_settings *settings, const char *file,
                         const char *const *environment, char why[static STORE_REASON_BYTES]);
/* The name of a setting for people, and its value, or "(hidden)" for a secret. */
const char *store_setting_name(enum store_setting setting);
const char *store_setting_shown(const struct store_settings *settings, enum store_setting setting);

/* Opens what the settings name; the layout borrows from them. NULL: `why`. */
struct store *store_open(struct wg_env *env, const struct store_settings *settings,
                         struct wg_backup_layout *ret_layout, char why[static STORE_REASON_BYTES]);

#endif
