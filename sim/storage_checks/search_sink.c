/* See search_sink.h. */
#include "sim/storage_checks/search_sink.h"

#include "exporters/common/json_scan.h"
#include "sim/base/sort.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/storage_checks/experiments/profile.h"
#include "sim/sinks/model/model.h"
#include "sim/sinks/model/log.h"
#include "sim/sinks/services/services.h"

#define ID "_id"

/* --- which indices hold records --------------------------------------------------------------- */

/* These begin a line of `others`. Whole records may replace each other only in a projection. */
#define PROJECTION "E"
#define NO_PROJECTION "N"

bool sim_indices_hold_records(const struct sim_indices *indices, text_view index, bool is_whole) {
    if (indices->has_no_archive || indices->others.len == 0) {
        return !indices->has_no_archive;
    }
    struct text name = {0}, kind = {0};
    bool is_other = false;
    text_put(&name, index);
    const char *table = sim_row_table(text_terminate(&name), NULL, 0, &kind);
    for (text_view rest = text_all(&indices->others); rest.len > 0 && !is_other;) {
        text_view line = text_cut(&rest, '\n');
        bool is_projection = text_is(text_cut(&line, ' '), PROJECTION);
        is_other = text_is(line, table) && (is_projection || !is_whole);
    }
    text_free(&name);
    text_free(&kind);
    return !is_other;
}

static bool is_row_of_whole_record(const struct sim_row *row) {
    size_t found = 0;
    SIM_FOR_CELLS(cell, row) {
        found += strcmp(cell->name, "position") == 0 || strcmp(cell->name, "valueType") == 0 ||
                 (strcmp(cell->name, "value") == 0 && scan_begins(cell->value, '{'));
    }
    return found == 3;
}

/* `omits`: the archive gets no record of some kind. `whole`: the other tables with whole records.
 */
static json_t *learn_archive(struct sim_subject *subject, const struct sim_feed *log, void *ctx) {
    const struct sim_reference *run = sim_reference_run(subject, log, SIM_REFERENCE_PLAIN, NULL);
    json_t *whole = sim_must(json_object());
    (void)ctx;
    for (size_t i = 0; i < run->state.count; i++) {
        if (is_row_of_whole_record(run->state.items[i])) {
            sim_set_add(whole, run->state.items[i]->head.kind);
        }
    }
    return sim_must(json_pack("{sb so}", "omits", run->problem[0] == '\0' && run->omits_a_kind,
                              "whole", whole));
}

static bool declares_dead_letters(const struct sim_patterns *roles) {
    bool declares = false;
    for (uint32_t i = 0; i < roles->count; i++) {
        declares |= sim_role_declared(roles->items[i]) == SIM_ROLE_DEAD_LETTERS;
    }
    return declares;
}

/* The checkers of records would report every record that a filter in the exporter's code omits, or
 * that it sets aside. */
static bool omits_records(const struct sim_subject *subject, const json_t *learned) {
    return subject->options->selects_by.count > 0 ||
           declares_dead_letters(&subject->options->roles) ||
           json_is_true(json_object_get(learned, "omits"));
}

/* An entry has the exporter's index, `has_no_archive` and `others`. */
static void record(const struct sim_subject *subject, struct sim_plugin_tape *tape) {
    const char head[] = {(char)subject->index, (char)subject->indices.has_no_archive};
    struct text entry = {0};
    text_put(&entry, (text_view){head, sizeof head});
    text_put(&entry, text_all(&subject->indices.others));
    sim_plugin_tape_put(tape, SIM_TAPE_INDICES, entry.ptr, entry.len);
    text_free(&entry);
}

/* Each under an ID of its own, be that the entity's key or chosen by the engine. */
static bool has_entities(const struct sim_table_model *table) {
    return table->keeps_entities ||
           (table->is_traced && table->key.column != NULL && strcmp(table->key.column, ID) == 0);
}

/* In this experiment, all documents outside the archive are rows. */
static json_t *examine_archive(struct sim_subject *subject) {
    struct text *others = &subject->indices.others;
    SIM_FOR_TABLES(table, subject->model) {
        if (!table->lists_records) {
            text_format(others, PROJECTION " %s\n", table->name);
        }
    }
    json_t *learned =
        sim_profile_get(subject, (struct sim_profile_part){"archive", learn_archive, NULL});
    others->len = 0;
    return learned;
}

/* Whole records under the keys of their entities may also be an archive with wrong IDs. They are a
 * projection only if the user says so, or if an archive has all records too. */
static void classify_tables(struct sim_subject *subject, const json_t *learned) {
    struct sim_indices *indices = &subject->indices;
    bool omits = omits_records(subject, learned), has_archive = false;
    bool may_have_archive = false, may_overwrite_records = false;
    SIM_FOR_TABLES(table, subject->model) {
        has_archive |= table->lists_records;
    }
    SIM_FOR_TABLES(table, subject->model) {
        bool is_whole = sim_set_has(json_object_get(learned, "whole"), table->name);
        bool is_projection = table->is_declared
                                 ? table->role != SIM_ROLE_ARCHIVE
                                 : has_entities(table) && (!is_whole || (has_archive && !omits));
        may_have_archive |= table->lists_records || !is_projection;
        may_overwrite_records |= is_whole && !is_projection;
        if (!table->lists_records) {
            text_format(&indices->others, "%s %s\n", is_projection ? PROJECTION : NO_PROJECTION,
                        table->name);
        }
    }
    indices->has_no_archive = !may_overwrite_records && (!may_have_archive || omits);
}

