/* See schema_files.h. */
#include "sim/sinks/database/schema_files.h"

#include "sim/base/utf16.h"
#include "sim/os/files.h"
#include "sim/os/inflate.h"
#include "sim/sinks/database/driver.h"
#include "sim/sinks/database/flyway.h"
#include "sim/sinks/database/flyway_settings.h"
#include "sim/sinks/wire/sql.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define RESTORE_REMEDY "Convert it to SQL with `pg_restore --file schema.sql ARCHIVE`"

enum { TEXT_BYTES_MAX = 1 << 30 };

static bool fail(const char *path, const char *problem, struct text *error) {
    text_format(error, "%s: %s", path, problem);
    return false;
}

/* --- one file --------------------------------------------------------------------------------- */

static const char *problem_of(const char *text, size_t len, bool is_damaged) {
    if (text == NULL || is_damaged) {
        return "it is damaged or truncated. Create it again";
    }
    if (strncmp(text, "PGDMP", strlen("PGDMP")) == 0 || strcmp(text, "toc.dat") == 0) {
        return "it is an archive of pg_dump. " RESTORE_REMEDY;
    }
    if (strcmp(text, "SQLite format 3") == 0) {
        return "it is a database. Convert it to SQL with `sqlite3 DATABASE .schema > schema.sql`";
    }
    if (strlen(text) < len) {
        return "it is not text. Unpack it, or save it as SQL in UTF-8";
    }
    return len == TEXT_BYTES_MAX ? "it exceeds 1 GiB. Dump the schema without the rows" : NULL;
}

/* The database would quote any other file in its error, and that file may hold a password. */
static bool may_be_sql(const char *path, const char *text) {
    text_view sql = text_of(text);
    size_t at = 0;
    text_view token = sim_sql_next_token(sql, &at);
    bool is_empty = token.len == 0;
    while (token.len > 0 && !text_is(token, ";") &&
           !sim_sql_is_one_of(token, "CREATE ALTER DROP INSERT SELECT SET PRAGMA GRANT TABLE")) {
        token = sim_sql_next_token(sql, &at);
    }
    return is_empty || token.len > 0 || strstr(path, ".sql") != NULL;
}

/* The caller frees *ret_text, also after a failure. */
static bool read_text(const char *path, char **ret_text, struct text *error) {
    struct stat info;
    if (stat(path, &info) == 0 && !S_ISREG(info.st_mode)) {
        return fail(path, "it is not a regular file. Save the SQL in one", error);
    }
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        return fail(path, strerror(errno), error);
    }
    bool is_damaged = false;
    FILE *unpacked = cli_gunzip(file, &is_damaged);
    if (unpacked == NULL) {
        return fail(path, "zlib is missing. Unpack the file with gunzip", error);
    }
    size_t len = 0;
    FILE *decoded = sim_utf8_stream(unpacked, NULL, 0, &is_damaged);
    *ret_text = sim_read_stream(decoded, TEXT_BYTES_MAX, &len);
    fclose(decoded);
    fclose(unpacked);
    text_view text = {*ret_text, len};
    const char *problem = problem_of(*ret_text, len, is_damaged);
    /* A binary file has no line ends. */
    const char *guess =
        problem == NULL ? sim_encoding_or_line_problem(text) : sim_encoding_problem(text);
    if (guess != NULL) {
        text_format(error, "%s:1: %s", path, guess);
        return false;
    }
    return problem == NULL || fail(path, problem, error);
}

/* --- a folder --------------------------------------------------------------------------------- */

static bool is_folder(const char *path) {
    struct stat info;
    return stat(path, &info) == 0 && S_ISDIR(info.st_mode);
}

/* Hidden names are skipped. `seen` has the real paths of folders, as links can form a cycle. */
static bool list_below(const char *folder, struct sim_db_names *seen, struct sim_db_names *paths,
                       struct text *error) {
    char *real = realpath(folder, NULL);
    bool is_known = real != NULL && sim_db_names_have(seen, real);
    sim_db_names_add(seen, real != NULL ? real : folder);
    free(real);
    if (is_known) {
        return true;
    }
    struct sim_listing listing = sim_list_folder(folder, SIM_BY_BYTES);
    bool good = listing.names != NULL || fail(folder, strerror(errno), error);
    const char *slash = folder[strlen(folder) - 1] == '/' ? "" : "/";
    for (size_t i = 0; good && i < listing.count; i++) {
        if (listing.names[i][0] == '.') {
            continue;
        }
        char *path = cli_text("%s%s%s", folder, slash, listing.names[i]);
        if (is_folder(path)) {
            good = list_below(path, seen, paths, error);
        } else {
            sim_db_names_add(paths, path);
        }
        free(path);
    }
    free(listing.names);
    return good;
}

static bool list_files(const char *folder, struct sim_db_names *paths, struct text *error) {
    struct sim_db_names seen = {0};
    bool good = list_below(folder, &seen, paths, error);
    sim_db_names_free(&seen);
    return good;
}

/* What the migrations of a folder have in common. */
struct project {
    struct sim_schema_target target;
    struct sim_schema_files *files;
    struct text settings;
};

