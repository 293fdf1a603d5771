/* Reads and copies the collections of a MongoDB database (mongodb.h). */
#include "sim/sinks/database/drivers/mongodb.h"


#include <stdio.h>
#include <stdlib.h>

#define GENERATED "an ObjectId"

enum { BATCH_BYTES = 4 << 20, BATCH_DOCUMENTS = 10000 };

struct text sim_mongodb_command(const char *name, const char *collection) {
    struct text command = {0};
    sim_bson_begin(&command);
    if (collection == NULL) {
        sim_bson_put_int32(&command, name, 1);
    } else {
        sim_bson_put_string(&command, name, text_of(collection));
    }
    return command;
}

bool sim_mongodb_next_document(const struct text *list, text_view *document) {
    size_t at = document->len == 0 ? 0 : (size_t)(document->ptr - list->ptr) + document->len;
    *document = at == list->len ? TEXT_NONE
                                : sim_bson_front((text_view){list->ptr + at, list->len - at});
    return document->len > 0;
}

/* --- collections, as listCollections describes them ------------------------------------------- */

struct source {
    struct sim_mongodb_client *client;
    const char *database;
    struct text *error;
};

static const char *name_of(text_view collection) {
    text_view name = sim_bson_string(sim_bson_find(collection, "name"));
    return name.len == 0 ? "" : name.ptr;
}

static bool is_internal(text_view collection) {
    return strncmp(name_of(collection), "system.", strlen("system.")) == 0;
}

static bool is_view(text_view collection) {
    return text_is(sim_bson_string(sim_bson_find(collection, "type")), "view");
}

/* Replaces the list with the command's result. */
static bool fetch(const struct source *source, const char *name, const char *collection,
                  uint32_t limit, struct text *list) {
    struct text command = sim_mongodb_command(name, collection);
    if (limit > 0) {
        sim_bson_put_double(&command, "limit", limit);
    }
    list->len = 0;
    return sim_mongodb_run(source->client, source->database, &command, list, source->error);
}

/* --- reading ---------------------------------------------------------------------------------- */

static bool drop_id(struct text *out, struct sim_bson_field field, const void *context) {
    (void)out;
    (void)context;
    return text_is(field.name, "_id");
}

/* A date is given in milliseconds. Binary data follows its length and its subtype. */
static void put_value(struct text *out, struct sim_bson_field field) {
    field.type = field.type == SIM_BSON_DATE ? SIM_BSON_INT64 : field.type;
    if (field.type == SIM_BSON_STRING) {
        text_put(out, sim_bson_string(field));
    } else if (field.type == SIM_BSON_BINARY) {
        text_put(out, (text_view){field.value.ptr + 5, field.value.len - 5});
    } else {
        sim_mongodb_put_json(out, field);
    }
}

static bool is_integer(text_view text) {
    size_t digits = text.len - (text.len > 0 && text.ptr[0] == '-');
    return digits > 0 && sim_next_digits(&text).len == digits;
}

/* As text, a date looks like a number, and so does a string of digits. */
static void put_types(struct text *out, text_view document) {
    text_add(out, "{");
    for (struct sim_bson_field field = {0}; sim_bson_next(document, &field);) {
        bool is_digits = field.type == SIM_BSON_STRING && is_integer(sim_bson_string(field));
        if (is_digits || field.type == SIM_BSON_DATE || field.type == SIM_BSON_BINARY) {
            text_comma(out);
            text_quoted(out, field.name);
            text_add(out, is_digits                     ? ":\"string\""
                          : field.type == SIM_BSON_DATE ? ":\"date\""
                                                        : ":\"binary\"");
        }
    }
    text_add(out, "}");
}

static bool is_key(text_view name, const struct text *indexes) {
    bool is_unique = text_is(name, "_id");
    for (text_view index = TEXT_NONE; !is_unique && sim_mongodb_next_document(indexes, &index);) {
        is_unique = sim_bson_number(sim_bson_find(index, "unique"), 0) != 0 &&
                    sim_bson_has(sim_bson_document(sim_bson_find(index, "key")), name.ptr);
    }
    return is_unique;
}

static bool is_whole_record(text_view document) {
    return sim_bson_has(document, "position") && sim_bson_has(document, "valueType") &&
           sim_bson_find(document, "value").type == SIM_BSON_DOCUMENT;
}

struct row {
    struct sim_db_cell *cells;
    size_t count, capacity;
    struct text values;
    size_t used; /* of `values`, by the cells so far */
};

/* Its value is what was added to `values` since the last one. */
static void add_cell(struct row *row, struct sim_db_cell cell) {
    cell.value.len = row->values.len - row->used;
    row->used = row->values.len;
    row->cells = sim_must_grow(row->cells, &row->capacity, row->count + 1, sizeof cell);
    row->cells[row->count++] = cell;
}

static void pass_document(const struct sim_db_reader *reader, const char *collection,
                          const struct text *indexes, text_view document) {
    struct row row = {0};
    if (is_whole_record(document)) {
        struct text edited = {0};
        sim_bson_put_edited(&edited, document, drop_id, NULL);
        sim_mongodb_put_json(&row.values, (struct sim_bson_field){.type = SIM_BSON_DOCUMENT,
                                                                  .value = text_all(&edited)});
        text_free(&edited);
        add_cell(&row, (struct sim_db_cell){.name = "$document", .flags = SIM_CELL_WHOLE_ROW});
    }
    for (struct sim_bson_field field = {0}; sim_bson_next(document, &field);) {
        put_value(&row.values, field);
        add_cell(&row, (struct sim_db_cell){
                           .name = field.name.ptr,
                           .is_key = is_key(field.name, indexes),
                           .generated = field.type == SIM_BSON_OBJECT_ID ? GENERATED : NULL});
    }
    put_types(&row.values, document);
    add_cell(&row, (struct sim_db_cell){.name = "$types", .flags = SIM_CELL_DETAIL});
    const char *value = text_terminate(&row.values);
    for (size_t i = 0; i < row.count; value += row.cells[i++].value.len) {
        row.cells[i].value.ptr = value;
    }
    reader->row(reader->ctx, collection, row.cells, row.count);
    text_free(&row.values);
    free(row.cells);
}

