/* The exporter of the table of verdicts. It stores and acknowledges one event at a time, unless its
 * argument `design` names a defect. With the argument `file`, it writes to SQLite. */
#include <waggle/exporter.h>

#include <sqlite3.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { EVENTS = 1, JOB = 0, DAMAGED_RECORD = 3 };

struct subject {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char design[400], file[400];
    int64_t last_put;
    int accepted;
    void *volatile scratch;
};

static bool is(const struct subject *s, const char *design) {
    return strcmp(s->design, design) == 0;
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct subject *s = calloc(1, sizeof *s);
    if (s != NULL) {
        *s = (struct subject){.host = host, .ctx = ctx};
    }
    return s;
}

static void read_argument(const struct subject *s, const char *quoted_name, char value[400]) {
    struct wg_exporter_str args = s->host->args_json(s->ctx);
    char text[1000];
    snprintf(text, sizeof text, "%.*s", (int)args.len, args.ptr);
    const char *at = strstr(text, quoted_name);
    if (at != NULL) {
        sscanf(at + strlen(quoted_name), " : \"%399[^\"]", value);
    }
}

static int32_t configure(void *instance) {
    struct subject *s = instance;
    struct wg_exporter_filter filter = {.struct_size = sizeof filter, .record_types = EVENTS};
    read_argument(s, "\"design\"", s->design);
    read_argument(s, "\"file\"", s->file);
    bool takes_only_jobs = is(s, "only-jobs") || s->file[0] != '\0';
    memset(filter.value_types, takes_only_jobs ? 0 : 0xFF, sizeof filter.value_types);
    filter.value_types[0] |= 1u << JOB;
    return s->host->set_filter(s->ctx, &filter);
}

static bool write_row(const struct subject *s, const struct wg_exporter_record *record) {
    char sql[400];
    snprintf(sql, sizeof sql,
             "PRAGMA synchronous = EXTRA;"
             "CREATE TABLE IF NOT EXISTS events (part, position, PRIMARY KEY (part, position));"
             "BEGIN; REPLACE INTO events VALUES (%d, %lld); %s",
             s->host->partition_id(s->ctx), (long long)record->position,
             is(s, "loses-everything") ? "ROLLBACK" : "COMMIT");
    sqlite3 *database = NULL;
    bool is_written = sqlite3_open(s->file, &database) == SQLITE_OK &&
                      sqlite3_exec(database, sql, NULL, NULL, NULL) == SQLITE_OK;
    sqlite3_close(database);
    return is_written;
}

static bool write_document(struct subject *s, const struct wg_exporter_record *record) {
    if (record->position > s->last_put) {
        struct wg_exporter_str json = s->host->record_json(s->ctx, record);
        if (s->host->sink_put(s->ctx, record->position, json) != WG_EXPORTER_OK) {
            return false;
        }
        s->last_put = record->position;
    }
    return s->host->sink_flush(s->ctx) == WG_EXPORTER_OK;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct subject *s = instance;
    bool is_hit = s->accepted == DAMAGED_RECORD;
    if (is_hit && is(s, "crashes")) {
        abort();
    }
    if (is(s, "leaks")) {
        s->scratch = malloc(64);
    }
    bool is_dropped = is(s, "ignores-sink") || (is_hit && is(s, "loses-one"));
    if ((is_hit && is(s, "stalls")) ||
        (!is_dropped && !(s->file[0] != '\0' ? write_row(s, record) : write_document(s, record)))) {
        return WG_EXPORTER_RETRY;
    }
    s->accepted++;
    return s->host->acknowledge(s->ctx, record->position, (struct wg_exporter_str){0});
}

static int32_t succeed(void *instance) {
    (void)instance;
    return WG_EXPORTER_OK;
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "subject",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = free,
                                                     .configure = configure,
                                                     .open = succeed,
                                                     .export_record = export_record,
                                                     .close = succeed};
    (void)minor;
    return major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
