/* See schema.h. Databases keep their names, because the schema's SQL may refer to them. */
#include "sim/sinks/database/private/schema.h"

#include "sim/os/files.h"
#include "sim/sinks/database/driver.h"
#include "sim/sinks/database/private/dialect.h"

#include <fcntl.h>
#include <stdlib.h>

#define ONE_DATABASE "Dump only the exporter's database, or remove the others from the schema"
#define CLIENT_INPUT "schema.sql"

enum { REPAIRS_MAX = 100 }; /* of one statement */

struct place {
    const struct sim_schema_file *file;
    const char *at;
};

struct job {
    const struct sim_private_server *server;
    const struct sim_schema_dialect *dialect;
    const struct sim_db_scripts *driver;
    struct sim_db_url *url;
    void *session; /* in the URL's database; may be NULL */
    struct place place, latest_switch;
    bool has_created;
    struct sim_db_names notes;
    struct text cause; /* of the latest failure */
    const char *remedy;
};

static bool query(struct job *job, const char *sql, struct sim_db_names *values) {
    job->cause.len = 0;
    return sql == NULL ||
           job->driver->execute(job->session, text_of(sql), TEXT_NONE, values, &job->cause);
}

static bool reject(struct job *job, const char *cause, const char *remedy) {
    job->cause.len = 0;
    text_add(&job->cause, cause);
    job->remedy = remedy;
    return false;
}

/* --- databases -------------------------------------------------------------------------------- */

static void set_database(struct job *job, const char *name) {
    char *copy = sim_must_copy(name);
    free(job->url->database);
    job->url->database = copy;
}

static bool connect_to(struct job *job, const char *name) {
    set_database(job, name);
    if (job->session != NULL) {
        job->driver->close(job->session);
    }
    job->cause.len = 0;
    job->session = job->driver->open(job->url, &job->cause);
    return job->session != NULL;
}

static bool run_on_name(struct job *job, const char *command, const char *name) {
    struct text sql = {0};
    text_add(&sql, command);
    sim_sql_put_name(&sql, text_of(name), job->dialect->quote);
    bool good = query(job, text_terminate(&sql), NULL);
    text_free(&sql);
    return good;
}

/* Creating it fails if it exists. MySQL's session must stay, because dumps keep settings in it. */
static bool switch_to(struct job *job, const char *name) {
    if (!query(job, "COMMIT", NULL)) {
        return false;
    }
    run_on_name(job, "CREATE DATABASE ", name);
    if (job->dialect->syntax == SIM_SCRIPT_POSTGRESQL) {
        return connect_to(job, name);
    }
    set_database(job, name);
    return run_on_name(job, "USE ", name);
}

static bool list_databases_with_tables(struct job *job, struct sim_db_names *found) {
    struct sim_db_names all = {0};
    bool good = query(job, job->dialect->list_databases, &all);
    for (size_t i = 0; good && i < all.count; i++) {
        struct sim_db_names tables = {0};
        good = connect_to(job, all.items[i]) && query(job, job->dialect->list_tables, &tables);
        if (tables.count > 0) {
            sim_db_names_add(found, all.items[i]);
        }
        sim_db_names_free(&tables);
    }
    sim_db_names_free(&all);
    return good;
}

static bool choose_database(struct job *job) {
    struct sim_db_names found = {0};
    char *current = sim_must_copy(job->url->database);
    bool good = list_databases_with_tables(job, &found);
    bool has_switched = job->latest_switch.file != NULL;
    if (good && found.count > 1 && (has_switched || !sim_db_names_have(&found, current))) {
        good = reject(job, "a run has one database, but the schema has tables in ", ONE_DATABASE);
        text_format(&job->cause, "`%s` and `%s`", found.items[0], found.items[1]);
        job->place = has_switched ? job->latest_switch : job->place;
    }
    if (found.count == 0) {
        sim_db_names_add(&job->notes, "it creates no table, so the exporter must create its own");
    }
    const char *fallback = strcmp(current, "mysql") == 0 ? job->dialect->target.database : current;
    good = good && connect_to(job, found.count == 1 ? found.items[0] : fallback);
    sim_db_names_free(&found);
    free(current);
    return good;
}

