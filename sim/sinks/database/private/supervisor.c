/* Prepares a private server, and removes it when the command has ended (supervisor.h). */
#include "sim/sinks/database/private/supervisor.h"

#include "sim/os/files.h"
#include "sim/os/loopback.h"
#include "sim/os/scratch_orphans.h"
#include "sim/sinks/database/driver.h"
#include "sim/sinks/database/private/dialect.h"
#include "sim/sinks/database/private/schema.h"
#include "sim/sinks/database/private/time_zones.h"
#include "sim/sinks/tcp_proxy/sockets.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { NOBODY = 65534, PORT_ATTEMPTS = 5 };

static bool parse_url(const struct sim_private_server *server, struct sim_db_url *ret_url) {
    char *rest = sim_server_expand(server, server->recipe->url);
    char *text = cli_text("%s://%s", server->name, rest);
    bool is_valid = sim_db_url_parse(text, ret_url) == NULL;
    free(text);
    free(rest);
    return is_valid;
}

/* --- while it has the user's permissions ------------------------------------------------------ */

static bool load_driver(const struct sim_private_server *server, struct text *error) {
    struct sim_db_url url;
    parse_url(server, &url); /* it has no port yet */
    bool is_loaded = sim_db_server_load(url.server, error);
    sim_db_url_free(&url);
    return is_loaded;
}

static bool nobody_can_run(const char *program) {
    bool can = setresuid(NOBODY, 0, 0) == 0 && access(program, X_OK) == 0;
    return setresuid(0, 0, 0) == 0 && can;
}

/* No server needs root, and most reject it. */
static bool choose_account(const struct sim_recipe *recipe, struct text *error) {
    char *program = sim_recipe_program(recipe, recipe->serve, error);
    bool good = program != NULL;
    if (good && geteuid() == 0 && nobody_can_run(program)) {
        good = setgroups(0, NULL) == 0 && setgid(NOBODY) == 0 && setuid(NOBODY) == 0;
        if (!good) {
            text_format(error, "cannot change to the user nobody: %s", strerror(errno));
        } else if (access(sim_scratch_root(), W_OK | X_OK) != 0 && errno == EACCES) {
            unsetenv("TMPDIR");
        }
    } else if (good && geteuid() == 0 && recipe->rejects_root) {
        text_format(error,
                    "it does not run as root, and the user nobody cannot run %s. Install it in a "
                    "folder that all users can reach, such as /opt, or run Waggle as another user",
                    program);
        good = false;
    }
    free(program);
    return good;
}

/* The library is kept in memory, because the temporary folder may not allow executable files. */
static bool provide_user_name(struct sim_private_server *server, struct text *error) {
    if (getpwuid(geteuid()) != NULL) {
        return true;
    }
    int fd = server->user_name_file = memfd_create("waggle-user-name", MFD_CLOEXEC);
    size_t size = sim_user_name_library_size;
    bool good = fd >= 0 && write(fd, sim_user_name_library, size) == (ssize_t)size;
    if (!good) {
        text_format(error, "the user %u has no name; add one to /etc/passwd", geteuid());
    }
    return good;
}

/* --- in the server's folder ------------------------------------------------------------------- */

static bool enter_folder(struct sim_private_server *server, struct text *error) {
    sim_scratch_remove_orphans();
    umask(S_IRWXG | S_IRWXO);
    server->folder = cli_scratch_folder();
    if (server->folder == NULL || chdir(server->folder) != 0) {
        text_format(error, "cannot create a folder in %s (TMPDIR): %s", sim_scratch_root(),
                    strerror(errno));
        return false;
    }
    return true;
}

static bool write_file(const struct sim_private_server *server, const char *name,
                       const char *pattern, struct text *error) {
    char *text = sim_server_expand(server, pattern);
    bool is_written = cli_create_file(name, text, strlen(text));
    if (!is_written) {
        text_format(error, "cannot write in %s: %s", server->folder, strerror(errno));
    }
    free(text);
    return is_written;
}

static bool create_data(const struct sim_private_server *server, struct text *error) {
    const struct sim_recipe *recipe = server->recipe;
    return write_file(server, SIM_RECIPE_SECRET_FILE, recipe->secret, error) &&
           (recipe->create == NULL || sim_server_run(server, recipe->create, 0, error)) &&
           (recipe->create_with == NULL ||
            (write_file(server, "input", recipe->create_database, error) &&
             sim_server_run(server, recipe->create_with, open("input", O_RDONLY | O_CLOEXEC),
                            error)));
}

/* Another process may take the port before the server does. */
static bool listen_on_free_port(struct sim_private_server *server, struct text *error) {
    for (int attempt = 1;; attempt++) {
        server->port = 0;
        int probe = sim_loopback_listen(&server->port);
        if (probe < 0) {
            text_format(error, "cannot open a port: %s", strerror(errno));
            return false;
        }
        close(probe);
        if (sim_server_start(server, error)) {
            return true;
        }
        if (attempt == PORT_ATTEMPTS || !sim_server_has_logged(strerror(EADDRINUSE))) {
            return false;
        }
        error->len = 0;
    }
}

static bool finish(const struct sim_private_server *server, const struct sim_schema_files *schema,
                   struct text *reply) {
    struct sim_db_url url;
    struct text notes = {0};
    bool is_ready = parse_url(server, &url) && (url.server->driver->initialise == NULL ||
                                                url.server->driver->initialise(&url, reply));
    if (is_ready && server->recipe->print_zones != NULL) {
        sim_server_load_time_zones(server, &url);
    }
    is_ready =
        is_ready && (schema->count == 0 || sim_schema_apply(server, schema, &url, &notes, reply));
    if (is_ready) {
        text_add(reply, SIM_SUPERVISOR_READY);
        sim_db_url_write(&url, &url.address, url.database, reply);
        text_put(reply, text_all(&notes));
    }
    text_free(&notes);
    sim_db_url_free(&url);
    return is_ready;
}

void sim_supervise(const char *name, const char *schema) {
    struct sim_private_server server = {.name = name, .recipe = sim_recipe_named(name)};
    struct text reply = {0};
    struct sim_schema_files files = {0};
    sim_server_catch_signals();
    bool is_ready = (schema == NULL || sim_schema_files_read(schema, server.recipe->dialect->target,
                                                             &files, &reply)) &&
                    load_driver(&server, &reply) && choose_account(server.recipe, &reply) &&
                    provide_user_name(&server, &reply) && enter_folder(&server, &reply) &&
                    create_data(&server, &reply) && listen_on_free_port(&server, &reply) &&
                    finish(&server, &files, &reply);
    sim_schema_files_free(&files);
    send(STDOUT_FILENO, reply.ptr, reply.len, MSG_NOSIGNAL);
    shutdown(STDOUT_FILENO, SHUT_WR);
    if (is_ready) {
        sim_server_await_end(&server);
    }
    sim_server_stop(&server);
    if (server.folder != NULL) {
        cli_remove_folder(server.folder);
    }
    free(server.folder);
    text_free(&reply);
}
