/* Starts the supervisors of private servers, and shares their URLs (private_servers.h). */
#include "sim/sinks/database/private/private_servers.h"

#include "sim/base/fatal.h"
#include "sim/os/child_process.h"
#include "sim/os/files.h"
#include "sim/os/secrets/environment.h"
#include "sim/os/shared_values.h"
#include "sim/sinks/database/private/supervisor.h"
#include "sim/sinks/database/schema_notes.h"
#include "waggle/base/hash.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PASSWORD_DIGITS = 32 };

struct supervisor {
    pid_t pid, parent;
    int channel;
};

static struct {
    struct supervisor *items;
    size_t count, capacity;
} started;

const struct sim_recipe *sim_private_server_recipe(const char *database) {
    char *name = sim_env_expand(database != NULL ? database : "", SIM_ENV_PLAIN);
    const struct sim_recipe *recipe = sim_recipe_named(name);
    free(name);
    return recipe;
}

const char *sim_private_server_stand_in(const char *database) {
    char *name = sim_env_expand(database != NULL ? database : "", SIM_ENV_PLAIN);
    const struct sim_recipe *recipe = sim_recipe_named(name);
    bool stands_in = recipe != NULL && strcmp(name, recipe->names[0]) != 0;
    free(name);
    return stands_in ? recipe->stand_in_note : NULL;
}

/* Only this form needs no quoting in a recipe. */
static bool is_password(const char *text) {
    return text != NULL && strlen(text) == PASSWORD_DIGITS &&
           strspn(text, "0123456789abcdef") == PASSWORD_DIGITS;
}

const char *sim_private_server_password(void) {
    static char password[PASSWORD_DIGITS + 1];
    const char *inherited = getenv(SIM_SERVER_PASSWORD_VARIABLE);
    uint64_t bits[2];
    if (is_password(inherited)) {
        return inherited;
    }
    if (getentropy(bits, sizeof bits) != 0) {
        sim_fatal("no random bytes for the password of a server");
    }
    snprintf(password, sizeof password, "%016" PRIx64 "%016" PRIx64, bits[0], bits[1]);
    setenv(SIM_SERVER_PASSWORD_VARIABLE, password, 1);
    return password;
}

/* The copies of a scenario may reach its schema by other paths. */
static uint64_t key_of(const char *database, const char *schema) {
    char *real = schema != NULL ? realpath(schema, NULL) : NULL;
    const char *path = real != NULL ? real : schema;
    char *text = cli_text("private server %s %s", database, path != NULL ? path : "");
    uint64_t key = wg_hash_bytes(text, strlen(text), 0);
    free(text);
    free(real);
    return key;
}

char *sim_private_server_url(const char *database, const char *schema) {
    return sim_shared_get(key_of(database, schema));
}

/* The supervisors would also notice our exit, but a container may end together with us. */
static void stop_all(void) {
    for (size_t i = 0; i < started.count; i++) {
        if (started.items[i].parent == getpid()) {
            shutdown(started.items[i].channel, SHUT_RDWR);
            sim_child_wait(started.items[i].pid);
        }
    }
}

/* Returns the channel to it, or -1 with errno set. */
static int start_supervisor(const char *name, const char *schema) {
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        return -1;
    }
    sim_private_server_password(); /* which it inherits */
    pid_t pid = sim_child_start(&(struct sim_child_options){
        .program = "/proc/self/exe",
        .argv = (const char *const[]){"waggle", SIM_SUPERVISOR_COMMAND, name, schema, NULL},
        .extra = -1,
        .in = ends[1],
        .out = ends[1],
        .err = -1});
    close(ends[1]);
    if (pid < 0) {
        close(ends[0]);
        return -1;
    }
    if (started.count == 0) {
        atexit(stop_all);
    }
    started.items =
        sim_must_grow(started.items, &started.capacity, started.count + 1, sizeof *started.items);
    started.items[started.count++] = (struct supervisor){pid, getpid(), ends[0]};
    return ends[0];
}

static void read_reply(int channel, struct text *reply) {
    ssize_t got;
    while ((got = read(channel, text_room(reply, BUFSIZ), BUFSIZ)) > 0 ||
           (got < 0 && errno == EINTR)) {
        reply->len += got > 0 ? (size_t)got : 0;
    }
    text_add(reply, reply->len == 0 ? "its supervisor has ended unexpectedly" : "");
}

/* Waggle's own client, the exporter and the user's commands all inherit this environment. */
static void unset_tls_variables(const struct sim_recipe *recipe) {
    for (const char *const *name = recipe->tls_variables; name != NULL && *name != NULL; name++) {
        if (getenv(*name) != NULL) {
            fprintf(stderr, "waggle: this command ignores %s, because a private %s has no TLS\n",
                    *name, recipe->title);
            unsetenv(*name);
        }
    }
}

static bool start(const char *database, const char *schema, const struct sim_secrets *secrets,
                  struct text *error) {
    char *name = sim_env_expand(database, SIM_ENV_PLAIN);
    struct text reply = {0};
    const struct sim_recipe *recipe = sim_recipe_named(name);
    if (sim_private_server_stand_in(database) != NULL) {
        fprintf(stderr, "waggle: %s\n", recipe->stand_in_note);
    }
    unset_tls_variables(recipe);
    int channel = start_supervisor(name, schema);
    if (channel < 0) {
        text_add(&reply, strerror(errno));
    } else {
        read_reply(channel, &reply);
    }
    size_t prefix = strlen(SIM_SUPERVISOR_READY);
    bool is_ready = strncmp(text_terminate(&reply), SIM_SUPERVISOR_READY, prefix) == 0;
    if (is_ready) {
        char *notes = reply.ptr + strcspn(reply.ptr, "\n");
        if (*notes != '\0') {
            *notes = '\0';
            sim_schema_notes_publish(database, schema, notes + 1, secrets);
        }
        sim_shared_values_init();
        sim_shared_put(key_of(database, schema), reply.ptr + prefix);
    } else {
        sim_secrets_mask_text(secrets, reply.ptr);
        text_format(error, "cannot start a private %s: %s", recipe->title, reply.ptr);
    }
    text_free(&reply);
    free(name);
    return is_ready;
}

bool sim_private_server_start(const char *database, const char *schema,
                              const struct sim_secrets *secrets, struct text *error) {
    const struct sim_recipe *recipe = sim_private_server_recipe(database);
    if (schema != NULL && (recipe == NULL || recipe->dialect == NULL)) {
        text_add(error, SIM_SCHEMA_NEEDS);
        return false;
    }
    if (recipe == NULL) {
        return true;
    }
    char *url = sim_private_server_url(database, schema);
    bool is_running = url != NULL;
    free(url);
    return is_running || start(database, schema, secrets, error);
}
