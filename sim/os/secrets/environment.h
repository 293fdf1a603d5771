/* Secrets that come from environment variables, and expanding ${env.NAME}. */
#ifndef SIM_SECRETS_ENVIRONMENT_H
#define SIM_SECRETS_ENVIRONMENT_H

#include "sim/os/secrets/secrets.h"

/* Followed by the name of a literal secret, this variable supplies its value. */
#define SIM_SECRET_VARIABLE "WAGGLE_SECRET_"

/* Adds the value of each ${env.NAME} in `text` that is set. */
void sim_secrets_add_referenced(struct sim_secrets *secrets, const char *text);
/* Adds the value of each Spring placeholder, ${NAME} or ${NAME:default}, that has a secret name. */
void sim_secrets_add_placeholders(struct sim_secrets *secrets, const char *text);
/* Adds the variables that look like secrets: user-supplied code inherits them without a mention. */
void sim_secrets_add_inherited(struct sim_secrets *secrets);

/* The value of SIM_SECRET_VARIABLE `name`, or NULL. */
const char *sim_secret_from_environment(const char *name);
/* Sets that variable for each literal secret, so that child processes can resolve it. */
void sim_secrets_export(const struct sim_secrets *secrets);

enum sim_env_syntax {
    SIM_ENV_PLAIN, /* the value, without the line break that a file may have left at its end */
    SIM_ENV_JSON,  /* the same, escaped for a JSON string */
    SIM_ENV_SHELL  /* a parameter for the shell to expand, which fails if it is not set */
};

/* Expands each ${env.NAME}; one that is not set stays as it is. The caller frees the result. */
char *sim_env_expand(const char *text, enum sim_env_syntax syntax);
/* Whether `text` refers to a variable that is not set. If so, `ret_name` gets its name. */
bool sim_env_find_unset(const char *text, char ret_name[static SIM_SECRET_NAME_BYTES]);

#endif
