/* See mysql_link.h. */
#include "sim/sinks/database/drivers/mysql_link.h"

#include <fcntl.h>
#include <mysql.h>
#include <mysqld_error.h>
#include <stdlib.h>
#include <strings.h>

#define FUNCTIONS(X)                                                                               \
    X(mysql_init)                                                                                  \
    X(mysql_options)                                                                               \
    X(mysql_real_connect) X(mysql_close) X(mysql_error) X(mysql_errno) X(mysql_get_socket)         \
        X(mysql_real_query) X(mysql_store_result) X(mysql_num_rows) X(mysql_num_fields)            \
            X(mysql_fetch_row) X(mysql_fetch_lengths) X(mysql_free_result) X(mysql_thread_id)      \
                X(mysql_next_result) X(mysql_field_count) X(mysql_use_result)
SIM_DB_FUNCTIONS(client, FUNCTIONS);

const struct sim_db_library sim_mysql_library = {"libmariadb.so.3", "libmariadb3", client_names,
                                                 &client};

static MYSQL *handle_of(struct sim_mysql_link *link) {
    return (MYSQL *)link;
}

static bool fail(struct sim_mysql_link *link, struct text *error) {
    text_format(error, "%s (error %u)", client.mysql_error(handle_of(link)),
                client.mysql_errno(handle_of(link)));
    return false;
}

/* --- SQL -------------------------------------------------------------------------------------- */

static void put_quoted(struct text *out, text_view text, char quote) {
    char *end = text_room(out, 2 * text.len + 2);
    *end++ = quote;
    for (size_t i = 0; i < text.len; i++) {
        if (text.ptr[i] == quote || (text.ptr[i] == '\\' && quote == '\'')) {
            *end++ = text.ptr[i];
        }
        *end++ = text.ptr[i];
    }
    *end++ = quote;
    out->len = (size_t)(end - out->ptr);
}

static void format(struct text *out, const char *pattern, va_list arguments) {
    for (const char *mark; (mark = strchr(pattern, '$')) != NULL; pattern = mark + 2) {
        text_view argument = text_of(va_arg(arguments, const char *));
        text_put(out, text_between(pattern, mark));
        if (mark[1] == 's') {
            text_put(out, argument);
        } else {
            put_quoted(out, argument, mark[1] == 'n' ? '`' : '\'');
        }
    }
    text_add(out, pattern);
}

void sim_mysql_format(struct text *out, const char *pattern, ...) {
    va_list arguments;
    va_start(arguments, pattern);
    format(out, pattern, arguments);
    va_end(arguments);
}

bool sim_mysql_send(struct sim_mysql_link *link, text_view sql, struct text *error) {
    return client.mysql_real_query(handle_of(link), sql.ptr, sql.len) == 0 || fail(link, error);
}

static bool send_formatted(struct sim_mysql_link *link, struct text *error, const char *pattern,
                           va_list arguments) {
    struct text sql = {0};
    format(&sql, pattern, arguments);
    bool is_done = sim_mysql_send(link, text_all(&sql), error);
    text_free(&sql);
    return is_done;
}

bool sim_mysql_run(struct sim_mysql_link *link, struct text *error, const char *pattern, ...) {
    va_list arguments;
    va_start(arguments, pattern);
    bool is_done = send_formatted(link, error, pattern, arguments);
    va_end(arguments);
    return is_done;
}

static bool take_rows(struct sim_mysql_link *link, struct sim_mysql_rows *rows,
                      struct text *error) {
    MYSQL_RES *result = rows->result = client.mysql_store_result(handle_of(link));
    if (result == NULL) {
        return fail(link, error);
    }
    rows->count = (size_t)client.mysql_num_rows(result);
    rows->width = client.mysql_num_fields(result);
    text_view *value = rows->values =
        sim_must_zeros((rows->count * rows->width + 1) * sizeof *value);
    for (MYSQL_ROW row; (row = client.mysql_fetch_row(result)) != NULL;) {
        const unsigned long *lengths = client.mysql_fetch_lengths(result);
        for (size_t i = 0; i < rows->width; i++) {
            *value++ = (text_view){row[i], lengths[i]};
        }
    }
    return true;
}

bool sim_mysql_select(struct sim_mysql_link *link, struct sim_mysql_rows *ret_rows,
                      struct text *error, const char *pattern, ...) {
    va_list arguments;
    va_start(arguments, pattern);
    *ret_rows = (struct sim_mysql_rows){0};
    bool is_done = send_formatted(link, error, pattern, arguments);
    va_end(arguments);
    return is_done && take_rows(link, ret_rows, error);
}

