/* A leaf summarises 128 documents, and any other node 16 nodes. Memory, not paged: about 1 byte for
 * each document of an index that is searched. */
#include "sim/sinks/search/summary.h"

#include "exporters/common/json_scan.h"
#include "sim/sinks/search/query.h"

#include <stdlib.h>

enum { LEAF_SHIFT = 7, NODE_SHIFT = 4, SMALL_INDEX = 2 << LEAF_SHIFT, COUNTS_KEPT = 32 };

struct known_count {
    uint64_t query;
    uint32_t matches;
};

struct node {
    /* A row for each writer: a range with only its partition, and then one for each field. */
    struct search_range *rows;
    uint32_t row_count;
    struct known_count *counts; /* of the latest queries that counted; a ring of COUNTS_KEPT */
    uint32_t counts_added;
    bool is_current; /* never while it covers a write that searches do not see yet */
};

static const struct search_range no_values = {INT64_MAX, INT64_MIN};

static uint32_t shift_of(uint32_t level) { return LEAF_SHIFT + NODE_SHIFT * level; }

static void drop_nodes(struct search_summaries *summaries) {
    for (uint32_t level = 0; level < SEARCH_SUMMARY_LEVELS; level++) {
        for (uint32_t i = 0; i < summaries->levels[level].count; i++) {
            struct node *node = judge_deque_at(&summaries->levels[level], i);
            free(node->rows);
            free(node->counts);
        }
        judge_deque_free(&summaries->levels[level]);
    }
}

void search_summaries_free(struct search_summaries *summaries) {
    drop_nodes(summaries);
    for (uint32_t i = 0; i < summaries->field_count; i++) {
        text_free(&summaries->fields[i].path);
        text_free(&summaries->fields[i].format);
    }
}

void search_summaries_outdate(struct search_summaries *summaries, uint32_t document) {
    for (uint32_t level = 0; level < SEARCH_SUMMARY_LEVELS && summaries->levels[level].count > 0;
         level++) {
        uint32_t number = (uint32_t)((uint64_t)document >> shift_of(level));
        if (number < summaries->levels[level].count) {
            ((struct node *)judge_deque_at(&summaries->levels[level], number))->is_current = false;
        }
    }
}

int search_summarize_field(struct search_index *index, text_view path,
                           const struct search_indexing *indexing) {
    struct search_summaries *summaries = &index->summaries;
    enum search_type type = indexing->type;
    bool is_numeric = type == SEARCH_LONG || type == SEARCH_INTEGER || type == SEARCH_DOUBLE ||
                      type == SEARCH_DATE || text_is(path, "_id");
    for (uint32_t i = 0; i < summaries->field_count; i++) {
        const struct search_summary_field *field = &summaries->fields[i];
        if (field->type == type && text_equal(text_all(&field->path), path) &&
            text_equal(text_all(&field->format), indexing->format)) {
            return (int)i;
        }
    }
    if (!is_numeric || search_index_count(index) <= SMALL_INDEX ||
        summaries->field_count == SEARCH_SUMMARY_FIELDS) {
        return SEARCH_NO_FIELD;
    }
    drop_nodes(summaries);
    struct search_summary_field *field = &summaries->fields[summaries->field_count];
    field->type = type;
    text_put(&field->path, path);
    text_put(&field->format, indexing->format);
    return (int)summaries->field_count++;
}

int64_t search_id_number(text_view id) {
    uint64_t number = 0;
    for (size_t i = 0; i < id.len && id.ptr[i] >= '0' && id.ptr[i] <= '9'; i++) {
        number = 10 * number + (uint64_t)(id.ptr[i] - '0');
    }
    return (int64_t)(number & INT64_MAX);
}

/* --- computing -------------------------------------------------------------------------------- */

struct walk {
    struct search_index *index;
    const struct search_scan *scan;
    size_t width; /* of a row */
    struct search_hit hit;
};

