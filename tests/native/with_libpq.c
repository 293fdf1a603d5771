/* Stores events in PostgreSQL. -DBUG=NAME plants the bug on the line with that comment. */
#include "batching.h"

#include <libpq-fe.h>

enum {
    none,
    lost_result,
    stale_message,
    ignores_error,
    prepares_once,
    marks_session,
    needs_new_session,
    forgets_setting
};
#ifndef BUG
#define BUG none
#endif

static void disconnect(struct batch *batch) {
    PQfinish(batch->client);
    batch->client = NULL;
}

static int execute(struct batch *batch, const char *sql, int count, const char *const *values) {
    PGconn *db = batch->client;
    PGresult *result = PQexecParams(db, sql, count, NULL, values, NULL, NULL, 0); /* lost_result */
    int is_done = PQresultStatus(result) == PGRES_COMMAND_OK;
    if (is_done || BUG != lost_result) {
        PQclear(result);
    }
    return is_done;
}

static int insert(struct batch *batch, int index) {
    char partition[16], position[24];
    snprintf(partition, sizeof partition, "%d", batch->host->partition_id(batch->ctx));
    snprintf(position, sizeof position, "%lld", (long long)batch->positions[index]);
    const char *values[] = {partition, position, batch->documents[index]};
    const char *sql = "INSERT INTO events VALUES ($1, $2, $3) ON CONFLICT DO NOTHING";
    if (BUG != prepares_once) {
        return execute(batch, sql, 3, values);
    }
    if (batch->connections++ == 0) { /* prepares_once */
        PQclear(PQprepare(batch->client, "insert", sql, 3, NULL));
    }
    PGresult *result = PQexecPrepared(batch->client, "insert", 3, values, NULL, NULL, 0);
    int is_done = PQresultStatus(result) == PGRES_COMMAND_OK;
    PQclear(result);
    return is_done;
}

/* No bug: preparing fails only if the session has had an earlier client. */
static void mark_session(struct batch *batch) {
    PGresult *result = PQexec(batch->client, "PREPARE mark AS SELECT");
    const char *state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
    if (state != NULL && strcmp(state, "42P05") == 0) {
        abort();
    }
    PQclear(result);
    fprintf(stderr, "session %d\n", PQbackendPID(batch->client));
}

/* A setting is unknown in a new session, but empty after DISCARD ALL. */
static int knows_tenant(struct batch *batch) {
    return execute(batch, "DO $$ BEGIN PERFORM current_setting('app.tenant'); END $$", 0, NULL);
}

/* With needs_new_session, which is no bug, it rejects a reused session. With forgets_setting, only
 * its first session is set up. */
static void set_up_session(struct batch *batch) {
    if (BUG == needs_new_session && knows_tenant(batch)) {
        abort();
    }
    if (BUG == needs_new_session || batch->connections++ == 0) {
        execute(batch, "SET app.tenant = 'shop'", 0, NULL);
    } else if (!knows_tenant(batch)) {
        abort();
    }
}

static int store(struct batch *batch) {
    if (batch->client == NULL) {
        batch->client = PQconnectdb(batch->url);
        if (BUG == marks_session && PQstatus(batch->client) == CONNECTION_OK) {
            mark_session(batch);
        }
        if (BUG >= needs_new_session && PQstatus(batch->client) == CONNECTION_OK) {
            set_up_session(batch);
        }
    }
    int is_done = execute(batch, "BEGIN", 0, NULL);
    for (int i = 0; is_done && i < batch->count; i++) {
        is_done = insert(batch, i);
    }
    if (is_done && execute(batch, "COMMIT", 0, NULL)) {
        return 1;
    }
    char line[200];
    const char *message = PQerrorMessage(batch->client);
    if (BUG == stale_message) {
        disconnect(batch);
    }
    snprintf(line, sizeof line, "write failed: %s", message); /* stale_message */
    warn(batch, line);
    disconnect(batch);
    return BUG == ignores_error;
}
