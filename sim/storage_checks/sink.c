/* See sink.h. The table of operations is at the end. */
#include "sim/storage_checks/sink.h"

#include "sim/base/epoch.h"
#include "sim/storage_checks/empty_sink.h"
#include "sim/storage_checks/search_sink.h"
#include "sim/sinks/database/database.h"
#include "sim/sinks/model/decode.h"
#include "sim/sinks/model/row_records.h"
#include "sim/world/spec/storage.h"

struct reading {
    const struct sim_subject *subject;
    struct sim_run_names names;
    struct sim_rowset *rows;
    struct sim_row_head head; /* of the current row */
    json_t *capped;           /* a set of tables */
    struct text kind;
    const struct sim_db_reader *observer; /* may be NULL */
};

struct sim_sink sim_sink_of(const struct sim_scenario *scenario, uint32_t exporter) {
    const struct sim_exporter_options *e = &scenario->exporters[exporter];
    struct sim_sink sink = {.match = e->state_match == SIM_STATE_AT_LEAST ? SIM_MATCH_AT_LEAST
                                     : e->finds_queues                    ? SIM_MATCH_QUEUES
                                                                          : SIM_MATCH_EQUAL};
    if (e->sink.has_indices) {
        sink.source = SIM_SOURCE_SERVICE;
    } else if (e->sink.has_state) {
        sink.source = e->state != NULL ? SIM_SOURCE_COMMAND : SIM_SOURCE_DATABASE;
        sink.command = e->state;
    }
    return sink;
}

/* Takes `text` over. */
static char *with_references(char *text, struct sim_run_names names) {
    const char *const pairs[][2] = {{names.folder, SIM_RUN_FOLDER}, {names.id, SIM_RUN_ID}};
    for (size_t i = 0; i < sizeof pairs / sizeof pairs[0]; i++) {
        if (pairs[i][0] != NULL && strstr(text, pairs[i][0]) != NULL) {
            char *replaced = sim_replace_all(text, pairs[i][0], pairs[i][1]);
            free(text);
            text = replaced;
        }
    }
    return text;
}

/* Applies `stateIgnore`, and returns whether anything is left. */
static bool keep_line(const struct sim_subject *subject, struct text *line) {
    sim_matchers_replace(&subject->state_ignore, line, SIM_IGNORED);
    return strspn(text_terminate(line), " \t") < line->len && strcmp(line->ptr, SIM_IGNORED) != 0;
}

/* --- a command's lines ------------------------------------------------------------------------ */

/* The model quotes parts of values. But a short password may also be a word or a part of a key, so
 * it is masked only in the findings. */
static void mask_long_secrets(const struct sim_secrets *secrets, struct text *output) {
    enum { LONG_SECRET = 12 };
    struct sim_secret_match *matches = NULL;
    size_t count = sim_secrets_extract(secrets, output->ptr, output->len, &matches);
    for (size_t i = 0; i < count; i++) {
        if (matches[i].len < LONG_SECRET) {
            sim_secrets_restore(secrets, &matches[i], output->ptr, output->len);
        }
    }
    free(matches);
}

static enum sim_read_status read_lines(const struct reading *r, bool for_model, char *message,
                                       size_t size) {
    const struct sim_subject *subject = r->subject;
    struct sim_sink_command command = sim_subject_command(subject, subject->sink.command, r->names);
    struct text output = {0}, line = {0};
    struct sim_reading_hints hints = {r->names.is_empty, subject->options->clear};
    enum sim_read_status status = sim_sink_command_read(&command, hints, &output, message, size);
    if (for_model) {
        mask_long_secrets(command.secrets, &output);
    }
    for (size_t i = 0; i < output.len; i++) {
        if (output.ptr[i] == '\0') { /* binary output is compared too */
            output.ptr[i] = '\x01';
        }
    }
    char *text = with_references(text_terminate(&output), r->names);
    for (text_view rest = text_of(text); status == SIM_READ_OK && rest.len > 0; line.len = 0) {
        text_view next = text_cut(&rest, '\n');
        next.len -= next.len > 0 && next.ptr[next.len - 1] == '\r';
        text_put(&line, next);
        if (keep_line(subject, &line)) {
            sim_rows_split(r->rows, line.ptr, !for_model);
        }
    }
    free(text);
    text_free(&line);
    return status;
}

/* --- rows with cells -------------------------------------------------------------------------- */

