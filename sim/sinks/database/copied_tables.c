/* Which tables of the user's database keep their rows in a copy (database.h). */
#include "sim/os/shared_values.h"
#include "sim/sinks/database/database_internal.h"
#include "sim/sinks/model/learned.h"

#include <stdlib.h>

enum { LISTS = 4, FIRST_ROWS = 10 };

/* --- the choice of an earlier run: a line of names, each after a tab and its list's number ---- */

static struct sim_db_names *list_at(struct sim_database *database, int index) {
    struct sim_db_names *lists[LISTS] = {&database->survey.filled, &database->survey.large,
                                         &database->emptied, &database->unread};
    return lists[index];
}

static void put_shared(struct sim_database *database) {
    struct text line = {0};
    for (int i = 0; i < LISTS; i++) {
        for (size_t k = 0; k < list_at(database, i)->count; k++) {
            text_format(&line, "\t%d", i);
            sim_put_printable(&line, text_of(list_at(database, i)->items[k]), SIZE_MAX);
        }
    }
    sim_shared_put(database->options.key, text_terminate(&line));
    text_free(&line);
}

static bool take_shared(struct sim_database *database) {
    char *line = sim_shared_get(database->options.key), *rest;
    if (line == NULL) {
        return false;
    }
    for (int i = 0; i < LISTS; i++) {
        sim_db_names_free(list_at(database, i));
    }
    for (char *item = strtok_r(line, "\t", &rest); item != NULL;
         item = strtok_r(NULL, "\t", &rest)) {
        sim_db_names_add(list_at(database, item[0] - '0'), item + 1);
    }
    free(line);
    return true;
}

/* --- choosing --------------------------------------------------------------------------------- */

static void note_unknown(struct sim_database *database, const struct sim_db_names *named) {
    for (size_t i = 0; i < named->count; i++) {
        if (!sim_db_names_have(&database->survey.filled, named->items[i])) {
            sim_db_note(&database->notes, "there is no table `%s` with rows to keep or to remove",
                        named->items[i]);
        }
    }
}

/* Reads more and more rows, so that a table of large rows is never read far. */
static bool survey(struct sim_database *database, struct text *error) {
    struct sim_db_survey *found = &database->survey;
    for (uint32_t limit = FIRST_ROWS; limit <= SIM_DB_LARGE_ROWS; limit *= 10) {
        struct sim_db_reader reader = {found, limit + 1, sim_db_survey_add,
                                       .skipped = &found->large};
        if (!database->driver->read(database->link, database->url.database, &reader, error)) {
            return false;
        }
        if (sim_db_survey_restart(found) <= limit) {
            break;
        }
    }
    return true;
}

bool sim_database_choose_tables(struct sim_database *database, struct text *error) {
    if (take_shared(database)) {
        return true;
    }
    if (!database->driver->starts_empty && !survey(database, error)) {
        return false;
    }
    note_unknown(database, &database->options.keep);
    note_unknown(database, &database->options.empty);
    sim_database_set_emptied(database, &database->survey.large);
    for (size_t i = 0; i < database->emptied.count; i++) { /* a card hides the later notes */
        if (!sim_db_names_have(&database->options.empty, database->emptied.items[i])) {
            sim_db_note(&database->notes, "%s has many rows, which are copied only if needed",
                        database->emptied.items[i]);
        }
    }
    return true;
}

void sim_database_undecided(const struct sim_database *database, struct sim_db_names *tables,
                            struct sim_db_names *large) {
    struct sim_db_names named = {0};
    sim_db_names_add_all(&named, &database->options.keep, NULL);
    sim_db_names_add_all(&named, &database->options.empty, NULL);
    sim_db_names_add_all(tables, &database->survey.filled, &named);
    sim_db_names_add_all(large, &database->survey.large, &named);
    sim_db_names_free(&named);
}

void sim_database_set_emptied(struct sim_database *database, const struct sim_db_names *tables) {
    sim_db_names_free(&database->emptied);
    sim_db_names_free(&database->unread);
    sim_db_names_add_all(&database->emptied, tables, &database->options.keep);
    sim_db_names_add_all(&database->emptied, &database->options.empty, NULL);
    sim_db_names_add_all(&database->unread, &database->survey.large, &database->emptied);
    for (size_t i = 0; i < database->unread.count; i++) {
        sim_db_note(&database->notes, "copying the large table %s; it is not checked",
                    database->unread.items[i]);
    }
}

static const char *fate_of(const struct sim_database *database, const char *table) {
    if (!sim_db_names_have(&database->emptied, table)) {
        return sim_db_names_have(&database->rows.kept, table) ||
                       sim_db_names_have(&database->unread, table)
                   ? "keeps its rows, which are not compared"
                   : "starts empty";
    }
    if (sim_db_names_have(&database->options.empty, table)) {
        return "starts empty";
    }
    return sim_db_names_have(&database->survey.large, table)
               ? "is large, so it starts empty; sink.keepTables (--keep-table) keeps its rows"
               : "is written by the exporter, so it starts empty";
}

void sim_database_share_emptied(struct sim_database *database, bool is_certain) {
    if (!is_certain && take_shared(database)) {
        return;
    }
    put_shared(database);
    for (size_t i = 0; i < database->survey.filled.count; i++) {
        const char *table = database->survey.filled.items[i];
        sim_db_note(&database->notes, "%s %s", table, fate_of(database, table));
    }
}

bool sim_database_use_model(struct sim_database *database, const struct sim_model *model) {
    const json_t *lines = model->lines;
    struct sim_db_names before = {0};
    database->model = model;
    for (size_t i = 0; i < json_array_size(lines); i++) {
        sim_db_note(&database->notes, "%s", json_string_value(json_array_get(lines, i)));
    }
    sim_db_names_add_all(&before, &database->emptied, NULL);
    bool has_changed = take_shared(database) && !sim_db_names_equal(&before, &database->emptied);
    sim_db_names_free(&before);
    return has_changed;
}
