/* Variables as Compose reads them: interpolation, and files of NAME=VALUE lines. */
#ifndef SIM_DEPLOYMENT_COMPOSE_VARIABLES_H
#define SIM_DEPLOYMENT_COMPOSE_VARIABLES_H

#include "sim/zeebe/deployment/container.h"

struct sim_compose_scope {
    const struct sim_container *container; /* the variables of this process come first */
    json_t *defaults;                      /* those of .env */
    json_t *unset;   /* gets the names that were used without a value or a default */
    json_t *earlier; /* while a file is read, its variables so far; they come last */
};

/* Replaces $NAME, ${NAME}, and the forms with `-`, `+` and `?`, each with or without a colon. `$$`
 * is a dollar sign, and a variable that is not set is empty. To be freed; "" if `text` is NULL. */
char *sim_compose_interpolate(const struct sim_compose_scope *scope, const char *text);
/* The variable's value in this process or in .env, or NULL. */
const char *sim_compose_variable(const struct sim_compose_scope *scope, const char *name);
/* Adds the variables of a file such as .env to the object `variables`. */
void sim_compose_read_env(const struct sim_compose_scope *scope, const char *text,
                          json_t *variables);

#endif
