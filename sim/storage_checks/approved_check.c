/* See approved_check.h. */
#include "sim/storage_checks/approved_check.h"

#include "sim/storage_checks/approved_file.h"
#include "sim/storage_checks/history_run.h"
#include "sim/storage_checks/mask.h"
#include "sim/judges/stored.h"
#include "sim/os/files.h"
#include "sim/sinks/database/tables.h"
#include "sim/sinks/model/model.h"

#include <errno.h>
#include <inttypes.h>
#include <unistd.h>

/* Frees `path`. */
static void save(struct sim_history_run *run, char *path, const struct text *text) {
    if (!cli_replace_file(path, text->ptr, text->len)) {
        snprintf(run->error, sizeof run->error, "cannot write %s: %s", path, strerror(errno));
    }
    free(path);
}

/* --- rows in the form of the file ------------------------------------------------------------- */

struct conversion {
    const struct sim_approved *approved;
    const struct sim_model *model;
    const struct sim_secrets *secrets; /* that are masked; may be NULL */
    json_t *masks;                     /* for each table or kind, a set of columns */
    bool lacks_parents;                /* as files of 0.6.0 and earlier do */
    json_t *approved_columns;          /* see has_column */
};

static json_t *left_out_by_model(const struct sim_model *model, const char *kind) {
    return sim_model_find(model, kind)->left_out;
}

/* Format 1 does not list the columns that the model had left out. It gives a field and the server's
 * own identifier the same name, so it left out both or neither. */
static void add_unlisted(json_t *columns, json_t *learned) {
    const char *name;
    json_t *unused;
    json_object_foreach(learned, name, unused) {
        char *old = sim_replace_all(name, SIM_NAMESAKE, "");
        sim_set_add(columns, old);
        free(old);
    }
}

static bool is_field_without_value(const struct sim_row *row) {
    return row->count == 2 && strcmp(row->cells[0].name, "key") == 0 &&
           strcmp(row->cells[1].name, "field") == 0;
}

/* Format 1 also left out the values of all fields of a hash together. */
static bool has_field_without_value(const struct sim_rowset *rows, const char *table) {
    bool is_found = false;
    for (size_t i = 0; i < rows->count && !is_found; i++) {
        const struct sim_row *row = rows->items[i];
        is_found = is_field_without_value(row) && strcmp(row->head.table, table) == 0;
    }
    return is_found;
}

static json_t *mask_of(struct conversion *c, const char *table) {
    if (!sim_set_has(c->masks, table)) {
        json_t *columns = sim_member(c->masks, table), *unused;
        struct text kind = {0};
        const char *name;
        json_object_foreach(c->approved->generated, name, unused) {
            if (strncmp(name, table, strlen(table)) == 0 && name[strlen(table)] == '.') {
                sim_set_add(columns, name + strlen(table) + 1);
            }
        }
        if (c->approved->version == 1) {
            add_unlisted(columns,
                         left_out_by_model(c->model, sim_row_table(table, NULL, 0, &kind)));
            if (has_field_without_value(&c->approved->rows, table)) {
                sim_set_add(columns, "value");
            }
        }
        text_free(&kind);
    }
    return json_object_get(c->masks, table);
}

/* Reading the sink omits such a row, but format 1 has it if the hash also holds a time. */
static bool is_field_of_position(const struct sim_model *model, const struct sim_row *row) {
    return is_field_without_value(row) && row->cells[0].value.ptr != NULL &&
           sim_model_table(model, row->cells[0].value.ptr, NULL, 0).has_progress;
}

/* A state may have been approved before the table's role was known. The name of a key in Redis is
 * the row's first cell. */
static bool is_housekeeping(const struct sim_model *model, const struct sim_row *row) {
    struct sim_table_model table = sim_model_table(model, row->head.table, NULL, 0);
    if (!table.is_known && !table.is_declared && row->count > 0 &&
        strcmp(row->cells[0].name, "key") == 0 && row->cells[0].value.ptr != NULL) {
        table = sim_model_table(model, row->cells[0].value.ptr, NULL, 0);
    }
    return table.is_ignored;
}

static void add_line(struct conversion *c, struct sim_rowset *rows, text_view line,
                     const struct sim_row *like) {
    struct sim_rowset one = {0};
    sim_approved_add(&one, line, like);
    const struct sim_row *row = one.items[0];
    struct sim_row_head head = row->head;
    head.flags &= ~(unsigned)SIM_ROW_CAPPED; /* a new cap is a change */
    sim_rows_add(&one, head, row->cells, row->count, mask_of(c, head.table));
    if (!is_field_of_position(c->model, one.items[1]) && !is_housekeeping(c->model, row)) {
        sim_rows_share(rows, one.items[1]);
    }
    sim_rows_free(&one);
}