bool sim_mysql_stream(struct sim_mysql_link *link, text_view sql,
                      void (*take)(void *ctx, const text_view *row), void *ctx,
                      struct text *error) {
    if (!sim_mysql_send(link, sql, error)) {
        return false;
    }
    MYSQL_RES *result = client.mysql_use_result(handle_of(link));
    if (result == NULL) {
        return fail(link, error);
    }
    size_t width = client.mysql_num_fields(result);
    text_view *values = sim_must_zeros(width * sizeof *values);
    for (MYSQL_ROW row; (row = client.mysql_fetch_row(result)) != NULL;) {
        const unsigned long *lengths = client.mysql_fetch_lengths(result);
        for (size_t i = 0; i < width; i++) {
            values[i] = (text_view){row[i], lengths[i]};
        }
        take(ctx, values);
    }
    bool is_done = client.mysql_errno(handle_of(link)) == 0 || fail(link, error);
    client.mysql_free_result(result);
    free(values);
    return is_done;
}

void sim_mysql_rows_free(struct sim_mysql_rows *rows) {
    if (rows->result != NULL) {
        client.mysql_free_result(rows->result);
    }
    free(rows->values);
    *rows = (struct sim_mysql_rows){0};
}

/* --- the connection --------------------------------------------------------------------------- */

/* A pooler greets its clients with IDs of its own. It could pass the link's settings on to other
 * clients, and would not release a lock when its owner is gone. */
static bool has_arrived(struct sim_mysql_link *link, const char *database, struct text *error) {
    struct sim_mysql_rows found;
    bool is_good = sim_mysql_select(link, &found, error,
                                    "SELECT coalesce(database(), ''), connection_id() + 0");
    if (is_good && (found.count * found.width < 2 || found.values[0].ptr == NULL ||
                    found.values[1].ptr == NULL)) {
        text_add(error, "the server does not say which database the connection has reached");
        is_good = false;
    }
    if (is_good && ((uint32_t)strtoull(found.values[1].ptr, NULL, 10) !=
                        (uint32_t)client.mysql_thread_id(handle_of(link)) ||
                    strcasecmp(found.values[0].ptr, database) != 0)) {
        text_format(error,
                    "the connection for `%s` passes through a pooler or router, and arrives in "
                    "`%s`; name the server itself in the URL",
                    database, found.values[0].ptr);
        is_good = false;
    }
    sim_mysql_rows_free(&found);
    return is_good;
}

bool sim_mysql_use(struct sim_mysql_link *link, const char *database, struct text *error) {
    return sim_mysql_run(link, error, "USE $n", database) && has_arrived(link, database, error);
}

bool sim_mysql_was_denied(struct sim_mysql_link *link) {
    return client.mysql_errno(handle_of(link)) == ER_DBACCESS_DENIED_ERROR;
}

/* Rows are copied as they are, in any order. A lock is given up before the library gives up, and an
 * idle link keeps its claim. */
bool sim_mysql_reset_mode(struct sim_mysql_link *link, struct text *error) {
    return sim_mysql_run(link, error,
                         "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO', foreign_key_checks = 0, "
                         "time_zone = '+00:00', autocommit = 1, sql_quote_show_create = 1, "
                         "lock_wait_timeout = 15, innodb_lock_wait_timeout = 15, "
                         "wait_timeout = 2000000");
}

static struct sim_mysql_link *log_in(const struct sim_db_url *url, unsigned timeout,
                                     unsigned long flags, struct text *error) {
    const unsigned tcp = MYSQL_PROTOCOL_TCP, no = 0;
    MYSQL *handle = client.mysql_init(NULL);
    struct sim_mysql_link *link = (struct sim_mysql_link *)handle;
    if (handle == NULL) {
        text_add(error, "libmariadb could not be initialised");
        return NULL;
    }
    client.mysql_options(handle, MYSQL_OPT_CONNECT_TIMEOUT, &timeout);
    client.mysql_options(handle, MYSQL_OPT_READ_TIMEOUT, &timeout);
    client.mysql_options(handle, MYSQL_OPT_WRITE_TIMEOUT, &timeout);
    client.mysql_options(handle, MYSQL_OPT_PROTOCOL, &tcp);
    client.mysql_options(handle, MYSQL_OPT_LOCAL_INFILE, &no);
    client.mysql_options(handle, MYSQL_SET_CHARSET_NAME, "utf8mb4");
    if (client.mysql_real_connect(handle, url->address.host, url->user, url->password,
                                  url->database, url->address.port, NULL, flags) == NULL) {
        fail(link, error);
        client.mysql_close(handle);
        return NULL;
    }
    fcntl(client.mysql_get_socket(handle), F_SETFD, FD_CLOEXEC);
    return link;
}