static bool has_only_keys(const struct sim_row *row) {
    bool has_only = true;
    SIM_FOR_CELLS(cell, row) {
        has_only &= cell->is_key || (cell->flags & SIM_CELL_DETAIL) != 0;
    }
    return has_only;
}

/* The line of a row lacks the marks of missing parents. */
static void add_line_of(struct reading *r, const char *line, const struct sim_row *row) {
    if ((sim_row_flags(row->cells, row->count) & SIM_CELL_NO_PARENT) == 0) {
        sim_rows_parse(r->rows, line, row);
        return;
    }
    struct sim_rowset parsed = {0};
    sim_rows_parse(&parsed, line, row);
    size_t count = parsed.items[0]->count;
    struct sim_db_cell *cells = sim_must_zeros((count + row->count) * sizeof *cells);
    memcpy(cells, parsed.items[0]->cells, count * sizeof *cells);
    SIM_FOR_CELLS(cell, row) {
        if ((cell->flags & SIM_CELL_NO_PARENT) != 0) {
            cells[count++] = *cell;
        }
    }
    sim_rows_add(r->rows, parsed.items[0]->head, cells, count, NULL);
    sim_rows_free(&parsed);
    free(cells);
}

/* Whether the exporter has stored a position at all may depend on records that it ignores. */
static void add_row(struct reading *r, const struct sim_db_cell *cells, size_t count,
                    const json_t *left_out) {
    struct sim_rowset one = {0};
    struct text plain = {0}, line = {0};
    sim_rows_add(&one, r->head, cells, count, left_out);
    sim_row_write(one.items[0], SIM_FORM_PLAIN, &plain);
    char *named = with_references(sim_must_copy(text_terminate(&plain)), r->names);
    text_add(&line, named);
    bool is_kept = keep_line(r->subject, &line) &&
                   ((r->head.flags & SIM_ROW_POSITION) == 0 || !has_only_keys(one.items[0]));
    if (is_kept && text_equal(text_all(&line), text_all(&plain))) {
        sim_rows_share(r->rows, one.items[0]);
    } else if (is_kept) {
        add_line_of(r, line.ptr, one.items[0]);
    }
    sim_rows_free(&one);
    text_free(&plain);
    text_free(&line);
    free(named);
}

/* The hour or day of `present_ms` may be a record's, and is the same in all runs until it ends. */
static bool is_from_real_clock(text_view value, int64_t present_ms) {
    return present_ms == 0 ? sim_is_real_time(value)
                           : sim_is_now(value) || sim_is_new_period(value, present_ms);
}

/* For what the sample log could not show: a table that it does not reach, and a time that only a
 * second delivery sets. */
static bool is_generated(const struct sim_db_cell *cell, const struct sim_table_model *model,
                         const struct sim_cluster_options *cluster) {
    int64_t start_ms = SIM_EPOCH_MS + cluster->epoch_offset_ms;
    return !sim_set_has(model->left_out, cell->name) &&
           (is_from_real_clock(cell->value, cluster->present_ms) ||
            (!model->is_known && cell->generated != NULL &&
             ((cell->flags & SIM_CELL_DECLARED) != 0 || !sim_is_from_log(cell->value, start_ms))));
}

static void add_decoded(struct reading *r, const struct sim_table_model *model,
                        const struct sim_db_cell *given, size_t count) {
    struct sim_db_cell *cells = sim_must_zeros(count * sizeof *cells);
    struct text *buffers = sim_must_zeros(count * sizeof *buffers);
    size_t kept = 0;
    for (const struct sim_db_cell *cell = given; cell < given + count; cell++) {
        if (is_generated(cell, model, &r->subject->scenario->cluster)) {
            sim_set_add(sim_member(r->rows->left_out, r->head.kind), cell->name);
        } else if ((cell->flags & SIM_CELL_WHOLE_ROW) == 0) {
            cells[kept] = *cell;
            cells[kept].value = sim_decode(cell->value, &buffers[kept]);
            kept++;
        }
    }
    add_row(r, cells, kept, model->left_out);
    for (size_t i = 0; i < kept; i++) {
        text_free(&buffers[i]);
    }
    free(buffers);
    free(cells);
}

