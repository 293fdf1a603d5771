/* See postgresql_image.h. Objects may depend on each other in any order, so a statement that fails
 * is tried again for as long as others succeed. */
#include "sim/sinks/database/drivers/postgresql_image.h"

#include "sim/sinks/database/drivers/postgresql_catalog.h"

#include <stdlib.h>

enum { SHOWN = 80 }; /* of a statement */

struct sim_pg_step {
    char *sql;
    struct text rows; /* of a COPY; empty otherwise */
};

/* --- taking ----------------------------------------------------------------------------------- */

static void add_step(struct sim_pg_image *image, const char *sql, struct text rows) {
    image->steps =
        /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): sim_pg_image_free clears the pointer */
        sim_must_grow(image->steps, &image->capacity, image->count + 1, sizeof *image->steps);
    image->steps[image->count++] = (struct sim_pg_step){sim_must_copy(sql), rows};
}

static bool add_statements(struct sim_pg_image *image, PGconn *source, const char *query,
                           const char *parameter, struct text *error) {
    struct sim_pg_rows rows;
    bool good = sim_pg_query(source, query, parameter, &rows, error);
    for (size_t i = 0; i < rows.count; i++) {
        add_step(image, rows.values[i], (struct text){0});
    }
    sim_pg_rows_free(&rows);
    return good;
}

static bool add_all(struct sim_pg_image *image, PGconn *source, const char *const *queries,
                    const char *omitted, struct text *error) {
    while (*queries != NULL && add_statements(image, source, *queries, omitted, error)) {
        queries++;
    }
    return *queries == NULL;
}

static bool add_sequence_values(struct sim_pg_image *image, PGconn *source, const char *omitted,
                                struct text *error) {
    struct sim_pg_rows queries;
    bool good = sim_pg_query(source, sim_pg_sequence_queries, omitted, &queries, error);
    for (size_t i = 0; good && i < queries.count; i++) {
        good = add_statements(image, source, queries.values[i], NULL, error);
    }
    sim_pg_rows_free(&queries);
    return good;
}

static bool is_among(const char *oid, text_view oids) {
    bool is_found = false;
    while (oids.len > 0 && !is_found) {
        is_found = text_is(text_cut(&oids, ' '), oid);
    }
    return is_found;
}

static bool add_table(struct sim_pg_image *image, PGconn *source, const char *table,
                      struct text *error) {
    struct text sql = {0}, rows = {0};
    text_format(&sql, "COPY %s TO STDOUT", table);
    bool good = sim_pg_copy_out(source, text_terminate(&sql), &rows, error);
    if (rows.len > 0) {
        sql.len = 0;
        text_format(&sql, "COPY %s FROM STDIN", table);
        add_step(image, text_terminate(&sql), rows);
    }
    text_free(&sql);
    return good;
}

static bool add_rows(struct sim_pg_image *image, PGconn *source, const char *without_rows,
                     const char *omitted, struct text *error) {
    struct sim_pg_rows tables;
    bool good = sim_pg_query(source, sim_pg_tables, without_rows, &tables, error);
    image->first_rows = image->count;
    for (size_t i = 0; good && i < tables.count; i++) {
        const char *const *table = sim_pg_row(&tables, i);
        good = table[1][0] == 't' || is_among(table[2], text_of(omitted)) ||
               add_table(image, source, table[0], error);
    }
    sim_pg_rows_free(&tables);
    return good;
}

static bool can_copy_all(PGconn *source, const char *omitted, struct text *error) {
    struct sim_pg_rows objects;
    bool good = sim_pg_query(source, sim_pg_uncopyable, omitted, &objects, error);
    if (objects.count > 0) {
        text_format(error, "Waggle cannot recreate the %s", objects.values[0]);
        good = false;
    }
    sim_pg_rows_free(&objects);
    return good;
}

static bool take_options(struct sim_pg_image *image, PGconn *source, struct text *error) {
    struct sim_pg_rows rows;
    bool good = sim_pg_query(source, sim_pg_database_options, NULL, &rows, error);
    image->options = sim_must_copy(rows.count > 0 ? rows.values[0] : "");
    sim_pg_rows_free(&rows);
    return good;
}

bool sim_pg_image_take(struct sim_pg_image *image, PGconn *source, const char *name,
                       const char *without_rows, const char *omitted, struct text *error) {
    sim_pg_image_free(image);
    return sim_pg_run(source, error, "SET LOCAL search_path = ''") &&
           can_copy_all(source, omitted, error) && take_options(image, source, error) &&
           add_all(image, source, sim_pg_before_rows, omitted, error) &&
           add_rows(image, source, without_rows, omitted, error) &&
           add_statements(image, source, sim_pg_large_objects, NULL, error) &&
           add_sequence_values(image, source, omitted, error) &&
           add_all(image, source, sim_pg_after_rows, omitted, error) &&
           add_statements(image, source, sim_pg_database_settings, name, error);
}

void sim_pg_image_free(struct sim_pg_image *image) {
    for (size_t i = 0; i < image->count; i++) {
        free(image->steps[i].sql);
        text_free(&image->steps[i].rows);
    }
    free(image->steps);
    free(image->options);
    *image = (struct sim_pg_image){0};
}

/* --- loading ---------------------------------------------------------------------------------- */

static bool perform(const struct sim_pg_step *step, PGconn *target, struct text *error) {
    int len = (int)strcspn(step->sql, "(\n");
    error->len = 0;
    text_format(error, "`%.*s` failed: ", len < SHOWN ? len : SHOWN, step->sql);
    bool good =
        sim_pg_begin(target, SIM_PG_WRITE, error) &&
        (step->rows.len > 0 ? sim_pg_copy_in(target, step->sql, text_all(&step->rows), error)
                            : sim_pg_run(target, error, "%s", step->sql));
    return sim_pg_end(target, good, error);
}

/* Performs the steps below `end` that are not done. Returns the first that fails, or `end`. */
static size_t perform_all(const struct sim_pg_image *image, size_t end, bool *is_done,
                          PGconn *target, struct text *scratch) {
    size_t first_failed = 0;
    for (bool has_progress = true; has_progress && first_failed < end;) {
        has_progress = false;
        first_failed = end;
        for (size_t i = 0; i < end; i++) {
            if (!is_done[i] && perform(&image->steps[i], target, scratch)) {
                has_progress = is_done[i] = true;
            }
            first_failed = !is_done[i] && i < first_failed ? i : first_failed;
        }
    }
    return first_failed;
}

bool sim_pg_image_load(const struct sim_pg_image *image, PGconn *target, struct text *error) {
    bool *is_done = sim_must_zeros(image->count * sizeof *is_done);
    struct text why = {0};
    perform_all(image, image->first_rows, is_done, target, &why); /* a view may need a key */
    size_t failed = perform_all(image, image->count, is_done, target, &why);
    if (failed < image->count) {
        perform(&image->steps[failed], target, &why);
        text_put(error, text_all(&why));
    }
    text_free(&why);
    free(is_done);
    return failed == image->count;
}
