/* See row_records.h. */
#include "sim/sinks/model/row_records.h"

#include "exporters/common/json_scan.h"
#include "sim/sinks/model/decode.h"

#include <stdlib.h>

struct list {
    struct sim_row_record *items;
    size_t count, capacity;
};

struct search {
    const struct sim_table_model *table;
    struct list positions, partitions, documents;
};

static void append(struct list *list, struct sim_row_record record) {
    list->items = sim_must_grow(list->items, &list->capacity, list->count + 1, sizeof record);
    list->items[list->count++] = record;
}

static int64_t number_in(const struct sim_leaf *leaf, struct sim_source source) {
    bool is_there = source.column != NULL && strcmp(leaf->column, source.column) == 0;
    return is_there ? sim_nth_number(leaf->value, source.index) : 0;
}

static void visit(void *ctx, const struct sim_leaf *leaf) {
    struct search *search = ctx;
    struct sim_row_record found = {number_in(leaf, search->table->partition),
                                   number_in(leaf, search->table->position), TEXT_NONE};
    const char *name = strrchr(leaf->column, '.');
    if (found.position > 0) {
        append(&search->positions, found);
    }
    if (found.partition > 0) {
        append(&search->partitions, found);
    }
    if (leaf->object.len > 0 && name != NULL && strcmp(name, ".position") == 0) {
        text_view partition = scan_get(leaf->object, "partitionId");
        partition = partition.len > 0 ? partition : scan_get(leaf->object, "partition");
        found = (struct sim_row_record){scan_int_or(partition, 0), scan_int_or(leaf->value, 0),
                                        leaf->object};
        append(&search->documents, found);
    }
}

/* An envelope may repeat the position, so the innermost document is the record. */
static text_view document_of(const struct list *documents, struct sim_row_record record) {
    text_view best = TEXT_NONE;
    for (size_t i = 0; i < documents->count; i++) {
        const struct sim_row_record *each = &documents->items[i];
        if (each->position == record.position && each->partition == record.partition &&
            (best.len == 0 || each->document.len < best.len)) {
            best = each->document;
        }
    }
    return best;
}

static void take_whole_documents(const struct list *documents,
                                 void (*take)(void *ctx, struct sim_row_record record), void *ctx) {
    for (size_t i = 0; i < documents->count; i++) {
        struct sim_row_record each = documents->items[i];
        if (each.position > 0 && document_of(documents, each).ptr == each.document.ptr &&
            scan_get(each.document, "valueType").len > 0) {
            take(ctx, each);
        }
    }
}

void sim_row_records(const struct sim_table_model *table, const struct sim_db_cell *cells,
                     size_t count, void (*take)(void *ctx, struct sim_row_record record),
                     void *ctx) {
    struct search search = {.table = table};
    struct text *buffers = sim_must_zeros(count * sizeof *buffers);
    for (size_t i = 0; i < count; i++) {
        sim_leaves_visit(cells[i].name, sim_decode(cells[i].value, &buffers[i]), visit, &search);
    }
    if (table->position.column == NULL) {
        take_whole_documents(&search.documents, take, ctx);
    }
    for (size_t i = 0; i < search.positions.count; i++) {
        struct sim_row_record record = search.positions.items[i];
        size_t paired = search.partitions.count == search.positions.count ? i : 0;
        record.partition =
            search.partitions.count > 0 ? search.partitions.items[paired].partition : 0;
        record.document = document_of(&search.documents, record);
        take(ctx, record);
    }
    for (size_t i = 0; i < count; i++) {
        text_free(&buffers[i]);
    }
    free(buffers);
    free(search.positions.items);
    free(search.partitions.items);
    free(search.documents.items);
}
