/* See schema.h. Databases keep their names, because the schema's SQL may refer to them. */
#include "sim/sinks/database/private/schema.h"

#include "sim/os/files.h"
#include "sim/sinks/database/driver.h"
#include "sim/sinks/database/private/dialect.h"
#include "sim/sinks/database/schema_notes.h"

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
    const struct sim_schema_files *files;
    void *session; /* in the URL's database; may be NULL */
    struct place place, latest_switch;
    bool has_created;
    struct sim_db_names notes;   /* each begins with its kind */
    struct sim_db_names changed; /* the kinds of statement that have a warning */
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

/* --- notes ------------------------------------------------------------------------------------ */

/* Frees `text`. */
static void add_note(struct job *job, char *text) {
    sim_db_names_add(&job->notes, text);
    free(text);
}

static void note_privileges(struct job *job) {
    sim_db_names_add(&job->notes, SIM_SCHEMA_REMARK
                     "the exporter is an administrator, so the schema's privileges are not tested");
}

/* Names the first statement that begins with these two words. The rest of it may be secret. */
static void note_change(struct job *job, text_view sql, const char *how) {
    char *outline = sim_script_outline(job->dialect->syntax, sql);
    text_view rest = text_of(outline), verb = text_cut(&rest, ' '), noun = text_cut(&rest, ' ');
    char *kind = cli_text("%.*s %.*s", TEXT_ARG(verb), TEXT_ARG(noun));
    if (sim_script_matches(outline, job->dialect->privileges)) {
        note_privileges(job);
    } else if (!sim_script_matches(outline, job->dialect->harmless)) {
        bool is_first = !sim_db_names_have(&job->changed, kind);
        sim_db_names_add(&job->changed, kind);
        add_note(job, is_first ? cli_text(SIM_SCHEMA_WARNING "%s:%zu: this %s %s",
                                          basename(job->place.file->path),
                                          sim_schema_line(job->place.file, sql.ptr), kind, how)
                               : cli_text(SIM_SCHEMA_WARNING "a further %s %s", kind, how));
    }
    free(kind);
    free(outline);
}

