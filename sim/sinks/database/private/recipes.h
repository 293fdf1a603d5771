/* How each kind of private server is started. Commands run in the server's folder. All texts may
 * contain ${folder}, ${port} and ${password}, but a command line never has the password. */
#ifndef SIM_DATABASE_PRIVATE_RECIPES_H
#define SIM_DATABASE_PRIVATE_RECIPES_H

#include "sim/base/text.h"

#define SIM_RECIPE_NAMES "postgresql, redis, mariadb or mongodb"
#define SIM_RECIPE_SECRET_FILE "secret"

struct sim_recipe {
    const char *title;
    const char *names[2]; /* each is also a scheme of its URL */
    const char *package;
    const char *url;    /* what follows the scheme */
    const char *secret; /* the text of SIM_RECIPE_SECRET_FILE */
    /* Words that are separated by single spaces. Only `serve` is required. */
    const char *create, *serve, *apply_schema;
    const char *create_database; /* SQL for the input of `create_with` */
    const char *create_with;
    const char *password_variable; /* NAME=VALUE, for `apply_schema` */
    const char *ready;             /* in the output of `serve` */
    int stop_signal;
};

/* NULL unless `name` is that of a private server. */
const struct sim_recipe *sim_recipe_named(const char *name);
/* The absolute path of the program of that command, which the caller frees. NULL: `error` names
 * the package. */
char *sim_recipe_program(const struct sim_recipe *recipe, const char *command, struct text *error);

#endif
