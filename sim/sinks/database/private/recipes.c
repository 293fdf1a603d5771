/* The table of private servers, and where their programs are (recipes.h). No fault crashes a
 * server, so its data need not be durable. */
#include "sim/sinks/database/private/recipes.h"

#include "sim/os/files.h"
#include "sim/sinks/database/private/dialect.h"

#include <glob.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#define PATH_VARIABLE "WAGGLE_SERVER_PATH"
#define PACKAGE_FOLDERS "/usr/lib/postgresql/*/bin:/usr/pgsql-*/bin:/usr/sbin:/usr/libexec:/usr/bin"

/* At its start, MariaDB deletes the temporary tables of any server in `tmpdir`. */
#define MARIADB_OPTIONS                                                                            \
    " --no-defaults --datadir=./data --tmpdir=. --skip-name-resolve --skip-log-bin"                \
    " --innodb-flush-log-at-trx-commit=0 --innodb-doublewrite=0 --debug-no-sync"                   \
    " --innodb-buffer-pool-size=64M --innodb-log-file-size=32M"
#define MYSQL_OPTIONS                                                                              \
    " --no-defaults --datadir=${folder}/data --tmpdir=${folder} --skip-name-resolve"               \
    " --skip-log-bin --innodb-flush-log-at-trx-commit=0 --innodb-doublewrite=0"                    \
    " --innodb-flush-method=nosync --innodb-buffer-pool-size=64M --secure-file-priv=NULL"          \
    " --loose-innodb-redo-log-capacity=32M --loose-mysqlx=OFF --auto-generate-certs=OFF"

static const char *const libpq_tls_variables[] = {
    "PGSSLMODE",    "PGREQUIRESSL",     "PGSSLNEGOTIATION", "PGSSLROOTCERT", "PGSSLCERTMODE",
    "PGGSSENCMODE", "PGCHANNELBINDING", "PGREQUIREAUTH",    NULL};

static const struct sim_recipe recipes[] = {
    /* Exporters reconnect after each fault, and SCRAM is slow by design. `md5` selects the form in
     * which the password is stored. After SIGKILL, the server's shared memory would remain. */
    {.title = "PostgreSQL",
     .names = {"postgresql", "postgres"},
     .package = "postgresql",
     .url = "postgres:${password}@127.0.0.1:${port}/waggle",
     .secret = "${password}\n",
     .create = "initdb -D data -U postgres -E UTF8 --no-locale --no-sync --auth-local=md5"
               " --auth-host=password --pwfile=" SIM_RECIPE_SECRET_FILE,
     .create_database = "CREATE DATABASE waggle\n",
     .create_with = "postgres --single -D data -F --exit_on_error=on postgres",
     .serve = "postgres -D data -p ${port} --listen_addresses=127.0.0.1 --unix_socket_directories="
              " --fsync=off --full_page_writes=off --max_wal_size=128MB --autovacuum=off --jit=off"
              " --max_connections=500 --dynamic_shared_memory_type=mmap --logging_collector=off"
              " --log_min_messages=log --log_min_error_statement=panic --log_checkpoints=off",
     .client = "psql -Xqw -h 127.0.0.1 -p ${port} -U postgres -d waggle -o /dev/null"
               " -v ON_ERROR_STOP=1 -v VERBOSITY=terse -f -",
     .password_variable = "PGPASSWORD=${password}",
     .ready = "ready to accept connections",
     .stop_signal = SIGQUIT,
     .rejects_root = true,
     .dialect = &sim_postgresql_dialect,
     .tls_variables = libpq_tls_variables},

    {.title = "Redis",
     .names = {"redis"},
     .package = "redis-server",
     .url = ":${password}@127.0.0.1:${port}/0",
     .secret = "requirepass ${password}\nsave \"\"\n",
     .serve = "redis-server ./" SIM_RECIPE_SECRET_FILE " --bind 127.0.0.1 --port ${port}"
              " --databases 64",
     .ready = "Ready to accept connections",
     .stop_signal = SIGKILL},

    /* Waggle logs in first. That caches the password, so that clients need neither TLS nor RSA. */
    {.title = "MySQL",
     .names = {"mysql"},
     .package = "mysql-server or mariadb-server",
     .url = "tester:${password}@127.0.0.1:${port}/waggle",
     .secret = "CREATE DATABASE waggle;\n"
               "CREATE USER tester IDENTIFIED BY '${password}';\n"
               "GRANT ALL ON *.* TO tester WITH GRANT OPTION;\n"
               "ALTER USER root@localhost IDENTIFIED BY '${password}';\n",
     .create = "mysqld" MYSQL_OPTIONS " --initialize-insecure"
               " --init-file=${folder}/" SIM_RECIPE_SECRET_FILE,
     .serve = "mysqld" MYSQL_OPTIONS " --bind-address=127.0.0.1 --port=${port} --socket=socket"
              " --pid-file=pid --max-connections=500 --event-scheduler=OFF",
     .print_zones = "mysql_tzinfo_to_sql " SIM_RECIPE_ZONES_FOLDER,
     .ready = "ready for connections",
     .stop_signal = SIGKILL,
     .rejects_root = true,
     .dialect = &sim_mysql_dialect,
     .foreign_prefix = "mariadb"},

    {.title = "MariaDB",
     .names = {"mariadb", "mysql"},
     .package = "mariadb-server",
     .url = "tester:${password}@127.0.0.1:${port}/waggle",
     .secret = "CREATE DATABASE waggle;\n"
               "GRANT ALL ON *.* TO tester IDENTIFIED BY '${password}' WITH GRANT OPTION;\n",
     .create = "mariadb-install-db" MARIADB_OPTIONS " --skip-test-db",
     .serve = "mariadbd" MARIADB_OPTIONS " --datadir=${folder}/data --bind-address=127.0.0.1"
              " --port=${port} --socket=socket --pid-file=pid --max-connections=500"
              " --character-set-server=utf8mb4 --log-warnings=1"
              " --init-file=${folder}/" SIM_RECIPE_SECRET_FILE,
     .print_zones = "mariadb-tzinfo-to-sql " SIM_RECIPE_ZONES_FOLDER,
     .ready = "ready for connections",
     .stop_signal = SIGKILL,
     .rejects_root = true,
     .dialect = &sim_mysql_dialect,
     .stand_in_note = "MySQL is not installed, so MariaDB stands in. It rejects some of MySQL's "
                      "SQL, such as `INSERT ... AS new`. To test with MySQL, install it, or name "
                      "its folder in " PATH_VARIABLE},

    /* Transactions and retryable writes need a replica set. The driver creates it and the user. */
    {.title = "MongoDB",
     .names = {"mongodb"},
     .package = "mongodb-org-server",
     .url = "tester:${password}@127.0.0.1:${port}/waggle?authSource=admin",
     .secret = "${password}\n",
     .serve = "mongod --dbpath . --bind_ip 127.0.0.1 --port ${port} --nounixsocket --replSet rs"
              " --keyFile " SIM_RECIPE_SECRET_FILE " --quiet --oplogSize 64"
              " --wiredTigerCacheSizeGB 0.25 --setParameter=diagnosticDataCollectionEnabled=false"
              " --setParameter=scramSHA256IterationCount=5000",
     .ready = "Waiting for connections",
     .stop_signal = SIGKILL},
};

