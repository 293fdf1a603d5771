/* A plain libFuzzer target for ledger.c or the SQLite template, for comparison. Each line of the
 * input is a record's JSON. "!" locks or unlocks the database, and an empty line fires the timer.
 * Only the sanitizers judge. SCHEMA, if defined, is the SQL that creates the tables. */
#include <waggle/exporter.h>

#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>

#define URI "file:/ledger?vfs=memdb"
#define ARGS "{\"path\":\"" URI "\",\"database\":\"" URI "\"}"
typedef struct wg_exporter_ctx ctx;
typedef struct wg_exporter_str str;
static str args(ctx *c) {
    return (str){ARGS, sizeof ARGS - 1};
}
static str json(ctx *c, const struct wg_exporter_record *r) {
    return r->value;
}
static int32_t partition(ctx *c) {
    return 1;
}
static int32_t filter(ctx *c, const struct wg_exporter_filter *f) {
    return 0;
}
static int32_t acknowledge(ctx *c, int64_t position, str metadata) {
    return 0;
}
static int32_t schedule(ctx *c, uint32_t timer, int64_t delay) {
    return 0;
}
static void say(ctx *c, int32_t level, str words) {}
static void metric(ctx *c, str name, int64_t more) {}

/* NOLINTNEXTLINE(readability-identifier-naming): libFuzzer names it */
int LLVMFuzzerTestOneInput(const char *data, size_t size) {
    static const struct wg_exporter_host host = {sizeof host,
                                                 0,
                                                 5,
                                                 .partition_id = partition,
                                                 .args_json = args,
                                                 .set_filter = filter,
                                                 .acknowledge = acknowledge,
                                                 .schedule = schedule,
                                                 .log = say,
                                                 .record_json = json,
                                                 .metric = metric};
    const struct wg_exporter_plugin *plugin = waggle_exporter(0, 5);
    sqlite3 *other;
    sqlite3_config(SQLITE_CONFIG_URI, 1);
    sqlite3_open(URI, &other);
#ifdef SCHEMA
    sqlite3_exec(other, SCHEMA, 0, 0, 0);
#endif
    void *it = plugin->create(&host, NULL);
    plugin->configure(it);
    plugin->open(it);
    for (size_t at = 0, n; at < size; at += n + 1) {
        const char *end = memchr(data + at, '\n', size - at);
        n = end ? (size_t)(end - data) - at : size - at;
        char *line = memcpy(malloc(n + 1), data + at, n);
        struct wg_exporter_record record = {sizeof record, 1, .position = (int64_t)at,
                                            .key = (1LL << 51) + (int64_t)at, .value = {line, n}};
        if (n == 0) {
            plugin->on_timer(it, 1);
        } else if (*line == '!') {
            sqlite3_exec(other, sqlite3_get_autocommit(other) ? "BEGIN EXCLUSIVE" : "COMMIT", 0, 0,
                         0);
        } else {
            plugin->export_record(it, &record);
        }
        free(line);
    }
    plugin->close(it);
    plugin->destroy(it);
    return sqlite3_close(other), 0;
}
