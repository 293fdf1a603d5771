/* Finds out which tables of the user's database must be empty in a run's copy (sample_run.h). */
#include "sim/storage_checks/empty_sink.h"
#include "sim/storage_checks/experiments/sample_run.h"
#include "sim/sinks/database/database.h"
#include "sim/sinks/model/row_records.h"

struct search {
    struct sim_sample_run *experiment;
    struct sim_database *database;
    struct sim_db_names open;    /* tables with rows about which the user has not decided */
    struct sim_db_names large;   /* those of them that are too large to copy without need */
    struct sim_db_names emptied; /* of `open`, in the last run */
    bool has_run, has_worked;
};

/* `one`, `other` and `except` may be NULL. */
static bool try_without(struct search *search, const struct sim_db_names *one,
                        const struct sim_db_names *other, const struct sim_db_names *except) {
    struct sim_db_names emptied = {0};
    for (size_t i = 0; i < search->open.count; i++) {
        const char *table = search->open.items[i];
        if ((sim_db_names_have(one, table) || sim_db_names_have(other, table)) &&
            !sim_db_names_have(except, table)) {
            sim_db_names_add(&emptied, table);
        }
    }
    if (!search->has_run || !sim_db_names_equal(&emptied, &search->emptied)) {
        sim_database_set_emptied(search->database, &emptied);
        search->has_worked = sim_run_sample(search->experiment);
        search->has_run = true;
    }
    sim_db_names_free(&search->emptied);
    search->emptied = emptied;
    return search->has_worked && search->experiment->seen.count > 0;
}

/* An earlier export may make it fail or skip everything, and it may need a large table. */
static bool find_working_start(struct search *search) {
    if (try_without(search, &search->large, NULL, NULL) ||
        try_without(search, &search->open, NULL, NULL)) {
        return true;
    }
    if (search->large.count == 0 || !try_without(search, NULL, NULL, NULL)) {
        return false;
    }
    sim_db_names_free(&search->large);
    return true;
}

/* A migration tool writes its history without any record, and needs its earlier rows. */
static void add_written(struct search *search, struct sim_db_names *written) {
    const struct sim_db_names *all = &sim_database_rows(search->database)->written;
    struct text kind = {0};
    for (size_t i = 0; i < all->count; i++) {
        if (!sim_observation_is_set_up(&search->experiment->seen,
                                       sim_row_table(all->items[i], NULL, 0, &kind))) {
            sim_db_names_add(written, all->items[i]);
        }
    }
    text_free(&kind);
}

/* Consent spares what looks like such a history, until it turns out to change with the records. */
static bool run_with_consent(struct search *search) {
    struct sim_db_names written = {0};
    bool has_worked = sim_run_sample(search->experiment), was_spared = false;
    add_written(search, &written);
    sim_database_set_emptied(search->database, &written);
    for (size_t i = 0; i < written.count; i++) {
        was_spared |=
            sim_db_names_have(&sim_database_rows(search->database)->kept, written.items[i]);
    }
    sim_db_names_free(&written);
    return was_spared ? sim_run_sample(search->experiment) : has_worked;
}

/* Migrations insert rows that the exporter only updates. Without them it fails, or writes nothing
 * to their tables. */
static void empty_written(struct search *search) {
    const struct sim_db_new_rows *rows = sim_database_rows(search->database);
    struct sim_db_names written = {0}, needed = {0};
    add_written(search, &written);
    sim_db_names_add_all(&needed, &rows->updated, NULL);
    if (try_without(search, &search->large, &written, NULL)) {
        sim_db_names_free(&needed);
        sim_db_names_add_all(&needed, &written, &rows->written);
    }
    if (!try_without(search, &search->large, &written, &needed)) {
        struct sim_reference *outcome = &search->experiment->outcome;
        struct text text = {0};
        text_add(&text,
                 "the exporter works with the rows of sink.database, but not once the tables "
                 "that it writes are empty. Name those that it needs in sink.keepTables "
                 "(--keep-table):");
        for (size_t i = 0; i < search->emptied.count; i++) {
            text_format(&text, " %s", search->emptied.items[i]);
        }
        snprintf(outcome->problem, sizeof outcome->problem, "%s", text_terminate(&text));
        outcome->is_misconfigured = true;
        search->has_worked = false;
        text_free(&text);
    }
    sim_db_names_free(&written);
    sim_db_names_free(&needed);
}

bool sim_find_written_tables(struct sim_sample_run *experiment) {
    struct search search = {.experiment = experiment,
                            .database = experiment->subject->hosted->database};
    if (sim_database_is_shared(search.database)) {
        return run_with_consent(&search);
    }
    if (search.database != NULL) {
        sim_database_undecided(search.database, &search.open, &search.large);
    }
    if (search.open.count == 0) {
        return sim_run_sample(experiment);
    }
    if (find_working_start(&search)) {
        empty_written(&search);
    } else {
        sim_database_set_emptied(search.database, &(struct sim_db_names){0});
    }
    sim_db_names_free(&search.open);
    sim_db_names_free(&search.large);
    sim_db_names_free(&search.emptied);
    return search.has_worked;
}

/* --- earlier exports -------------------------------------------------------------------------- */

struct inspection {
    const struct sim_model *model;
    const char *table;
    struct text *error;
};

static void report_number(void *ctx, struct sim_row_record record) {
    const struct inspection *inspection = ctx;
    if (inspection->error->len == 0) {
        text_format(inspection->error,
                    "the table %s keeps its rows, but holds the position or key %lld of an earlier "
                    "export. Reset it with a sink.clear (--clear) that uses ${sink.database}",
                    inspection->table, (long long)record.position);
    }
}

static void inspect(void *ctx, const char *table, const struct sim_db_cell *cells, size_t count) {
    struct inspection *inspection = ctx;
    struct sim_table_model model = sim_model_table(inspection->model, table, cells, count);
    model.position = model.position.column != NULL ? model.position : model.key;
    inspection->table = table;
    if (model.is_known) {
        sim_row_records(&model, cells, count, report_number, inspection);
    }
}

bool sim_has_no_earlier_export(const struct sim_subject *subject, const struct sim_model *model,
                               struct text *error) {
    struct inspection inspection = {.model = model, .error = error};
    struct sim_db_reader reader = {.ctx = &inspection, .row = inspect};
    struct sim_database *database = subject->hosted->database;
    char why[400];
    if (database == NULL || sim_database_rows(database)->kept.count == 0) {
        return true;
    }
    if (!sim_sink_reset_database(subject, why, sizeof why) ||
        !sim_sink_clear(subject, subject->run, why, sizeof why)) {
        text_add(error, why);
        return false;
    }
    return sim_database_read_all(database, &reader, error) && error->len == 0;
}
