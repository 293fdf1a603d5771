/* Recognises secrets by the name they are given, or by their place in a string. */
#ifndef SIM_SECRETS_DETECT_H
#define SIM_SECRETS_DETECT_H

#include "sim/os/secrets/secrets.h"

/* Whether a key, variable or option of that name holds a secret. Ambiguous names such as `key` do
 * only if the value is long. */
bool sim_names_secret(const char *name, size_t name_len, size_t value_len);
/* Adds `value` as a secret, and its parts that may be quoted on their own: its lines, the token
 * after "Bearer", the password and path of a URL. */
void sim_secrets_add_with_parts(struct sim_secrets *secrets, const char *name, const char *value,
                                bool is_literal);
/* Adds the secrets embedded in `text`, which is not a secret itself: scheme://user:PASSWORD@host,
 * password=VALUE, "token": "VALUE", --password VALUE, --user name:PASSWORD. */
void sim_secrets_add_embedded(struct sim_secrets *secrets, const char *name, const char *text,
                              bool is_literal);
/* Adds the secret in `value`, if there is one when it follows `option` in a command. */
void sim_secrets_add_option(struct sim_secrets *secrets, const char *name, const char *option,
                            const char *value, bool is_literal);

#endif