struct sim_mysql_link *sim_mysql_connect(const struct sim_db_url *url, struct text *error) {
    struct sim_mysql_link *link = log_in(url, SIM_DB_TIMEOUT_S, 0, error);
    if (link == NULL ||
        (has_arrived(link, url->database, error) && sim_mysql_reset_mode(link, error) &&
         sim_mysql_run(link, error, "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ"))) {
        return link;
    }
    sim_mysql_disconnect(link);
    return NULL;
}

void sim_mysql_disconnect(struct sim_mysql_link *link) {
    client.mysql_close(handle_of(link));
}

/* --- scripts ---------------------------------------------------------------------------------- */

static void *open_script(const struct sim_db_url *url, struct text *error) {
    return log_in(url, SIM_DB_SCRIPT_TIMEOUT_S, CLIENT_MULTI_STATEMENTS | CLIENT_MULTI_RESULTS,
                  error);
}

static void close_script(void *session) { sim_mysql_disconnect(session); }

static bool execute_script(void *session, text_view sql, text_view input,
                           struct sim_db_names *values, struct text *error) {
    bool good = sim_mysql_send(session, sql, error);
    (void)input;
    for (int next = 0; good && next == 0;) {
        struct sim_mysql_rows rows = {0};
        good = client.mysql_field_count(session) == 0 || take_rows(session, &rows, error);
        for (size_t i = 0; values != NULL && i < rows.count; i++) {
            sim_db_names_add(values, sim_mysql_row(&rows, i)->ptr);
        }
        sim_mysql_rows_free(&rows);
        next = client.mysql_next_result(session);
        good = good && (next <= 0 || fail(session, error));
    }
    return good;
}

const struct sim_db_scripts sim_mysql_scripts = {open_script, execute_script, close_script};

/* --- the catalogue ---------------------------------------------------------------------------- */

bool sim_mysql_tables(struct sim_mysql_link *link, const char *database,
                      struct sim_mysql_rows *ret_tables, struct text *error) {
    return sim_mysql_select(link, ret_tables, error,
                            "SELECT table_name, table_type, engine FROM information_schema.tables "
                            "WHERE table_schema = $t "
                            "ORDER BY table_type <> 'SEQUENCE', table_type = 'VIEW', table_name",
                            database);
}

bool sim_mysql_columns(struct sim_mysql_link *link, const char *database, const char *table,
                       struct sim_mysql_rows *ret_columns, struct text *error) {
    return sim_mysql_select(
        link, ret_columns, error,
        "SELECT column_name, data_type, lower(concat_ws(' ', column_default, extra, ("
        "SELECT max(concat_ws(' ', p.column_default, p.extra)) "
        "FROM information_schema.key_column_usage k JOIN information_schema.columns p "
        "ON p.table_name = k.referenced_table_name AND p.column_name = k.referenced_column_name "
        "WHERE k.table_schema = $t AND k.table_name = $t AND p.table_schema = $t "
        "AND k.column_name = own.column_name))), "
        "coalesce(generation_expression, ''), column_name IN ("
        "SELECT column_name FROM information_schema.statistics "
        "WHERE table_schema = $t AND table_name = $t AND non_unique = 0) "
        "FROM information_schema.columns own WHERE table_schema = $t AND table_name = $t "
        "ORDER BY ordinal_position",
        database, table, database, database, table, database, table);
}

bool sim_mysql_foreign_keys(struct sim_mysql_link *link, const char *database,
                            struct sim_mysql_rows *ret_keys, struct text *error) {
    return sim_mysql_select(
        link, ret_keys, error,
        "SELECT DISTINCT table_name, min(column_name), min(referenced_table_name), "
        "min(referenced_column_name) FROM information_schema.key_column_usage "
        "WHERE table_schema = $t AND referenced_table_schema = $t "
        "GROUP BY table_name, constraint_name HAVING count(*) = 1 ORDER BY 1, 2, 3",
        database, database);
}

bool sim_mysql_foreign_key_parts(struct sim_mysql_link *link, const char *database,
                                 struct sim_mysql_rows *ret_parts, struct text *error) {
    return sim_mysql_select(
        link, ret_parts, error,
        "SELECT table_name, column_name, referenced_table_name, referenced_column_name, "
        "ordinal_position FROM information_schema.key_column_usage "
        "WHERE table_schema = $t AND referenced_table_schema = $t "
        "ORDER BY BINARY table_name, constraint_name, ordinal_position",
        database, database);
}
