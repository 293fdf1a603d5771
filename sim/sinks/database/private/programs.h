/* Runs the commands of a recipe for the supervisor, in its working directory. Every wait ends when
 * the supervisor is no longer needed. A failure appends the end of the output to `error`. */
#ifndef SIM_DATABASE_PRIVATE_PROGRAMS_H
#define SIM_DATABASE_PRIVATE_PROGRAMS_H

#include "sim/sinks/database/private/recipes.h"

#include <sys/types.h>

struct sim_private_server {
    const char *name;
    const struct sim_recipe *recipe;
    char *folder; /* NULL until it exists */
    uint16_t port;
    pid_t pid; /* 0 = it is not running */
    int user_name_file; /* an open copy of the library below; 0 = the user has a name */
};

/* The build of user_name/user_name.c. */
extern const unsigned char sim_user_name_library[];
extern const size_t sim_user_name_library_size;

/* Replaces the references in a text of the recipe. The caller frees the result. */
char *sim_server_expand(const struct sim_private_server *server, const char *text);
/* From now on, a request to terminate only ends the waits. */
void sim_server_catch_signals(void);
bool sim_server_is_needed(void);

/* To its end. `input` is a descriptor, which is closed, or 0. */
bool sim_server_run(const struct sim_private_server *server, const char *command, int input,
                    struct text *error);
/* The same without input. Returns its standard output, which the caller frees, or NULL. */
char *sim_server_output(const struct sim_private_server *server, const char *command,
                        struct text *error);
/* Returns when the server itself says that it listens, so the port cannot be someone else's. */
bool sim_server_start(struct sim_private_server *server, struct text *error);
bool sim_server_has_logged(const char *text);
/* Until the command has ended. If the server ends first, it prints why. */
void sim_server_await_end(const struct sim_private_server *server);
void sim_server_stop(struct sim_private_server *server);

#endif
