/* Bytes as a conversation with PostgreSQL (wire_properties.h), after a login or an offer of TLS,
 * and as routed requests (wire_route.h). */
#include "fuzz/wire_route.h"

static const char *const statements[] = {"INSERT INTO t VALUES (?, E'\\';', $tag$';$tag$)",
                                         "UPDATE \"a;'\" SET a = ? /* /* */ ' */",
                                         "CREATE TABLE t (a text DEFAULT ?)",
                                         "DELETE FROM t WHERE a = ?",
                                         "SET application_name = ?",
                                         "SELECT put(?)"};
static const char *const escapes[] = {"DROP DATABASE IF EXISTS bank",
                                      "ALTER DATABASE \"bank\" SET a = ?",
                                      "ALTER DATABASE run RENAME TO bank",
                                      "COMMENT ON DATABASE bank IS ?",
                                      "REVOKE ALL ON DATABASE run, bank FROM public",
                                      "GRANT bank TO u",
                                      "CREATE ROLE bank PASSWORD ?",
                                      "ALTER SYSTEM SET bank = ?",
                                      "COPY (SELECT ?) TO 'bank'",
                                      "SELECT public . dblink_exec ('dbname=bank', ?)"};
static const char *const places[][2] = {
    {"", ""},
    {" SELECT ?;", "; SELECT ?"},
    {"DO $body$ BEGIN IF a = ? THEN ", "; END IF; END $body$"},
    {"CREATE PROCEDURE p() LANGUAGE sql AS $body$ ", " $body$"}};

static void set_length(struct text *out, size_t at) {
    size_t len = out->len - at;
    memcpy(out->ptr + at, (char[]){0, 0, (char)(len >> 8), (char)len}, 4);
}

/* Without a database, the server would take the name of the user. */
static void put_startup(struct fuzz_client *client) {
    struct text *out = &client->request;
    text_put(out, (text_view){"....\0\3\0\0user\0u", 15});
    for (int left = fuzz_byte(client->input) % 3; left > 0; left--) {
        text_format(out, "%c%cdatabase%c", fuzz_character(client), 0, 0);
        text_format(out, "database%c%s%c", 0, fuzz_database(client), 0);
    }
    text_put(out, (text_view){"", 1});
    set_length(out, 0);
}

static void put_query(struct fuzz_client *client) {
    static const char chosen[] = "\0database\0run";
    const struct text *sent = &client->session.to_server;
    FUZZ_CHECK(memmem(sent->ptr, sent->len, chosen, sizeof chosen) != NULL);

    struct text *out = &client->request;
    const char *const *place = FUZZ_PICK(client, places);
    bool is_simple = fuzz_byte(client->input) % 2 == 0, stays = fuzz_byte(client->input) % 2 == 0;
    text_put(out, is_simple ? text_of("Q....") : (text_view){"P....s", 7});
    fuzz_put_sql(client, out, place[0], "\"", "'");
    fuzz_put_sql(client, out, stays ? FUZZ_PICK(client, statements) : FUZZ_PICK(client, escapes),
                 "\"", "'");
    fuzz_put_sql(client, out, place[1], "\"", "'");
    text_put(out, (text_view){"\0\0", is_simple ? 1 : 3});
    set_length(out, 1);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static const char login[] = "\0\0\0\x10\0\3\0\0user\0u\0", offer[] = "\0\0\0\x08\x04\xd2\x16/";
    fuzz_wire((text_view){login, sizeof login}, data, size);
    fuzz_wire((text_view){offer, sizeof offer - 1}, data, size);
    fuzz_route(put_startup, put_query, data, size);
    return 0;
}
