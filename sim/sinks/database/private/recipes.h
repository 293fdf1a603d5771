/* How each kind of private server is started. Commands run in the server's folder. All texts may
 * contain ${folder}, ${port} and ${password}, but a command line never has the password. */
#ifndef SIM_DATABASE_PRIVATE_RECIPES_H
#define SIM_DATABASE_PRIVATE_RECIPES_H

#include "sim/base/text.h"

#define SIM_RECIPE_NAMES "postgresql, redis, mysql, mariadb or mongodb"
#define SIM_RECIPE_SECRET_FILE "secret"
#define SIM_RECIPE_ZONES_FOLDER "zones"

struct sim_recipe {
    const char *title;
    const char *names[2]; /* each is also a scheme of its URL */
    const char *package;
    const char *url;    /* what follows the scheme */
    const char *secret; /* the text of SIM_RECIPE_SECRET_FILE */
    /* Words that are separated by single spaces. Only `serve` is required. */
    const char *create, *serve;
    const char *client;      /* runs a schema that has the client's own commands */
    const char *print_zones; /* prints the SQL that loads SIM_RECIPE_ZONES_FOLDER */
    const char *create_database; /* SQL for the input of `create_with` */
    const char *create_with;
    const char *password_variable; /* NAME=VALUE, for `client` */
    const char *ready;             /* in the output of `serve` */
    int stop_signal;
    bool rejects_root;
    const struct sim_schema_dialect *dialect; /* NULL = it takes no schema */
    const char *foreign_prefix; /* of another server's programs, which have links with our names */
    const char *stand_in_note;  /* printed if it is started by its second name */
    const char *const *tls_variables; /* can make clients reject it; ends with NULL, or is NULL */
};

/* NULL unless `name` is that of a private server. Of several, an installed one is preferred. */
const struct sim_recipe *sim_recipe_named(const char *name);
/* The absolute path of the program of that command, which the caller frees. NULL: `error` names
 * the package. */
char *sim_recipe_program(const struct sim_recipe *recipe, const char *command, struct text *error);

#endif
