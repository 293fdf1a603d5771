/* How a schema that was written for another server is adapted to a private one. A statement is
 * tried as it is, and the server's error selects a rule. Nothing here does I/O.
 *
 * Patterns are those of sim_script_matches. For a statement, they apply to its outline. */
#ifndef SIM_DATABASE_PRIVATE_DIALECT_H
#define SIM_DATABASE_PRIVATE_DIALECT_H

#include "sim/sinks/database/private/sql_script.h"
#include "sim/sinks/database/schema_files.h"

/* A statement that has failed, and what to try next. */
struct sim_repair {
    const char *error, *database;
    bool has_created;  /* an earlier statement has created an object */
    text_view subject; /* the last quoted name in the error */
    struct text sql;   /* a rule changes it, or empties it to skip the statement */
    struct text first; /* SQL to run before it */
    struct text note;  /* tells the user of a change that the exporter could notice */
    bool keeps_meaning; /* of a statement that was rewritten, so it needs no note */
    bool changes_privileges;
};

struct sim_repair_rule {
    const char *error, *statement;
    bool (*apply)(struct sim_repair *repair); /* false: later rules are tried */
    const char *remedy;                       /* in place of `apply` */
};

struct sim_schema_dialect {
    enum sim_script_syntax syntax;
    struct sim_schema_target target;
    char quote; /* of names in SQL */

    const char *ignored;    /* statements that are never sent */
    /* Skipping or rewriting a statement is a warning, unless it matches one of these two. */
    const char *harmless, *privileges;
    const char *system;     /* those that would replace the server's own tables; may be NULL */
    const char *incomplete; /* the error of a routine that was split too early; may be NULL */
    const struct sim_repair_rule *rules; /* the last one matches everything, and has a remedy */

    /* The database that the statement selects, or NULL. The caller frees it. */
    char *(*selected_database)(text_view sql);
    /* The same for the one in which the files expect to start. May be NULL. */
    char *(*assumed_database)(const struct sim_schema_files *files);
    void (*prepare)(struct text *sql); /* before the first attempt; may be NULL */

    const char *begin_migration, *end_migration; /* SQL, as is the rest; may be NULL */
    const char *list_databases, *list_tables;
    const char *finish; /* its rows are notes (schema_notes.h); may be NULL */
};

extern const struct sim_schema_dialect sim_postgresql_dialect, sim_mysql_dialect;

/* Applies the first rule that fits. Returns NULL, or the remedy if no repair is possible. */
const char *sim_repair(const struct sim_schema_dialect *dialect, struct sim_repair *repair);
void sim_repair_free(struct sim_repair *repair);

/* --- for the rules --- */

bool sim_repair_skip(struct sim_repair *repair);
/* A script may begin by dropping objects that only the original database has. */
bool sim_repair_skip_cleanup(struct sim_repair *repair);
/* Whether the token is the error's subject, with or without quotes. */
bool sim_repair_names(const struct sim_repair *repair, text_view token);
/* `part` lies in `sql`. Returns the offset after the replacement. */
size_t sim_sql_replace(struct text *sql, text_view part, const char *replacement);
void sim_sql_put_name(struct text *sql, text_view name, char quote);

#endif