/* The first document of a node, or the number of documents if that is less. */
static uint32_t start_of(const struct walk *walk, uint32_t level, uint32_t number) {
    uint64_t start = (uint64_t)number << shift_of(level), count = search_index_count(walk->index);
    return (uint32_t)(start < count ? start : count);
}

static uint32_t child_count(const struct walk *walk, uint32_t level, uint32_t number) {
    uint32_t documents = start_of(walk, level, number + 1) - start_of(walk, level, number);
    return ((documents - 1) >> shift_of(level - 1)) + 1;
}

static void widen(struct search_range *range, struct search_range by) {
    range->least = by.least < range->least ? by.least : range->least;
    range->most = by.most > range->most ? by.most : range->most;
}

/* Covers at least the values that a query or a sort finds at that path. */
static void add_values(struct search_range *range, const struct search_indexing *indexing,
                       text_view value, text_view path) {
    struct search_term term;
    if (scan_begins(value, '[')) {
        for (struct scan item = scan_items(value); scan_next(&item);) {
            add_values(range, indexing, item.value, path);
        }
    } else if (path.len == 0 && search_term_of(indexing, value, &term)) {
        widen(range, (struct search_range){term.number, term.number});
    }
    for (struct scan member = scan_members(value); path.len > 0 && scan_next(&member);) {
        text_view rest;
        if (search_path_step(path, member.name, &rest)) {
            add_values(range, indexing, member.value, rest);
        }
    }
}

static struct search_range *row_of(const struct walk *walk, struct node *node, int64_t writer) {
    for (uint32_t i = 0; i < node->row_count; i++) {
        if (node->rows[i * walk->width].least == writer) {
            return &node->rows[i * walk->width];
        }
    }
    node->rows = sim_must_realloc(node->rows, ++node->row_count * walk->width * sizeof *node->rows);
    struct search_range *row = &node->rows[(node->row_count - 1) * walk->width];
    row[0] = (struct search_range){writer, writer};
    for (size_t i = 1; i < walk->width; i++) {
        row[i] = no_values;
    }
    return row;
}

static void add_member(struct search_range *range, const struct search_summary_field *field,
                       const struct scan *member) {
    text_view rest;
    if (search_path_step(text_all(&field->path), member->name, &rest)) {
        struct search_indexing indexing = {.type = field->type, .format = text_all(&field->format)};
        add_values(range, &indexing, member->value, rest);
    }
}

static void add_document(struct walk *walk, struct node *leaf, uint32_t document) {
    struct search_summaries *summaries = &walk->index->summaries;
    uint32_t serial = search_index_visible(walk->index, document, walk->scan->refreshed_at,
                                           &leaf->is_current);
    summaries->documents_visited++;
    if (serial == 0) {
        return;
    }
    search_index_load(walk->index, document, serial, &walk->hit);
    struct search_range *ranges = row_of(walk, leaf, walk->hit.version.writer) + 1;
    uint32_t in_source = 0; /* a bit for each field */
    for (uint32_t i = 0; i < summaries->field_count; i++) {
        if (text_is(text_all(&summaries->fields[i].path), "_id")) {
            int64_t number = search_id_number(walk->hit.id);
            widen(&ranges[i], (struct search_range){number, number});
        } else {
            in_source |= 1U << i;
        }
    }
    struct scan member = scan_members(walk->hit.source);
    while (in_source != 0 && scan_next(&member)) {
        for (uint32_t left = in_source; left != 0; left &= left - 1) {
            int i = __builtin_ctz(left);
            add_member(&ranges[i], &summaries->fields[i], &member);
        }
    }
}

static void add_child(const struct walk *walk, struct node *node, const struct node *child) {
    node->is_current = node->is_current && child->is_current;
    for (uint32_t i = 0; i < child->row_count; i++) {
        const struct search_range *from = &child->rows[i * walk->width];
        struct search_range *row = row_of(walk, node, from->least);
        for (size_t field = 1; field < walk->width; field++) {
            widen(&row[field], from[field]);
        }
    }
}