/* --- statements ------------------------------------------------------------------------------- */

/* If the preparation fails, the statement's own error remains. */
static bool repair_statement(struct job *job, struct sim_repair *repair) {
    struct text ignored = {0};
    repair->error = text_terminate(&job->cause);
    job->remedy = sim_repair(job->dialect, repair);
    bool good = job->remedy == NULL &&
                (repair->first.len == 0 || job->driver->execute(job->session,
                                                                text_all(&repair->first), TEXT_NONE,
                                                                NULL, &ignored));
    text_free(&ignored);
    return good;
}

static bool execute(struct job *job, struct sim_statement statement) {
    struct sim_repair repair = {.database = job->url->database, .has_created = job->has_created};
    bool is_done;
    int repairs = 0;
    text_put(&repair.sql, statement.sql);
    if (job->dialect->prepare != NULL) {
        job->dialect->prepare(&repair.sql);
    }
    do {
        job->cause.len = 0;
        job->remedy = NULL;
        is_done = repair.sql.len == 0 || job->driver->execute(job->session, text_all(&repair.sql),
                                                              statement.rows, NULL, &job->cause);
    } while (!is_done && repairs++ < REPAIRS_MAX && repair_statement(job, &repair));
    char *rest = text_terminate(&repair.note);
    for (const char *note; (note = strtok_r(rest, "\n", &rest)) != NULL;) {
        sim_db_names_add(&job->notes, note);
    }
    sim_repair_free(&repair);
    return is_done;
}

/* Flyway needs no DELIMITER around a routine, so a semicolon may have split its body. */
static bool execute_whole(struct job *job, struct sim_script *script, struct sim_statement first,
                          const char *outline) {
    for (struct sim_statement more; !execute(job, first);) {
        if (job->dialect->incomplete == NULL ||
            !sim_script_matches(text_terminate(&job->cause), job->dialect->incomplete) ||
            !sim_script_matches(outline, "CREATE ?(* )@(TRIGGER|PROCEDURE|FUNCTION|EVENT) *") ||
            !sim_script_next(script, &more)) {
            return false;
        }
        first.sql = text_between(first.sql.ptr, more.sql.ptr + more.sql.len);
    }
    job->has_created |= sim_script_matches(outline, "CREATE ?(UNLOGGED )TABLE *");
    return true;
}

static bool apply_statement(struct job *job, struct sim_script *script,
                            struct sim_statement statement) {
    const struct sim_schema_dialect *dialect = job->dialect;
    char *outline = sim_script_outline(dialect->syntax, statement.sql);
    char *database = dialect->selected_database(statement.sql);
    bool good = true;
    job->place.at = statement.sql.ptr;
    if (database != NULL) {
        job->latest_switch = job->place;
        good = switch_to(job, database);
    } else if (dialect->system != NULL && sim_script_matches(outline, dialect->system)) {
        good = reject(job, "this would replace the server's own tables", ONE_DATABASE);
    } else if (!sim_script_matches(outline, dialect->ignored)) {
        good = execute_whole(job, script, statement, outline);
    }
    free(database);
    free(outline);
    return good;
}

/* --- files ------------------------------------------------------------------------------------ */

/* Only psql knows commands such as \set, \if and \gexec. */
static bool needs_client(const struct job *job, struct sim_script script) {
    bool is_needed = false;
    for (struct sim_statement each; !is_needed && sim_script_next(&script, &each);) {
        if (each.sql.ptr[0] == '\\') {
            char *outline = sim_script_outline(script.syntax, each.sql);
            is_needed = !sim_script_matches(outline, job->dialect->ignored);
            free(outline);
        }
    }
    return is_needed;
}

/* The third argument of \connect is a host. */
static bool names_host(text_view command) {
    char *line = cli_text("%.*s", TEXT_ARG(command));
    bool has_host = sim_script_matches(line, "\\c?(onnect) @(*host*=*|*://*|*[! ] *[! ] *[! ]*)");
    free(line);
    return has_host;
}

