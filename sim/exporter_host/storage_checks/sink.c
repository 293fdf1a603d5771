/* See sink.h. Each source has an adapter that turns what it holds into rows. */
#include "sim/exporter_host/storage_checks/sink.h"

#include "sim/base/epoch.h"
#include "sim/exporter_host/storage_checks/subject.h"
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

/* The documents of several exporters could not be told apart. */
static bool has_own_search_engine(const struct sim_scenario *scenario, uint32_t exporter) {
    uint32_t service = scenario->exporters[exporter].service, users = 0;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        users += scenario->exporters[i].service == service;
    }
    return service != 0 && users == 1 && scenario->exporters[exporter].path != NULL &&
           scenario->services[service - 1].kind == SIM_SERVICE_SEARCH;
}

struct sim_sink sim_sink_of(const struct sim_scenario *scenario, uint32_t exporter) {
    const struct sim_exporter_options *e = &scenario->exporters[exporter];
    struct sim_sink sink = {.match = e->state_match == SIM_STATE_AT_LEAST ? SIM_MATCH_AT_LEAST
                                     : e->finds_queues                    ? SIM_MATCH_QUEUES
                                                                          : SIM_MATCH_EQUAL};
    if (e->sink.has_state) {
        sink.source = e->state != NULL ? SIM_SOURCE_COMMAND : SIM_SOURCE_DATABASE;
        sink.command = e->state;
    } else if (has_own_search_engine(scenario, exporter)) {
        sink.source = SIM_SOURCE_SERVICE;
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

static bool read_lines(const struct reading *r, bool for_model, char *message, size_t size) {
    const struct sim_subject *subject = r->subject;
    struct sim_sink_command command = sim_subject_command(subject, subject->sink.command, r->names);
    struct text output = {0}, line = {0};
    bool good = sim_sink_command_run(&command, &output, message, size);
    if (for_model) {
        mask_long_secrets(command.secrets, &output);
    }
    for (size_t i = 0; i < output.len; i++) {
        if (output.ptr[i] == '\0') { /* binary output is compared too */
            output.ptr[i] = '\x01';
        }
    }
    char *text = with_references(text_terminate(&output), r->names);
    for (text_view rest = text_of(text); good && rest.len > 0; line.len = 0) {
        text_view next = text_cut(&rest, '\n');
        next.len -= next.len > 0 && next.ptr[next.len - 1] == '\r';
        text_put(&line, next);
        if (keep_line(subject, &line)) {
            sim_rows_split(r->rows, line.ptr, !for_model);
        }
    }
    free(text);
    text_free(&line);
    return good;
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

static void take_row(void *ctx, const char *table, const struct sim_db_cell *cells, size_t count) {
    struct reading *r = ctx;
    if (r->observer != NULL) {
        r->observer->row(r->observer->ctx, table, cells, count);
    }
    struct sim_table_model model = sim_model_table(r->subject->model, table, cells, count);
    r->head = (struct sim_row_head){.table = table,
                                    .kind = sim_row_table(table, cells, count, &r->kind),
                                    .flags = (model.is_queue ? SIM_ROW_QUEUED : 0u) |
                                             (model.is_capped ? SIM_ROW_CAPPED : 0u) |
                                             (model.is_traced ? SIM_ROW_TRACED : 0u) |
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

/* The date in the name of an index may be that of the exporter's clock. */
static void read_documents(struct reading *r) {
    for (text_view rest = r->names.documents; rest.len > 0;) {
        const char *index = text_cut(&rest, '\0').ptr;
        struct sim_db_cell cells[] = {{.name = "_id", .is_key = true}, {.name = "doc"}};
        cells[0].value = text_cut(&rest, '\0');
        cells[1].value = text_cut(&rest, '\0');
        r->head.table = r->head.kind = sim_row_table(index, NULL, 0, &r->kind);
        add_row(r, cells, 2, NULL);
    }
}

/* --- any source ------------------------------------------------------------------------------- */

bool sim_sink_read(const struct sim_subject *subject, struct sim_run_names names,
                   struct sim_rowset *ret_rows, char *message, size_t size) {
    return sim_sink_read_observed(subject, names, NULL, ret_rows, message, size);
}

bool sim_sink_read_observed(const struct sim_subject *subject, struct sim_run_names names,
                            const struct sim_db_reader *observer, struct sim_rowset *ret_rows,
                            char *message, size_t size) {
    struct reading r = {subject, names, ret_rows, .capped = sim_must(json_object()),
                        .observer = observer};
    bool good = true;
    *ret_rows = (struct sim_rowset){.left_out = sim_must(json_object())};
    if (subject->sink.source == SIM_SOURCE_DATABASE) {
        struct sim_db_reader reader = {.ctx = &r, .row = take_row};
        reader.topic_partition = observer != NULL ? observer->topic_partition : NULL;
        good = subject->lab->scan(subject, names, &reader, message, size);
    } else if (subject->sink.source == SIM_SOURCE_COMMAND) {
        good = read_lines(&r, false, message, size) &&
               (observer == NULL || subject->hosted->database == NULL ||
                subject->lab->scan(subject, names, observer, message, size));
    } else {
        read_documents(&r);
    }
    if (!good) {
        sim_rows_free(ret_rows);
    }
    sim_rows_sort(ret_rows);
    json_decref(r.capped);
    text_free(&r.kind);
    return good;
}

bool sim_sink_scan(const struct sim_subject *subject, struct sim_run_names names,
                   const struct sim_db_reader *reader, char *message, size_t size) {
    if (subject->options->sink.has_rows) {
        return subject->lab->scan(subject, names, reader, message, size);
    }
    struct sim_rowset rows = {0};
    bool good =
        read_lines(&(struct reading){subject, names, &rows, .capped = NULL}, true, message, size);
    for (size_t i = 0; i < rows.count; i++) {
        const struct sim_row *row = rows.items[i];
        reader->row(reader->ctx, row->head.table, row->cells, row->count);
    }
    sim_rows_free(&rows);
    return good;
}
