/* See records.h.
 *
 * A row names a record if it has the record's JSON, or columns for its partition and position. So
 * do the rows of a position table and of a projection, but those are replaced later, which would
 * look like a loss. Therefore a table counts only if its keys, if any, include the position. */
#include "sim/sinks/database/records.h"

#include "reports/dumps/dump_reader.h"
#include "sim/sinks/database/tables.h"

#include <inttypes.h>
#include <stdlib.h>

struct sim_db_record {
    int64_t partition, position;
    const char *table;
    size_t document, document_len; /* in `documents` */
    bool has_key;
};

/* --- recognising ------------------------------------------------------------------------------ */

struct finding {
    struct sim_db_records *records;
    struct sim_db_record record;
    size_t count;
};

static void keep(struct sim_db_records *records, struct sim_db_record record) {
    records->items =
        sim_must_grow(records->items, &records->capacity, records->count + 1, sizeof record);
    records->items[records->count++] = record;
}

/* In JSON, a line break can only be white space. */
static bool take_document(void *ctx, const struct wg_dump_record *found) {
    struct finding *finding = ctx;
    struct text *documents = &finding->records->documents;
    struct sim_db_record record = finding->record;
    if (found->partition > 0 && found->position > 0) {
        record.partition = found->partition;
        record.position = found->position;
        record.document = documents->len;
        record.document_len = found->json.len;
        text_put(documents, found->json);
        for (size_t i = record.document; i < documents->len; i++) {
            documents->ptr[i] = (char)(documents->ptr[i] == '\n' ? ' ' : documents->ptr[i]);
        }
        keep(finding->records, record);
        finding->count++;
    }
    return true;
}

static bool skip_malformed(void *ctx, uint64_t line, const char *why) {
    (void)ctx;
    (void)line;
    (void)why;
    return true;
}

static void find_documents(struct finding *finding, text_view value) {
    struct wg_dump_consumer consumer = {
        .ctx = finding, .record = take_document, .malformed = skip_malformed, .keeps_json = true};
    struct text copy = {0};
    if (value.len > 0 && (value.ptr[0] == '{' || value.ptr[0] == '[') &&
        memmem(value.ptr, value.len, "\"position\"", strlen("\"position\"")) != NULL) {
        text_put(&copy, value);
        text_terminate(&copy);
        wg_dump_read_listing(&copy, &consumer);
        text_free(&copy);
    }
}

static void find_columns(struct finding *finding, const struct sim_db_cell *cells, size_t count) {
    static const char *const positions[] = {"position",    "pos",           "recordposition",
                                            "logposition", "zeebeposition", NULL};
    struct sim_db_record record = finding->record;
    for (const struct sim_db_cell *cell = cells; cell < cells + count; cell++) {
        if (record.partition == 0 && sim_db_names_partition(cell->name)) {
            record.partition = sim_db_number(cell->value);
        } else if (record.position == 0 && sim_db_is_named(cell->name, positions)) {
            record.position = sim_db_number(cell->value);
        }
    }
    if (record.partition > 0 && record.position > 0) {
        keep(finding->records, record);
        finding->count++;
    }
}

static bool is_natural_key(const struct sim_db_cell *cell) {
    return cell->is_key && cell->generated == NULL;
}

static bool key_includes(const struct sim_db_cell *cells, size_t count, int64_t position) {
    for (const struct sim_db_cell *cell = cells; cell < cells + count; cell++) {
        bool counts = is_natural_key(cell) && !sim_db_names_partition(cell->name);
        text_view rest = counts ? cell->value : TEXT_NONE;
        for (text_view digits; (digits = sim_db_next_digits(&rest)).len > 0;) {
            if (sim_db_number(digits) == position) {
                return true;
            }
        }
    }
    return false;
}

static const char *intern(struct sim_db_names *names, const char *name) {
    sim_db_names_add(names, name);
    size_t i = 0;
    while (strcmp(names->items[i], name) != 0) {
        i++;
    }
    return names->items[i];
}

void sim_db_records_add(void *self, const char *table, const struct sim_db_cell *cells,
                        size_t count) {
    struct sim_db_records *records = self;
    struct finding finding = {records, {.table = intern(&records->tables, table)}, 0};
    for (size_t i = 0; i < count; i++) {
        finding.record.has_key |= is_natural_key(&cells[i]);
    }
    for (size_t i = 0; i < count && finding.count == 0; i++) {
        find_documents(&finding, cells[i].value);
    }
    if (finding.count == 0) {
        find_columns(&finding, cells, count);
    }
    if (finding.count > 0 &&
        (finding.record.has_key
             ? !key_includes(cells, count, records->items[records->count - 1].position)
             : sim_db_names_progress(table))) {
        sim_db_names_add(&records->overwritten, table);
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

/* Rows with different keys and no document are parts of the record, such as its variables. */
static void print_group(const struct sim_db_records *records, struct group group,
                        struct sim_db_notes *notes, struct text *out) {
    size_t count = group.first->has_key && group.first->document_len == 0 ? 1 : group.count;
    sim_db_note(notes, "the records are in %s, %s", group.first->table,
                group.first->document_len > 0 ? "as JSON" : "by partition and position");
    for (const struct sim_db_record *each = group.first; each < group.first + count; each++) {
        if (each->document_len > 0) {
            text_put(out, (text_view){records->documents.ptr + each->document, each->document_len});
        } else {
            text_format(out, "%" PRId64 " %" PRId64, each->partition, each->position);
        }
        text_add(out, "\n");
    }
}

bool sim_db_records_print(struct sim_db_records *records, struct sim_db_notes *notes,
                          struct text *out) {
    size_t count = 0;
    for (size_t i = 0; i < records->count; i++) {
        if (!sim_db_names_have(&records->overwritten, records->items[i].table)) {
            records->items[count++] = records->items[i];
        }
    }
    if (count == 0) {
        return false;
    }
    qsort(records->items, count, sizeof *records->items, by_record_and_table);
    const struct sim_db_record *end = records->items + count;
    struct group best = {NULL, 0};
    for (const struct sim_db_record *at = records->items; at < end;) {
        struct group group = {at, 0};
        for (; at < end && by_record_and_table(at, group.first) == 0; at++) {
            group.count++;
        }
        best = is_better(group, best) ? group : best;
        if (at == end || !is_same_record(at, group.first)) {
            print_group(records, best, notes, out);
            best.first = NULL;
        }
    }
    return true;
}

void sim_db_records_done(struct sim_db_records *records) {
    free(records->items);
    sim_db_names_free(&records->tables);
    sim_db_names_free(&records->overwritten);
    text_free(&records->documents);
}