bool sim_mongodb_read(struct sim_mongodb_client *client, const char *database,
                      const struct sim_db_reader *reader, struct text *error) {
    const struct source source = {client, database, error};
    struct text all = {0}, indexes = {0}, documents = {0};
    bool is_good = fetch(&source, "listCollections", NULL, 0, &all);
    for (text_view each = TEXT_NONE; is_good && sim_mongodb_next_document(&all, &each);) {
        if (is_internal(each) || is_view(each) ||
            !sim_db_reader_takes(reader, name_of(each))) {
            continue;
        }
        is_good = fetch(&source, "listIndexes", name_of(each), 0, &indexes) &&
                  fetch(&source, "find", name_of(each), reader->most_rows, &documents);
        for (text_view one = TEXT_NONE; is_good && sim_mongodb_next_document(&documents, &one);) {
            pass_document(reader, name_of(each), &indexes, one);
        }
    }
    text_free(&all);
    text_free(&indexes);
    text_free(&documents);
    return is_good;
}

/* --- copying ---------------------------------------------------------------------------------- */

static void add_command(struct text *image, struct text *command) {
    sim_bson_end(command, 0);
    text_put(image, text_all(command));
    text_free(command);
}

static void add_creation(struct text *image, text_view collection) {
    struct text command = sim_mongodb_command("create", name_of(collection));
    text_view options = sim_bson_document(sim_bson_find(collection, "options"));
    for (struct sim_bson_field field = {0}; sim_bson_next(options, &field);) {
        text_put(&command, field.whole);
    }
    add_command(image, &command);
}

/* Adds copies of `head` that each have an array with the next documents of the list. */
static void add_batches(struct text *image, struct text *head, const char *array_name,
                        const struct text *list) {
    text_view item = TEXT_NONE;
    for (bool has_more = sim_mongodb_next_document(list, &item); has_more;) {
        struct text command = {0};
        text_put(&command, text_all(head));
        size_t array = sim_bson_begin_field(&command, SIM_BSON_ARRAY, array_name);
        for (uint32_t i = 0;
             has_more && i < BATCH_DOCUMENTS && (i == 0 || command.len + item.len < BATCH_BYTES);
             i++) {
            char index[12];
            snprintf(index, sizeof index, "%u", i);
            sim_bson_put_name(&command, SIM_BSON_DOCUMENT, index);
            text_put(&command, item);
            has_more = sim_mongodb_next_document(list, &item);
        }
        sim_bson_end(&command, array);
        add_command(image, &command);
    }
    text_free(head);
}

static bool add_indexes(const struct source *source, const char *collection, struct text *image) {
    struct text all = {0}, own = {0}, head = sim_mongodb_command("createIndexes", collection);
    bool is_good = fetch(source, "listIndexes", collection, 0, &all);
    for (text_view index = TEXT_NONE; sim_mongodb_next_document(&all, &index);) {
        if (strcmp(name_of(index), "_id_") != 0 && !sim_bson_has(index, "clustered")) {
            text_put(&own, index); /* `create` makes the other two */
        }
    }
    add_batches(image, &head, "indexes", &own);
    text_free(&all);
    text_free(&own);
    return is_good;
}

static bool add_documents(const struct source *source, text_view collection, struct text *image) {
    struct text all = {0}, head = sim_mongodb_command("insert", name_of(collection));
    bool is_good = fetch(source, "find", name_of(collection), 0, &all);
    if (sim_bson_has(sim_bson_document(sim_bson_find(collection, "options")), "validator")) {
        sim_bson_put_bool(&head, "bypassDocumentValidation", true); /* they may be older than it */
    }
    add_batches(image, &head, "documents", &all);
    text_free(&all);
    return is_good;
}

bool sim_mongodb_capture(struct sim_mongodb_client *client, const char *database,
                         const struct sim_db_names *omitted, struct text *image,
                         struct text *error) {
    const struct source source = {client, database, error};
    struct text all = {0};
    bool is_good = fetch(&source, "listCollections", NULL, 0, &all);
    for (text_view each = TEXT_NONE; is_good && sim_mongodb_next_document(&all, &each);) {
        if (!is_internal(each)) {
            add_creation(image, each);
            is_good = is_view(each) || (add_indexes(&source, name_of(each), image) &&
                                        (sim_db_names_have(omitted, name_of(each)) ||
                                         add_documents(&source, each, image)));
        }
    }
    text_free(&all);
    return is_good;
}

bool sim_mongodb_rebuild(struct sim_mongodb_client *client, const char *database,
                         const struct text *image, struct text *error) {
    bool is_good = true;
    for (text_view each = TEXT_NONE; is_good && sim_mongodb_next_document(image, &each);) {
        struct text command = {0};
        text_put(&command, (text_view){each.ptr, each.len - 1});
        is_good = sim_mongodb_run(client, database, &command, NULL, error);
    }
    return is_good;
}