static bool add_settings(const struct project *project, const char *stem, const char *ending,
                         struct text *settings, struct text *error) {
    char *path = cli_text("%s%s", stem, ending), *text = NULL;
    bool good = access(path, F_OK) != 0 || read_text(path, &text, error);
    if (good && text != NULL) {
        text_format(settings, "%s\n", text);
        sim_flyway_check_file(path, text, project->target, &project->files->warnings);
    }
    free(text);
    free(path);
    return good;
}

static bool read_project(const char *folder, struct project *project, struct text *error) {
    struct sim_schema_files *files = project->files;
    bool good = add_settings(project, folder, "/flyway.conf", &project->settings, error);
    sim_flyway_check_variables(folder, project->target, &files->warnings);
    text_terminate(&project->settings);
    if (project->target.has_schemas) {
        sim_flyway_read_schemas(project->settings.ptr, files);
    }
    if (files->schemas.count > 0) {
        project->target.default_schema = files->schemas.items[0];
    }
    return good;
}

/* The timestamp is fixed, so that every command starts from the same rows. */
static bool read_migration(const struct project *project, struct sim_schema_file *file,
                           struct text *error) {
    struct sim_schema_target target = project->target;
    text_view table = sim_flyway_setting(project->settings.ptr, "table", "FLYWAY_TABLE");
    const char *const built_in[][2] = {{"defaultSchema", target.default_schema},
                                       {"database", target.database},
                                       {"filename", basename(file->path)},
                                       {"user", target.user},
                                       {"timestamp", "2000-01-01 00:00:00"}};
    struct text settings = {0};
    for (size_t i = 0; i < sizeof built_in / sizeof built_in[0]; i++) {
        if (built_in[i][1] != NULL) {
            text_format(&settings, "placeholders.flyway:%s=%s\n", built_in[i][0], built_in[i][1]);
        }
    }
    table = table.len > 0 ? table : text_of("flyway_schema_history");
    text_format(&settings, "placeholders.flyway:table=%.*s\n%s", TEXT_ARG(table),
                project->settings.ptr);
    bool good = add_settings(project, file->path, ".conf", &settings, error) &&
                read_text(file->path, &file->text, error) &&
                sim_flyway_expand(file, text_terminate(&settings), error);
    text_free(&settings);
    return good;
}

static bool reject_empty(const char *folder, struct text *error) {
    char *contents = cli_text("%s/toc.dat", folder);
    bool is_archive = access(contents, F_OK) == 0;
    free(contents);
    return fail(folder,
                is_archive ? "it is an archive of pg_dump. " RESTORE_REMEDY
                           : "the folder has no migrations. Name one with files like "
                             "V1__tables.sql, or a single file of SQL",
                error);
}

static bool read_folder(const char *folder, struct sim_schema_target target,
                        struct sim_schema_files *files, struct text *error) {
    struct sim_db_names paths = {0};
    struct project project = {.target = target, .files = files};
    bool good = list_files(folder, &paths, error) &&
                sim_flyway_order(paths.items, paths.count, files, error) &&
                (files->count > 0 || reject_empty(folder, error)) &&
                read_project(folder, &project, error);
    for (size_t i = 0; good && i < files->count; i++) {
        good = read_migration(&project, &files->items[i], error);
    }
    text_free(&project.settings);
    sim_db_names_free(&paths);
    return good;
}

/* --- either ----------------------------------------------------------------------------------- */

bool sim_schema_files_read(const char *path, struct sim_schema_target target,
                           struct sim_schema_files *ret_files, struct text *error) {
    bool good;
    if (is_folder(path)) {
        *ret_files = (struct sim_schema_files){0};
        good = read_folder(path, target, ret_files, error);
    } else {
        *ret_files = (struct sim_schema_files){
            .items = sim_must_zeros(sizeof *ret_files->items), .count = 1, .capacity = 1};
        ret_files->items->path = sim_must_copy(path);
        good = read_text(path, &ret_files->items->text, error) &&
               (may_be_sql(path, ret_files->items->text) ||
                fail(path, "it has no SQL statement. Name a file of SQL", error)) &&
               (ret_files->items->text[0] != '\0' ||
                fail(path, "it is empty. Repeat the dump, or omit the schema", error));
    }
    if (!good) {
        sim_schema_files_free(ret_files);
    }
    return good;
}

void sim_schema_files_free(struct sim_schema_files *files) {
    for (size_t i = 0; i < files->count; i++) {
        free(files->items[i].path);
        free(files->items[i].text);
    }
    free(files->items);
    sim_db_names_free(&files->schemas);
    sim_db_names_free(&files->warnings);
    *files = (struct sim_schema_files){0};
}

void sim_schema_each_path(const char *path, void (*visit)(void *ctx, const char *path), void *ctx) {
    struct sim_db_names paths = {0};
    struct text ignored = {0};
    if (is_folder(path)) {
        list_files(path, &paths, &ignored);
    } else if (access(path, F_OK) == 0) {
        visit(ctx, path);
    }
    for (size_t i = 0; i < paths.count; i++) {
        if (fnmatch("*.@(sql|conf)", paths.items[i], FNM_EXTMATCH | FNM_CASEFOLD) == 0) {
            visit(ctx, paths.items[i]);
        }
    }
    sim_db_names_free(&paths);
    text_free(&ignored);
}

size_t sim_schema_line(const struct sim_schema_file *file, const char *at) {
    size_t line = 1;
    for (const char *c = file->text; c < at; c++) {
        line += *c == '\n';
    }
    return line;
}