/* States of 0.7.0 lack the cells behind a parent's own foreign keys, and SQLite's integers in a
 * parent's key. The drivers give both SIM_CELL_OF_LINK. */
static bool has_column(struct conversion *c, const char *table, const char *column) {
    json_t *known = sim_member(c->approved_columns, table);
    for (size_t i = 0; !sim_set_has(known, column) && i < c->approved->rows.count; i++) {
        const struct sim_row *row = c->approved->rows.items[i];
        SIM_FOR_CELLS(cell, row) {
            if (strcmp(row->head.table, table) == 0) {
                sim_set_add(known, cell->name);
            }
        }
    }
    if (!sim_set_has(known, column)) {
        json_object_set_new_nocheck(known, column, json_false());
    }
    return c->approved->rows.count == 0 || !json_is_false(json_object_get(known, column));
}

/* Format 1 has no details, and no column that has a default of the server. */
static void add_converted(struct conversion *c, struct sim_rowset *rows,
                          const struct sim_row *row) {
    bool is_old = c->approved->version == 1, renames = false;
    json_t *left_out = sim_must(json_copy(mask_of(c, row->head.kind)));
    struct sim_rowset one = {0};
    struct text line = {0};
    SIM_FOR_CELLS(cell, row) {
        renames |= is_old && strstr(cell->name, SIM_NAMESAKE) != NULL;
        if ((is_old && cell->generated != NULL) || (cell->flags & SIM_CELL_NO_PARENT) != 0 ||
            (c->lacks_parents && (cell->flags & SIM_CELL_OF_PARENT) != 0) ||
            ((cell->flags & SIM_CELL_OF_LINK) != 0 &&
             !has_column(c, row->head.table, cell->name))) {
            sim_set_add(left_out, cell->name);
        }
    }
    sim_rows_add(&one, row->head, row->cells, row->count, left_out);
    sim_row_write(one.items[0], is_old ? SIM_FORM_PLAIN : SIM_FORM_WITH_DETAILS, &line);
    sim_secrets_mask(c->secrets, line.ptr, line.len);
    char *old = renames ? sim_replace_all(text_terminate(&line), "| " SIM_NAMESAKE, "| ") : NULL;
    add_line(c, rows, renames ? text_of(old) : text_all(&line), row);
    free(old);
    text_free(&line);
    sim_rows_free(&one);
    json_decref(left_out);
}

/* For each table, the index of one of its rows. */
static json_t *tables_of(const struct sim_rowset *rows) {
    json_t *tables = sim_must(json_object());
    for (size_t i = 0; i < rows->count; i++) {
        json_object_set_new_nocheck(tables, rows->items[i]->head.table,
                                    json_integer((json_int_t)i));
    }
    return tables;
}

/* Format 1 lacks the tables with the exporter's position, and those of migration tools. */
static struct sim_rowset convert(struct conversion *c, const struct sim_rowset *state) {
    json_t *approved_tables = tables_of(&c->approved->rows);
    struct sim_rowset rows = {0};
    for (size_t i = 0; i < state->count; i++) {
        const struct sim_row_head *head = &state->items[i]->head;
        if (c->approved->version > 1 || sim_set_has(approved_tables, head->table) ||
            ((head->flags & SIM_ROW_POSITION) == 0 && !sim_db_is_migration_history(head->table))) {
            add_converted(c, &rows, state->items[i]);
        }
    }
    sim_rows_sort(&rows);
    json_decref(approved_tables);
    return rows;
}

static struct conversion conversion_for(const struct sim_history_run *run,
                                        const struct sim_approved *approved) {
    bool lacks_parents = approved->rows.count > 0;
    for (size_t i = 0; i < approved->rows.count; i++) {
        SIM_FOR_CELLS(cell, approved->rows.items[i]) {
            lacks_parents &= sim_foreign_key(cell->name).len == 0;
        }
    }
    return (struct conversion){approved, run->subject->model, run->subject->scenario->secrets,
                               sim_must(json_object()), lacks_parents, sim_must(json_object())};
}

/* --- a state to approve ----------------------------------------------------------------------- */

