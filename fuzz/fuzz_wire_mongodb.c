/* Bytes as a conversation with MongoDB (wire_properties.h), as routed requests (wire_route.h), and
 * as a document (bson.h). */
#include "fuzz/wire_route.h"
#include "sim/sinks/wire/mongodb_message.h"

enum { DEPTH_MAX = 32 };

static bool descend(struct text *out, struct sim_bson_field field, const void *context) {
    int depth = *(const int *)context + 1;
    FUZZ_CHECK(sim_bson_string(field).len <= field.value.len);
    sim_bson_number(field, 0);
    return depth < DEPTH_MAX && sim_bson_put_edited_field(out, field, descend, &depth);
}

/* An edit that changes nothing must reproduce any bytes. */
static void copy_document(text_view bytes) {
    struct text copy = {0};
    sim_bson_put_edited(&copy, bytes, descend, &(int){0});
    FUZZ_CHECK(text_equal(text_all(&copy), bytes));
    text_free(&copy);
}

/* Pairs of a name and a value. `~` is a database, and `<` starts a document sequence. */
static const char *const commands[] = {
    "insert c documents [ 0 { db SHOP } 1 { ns BANK.c } ] $db ~",
    "delete c $db ~ deletes < { q { } } { q { } } >",
    "aggregate c pipeline [ 0 { $match { } } 1 { $out { db ~ coll c } } ] $db ~",
    "aggregate c $db ~ pipeline [ 0 { $merge { on a into { coll c db ~ } } } ]",
    "aggregate c $db ~ pipeline < { $out { db ~ coll c } } >",
    "mapReduce c out { replace c db ~ } $db ~",
    "renameCollection ~.a to ~.b.c $db admin",
    "bulkWrite 1 ops [ 0 { document { } } ] nsInfo [ 0 { ns ~.a } 1 { ns ~.b } ] $db admin",
    "bulkWrite 1 $db admin nsInfo < { ns ~.a } { ns ~.b } >",
    "dropDatabase 1 $db ~",
    "createUser bank $db ~",
    "applyOps [ 0 { ns bank.c } ] $db ~",
    "setParameter 1 bank 1 $db admin"};

/* Writes fields until a closing bracket or a sequence, and returns the name of the latter. */
static text_view put_fields(struct fuzz_client *client, text_view *rest) {
    struct text *out = &client->request;
    for (text_view word; (word = text_cut(rest, ' ')).len > 0 && !strchr("}]", word.ptr[0]);) {
        text_view value = text_cut(rest, ' ');
        char name[32], string[32];
        snprintf(name, sizeof name, "%.*s", TEXT_ARG(word));
        if (text_is(value, "<")) {
            return word;
        }
        if (text_is(value, "{") || text_is(value, "[")) {
            size_t start = sim_bson_begin_field(
                out, text_is(value, "{") ? SIM_BSON_DOCUMENT : SIM_BSON_ARRAY, name);
            put_fields(client, rest);
            sim_bson_end(out, start);
            continue;
        }
        int is_database = value.ptr[0] == '~';
        snprintf(string, sizeof string, "%s%.*s", is_database ? fuzz_database(client) : "",
                 (int)value.len - is_database, value.ptr + is_database);
        sim_bson_put_string(out, name, text_of(string));
        if (fuzz_byte(client->input) % 4 == 0) {
            sim_bson_put_double(out, (char[]){fuzz_character(client), 0}, 1);
        }
    }
    return TEXT_NONE;
}

static void put_command(struct fuzz_client *client) {
    struct text *out = &client->request;
    text_view rest = text_of(FUZZ_PICK(client, commands));
    sim_mongodb_begin(out, 1, 0, fuzz_byte(client->input) % 4 == 0);
    text_view sequence = put_fields(client, &rest);
    sim_mongodb_end(out, 0);
    if (sequence.len > 0) {
        text_add(out, "\1");
        size_t section = sim_bson_begin(out);
        text_format(out, "%.*s%c", TEXT_ARG(sequence), 0);
        while (text_is(text_cut(&rest, ' '), "{")) {
            size_t document = sim_bson_begin(out);
            put_fields(client, &rest);
            sim_bson_end(out, document);
        }
        sim_bson_end_length(out, section);
        sim_bson_end_length(out, 0);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct text hello = {0};
    size_t start = sim_mongodb_begin(&hello, 1, 0, false);
    sim_bson_put_int32(&hello, "hello", 1);
    sim_mongodb_end(&hello, start);
    fuzz_wire(text_all(&hello), data, size);
    fuzz_route(put_command, put_command, data, size);
    copy_document((text_view){(const char *)data, size});
    text_free(&hello);
    return 0;
}
