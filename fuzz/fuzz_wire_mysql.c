/* Bytes as a conversation with MySQL (wire_properties.h), and as routed requests (wire_route.h). */
#include "fuzz/wire_route.h"

static const char greeting[] = "\x1b\0\0\0\n8.4\0id..challeng\0\xff\xff\x21\2\0\xff\xff\0\0";

/* SHOP and BANK are aliases and columns that look like the databases. */
static const char *const statements[] = {
    "INSERT INTO ~ . t (SHOP, BANK) VALUES (?, ~.f(?))",
    "REPLACE ~.t SELECT SHOP.a, ? FROM t SHOP, ~.u BANK",
    "UPDATE t SHOP JOIN ~.u BANK ON SHOP.a = ?, ~.v SET BANK.a = ~.v.a",
    "UPDATE t SHOP USE INDEX FOR ORDER BY (BANK), ~.u SET b = ?",
    "DELETE FROM t USING t, ~.u SHOP WHERE BANK IN (SELECT ? FROM ~.v)",
    "WITH SHOP AS (SELECT ? BANK) UPDATE ~.t SET a = 1",
    "SELECT ? SHOP, NEXT VALUE FOR ~.s BANK",
    "CREATE TABLE ~.t (SHOP int COMMENT ?, BANK int REFERENCES ~.u (a))",
    "CREATE TABLE IF NOT EXISTS SHOP LIKE ~.BANK",
    "CREATE INDEX IF NOT EXISTS SHOP ON ~.t (BANK)",
    "ALTER TABLE ~.SHOP ADD BANK int",
    "ALTER SEQUENCE ~.SHOP RESTART",
    "RENAME TABLE SHOP TO ~.t, ~.u TO BANK",
    "LOCK TABLES SHOP READ, ~.BANK WRITE",
    "LOAD DATA LOCAL INFILE ? INTO TABLE ~.t (SHOP, BANK)",
    "TRUNCATE ~.t",
    "CALL ~.p(?)",
    "USE ~",
    "DROP DATABASE IF EXISTS ~",
    "SET @a = ?, GLOBAL bank = 1",
    "CREATE USER bank IDENTIFIED BY ?",
    "SELECT ? INTO OUTFILE 'bank'",
    "EXECUTE IMMEDIATE 'bank'"};

static const char *const places[][2] = {
    {"", ""},
    {" SELECT ?;", "; DO ?"},
    {"SET STATEMENT a = ? FOR ", ""},
    {"CREATE PROCEDURE ~.p() COMMENT ? ", ""},
    {"CREATE TRIGGER g AFTER INSERT ON ~.t FOR EACH ROW IF NEW.a = ? THEN ", "; END IF"},
    {"BEGIN NOT ATOMIC WHILE a < ? DO ", "; END WHILE; END"}};

static void end_packet(struct text *out, char sequence) {
    size_t len = out->len - 4;
    memcpy(out->ptr, (char[]){(char)len, (char)(len >> 8), 0, sequence}, 4);
}

static void put_account(struct fuzz_client *client) {
    int len = fuzz_byte(client->input) % 8;
    text_format(&client->request, "user%c%c", 0, len);
    text_put(&client->request, (text_view){"a\0b\0\0cd", (size_t)len});
    text_format(&client->request, "%s%cplugin%c", fuzz_database(client), 0, 0);
}

static void put_login(struct fuzz_client *client) {
    static const char header[4 + 32] = "....\x08\x82";
    sim_wire_from_server(&client->session, (text_view){greeting, sizeof greeting - 1});
    text_put(&client->request, (text_view){header, sizeof header});
    put_account(client);
    end_packet(&client->request, 1);
}

static void put_command(struct fuzz_client *client) {
    enum { INIT_DB = 2, QUERY = 3, DROP_DB = 6, CHANGE_USER = 0x11, PREPARE = 0x16 };
    static const int commands[] = {QUERY, QUERY, QUERY, PREPARE, INIT_DB, DROP_DB, CHANGE_USER};
    struct text *out = &client->request;
    int command = FUZZ_PICK(client, commands);
    text_format(out, "....%c", command);
    if (command == QUERY || command == PREPARE) {
        const char *const *place = FUZZ_PICK(client, places);
        fuzz_put_sql(client, out, place[0], "`", "'\\");
        fuzz_put_sql(client, out, FUZZ_PICK(client, statements), "`", "'\\");
        fuzz_put_sql(client, out, place[1], "`", "'\\");
    } else if (command == CHANGE_USER) {
        put_account(client);
    } else {
        text_add(out, command == INIT_DB ? fuzz_database(client) : "bank");
    }
    end_packet(out, 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    fuzz_wire((text_view){greeting, sizeof greeting - 1}, data, size);
    fuzz_route(put_login, put_command, data, size);
    return 0;
}