static json_t *find_generated(const struct sim_model *model, const struct sim_rowset *first,
                              const struct sim_rowset *second) {
    struct sim_mask mask = sim_mask_new(model);
    struct sim_difference rest = sim_mask_learn(&mask, first, second, SIM_VARY_CLOCK);
    for (size_t i = 0; i < first->count; i++) {
        const char *kind = first->items[i]->head.kind;
        json_t *learned = left_out_by_model(model, kind);
        if (learned != NULL && (first->items[i]->head.flags & SIM_ROW_LINE) == 0) {
            json_object_update(sim_member(mask.columns, kind), learned);
            json_object_update(sim_member(mask.columns, kind),
                               sim_model_find(model, kind)->bookkeeping);
        }
    }
    json_t *names = sim_mask_names(&mask);
    sim_difference_done(&rest);
    sim_mask_done(&mask);
    return names;
}

static bool has_some_cell(const struct sim_rowset *rows) {
    bool has_cell = false;
    for (size_t i = 0; i < rows->count; i++) {
        has_cell |= rows->items[i]->count > 0;
    }
    return has_cell;
}

/* A generated column of a command's lines that also has a record's key in each, or NULL. */
static char *column_with_key(const struct sim_rowset *rows, const json_t *generated) {
    json_t *has_keys = sim_must(json_object()), *each;
    for (size_t i = 0; i < rows->count; i++) {
        const struct sim_row *row = rows->items[i];
        SIM_FOR_CELLS(cell, row) {
            char *name = cli_text("%s.%s", row->head.kind, cell->name);
            text_view rest = cell->value;
            if ((row->head.flags & SIM_ROW_LINE) != 0 && sim_set_has(generated, name) &&
                !json_is_false(json_object_get(has_keys, name))) {
                json_object_set_new_nocheck(has_keys, name, json_boolean(sim_next_key(&rest).len));
            }
            free(name);
        }
    }
    const char *name;
    char *found = NULL;
    json_object_foreach(has_keys, name, each) {
        found = found == NULL && json_is_true(each) ? sim_must_copy(name) : found;
    }
    json_decref(has_keys);
    return found;
}

static void write_proposal(struct sim_history_run *run, const struct sim_rowset *first,
                           const struct sim_rowset *second) {
    const struct sim_subject *subject = run->subject;
    struct sim_approved proposal = {
        SIM_APPROVED_VERSION, run->count, find_generated(subject->model, first, second), {0}};
    struct conversion conversion = conversion_for(run, &proposal);
    struct sim_rowset again = convert(&conversion, second);
    proposal.rows = convert(&conversion, first);
    struct sim_difference difference = sim_rows_compare(&proposal.rows, &again, SIM_MATCH_EQUAL);
    struct text text = {0};
    char *column;
    if (sim_difference_count(&difference) > 0) {
        text_add(&text, "two exports of the history leave different rows, which sink.stateIgnore "
                        "(--state-ignore) can exclude: ");
        sim_difference_describe(&difference, sim_wording_of(subject, "in the other"), &text);
    } else if (proposal.rows.count == 0) {
        text_add(&text, "there is no state to approve: the sink shows nothing of this history");
    } else if (!has_some_cell(&proposal.rows)) {
        text_add(&text, "there is no state to approve: every column is generated; sink.stateIgnore "
                        "(--state-ignore) can exclude only the part that varies: ");
        sim_rows_quote(first, subject->scenario->secrets, &text);
    } else if ((column = column_with_key(first, proposal.generated)) != NULL) {
        text_format(&text,
                    "%s has a record's key together with a generated value; exclude that value "
                    "with sink.stateIgnore (--state-ignore), or print it as a cell of its own",
                    column);
        free(column);
    }
    snprintf(run->error, sizeof run->error, "%s", text_terminate(&text));
    if (text.len == 0) {
        sim_approved_write(&proposal, &text);
        save(run, cli_text(SIM_PROPOSAL_FILE, run->output_dir, subject->options->id), &text);
    }
    text_free(&text);
    sim_difference_done(&difference);
    sim_rows_free(&again);
    sim_approved_done(&proposal);
    json_decref(conversion.masks);
    json_decref(conversion.approved_columns);
}

static void propose(struct sim_history_run *run) {
    struct sim_rowset first = {0}, second = {0};
    if (sim_history_export(run, SIM_REFERENCE_PLAIN, &first) &&
        sim_history_export(run, SIM_REFERENCE_OTHER_CLOCK, &second)) {
        write_proposal(run, &first, &second);
    }
}

/* --- the comparison --------------------------------------------------------------------------- */