/* Faults change where batches end, so each record gets a row. */
static void add_batched(void *ctx, struct sim_row_record record) {
    char numbers[2][24];
    snprintf(numbers[0], sizeof numbers[0], "%lld", (long long)record.partition);
    snprintf(numbers[1], sizeof numbers[1], "%lld", (long long)record.position);
    const struct sim_db_cell cells[] = {{"partition", text_of(numbers[0]), true, NULL, 0},
                                        {"position", text_of(numbers[1]), true, NULL, 0}};
    add_row(ctx, cells, 2, NULL);
}

/* The records of a search engine's archive are no rows, so a row there is something else. */
static bool is_traced(const struct reading *r, const struct sim_table_model *model) {
    const struct sim_subject *subject = r->subject;
    return model->is_traced && !(model->lists_records && !subject->indices.has_no_archive &&
                                 subject->sink.source == SIM_SOURCE_SERVICE);
}

static void take_row(void *ctx, const char *table, const struct sim_db_cell *cells, size_t count) {
    struct reading *r = ctx;
    struct sim_table_model model = sim_model_table(r->subject->model, table, cells, count);
    if (model.is_ignored) {
        return;
    }
    if (r->observer != NULL) {
        r->observer->row(r->observer->ctx, table, cells, count);
    }
    r->head = (struct sim_row_head){.table = table,
                                    .kind = sim_row_table(table, cells, count, &r->kind),
                                    .flags = (model.is_queue ? SIM_ROW_QUEUED : 0u) |
                                             (model.is_capped ? SIM_ROW_CAPPED : 0u) |
                                             (is_traced(r, &model) ? SIM_ROW_TRACED : 0u) |
                                             (model.has_progress ? SIM_ROW_POSITION : 0u)};
    if (model.is_capped && !sim_set_has(r->capped, r->head.kind)) {
        sim_set_add(r->capped, r->head.kind);
        add_row(r, &(struct sim_db_cell){.name = "capped"}, 1, NULL);
    } else if (!model.is_capped && model.has_batches) {
        sim_row_records(&model, cells, count, add_batched, r);
    } else if (!model.is_capped) {
        add_decoded(r, &model, cells, count);
    }
}

/* --- the operations of each source ------------------------------------------------------------ */

static enum sim_read_status scan_database(const struct reading *r,
                                          const struct sim_db_reader *reader, char *message,
                                          size_t size) {
    const struct sim_subject *subject = r->subject;
    return subject->lab->scan(subject, r->names, reader, message, size) ? SIM_READ_OK
           : sim_database_is_corrupt(subject->hosted->database)         ? SIM_READ_CORRUPT
                                                                        : SIM_READ_FAILED;
}

static enum sim_read_status read_database(struct reading *r, char *message, size_t size) {
    struct sim_db_reader reader = {.ctx = r, .row = take_row};
    reader.topic_partition = r->observer != NULL ? r->observer->topic_partition : NULL;
    return scan_database(r, r->rows != NULL ? &reader : r->observer, message, size);
}

static enum sim_read_status scan_lines(struct reading r, char *message, size_t size) {
    struct sim_rowset rows = {0};
    r.rows = &rows;
    enum sim_read_status status = read_lines(&r, true, message, size);
    for (size_t i = 0; i < rows.count; i++) {
        const struct sim_row *row = rows.items[i];
        r.observer->row(r.observer->ctx, row->head.table, row->cells, row->count);
    }
    sim_rows_free(&rows);
    return status;
}

/* With `database` too, the model and the observer get its rows. */
static enum sim_read_status read_command(struct reading *r, char *message, size_t size) {
    bool has_rows = r->subject->options->sink.has_rows;
    if (r->rows == NULL && !has_rows) {
        return scan_lines(*r, message, size);
    }
    enum sim_read_status status =
        r->rows != NULL ? read_lines(r, false, message, size) : SIM_READ_OK;
    return status == SIM_READ_OK && has_rows && r->observer != NULL
               ? scan_database(r, r->observer, message, size)
               : status;
}

static enum sim_read_status read_indices(struct reading *r, char *message, size_t size) {
    struct sim_db_reader reader = {.ctx = r, .row = take_row};
    memset(message, 0, size);
    sim_search_sink_read(r->subject, r->names, r->rows == NULL,
                         r->rows != NULL ? &reader : r->observer);
    return SIM_READ_OK;
}