void sim_search_sink_learn(struct sim_subject *subject, struct sim_plugin_tape *tape) {
    if (subject->model != NULL && subject->model->table_count > 0) {
        json_t *learned = examine_archive(subject);
        classify_tables(subject, learned);
        json_decref(learned);
    }
    subject->offered.keeps_all |= sim_indices_have_rows(&subject->indices);
    record(subject, tape);
}

void sim_search_sink_replay(struct sim_subject *subject, struct sim_plugin_tape *tape) {
    text_view entry = sim_observe(tape, SIM_TAPE_INDICES, nullptr, nullptr);
    if (entry.len >= 2 && (uint8_t)entry.ptr[0] == subject->index) {
        subject->indices.has_no_archive = entry.ptr[1] != 0;
        text_put(&subject->indices.others, (text_view){entry.ptr + 2, entry.len - 2});
    }
}

/* The sample's records of that kind went elsewhere. */
static bool is_stray(const struct sim_subject *subject, const struct sim_listed_document *document,
                     const char *table) {
    if (!document->is_record || sim_model_table(subject->model, table, NULL, 0).is_known) {
        return false;
    }
    const struct sim_offered_record *offered = sim_offered_find(
        &subject->offered, scan_int_or(scan_get(document->source, "partitionId"), 1),
        scan_int_or(scan_get(document->source, "position"), 0));
    json_t *fields =
        offered != NULL ? sim_record_fields(&offered->record, offered->partition) : NULL;
    bool is_sampled = fields != NULL && sim_model_has_sampled(subject->model, fields);
    json_decref(fields);
    return is_sampled;
}

void sim_search_sink_find_strays(struct sim_subject *subject) {
    struct text listing = {0}, kind = {0};
    struct sim_listed_document document;
    if (subject->model != NULL && !subject->offered.has_dropped) {
        sim_services_list(subject->run.services, subject->index, true, &listing);
    }
    for (text_view rest = text_all(&listing); sim_listed_next(&rest, &document);) {
        const char *table = sim_row_table(document.index.ptr, NULL, 0, &kind);
        if (sim_indices_hold_records(&subject->indices, text_of(document.index.ptr), true) &&
            is_stray(subject, &document, table)) {
            text_format(&subject->indices.others, PROJECTION " %s\n", table);
            subject->indices.has_strays = true;
        }
    }
    text_free(&listing);
    text_free(&kind);
}

/* --- documents as rows ------------------------------------------------------------------------ */

struct row {
    struct sim_db_cell *cells;
    size_t count, capacity;
    json_t *strings; /* owns the names and the decoded values */
};

/* `escaped` is what stands between the quotes of a string. */
static text_view decoded(struct row *row, text_view escaped) {
    struct text quoted = {0};
    text_format(&quoted, "\"%.*s\"", TEXT_ARG(escaped));
    json_t *string = json_loadb(quoted.ptr, quoted.len, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
    string = string != NULL ? string : sim_must(json_stringn_nocheck(quoted.ptr + 1, escaped.len));
    json_array_append_new(row->strings, string);
    text_free(&quoted);
    return (text_view){json_string_value(string), json_string_length(string)};
}

static void add_cell(struct row *row, struct sim_db_cell cell) {
    row->cells = sim_must_grow(row->cells, &row->capacity, row->count + 1, sizeof cell);
    row->cells[row->count++] = cell;
}

static text_view value_of(struct row *row, text_view json) {
    return scan_begins(json, '"') ? decoded(row, scan_text(json))
           : text_is(json, "null") ? TEXT_NONE
                                   : json;
}

static bool is_before(const void *left, const void *right) {
    const struct sim_db_cell *one = left, *other = right;
    return strcmp(one->name, other->name) < 0;
}

static bool is_whole_record(text_view source) {
    return scan_get(source, "position").len > 0 && scan_get(source, "valueType").len > 0 &&
           scan_begins(scan_get(source, "value"), '{');
}

/* The fields are sorted, because their order depends on the order of partial updates. */
static void pass_document(const struct sim_listed_document *document, const char *table,
                          const struct sim_db_reader *reader) {
    struct row row = {.strings = sim_must(json_array())};
    text_view source = scan_whole(document->source);
    add_cell(&row, (struct sim_db_cell){ID, decoded(&row, document->id), true,
                                        document->has_generated_id ? "a random ID" : NULL, 0});
    for (struct scan field = scan_members(source); scan_next(&field);) {
        const char *name = decoded(&row, field.name).ptr;
        add_cell(&row, (struct sim_db_cell){.name = name, .value = value_of(&row, field.value)});
    }
    sim_sort(row.cells + 1, row.count - 1, sizeof *row.cells, is_before);
    if (is_whole_record(source)) {
        add_cell(&row, (struct sim_db_cell){"$document", source, .flags = SIM_CELL_WHOLE_ROW});
    }
    reader->row(reader->ctx, table, row.cells, row.count);
    json_decref(row.strings);
    free(row.cells);
}

/* The date in the name of an index may be that of the exporter's clock, so it is not compared. */
void sim_search_sink_read(const struct sim_subject *subject, struct sim_run_names names,
                          bool for_model, const struct sim_db_reader *reader) {
    struct text listing = {0}, kind = {0};
    struct sim_listed_document document;
    const struct sim_indices *indices = &subject->indices;
    if (names.services != NULL) {
        sim_services_list(names.services, subject->index, for_model || indices->has_strays,
                          &listing);
    }
    text_view rest = names.services != NULL ? text_all(&listing) : names.documents;
    while (sim_listed_next(&rest, &document)) {
        const char *index = document.index.ptr;
        if (for_model || !document.is_record ||
            !sim_indices_hold_records(indices, text_of(index), true)) {
            pass_document(&document, for_model ? index : sim_row_table(index, NULL, 0, &kind),
                          reader);
        }
    }
    text_free(&listing);
    text_free(&kind);
}
