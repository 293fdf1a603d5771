/* Reads `sink.schema`: a file of SQL or a folder of Flyway's migrations, in any dialect. */
#ifndef SIM_DATABASE_SCHEMA_FILES_H
#define SIM_DATABASE_SCHEMA_FILES_H

#include "sim/base/text.h"
#include "sim/sinks/database/driver.h"

enum sim_schema_kind { SIM_SCHEMA_SCRIPT, SIM_SCHEMA_MIGRATION, SIM_SCHEMA_CALLBACK };

struct sim_schema_file {
    char *path;
    /* Decompressed, converted from UTF-16, and without a byte order mark. Other bytes are kept,
     * because a dump can declare its own encoding. */
    char *text;
    enum sim_schema_kind kind;
};

/* In the order of execution. A callback can occur several times. */
struct sim_schema_files {
    struct sim_schema_file *items;
    size_t count, capacity;
    struct sim_db_names schemas; /* that Flyway's settings name, with the default one first */
    bool creates_schemas;
    struct sim_db_names warnings; /* about files and settings that are ignored */
};

/* The values of ${flyway:defaultSchema}, ${flyway:database} and ${flyway:user}; NULL = none. */
struct sim_schema_target {
    const char *default_schema, *database, *user;
    bool has_schemas; /* Flyway's settings can choose another default schema */
};
#define SIM_SQLITE_TARGET ((struct sim_schema_target){.default_schema = "main"})

/* After a failure, `ret_files` is empty, and `error` has the file, the problem and a remedy. */
bool sim_schema_files_read(const char *path, struct sim_schema_target target,
                           struct sim_schema_files *ret_files, struct text *error);
void sim_schema_files_free(struct sim_schema_files *files);
/* Visits each file that can affect the result. */
void sim_schema_each_path(const char *path, void (*visit)(void *ctx, const char *path), void *ctx);
/* The line of a byte of the file's text, counted from 1. */
size_t sim_schema_line(const struct sim_schema_file *file, const char *at);

#endif