static bool is_installed(const struct sim_recipe *recipe) {
    struct text ignored = {0};
    char *program = sim_recipe_program(recipe, recipe->serve, &ignored);
    bool is_found = program != NULL;
    free(program);
    text_free(&ignored);
    return is_found;
}

const struct sim_recipe *sim_recipe_named(const char *name) {
    const struct sim_recipe *found = NULL;
    for (size_t i = 0; i < sizeof recipes / sizeof recipes[0]; i++) {
        const char *const *names = recipes[i].names;
        if ((strcmp(name, names[0]) == 0 || (names[1] != NULL && strcmp(name, names[1]) == 0)) &&
            (found == NULL || (!is_installed(found) && is_installed(&recipes[i])))) {
            found = &recipes[i];
        }
    }
    return found;
}

static bool is_foreign(const struct sim_recipe *recipe, const char *path) {
    const char *prefix = recipe->foreign_prefix;
    char *real = prefix != NULL ? realpath(path, NULL) : NULL;
    bool has_prefix = real != NULL && strncmp(basename(real), prefix, strlen(prefix)) == 0;
    free(real);
    return has_prefix;
}

/* Links stay unresolved, because a program may act according to its name. */
static char *newest_in(const struct sim_recipe *recipe, text_view folders, text_view name) {
    char *pattern = cli_text("%.*s/%.*s", TEXT_ARG(folders), TEXT_ARG(name));
    const char *newest = NULL;
    glob_t found = {0};
    glob(pattern, 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        const char *path = found.gl_pathv[i];
        if (path[0] == '/' && access(path, X_OK) == 0 && !is_foreign(recipe, path) &&
            (newest == NULL || strverscmp(path, newest) > 0)) {
            newest = path;
        }
    }
    char *copy = newest == NULL ? NULL : sim_must_copy(newest);
    globfree(&found);
    free(pattern);
    return copy;
}

char *sim_recipe_program(const struct sim_recipe *recipe, const char *command, struct text *error) {
    const char *chosen = getenv(PATH_VARIABLE), *usual = getenv("PATH");
    char *folders = chosen != NULL && chosen[0] != '\0'
                        ? sim_must_copy(chosen)
                        : cli_text("%s:" PACKAGE_FOLDERS, usual != NULL ? usual : "");
    text_view name = {command, strcspn(command, " ")};
    char *path = NULL;
    for (text_view rest = text_of(folders); rest.len > 0 && path == NULL;) {
        path = newest_in(recipe, text_cut(&rest, ':'), name);
    }
    if (path == NULL) {
        text_format(error,
                    "the program %.*s was not found; install the package %s, or name its absolute "
                    "folder in " PATH_VARIABLE,
                    TEXT_ARG(name), recipe->package);
    }
    free(folders);
    return path;
}
