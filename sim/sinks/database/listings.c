/* Reads what the exporter has written to the database of a run (database.h). */
#include "sim/sinks/database/database_internal.h"
#include "sim/base/heartbeat.h"
#include "sim/sinks/database/records.h"

void sim_database_set_run(struct sim_database *database, const char *folder, const char *id) {
    database->options.folder = folder;
    database->options.run_id = id;
}

static void pass_on(void *ctx, const char *table, const struct sim_db_cell *cells, size_t count) {
    const struct sim_db_reader *reader = ctx;
    sim_heartbeat();
    reader->row(reader->ctx, table, cells, count);
}

bool sim_database_read_all(struct sim_database *database, const struct sim_db_reader *reader,
                           struct text *error) {
    struct sim_db_reader given = *reader, limited = *reader;
    limited.ctx = &given;
    limited.row = pass_on;
    limited.skipped = &database->unread;
    if (database->options.file != NULL) {
        return sim_embedded_read(database, &limited, error);
    }
    return database->driver->read(database->link, sim_database_name(database), &limited, error);
}

bool sim_database_spares(const struct sim_database *database, const char *table) {
    return sim_db_is_migration_history(table) && !sim_db_names_have(&database->emptied, table);
}

/* Any other row of a shared database is left over from an earlier run. */
static void add_initial(void *self, const char *table, const struct sim_db_cell *cells,
                        size_t count) {
    struct sim_database *database = self;
    if (!database->options.is_shared || sim_database_spares(database, table)) {
        sim_db_new_rows_add_initial(&database->rows, table, cells, count);
    }
}

bool sim_database_note_initial_rows(struct sim_database *database, struct text *error) {
    struct sim_db_reader reader = {.ctx = database, .row = add_initial};
    sim_db_new_rows_clear(&database->rows);
    return sim_database_is_listed(database) || sim_database_read_all(database, &reader, error);
}

const struct sim_db_new_rows *sim_database_rows(const struct sim_database *database) {
    return &database->rows;
}

bool sim_database_read_new(struct sim_database *database, const struct sim_db_reader *reader,
                           struct text *error) {
    struct sim_db_reader filter = {.ctx = &database->rows,
                                   .row = sim_db_new_rows_filter,
                                   .topic_partition = reader->topic_partition,
                                   .tables = reader->tables};
    sim_db_new_rows_begin(&database->rows, reader);
    bool good = sim_database_read_all(database, &filter, error);
    sim_db_new_rows_end(&database->rows);
    return good;
}

void sim_database_add_stale(const struct sim_database *database, struct sim_db_names *tables) {
    sim_db_names_add_all(tables, &database->rows.kept, &database->options.keep);
}

bool sim_database_is_corrupt(const struct sim_database *database) {
    return database != NULL && database->is_corrupt;
}

uint64_t sim_database_entity_rows(const struct sim_database *database) {
    return database->entity_rows;
}

bool sim_database_contents(struct sim_database *database,
                           bool (*take)(void *ctx, struct text *lines), void *ctx,
                           struct text *error) {
    struct sim_db_records records = {.model = database->model, .caps = sim_must(json_object())};
    struct sim_db_reader reader = {.ctx = &records, .row = sim_db_records_add};
    json_decref(database->caps);
    database->caps = records.caps;
    bool good = sim_database_read_new(database, &reader, error) || database->is_corrupt;
    database->has_listed |= good && sim_db_records_print(&records, take, ctx);
    database->entity_rows = records.entity_rows;
    sim_db_records_done(&records);
    return good;
}

bool sim_database_has_listed(const struct sim_database *database) { return database->has_listed; }

bool sim_database_is_capped(const struct sim_database *database) {
    return json_object_size(database->caps) > 0;
}

int64_t sim_database_oldest_position(const struct sim_database *database, int64_t partition) {
    return sim_db_caps_oldest(database->caps, partition);
}

const struct sim_db_names *sim_database_unread(const struct sim_database *database) {
    return &database->unread;
}