static void describe_database(const struct sim_subject *subject,
                              struct sim_sink_description *description) {
    const struct sim_database *database = subject->hosted->database;
    description->emptiness = "the exporter stores none of these records in ${sink.database}";
    if (database != NULL) { /* recorded observations have none */
        description->lists_capped_records = sim_database_is_capped(database);
        sim_db_names_add_all(&description->unread, sim_database_unread(database), NULL);
        sim_database_add_stale(database, &description->stale);
    }
}

static void describe_command(const struct sim_subject *subject,
                             struct sim_sink_description *description) {
    (void)subject;
    description->emptiness = "sink.state prints the same output after the reference run as for an "
                             "empty sink: the exporter stores none of these records, the command "
                             "does not show them, or the sink was not emptied completely";
}

static void describe_indices(const struct sim_subject *subject,
                             struct sim_sink_description *description) {
    (void)subject;
    description->emptiness = "the exporter stores none of these records in the search engine";
}

/* --- any source ------------------------------------------------------------------------------- */

/* `open` and `empty` are NULL if each run has a new sink, and `read` if it shows no rows. */
static const struct operations {
    bool (*open)(const struct sim_subject *subject, char *message, size_t size);
    bool (*empty)(const struct sim_subject *subject, struct sim_run_names names,
                  const struct sim_rowset *after_run, struct sim_rowset *ret_state, char *message,
                  size_t size);
    /* Without `rows`, only the observer gets them. */
    enum sim_read_status (*read)(struct reading *r, char *message, size_t size);
    void (*describe)(const struct sim_subject *subject, struct sim_sink_description *description);
} operations[] = {
    [SIM_SOURCE_NONE] = {sim_external_open, sim_external_empty, NULL, describe_command},
    [SIM_SOURCE_DATABASE] = {sim_external_open, sim_external_empty, read_database,
                             describe_database},
    [SIM_SOURCE_COMMAND] = {sim_external_open, sim_external_empty, read_command, describe_command},
    [SIM_SOURCE_SERVICE] = {NULL, NULL, read_indices, describe_indices}};

bool sim_sink_open(const struct sim_subject *subject, char *message, size_t size) {
    const struct operations *sink = &operations[subject->sink.source];
    return sink->open == NULL || sink->open(subject, message, size);
}

bool sim_sink_empty(const struct sim_subject *subject, struct sim_run_names names,
                    const struct sim_rowset *after_run, struct sim_rowset *ret_state, char *message,
                    size_t size) {
    const struct operations *sink = &operations[subject->sink.source];
    *ret_state = (struct sim_rowset){0};
    return sink->empty == NULL || sink->empty(subject, names, after_run, ret_state, message, size);
}

static enum sim_read_status read_source(struct reading *r, char *message, size_t size) {
    const struct operations *sink = &operations[r->subject->sink.source];
    return sink->read == NULL ? SIM_READ_OK : sink->read(r, message, size);
}

enum sim_read_status sim_sink_read(const struct sim_subject *subject, struct sim_run_names names,
                                   struct sim_rowset *ret_rows, char *message, size_t size) {
    return sim_sink_read_observed(subject, names, NULL, ret_rows, message, size);
}

enum sim_read_status sim_sink_read_observed(const struct sim_subject *subject,
                                            struct sim_run_names names,
                                            const struct sim_db_reader *observer,
                                            struct sim_rowset *ret_rows, char *message,
                                            size_t size) {
    struct reading r = {subject, names, ret_rows, .capped = sim_must(json_object()),
                        .observer = observer};
    *ret_rows = (struct sim_rowset){.left_out = sim_must(json_object())};
    enum sim_read_status status = read_source(&r, message, size);
    if (status != SIM_READ_OK) {
        sim_rows_free(ret_rows);
    }
    sim_rows_sort(ret_rows);
    json_decref(r.capped);
    text_free(&r.kind);
    return status;
}

bool sim_sink_scan(const struct sim_subject *subject, struct sim_run_names names,
                   const struct sim_db_reader *reader, char *message, size_t size) {
    struct reading r = {subject, names, .observer = reader};
    return read_source(&r, message, size) == SIM_READ_OK;
}

struct sim_sink_description sim_sink_describe(const struct sim_subject *subject) {
    struct sim_sink_description description = {0};
    operations[subject->sink.source].describe(subject, &description);
    return description;
}

void sim_sink_description_done(struct sim_sink_description *description) {
    sim_db_names_free(&description->unread);
    sim_db_names_free(&description->stale);
}