static void report(struct sim_history_run *run, const struct sim_difference *difference) {
    struct sim_wording wording = sim_wording_of(run->subject, "in the approved state");
    struct text text = {0};
    sim_difference_describe(difference, wording, &text);
    struct sim_place place = sim_difference_place(difference, wording.secrets);
    sim_violated(run->subject, SIM_MISMATCH_APPROVED, &place, "%s", text_terminate(&text));
    if (run->output_dir != NULL) {
        text.len = 0;
        sim_difference_list(difference, wording, &text);
        save(run, cli_text(SIM_DIFFERENCES_FILE, run->output_dir, run->subject->options->id),
             &text);
    }
    text_free(&text);
}

/* The file does not say which columns are keys, so its rows get those of the sink's tables. */
static struct sim_difference difference_of(struct conversion *c, const struct sim_rowset *state) {
    struct sim_rowset expected = {0}, actual = convert(c, state);
    json_t *tables = tables_of(&actual);
    for (size_t i = 0; i < c->approved->rows.count; i++) {
        const struct sim_row_head *head = &c->approved->rows.items[i]->head;
        const json_t *index = json_object_get(tables, head->table);
        add_line(c, &expected, text_of(head->line),
                 index != NULL ? actual.items[json_integer_value(index)] : NULL);
    }
    sim_rows_sort(&expected);
    struct sim_difference difference = sim_rows_compare(&expected, &actual, SIM_MATCH_EQUAL);
    sim_rows_free(&expected);
    sim_rows_free(&actual);
    json_decref(tables);
    return difference;
}

/* A password may be an ordinary word, so the rows are also compared as they were masked then. */
static void compare(struct sim_history_run *run, const struct sim_approved *approved) {
    struct sim_rowset state = {0};
    if (!sim_history_export(run, SIM_REFERENCE_PLAIN, &state)) {
        return;
    }
    struct conversion conversion = conversion_for(run, approved);
    struct sim_difference masked = difference_of(&conversion, &state), plain = {0};
    if (sim_difference_count(&masked) > 0) {
        conversion.secrets = NULL;
        struct sim_rowset unmasked = convert(&conversion, &state);
        struct sim_secrets *words = sim_approved_masked_words(approved, &unmasked);
        conversion.secrets = words;
        plain = difference_of(&conversion, &state);
        if (sim_secrets_count(words) > 0) {
            sim_note(run->subject, SIM_FOUND_UNCONFIRMED_MISS,
                     "the approved state has asterisks where the sink has a word; that is right "
                     "only if the word was a secret at the time of approval");
        }
        sim_secrets_free(words);
        sim_rows_free(&unmasked);
    }
    if (run->count != approved->records) {
        snprintf(run->error, sizeof run->error,
                 "%s has %" PRIu64 " records, but the state was approved for %" PRIu64, run->path,
                 run->count, approved->records);
    } else if (sim_difference_count(&plain) > 0) {
        report(run, &masked);
    }
    sim_subject_find(run->subject, SIM_FOUND_APPROVED_ROWS, (int64_t)approved->rows.count, "");
    sim_difference_done(&masked);
    sim_difference_done(&plain);
    json_decref(conversion.masks);
    json_decref(conversion.approved_columns);
}

static void check_approved(struct sim_history_run *run) {
    const char *folder = run->subject->options->approved;
    char *path = cli_text(SIM_APPROVED_STATE, folder);
    struct sim_approved approved = {0};
    if (access(path, F_OK) != 0 && errno == ENOENT) {
        if (run->output_dir != NULL && access(run->path, F_OK) == 0) {
            propose(run);
        }
        sim_subject_find(run->subject, SIM_FOUND_MISMATCH, SIM_MISMATCH_NOT_APPROVED, folder);
    } else if (sim_approved_load(path, &approved, run->error, sizeof run->error)) {
        compare(run, &approved);
    }
    sim_approved_done(&approved);
    free(path);
}

bool sim_check_stored_histories(const struct sim_subject *subject, const char *output_dir,
                                char *message, size_t size) {
    const struct sim_exporter_options *options = subject->options;
    struct sim_history_run run = {
        .subject = subject, .path = options->history, .output_dir = output_dir};
    if (options->history != NULL) {
        sim_history_export(&run, SIM_REFERENCE_PLAIN, NULL);
    }
    if (options->approved != NULL && run.error[0] == '\0') {
        char *path = cli_text(SIM_APPROVED_RECORDS, options->approved);
        run = (struct sim_history_run){.subject = subject, .path = path, .output_dir = output_dir};
        check_approved(&run);
        free(path);
    }
    snprintf(message, size, "%s", run.error);
    return run.error[0] == '\0';
}