/* A rule need not have a note of its own. `prepared`: the statement as it was first tried. */
static void note_repair(struct job *job, text_view sql, const char *prepared,
                        struct sim_repair *repair) {
    if (repair->changes_privileges) {
        note_privileges(job);
    }
    if (repair->sql.len == 0) {
        note_change(job, sql, "is skipped, because the server rejects it");
    } else if (repair->note.len == 0 && !repair->keeps_meaning &&
               !text_is(text_all(&repair->sql), prepared)) {
        note_change(job, sql, "is changed, because the server rejects it");
    }
    char *rest = text_terminate(&repair->note);
    for (const char *note; (note = strtok_r(rest, "\n", &rest)) != NULL;) {
        add_note(job, cli_text(SIM_SCHEMA_WARNING "%s", note));
    }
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
        sim_db_names_add(&job->notes, SIM_SCHEMA_REMARK
                         "it creates no table, so the exporter must create its own");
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
    if (good &&
        sim_script_matches(text_terminate(&repair->first), "*CREATE @(SCHEMA|DATABASE) *")) {
        add_note(job, cli_text(SIM_SCHEMA_REMARK "Waggle has created what was missing: %s",
                               repair->error));
    }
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
    char *prepared = sim_must_copy(text_terminate(&repair.sql));
    do {
        job->cause.len = 0;
        job->remedy = NULL;
        is_done = repair.sql.len == 0 || job->driver->execute(job->session, text_all(&repair.sql),
                                                              statement.rows, NULL, &job->cause);
    } while (!is_done && repairs++ < REPAIRS_MAX && repair_statement(job, &repair));
    if (is_done) {
        note_repair(job, statement.sql, prepared, &repair);
    }
    free(prepared);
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
    } else {
        note_change(job, statement.sql, "is skipped");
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
        if (is_ignored) {
            note_change(job, each.sql, "is skipped");
        }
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

/* As in Flyway, PostgreSQL's default schema goes in front of the search path. */
static bool begin_migration(struct job *job) {
    const struct sim_db_names *schemas = &job->files->schemas;
    if (schemas->count == 0 || job->dialect->syntax != SIM_SCRIPT_POSTGRESQL) {
        return query(job, job->dialect->begin_migration, NULL);
    }
    struct sim_db_names path = {0};
    struct text sql = {0};
    bool good = query(job, "SHOW search_path", &path);
    text_add(&sql, "SET search_path = ");
    sim_sql_put_name(&sql, text_of(schemas->items[0]), job->dialect->quote);
    if (path.count > 0 && path.items[0][0] != '\0' && strcmp(path.items[0], "\"\"") != 0) {
        text_format(&sql, ", %s", path.items[0]);
    }
    good = good && query(job, text_terminate(&sql), NULL) &&
           query(job, job->dialect->begin_migration, NULL);
    sim_db_names_free(&path);
    text_free(&sql);
    return good;
}

/* In MySQL, a schema is a database. */
static bool create_schemas(struct job *job) {
    const struct sim_db_names *schemas = &job->files->schemas;
    bool good = true;
    for (size_t i = 0; good && job->files->creates_schemas && i < schemas->count; i++) {
        good = run_on_name(job, "CREATE SCHEMA IF NOT EXISTS ", schemas->items[i]);
    }
    return good && (schemas->count == 0 || job->dialect->syntax == SIM_SCRIPT_POSTGRESQL ||
                    switch_to(job, schemas->items[0]));
}

static bool apply_file(struct job *job, const struct sim_schema_file *file) {
    struct sim_script script = {job->dialect->syntax, .text = text_of(file->text)};
    bool is_of_flyway = file->kind != SIM_SCHEMA_SCRIPT;
    job->place = (struct place){file, file->text};
    if (job->server->recipe->client != NULL && needs_client(job, script)) {
        return write_client_input(job, script) && apply_with_client(job, script.text);
    }
    bool good = !is_of_flyway || begin_migration(job);
    for (struct sim_statement each; good && sim_script_next(&script, &each);) {
        good = sim_server_is_needed() ? apply_statement(job, &script, each)
                                      : reject(job, "interrupted", "Run the command again");
    }
    return good && query(job, "COMMIT", NULL) &&
           (!is_of_flyway || query(job, job->dialect->end_migration, NULL));
}

static bool apply_all(struct job *job, const struct sim_schema_files *files) {
    const struct sim_schema_dialect *dialect = job->dialect;
    char *assumed = dialect->assumed_database != NULL ? dialect->assumed_database(files) : NULL;
    bool good = connect_to(job, job->url->database) && (assumed == NULL || switch_to(job, assumed));
    free(assumed);
    good = good && create_schemas(job);
    for (size_t i = 0; good && i < files->count; i++) {
        good = apply_file(job, &files->items[i]);
    }
    return good && choose_database(job) && query(job, dialect->finish, &job->notes);
}

bool sim_schema_apply(const struct sim_private_server *server, const struct sim_schema_files *files,
                      struct sim_db_url *url, struct text *notes, struct text *error) {
    struct job job = {server,
                      server->recipe->dialect,
                      url->server->driver->scripts,
                      url,
                      files,
                      .place = {files->items, files->items->text}};
    bool good = apply_all(&job, files);
    sim_schema_notes_write(&files->warnings, SIM_SCHEMA_WARNING, notes);
    sim_schema_notes_write(&job.notes, "", notes);
    if (!good) {
        text_format(error, "%s:%zu: %s\n  %s", job.place.file->path,
                    sim_schema_line(job.place.file, job.place.at), text_terminate(&job.cause),
                    job.remedy != NULL ? job.remedy : "Correct or remove the statement");
    }
    if (job.session != NULL) {
        job.driver->close(job.session);
    }
    sim_db_names_free(&job.notes);
    sim_db_names_free(&job.changed);
    text_free(&job.cause);
    return good;
}
