/* Turns the output of `sink.rows` into cells (listed_rows.h). */
#include "sim/sinks/database/listed_rows.h"

#include "sim/sinks/database/database.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>

struct listed_row {
    const char *table;
    json_t *columns;
    json_t *key, *generated, *hex; /* lists of columns, or NULL */
    int is_queue;
};

static bool has_name(const json_t *list, const char *name) {
    bool is_found = false;
    for (size_t i = 0; i < json_array_size(list); i++) {
        is_found |= strcmp(json_string_value(json_array_get(list, i)), name) == 0;
    }
    return is_found;
}

static bool lists_columns(const json_t *list, const json_t *columns) {
    bool good = list == NULL || json_is_array(list);
    for (size_t i = 0; i < json_array_size(list); i++) {
        good &= json_object_get(columns, json_string_value(json_array_get(list, i))) != NULL;
    }
    return good;
}

static bool put_bytes(struct text *out, const char *hex) {
    for (; isxdigit((unsigned char)hex[0]) && isxdigit((unsigned char)hex[1]); hex += 2) {
        char byte = (char)strtol((char[]){hex[0], hex[1], 0}, NULL, 16);
        text_put(out, (text_view){&byte, 1});
    }
    return *hex == '\0';
}

/* A null leaves `out` without a pointer. */
static bool put_value(struct text *out, const json_t *value, bool is_hex) {
    if (json_is_null(value)) {
        return true;
    }
    text_terminate(out);
    if (is_hex) {
        return json_is_string(value) && put_bytes(out, json_string_value(value));
    }
    if (json_is_string(value)) {
        text_put(out, (text_view){json_string_value(value), json_string_length(value)});
    } else {
        char *json = sim_must(json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT));
        text_add(out, json);
        free(json);
    }
    return true;
}

/* Returns NULL, or what is wrong with the row. */
static const char *pass_on(const struct listed_row *row, const struct sim_db_reader *reader) {
    size_t count = json_object_size(row->columns), index = 0;
    if (count == 0) {
        return "`row` must be an object with at least one column";
    }
    if (!lists_columns(row->key, row->columns) || !lists_columns(row->hex, row->columns) ||
        !lists_columns(row->generated, row->columns)) {
        return "`key`, `generated` and `hex` must be lists of the row's columns";
    }
    struct sim_db_cell *cells = sim_must_zeros(count * sizeof *cells);
    struct text *values = sim_must_zeros(count * sizeof *values);
    bool good = true;
    const char *name;
    json_t *value;
    json_object_foreach(row->columns, name, value) {
        good &= put_value(&values[index], value, has_name(row->hex, name));
        cells[index] = (struct sim_db_cell){
            .name = name,
            .value = text_all(&values[index]),
            .is_key = has_name(row->key, name),
            .generated = has_name(row->generated, name) ? "a value of the server" : NULL,
            .flags = (row->is_queue ? SIM_CELL_IN_QUEUE : 0u) |
                     (has_name(row->generated, name) ? SIM_CELL_DECLARED : 0u)};
        index++;
    }
    if (good) {
        reader->row(reader->ctx, row->table, cells, count);
    }
    for (size_t i = 0; i < count; i++) {
        text_free(&values[i]);
    }
    free(values);
    free(cells);
    return good ? NULL : "a column in `hex` must consist of pairs of hexadecimal digits";
}

static bool read_line(text_view line, size_t number, const struct sim_db_reader *reader,
                      struct text *error) {
    json_error_t why;
    struct listed_row row = {0};
    const char *problem = why.text;
    json_t *object = json_loadb(line.ptr, line.len, JSON_ALLOW_NUL, &why);
    if (object != NULL &&
        json_unpack_ex(object, &why, JSON_STRICT, "{sssos?os?os?os?b}", "table", &row.table, "row",
                       &row.columns, "key", &row.key, "generated", &row.generated, "hex", &row.hex,
                       "queue", &row.is_queue) == 0) {
        problem = pass_on(&row, reader);
    }
    if (problem != NULL) {
        text_format(error, "line %zu of sink.rows is not a row such as %s: %s", number,
                    "{\"table\": \"jobs\", \"row\": {\"id\": 7}}", problem);
    }
    json_decref(object);
    return problem == NULL;
}

static bool read_rows(void *link, const char *database, const struct sim_db_reader *reader,
                      struct text *error) {
    const struct sim_database_options *options = link;
    struct text output = {0};
    (void)database;
    bool good = options->list_rows(options, &output, error);
    text_view rest = text_all(&output);
    for (size_t number = 1; good && rest.len > 0; number++) {
        text_view line = text_cut(&rest, '\n');
        good = line.len == 0 || text_is(line, "\r") || read_line(line, number, reader, error);
    }
    text_free(&output);
    return good;
}

static void keep_link(void *link) { (void)link; }

static const struct sim_db_driver driver = {.read = read_rows, .disconnect = keep_link};

const struct sim_db_server sim_db_any_server = {
    .name = "the server", .schemes = {"any-sink"}, .socket_name = "any-sink", .driver = &driver};