/* Ignored statements become spaces, so that the client counts the same lines. */
static bool write_client_input(struct job *job, struct sim_script script) {
    char *input = sim_must_copy(script.text.ptr);
    bool good = true;
    for (struct sim_statement each; good && sim_script_next(&script, &each);) {
        char *outline = sim_script_outline(script.syntax, each.sql);
        char *copy = input + (each.sql.ptr - script.text.ptr);
        bool is_command = copy[0] == '\\';
        bool is_ignored = !is_command && sim_script_matches(outline, job->dialect->ignored);
        for (size_t i = 0; is_ignored && i < each.sql.len; i++) {
            copy[i] = copy[i] == '\n' ? '\n' : ' ';
        }
        job->place.at = each.sql.ptr;
        good = !is_command || !names_host(each.sql) ||
               reject(job, "this would connect to another server", "Name only the database");
        free(outline);
    }
    good = good && (cli_replace_file(CLIENT_INPUT, input, script.text.len) ||
                    reject(job, "it cannot be copied for psql", "Free some space in TMPDIR"));
    free(input);
    return good;
}

static bool apply_with_client(struct job *job, text_view text) {
    static const char mark[] = "psql:<stdin>:";
    if (sim_server_run(job->server, job->server->recipe->client,
                       open(CLIENT_INPUT, O_RDONLY | O_CLOEXEC), &job->cause)) {
        return true;
    }
    long line = 1;
    for (const char *at = text_terminate(&job->cause); (at = strstr(at, mark)) != NULL; at++) {
        line = strtol(at + strlen(mark), NULL, 10);
    }
    for (; line > 0 && text.len > 0; line--) {
        job->place.at = text_cut(&text, '\n').ptr;
    }
    job->remedy = "A file with psql's own commands is not adapted, and cannot include other files. "
                  "Correct it, or replace those commands with SQL";
    return false;
}

static bool apply_file(struct job *job, const struct sim_schema_file *file) {
    struct sim_script script = {job->dialect->syntax, .text = text_of(file->text)};
    bool is_migration = file->kind == SIM_SCHEMA_MIGRATION;
    job->place = (struct place){file, file->text};
    if (job->server->recipe->client != NULL && needs_client(job, script)) {
        return write_client_input(job, script) && apply_with_client(job, script.text);
    }
    bool good = file->kind == SIM_SCHEMA_SCRIPT || query(job, job->dialect->begin_migration, NULL);
    for (struct sim_statement each; good && sim_script_next(&script, &each);) {
        good = sim_server_is_needed() ? apply_statement(job, &script, each)
                                      : reject(job, "interrupted", "Run the command again");
    }
    return good && query(job, "COMMIT", NULL) &&
           (!is_migration || query(job, job->dialect->end_migration, NULL));
}

static bool apply_all(struct job *job, const struct sim_schema_files *files) {
    const struct sim_schema_dialect *dialect = job->dialect;
    char *assumed = dialect->assumed_database != NULL ? dialect->assumed_database(files) : NULL;
    bool good = connect_to(job, job->url->database) && (assumed == NULL || switch_to(job, assumed));
    free(assumed);
    for (size_t i = 0; good && i < files->count; i++) {
        good = apply_file(job, &files->items[i]);
    }
    return good && choose_database(job) && query(job, dialect->finish, &job->notes);
}

bool sim_schema_apply(const struct sim_private_server *server, const struct sim_schema_files *files,
                      struct sim_db_url *url, struct text *error) {
    struct job job = {server, server->recipe->dialect, url->server->driver->scripts, url,
                      .place = {files->items, files->items->text}};
    bool good = apply_all(&job, files);
    for (size_t i = 0; good && i < job.notes.count; i++) {
        fprintf(stderr, "waggle: schema: %s\n", job.notes.items[i]);
    }
    if (!good) {
        text_format(error, "%s:%zu: %s\n  %s", job.place.file->path,
                    sim_schema_line(job.place.file, job.place.at), text_terminate(&job.cause),
                    job.remedy != NULL ? job.remedy : "Correct or remove the statement");
    }
    if (job.session != NULL) {
        job.driver->close(job.session);
    }
    sim_db_names_free(&job.notes);
    text_free(&job.cause);
    return good;
}