static const struct node *update(struct walk *walk, uint32_t level, uint32_t number) {
    struct judge_deque *nodes = &walk->index->summaries.levels[level];
    nodes->elem = sizeof(struct node);
    while (nodes->count <= number) {
        judge_deque_push(nodes);
    }
    struct node *node = judge_deque_at(nodes, number);
    if (node->is_current) {
        return node;
    }
    free(node->rows);
    free(node->counts);
    *node = (struct node){.is_current = true};
    if (level == 0) {
        for (uint32_t i = start_of(walk, 0, number); i < start_of(walk, 0, number + 1); i++) {
            add_document(walk, node, i);
        }
        return node;
    }
    for (uint32_t i = 0; i < child_count(walk, level, number); i++) {
        add_child(walk, node, update(walk, level - 1, (number << NODE_SHIFT) + i));
    }
    return node;
}

/* --- scanning --------------------------------------------------------------------------------- */

static bool visit_documents(const struct walk *walk, uint32_t first, uint32_t end) {
    const struct search_scan *scan = walk->scan;
    for (uint32_t i = first; i < end; i++) {
        bool is_newest = true;
        uint32_t document = scan->is_backward ? end - 1 - (i - first) : i;
        uint32_t serial =
            search_index_visible(walk->index, document, scan->refreshed_at, &is_newest);
        walk->index->summaries.documents_visited++;
        if (serial != 0 && !scan->visit(scan->ctx, document, serial)) {
            return false;
        }
    }
    return true;
}

static bool visit_node(const struct walk *walk, uint32_t level, uint32_t number);

static bool visit_contents(const struct walk *walk, const struct node *node, uint32_t level,
                           uint32_t number) {
    bool may_match = false;
    for (uint32_t i = 0; i < node->row_count && !may_match; i++) {
        may_match = walk->scan->may_match(walk->scan->ctx, &node->rows[i * walk->width + 1]);
    }
    if (!may_match) {
        return true;
    }
    if (level == 0) {
        return visit_documents(walk, start_of(walk, 0, number), start_of(walk, 0, number + 1));
    }
    for (uint32_t i = 0, count = child_count(walk, level, number); i < count; i++) {
        uint32_t child = walk->scan->is_backward ? count - 1 - i : i;
        if (!visit_node(walk, level - 1, (number << NODE_SHIFT) + child)) {
            return false;
        }
    }
    return true;
}

static bool visit_node(const struct walk *walk, uint32_t level, uint32_t number) {
    const struct search_scan *scan = walk->scan;
    struct node *node = judge_deque_at(&walk->index->summaries.levels[level], number);
    if (scan->count == NULL || !node->is_current) {
        return visit_contents(walk, node, level, number);
    }
    uint32_t kept = node->counts_added < COUNTS_KEPT ? node->counts_added : COUNTS_KEPT;
    for (uint32_t i = 0; i < kept; i++) {
        if (node->counts[i].query == scan->query) {
            *scan->count += node->counts[i].matches;
            return true;
        }
    }
    uint32_t before = *scan->count;
    if (!visit_contents(walk, node, level, number)) {
        return false;
    }
    if (kept < COUNTS_KEPT) {
        node->counts = sim_must_realloc(node->counts, (kept + 1) * sizeof *node->counts);
    }
    node->counts[node->counts_added++ % COUNTS_KEPT] =
        (struct known_count){scan->query, *scan->count - before};
    return true;
}

void search_index_scan(struct search_index *index, const struct search_scan *scan) {
    struct walk walk = {.index = index, .scan = scan, .width = 1 + index->summaries.field_count};
    uint32_t count = search_index_count(index), top = 0;
    if (scan->may_match == NULL || count <= SMALL_INDEX) {
        visit_documents(&walk, 0, count);
        return;
    }
    while (start_of(&walk, top, 1) < count) {
        top++;
    }
    update(&walk, top, 0);
    text_free(&walk.hit.buffer);
    visit_node(&walk, top, 0);
}
