/* See records.h. */
#include "sim/sinks/database/records.h"

#include "sim/sinks/model/row_records.h"

#include <inttypes.h>
#include <stdlib.h>

enum { LINES_BYTES = 256 << 10 };

struct sim_db_record {
    int64_t partition, position;
    const char *table;
    size_t document, document_len; /* in `documents` */
    bool is_part;                  /* of the record, such as one of its variables */
};

struct row {
    struct sim_db_records *records;
    struct sim_table_model model;
    const char *table;
    const struct sim_db_cell *cells;
    size_t count;
};

static bool has_natural_key(const struct row *row) {
    bool is_found = false;
    for (const struct sim_db_cell *cell = row->cells; cell < row->cells + row->count; cell++) {
        is_found |= cell->is_key && !sim_set_has(row->model.left_out, cell->name);
    }
    return is_found;
}

/* Otherwise a later record may replace the row. */
static bool is_keyed_by(const struct row *row, int64_t position) {
    bool is_found = row->model.is_queue;
    for (const struct sim_db_cell *cell = row->cells; cell < row->cells + row->count; cell++) {
        text_view rest = cell->is_key && cell->generated == NULL ? cell->value : TEXT_NONE;
        for (text_view digits; (digits = sim_next_digits(&rest)).len > 0;) {
            is_found |= sim_nth_number(digits, 0) == position;
        }
    }
    return is_found;
}

/* In a table that the model does not know, numbers alone could be anything. In JSON, a line break
 * can only be white space. */
static void take_record(void *ctx, struct sim_row_record found) {
    const struct row *row = ctx;
    struct sim_db_records *records = row->records;
    struct text *documents = &records->documents;
    if (found.partition == 0 || (!row->model.lists_records && !is_keyed_by(row, found.position)) ||
        (!row->model.is_known && !row->model.is_queue && found.document.len == 0)) {
        return;
    }
    size_t table = sim_db_names_add(&records->tables, row->table);
    struct sim_db_record record = {
        found.partition, found.position, records->tables.items[table], documents->len,
        found.document.len,
        row->model.has_parts ||
            (found.document.len == 0 && !row->model.is_queue && has_natural_key(row))};
    text_put(documents, found.document);
    for (size_t i = record.document; i < documents->len; i++) {
        documents->ptr[i] = (char)(documents->ptr[i] == '\n' ? ' ' : documents->ptr[i]);
    }
    records->items =
        sim_must_grow(records->items, &records->capacity, records->count + 1, sizeof record);
    records->items[records->count++] = record;
    if (row->model.is_capped) {
        sim_db_caps_add(records->caps, row->cells, row->count, found.partition, found.position);
    }
}

void sim_db_records_add(void *self, const char *table, const struct sim_db_cell *cells,
                        size_t count) {
    struct sim_db_records *records = self;
    struct row row = {records, sim_model_table(records->model, table, cells, count), table, cells,
                      count};
    records->entity_rows += row.model.is_traced && !row.model.is_queue;
    bool may_be_archive = row.model.is_declared ? row.model.role == SIM_ROLE_ARCHIVE
                                                : sim_model_expects_archives(records->model);
    if (row.model.lists_records || (!row.model.is_known && may_be_archive)) {
        sim_row_records(&row.model, cells, count, take_record, &row);
    }
}

/* --- printing --------------------------------------------------------------------------------- */

static bool is_same_record(const struct sim_db_record *one, const struct sim_db_record *other) {
    return one->partition == other->partition && one->position == other->position;
}

static int by_record_and_table(const void *left, const void *right) {
    const struct sim_db_record *one = left, *other = right;
    if (is_same_record(one, other)) {
        return strcmp(one->table, other->table);
    }
    bool is_before = one->partition != other->partition ? one->partition < other->partition
                                                        : one->position < other->position;
    return is_before ? -1 : 1;
}

/* The rows of one table for one record. */
struct group {
    const struct sim_db_record *first;
    size_t count;
};

/* Several tables may have rows for a record without that being a duplicate. The table with its
 * document speaks for it, or else the one with the fewest rows. */
static bool is_better(struct group one, struct group other) {
    bool has_document = one.first->document_len > 0;
    return other.first == NULL || (has_document != (other.first->document_len > 0)
                                       ? has_document
                                       : one.count < other.count);
}

static void print_group(const struct sim_db_records *records, struct group group,
                        struct text *out) {
    size_t count = group.first->is_part ? 1 : group.count;
    for (const struct sim_db_record *each = group.first; each < group.first + count; each++) {
        if (each->document_len > 0) {
            text_put(out, (text_view){records->documents.ptr + each->document, each->document_len});
        } else {
            text_format(out, "%" PRId64 " %" PRId64, each->partition, each->position);
        }
        text_add(out, "\n");
    }
}

bool sim_db_records_print(struct sim_db_records *records,
                          bool (*take)(void *ctx, struct text *lines), void *ctx) {
    size_t count = records->count;
    if (count == 0) {
        return false;
    }
    qsort(records->items, count, sizeof *records->items, by_record_and_table);
    const struct sim_db_record *end = records->items + count;
    struct group best = {NULL, 0};
    struct text lines = {0};
    bool continues = true;
    for (const struct sim_db_record *at = records->items; continues && at < end;) {
        struct group group = {at, 0};
        for (; at < end && by_record_and_table(at, group.first) == 0; at++) {
            group.count++;
        }
        best = is_better(group, best) ? group : best;
        if (at == end || !is_same_record(at, group.first)) {
            print_group(records, best, &lines);
            best.first = NULL;
        }
        if (at == end || lines.len >= LINES_BYTES) {
            continues = take(ctx, &lines);
            lines.len = 0;
        }
    }
    text_free(&lines);
    return true;
}

void sim_db_records_done(struct sim_db_records *records) {
    free(records->items);
    sim_db_names_free(&records->tables);
    text_free(&records->documents);
}
