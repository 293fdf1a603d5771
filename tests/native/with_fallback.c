/* Stores records in the SQLite file that `url` names. If that fails, it turns to the file that the
 * variable FALLBACK names, and prints the result. */
#include "batching.h"

#include <sqlite3.h>

static void disconnect(struct batch *batch) {
    (void)batch;
}

static int store_in(const char *path, const struct batch *batch) {
    sqlite3 *db = NULL;
    sqlite3_open(path, &db);
    int result = sqlite3_exec(
        db, "BEGIN; CREATE TABLE IF NOT EXISTS events (position INTEGER PRIMARY KEY, json TEXT)",
        NULL, NULL, NULL);
    for (int i = 0; result == SQLITE_OK && i < batch->count; i++) {
        char *sql = sqlite3_mprintf("REPLACE INTO events VALUES (%lld, %Q)",
                                    (long long)batch->positions[i], batch->documents[i]);
        result = sqlite3_exec(db, sql, NULL, NULL, NULL);
        sqlite3_free(sql);
    }
    result = result == SQLITE_OK ? sqlite3_exec(db, "COMMIT", NULL, NULL, NULL) : result;
    sqlite3_close(db);
    return result;
}

static int store(struct batch *batch) {
    int is_stored = store_in(batch->url, batch) == SQLITE_OK;
    if (!is_stored) {
        fprintf(stderr, "fallback: %s\n", sqlite3_errstr(store_in(getenv("FALLBACK"), batch)));
    }
    return is_stored;
}
